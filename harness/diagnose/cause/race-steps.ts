/** Describes a proven race as numbered steps, such as `thread 2 reads balance`. Nothing here decides whether there is one. */
import type { CodePlace, Operation, SharedObject } from '../../../tracer/index.ts';
import type { CauseFrame, RaceCause, RaceStep } from '../../store/cause.ts';
import {
  actorName,
  conflictOf,
  isBy,
  isCallOf,
  isNamed,
  libraryCallOf,
  ownStack,
  type Places,
} from './operations.ts';
import type { Pair } from './refusals.ts';
import type { Related } from './related.ts';

const LOCKING_FUNCTION =
  /(?<!un|[bc])lock(?:<.*>)?$|\bRwLock\b.*::(?:read|write)$|\b(?:lock_guard|lock_shared)$/i;
const WAKING_FUNCTION = /(?:cond|cnd)_(?:signal|broadcast)|notify_(?:one|all)|Cond\)\.(?:Signal|Broadcast)/;
const WAITING_FUNCTION = /wait/i;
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

export interface ProvenRace {
  readonly pair: Pair;
  /** The operations of the failing order. The late one is missing if the run ended before it. */
  readonly log: readonly Operation[];
  /** What each side of the pair does next. */
  readonly next: readonly [Operation | undefined, Operation | undefined];
  /** The further operations to show if the pair takes a lock, and if it does not. */
  readonly related: Readonly<Record<'ifLock' | 'otherwise', Related>>;
  /** See `callsInReverse`. They are shown if they are a signal and a wait. */
  readonly reversed: readonly Pair[];
  readonly places: Places;
}

export function describeRace(race: ProvenRace): Pick<RaceCause, 'object' | 'steps'> {
  const { pair, log, related, reversed, places } = race;
  const [early, late] = pair;
  const takesLock = isCallOf(LOCKING_FUNCTION, places);
  const isLock = pair.every(takesLock);
  const { data, operations } = isLock ? related.ifLock : related.otherwise;
  const isShown = isLock && data === undefined ? takesLock : isNamed(places);
  const lostWakeup = reversed.find(
    ([signal, wait]) => isCallOf(WAKING_FUNCTION, places)(signal) && isCallOf(WAITING_FUNCTION, places)(wait),
  );
  const chosen = new Set([...pair, ...operations.filter(isShown), ...(lostWakeup ?? [])]);
  const ordered = [
    ...log.filter((operation) => chosen.has(operation)),
    ...(log.includes(late) ? [] : [late]),
  ];
  const object = data ?? conflictOf(early, late);
  return {
    object: object && objectName(object, places),
    steps: ordered.map((operation) => stepOf(operation, race)),
  };
}

function stepOf(operation: Operation, { pair, log, next, places }: ProvenRace): RaceStep {
  const [early, late] = pair;
  const shared = conflictOf(early, late);
  const place = places.get(operation);
  const stack = ownStack(place);
  const isSwapped = pair.includes(operation);
  // Without a shared object, what matters may be any instruction up to the thread's next point.
  const isVague =
    isSwapped && shared === undefined && operation.kind !== 'syscall' && operation.kind !== 'call';
  const [before] = isVague ? ownStack(places.get(next[pair.indexOf(operation)] ?? operation)) : [];
  const object = operation.objects.find(({ key }) => key === shared?.key) ?? operation.objects[0];
  // The first argument of a call need not be an object at all, so it is named only if another thread uses it too.
  const isObject =
    operation.kind !== 'call' ||
    shared !== undefined ||
    log.some((other) => !isBy(operation.actor)(other) && conflictOf(operation, other));
  return {
    actor: actorName(operation.actor, isBy(early.actor)(operation) ? late.actor : early.actor),
    action: actionOf(operation, place, object && isObject ? objectName(object, places) : undefined),
    stack,
    ...(before !== undefined && lineOf(before) !== lineOf(stack[0]) && { before }),
    isSwapped,
    ...(!log.includes(operation) && { isMissed: true }),
  };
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
