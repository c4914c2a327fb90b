/** Describes holds as the cause of a failure. */
import { basename } from 'node:path';
import { plural } from '../../../platform/text/text.ts';
import { shortName } from '../../binaries/function-names.ts';
import { MAX_CONCURRENT_THREADS, type HeldThread } from './hold.ts';

/** A busy machine often preempts a thread for less than this, in ms. */
const LONG_HOLD_MS = 10;
const MAX_SHOWN_HOLDS = 5;

/** Returns `thread 3 was held for 4 ms in walCheckpoint (wal.c:2190), while thread 1 ran`. */
export function holdText(heldThread: HeldThread): string {
  const { hold, thread, lasted } = heldThread;
  const threadText = hold.node === undefined ? `thread ${thread}` : `thread ${thread} of ${hold.node}`;
  return `${threadText} was held for ${formatHoldDuration(lasted)} ${formatHoldLocation(heldThread)}${describeConcurrentThreads(heldThread)}`;
}

/**
 * Lists the holds of a failing run, or its last few. `isMinimal` says that none can be removed or made much shorter, so
 * that the failure needs them.
 */
export function holdLines(heldThreads: readonly HeldThread[], isMinimal: boolean): string[] {
  if (heldThreads.length === 0) return [];
  const shownHolds = heldThreads.slice(-MAX_SHOWN_HOLDS);
  const counted = plural(heldThreads.length, 'hold');
  const head = isMinimal
    ? `The failure needs ${counted}`
    : `The run has ${counted}, which may not all matter`;
  const longest = Math.max(...heldThreads.map(({ lasted }) => lasted));
  const total = heldThreads.reduce((sum, { lasted }) => sum + lasted, 0);
  const durationText =
    longest >= LONG_HOLD_MS
      ? `a long hold (${formatHoldDuration(longest)})`
      : `holds of ${formatHoldDuration(total)} in all`;
  const warning = `It needs ${durationText}, so either the other threads have much to do meanwhile, or a timeout or a sleep is too short for a busy machine.`;
  return [
    `${head}${shownHolds.length < heldThreads.length ? `. The last ${shownHolds.length}` : ''}:`,
    ...shownHolds.map((heldThread) => `  ${holdText(heldThread)}`),
    ...(isMinimal && total >= LONG_HOLD_MS ? [warning] : []),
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

export function formatHoldLocation({ hold: { at }, path, location = {} }: HeldThread): string {
  if (typeof at !== 'number')
    return at === 'start' ? 'as it started' : `just before ${basename(path)} exited`;
  const address = `${basename(path)}+0x${at.toString(16)}`;
  if (location.function === undefined) return `at ${address}`;
  const name = shortName(location.function)
    .replace(/(.*)\.deferwrap\d+$/, 'a deferred call of $1')
    .replace(/(.*?)(?:::\{lambda\})+$/, 'a lambda of $1')
    .replace(/(.*?)(?:::\{\{closure\}\})+$/, 'a closure of $1');
  return `in ${name} (${location.file === undefined ? address : `${basename(location.file)}:${location.line}`})`;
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

function formatHoldDuration(ms: number): string {
  return `${ms >= 100 ? Math.round(ms) : Number(ms.toPrecision(2))} ms`;
}
