/** The result of the `linearizable` check: its details and its summary, in terms of the history. */
import type {
  CheckedPartition,
  Counterexample,
  EarlierOperations,
  FinalConfiguration,
  InFlightOperation,
  Model,
  SearchReason,
  UnknownReason,
} from 'porcupine-ts';
import { withoutTags } from '../../history/notation.ts';
import type { Json, ProcessId } from '../../history/op.ts';
import { CHANCE, combineConclusions, DEFECT, INVALID, valid, type Conclusion } from '../conclusion.ts';
import type { CheckResult, Verdict } from '../types.ts';
import { formatWithCommas, plural } from '../../history/wording.ts';
import type { Reason } from './reasons/reason.ts';
import type { RecordedOperations } from './recorded-operations.ts';

export type LinearizableDetails = {
  readonly model: string;
  /** The initial state, as the model describes it. */
  readonly initial?: string;
  /** The operations that were compared. The other invoked operations had neither an effect nor a result. */
  readonly operations: number;
  readonly invoked?: number;
  /** Invalid keys come first, earliest violation first, followed by keys without a verdict. */
  readonly keys: readonly KeyDetails[];
  /** The keys whose first violation is a read of an impossible value, checked again without such reads. */
  readonly rechecked?: readonly KeyDetails[];
  /** For a violation: which weaker guarantees hold, in one line. */
  readonly stillHolds?: string;
  /** The duration of the check in ms. */
  readonly elapsed: number;
  /** Set if the history was checked in segments, because it was too long to hold in memory. */
  readonly segmented?: true;
};

export type KeyDetails = {
  readonly key: string;
  readonly verdict: Verdict;
  readonly operations: number;
  /** With a counterexample: all operations of the key, including those that were not compared. */
  invoked?: number;
  /** The algorithm that decided the key, and why it was chosen. */
  readonly algorithm: CheckedPartition['algorithm'];
  readonly elapsed: number;
  /** For a key that was checked past earlier violations: the invocation indices of the operations that were left out. */
  readonly setAside?: readonly number[];
  /** Invocation indices in linearization order. Present on request, for a valid key. */
  readonly witness?: readonly number[];
  /**
   * Invocation indices of the longest linearizable prefix, in linearization order. Only for a key that is not valid.
   */
  readonly longest?: readonly number[];
  readonly reason?: UnknownReason;
  readonly counterexample?: CounterexampleDetails;
  /** The operation that cannot be linearized, if a segmented check found no counterexample for it. */
  readonly unexplained?: { readonly invoke: number; readonly description: string };
};

/** A subset of a key's operations that has no valid order. It starts from the state in `earlier`, or else from the initial state. */
export type CounterexampleDetails = {
  readonly earlier?: EarlierOperations;
  /** The only part of the object that the proof considers, such as `register "x"`. */
  readonly part?: string;
  readonly operations: readonly OperationDetails[];
  /** Invocation index of the operation that cannot be linearized. */
  readonly blocked: number;
  /** The check adds it last (`reasons/finder.ts`). A stored result may lack it. */
  reason?: Reason;
  /** Invocation indices of the operations that the reason cites, and that `operations` lacks. */
  related?: readonly number[];
  /** The possible states when the blocked operation completes. Operations are given by invocation index. */
  readonly configurations: readonly FinalConfiguration[];
  /** What the operations in flight would do in those states. */
  readonly inFlight?: readonly InFlightOperation[];
  readonly more: boolean;
  readonly minimal: boolean;
  readonly confirmed: boolean;
  readonly refutation?: SearchReason;
  readonly reducer?: string;
};

export type OperationDetails = {
  readonly invoke: number;
  /** Null if the operation never completed. */
  readonly complete: number | null;
  readonly process: ProcessId;
  /** Null if the operation has no key. */
  readonly key?: string | null;
  readonly f: string;
  readonly value: Json;
  /** The returned value, or null if there was none. */
  readonly result: Json;
  /** `unknown` if the outcome was not known at the time of the violation. The operation may have completed later. */
  readonly outcome: 'known' | 'unknown';
  /** False if the counterexample is also invalid without this operation. */
  readonly needed: boolean;
  readonly description: string;
  /** The invocation time in ns. */
  readonly invoked: number;
  readonly completed: number | null;
  readonly node: string | null;
};

/**
 * Returns the key as operations name it, or undefined if all keys form one object. The checker may treat elements or ids
 * under one key as separate objects.
 */
export function objectKeyOf(
  { key, counterexample }: KeyDetails,
  { model, key: store }: LinearizableDetails & { readonly key?: string },
): string | undefined {
  if (model === 'multi-register') return store;
  const last = counterexample?.operations.find(({ invoke }) => invoke === counterexample.blocked);
  return last?.key === undefined ? key : (last.key ?? '');
}

export function createUnknownResult(conclusion: Conclusion, summary: string): CheckResult {
  return { checker: 'linearizable', ...conclusion, summary, details: null };
}

/** Builds the check's result from the results of the keys. `found.keys` must not be empty. */
export function buildCheckResult(
  model: Model,
  found: Omit<LinearizableDetails, 'model' | 'initial'>,
): CheckResult {
  const details: LinearizableDetails = {
    model: model.name,
    ...(model.describeState && { initial: model.describeState(model.init()) }),
    ...found,
    keys: found.keys.every(({ verdict }) => verdict === 'valid')
      ? found.keys
      : found.keys.toSorted(compareKeysWorstFirst),
  };
  const { verdict } = details.keys[0]!;
  // Optional members are omitted rather than undefined, so the details are JSON.
  return {
    checker: 'linearizable',
    ...(verdict === 'valid'
      ? valid(details.operations)
      : combineConclusions(details.keys.map(conclusionOfKey))),
    summary: resultSummary(details),
    details: details as unknown as Json,
  };
}

