/**
 * Runs whose disks fill up. Each disk is a small file system in a mount namespace of the run's own.
 *
 * @module-tag deep
 */
import { chmodSync, existsSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { execa, execaSync } from 'execa';
import { describe, expect, onTestFinished, test } from 'vitest';
import { findExecutable } from '../../platform/os/executables.ts';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { lockstepAvailability } from '../hosts/programs/lockstep/support.ts';

const { available } = await lockstepAvailability();
const root = fileURLToPath(new URL('../..', import.meta.url));
const parent = temporaryFolder('full-disks');
const UNSHARE = [...(process.getuid?.() === 0 ? [] : ['-r']), '-m'];
/** Go's cache would move with `XDG_CACHE_HOME`, and filling it takes minutes. */
const { GOCACHE = join(homedir(), '.cache/go-build') } = process.env;
const canMount = execaSync('unshare', [...UNSHARE, 'true'], { reject: false }).exitCode === 0;

/** It loses every write from the `LOSES`th on, and logs `NOISE` characters for each. */
const SERVER = `import { createServer } from 'node:http';
const { LOSES = Infinity, NOISE = 0 } = process.env;
const numbers = [];
createServer(({ method, url }, response) => {
  if (method === 'POST' && numbers.length < LOSES) numbers.push(Number(url.slice(1)));
  if (NOISE > 0) console.log('noise '.repeat(NOISE / 6));
  response.end(method === 'POST' ? '' : JSON.stringify(numbers));
}).listen(8080);`;
const PLAN = `system:
  command: node server.mjs
  nodes: 1
  client: { http: 8080, add: { do: 'POST /{value}', ok: 200 }, read: { do: 'GET /', ok: { 200: json } } }
workload: { name: set, rate: 100/s }
host: sim
time: 5s
seed: 1`;

/** Runs the plan with a disk of this size at `small`. `stored` lists what the run has left there. */
async function runWithDisk(
  size: string,
  env: object,
  {
    out = 'small/results',
    cache = 'cache',
    command = ['run'],
    last = undefined as string[] | undefined,
  } = {},
) {
  const cwd = mkdtempSync(join(parent, 'project-'));
  mkdirSync(join(cwd, 'small'));
  chmodSync(cwd, 0o700);
  writeFileSync(join(cwd, 'server.mjs'), SERVER);
  writeFileSync(join(cwd, 'plan.yaml'), PLAN);
  onTestFinished(() => rmSync(cwd, { recursive: true, force: true }));

  const script =
    'mount -t tmpfs -o size=$0 tmpfs small && "$@"; code=$?; find small -type f >stored; exit $code';
  const plan = ['plan.yaml', '--set', `system.env=${JSON.stringify(env)}`];
  const run = [...command, '--out', out, ...(last ?? plan)];
  const { exitCode, all } = await execa(
    'unshare',
    [...UNSHARE, 'sh', '-c', script, size, process.execPath, join(root, 'dist/harness/cli/main.js'), ...run],
    { cwd, all: true, reject: false, env: { NO_COLOR: '1', XDG_CACHE_HOME: join(cwd, cache), GOCACHE } },
  );
  const raw = /stays in (\S+) for a day/.exec(all)?.[1] ?? '';
  return { exitCode, all, raw, cwd, stored: readFileSync(join(cwd, 'stored'), 'utf8') };
}

describe.runIf(canMount)('a full disk', () => {
  test('for the results costs a violation neither its verdict nor its history', async () => {
    const { exitCode, all, raw, cwd, stored } = await runWithDisk('64k', { LOSES: '50' });

    expect(all).toMatch(/^INVALID[^]*no space left on the disk of small.results.*--out/m);
    expect(exitCode).toBe(1);
    expect(stored).toMatch(/verdict\.json/);
    expect(stored).not.toMatch(/history\.jsonl/);
    expect(raw).toContain(join(cwd, 'cache'));
    const checked = await execa(process.execPath, [join(root, 'dist/harness/cli/main.js'), 'check', raw], {
      cwd,
      reject: false,
    });
    expect(checked.exitCode, checked.stderr).toBe(1);
  });

  test.for(['16k', '256k'])('of %s for the results costs a search no violation', async (size) => {
    const command = ['explore', '--seeds=2', '--jobs=1', '--set=explore.faults=[]'];
    const { exitCode, all } = await runWithDisk(size, { LOSES: '5', NOISE: '3000' }, { command });

    expect(all).toMatch(/lost element/);
    expect(all).toMatch(/no space left/);
    expect(exitCode, all).toBe(1);
  });

  test.runIf(available)('for the results costs `exec` neither its verdict nor its output', async () => {
    const last = ['--', 'sh', '-c', 'seq 30000; echo broken; exit 3'];
    const { exitCode, all, raw } = await runWithDisk(
      '64k',
      {},
      { command: ['exec', '--seeds=3', '--jobs=1'], last },
    );

    expect(all).toMatch(/exit code 3[^]*no space left/);
    expect(exitCode, all).toBe(1);
    expect(readFileSync(join(raw, 'output.log'), 'utf8')).toContain('broken');
  });

  test.runIf(available && findExecutable('go', process.env['PATH'] ?? ''))(
    'for the results costs `go-test` neither its verdict nor its output',
    async () => {
      const module = mkdtempSync(join(parent, 'module-'));
      writeFileSync(join(module, 'go.mod'), 'module loud\n\ngo 1.22\n');
      writeFileSync(
        join(module, 'loud_test.go'),
        'package loud\nimport "testing"\nfunc TestLoud(t *testing.T) { t.Error("broken"); t.Logf("%90000d", 1) }',
      );
      const command = ['go-test', '--seeds=1', '--jobs=1'];
      const { exitCode, all } = await runWithDisk('32k', {}, { command, last: [module] });

      expect(all).toMatch(/TestLoud failed[^]*no space left/);
      expect(exitCode, all).toBe(1);
      expect(readFileSync(/output: (\S+)/.exec(all)![1]!, 'utf8')).toContain('broken');
    },
  );

  test('for a large log costs only that log, and a run that passes is then not green', async () => {
    const { exitCode, all, raw, stored } = await runWithDisk('2m', { NOISE: '12000' });

    expect(all).toMatch(/^VALID[^]*no space left/m);
    expect(exitCode).toBe(255);
    for (const name of ['verdict.json', 'schedule.json', 'history.jsonl']) expect(stored).toContain(name);
    expect(stored).not.toContain('output.log');
    expect(existsSync(join(raw, 'nodes/n1/output.log'))).toBe(true);
  });

  test('for the run in progress is named, with the variable that moves it', async () => {
    const { exitCode, all } = await runWithDisk('64k', {}, { out: 'results', cache: 'small' });

    expect(all).toMatch(/no space left on the disk of \S+small.faultline.running.*XDG_CACHE_HOME/);
    expect(all).not.toContain('--out');
    expect(exitCode).toBe(255);
  });
});
