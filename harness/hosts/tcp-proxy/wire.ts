/**
 * Wire protocol of nodes and clients: one JSON array per frame, followed by the message's binary data, if any.
 *
 *   dialler → node   ["hello", <node id, or "clients">, <secret>]  first, once
 *   node → clients   ["welcome"]                                   answers a client's hello
 *   node → node      ["message", <message>]                        one way, on the sender's connection
 *   clients → node   ["request", <id>, <body>]
 *   node → clients   ["reply", <id>, <response>]
 *
 * A hello with a port as its fourth element opens a *tunnel* to a server of the user's code. The node answers with one byte, and all
 * further bytes are the user's.
 *
 * The last digits of a request id are the client's process number, so that recorded messages can be attributed.
 *
 * A client sends requests only after the welcome. A request to a node that refuses connections was therefore definitely
 * never sent, and ends as `not-sent` instead of being indeterminate.
 */
import { bytesOf, type Message } from '../../../systems/contract.ts';
import {
  FrameAssembler,
  HEADER_SIZE,
  MAX_FRAME_BYTES,
  frameEnd,
  splitPayload,
  type Payload,
} from './frames.ts';

export type Frame =
  | { readonly kind: 'hello'; readonly from: string; readonly secret: string; readonly port?: number }
  | { readonly kind: 'welcome' }
  | { readonly kind: 'message'; readonly message: Message }
  | { readonly kind: 'request'; readonly id: number; readonly body: Message }
  | { readonly kind: 'reply'; readonly id: number; readonly body: Message };

/** `secret` is the run's secret (`secret.ts`). */
export const helloFrame = (from: string, secret: string, ...port: [number] | []): string =>
  JSON.stringify(['hello', from, secret, ...port]);
export const TUNNEL_ACCEPTED = '+';
export const WELCOME_FRAME = '["welcome"]';
export const messageFrame = (body: Message): Payload => framePayload('["message",', body);
export const requestFrame = (id: number, body: Message): Payload => framePayload(`["request",${id},`, body);
export const replyFrame = (id: number, body: Message): Payload => framePayload(`["reply",${id},`, body);

/** Number of client processes that request ids can distinguish. */
const MAX_CLIENT_PROCESSES = 100_000;

/** Combines a request's sequence number `count` with the client's process number. */
export function requestId(count: number, process: number): number {
  return count * MAX_CLIENT_PROCESSES + (process % MAX_CLIENT_PROCESSES);
}

const FRAME_PREFIX_PATTERN = /^\["(?:message"|(?:request|reply)",(\d+)),/;

/** Returns a frame's body as JSON text and its client process number, if any. Returns undefined for handshakes. */
export function frameBody(
  text: string,
): { readonly process: number | undefined; readonly body: string } | undefined {
  const found = FRAME_PREFIX_PATTERN.exec(text);
  if (found === null) return undefined;
  const [head, id] = found;
  const process = id === undefined ? undefined : Number(id) % MAX_CLIENT_PROCESSES;
  return { process, body: text.slice(head.length, -1) };
}

function framePayload(head: string, body: Message): Payload {
  const bytes = bytesOf(body);
  // `undefined` isn't in `Message`, but a system in plain JavaScript can produce it.
  if (bytes === undefined) return `${head}${JSON.stringify(body) ?? 'null'}]`;
  return { text: `${head}${JSON.stringify({ ...(body as object), bytes: null })}]`, bytes };
}

/** A protocol error. The connection is unusable afterwards. */
export class WireError extends Error {
  override readonly name = 'WireError';
}

/** Reads frames out of a byte stream. */
export class FrameReader {
  readonly #assembler = new FrameAssembler();

  /**
   * Calls `onFrame` for each frame that `chunk` completes, in order, until the callback returns false. Throws a
   * `WireError` at the first invalid frame, after delivering those before it.
   */
  push(chunk: Buffer, onFrame: (frame: Frame) => boolean): void {
    const run = this.#assembler.push(chunk);
    for (let start = 0; start < run.length;) {
      const end = frameEnd(run, start);
      const parts = splitPayload(run.subarray(start + HEADER_SIZE, end));
      if (parts === undefined) throw new WireError('a frame with a truncated text');
      if (!onFrame(parseFrame(parts.text, parts.bytes))) return;
      start = end;
    }
    if (this.#assembler.isMalformed) throw new WireError(`a frame longer than ${MAX_FRAME_BYTES} bytes`);
  }
}

function parseFrame(text: string, bytes: Uint8Array | undefined): Frame {
  let frame: unknown;
  try {
    frame = JSON.parse(text);
  } catch {
    throw new WireError('a frame that is not JSON');
  }
  if (!Array.isArray(frame)) throw new WireError('a frame that is not an array');
  const [kind, first, second, port]: unknown[] = frame;
  switch (kind) {
    case 'hello':
      if (typeof first !== 'string' || typeof second !== 'string') break;
      if (frame.length === 3) return { kind, from: first, secret: second };
      if (frame.length === 4 && typeof port === 'number') return { kind, from: first, secret: second, port };
      break;
    case 'welcome':
      if (frame.length === 1) return { kind };
      break;
    case 'message':
      if (frame.length === 2) return { kind, message: attachBytes(first, bytes) };
      break;
    case 'request':
    case 'reply':
      if (frame.length === 3 && Number.isSafeInteger(first)) {
        return { kind, id: first as number, body: attachBytes(second, bytes) };
      }
      break;
    default:
      throw new WireError('a frame of an unknown type');
  }
  throw new WireError(`a malformed ${kind}`);
}

/** Reattaches the binary data to a parsed message. */
function attachBytes(json: unknown, bytes: Uint8Array | undefined): Message {
  if (bytes === undefined) return json as Message;
  if (typeof json !== 'object' || json === null || Array.isArray(json)) {
    throw new WireError('binary data with a message that is not an object');
  }
  return { ...json, bytes };
}
