/**
 * The register of Jepsen's etcd test. Each update raises the version by one. Arguments and results are pairs
 * `[version, value]`, with the version that an update made or a read saw, or null if that is not known.
 */
import { ILLEGAL, type Effect, type Model, type Operation } from '../model.ts';
import { withReasoning } from './reasoning.ts';
import { describeStep, keyOf, partitionByKey, type Answer } from './observe.ts';
import { describeValue, hashOfValue, isList, sameValue, type Value } from './value.ts';

export interface VersionedInput {
  readonly key?: string;
  readonly f: 'read' | 'write' | 'cas';
  readonly value?: Value;
}

export interface VersionedState {
  readonly version: number;
  readonly value: Value;
}

type Pair = readonly [version: number | null, value: Value];

/** Creates the model. It starts at version 0. With `nullReads: 'unknown'`, a read of null says nothing about the value. */
export function versionedRegister(
  initial: Value = null,
  nullReads: 'null' | 'unknown' = 'null',
): Model<VersionedState, VersionedInput, Answer> {
  const isIgnored = (seen: Value): boolean => seen === null && nullReads === 'unknown';
  return withReasoning(
    { mayObserve },
    {
      name: 'versioned-register',
      init: () => ({ version: 0, value: initial }),
      step(state, input, output) {
        if (input.f === 'read') {
          if (output === undefined) return state;
          const [version, value] = pairOf(output.value ?? [null, null]);
          const isSame = isIgnored(value) || sameValue(value, state.value);
          return isSame && (version ?? state.version) === state.version ? state : ILLEGAL;
        }

        const { version, expected, value } = parseUpdate(input, output);
        const matches = expected === undefined || sameValue(expected, state.value);
        if (output?.ok === false && expected !== undefined) return matches ? ILLEGAL : state;
        if (!matches) return output === undefined ? state : ILLEGAL;
        return version === null || version === state.version + 1
          ? { version: state.version + 1, value }
          : ILLEGAL;
      },
      equal: (a, b) => a.version === b.version && sameValue(a.value, b.value),
      hash: ({ version, value }) => (Math.imul(version, 0x01000193) + hashOfValue(value)) | 0,
      partition: partitionByKey,
      keyOf,
      pure: ({ f }, output) => f === 'read' || (f === 'cas' && output?.ok === false),
      effect(input, output): Effect<VersionedState> | undefined {
        if (output === undefined) return { kind: input.f === 'read' ? 'noop' : 'update' };
        if (input.f === 'read') {
          const [version, value] = pairOf(output.value ?? [null, null]);
          return version === null || isIgnored(value)
            ? undefined
            : { kind: 'read', state: { version, value } };
        }

        const { version, expected, value } = parseUpdate(input, output);
        if (version === null || expected === undefined || output.ok === false) return undefined;
        return { kind: 'cas', from: { version: version - 1, value: expected }, to: { version, value } };
      },
      describeOperation(input, output) {
        const { f, key } = input;
        const call = {
          f,
          ...(key !== undefined && { key }),
          ...(f !== 'read' && { value: pairOf(input.value)[1] }),
        };
        if (output?.value === undefined || output.value === null)
          return describeStep(call, output, 'mismatch');

        const [version, value] = pairOf(output.value);
        const described = describeStep(call, f === 'read' ? { value } : {}, 'mismatch');
        return version === null ? described : `${described}, version ${version}`;
      },
      describeState: ({ version, value }) => `${describeValue(value)} at version ${version}`,
    },
  );
}

type VersionedOperation = Operation<VersionedInput, Answer>;

/** Versions never fall, each update raises them by one at most, and each has one value. */
function mayObserve(
  state: VersionedState,
  updates: readonly VersionedOperation[],
  observer: VersionedOperation,
): boolean {
  const seen = stateAfter(observer);
  if (seen === undefined) return true;
  const isRead = observer.input.f === 'read';
  const found = isRead ? seen.version : seen.version - 1;
  if (found < state.version || found > state.version + updates.length) return false;

  // A read of null may say nothing about the value.
  const contradicts = ({ version, value }: VersionedState): boolean =>
    version === seen.version && (!isRead || (seen.value !== null && !sameValue(value, seen.value)));
  return (
    !contradicts(state) &&
    updates.every((update) => {
      const made = stateAfter(update);
      return !made || !(contradicts(made) || (update.return < observer.call && made.version > found));
    })
  );
}

/** Returns the state that an operation saw or made, or undefined if its result has no version. */
function stateAfter({ input, output }: VersionedOperation): VersionedState | undefined {
  if (output === undefined || output.ok === false) return undefined;
  if (input.f === 'read') {
    const [version, value] = pairOf(output.value ?? [null, null]);
    return version === null ? undefined : { version, value };
  }

  const { version, value } = parseUpdate(input, output);
  return version === null ? undefined : { version, value };
}

/** `expected` is undefined for a write. */
function parseUpdate(
  { f, value: given }: VersionedInput,
  output: Answer | undefined,
): { readonly version: number | null; readonly expected: Value | undefined; readonly value: Value } {
  const [, argument] = pairOf(given);
  const [version, repeated] = output === undefined ? [null, argument] : pairOf(output.value ?? given);
  if (!sameValue(repeated, argument)) throw new TypeError(`the result of ${f} must repeat its value`);

  if (f === 'write') return { version, expected: undefined, value: argument };
  if (f === 'cas' && isList(argument) && argument.length === 2)
    return { version, expected: argument[0], value: argument[1]! };
  throw new TypeError(`a versioned register has no operation ${f} ${describeValue(argument)}`);
}

function pairOf(pair: Value = null): Pair {
  if (isList(pair) && pair.length === 2 && (pair[0] === null || Number.isSafeInteger(pair[0])))
    return pair as Pair;
  throw new TypeError(`expected [version, value], not ${describeValue(pair)}`);
}
