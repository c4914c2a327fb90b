/** Faults at the requests of a service, which counts in a store and repeats a request that got no reply. */
import { readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';

const STORE = `let sum = 0;
require('net').createServer((peer) => peer.on('error', () => {}).on('data', (text) => {
  peer.end(String((sum += Number(String(text).split(' ')[2]))));
})).listen(7000);`;
const SERVICE = `const ask = (text, reply) => {
  const store = require('net').connect(7000, 'db1', () => store.write(text));
  store.on('data', reply).on('error', () => setTimeout(ask, 60, text, reply));
};
require('http').createServer(({ method, url }, response) =>
  ask(method === 'GET' ? 'READ ' + process.env.TOKEN + ' 0' : 'ADD total ' + url.slice(1), (sum) => response.end(sum)),
).listen(8080);`;
const PLAN = `
system:
  kinds:
    db: { command: node store.cjs, ready: { port: 7000 } }
    app: { command: node service.cjs, after: db, env: { TOKEN: sword_fish } }
  client: { to: app, http: 8080, add: { do: 'POST /{value}', ok: 200 }, read: { do: 'GET /', ok: { 200: json } } }
host: lockstep
workload: { name: counter, keys: 1, clients: 1, rate: 20/s }
time: 1s
seed: 1`;

describe.runIf((await lockstepAvailability()).available)('before: send', { tags: ['deep'] }, () => {
  const cwd = temporaryFolder('sends');
  for (const [name, text] of Object.entries({
    'store.cjs': STORE,
    'service.cjs': SERVICE,
    'plan.yaml': PLAN,
  }))
    writeFileSync(join(cwd, name), text);
  const resetAt = (send: string) =>
    faultlineIn(
      cwd,
      'run',
      'plan.yaml',
      '--set',
      `nemesis=[{ fault: partition, shape: one, mode: reset, for: 20ms, every: 5s, on: { before: send, ${send} } }]`,
    );

  test('a request whose reply is lost counts twice, and that replays', async () => {
    const { exitCode, stdout } = await resetAt('replyTo: add total');
    expect([exitCode, stdout]).toEqual([1, expect.stringContaining('impossible count')]);
    expect((await faultlineIn(cwd, 'replay')).stdout).toContain('identical');
  });

  test('every request on a connection from before the load is counted', async () => {
    writeFileSync(
      join(cwd, 'sink.cjs'),
      "require('net').createServer((peer) => peer.resume()).listen(7000);",
    );
    writeFileSync(
      join(cwd, 'pooled.cjs'),
      `const store = require('net').connect(7000, 'db1', () => {
        for (let count = 0; count < 100; count++) store.write('PING');
        require('http').createServer((_, response) => store.write('ADD total', () => response.end('0'))).listen(8080);
      });`,
    );
    const settings = [
      'system.kinds.db.command=node sink.cjs',
      'system.kinds.app.command=node pooled.cjs',
      'workload.ops={ read: 1 }',
    ];
    await faultlineIn(cwd, 'run', 'plan.yaml', ...settings.flatMap((setting) => ['--set', setting]));

    const stored = (name: string): unknown =>
      JSON.parse(readFileSync(join(cwd, 'results/latest', name), 'utf8'));
    const [kind] = stored('sends.json') as { count: number }[];
    expect(kind!.count).toBeGreaterThanOrEqual((stored('verdict.json') as { ops: number }).ops);
  });

  test('a request that is lost itself counts once', async () => {
    const { exitCode, stdout } = await resetAt("request: 'ADD*'");
    expect(exitCode, stdout).toBe(0);
  });

  test('a request that never comes gets a list of the others, without a secret', async () => {
    const { exitCode, stdout } = await resetAt('request: COMMIT');
    expect([exitCode, stdout]).toEqual([2, expect.stringContaining("send 'ADD total'")]);
    const run = join(cwd, 'results/latest');
    const stored = readdirSync(run).filter((name) => /\.jsonl?$/.test(name));
    expect(stored).toContain('sends.json');
    expect(stored.filter((name) => readFileSync(join(run, name), 'utf8').includes('sword_fish'))).toEqual([]);
  });

  test('a shrunk run has one write, and names its request and the line that sends it', async () => {
    await resetAt('replyTo: ADD total, nth: 3');
    const { stdout } = await faultlineIn(cwd, 'shrink', '--confirm', '0', '--jobs', '1', '--budget', '10m');
    expect(stdout.replaceAll(/\s+/g, ' ')).toMatch(
      /1 operation, 1 fault.*app1 sent `ADD total` to db1 .* the reply was lost.*`ADD total` at service.cjs:2/,
    );
  });

  test('explore --moments tries each kind', async () => {
    const { stdout } = await faultlineIn(
      cwd,
      'explore',
      'plan.yaml',
      '--moments',
      '--seeds',
      '1',
      '--set',
      'fromCopy=false',
    );
    expect(stdout).toContain("before send reply to 'ADD total'");
  });
});
