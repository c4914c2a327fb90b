/** A known finding hides no other. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { findExecutable } from '../../../platform/os/executables.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import { faultlineIn } from '../testing/in-process.ts';
import { smallStore } from '../testing/small-store.ts';

const { available } = await lockstepAvailability();
const folder = temporaryFolder('known');
mkdirSync(join(folder, 'node_modules'));
symlinkSync(fileURLToPath(new URL('../../..', import.meta.url)), join(folder, 'node_modules/faultline'));
writeFileSync(join(folder, 'known.yaml'), "- 'linearizable: stale read'");

/** Some reads miss the last write, and a crash loses everything. */
writeFileSync(
  join(folder, 'forgetful.mjs'),
  `import { defineSystem } from 'faultline';
export default defineSystem({ nodes: 1, node() {
  const values = [];
  let reads = 0;
  const seen = () => (++reads % 5 === 0 ? values.slice(0, -1) : [...values]);
  const write = ({ value }) => void values.push(value);
  return { operations: { get: () => seen().at(-1), put: write, read: seen, add: write } };
} });`,
);

test.for([
  ['kv', 'lost write'],
  ['set', 'lost element'],
])(
  'shrink keeps a loss in a %s that follows a known stale read',
  { tags: ['deep'] },
  async ([name, kind]) => {
    writeFileSync(
      join(folder, 'plan.yaml'),
      `{ system: ./forgetful.mjs, host: sim, seed: 1, time: 1s, checks: [linearizable],
       workload: { name: ${name}, rate: 40/s, keys: 1, clients: 2 },
       nemesis: [{ fault: crash, after: 700ms, every: 10s, for: 100ms }] }`,
    );
    const run = await faultlineIn(folder, 'run', 'plan.yaml', '--known', 'known.yaml');
    expect([run.exitCode, run.stdout]).toEqual([1, expect.stringContaining(kind!)]);

    const { stdout } = await faultlineIn(folder, 'shrink');
    expect(stdout).not.toContain('finding changed');
    expect(stdout).toMatch(/shrunk to .*1 fault/);
  },
);

/** Two independent bugs: a timer throws, and reads hang after a second. */
writeFileSync(
  join(folder, 'fragile.mjs'),
  `import { defineSystem } from 'faultline';
export default defineSystem({ nodes: 1, bugs: { crashes: '', hangs: '' }, node({ bugs }) {
  let value = null;
  let isLocked = false;
  setTimeout(() => {
    if (bugs.includes('crashes')) throw new Error('bad timer');
    isLocked = bugs.includes('hangs');
  }, 1000);
  return { operations: { get: () => (isLocked ? new Promise(() => {}) : value), put: (input) => void (value = input.value) } };
} });`,
);

test('the stall that follows a known crash hides no other stall', { tags: ['deep'] }, async () => {
  const search = (bug: string, ...more: string[]) => {
    const system = { name: './fragile.mjs', bugs: [bug] };
    const workload = { name: 'kv', rate: '40/s', keys: 1, clients: 1 };
    const plan = { system, host: 'sim', time: '2s', workload, explore: { faults: ['pause'] } };
    writeFileSync(join(folder, 'plan.yaml'), JSON.stringify(plan));
    const options = '--known stalls.yaml --seeds 2 --seed 1 --jobs 1 --no-shrink'.split(' ');
    return faultlineIn(folder, 'explore', 'plan.yaml', ...options, ...more);
  };

  await search('crashes', '--update-known');
  expect(await search('crashes')).toMatchObject({ exitCode: 0 });
  expect(await search('hangs')).toMatchObject({ exitCode: 1, stdout: expect.stringContaining('stuck') });
});

const GO_TABLE = `package table

import "testing"

func TestDouble(t *testing.T) {
	for _, row := range []struct{ in, want int }{{1, 2}, {3, 6}, {5, 10}} {
		if got := double(row.in); got != row.want {
			t.Errorf("double(%d) = %d, want %d", row.in, got, row.want)
		}
	}
}`;

