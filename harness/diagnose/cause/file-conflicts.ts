/**
 * Finds the calls of a run that may race on a file: two threads or processes use one path at nearly the same time, and one of
 * them may change it. A conflict near a call that returned an error comes first, because such a race usually ends in one,
 * as when both sides find a folder missing and the second `mkdir` fails. A call on a folder also conflicts with those on its files.
 */
import { dirname } from 'node:path';
import type { Operation, SharedObject } from '../../../tracer/index.ts';
import { isBy, uses } from './operations.ts';
import { callName, errorOf, hasFailed, namesPath } from './system-calls.ts';

/** A pause cannot swap calls that are further apart, in ms. */
const MAX_DISTANCE_MS = 10;
/** So many of the last calls on a path are examined. */
const MAX_CALLS = 16;
const MAX_SHOWN_CALLS = 4;
/** Without its flags, a call that opens a file is not known to change it, but one of these usually follows. */
const CHANGING_CALL = /^(?:p?write|f?truncate|rename|unlink|mkdir|rmdir|(?:sym)?link|creat|f?chmod|flock)/;

export interface FileConflict {
  readonly object: SharedObject;
  /** In order. They come from at least two actors. */
  readonly calls: readonly Operation[];
}

const mayChangeFile = (operation: Operation): boolean =>
  CHANGING_CALL.test(callName(operation)) || errorOf(operation) === 'EEXIST';

/** Returns up to `limit` conflicts on one path, and then as many between a folder and its files. */
export function findFileConflicts(log: readonly Operation[], limit: number): readonly FileConflict[] {
  const pathsOf = ({ objects }: Operation): readonly SharedObject[] =>
    objects.filter(({ kind, key }) => kind === 'path' && /^\/(?!dev\/(?!shm)|proc\/|sys\/)/.test(key));
  const byPath = new Map<string, { readonly object: SharedObject; readonly calls: Operation[] }>();
  const byFolder: typeof byPath = new Map();
  for (const object of log.flatMap(pathsOf)) {
    if (!byPath.has(object.key)) byPath.set(object.key, { object, calls: [] });
    if (object.includesEntries) byFolder.set(object.key, { object, calls: [] });
  }
  for (const operation of log)
    for (const { key } of pathsOf(operation)) {
      byPath.get(key)!.calls.push(operation);
      for (let path = key; path !== '/'; path = dirname(path)) byFolder.get(path)?.calls.push(operation);
    }
  const isWithFolder = ({ object, calls }: FileConflict): boolean => {
    const onFolder = calls.filter((call) =>
      pathsOf(call).some(({ key, includesEntries }) => includesEntries && key === object.key),
    );
    const onFiles = calls.filter((call) => pathsOf(call).some(({ key }) => key.startsWith(`${object.key}/`)));
    return onFolder.some(({ actor }) => !onFiles.every(isBy(actor)));
  };
  return [
    ...rankedConflicts([...byPath.values()]).slice(0, limit),
    ...rankedConflicts([...byFolder.values()])
      .filter(isWithFolder)
      .slice(0, limit),
  ];
}

function rankedConflicts(paths: readonly FileConflict[]): readonly FileConflict[] {
  const rank = ({ calls }: FileConflict): number => Number(calls.some(hasFailed));
  return paths
    .flatMap(({ object, calls }) => {
      const near = callsAroundSwitch(calls);
      const isChanged = near.some(mayChangeFile);
      return isChanged || (near.some(hasFailed) && !near.every(hasFailed)) ? [{ object, calls: near }] : [];
    })
    .sort((a, b) => rank(b) - rank(a) || b.calls.at(-1)!.step - a.calls.at(-1)!.step);
}

/** Returns the calls around the quick change of actor that is nearest to the last error, or else around the last. */
function callsAroundSwitch(calls: readonly Operation[]): readonly Operation[] {
  const isNear = (one: Operation, other: Operation): boolean =>
    Math.abs(one.time - other.time) <= MAX_DISTANCE_MS;
  const lastError = calls.findLastIndex(hasFailed);
  const focus = lastError < 0 ? calls.length : lastError;
  const [at] = [...calls.keys()]
    .filter(
      (nth) => nth > 0 && !isBy(calls[nth]!.actor)(calls[nth - 1]!) && isNear(calls[nth]!, calls[nth - 1]!),
    )
    .sort((a, b) => Math.abs(a - focus) - Math.abs(b - focus));
  return at === undefined
    ? []
    : calls
        .slice(Math.max(0, at - MAX_CALLS / 2), at + MAX_CALLS / 2)
        .filter((one) => isNear(one, calls[at]!));
}

/** Returns what the two sides of a swap did with the file just before and after, without mere lookups and closes. */
export function callsOnFile(
  log: readonly Operation[],
  pair: readonly [Operation, Operation],
  object: SharedObject,
): readonly Operation[] {
  const telling = log.filter(
    (one) =>
      pair.includes(one) ||
      (uses(object)(one) && (namesPath(one) || /^p?(?:read|write)/.test(callName(one)))),
  );
  return pair.flatMap((swapped) => {
    const own = telling.filter(isBy(swapped.actor));
    const at = own.includes(swapped) ? own.indexOf(swapped) : own.length;
    return own.slice(Math.max(0, at - MAX_SHOWN_CALLS / 2), at + MAX_SHOWN_CALLS / 2 + 1);
  });
}
