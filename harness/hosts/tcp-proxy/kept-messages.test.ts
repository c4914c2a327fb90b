import { expect, test } from 'vitest';
import type { Message } from '../../../systems/contract.ts';
import { FrameWriter, type Payload } from './frames.ts';
import { MessageRecorder, decodeMessages } from './kept-messages.ts';
import * as wire from './wire.ts';

const encodeFrames = (...payloads: readonly Payload[]): Buffer => {
  const writer = new FrameWriter();
  for (const payload of payloads) writer.push(payload);
  return Buffer.concat(writer.takePieces());
};
const splitIntoChunks = (run: Buffer, size: number): Buffer[] =>
  Array.from({ length: Math.ceil(run.length / size) }, (_, at) => run.subarray(at * size, (at + 1) * size));
const takeMessages = (messageRecorder: MessageRecorder): unknown[] =>
  [...decodeMessages(messageRecorder.takeLog())].map(({ message }) => JSON.parse(message) as unknown);

test('messages are recorded with their endpoints, delivery status and times, but handshakes are not', () => {
  const messageRecorder = new MessageRecorder();
  const [requestLink, replyLink, peerLink] = [
    { from: 'clients', to: 'n1' },
    { from: 'n1', to: 'clients' },
    { from: 'n1', to: 'n2' },
  ].map((link) => messageRecorder.registerLink(link)) as [number, number, number];
  messageRecorder.record(requestLink, 'ok', 1, 2, [
    encodeFrames(wire.helloFrame('clients', 'x'), wire.requestFrame(wire.requestId(5, 3), 'a')),
  ]);
  messageRecorder.record(peerLink, 'cut', 3, 4, [
    encodeFrames(wire.messageFrame({ f: 'é' }), wire.messageFrame(null)),
  ]);
  messageRecorder.record(replyLink, 'ok', 5, 6, [
    encodeFrames(wire.WELCOME_FRAME, wire.replyFrame(wire.requestId(5, 3), ['b', 1])),
  ]);
  const all = [...decodeMessages(messageRecorder.takeLog())].map(({ sent, at, message, ...rest }) => ({
    ...rest,
    sent: Math.round(sent),
    at: Math.round(at),
    ...(JSON.parse(message) as object),
  }));
  expect(all).toEqual([
    { fate: 'ok', process: 3, sent: 1, at: 2, src: 'c3', dest: 'n1', body: 'a' },
    { fate: 'cut', sent: 3, at: 4, src: 'n1', dest: 'n2', body: { f: 'é' } },
    { fate: 'cut', sent: 3, at: 4, src: 'n1', dest: 'n2', body: null },
    { fate: 'ok', process: 3, sent: 5, at: 6, src: 'n1', dest: 'c3', body: ['b', 1] },
  ]);
});

test.each([1_000_000, 70_000, 6])(
  'only the length of binary data is recorded, with chunks of %d bytes',
  (size) => {
    const bodies: Message[] = [
      { f: 'store', bytes: new Uint8Array(300_000), to: 'x' },
      { f: 'short' },
      { f: 'few', bytes: new Uint8Array(3) },
      { f: 'none', bytes: new Uint8Array(0) },
      { f: 'long', text: 'x'.repeat(100_000) },
    ];
    const messageRecorder = new MessageRecorder();
    const link = messageRecorder.registerLink({ from: 'n1', to: 'n2' });
    const [large, ...others] = bodies.map((body) => encodeFrames(wire.messageFrame(body)));
    // Pass the frames as the proxy does: only the first frame spans several buffers.
    const pieces = splitIntoChunks(large!, size);
    messageRecorder.record(link, 'ok', 0, 0, [
      ...pieces.slice(0, -1),
      Buffer.concat([pieces.at(-1)!, ...others]),
    ]);
    const lengths = bodies.map((body) => {
      const { bytes, ...rest } = body as { bytes?: Uint8Array };
      return { src: 'n1', dest: 'n2', body: { ...rest, ...(bytes && { bytes: bytes.length }) } };
    });
    expect(takeMessages(messageRecorder)).toEqual(lengths);
  },
);

test('the message log keeps only the latest messages, up to its limit', () => {
  const messageRecorder = new MessageRecorder();
  const link = messageRecorder.registerLink({ from: 'n1', to: 'n2' });
  const text = 'x'.repeat(100_000);
  for (let number = 0; number < 400; number++)
    messageRecorder.record(link, 'ok', 0, 0, [encodeFrames(wire.messageFrame([number, text]))]);
  const numbers = takeMessages(messageRecorder).map(
    (message) => (message as { body: [number, string] }).body[0],
  );
  expect(numbers.length).toBeGreaterThan(80);
  expect(numbers.length).toBeLessThan(170);
  expect(numbers).toEqual(numbers.map((_, at) => 400 - numbers.length + at));
  expect(takeMessages(messageRecorder)).toEqual([]);
});
