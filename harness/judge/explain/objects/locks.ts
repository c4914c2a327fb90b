/** Explains why a lock or permit cannot have been acquired or released. */
import type { ViolationInput } from '../object-context.ts';
import {
  latestCompletionIndex,
  isBefore,
  lastCompleted,
  mayTakeEffect,
  type ObservedOperation,
} from '../operation.ts';
import {
  describeAcknowledgement,
  formatTimes,
  describeProcess,
  describeOperation,
  type ViolationText,
} from '../phrases.ts';

/** A lock that any process may release. */
export function explainMutex({ failingOperation, operations }: ViolationInput): ViolationText | undefined {
  const { acquires, releases } = possibleLockChanges(operations, failingOperation);
  const gained = latestCompletionIndex(acquires);
  const dropped = latestCompletionIndex(releases);
  if (failingOperation.f === 'acquire') {
    const holder = lastCompleted(
      acquires.filter(
        (operation) =>
          hasCertainlyTakenEffect(operation, failingOperation) &&
          dropped < Math.min(operation.op, failingOperation.op),
      ),
    );
    if (holder !== undefined)
      return describeHeldLock(holder, failingOperation, 'no release was in progress after that');
    const acquireCount =
      acquires.filter((operation) => hasCertainlyTakenEffect(operation, failingOperation)).length + 1;
    const releaseCount = releases.length;
    if (acquireCount <= releaseCount + 1) return undefined;
    const sentence = `Including this operation, the lock had been acquired ${formatTimes(acquireCount)}, and ${releaseCount === 0 ? 'never released' : `released at most ${formatTimes(releaseCount)}`}.`;
    return { pattern: 'lock given twice', sentences: [sentence] };
  }
  const freed = lastCompleted(
    releases.filter(
      (operation) =>
        hasCertainlyTakenEffect(operation, failingOperation) &&
        gained < Math.min(operation.op, failingOperation.op),
    ),
  );
  if (freed !== undefined) {
    const sentence = `The lock was free: ${describeOperation(freed)} was ${describeAcknowledgement(freed, failingOperation)}, and no acquire was in progress after that.`;
    return { pattern: 'release of a free lock', sentences: [sentence] };
  }
  const back =
    releases.filter((operation) => hasCertainlyTakenEffect(operation, failingOperation)).length + 1;
  const given = acquires.length;
  if (back <= given) return undefined;
  const sentence = `Including this operation, the lock had been released ${formatTimes(back)}, and ${given === 0 ? 'no operation had acquired it' : `acquired at most ${formatTimes(given)}`}.`;
  return { pattern: 'release of a free lock', sentences: [sentence] };
}

/** A lock that only its holder may release. The holder may acquire the lock again only if `isReentrant`. */
export function explainOwnedMutex(
  { failingOperation, operations }: ViolationInput,
  isReentrant: boolean,
): ViolationText | undefined {
  const { acquires, releases } = possibleLockChanges(operations, failingOperation);
  const counts = new Map<ObservedOperation['process'], number>();
  const count = (acts: readonly ObservedOperation[], delta: number): void => {
    for (const { process } of acts) counts.set(process, (counts.get(process) ?? 0) + delta);
  };
  count(
    acquires.filter((operation) => hasCertainlyTakenEffect(operation, failingOperation)),
    1,
  );
  count(releases, -1);
  const holds = (process: ObservedOperation['process']): number => counts.get(process) ?? 0;
  if (failingOperation.f === 'acquire') {
    const holders = acquires.filter(
      (operation) =>
        hasCertainlyTakenEffect(operation, failingOperation) &&
        holds(operation.process) > 0 &&
        (operation.process !== failingOperation.process || !isReentrant),
    );
    const holder = lastCompleted(holders);
    return (
      holder &&
      describeHeldLock(
        holder,
        failingOperation,
        `process ${holder.process} had not released it${isReentrant ? ' as often as it had acquired it' : ''}`,
      )
    );
  }
  const acquireCount = acquires.filter((operation) => operation.process === failingOperation.process).length;
  const releaseCount = releases.filter(
    (operation) => operation.process === failingOperation.process && operation.outcome === 'ok',
  ).length;
  if (acquireCount > releaseCount) return undefined;
  const holder = lastCompleted(
    acquires.filter(
      (operation) =>
        hasCertainlyTakenEffect(operation, failingOperation) &&
        operation.process !== failingOperation.process &&
        holds(operation.process) > 0,
    ),
  );
  const reason =
    acquireCount === 0
      ? `Process ${failingOperation.process} had never acquired the lock`
      : `Process ${failingOperation.process} did not hold the lock: it had acquired it ${formatTimes(acquireCount)} and released it ${formatTimes(releaseCount)} before`;
  return {
    pattern: "release of another's lock",
    sentences: [
      `${reason}.`,
      ...(holder === undefined ? [] : [`The lock had been acquired by ${describeProcess(holder)}.`]),
    ],
  };
}

