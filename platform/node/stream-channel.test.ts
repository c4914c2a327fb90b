import { PassThrough } from 'node:stream';
import { expect, test } from 'vitest';
import { StreamChannel } from './stream-channel.ts';

test.each([1, 3, 7, 1000])(
  'messages on a stream channel survive being split into chunks of %i bytes',
  (size) => {
    const messages = [{ rate: Infinity, groups: new Map([['a', [1]]]) }, undefined, 'é'.repeat(100)];
    const wire = new PassThrough();
    const input = new PassThrough();
    const sender = new StreamChannel(new PassThrough(), wire);
    for (const message of messages) sender.postMessage(message);
    const received: unknown[] = [];
    new StreamChannel(input, new PassThrough()).on('message', (message) => received.push(message));
    const bytes = wire.read(wire.readableLength) as Buffer;
    for (let at = 0; at < bytes.length; at += size) input.emit('data', bytes.subarray(at, at + size));
    expect(received).toEqual(messages);
  },
);
