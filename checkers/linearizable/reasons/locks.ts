/** Finds why a lock or permit cannot have been acquired or released. */
import {
  isBefore,
  lastCompleted,
  latestCompletionIndex,
  mayPrecede,
  type ObservedOperation,
} from '../../observed.ts';
import { argument, type Argument, type Subject } from './reason.ts';

type Operations = readonly ObservedOperation[];

/** Returns the other calls of `f` that may have taken effect by the time the failing operation ended, and those that certainly had. */
function callsOf(f: string, { failing, operations }: Subject): { possible: Operations; certain: Operations } {
  const possible = operations.filter((one) => one.f === f && mayPrecede(one, failing));
  return { possible, certain: possible.filter(({ end }) => end < failing.end) };
}

/** A lock that any process may release. */
export function ofMutex(subject: Subject): Argument | undefined {
  const { failing } = subject;
  const isAcquire = failing.f === 'acquire';
  const pattern = isAcquire ? 'lock given twice' : 'release of a free lock';
  const alike = callsOf(isAcquire ? 'acquire' : 'release', subject).certain;
  const opposite = callsOf(isAcquire ? 'release' : 'acquire', subject).possible;
  const undone = latestCompletionIndex(opposite);
  const by = lastCompleted(alike.filter(({ op }) => undone < Math.min(op, failing.op)))?.op;
  if (by !== undefined)
    return argument(pattern, isAcquire ? { is: 'held', by, lock: 'plain' } : { is: 'free', by });

  const [acquires, releases] = isAcquire
    ? [alike.length + 1, opposite.length]
    : [opposite.length, alike.length + 1];
  const isPossible = isAcquire ? acquires <= releases + 1 : releases <= acquires;
  return isPossible ? undefined : argument(pattern, { is: 'lock counts', acquires, releases });
}

/** A lock that only its holder may release. The holder of a `reentrant` one may acquire it again. */
export function ofOwnedMutex(subject: Subject, lock: 'owned' | 'reentrant'): Argument | undefined {
  const { f, process } = subject.failing;
  const acquired = callsOf('acquire', subject);
  const released = callsOf('release', subject).possible;
  const counts = new Map<ObservedOperation['process'], number>();
  for (const one of [...acquired.certain, ...released])
    counts.set(one.process, (counts.get(one.process) ?? 0) + (one.f === 'acquire' ? 1 : -1));
  const mayBeOwn = f === 'acquire' && lock === 'owned';
  const holder = lastCompleted(
    acquired.certain.filter((one) => counts.get(one.process)! > 0 && (mayBeOwn || one.process !== process)),
  );
  if (f === 'acquire') return holder && argument('lock given twice', { is: 'held', by: holder.op, lock });

  const acquires = acquired.possible.filter((one) => one.process === process).length;
  const releases = released.filter((one) => one.process === process && one.outcome === 'ok').length;
  if (acquires > releases) return undefined;
  return argument(
    "release of another's lock",
    { is: 'own lock counts', acquires, releases },
    holder && { is: 'holder', by: holder.op, of: 'lock' },
  );
}

/** A lock with increasing fencing tokens. */
export function ofFencedMutex(subject: Subject): Argument | undefined {
  const { failing } = subject;
  const { result: token } = failing;
  const found = ofOwnedMutex(subject, 'owned');
  if (found !== undefined || typeof token !== 'number') return found;
  const other = lastCompleted(
    callsOf('acquire', subject).certain.filter(
      (one) => isBefore(one, failing) && typeof one.result === 'number' && one.result >= token,
    ),
  );
  return other && argument('token went back', { is: 'higher token', by: other.op });
}

export function ofSemaphore(subject: Subject): Argument | undefined {
  const { failing, initialValue } = subject;
  const permits = typeof initialValue === 'number' ? initialValue : 1;
  const acquires = callsOf('acquire', subject);
  const releases = callsOf('release', subject);
  if (failing.f !== 'acquire') {
    const count = sum([...releases.certain, failing]);
    const acquired = sum(acquires.possible);
    return count > acquired
      ? argument('too many permits back', { is: 'permits back', count, acquired })
      : undefined;
  }

  const count = sum([...acquires.certain, failing]) - sum(releases.possible);
  if (count <= permits) return undefined;
  const holder = lastCompleted(acquires.certain);
  return argument(
    'too many permits',
    { is: 'permits held', count, permits },
    holder && { is: 'holder', by: holder.op, of: 'permit' },
  );
}

const sum = (operations: Operations): number =>
  operations.reduce((total, { value }) => total + (typeof value === 'number' ? value : 1), 0);
