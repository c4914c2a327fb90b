/**
 * A message of Maelstrom's protocol: one line of JSON with `src`, `dest` and `body`. The body may have a `type`, a `msg_id`
 * (in a request) and `in_reply_to` (in a response).
 */
import { isObject } from '../../../history/json.ts';
import { jsonText } from '../../../history/numbers.ts';
import type { Json } from '../../../systems/contract.ts';
import { parseExact, parseVerbatim } from './exact-json.ts';

export type MessageBody = { readonly [member: string]: Json };

export type Message = {
  readonly src: string;
  readonly dest: string;
  readonly body: MessageBody;
};

/** Returns the message, or a string that says why `line` is not one. */
export function readMessage(line: string): Message | string {
  let parsed: Json;
  try {
    parsed = parseExact(line);
  } catch {
    return 'it is not JSON; write log output to stderr';
  }
  if (!isObject(parsed)) return 'it is JSON, but not a message: { "src": …, "dest": …, "body": { … } }';
  const { src, dest, body } = parsed;
  if (typeof src !== 'string') return 'it has no "src", the name of the sender';
  if (typeof dest !== 'string') return 'it has no "dest", the name of the receiver';
  if (!isObject(body)) return 'its "body" is not a JSON object';
  return parsed as Message;
}

/** Parses a line that `readMessage` accepted, keeping the spelling of its numbers. */
export function verbatimMessage(line: string): Message {
  return parseVerbatim(line) as Message;
}

/** Returns the line that a node receives: Maelstrom gives every message an `id` that is unique in the run. */
export function addMessageId(id: number, message: Message, line: string): string {
  if (!Object.hasOwn(message, 'id')) return `{"id":${id},${line.slice(1)}`;
  const { src, dest, body } = verbatimMessage(line);
  return jsonText({ id, src, dest, body });
}

const STRING_OR_BRACE = /"[^"\\]*(?:\\.[^"\\]*)*"|[{}]/g;

/**
 * Splits a line after each top-level object. Two threads that print a message and its newline separately can produce such a
 * line, and Maelstrom tolerates it.
 */
export function splitObjects(line: string): readonly string[] {
  if (!line.startsWith('{')) return [line];
  const parts: string[] = [];
  let start = 0;
  let depth = 0;
  for (const { 0: token, index } of line.matchAll(STRING_OR_BRACE)) {
    if (token === '{') depth++;
    if (token !== '}' || --depth !== 0) continue;
    parts.push(line.slice(start, index + 1).trim());
    start = index + 1;
  }
  return start === line.length ? parts : [...parts, line.slice(start).trim()];
}
