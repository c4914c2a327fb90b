/** Shortens the numbers that make the messages and log lines of a built-in system hard to read. A user's text stays as it is. */
import { shortenNumbers } from '../../../systems/mapreduce/short-numbers.ts';
import type { TraceEvent } from './event.ts';

/** Keeps the last digits of random IDs and checksums, and one decimal of clock readings. */
const elide = (text: string): string =>
  text.replaceAll(/(?<![\w.])\d{4,}(\d{4})(?!\w)/g, '…$1').replaceAll(/(\d\.\d)\d{6,}/g, '$1');

const SHORTENERS = new Map([
  ['gfs', elide],
  // Shorter numbers are the times that `tick` returns.
  ['primary-backup', (text: string) => text.replaceAll(/(?<=\bask )\d+/g, elide)],
  ['mapreduce', (text: string) => elide(shortenNumbers(text))],
]);

/** Changes only `text`, so the `body` of a message still has the exact numbers. */
export function withShortIds(events: readonly TraceEvent[], system = ''): readonly TraceEvent[] {
  const shorten = SHORTENERS.get(system);
  if (shorten === undefined) return events;
  return events.map((event) =>
    event.kind === 'message' || event.kind === 'log' ? { ...event, text: shorten(event.text) } : event,
  );
}
