/** @module-tag deep */
import { BSON } from 'mongodb';
import { expect, test } from 'vitest';
import { clientFor, envWithPorts, invokeAndWait } from '../testing/mock.ts';
import { mongoAnswer, mongoServer } from '../testing/mongodb.ts';
import { system } from './index.ts';

test('a final read avoids a secondary, which may lag', async () => {
  const cursor = (value: readonly string[]) => ({
    ok: 1,
    cursor: { id: BSON.Long.ZERO, ns: 'faultline.documents', firstBatch: [{ value }] },
  });
  const secondary = await mongoServer((socket) => {
    const needsPrimary = secondary.receivedChunks.at(-1)!.includes('linearizable');
    socket.write(mongoAnswer(needsPrimary ? { ok: 0, code: 10_107, errmsg: 'not master' } : cursor([])));
  });
  const primary = await mongoServer((socket) => socket.write(mongoAnswer(cursor(['1']))));
  const client = clientFor(system, envWithPorts(secondary.port, primary.port));
  const read = { f: 'read', key: 'k1', object: 'set' };
  expect(await invokeAndWait(client, read, 60_000)).toMatchObject({ type: 'ok', node: 'n1', value: [] });
  expect(await invokeAndWait(client, { ...read, final: true }, 60_000)).toMatchObject({
    type: 'fail',
    node: 'n1',
  });
  expect(await invokeAndWait(client, { ...read, final: true }, 60_000)).toMatchObject({
    node: 'n2',
    value: [1],
  });
});

test.each([
  ['matches nothing', { ok: 1, n: 0, nModified: 0 }, 'fail', 'info'],
  [
    'finds the key taken',
    { ok: 1, n: 0, writeErrors: [{ index: 0, code: 11_000, errmsg: 'dup' }] },
    'fail',
    'info',
  ],
  ['matches', { ok: 1, n: 1, nModified: 1 }, 'ok', 'ok'],
])(
  'a MongoDB cas that %s is a fail only if it changed nothing and was not retried',
  async (_, answer, withoutRetry, retried) => {
    let requests = 0;
    const { port } = await mongoServer((socket) =>
      ++requests === 1 ? socket.destroy() : socket.write(mongoAnswer(answer)),
    );
    const client = clientFor(system, envWithPorts(port), { retries: true });
    const cas = { f: 'cas', key: 'k1', value: ['1', '2'] };
    expect((await invokeAndWait(client, cas)).type).toBe(retried);
    expect(requests).toBe(2);
    expect((await invokeAndWait(client, cas)).type).toBe(withoutRetry);
  },
);

test.each([
  ['refused too', 'fail'],
  ['lost', 'info'],
])('a retried write that a secondary refuses, after an attempt that was %s, is %s', async (first, type) => {
  const refusal = { ok: 0, code: 10_107, errmsg: 'not primary', errorLabels: ['RetryableWriteError'] };
  let requests = 0;
  const { port } = await mongoServer((socket) =>
    ++requests === 1 && first === 'lost' ? socket.destroy() : socket.write(mongoAnswer(refusal)),
  );
  const client = clientFor(system, envWithPorts(port), { retries: true });

  expect((await invokeAndWait(client, { f: 'put', key: 'k1', value: '1' }, 60_000)).type).toBe(type);
  expect(requests).toBe(2);
});
