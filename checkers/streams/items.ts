/** The result of a `poll`: what has arrived on a change stream, in order. */
import { isList, getOwnProperty } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';

/** `value` is null for a deletion. */
export type ChangeEvent = { readonly position: number; readonly key: string; readonly value: Json };

export type StreamItem =
  /** Events that arrived together. */
  | readonly ChangeEvent[]
  /** Every change up to this position has been delivered. */
  | { readonly progress: number }
  /** The stream is closed. With `oldest`, the reason is that earlier positions were trimmed. */
  | { readonly ended: true; readonly oldest?: number };

/** Accepts the decimal strings that many servers use for 64-bit numbers. */
export function parsePosition(value: Json | undefined): number | undefined {
  const number = typeof value === 'string' && /^\d+$/.test(value) ? Number(value) : value;
  return typeof number === 'number' && Number.isSafeInteger(number) ? number : undefined;
}

/** Returns undefined if `result` is malformed. A single event counts as a batch of one. */
export function parseItems(result: Json | undefined): readonly StreamItem[] | undefined {
  if (!isList(result)) return undefined;
  const items = result.map(parseItem);
  return items.every((item) => item !== undefined) ? items : undefined;
}

function parseItem(item: Json): StreamItem | undefined {
  const progress = parsePosition(getOwnProperty(item, 'progress'));
  const oldest = parsePosition(getOwnProperty(item, 'oldest'));
  if (progress !== undefined) return { progress };
  if (getOwnProperty(item, 'ended')) return { ended: true, ...(oldest !== undefined && { oldest }) };
  const events = (isList(item) ? item : [item]).map((event) => {
    const position = parsePosition(getOwnProperty(event, 'position'));
    const key = getOwnProperty(event, 'key');
    if (position === undefined || typeof key !== 'string') return undefined;
    return { position, key, value: getOwnProperty(event, 'value') ?? null };
  });
  return events.every((event) => event !== undefined) ? events : undefined;
}

/** Returns the position that a stream expects after `item`. `next` is the position that was expected before `item`. */
export function positionAfter(item: StreamItem, next: number): number {
  if ('ended' in item) return next;
  if ('progress' in item) return Math.max(next, item.progress + 1);
  return item.reduce((highest, { position }) => Math.max(highest, position + 1), next);
}