test.runIf(available && findExecutable('go', process.env['PATH'] ?? '')).for([
  ['exec', ['--no-shrink', '--', 'go', 'test', '.']],
  ['go-test', ['.']],
] as const)(
  '%s reports a row of a table between two known ones',
  { tags: ['deep'] },
  async ([command, rest]) => {
    const project = join(folder, command);
    mkdirSync(project);
    writeFileSync(join(project, 'go.mod'), 'module table\n\ngo 1.22\n');
    writeFileSync(join(project, 'table_test.go'), GO_TABLE);
    const search = (wrong: string, ...more: string[]) => {
      const source = `package table\nfunc double(n int) int { if ${wrong} { return 0 }; return 2 * n }`;
      writeFileSync(join(project, 'table.go'), source);
      return faultlineIn(
        project,
        command,
        '--seed=1',
        '--seeds=1',
        '--jobs=1',
        '--known=known.yaml',
        ...more,
        ...rest,
      );
    };

    await search('n != 3', '--update-known');
    expect(await search('n != 3')).toMatchObject({ exitCode: 0 });
    expect(await search('true')).toMatchObject({
      exitCode: 1,
      stdout: expect.stringContaining('double(3) = 0'),
    });
  },
);

/** Every fifth read misses the last write. In mode `memory`, a crash loses everything. */
const STALE_REGISTER = `
import fs from 'node:fs';
import { createServer } from 'node:http';
const [ip, mode] = process.argv.slice(1);
const values = fs.existsSync('values') ? fs.readFileSync('values', 'utf8').trim().split(' ') : [];
let reads = 0;
createServer(({ method, url }, response) => {
  if (method === 'PUT') values.push(url.slice(1));
  if (method === 'PUT' && mode === 'saved') fs.appendFileSync('values', ' ' + url.slice(1));
  response.end(JSON.stringify(values.at(method === 'GET' && ++reads % 5 === 0 && values.length > 1 ? -2 : -1) ?? null));
}).listen(8080, ip);`;

test.runIf(available).for([
  ['memory', 1],
  ['saved', 0],
] as const)(
  'a known stale read in the first round hides no later loss (%s)',
  { tags: ['deep'] },
  async ([mode, exitCode]) => {
    const faultline = smallStore({
      files: { 'known.yaml': "- 'linearizable: stale read'" },
      system: {
        command: [process.execPath, '--input-type=module', '-e', STALE_REGISTER, '{ip}', mode],
        client: {
          http: 8080,
          put: { do: 'PUT /{value}', ok: 200 },
          get: { do: 'GET /', ok: { 200: 'json' } },
        },
      },
      plan: {
        host: 'lockstep',
        workload: { name: 'kv', clients: 1, keys: 1, rate: '40/s' },
        time: '500ms',
        rounds: [{ time: '2s' }, { time: '2s', ops: { get: 1, put: 0 } }],
        nemesis: [{ fault: 'crash', after: '100ms', every: '9s', for: '100ms', round: 2 }],
      },
    });
    const options = '--known known.yaml --seeds 2 --seed 1 --jobs 1 --no-shrink'.split(' ');
    const { all, exitCode: actual } = await faultline('explore', 'plan.yaml', ...options);

    expect(all).toContain('stale read');
    expect([actual, all.includes('lost write')], all).toEqual([exitCode, exitCode === 1]);
  },
);

const LOSING_SET = `import { createServer } from 'node:http';
const elements = [];
createServer(({ method, url }, response) => {
  if (method === 'POST' && url !== '/3') elements.push(Number(url.slice(1)));
  response.end(JSON.stringify(elements));
}).listen(8080, process.argv[2]);`;

test.runIf(available)(
  'a known loss that ends the rounds of a plan does not pass for the later ones',
  { tags: ['deep'] },
  async () => {
    const faultline = smallStore({
      files: { 'server.mjs': LOSING_SET, 'known.yaml': "- 'set-full: lost element'" },
      plan: {
        host: 'lockstep',
        seed: 1,
        settle: '2s',
        time: '500ms',
        rounds: [{ time: '1s' }, { time: '1s' }],
        nemesis: [{ fault: 'pause', after: '100ms', every: '9s', for: '50ms', round: 2 }],
      },
    });
    const { all, exitCode } = await faultline('run', 'plan.yaml', '--known', 'known.yaml');

    expect([exitCode, all]).toEqual([2, expect.stringContaining('the later rounds were left out')]);
  },
);
