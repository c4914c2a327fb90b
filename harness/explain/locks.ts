/** Explains why a lock or permit cannot have been acquired or released. */
import type { ViolationInput } from './object-context.ts';
import {
  latestCompletionIndex,
  isBefore,
  lastCompleted,
  mayTakeEffect,
  type ObservedOperation,
} from './operation.ts';
import {
  describeAcknowledgement,
  formatTimes,
  describeProcess,
  describeOperation,
  type ViolationText,
} from './phrases.ts';

/** A lock that any process may release. */
export function explainMutex({ last, operations }: ViolationInput): ViolationText | undefined {
  const { gains, drops } = possibleLockChanges(operations, last);
  const [gained, dropped] = [latestCompletionIndex(gains), latestCompletionIndex(drops)];
  if (last.f === 'acquire') {
    const holder = lastCompleted(
      gains.filter((act) => hasCertainlyTakenEffect(act, last) && dropped < Math.min(act.op, last.op)),
    );
    if (holder !== undefined) return describeHeldLock(holder, last, 'no release was in progress after that');
    const [given, back] = [
      gains.filter((act) => hasCertainlyTakenEffect(act, last)).length + 1,
      drops.length,
    ];
    if (given <= back + 1) return undefined;
    const sentence = `Including this operation, the lock had been acquired ${formatTimes(given)}, and ${back === 0 ? 'never released' : `released at most ${formatTimes(back)}`}.`;
    return { pattern: 'lock given twice', sentences: [sentence] };
  }
  const freed = lastCompleted(
    drops.filter((act) => hasCertainlyTakenEffect(act, last) && gained < Math.min(act.op, last.op)),
  );
  if (freed !== undefined) {
    const sentence = `The lock was free: ${describeOperation(freed)} was ${describeAcknowledgement(freed, last)}, and no acquire was in progress after that.`;
    return { pattern: 'release of a free lock', sentences: [sentence] };
  }
  const [back, given] = [drops.filter((act) => hasCertainlyTakenEffect(act, last)).length + 1, gains.length];
  if (back <= given) return undefined;
  const sentence = `Including this operation, the lock had been released ${formatTimes(back)}, and ${given === 0 ? 'no operation had acquired it' : `acquired at most ${formatTimes(given)}`}.`;
  return { pattern: 'release of a free lock', sentences: [sentence] };
}

/** A lock that only its holder may release. The holder may acquire the lock again only if `isReentrant`. */
export function explainOwnedMutex(
  { last, operations }: ViolationInput,
  isReentrant: boolean,
): ViolationText | undefined {
  const { gains, drops } = possibleLockChanges(operations, last);
  const counts = new Map<ObservedOperation['process'], number>();
  const count = (acts: readonly ObservedOperation[], by: number): void => {
    for (const { process } of acts) counts.set(process, (counts.get(process) ?? 0) + by);
  };
  count(
    gains.filter((act) => hasCertainlyTakenEffect(act, last)),
    1,
  );
  count(drops, -1);
  const holds = (process: ObservedOperation['process']): number => counts.get(process) ?? 0;
  if (last.f === 'acquire') {
    const holders = gains.filter(
      (act) =>
        hasCertainlyTakenEffect(act, last) &&
        holds(act.process) > 0 &&
        (act.process !== last.process || !isReentrant),
    );
    const holder = lastCompleted(holders);
    return (
      holder &&
      describeHeldLock(
        holder,
        last,
        `process ${holder.process} had not released it${isReentrant ? ' as often as it had acquired it' : ''}`,
      )
    );
  }
  const mine = gains.filter((act) => act.process === last.process).length;
  const back = drops.filter((act) => act.process === last.process && act.outcome === 'ok').length;
  if (mine > back) return undefined;
  const holder = lastCompleted(
    gains.filter(
      (act) => hasCertainlyTakenEffect(act, last) && act.process !== last.process && holds(act.process) > 0,
    ),
  );
  const why =
    mine === 0
      ? `Process ${last.process} had never acquired the lock`
      : `Process ${last.process} did not hold the lock: it had acquired it ${formatTimes(mine)} and released it ${formatTimes(back)} before`;
  return {
    pattern: "release of another's lock",
    sentences: [
      `${why}.`,
      ...(holder === undefined ? [] : [`The lock had been acquired by ${describeProcess(holder)}.`]),
    ],
  };
}

