/** End-to-end test of `run --watch`: saving a file runs the plan again. */
import { execa } from 'execa';
import { mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, expect, test } from 'vitest';
import { pidsWithArgument } from '../../../../platform/os/testing/proc.ts';
import { faultlineIn } from '../../testing/in-process.ts';
import { watchedFiles } from '../../../campaign/runs/watched-files.ts';

const cliPath = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));

let folder: string;
beforeEach(() => {
  folder = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-watch-')));
});
afterEach(() => rmSync(folder, { recursive: true }));

test(
  '--watch reruns when the system or the plan changes, even after an invalid edit',
  { tags: ['deep'] },
  async () => {
    await faultlineIn(folder, 'init', 'demo');
    const at = join(folder, 'demo');
    const plan = join(at, 'plan.yaml');
    const text = readFileSync(plan, 'utf8');
    const args = ['run', plan, '--watch', '--host', 'sim', '--time', '7s', '--out', join(folder, 'results')];
    const watching = execa(process.execPath, [cliPath, ...args], {
      cwd: at,
      reject: false,
      all: true,
      env: { NO_COLOR: '1' },
    });
    const steps: readonly (readonly [awaited: string, then: () => void])[] = [
      ['VALID, as expected', () => undefined],
      ['waiting for changes', () => writeFileSync(join(at, 'system', 'index.ts'), '\n', { flag: 'a' })],
      ['system/index.ts has changed', () => undefined],
      ['waiting for changes', () => writeFileSync(plan, text.replace('workload:', 'workloda:'))],
      ['did you mean `workload`?', () => undefined],
      ['waiting for changes', () => writeFileSync(plan, text)],
      ['plan.yaml has changed', () => undefined],
      ['waiting for changes', () => watching.kill('SIGINT')],
    ];
    const left = [...steps];
    for await (const line of watching.iterable({ from: 'all' })) {
      if (left[0] !== undefined && line.includes(left[0][0])) left.shift()![1]();
    }
    const { exitCode, all } = await watching;
    expect(left, all).toEqual([]);
    expect(exitCode).toBe(130);
    expect(all.match(/VALID, as expected/g)).toHaveLength(3);
    expect(pidsWithArgument(folder)).toEqual([]);
  },
);

test(
  'with --watch, a file change ends the current run, and a killed watcher leaves nothing behind',
  { tags: ['deep'] },
  async () => {
    const plan = join(folder, 'plan.yaml');
    const text = 'system: { name: raft-kv, nodes: 3 }\nworkload: { name: kv, rate: 50/s }\ntime: 10m\n';
    writeFileSync(plan, text);
    const args = ['run', plan, '--watch', '--out', join(folder, 'results')];
    const watching = execa(process.execPath, [cliPath, ...args], { reject: false, all: true });
    let runs = 0;
    for await (const line of watching.iterable({ from: 'all' })) {
      if (!line.includes('first operation answered')) continue;
      if (++runs === 2) watching.kill('SIGKILL');
      else writeFileSync(plan, `${text}seed: 3\n`);
    }
    await watching;
    expect(runs).toBe(2);
    await expect.poll(() => pidsWithArgument(folder)).toEqual([]);
  },
);

test('--watch observes the plan and the source files of its system', () => {
  const files = ['plan.yaml', 'server.py', 'lib/log.py', 'notes.md', 'results/x.py', 'node_modules/y.py'];
  for (const file of files) {
    mkdirSync(join(folder, file, '..'), { recursive: true });
    writeFileSync(join(folder, file), '');
  }
  const plan = join(folder, 'plan.yaml');
  writeFileSync(plan, 'system: { command: python3 ./server.py --port 7000 }\n');
  const found = watchedFiles([plan], { set: [] });
  expect([...found].sort()).toEqual(
    ['lib/log.py', 'plan.yaml', 'server.py'].map((file) => join(folder, file)),
  );
});
