/** Says which weaker guarantees a history keeps although it is not linearizable. */
import { isList } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { plural } from '../../history/wording.ts';
import { MalformedOpError } from '../objects/objects.ts';
import { decideGuarantees, describeDecisions } from '../sessions/decide.ts';
import { GUARANTEES } from '../sessions/guarantees.ts';
import { SessionHistory } from '../sessions/history.ts';
import { measureStaleness } from '../sessions/stale-reads.ts';
import { describeStaleness } from '../staleness.ts';
import type { RecordedOperations } from './recorded-operations.ts';

const MODELS = ['register', 'kv', 'set'];

/** Only the start of a longer history is examined, so that the verdict is not delayed. */
const MAX_OPERATIONS = 10_000;
const OPERATIONS_OF_START = 1000;
const MAX_ELEMENTS = 500_000;

/**
 * Returns undefined unless the operations are those of registers, or of sets that only grow, and the part that can be examined
 * has one of the `blocked` operations. With `isBrief`, also returns undefined if most
 * written values repeat: reads then have no certain source, and the guarantees usually stay undecided.
 */
export function describeWhatStillHolds(
  operations: RecordedOperations,
  blocked: ReadonlySet<number>,
  isBrief = false,
): string | undefined {
  const { model } = operations.recording;
  if (!MODELS.includes(model.name)) return undefined;

  const count = affordableCount(operations);
  // What holds before the violation says nothing about it.
  const examined = Array.from({ length: count }, (_, at) => operations.at(at).id);
  if (count < operations.length && !examined.some((id) => blocked.has(id))) return undefined;
  if (isBrief && doMostValuesRepeat(operations, count)) return undefined;

  const history = new SessionHistory(model.init() as Json);
  try {
    for (const op of operations.toOps(count)) history.push(op);
  } catch (error) {
    if (error instanceof MalformedOpError) return undefined;
    throw error;
  }
  if (history.hasSets !== (model.name === 'set')) return undefined;

  const staleness = measureStaleness(history);
  if (staleness.reads === 0) return undefined;

  const decisions = decideGuarantees(history);
  if (decisions === undefined) return undefined;
  const subject = `the ${count < operations.length ? 'first ' : ''}${plural(history.successes.length, 'successful operation')}`;
  const guarantees =
    decisions.causal.verdict === 'valid'
      ? `${subject} ${history.successes.length === 1 ? 'is' : 'are'} causal`
      : `in ${subject}, ${describeDecisions(decisions, GUARANTEES)}`;
  return staleness.staleReads === 0 ? guarantees : `${guarantees}; ${describeStaleness(staleness)}`;
}

function doMostValuesRepeat(operations: RecordedOperations, count: number): boolean {
  const values = new Set<string>();
  let writes = 0;
  for (let at = 0; at < count; at++) {
    const { input, output } = operations.at(at);
    if (input.value === undefined || input.f === 'contains' || output?.ok === false) continue;
    values.add(
      JSON.stringify([input.key, input.f === 'cas' && isList(input.value) ? input.value[1] : input.value]),
    );
    writes++;
  }
  return writes > 2 * values.size;
}

function affordableCount(operations: RecordedOperations): number {
  const most = operations.length > MAX_OPERATIONS ? OPERATIONS_OF_START : operations.length;
  let count = 0;
  for (let elements = 0; count < most && elements < MAX_ELEMENTS; count++) {
    const result = operations.at(count).output?.value;
    if (isList(result)) elements += result.length;
  }
  return count;
}
