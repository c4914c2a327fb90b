/** Describes holds as the cause of a failure. */
import { basename } from 'node:path';
import { plural } from '../../../platform/text/text.ts';
import { shortName } from '../../binaries/function-names.ts';
import type { CodeFrame } from '../order/protocol.ts';
import { isLateEvent, type Hold } from '../settings/holds.ts';
import { MAX_CONCURRENT_THREADS, type HeldThread, type Origin } from './hold.ts';

const MAX_SHOWN_LINES = 5;

/** Returns `thread 3 was held for 4 ms in walCheckpoint (wal.c:2190), while thread 1 ran`. */
export function holdText(heldThread: HeldThread): string {
  const { hold, thread, lasted, origin } = heldThread;
  if (isLateEvent(hold.at))
    return `${lateEventText(hold)} was ${formatHoldDuration(lasted)} late${origin === undefined ? '' : originText(origin)}`;
  const threadText = hold.node === undefined ? `thread ${thread}` : `thread ${thread} of ${hold.node}`;
  if (hold.at === 'wakeup')
    return `${threadText} woke up spuriously ${formatHoldLocation(heldThread)}; such a wait may end without a notification`;
  return `${threadText} was held for ${formatHoldDuration(lasted)} ${formatHoldLocation(heldThread)}${describeConcurrentThreads(heldThread)}`;
}

/**
 * Lists the holds of a failing run by line, or those of the last few lines. `isMinimal` says that none can be removed or
 * made much shorter, so that the failure needs them.
 */
export function holdLines(heldThreads: readonly HeldThread[], isMinimal: boolean): string[] {
  if (heldThreads.length === 0) return [];
  const byLine = new Map<string, HeldThread[]>();
  for (const held of heldThreads) {
    const line = `${held.hold.node} ${formatHoldLocation(held)}`;
    const earlier = byLine.get(line) ?? [];
    byLine.delete(line);
    byLine.set(line, [...earlier, held]);
  }
  const shown = [...byLine.values()].slice(-MAX_SHOWN_LINES);
  const counted = plural(heldThreads.length, 'hold');
  const head = isMinimal
    ? `The failure needs ${counted}`
    : `The run has ${counted}, which may not ${heldThreads.length > 1 ? 'all ' : ''}matter`;
  return [
    `${head}${shown.length < byLine.size ? `. The last ${shown.length} of ${byLine.size} places` : ''}:`,
    ...shown.map(
      (group) =>
        `  ${holdText(group.at(-1)!)}${group.length > 1 ? ` (the last of ${group.length} holds there)` : ''}`,
    ),
  ];
}

/** Returns the error for the names in `setting` that matched nothing, if there are any. */
export function unmatchedText(setting: string, names: readonly string[] = []): string | undefined {
  if (names.length === 0) return undefined;
  return (
    `${setting}: no executable, library or function matches ${names.join(', ')} in a process with several threads ` +
    'or shared memory; a function must have a symbol, and must not be inlined'
  );
}

export function lateEventText({ at, binary: name, node }: Hold): string {
  if (at === 'file') return `\`${name}\`${node === undefined ? '' : ` of ${node}`}`;
  return `${at === 'split' ? 'the second part of ' : ''}the data ${node === undefined ? '' : `that ${node} `}sent on ${name}`;
}

function originText({ function: name, file, line, isInherited }: Origin): string {
  const place =
    name === undefined ? `at ${basename(file)}:${line}` : `in ${name} (${basename(file)}:${line})`;
  return `; ${isInherited === true ? 'it is part of work that began' : 'it was requested'} ${place}`;
}

export function formatHoldLocation({ hold, path, location = {} }: HeldThread): string {
  const { at } = hold;
  if (isLateEvent(at)) return `before ${lateEventText(hold)}`;
  if (at === 'wakeup') {
    const place =
      location.function === undefined ? '' : ` in ${formatFrame({ ...location, address: 'no line' })}`;
    return `from a wait on ${hold.binary}${place}`;
  }
  if (typeof at !== 'number')
    return at === 'start' ? 'as it started' : `just before ${basename(path)} exited`;
  const address = `${basename(path)}+0x${at.toString(16)}`;
  return `${location.function === undefined ? 'at' : 'in'} ${formatFrame({ ...location, address })}`;
}

/** Returns `add (account.c:17)`, or as much as is known. */
export function formatFrame({ address, ...location }: Omit<CodeFrame, 'isOwn'>): string {
  if (location.function === undefined) return address;
  // The path of a Go package may end with its major version, and the compiler's shapes of generic types can fill a line.
  const name = shortName(location.function.replace(/\/v\d+(?=\.)/, ''))
    .replaceAll(/\[go\.shape\..*?\](?=\)?\.|$)/g, '[...]')
    .replace(/(.*)\.deferwrap\d+$/, 'a deferred call of $1')
    .replace(/(.*?)(?:::\{lambda\})+$/, 'a lambda of $1')
    .replace(/(.*?)(?:::\{\{closure\}\})+$/, 'a closure of $1');
  return `${name} (${location.file === undefined ? address : `${basename(location.file)}:${location.line}`})`;
}

function describeConcurrentThreads({ pid, meanwhile }: HeldThread): string {
  if (meanwhile.length === MAX_CONCURRENT_THREADS)
    return `, while at least ${MAX_CONCURRENT_THREADS} other threads ran`;
  const threads = meanwhile.filter((other) => other.pid === pid).map(({ thread }) => thread);
  if (threads.length > 0)
    return `, while ${threads.length === 1 ? 'thread' : 'threads'} ${listNumbers(threads)} ran`;
  const processes = new Set(meanwhile.map((other) => other.pid)).size;
  return processes === 0 ? '' : `, while ${processes === 1 ? 'another process' : 'other processes'} ran`;
}

function listNumbers(numbers: readonly number[]): string {
  const sorted = numbers.toSorted((one, other) => one - other);
  return sorted.length === 1 ? String(sorted[0]) : `${sorted.slice(0, -1).join(', ')} and ${sorted.at(-1)}`;
}

export function formatHoldDuration(ms: number): string {
  return `${ms >= 100 ? Math.round(ms) : Number(ms.toPrecision(2))} ms`;
}
