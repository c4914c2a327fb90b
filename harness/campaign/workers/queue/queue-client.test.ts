/**
 * Tests the queue client and a worker on a real Redis server. The worker's threads are stubs that record their input.
 */
import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { planFrom, SMALL_PLAN } from '../fixtures/plans.ts';
import type { Plan } from '../../../plan/index.ts';
import { QueueClient } from './queue-client.ts';
import { openServer, type Server } from './redis.ts';
import { hasRedis, needsRedis, startRedis, type TestServer } from './testing/redis-server.ts';
import type { CampaignNotice } from './wire.ts';
import { runWorker } from './worker.ts';

const campaign: CampaignNotice = {
  id: 'x',
  plan: 'small',
  seed: 1,
  faultline: '1',
  host: 'sim',
  limit: 1000,
  modules: [],
};
const plan = (seed: number): Plan => ({ ...planFrom(SMALL_PLAN), host: 'sim', seed });
const { signal } = new AbortController();

describe.skipIf(!hasRedis)(needsRedis, { tags: ['deep'] }, () => {
  let folder: string;
  let redis: TestServer;
  let server: Server;
  beforeAll(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-client-'));
    redis = await startRedis(folder);
    server = await openServer(redis.url);
  });
  afterAll(async () => {
    server.close();
    await redis.end();
    rmSync(folder, { recursive: true });
  });
  const queueClient = (): QueueClient =>
    new QueueClient({ server, campaign, onRefusal: () => undefined, onRun: () => '' });

  test('a result that arrives while the campaign is interrupted is delivered when it resumes', async () => {
    const executedSeeds: number[] = [];
    const first = queueClient();
    void first.run(plan(1), signal);
    await expect.poll(() => server.client.llen('bull:faultline-x:wait')).toBe(1);
    await first.close(false);

    const resumed = queueClient();
    const end = new AbortController();
    const worker = runWorker({
      server,
      name: 'w',
      threads: 1,
      memory: 0,
      idle: Infinity,
      signal: end.signal,
      abilities: { faultline: '1', modules: undefined },
      onEvent: () => undefined,
      startThreads: () => ({
        run: ({ seed }) => Promise.resolve({ kind: 'hung', limit: executedSeeds.push(seed) }),
        close: () => Promise.resolve(),
      }),
    });
    // After two more results, the client has also seen the stored result for seed 1.
    for (const seed of [2, 3]) await resumed.run(plan(seed), signal);
    const outcome = await resumed.run(plan(1), signal);
    end.abort();
    await Promise.all([worker, resumed.close(true)]);
    expect([executedSeeds, outcome]).toEqual([[1, 2, 3], { kind: 'hung', limit: 1 }]);
    expect(JSON.stringify(await server.client.xrange('bull:faultline-x:events', '-', '+'))).not.toContain(
      'hung',
    );
  });

  test('a server that is full ends the campaign with its error', async () => {
    const client = queueClient();
    void client.run(plan(4), signal);
    await expect.poll(() => server.client.llen('bull:faultline-x:wait')).toBe(1);
    await server.client.config('SET', 'maxmemory', '1');
    await once(client.failureSignal, 'abort');
    expect(String(client.failureSignal.reason)).toMatch(/memory/);
    await server.client.config('SET', 'maxmemory', '0');
    await client.close(true);
  });
});