/** A lock with increasing fencing tokens. */
export function explainFencedMutex(subject: ViolationInput): ViolationText | undefined {
  const { failingOperation, operations } = subject;
  const found = explainOwnedMutex(subject, false);
  if (found !== undefined || typeof failingOperation.result !== 'number') return found;
  const token = failingOperation.result;
  const other = lastCompleted(
    operations.filter(
      (operation) =>
        operation.f === 'acquire' &&
        operation !== failingOperation &&
        hasCertainlyTakenEffect(operation, failingOperation) &&
        isBefore(operation, failingOperation) &&
        typeof operation.result === 'number' &&
        operation.result >= token,
    ),
  );
  if (other === undefined) return undefined;
  const sentence = `Token ${String(other.result)} had already been returned to ${describeProcess(other)}, and tokens must increase.`;
  return { pattern: 'token went back', sentences: [sentence] };
}

export function explainSemaphore({
  failingOperation,
  operations,
  context,
}: ViolationInput): ViolationText | undefined {
  const permits = typeof context.initialValue === 'number' ? context.initialValue : 1;
  const { acquires, releases } = possibleLockChanges(operations, failingOperation);
  const sureOut = sum(acquires.filter((operation) => hasCertainlyTakenEffect(operation, failingOperation)));
  const mayBack = sum(releases);
  if (failingOperation.f === 'acquire') {
    const permitsInUse = sureOut - mayBack + permitCountOf(failingOperation);
    if (permitsInUse <= permits) return undefined;
    const holder = lastCompleted(
      acquires.filter((operation) => hasCertainlyTakenEffect(operation, failingOperation)),
    );
    return {
      pattern: 'too many permits',
      sentences: [
        `Including this operation, at least ${permitsInUse} permits were held, but the semaphore has only ${permits}.`,
        ...(holder === undefined ? [] : [`The previous permit was acquired by ${describeProcess(holder)}.`]),
      ],
    };
  }
  const sureBack =
    sum(releases.filter((operation) => hasCertainlyTakenEffect(operation, failingOperation))) +
    permitCountOf(failingOperation);
  const mayOut = sum(acquires);
  if (sureBack <= mayOut) return undefined;
  const sentence = `Including this operation, the number of permits released was ${sureBack}, but the number acquired was at most ${mayOut}.`;
  return { pattern: 'too many permits back', sentences: [sentence] };
}

function describeHeldLock(
  holder: ObservedOperation,
  failingOperation: ObservedOperation,
  stillHeldText: string,
): ViolationText {
  return {
    pattern: 'lock given twice',
    sentences: [
      `${isBefore(holder, failingOperation) ? 'The lock was held' : 'Another process also got the lock'}: ${describeOperation(holder)} was ${describeAcknowledgement(holder, failingOperation)}, and ${stillHeldText}.`,
    ],
  };
}

/** Returns the other acquires and releases that may have taken effect by the time `failingOperation` ended. */
function possibleLockChanges(
  operations: readonly ObservedOperation[],
  failingOperation: ObservedOperation,
): { readonly acquires: readonly ObservedOperation[]; readonly releases: readonly ObservedOperation[] } {
  const others = operations.filter(
    (operation) =>
      operation !== failingOperation && mayTakeEffect(operation) && operation.op < failingOperation.end,
  );
  return {
    acquires: others.filter(({ f }) => f === 'acquire'),
    releases: others.filter(({ f }) => f === 'release'),
  };
}

/** Returns whether `operation` had certainly taken effect by the time `failingOperation` ended. */
function hasCertainlyTakenEffect(operation: ObservedOperation, failingOperation: ObservedOperation): boolean {
  return operation.outcome === 'ok' && operation.end < failingOperation.end;
}

const permitCountOf = ({ value }: ObservedOperation): number => (typeof value === 'number' ? value : 1);
const sum = (operations: readonly ObservedOperation[]): number =>
  operations.reduce((total, operation) => total + permitCountOf(operation), 0);
