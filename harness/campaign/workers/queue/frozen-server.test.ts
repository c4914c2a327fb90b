/** A Redis server that stops responding while its connections stay open. */
import { execaNode } from 'execa';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { openServer } from './redis.ts';
import { hasRedis, needsRedis, startRedis, type TestServer } from './testing/redis-server.ts';

const cliPath = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));

describe.skipIf(!hasRedis)(needsRedis, { tags: ['deep'] }, () => {
  let folder: string;
  let redis: TestServer;
  beforeEach(async () => {
    folder = mkdtempSync(join(tmpdir(), 'faultline-frozen-'));
    redis = await startRedis(folder);
  });
  afterEach(async () => {
    await redis.end();
    rmSync(folder, { recursive: true });
  });

  test('an unresponsive queue server causes a timeout, on connecting or later', async () => {
    const server = await openServer(redis.url, { timeout: 4000 });
    redis.freeze();
    await expect(openServer(redis.url, { timeout: 500 })).rejects.toThrow('did not respond within');
    await expect(server.client.get('key')).rejects.toThrow();
    expect(String(server.lostSignal.reason)).toContain('did not respond for 4 s');
  });

  test('an unresponsive queue server does not keep explore or a worker from ending on SIGTERM', async () => {
    // The forced kill comes before the one-minute Redis timeout could end the processes.
    const options = { cwd: folder, reject: false, ipc: false, nodeOptions: [], forceKillAfterDelay: 45_000 };
    const explore = execaNode(cliPath, ['explore', 'raft-kv', '--for', '1h', '--queue', redis.url], options);
    const worker = execaNode(cliPath, ['worker', '--jobs', '1', '--queue', redis.url], options);
    let output = '';
    worker.stdout.on('data', (chunk) => (output += String(chunk)));
    await vi.waitFor(() => expect(output).toContain('campaign'), 60_000);
    redis.freeze();
    explore.kill();
    worker.kill();
    expect([(await explore).exitCode, (await worker).exitCode]).toEqual([130, 130]);
  });
});