/** A lock with increasing fencing tokens. */
export function explainFencedMutex(subject: ViolationInput): ViolationText | undefined {
  const { last, operations } = subject;
  const found = explainOwnedMutex(subject, false);
  if (found !== undefined || typeof last.result !== 'number') return found;
  const token = last.result;
  const other = lastCompleted(
    operations.filter(
      (act) =>
        act.f === 'acquire' &&
        act !== last &&
        hasCertainlyTakenEffect(act, last) &&
        isBefore(act, last) &&
        typeof act.result === 'number' &&
        act.result >= token,
    ),
  );
  if (other === undefined) return undefined;
  const sentence = `Token ${String(other.result)} had already been returned to ${describeProcess(other)}, and tokens must increase.`;
  return { pattern: 'token went back', sentences: [sentence] };
}

/** A semaphore with `permits` permits in total. */
export function explainSemaphore(
  { last, operations }: ViolationInput,
  permits: number,
): ViolationText | undefined {
  const { gains, drops } = possibleLockChanges(operations, last);
  const [sureOut, mayBack] = [sum(gains.filter((act) => hasCertainlyTakenEffect(act, last))), sum(drops)];
  if (last.f === 'acquire') {
    const out = sureOut - mayBack + permitCountOf(last);
    if (out <= permits) return undefined;
    const holder = lastCompleted(gains.filter((act) => hasCertainlyTakenEffect(act, last)));
    return {
      pattern: 'too many permits',
      sentences: [
        `Including this operation, at least ${out} permits were held, but the semaphore has only ${permits}.`,
        ...(holder === undefined ? [] : [`The previous permit was acquired by ${describeProcess(holder)}.`]),
      ],
    };
  }
  const [sureBack, mayOut] = [
    sum(drops.filter((act) => hasCertainlyTakenEffect(act, last))) + permitCountOf(last),
    sum(gains),
  ];
  if (sureBack <= mayOut) return undefined;
  const sentence = `Including this operation, the number of permits released was ${sureBack}, but the number acquired was at most ${mayOut}.`;
  return { pattern: 'too many permits back', sentences: [sentence] };
}

function describeHeldLock(holder: ObservedOperation, last: ObservedOperation, still: string): ViolationText {
  return {
    pattern: 'lock given twice',
    sentences: [
      `${isBefore(holder, last) ? 'The lock was held' : 'Another process also got the lock'}: ${describeOperation(holder)} was ${describeAcknowledgement(holder, last)}, and ${still}.`,
    ],
  };
}

/** Returns the other acquires and releases that may have taken effect by the time `last` ended. */
function possibleLockChanges(
  acts: readonly ObservedOperation[],
  last: ObservedOperation,
): { readonly gains: readonly ObservedOperation[]; readonly drops: readonly ObservedOperation[] } {
  const others = acts.filter((act) => act !== last && mayTakeEffect(act) && act.op < last.end);
  return {
    gains: others.filter(({ f }) => f === 'acquire'),
    drops: others.filter(({ f }) => f === 'release'),
  };
}

/** Returns whether `act` had certainly taken effect by the time `last` ended. */
function hasCertainlyTakenEffect(act: ObservedOperation, last: ObservedOperation): boolean {
  return act.outcome === 'ok' && act.end < last.end;
}

const permitCountOf = ({ value }: ObservedOperation): number => (typeof value === 'number' ? value : 1);
const sum = (acts: readonly ObservedOperation[]): number =>
  acts.reduce((total, act) => total + permitCountOf(act), 0);
