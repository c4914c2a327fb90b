/** A mock AMQP broker. */
import type { Socket } from 'node:net';
import { mockServer } from './mock.ts';

/** Encodes a big-endian integer. */
function number(value: number, bytes: number): Buffer {
  const all = Buffer.alloc(8);
  all.writeBigUInt64BE(BigInt(value));
  return all.subarray(8 - bytes);
}
const shortString = (text: string): Buffer => Buffer.concat([number(text.length, 1), Buffer.from(text)]);
const longString = (text: string): Buffer => Buffer.concat([number(text.length, 4), Buffer.from(text)]);

/** One frame of AMQP 0-9-1; type 1 is a method, 2 a header, 3 a body. */
function frame(type: number, channel: number, ...parts: readonly Buffer[]): Buffer {
  const body = Buffer.concat(parts);
  const head = [number(type, 1), number(channel, 2), number(body.length, 4)];
  return Buffer.concat([...head, body, Buffer.from([0xce])]);
}
const method = (
  channel: number,
  [group, name]: readonly [number, number],
  ...parts: readonly Buffer[]
): Buffer => frame(1, channel, number(group, 2), number(name, 2), ...parts);

/** A broker's replies to the methods that open a connection, a channel and a queue. */
const OPENING_REPLIES: { readonly [method: string]: Buffer } = {
  '10.11': method(0, [10, 30], number(0, 2), number(131_072, 4), number(0, 2)),
  '10.40': method(0, [10, 41], shortString('')),
  '20.10': method(1, [20, 11], longString('')),
  '85.10': method(1, [85, 11]),
  '50.10': method(1, [50, 11], shortString('k1'), number(0, 4), number(0, 4)),
};
const START_FRAME = method(
  0,
  [10, 10],
  Buffer.from([0, 9]),
  longString(''),
  longString('PLAIN'),
  longString('en_US'),
);
export const ackFrame = method(1, [60, 80], number(1, 8), number(0, 1));
export const nackFrame = method(1, [60, 120], number(1, 8), number(0, 1));
const content = (text: string): readonly Buffer[] => [
  frame(2, 1, number(60, 2), number(0, 2), number(text.length, 8), number(0, 2)),
  frame(3, 1, Buffer.from(text)),
];
export const message = Buffer.concat([
  method(1, [60, 71], number(1, 8), number(0, 1), shortString(''), shortString('k1'), number(0, 4)),
  ...content('7'),
]);
export const returnFrames = Buffer.concat([
  method(1, [60, 50], number(312, 2), shortString('NO_ROUTE'), shortString(''), shortString('k1')),
  ...content('7'),
]);
export const empty = method(1, [60, 72], shortString(''));

export const PUBLISH = '60.40';
export const GET = '60.70';
export const ACK = '60.80';

/** Starts a broker that passes the methods of class Basic to `answer`, and lists them. */
export async function broker(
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
