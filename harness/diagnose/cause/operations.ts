/** Compares and names the operations of an order experiment. */
import {
  isLateEvent,
  shortName,
  type Actor,
  type CodePlace,
  type HeldThread,
  type Operation,
  type SharedObject,
} from '../../../tracer/index.ts';
import type { CauseFrame } from '../../store/cause.ts';

const MAX_FRAMES = 8;

export const actorKey = ({ pid, thread, goroutine }: Actor): string =>
  goroutine === undefined ? `${pid} ${thread}` : `${pid} g${goroutine}`;

/** Maps each operation of a race to its place in the code, if that is known. */
export type Places = ReadonlyMap<Operation, CodePlace | undefined>;

/** Whether a file call or data was late, instead of a thread at an instruction. */
export const delaysEvent = ({ hold }: HeldThread): boolean => isLateEvent(hold.at);

export const isBy =
  (actor: Actor) =>
  (operation: Pick<Operation, 'actor'>): boolean =>
    actorKey(operation.actor) === actorKey(actor);

const contains = (folder: SharedObject, { key }: SharedObject): boolean =>
  folder.includesEntries === true && key.startsWith(`${folder.key}/`);

/** A compiler may merge the accesses to adjacent fields, so two uses of a field can start at different addresses. */
function overlaps(one: SharedObject, other: SharedObject): boolean {
  const { key, range } = one;
  if (range === undefined || other.range === undefined)
    return key === other.key || contains(one, other) || contains(other, one);
  return (
    range.start < other.range.end && other.range.start < range.end && range.region === other.range.region
  );
}

export const uses =
  (object: SharedObject) =>
  ({ objects }: Operation): boolean =>
    objects.some((other) => overlaps(object, other));

/** Returns an object that both use, and that at least one of them may change. Of memory, it has only the common bytes. */
export function conflictOf(one: Operation, other: Operation): SharedObject | undefined {
  if (one.isReadOnly && other.isReadOnly) return undefined;
  for (const first of one.objects) {
    const second = other.objects.find((object) => overlaps(first, object));
    if (second !== undefined) return intersect(first, second);
  }
  return undefined;
}

function intersect(one: SharedObject, other: SharedObject): SharedObject {
  if (one.range === undefined || other.range === undefined) return one;
  if (one.range.start < other.range.start) return intersect(other, one);
  return { ...one, range: { ...one.range, end: Math.min(one.range.end, other.range.end) } };
}

/** Names the process only if `other` is in another one. */
export function actorName({ pid, thread, goroutine }: Actor, other: Actor): string {
  const name = goroutine === undefined ? `thread ${thread}` : `goroutine ${goroutine}`;
  return pid === other.pid ? name : name === 'thread 1' ? `process ${pid}` : `${name} of process ${pid}`;
}

export function ownStack(place: CodePlace | undefined): CauseFrame[] {
  return (place?.stack ?? [])
    .filter(({ isOwn }) => isOwn)
    .slice(0, MAX_FRAMES)
    .map(({ isOwn: _, ...frame }) => frame);
}

/** Returns the function of a library that the program's own code has called, or is about to call. */
export function libraryCallOf(place: CodePlace | undefined): string | undefined {
  const own = place?.stack.findIndex(({ isOwn }) => isOwn) ?? -1;
  const name = own === 0 ? place!.callee : place?.stack[Math.max(0, own - 1)]?.function;
  return name && shortName(name);
}

export const isCallOf =
  (pattern: RegExp, places: Places) =>
  (operation: Operation): boolean =>
    pattern.test(libraryCallOf(places.get(operation)) ?? '');

/** Whether a reader can recognize an operation: it is a system call, or the program's own code is on its stack. */
export const isNamed =
  (places: Places) =>
  (operation: Operation): boolean =>
    operation.kind === 'syscall' || ownStack(places.get(operation)).length > 0;

export function nextOperation(log: readonly Operation[], operation: Operation): Operation | undefined {
  return log.slice(log.indexOf(operation) + 1).find(isBy(operation.actor));
}
