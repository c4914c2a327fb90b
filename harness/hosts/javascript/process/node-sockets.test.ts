/**
 * Tests the nodes' own sockets on real processes. Each request of a client makes a node act, and report what it saw.
 *
 * @module-tag deep
 */
import { once } from 'node:events';
import { writeFileSync } from 'node:fs';
import { createServer } from 'node:http';
import type { AddressInfo } from 'node:net';
import { join } from 'node:path';
import { afterAll, beforeAll, expect, test } from 'vitest';
import { freePort } from '../../../../testing/ports.ts';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import type { Host } from '../../host.ts';
import { startProcessHost } from './index.ts';

const systemOf = (port: number): string => `import http from 'node:http';
import { text } from 'node:stream/consumers';

const get = (url) => new Promise((resolve) =>
  http.get(url, { agent: false }, (response) => resolve(text(response))).on('error', ({ code }) => resolve(code)));

export const system = {
  asynchronous: true,
  options: {},
  createNode: (env) => ({
    onStart: () => http.createServer((request, response) => response.end(env.id.repeat(Number(request.url.slice(1)) || 1))).listen(${port}),
    onRequest: async (request, url) => env.reply(request, await get(url)),
  }),
};`;

const LINKS = [
  { from: 'n1', to: 'n2' },
  { from: 'n2', to: 'n1' },
];
const directory = temporaryFolder('node-sockets');
let host: Host;
let port: number;

beforeAll(async () => {
  port = await freePort();
  const system = join(directory, 'system.mjs');
  writeFileSync(system, systemOf(port));
  host = await startProcessHost({
    system,
    nodes: ['n1', 'n2'],
    bugs: [],
    options: {},
    seed: 1,
    directory,
    onEvent() {},
  });
});
afterAll(() => host.stop());

const get = (url = `http://n1:${port}`): Promise<unknown> =>
  new Promise((resolve) =>
    host
      .clientEnv(1)
      .request('n2', url, 120_000, (answer) => resolve(answer.kind === 'reply' ? answer.body : answer.kind)),
  );

test('all nodes use one port, and still reach a real server', async () => {
  const real = createServer((_, response) => response.end('real'));
  await once(real.listen(0, '127.0.0.1'), 'listening');
  const realPort = (real.address() as AddressInfo).port;

  const addresses = [
    `n1:${port}`,
    `n2:${port}`,
    `127.0.0.1:${port}`,
    `127.0.0.1:${realPort}`,
    `n1:${realPort}`,
  ];
  const answers = await Promise.all(addresses.map((address) => get(`http://${address}`)));
  real.close();
  expect(answers).toEqual(['n1', 'n2', 'n2', 'real', 'ECONNREFUSED']);
});

test.each(['stall', 'discard'] as const)(
  'a partition of mode %s holds a request until it heals',
  async (mode) => {
    const counters = async () => (await host.counters(LINKS))[1]!;
    await host.cut(LINKS, mode);
    const before = await counters();
    const answer = get();

    await expect.poll(async () => (await counters()).offered).toBeGreaterThan(before.offered);
    expect((await counters()).delivered).toBe(before.delivered);
    await host.heal(LINKS);
    expect(await answer).toBe('n1');
  },
);

test('loss does not damage a stream', async () => {
  await host.shape(LINKS, { delay: 0, jitter: 1, loss: 0.3, duplicate: 0.3, reorder: 0.3 });
  expect((await get(`http://n1:${port}/500000`)) === 'n1'.repeat(500_000)).toBe(true);
  await host.shape(LINKS, null);
});

test.each<[string, () => Promise<unknown>, () => Promise<void>]>([
  ['a reset', () => host.cut(LINKS, 'reset'), () => host.heal(LINKS)],
  ['a crash', () => host.crash('n1'), () => host.restart('n1')],
])('%s before a reply loses it, and refuses new connections', async (_, strike, repair) => {
  const waiting = host.holdAt!(
    { when: 'before', operation: 'send', replyTo: 'GET*' },
    new AbortController().signal,
  );
  // The proxy answers in order, so it has the wait by then.
  await host.counters(LINKS);
  const answer = get();
  const held = await waiting;
  await strike();
  await held!.release();

  expect([held!.node, await answer, await get()]).toEqual(['n1', 'ECONNRESET', 'ECONNREFUSED']);
  await repair();
  expect(await get()).toBe('n1');
});
