import { once } from 'node:events';
import { mkdirSync, mkdtempSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { get, type IncomingMessage } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { resultsServer } from './serve.ts';
import { faultlineIn } from '../testing/in-process.ts';

const PLAN =
  'system: { name: raft-kv, nodes: 3 }\nhost: sim\nworkload: { name: kv, rate: 100/s }\ntime: 3s\nseed: 1';

test('serve lists runs and campaigns, and serves only their reports and logs', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-serve-'));
  const server = resultsServer(join(folder, 'results')).listen(0, '127.0.0.1');
  onTestFinished(() => {
    server.close().closeAllConnections();
    rmSync(folder, { recursive: true });
  });
  await once(server, 'listening');
  const origin = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
  const page = async (path: string): Promise<string> => (await fetch(origin + path)).text();
  expect(await page('/')).toContain('No runs yet');

  writeFileSync(join(folder, 'small.yaml'), PLAN);
  await faultlineIn(folder, 'run', 'small.yaml');
  await faultlineIn(folder, 'explore', 'small.yaml', '--seeds', '1', '--jobs', '1');
  const run = join(folder, 'results/latest');
  mkdirSync(join(run, 'nodes/n9'), { recursive: true });
  writeFileSync(join(run, 'nodes/n9/node.log'), 'got "<b>"');
  const verdict = JSON.parse(readFileSync(join(run, 'verdict.json'), 'utf8')) as {
    checks: { checker: string }[];
  };
  const exit = { checker: 'nodes', verdict: 'unknown', summary: 'n9 exited: panic: nil map' };
  const checks = [
    ...verdict.checks.filter(({ checker }) => checker !== 'nodes'),
    { ...verdict.checks[0], ...exit },
  ];
  writeFileSync(join(run, 'verdict.json'), JSON.stringify({ ...verdict, verdict: 'unknown', checks }));
  renameSync(join(folder, 'results/small'), join(folder, 'results/a&b'));
  const index = await page('/');
  expect(index).toMatch(/class="unknown".*panic: nil map.*Campaigns.*a&#38;b.explored-/s);
  expect(await page(/href="([^"]+)"/.exec(index)![1]!)).toMatch(/Checks.*panic: nil map.*linearizable/s);
  expect(await page(/href="([^"]+n9\.log)"/.exec(index)![1]!)).toBe('got "<b>"');
  expect(await page('/runs/..%2Fsmall.yaml')).toBe('no such run');
  const [response] = (await once(get(origin, { headers: { host: 'other.test' } }), 'response')) as [
    IncomingMessage,
  ];
  expect(response.resume().statusCode).toBe(403);
});

test.each([
  ['serve --rate 5', '--rate has no effect'],
  ['test --bin node --port 80', '--port applies only'],
  ['test', "required option '--bin <path>'"],
])('the command maelstrom %s is rejected', async (words, message) => {
  const { stderr, exitCode } = await faultlineIn(tmpdir(), 'maelstrom', ...words.split(' '));
  expect(stderr).toContain(message);
  expect(exitCode).toBe(254);
});

test('faultline serve names a port that is in use', async () => {
  const taken = resultsServer(tmpdir()).listen(0, '127.0.0.1');
  await once(taken, 'listening');
  const { port } = taken.address() as AddressInfo;
  const { stderr, exitCode } = await faultlineIn(tmpdir(), 'serve', '--port', String(port));
  taken.close();
  expect(stderr).toContain(`cannot listen on port ${port}`);
  expect(exitCode).toBe(254);
});
