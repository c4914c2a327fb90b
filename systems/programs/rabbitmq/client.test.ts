/** What RabbitMQ's client makes of confirms, of messages, of an empty queue, and of no answer. */
import { expect, test } from 'vitest';
import type { Client } from '../../contract.ts';
import { ACK, broker, confirmed, empty, GET, message, PUBLISH, refused, returned } from '../testing/amqp.ts';
import { clientFor, envOf, invoked } from '../testing/mock.ts';
import { system } from './index.ts';
import { closedPort } from '../../../testing/ports.ts';

const ENQUEUE = { f: 'enqueue', key: 'k1', value: 7 };
const DEQUEUE = { f: 'dequeue', key: 'k1' };

const clientOf = (...ports: readonly number[]): Client => clientFor(system, envOf(...ports));

test('a message that is confirmed is in the queue; one that is taken is acknowledged', async () => {
  const { port, methods } = await broker((name, socket) => {
    if (name === PUBLISH) socket.write(confirmed);
    if (name === GET) socket.write(message);
  });
  const client = clientOf(port);
  expect(await invoked(client, ENQUEUE)).toEqual({ type: 'ok', node: 'n1' });
  expect(await invoked(client, DEQUEUE)).toEqual({ type: 'ok', node: 'n1', value: 7 });
  await expect.poll(() => methods).toEqual([PUBLISH, GET, ACK]);
});

test('a message that no queue got is refused; one that is not confirmed may be in the queue', async () => {
  const lost = await broker((_, socket) => socket.write(Buffer.concat([returned, confirmed])));
  expect(await invoked(clientOf(lost.port), ENQUEUE)).toEqual({
    type: 'fail',
    node: 'n1',
    error: 'no queue',
  });
  const doubtful = await broker((_, socket) => socket.write(refused));
  expect(await invoked(clientOf(doubtful.port), ENQUEUE)).toMatchObject({ type: 'info', node: 'n1' });
});

test('a dequeue without a reply took nothing, because the client never acknowledges', async () => {
  const { port, methods } = await broker((_, socket) => socket.destroy());
  expect((await invoked(clientOf(port), DEQUEUE)).type).toBe('fail');
  expect(methods).toEqual([GET]);
});

test('an empty queue is believed, but not at once in the end: a broken connection may still hold messages', async () => {
  let gets = 0;
  const { port } = await broker((name, socket) => name === GET && socket.write(gets++ < 2 ? empty : message));
  const client = clientOf(port);
  expect(await invoked(client, DEQUEUE)).toEqual({ type: 'ok', node: 'n1', value: null });
  expect(await invoked(client, { ...DEQUEUE, final: true })).toEqual({ type: 'ok', node: 'n1', value: 7 });
});

test('a broker that can’t be reached is left for the next one', async () => {
  const { port } = await broker((_, socket) => socket.write(confirmed));
  const client = clientOf(await closedPort(), port);
  expect(await invoked(client, ENQUEUE)).toEqual({ type: 'fail', node: 'n1', error: 'ECONNREFUSED' });
  expect(await invoked(client, ENQUEUE)).toEqual({ type: 'ok', node: 'n2' });
});
