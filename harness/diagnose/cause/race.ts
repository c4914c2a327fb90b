/** Proves a swap, and describes it as the steps of a race. */
import type { CodePlace, Operation, SharedObject } from '../../../tracer/index.ts';
import type { CauseFrame, RaceCause, RaceStep } from '../../store/cause.ts';
import { callsOnFile, namesPath } from './file-conflicts.ts';
import { actorName, conflictOf, isBy, libraryCallOf, ownStack, uses } from './operations.ts';
import { relatedOperations } from './related.ts';
import { proveSwap, type Swap } from './swap.ts';
import type { Trial, Trials } from './trials.ts';

const LOCKING_FUNCTION =
  /(?<!un|[bc])lock(?:<.*>)?$|\bRwLock\b.*::(?:read|write)$|\b(?:lock_guard|lock_shared)$/i;
/** How Go's scheduler delivers an expired timer. */
const TIMER_FUNCTION = /^time\.(?:sendTime|goFunc)$/;
const LOOKUP_CALL = /^(?:fstat|newfstatat|statx|lseek|ioctl|fcntl|epoll_ctl)\(/;
const GO_STATEMENTS: readonly (readonly [RegExp, string])[] = [
  [/^runtime\.(?:chansend|selectnbsend)/, 'sends to'],
  [/^runtime\.(?:chanrecv|selectnbrecv)/, 'receives from'],
  [/^runtime\.closechan/, 'closes'],
  [/^runtime\.selectgo/, 'selects on'],
];
const VERBS: Readonly<Partial<Record<Operation['kind'], string>>> = {
  read: 'reads',
  write: 'writes',
  atomic: 'updates',
};

type Places = ReadonlyMap<Operation, CodePlace | undefined>;

/**
 * Looks for earlier steps from the time `listsFrom` on. Resolves with undefined unless the proof succeeds, and both
 * operations use the `suspected` object if there is one.
 */
export async function explainSwap(
  trials: Trials,
  swap: Swap,
  listsFrom: number,
  suspected?: SharedObject,
): Promise<RaceCause | undefined> {
  const failing = { ...swap.failing, listsFrom };
  const passing = { ...swap.passing, listsFrom };
  const { operations: log, pauses, outcome } = await trials.run(failing);
  if (outcome !== 'failed' || pauses.length < 2) return undefined;
  const at = (list: readonly Operation[], point?: number): Operation[] =>
    list.filter((operation) => operation.point === point);
  const isMissed = pauses[1]!.resumedAt === undefined;
  const lateLog = isMissed ? (await trials.run(passing)).operations : log;
  const pair = choosePair(
    at(log, pauses[0]!.resumedAt),
    at(lateLog, pauses[1]!.resumedAt ?? failing.pauses![1]!.point),
  );
  if (pair === undefined || (suspected !== undefined && !pair.every(uses(suspected)))) return undefined;
  const [early, late] = pair;
  const shared = conflictOf(early, late);
  if (shared === undefined && hasThirdSide(log, early, late)) return undefined;
  // Operations that are unrelated, or precede the expiry, only decide when the timer starts or how much of it is left.
  const { timerExpiry } = trials;
  if (timerExpiry !== undefined && (shared === undefined || pauses[0]!.time < timerExpiry)) return undefined;
  const proof = await proveSwap(trials, swap, shared !== undefined);
  if (proof === undefined) return undefined;

  const onFile = suspected?.kind === 'path' ? callsOnFile(log, pair, suspected) : undefined;
  const withLock = relatedOperations(log, early, late, true);
  const withoutLock = onFile
    ? { data: suspected, operations: onFile }
    : relatedOperations(log, early, late, false);
  const next = new Map([
    [early, nextOperation(log, early)],
    [late, nextOperation(lateLog, late)],
  ]);
  const wanted = [...pair, ...next.values(), ...withLock.operations, ...withoutLock.operations];
  const places: Places = new Map([
    ...(await locate(trials, failing, log, wanted)),
    ...(isMissed ? await locate(trials, passing, lateLog, wanted) : []),
  ]);
  const isOwn = (operation: Operation): boolean => ownStack(places.get(operation)).length > 0;
  const calls =
    (pattern: RegExp) =>
    (operation: Operation): boolean =>
      pattern.test(libraryCallOf(places.get(operation)) ?? '');
  const isNamed = (operation: Operation): boolean => isOwn(operation) || operation.kind === 'syscall';
  if (pair.some(calls(TIMER_FUNCTION)) || !pair.some(isNamed)) return undefined;
  // If the other order fails too, a bystander has only decided which test is hit.
  if (shared === undefined && proof.failedOtherwise === proof.runs && !pair.every(isNamed)) return undefined;
  const isLock = pair.every(calls(LOCKING_FUNCTION));
  const { data, operations } = isLock ? withLock : withoutLock;
  const isShown = isLock && data === undefined ? calls(LOCKING_FUNCTION) : isNamed;
  const chosen = new Set([...pair, ...operations.filter(isShown)]);
  const nameOf = (object: SharedObject): string => objectName(object, places);

  const stepOf = (operation: Operation): RaceStep => {
    const place = places.get(operation);
    const isSwapped = pair.includes(operation);
    const stack = ownStack(place);
    // Without a shared object, what matters may be any instruction up to the thread's next point.
    const isVague =
      isSwapped && shared === undefined && operation.kind !== 'syscall' && operation.kind !== 'call';
    const [before] = isVague ? ownStack(places.get(next.get(operation) ?? operation)) : [];
    const object = operation.objects.find(({ key }) => key === shared?.key) ?? operation.objects[0];
    // The first argument of a call need not be an object at all.
    const isTelling =
      operation.kind !== 'call' ||
      log.some((other) => !isBy(operation.actor)(other) && conflictOf(operation, other));
    return {
      actor: actorName(operation.actor, isBy(early.actor)(operation) ? late.actor : early.actor),
      action: actionOf(operation, place, object && (isTelling || shared) ? nameOf(object) : undefined),
      stack,
      ...(before !== undefined && lineOf(before) !== lineOf(stack[0]) && { before }),
      isSwapped,
      ...(operation === late && isMissed && { isMissed }),
    };
  };
  const object = data ?? shared;
  const steps = [...log.filter((operation) => chosen.has(operation)), ...(isMissed ? [late] : [])].map(
    stepOf,
  );
  return { kind: 'race', signature: trials.signature, object: object && nameOf(object), steps, proof };
}

/** A point can be followed by system calls, which tell more than the instruction before them. */
function choosePair(
  early: readonly Operation[],
  late: readonly Operation[],
): readonly [Operation, Operation] | undefined {
  const pairs = early.flatMap((one) =>
    late.filter((other) => !isBy(one.actor)(other)).map((other) => [one, other] as const),
  );
  const conflicts = pairs.filter(([one, other]) => conflictOf(one, other));
  // A library follows `open` with calls such as `fstat` in the same step, and those say less.
  const isTelling = (operation: Operation): boolean =>
    namesPath(operation) || !LOOKUP_CALL.test(operation.call ?? '');
  return conflicts.findLast((pair) => pair.every(isTelling)) ?? conflicts.at(-1) ?? pairs[0];
}

/** Whether a third thread or goroutine uses the late operation's object between the two operations. If so, it is the real other side. */
function hasThirdSide(log: readonly Operation[], early: Operation, late: Operation): boolean {
  return log
    .slice(log.indexOf(early), Math.max(0, log.indexOf(late)))
    .some((other) => !isBy(early.actor)(other) && !isBy(late.actor)(other) && conflictOf(other, late));
}

function nextOperation(log: readonly Operation[], operation: Operation): Operation | undefined {
  return log.slice(log.indexOf(operation) + 1).find(isBy(operation.actor));
}

async function locate(
  trials: Trials,
  trial: Trial,
  log: readonly Operation[],
  wanted: readonly (Operation | undefined)[],
): Promise<Places> {
  const indices = [...log.keys()].filter((index) => wanted.includes(log[index]));
  const { operations } = await trials.run({ ...trial, locates: { operations: indices } });
  return new Map(indices.map((index) => [log[index]!, operations[index]?.place]));
}

const lineOf = (frame: CauseFrame | undefined): string => `${frame?.file}:${frame?.line}`;

function objectName({ kind, name, key }: SharedObject, places: Places): string {
  if (kind !== 'memory') return kind === 'descriptor' ? `descriptor ${name}` : name;
  const users = [...places].filter(([{ objects }]) => objects.some((object) => object.key === key));
  if (users.some(([, place]) => GO_STATEMENTS.some(([pattern]) => pattern.test(place?.callee ?? ''))))
    return `channel ${name}`;
  return users.find(([, place]) => place?.variable !== undefined)?.[1]!.variable ?? name;
}

function actionOf(
  { kind, call }: Operation,
  place: CodePlace | undefined,
  object: string | undefined,
): string {
  if (call !== undefined) return call.startsWith('exit_group') ? 'ends the process' : `calls ${call}`;
  const callee = libraryCallOf(place);
  const statement = GO_STATEMENTS.find(([pattern]) => pattern.test(callee ?? ''))?.[1];
  if (statement !== undefined) return `${statement} ${object ?? 'a channel'}`;
  if (callee === 'monitorenter') return 'enters a synchronized block';
  if (callee === 'runtime.newproc') return 'starts a goroutine';
  if (object !== undefined && LOCKING_FUNCTION.test(callee ?? '')) return `locks ${object}`;
  if (kind === 'call' || callee !== undefined)
    return `calls ${callee ?? 'a function'}${object === undefined ? '' : ` on ${object}`}`;
  return object === undefined ? 'continues' : `${VERBS[kind]} ${object}`;
}
