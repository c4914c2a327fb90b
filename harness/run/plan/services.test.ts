/** A service with a built-in database, through the command line. */
import { readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { locateExecutables } from '../../../platform/os/executables.ts';
import { DEPENDENCIES } from '../../../systems/programs/dependencies.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { faultlineIn } from '../../cli/testing/in-process.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import { parseRows } from '../../plan/system/steps/state-rules.ts';

/**
 * Needs Redis to start. A job takes 20 s. If the connection closes, `stops` ends the worker, and `throws` the process.
 * With `repeats`, the first job is then done again after 100 s, and with `fails`, requests fail from then on.
 */
const QUEUE = `const [, , mode] = process.argv, jobs = [], done = [];
let isBroken = false;
const worker = setInterval(() => done.push(...jobs.splice(0, 1)), 20_000);
const serve = () => require('http').createServer(({ method, url }, response) => {
  if (method === 'POST') jobs.push(Number(url.slice(1)));
  if (mode === 'echoes' && url === '/2') done.push(1);
  if (isBroken) response.statusCode = 500;
  response.end(JSON.stringify(url === '/jobs' ? jobs : done));
}).listen(8080);
if (mode === 'alone') serve();
else require('net').connect(6379, 'db', serve).resume().on('close', function onClose() {
  if (mode === 'stops') clearInterval(worker);
  if (mode === 'repeats') setTimeout(() => done.push(1), 100_000);
  if (mode === 'fails') setTimeout(() => (isBroken = true), 100_000);
  if (mode === 'throws') throw new Error('no database');
});`;
const PLAN = `
system:
  kinds: { db: { name: redis }, app: { command: node queue.cjs } }
  client: { http: 8080, add: { do: 'POST /{value}', ok: 200 } }
workload: { name: set, operations: [{ at: 2s, client: 0, f: add, key: k1, value: 1 }] }
time: 30s
seed: 1`;
const READ = "system.client.read={ do: 'GET /', ok: { 200: json } }";
const DRAINED = "system.invariants.drained={ http: 'GET :8080/jobs' }";
const mode = (name: string): string => `system.kinds.app.args=${name}`;
const crashAt = (time: string): string => `schedule=[{ at: ${time}, for: 1s, fault: crash, nodes: [db] }]`;

const cwd = temporaryFolder('services');
writeFileSync(join(cwd, 'queue.cjs'), QUEUE);
writeFileSync(join(cwd, 'plan.yaml'), PLAN);

async function faultline(command: string, ...settings: string[]): Promise<string> {
  const { exitCode, stdout, stderr } = await faultlineIn(
    cwd,
    command,
    'plan.yaml',
    ...settings.flatMap((one) => ['--set', one]),
  );
  return `exit ${exitCode} ${stdout} ${stderr}`.replaceAll(/\s+/g, ' ');
}
const run = (...settings: string[]): Promise<string> => faultline('run', 'host=lockstep', ...settings);

function isInstalled(name: keyof typeof DEPENDENCIES): boolean {
  try {
    return locateExecutables(DEPENDENCIES[name].needs, process.env['PATH']!).size > 0;
  } catch {
    return false;
  }
}

test.each([
  [['system.kinds.db.nodes=2'], 'a built-in server is one node'],
  [['system.kinds.db.command=redis-server'], 'takes no `command`'],
  [['system.kinds.db.name=postgresql'], 'one of postgres, mysql, redis'],
  [['system.client.to=db'], 'does not answer HTTP'],
  [['host=proxies'], 'needs a host name'],
  [['system.name=redis', 'system.kinds={ app: { command: node queue.cjs } }'], 'does not start redis'],
  [['system.invariants.a={ sql: select 1 }'], 'runs on a kind with `name: postgres`'],
  [['system.invariants.a={ command: ls, on: cache }'], 'unknown node or kind'],
  [['system.invariants.a={ command: ls, per: term }'], 'has no effect'],
  [['system.invariants={}'], 'needs `read`'],
])('validate refuses %j', async (settings, message) => {
  expect(await faultline('validate', DRAINED, ...settings)).toContain(message);
});

test('a response is rows only if it cannot mean success', () => {
  expect(['', '[]', 'null', '[{"id":7}]', 'a\r\nb'].map((text) => parseRows(text, true))).toEqual([
    [],
    [],
    [],
    ['{"id":7}'],
    ['a', 'b'],
  ]);
  for (const text of ['{"ok":true}', 'true', '<html>'])
    expect(() => parseRows(text, true)).toThrow('expected a list');
});

describe.runIf((await lockstepAvailability()).available && isInstalled('redis'))(
  'in lockstep',
  { tags: ['deep'] },
  () => {
    test('a slow job is lost only if `settle` is too short', async () => {
      expect(await run(READ, 'time=3s')).toMatch(/^exit 0/);
      expect(await run(READ, 'time=3s', 'settle=5s')).toMatch(
        /^exit 1.*lost element.*waited 5 s.*--set settle=/,
      );
    });

    test('a worker that stops after the last job fails the run', async () => {
      const output = await run(READ, mode('stops'), crashAt('25s'));
      expect(output).toMatch(/^exit 1.*write not applied.*waited 180 s/);
      expect(output).not.toContain('lost element');
    });

    test('a job that is done again long after a fault is found, unless `settle` is shorter', async () => {
      expect(await run(READ, DRAINED, mode('repeats'), crashAt('25s'))).toMatch(/^exit 1.*duplicate/);
      expect(await run(READ, mode('repeats'), crashAt('25s'), 'settle=60s')).toMatch(
        /^exit 0.*waited 60 s of virtual time for late work/,
      );
    });

    test('a duplicate in a read that waits for the final write is found', async () => {
      expect(await run(READ, mode('echoes'))).toMatch(/^exit 1.*duplicate/);
    });

    test('a service that stops answering during the wait does not pass', async () => {
      expect(await run(READ, mode('fails'), crashAt('25s'))).toMatch(/^exit 1.*stuck/);
    });

    test('a rule needs no read, and `check` agrees', async () => {
      expect(await run(DRAINED)).toMatch(/^exit 0.*drained holds/);
      expect(await run(DRAINED, mode('stops'), crashAt('1s'))).toMatch(
        /^exit 1.*drained returned 2 rows: 1; 2\./,
      );
      expect(await faultlineIn(cwd, 'check', 'results/latest')).toMatchObject({ exitCode: 1 });
    });

    test('a rule that fails is unknown', async () => {
      expect(await run('system.invariants.a={ command: ls missing }')).toMatch(
        /^exit 2.*a could not be evaluated/,
      );
    });

    test('a service that cannot start without its database is started again', async () => {
      const faults =
        'schedule=[{ at: 100ms, for: 1s, fault: crash, nodes: [db] }, { at: 200ms, for: 0s, fault: crash, nodes: [app1] }]';
      expect(await run(READ, faults)).toMatch(/^exit 0/);
      expect(readFileSync(join(cwd, 'results/latest/history.jsonl'), 'utf8')).toMatch(
        /node\.waiting.*node\.restarted/s,
      );
    });

    test('an exit while it serves is a finding, with its own stack', async () => {
      const output = await run(READ, mode('throws'), crashAt('25s'));
      expect(output).toMatch(/^exit 1.*exception came from Socket.onClose \(queue.cjs:15\)/);
      expect(output).not.toContain('node::');
    });

    for (const name of ['postgres', 'mysql'] as const)
      test.runIf(isInstalled(name))(`a query on ${name} has rows, none, or an error`, async () => {
        const rules = `{ some: { sql: "select 7 as id, null as x" }, none: { sql: select 1 where false }, wrong: { sql: create table t (a int) } }`;
        expect(
          await run(
            `system.kinds.db.name=${name}`,
            mode('alone'),
            `system.invariants=${rules}`,
            'time=3s',
            'settle=1s',
            'expect=invalid',
          ),
        ).toContain('id=7 x=NULL');
        expect(readFileSync(join(cwd, 'results/latest/history.jsonl'), 'utf8')).toMatch(
          /"none","count":0,"rows":\[\]\}.*"error":"ERROR.*read.only/i,
        );
      });
  },
);
