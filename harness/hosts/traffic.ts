/**
 * Reads the writes of one connection, to show them and to aim faults at them. It recognizes HTTP/1 and WebSocket frames at the start
 * of a write, which is where Node.js and its libraries put them. Headers and queries are left out, because they often hold credentials.
 */
import { isUtf8 } from 'node:buffer';
import { ANY_REQUEST, requestName } from '../../nemesis/moments/sends.ts';
import type { Json, Message } from '../../systems/contract.ts';

const REQUEST_LINE = /^([A-Z-]+ [^\s?]+)\S* HTTP\/1\.[01]\r\n/;
const STATUS_LINE = /^HTTP\/1\.[01] (\d{3})/;
const SINGLE_CHUNK = /^[\da-f]+\r\n([^]*?)\r\n(?:0\r\n\r\n)?$/;
const MAX_LINE_BYTES = 8192;
/** Of longer content, only the size is shown. Cutting it could leave a part of a secret, which would not be recognized. */
const MAX_SHOWN_BYTES = 4096;
const FRAME_TYPES: { readonly [opcode: number]: string } = {
  0: 'continuation',
  1: 'message',
  2: 'binary',
  8: 'close',
  9: 'ping',
  10: 'pong',
};

interface Frame {
  readonly type: string;
  readonly payload: Buffer;
}

export class Traffic {
  #isWebSocket = false;
  #lastRequest: { readonly bytes: Buffer; readonly isFrame: boolean; name?: string } | undefined;

  /** Must see every write. It is cheap, because most runs never ask for a name or a description. */
  observe(bytes: Buffer, isRequest: boolean): void {
    if (isRequest) this.#lastRequest = { bytes, isFrame: this.#isWebSocket };
    else if (!this.#isWebSocket && bytes.toString('latin1', 0, 12) === 'HTTP/1.1 101')
      this.#isWebSocket = /^upgrade: *websocket/im.test(bytes.toString('latin1'));
  }

  /** The name of the latest request, by which a moment selects it and its replies. */
  readonly requestName = (): string => {
    const request = this.#lastRequest;
    if (request === undefined) return ANY_REQUEST;
    return (request.name ??= requestName(
      (request.isFrame && framesOf(request.bytes)?.[0]?.payload) || request.bytes,
    ));
  };

  describe(bytes: Buffer): readonly Message[] {
    const start = bytes.toString('latin1', 0, MAX_LINE_BYTES);
    const status = STATUS_LINE.exec(start)?.[1];
    const type = status === undefined ? REQUEST_LINE.exec(start)?.[1] : `HTTP ${status}`;
    if (type !== undefined) {
      const headerEnd = bytes.indexOf('\r\n\r\n');
      return [{ type, ...(headerEnd >= 0 && contentOf(bytes.subarray(headerEnd + 4))) }];
    }

    const frames = this.#isWebSocket ? framesOf(bytes) : undefined;
    return frames?.map(describeFrame) ?? [{ type: 'tcp data', ...contentOf(bytes) }];
  }
}

function describeFrame({ type, payload }: Frame): Message {
  if (type !== 'close' || payload.length < 2) return { type: `ws ${type}`, ...contentOf(payload) };
  return { type: 'ws close', code: payload.readUInt16BE(), ...contentOf(payload.subarray(2)) };
}

/** JSON is shown as such, unless parsing would change it, as it does a large integer. */
function contentOf(bytes: Buffer): { readonly [field: string]: Json } {
  if (bytes.length === 0) return {};
  const whole = bytes.length <= MAX_SHOWN_BYTES && isUtf8(bytes) ? bytes.toString() : undefined;
  if (whole === undefined || /[^\P{Cc}\t\r\n]/u.test(whole)) return { size: bytes.length };

  const text = SINGLE_CHUNK.exec(whole)?.[1] ?? whole;
  try {
    const json = /^[[{]/.test(text) ? (JSON.parse(text) as Json) : undefined;
    return json !== undefined && JSON.stringify(json) === text.trimEnd() ? { json } : { text };
  } catch {
    return { text };
  }
}

/** Returns undefined unless `bytes` are whole frames. See RFC 6455, section 5.2. */
function framesOf(bytes: Buffer): readonly Frame[] | undefined {
  const frames: Frame[] = [];
  for (let at = 0; at < bytes.length;) {
    const type = FRAME_TYPES[bytes[at]! & 0x0f];
    const second = bytes[at + 1] ?? 0;
    const shortLength = second & 0x7f;
    const lengthBytes = shortLength === 127 ? 8 : shortLength === 126 ? 2 : 0;
    const maskStart = at + 2 + lengthBytes;
    const start = maskStart + (second & 0x80 ? 4 : 0);
    if (type === undefined || start > bytes.length) return undefined;

    const usedBytes = Math.min(lengthBytes, 6);
    at = start + (lengthBytes === 0 ? shortLength : bytes.readUIntBE(maskStart - usedBytes, usedBytes));
    if (at > bytes.length) return undefined;

    const payload = Buffer.from(bytes.subarray(start, at));
    if (start > maskStart)
      for (let index = 0; index < payload.length; index++) payload[index]! ^= bytes[maskStart + (index % 4)]!;
    frames.push({ type, payload });
  }
  return frames;
}
