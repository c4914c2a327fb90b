/** Formats lines of `messages.jsonl`, which `harness/judge/explain/messages/recorded.ts` reads. */
import { bytesOf, type Message } from '../../../../systems/contract.ts';
import type { RecordedMessage } from '../../../judge/explain/messages/recorded.ts';

/**
 * `sent` and `at` are in ns since the start of the run. `message` is an object or its JSON string. `process` is the
 * logical process of the sending or receiving client, if known.
 */
export function messageLine(
  fate: RecordedMessage['fate'],
  sent: number,
  at: number,
  message: string | { readonly src: string; readonly dest: string; readonly body: Message },
  process?: number,
): string {
  const text = typeof message === 'string' ? message : JSON.stringify(message, replaceBytesWithLength);
  const processField = process === undefined ? '' : `"process":${process},`;
  return `{"sent":${formatNanoseconds(sent)},"at":${formatNanoseconds(at)},"fate":"${fate}",${processField}"message":${text}}`;
}

/** Formats `ns` in two halves, which is much faster for large numbers. */
function formatNanoseconds(ns: number): string {
  const ms = Math.floor(ns / 1e6);
  return ms === 0 ? `${ns}` : `${ms}${`${1e6 + (ns - ms * 1e6)}`.slice(1)}`;
}

/** JSON replacer that substitutes the length for the file contents in a message body. */
function replaceBytesWithLength(name: string, value: unknown): unknown {
  if (name !== 'body') return value;
  const bytes = bytesOf(value as Message);
  return bytes === undefined ? value : { ...(value as object), bytes: bytes.length };
}
