/** Formats lines of `messages.jsonl`, which `harness/judge/explain/messages/recorded.ts` reads. */
import { bytesOf, type Message } from '../../../../systems/contract.ts';
import type { RecordedMessage } from '../../../judge/explain/messages/recorded.ts';
import type { Plan } from '../../../plan/plan.ts';
import { experimentOf } from '../../../plan/experiment-kind.ts';

/**
 * `sent` and `at` are in ns since the start of the run. `message` is JSON text. `process` is the
 * logical process of the sending or receiving client, if known.
 */
export function messageLine(
  fate: RecordedMessage['fate'],
  sent: number,
  at: number,
  message: string,
  process?: number,
): string {
  const processField = process === undefined ? '' : `"process":${process},`;
  return `{"sent":${formatNanoseconds(sent)},"at":${formatNanoseconds(at)},"fate":"${fate}",${processField}"message":${message}}`;
}

/** Formats `ns` in two halves, which is much faster for large numbers. */
function formatNanoseconds(ns: number): string {
  const ms = Math.floor(ns / 1e6);
  return ms === 0 ? `${ns}` : `${ms}${`${1e6 + (ns - ms * 1e6)}`.slice(1)}`;
}

/** A list of requests keeps no contents of messages. They may hold credentials that no recorded reply has, such as those of `prepare`. */
export function storedBody(plan: Plan, body: Message): Message {
  if (experimentOf(plan).name !== 'list') return body;
  const { type, ports } = Object(body) as { readonly type?: string; readonly ports?: string };
  return { type: type ?? 'data', ...(ports !== undefined && { ports }) };
}

/** Substitutes their length for the file contents in a body. */
export function messageJson(src: string, dest: string, body: Message): string {
  const bytes = bytesOf(body);
  return JSON.stringify({
    src,
    dest,
    body: bytes === undefined ? body : { ...(body as object), bytes: bytes.length },
  });
}