function conclusionOfKey({ verdict, operations, reason }: KeyDetails): Conclusion {
  if (verdict !== 'unknown') return verdict === 'valid' ? valid(operations) : INVALID;
  return reason?.kind === 'model' || reason?.kind === 'internal' ? DEFECT : CHANCE;
}

const VERDICTS_WORST_FIRST: readonly Verdict[] = ['invalid', 'unknown', 'valid'];

function compareKeysWorstFirst(a: KeyDetails, b: KeyDetails): number {
  const first = (key: KeyDetails): number =>
    key.counterexample?.blocked ?? key.unexplained?.invoke ?? Infinity;
  return (
    VERDICTS_WORST_FIRST.indexOf(a.verdict) - VERDICTS_WORST_FIRST.indexOf(b.verdict) ||
    Math.sign(first(a) - first(b)) ||
    0
  );
}

export function keyDetails(
  partition: CheckedPartition,
  operations: RecordedOperations,
  model: Model,
): KeyDetails {
  if (partition.verdict === 'valid' && partition.witness === undefined) {
    // Fast path for the usual case. There can be a million keys, and an object spread would be too slow.
    const { label, algorithm, elapsed, verdict } = partition;
    return { key: label, operations: partition.operations, algorithm, elapsed, verdict };
  }
  const { label, blocked, counterexample, ...rest } = partition;
  if (!counterexample || blocked === undefined) return { key: label, ...rest };
  return {
    key: label,
    ...rest,
    counterexample: counterexampleDetails(counterexample, blocked, operations, model),
  };
}

function counterexampleDetails(
  { operations, configurations, earlier, ...rest }: Counterexample,
  blocked: number,
  all: RecordedOperations,
  model: Model,
): CounterexampleDetails {
  const recorded = all.findAll(new Set(operations.map(({ id }) => id)));
  const details = operations.map(({ id, outcome, needed, description }): OperationDetails => {
    const {
      process,
      input,
      output,
      call,
      return: returned,
      invokedAt,
      completedAt,
      node,
    } = recorded.get(id)!;
    return {
      invoke: call,
      complete: returned === Infinity ? null : returned,
      process,
      key: input.key ?? null,
      f: input.f,
      value: input.value ?? null,
      result: output?.value ?? output?.ok ?? null,
      outcome,
      needed,
      // The proof lets a running operation return anything, so a value that it returned later would mislead.
      description: withoutTags(
        outcome === 'unknown' &&
          output !== undefined &&
          !((needed || output.value != null) && returned > recorded.get(blocked)!.return)
          ? (model.describeOperation?.(input, output) ?? description)
          : description,
      ),
      invoked: invokedAt,
      completed: completedAt,
      node,
    };
  });
  const shownConfigurations = configurations.map((one) => ({ ...one, state: withoutTags(one.state) }));
  return {
    ...(earlier && { earlier: { ...earlier, state: withoutTags(earlier.state) } }),
    operations: details,
    blocked,
    configurations: shownConfigurations,
    ...rest,
  };
}

export function resultSummary(details: LinearizableDetails): string {
  const { model, keys, operations, invoked = operations, segmented } = details;
  const { key, verdict, reason, counterexample, unexplained } = keys[0]!;
  const keySuffix = key === '' ? '' : ` on key ${JSON.stringify(key)}`;
  switch (verdict) {
    case 'valid':
      return `${plural(invoked, 'operation')} on ${plural(keys.length, 'key')} ${invoked === 1 ? 'is' : 'are'} linearizable${segmented ? ' (checked in segments)' : ''}${uncomparedSuffix(invoked, operations)}`;
    case 'invalid': {
      const others = keys.filter((other) => other.verdict === 'invalid').length - 1;
      const moreSuffix = others > 0 ? `, and ${others} more ${others === 1 ? 'key' : 'keys'}` : '';
      if (unexplained !== undefined)
        return `not linearizable${keySuffix}: no valid order allows ${unexplained.description} (op ${unexplained.invoke})${moreSuffix}`;
      if (counterexample === undefined) return `not linearizable${keySuffix}${moreSuffix}`;
      const last = counterexample.operations.find(({ invoke }) => invoke === counterexample.blocked);
      return `not linearizable${keySuffix}: no valid order allows ${last?.description ?? 'an answer'} (op ${counterexample.blocked})${moreSuffix}`;
    }
    case 'unknown': {
      const { kind, message, explained, completions } = reason!;
      return `no verdict${keySuffix}: ${message.split('\n')[0]}; ${explained} of ${completions} completions explained${nextStepAfter(kind, model)}`;
    }
  }
}

/** A summary gives the same total as every other screen, and then says how many operations of it were not `compared`. */
export function uncomparedSuffix(invoked: number, compared: number): string {
  return invoked > compared
    ? `; ${formatWithCommas(invoked - compared)} of them left nothing to compare`
    : '';
}

/** The work of a search grows exponentially with the operations that overlap, so an easier history often helps more than a higher limit. */
function nextStepAfter(kind: UnknownReason['kind'], model: string): string {
  if (kind !== 'timeout' && kind !== 'memory') return '';
  if (model === 'multi-register')
    return `; for transactions, try faultline check --checker transactions, or allow more with --${kind}`;
  return `; allow more with faultline check --${kind}, or record fewer clients and timeouts per key`;
}
