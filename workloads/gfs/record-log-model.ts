/**
 * Models an append-only file of records by adapting porcupine-ts's `log` model. `append` adds a record and returns its
 * offset, which the model ignores because it depends on padding and framing. `records` returns all `[offset, record]`
 * pairs in order. The `record-append` checker verifies that offsets match and increase.
 */
import { isList } from '../../history/json.ts';
import { log, type Answer, type LogInput, type LogState, type Model, type Value } from 'porcupine-ts';

export type RecordInput = { readonly key?: string } & (
  | { readonly f: 'append'; readonly value: Value }
  | { readonly f: 'records' }
);

export function recordLog(): Model<LogState, RecordInput, Answer> {
  const model = log();
  return {
    name: 'record-log',
    init: () => model.init(),
    step: (state, input, output) => model.step(state, toLogInput(input), toLogOutput(input, output)),
    equal: (a, b) => model.equal!(a, b),
    hash: (state) => model.hash!(state),
    keyOf: ({ key = '' }) => key,
    pure: ({ f }) => f === 'records',
    effect: (input, output) => model.effect!(toLogInput(input), toLogOutput(input, output)),
    lineage: (state) => model.lineage!(state),
    describeOperation: ({ f, key, ...rest }, output) => describeStep(f, key, rest, output),
    describeState: (state) => model.describeState!(state),
  };
}

function toLogInput(input: RecordInput): LogInput {
  const key = input.key === undefined ? {} : { key: input.key };
  switch (input.f) {
    case 'append':
      return { f: 'append', ...key, value: input.value };
    case 'records':
      return { f: 'read', ...key };
    default:
      throw new TypeError(`a file of records has no ${JSON.stringify(input)}`);
  }
}

/** Converts an output for the `log` model by removing the offsets. */
function toLogOutput({ f }: RecordInput, output: Answer | undefined): Answer | undefined {
  if (output === undefined) return undefined;
  if (f === 'append') return {};
  return { value: isList(output.value) ? output.value.map(recordPayload) : [] };
}

function recordPayload(entry: Value): Value {
  return isList(entry) ? (entry[1] ?? null) : entry;
}

/** The number of trailing records shown in the description of a read. Earlier records do not change. */
const SHOWN_RECORDS = 4;

function describeStep(
  f: string,
  key: string | undefined,
  { value }: { readonly value?: Value },
  output: Answer | undefined,
): string {
  const callWords = [f, ...(key === undefined ? [] : [key])];
  if (f === 'append') {
    const resultText =
      output === undefined ? '?' : output.value === undefined ? 'ok' : JSON.stringify(output.value);
    return `${[...callWords, JSON.stringify(value)].join(' ')} → ${resultText}`;
  }
  if (output === undefined) return `${callWords.join(' ')} → ?`;
  const records = isList(output.value) ? output.value.map(recordPayload) : [];
  const last = records.slice(-SHOWN_RECORDS).map((record) => JSON.stringify(record));
  const text = [...(records.length > SHOWN_RECORDS ? ['…'] : []), ...last].join(', ');
  return `${callWords.join(' ')} → [${text}] (${records.length})`;
}
