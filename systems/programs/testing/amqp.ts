/** A mock AMQP broker. */
import type { Socket } from 'node:net';
import { mockServer } from './mock.ts';

/** Encodes a big-endian integer. */
function encodeInteger(value: number, bytes: number): Buffer {
  const all = Buffer.alloc(8);
  all.writeBigUInt64BE(BigInt(value));
  return all.subarray(8 - bytes);
}
const shortString = (text: string): Buffer =>
  Buffer.concat([encodeInteger(text.length, 1), Buffer.from(text)]);
const longString = (text: string): Buffer =>
  Buffer.concat([encodeInteger(text.length, 4), Buffer.from(text)]);

/** One frame of AMQP 0-9-1; type 1 is a method, 2 a header, 3 a body. */
function encodeFrame(type: number, channel: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  const head = [encodeInteger(type, 1), encodeInteger(channel, 2), encodeInteger(body.length, 4)];
  return Buffer.concat([...head, body, Buffer.from([0xce])]);
}
const methodFrame = (
  channel: number,
  [group, name]: readonly [number, number],
  ...parts: readonly Buffer[]
): Buffer => encodeFrame(1, channel, encodeInteger(group, 2), encodeInteger(name, 2), ...parts);

/** A broker's replies to the methods that open a connection, a channel and a queue. */
const OPENING_REPLIES: { readonly [method: string]: Buffer } = {
  '10.11': methodFrame(0, [10, 30], encodeInteger(0, 2), encodeInteger(131_072, 4), encodeInteger(0, 2)),
  '10.40': methodFrame(0, [10, 41], shortString('')),
  '20.10': methodFrame(1, [20, 11], longString('')),
  '85.10': methodFrame(1, [85, 11]),
  '50.10': methodFrame(1, [50, 11], shortString('k1'), encodeInteger(0, 4), encodeInteger(0, 4)),
};
const START_FRAME = methodFrame(
  0,
  [10, 10],
  Buffer.from([0, 9]),
  longString(''),
  longString('PLAIN'),
  longString('en_US'),
);
export const ackFrame = methodFrame(1, [60, 80], encodeInteger(1, 8), encodeInteger(0, 1));
export const nackFrame = methodFrame(1, [60, 120], encodeInteger(1, 8), encodeInteger(0, 1));
const contentFrames = (text: string): readonly Buffer[] => [
  encodeFrame(
    2,
    1,
    encodeInteger(60, 2),
    encodeInteger(0, 2),
    encodeInteger(text.length, 8),
    encodeInteger(0, 2),
  ),
  encodeFrame(3, 1, Buffer.from(text)),
];
export const getOkFrames = Buffer.concat([
  methodFrame(
    1,
    [60, 71],
    encodeInteger(1, 8),
    encodeInteger(0, 1),
    shortString(''),
    shortString('k1'),
    encodeInteger(0, 4),
  ),
  ...contentFrames('7'),
]);
export const returnFrames = Buffer.concat([
  methodFrame(
    1,
    [60, 50],
    encodeInteger(312, 2),
    shortString('NO_ROUTE'),
    shortString(''),
    shortString('k1'),
  ),
  ...contentFrames('7'),
]);
export const getEmptyFrame = methodFrame(1, [60, 72], shortString(''));

export const BASIC_PUBLISH = '60.40';
export const BASIC_GET = '60.70';
export const BASIC_ACK = '60.80';

/** Starts a broker that passes the methods of class Basic to `answer`, and lists them. */
export async function mockBroker(
  answer: (method: string, socket: Socket) => void,
): Promise<{ readonly port: number; readonly methods: readonly string[] }> {
  const methods: string[] = [];
  const { port } = await mockServer((text, socket, _, piece) => {
    if (text.startsWith('AMQP')) return void socket.write(START_FRAME);
    for (let at = 0; at < piece.length; at += 8 + piece.readUInt32BE(at + 3)) {
      if (piece[at] !== 1) continue;
      const name = `${piece.readUInt16BE(at + 7)}.${piece.readUInt16BE(at + 9)}`;
      const opened = OPENING_REPLIES[name];
      if (opened !== undefined) socket.write(opened);
      else if (name.startsWith('60.')) {
        methods.push(name);
        answer(name, socket);
      }
    }
  });
  return { port, methods };
}
