/**
 * An append-only log. `append` returns the offset of the entry, or nothing. `read` returns all entries from an offset,
 * which defaults to 0.
 *
 * A log shares its earlier entries with the log that it extends. The lineage of a log is its prefixes.
 */
import { ILLEGAL, type Effect, type Model } from '../model.ts';
import { iterateElements, EMPTY_LIST, prepend, reversedList, sameList, type List } from './list.ts';
import { partitionByKey, describeStep, keyOf, type Answer } from './observe.ts';
import { describeValue, isList, sameValue, type Value } from './value.ts';
import { proven } from './proven.ts';

export type LogInput = { readonly key?: string } & (
  | { readonly f: 'append'; readonly value: Value }
  /** The offset of the first entry wanted. */
  | { readonly f: 'read'; readonly value?: number | null }
);

/** The newest entry first. */
export type LogState = List;

/** Creates the model of an append-only log whose entries have offsets. */
export function log(): Model<LogState, LogInput, Answer> {
  return proven({
    name: 'log',
    init: () => EMPTY_LIST,
    step(state, input, output) {
      switch (input.f) {
        case 'append': {
          const offset = reportedOffset(input.value, output);
          return offset === undefined || offset === state.size ? prepend(input.value, state) : ILLEGAL;
        }
        case 'read':
          return output === undefined || matchesLogSuffix(state, input.value ?? 0, output.value ?? [])
            ? state
            : ILLEGAL;
        default:
          throw new TypeError(`a log has no operation ${JSON.stringify(input)}`);
      }
    },
    equal: sameList,
    hash: ({ hash }) => hash,
    partition: partitionByKey,
    keyOf,
    pure: (input) => input.f === 'read',
    effect: getOperationEffect,
    lineage: iterateLogPrefixes,
    describeOperation: (input, output) => describeStep(toKvInput(input), output, 'refused'),
    describeState: (state) => describeValue([...iterateElements(state)].reverse()),
  });
}

function getOperationEffect(input: LogInput, output: Answer | undefined): Effect<LogState> | undefined {
  if (input.f === 'append') {
    if (reportedOffset(input.value, output) !== undefined) return undefined;
    return { kind: 'update', shows: (state) => contains(state, input.value) };
  }
  if (output === undefined) return { kind: 'noop' };
  const seen = output.value ?? [];
  const isWhole = (input.value ?? 0) === 0 && isList(seen);
  return isWhole ? { kind: 'read', state: reversedList(seen) } : undefined;
}

/** Returns the offset that an append reported, if any. A non-numeric echo of the appended value is not an offset. */
function reportedOffset(appended: Value, answer: Answer | undefined): Value | undefined {
  const reportedValue = answer?.value ?? undefined;
  return typeof reportedValue !== 'number' &&
    reportedValue !== undefined &&
    sameValue(reportedValue, appended)
    ? undefined
    : reportedValue;
}

/** Returns whether `entries` equals the log from offset `from` on. An offset past the end has no entries. */
function matchesLogSuffix(state: LogState, from: number, entries: Value): boolean {
  if (!isList(entries) || entries.length !== Math.max(0, state.size - from)) return false;
  let at = state;
  for (let i = entries.length - 1; i >= 0; i--) {
    if (!sameValue(at.head, entries[i]!)) return false;
    at = at.tail!;
  }
  return true;
}

function contains(state: LogState, value: Value): boolean {
  for (const entry of iterateElements(state)) if (sameValue(entry, value)) return true;
  return false;
}

function* iterateLogPrefixes(state: LogState): Iterable<LogState> {
  for (let at: LogState | undefined = state; at !== undefined; at = at.tail) yield at;
}

function toKvInput(input: LogInput): { readonly f: string; readonly key?: string; readonly value?: Value } {
  if (input.f === 'append') return input;
  const { value, ...rest } = input;
  return typeof value === 'number' ? { ...rest, value } : rest;
}
