/** End-to-end tests of `faultline shrink` and `faultline replay`. */
import { existsSync, mkdtempSync, readFileSync, readlinkSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import { faultlineIn, type CommandResult } from '../../testing/in-process.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-cli-shrink-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const faultline = (...args: string[]): Promise<CommandResult> => faultlineIn(folder, ...args);

function plan(text: string, name = 'small.yaml'): string {
  writeFileSync(join(folder, name), text);
  return name;
}

const latestRunPath = (...path: string[]): string => join(folder, 'results', 'latest', ...path);

const RANDOM_PLAN = `
name: drawn
system: { name: raft-kv, nodes: 3, bugs: [ack-before-commit] }
host: sim
workload: { name: kv, clients: 5, rate: 200/s, keys: 3 }
nemesis:
  - { fault: partition, shape: isolate-leader, every: 1500ms, for: 800ms, after: 500ms }
time: 3s
seed: 1
expect: invalid
`;

/** A plan in which a crash always loses an acknowledged but unsynced write. */
const SCRIPTED_PLAN = `
name: listed
system: { name: raft-kv, nodes: 3, bugs: [log-not-fsynced] }
host: sim
workload:
  name: kv
  operations:
    - { at: 1s, client: 0, f: put, key: k1, value: "7" }
schedule:
  - { at: 2s, for: 200ms, fault: crash, nodes: [n1, n2, n3] }
time: 2500ms
seed: 1
expect: invalid
`;

/** The same plan for real processes. The crash waits for the reply, and comes long before the disk's write-back. */
const REAL_TIME_PLAN = SCRIPTED_PLAN.replace('name: kv', 'name: kv\n  opTimeout: 5s')
  .replace('at: 1s', 'at: 500ms')
  .replace('at: 2s', 'at: 0s, on: { after: reply }')
  .replace('time: 2500ms', 'time: 5s\nchecks: [linearizable]');

describe('shrink', () => {
  test(
    'a failing run shrinks to a self-contained failing plan, and both replay exactly',
    { tags: ['deep'] },
    async () => {
      expect((await faultline('run', plan(RANDOM_PLAN))).exitCode).toBe(0);
      const first = readlinkSync(join(folder, 'results', 'latest'));

      const shrunk = await faultline('shrink', join('results', first), '--verbose');
      expect(shrunk.stdout, shrunk.stderr).toContain('still linearizable (stale read)');
      expect(shrunk.exitCode).toBe(0);
      expect(readlinkSync(join(folder, 'results', 'latest'))).toMatch(/^drawn-shrunk\//);
      const report = JSON.parse(readFileSync(latestRunPath('shrink.json'), 'utf8')) as {
        from: { ops: number };
        to: { ops: number };
      };
      expect(report.to.ops).toBeLessThan(report.from.ops);
      expect(report.to.ops).toBeLessThanOrEqual(5);

      for (const run of [join('results', first), 'results/latest']) {
        const replayed = await faultline('replay', run);
        expect(replayed.stdout, replayed.stderr).toContain('identical, byte for byte');
        expect(replayed.exitCode).toBe(0);
      }
      const byItself = await faultline('run', latestRunPath('plan.yaml'));
      expect(byItself.stdout).toContain('INVALID, as expected');
      expect(byItself.exitCode).toBe(0);
    },
  );

  test('shrink --json prints only the report and the verdict on stdout', { tags: ['deep'] }, async () => {
    const shrunk = await faultline('shrink', plan(SCRIPTED_PLAN), '--json', '--out', 'elsewhere');
    const answer = JSON.parse(shrunk.stdout!) as { folder: string; report: { violation: string } };
    expect(answer.report.violation).toBe('linearizable (lost write)');
    expect(existsSync(join(answer.folder, 'shrink.json'))).toBe(true);
    expect(shrunk.exitCode).toBe(0);
  });

  test('shrinking a plan that does not fail exits with 2 and creates no folder', async () => {
    const correct = await faultline(
      'shrink',
      plan(RANDOM_PLAN.replace('bugs: [ack-before-commit]', 'bugs: []')),
    );
    expect(correct.stderr).toContain('does not fail in simulation with seed 1');
    expect(correct.exitCode).toBe(2);
    expect(existsSync(join(folder, 'results'))).toBe(false);
  });

  test.each([
    ['a missing run', ['shrink', 'nowhere'], 'neither a run folder nor a plan'],
    ['a budget without a unit', ['shrink', 'small.yaml', '--budget', '60'], 'did you mean `60s`?'],
    ['an invalid plan', ['shrink', 'small.yaml', '--seed', 'x'], '--seed x'],
  ])('shrink exits with 254 for %s', async (_, args, expectedMessage) => {
    plan(RANDOM_PLAN);
    const run = await faultline(...args);
    expect(run.stderr).toContain(expectedMessage);
    expect(run.exitCode).toBe(254);
  });
});

describe('replay', () => {
  test(
    'a replay whose history diverges exits with 255 and prints the first differing line',
    { tags: ['deep'] },
    async () => {
      await faultline('run', plan(SCRIPTED_PLAN));
      const recorded = latestRunPath();
      const run = join(folder, 'results', readlinkSync(join(folder, 'results', 'latest')));
      const history = readFileSync(join(recorded, 'history.jsonl'), 'utf8').split('\n');
      history[1] = history[1]!.replace('"time":', '"time":9');
      writeFileSync(join(run, 'history.jsonl'), history.join('\n'));

      const differs = await faultline('replay', run);
      expect(differs.stdout).toContain('line 2 is the first that differs');
      expect(differs.stdout).toContain('"time":9');
      expect(differs.exitCode).toBe(255);

      // A different history is not an internal error if another build made the recording.
      const metadata = readFileSync(join(run, 'run.json'), 'utf8');
      writeFileSync(join(run, 'run.json'), metadata.replace(/"faultline": "[^"]*"/, '"faultline": "0.0.1"'));
      const old = await faultline('replay', run);
      expect(old.stdout).toContain('recorded by Faultline 0.0.1');
      expect(old.exitCode).toBe(2);
    },
  );

  test(
    'a simulated failure can be replayed on real processes, with the rate at which it recurs',
    { tags: ['deep'] },
    async () => {
      await faultline('run', plan(REAL_TIME_PLAN));
      const run = join('results', readlinkSync(join(folder, 'results', 'latest')));
      const shown = await faultline('replay', run, '--host', 'process', '-n', '2');
      expect(shown.stdout, shown.stderr).toContain(
        '2 of 2 runs showed it: linearizable (lost write), on host process',
      );
      expect(shown.stdout!.match(/^✗ run \d of 2: invalid/gm)).toHaveLength(2);
      expect(shown.exitCode).toBe(0);
    },
  );

  test('replay exits with 1 if the failure is never reproduced', { tags: ['deep'] }, async () => {
    await faultline('run', plan(REAL_TIME_PLAN));
    const run = join(folder, 'results', readlinkSync(join(folder, 'results', 'latest')));
    // Replay the same operations and faults on the system without the bug.
    const text = readFileSync(join(run, 'plan.yaml'), 'utf8');
    writeFileSync(join(run, 'plan.yaml'), text.replace('bugs: [ log-not-fsynced ]', 'bugs: []'));
    const never = await faultline('replay', run, '--host', 'process', '--json');
    expect(JSON.parse(never.stdout!)).toMatchObject({
      host: 'process',
      shown: 0,
      runs: [{ verdict: 'valid', shown: false }],
    });
    expect(never.exitCode).toBe(1);
  });

  test.each([
    ['an unknown host', ['--host', 'netns'], 'netns'],
    ['an invalid number of repetitions', ['-n', '0'], 'expected an integer from 1'],
  ])('replay rejects %s before anything starts', async (_, args, expectedMessage) => {
    await faultline('run', plan(SCRIPTED_PLAN));
    const before = readlinkSync(join(folder, 'results', 'latest'));
    const refused = await faultline('replay', latestRunPath(), ...args);
    expect(refused.stderr).toContain(expectedMessage);
    expect(refused.exitCode).toBe(254);
    expect(readlinkSync(join(folder, 'results', 'latest'))).toBe(before);
  });
});
