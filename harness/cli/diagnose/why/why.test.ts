/** `why`, and `replay` after a fix, on a simulated system in a user's project and on a seed of `exec`. */
import { cpSync, mkdtempSync, readFileSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execa } from 'execa';
import { expect, onTestFinished, test } from 'vitest';
import { buildFixtures, isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { readWhy, type WhyReport } from '../../../store/why.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const CLI_PATH = join(import.meta.dirname, '../../../../dist/harness/cli/main.js');
const canHold = (await lockstepAvailability()).available && isInstalled('cc');

const PLAN = `
system: { name: ./system, nodes: 1, bugs: [ack-before-sync] }
host: sim
workload: { name: kv, clients: 4, rate: 300/s, keys: 1 }
sim: { fsync: { min: 20ms, max: 20ms } }
schedule:
  - { at: 50ms, for: 20ms, fault: pause, nodes: [n1] }
  - { at: 200ms, for: 10ms, fault: crash, nodes: [n1] }
time: 400ms`;

function createProject(): string {
  const folder = realpathSync(mkdtempSync(join(tmpdir(), 'faultline-why-test-')));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  cpSync(new URL('../../../hosts/javascript/fixtures/primary-kv', import.meta.url), join(folder, 'system'), {
    recursive: true,
  });
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'plan.yaml'), PLAN);
  return folder;
}

/** Records the first seed that fails, and returns its folder. */
async function recordFailingRun(folder: string): Promise<string> {
  for (
    let seed = 1;
    (await faultlineIn(folder, 'run', 'plan.yaml', '--seed', String(seed))).exitCode !== 1;
    seed++
  )
    expect(seed).toBeLessThan(50);
  return realpathSync(join(folder, 'results/latest'));
}

const factorsWithConclusion = ({ factors }: WhyReport, conclusion: string): readonly string[] =>
  factors.filter((factor) => factor.conclusion === conclusion).map(({ id }) => id);

test(
  '`why` names the crash and the seeded bug as causes of a lost write, but not an unrelated pause',
  { tags: ['deep'] },
  async () => {
    const folder = createProject();
    const run = await recordFailingRun(folder);
    const { exitCode, stdout } = await faultlineIn(folder, 'why', '--budget', '1h');
    expect([exitCode, stdout]).toEqual([
      0,
      expect.stringMatching(/necessary +crash n1 at 0.200 s.* 0 of \d+ without/),
    ]);
    const report = readWhy(run)!;
    expect(factorsWithConclusion(report, 'necessary')).toEqual([
      'fault: crash',
      'setting: the seeded bug ack-before-sync',
    ]);
    expect(factorsWithConclusion(report, 'unnecessary')).toEqual(['fault: pause']);
    expect(report.timeline!.interval!.to.at).toBeGreaterThan(200);
    expect(report.timeline!.points.filter(({ at, failed }) => at <= 200 && failed > 0)).toEqual([]);
    expect(report.functions!.neighbours).toBeGreaterThan(0);
  },
);

test(
  'after the code is fixed, replay names the changed module, and `why` rejects the run',
  { tags: ['deep'] },
  async () => {
    const folder = createProject();
    const run = await recordFailingRun(folder);
    expect((await faultlineIn(folder, 'replay', run, '--nearby', '10')).exitCode).toBe(1);
    const file = join(folder, 'system/index.js');
    writeFileSync(file, readFileSync(file, 'utf8').replace("bugs.includes('ack-before-sync')", 'false'));
    // This process has the old modules in its cache.
    const faultline = (...args: string[]) =>
      execa(process.execPath, [CLI_PATH, ...args], { cwd: folder, reject: false });
    expect(await faultline('replay', run)).toMatchObject({
      exitCode: 2,
      stdout: expect.stringMatching(
        /file system\/\w+\.js: sha256[^]*program has changed[^]*finding is gone[^]*--nearby/,
      ),
    });
    expect(await faultline('replay', run, '--nearby', '10')).toMatchObject({
      exitCode: 0,
      stdout: expect.stringContaining('0 of 10 nearby seeds'),
    });
    expect(await faultline('why', run)).toMatchObject({
      exitCode: 2,
      stderr: expect.stringContaining('does not replay exactly'),
    });
  },
);

test.runIf(canHold)(
  '`why` names the function in which delaying a thread causes a lost update',
  { tags: ['deep'] },
  async () => {
    const folder = await buildFixtures('cc -g -O1 -pthread -o workers workers.c counter.c');
    const seeds = await faultlineIn(
      folder,
      'exec',
      '--seeds',
      '40',
      '--no-shrink',
      '--',
      './workers',
      'threads',
    );
    const seed = /output: +(\S+)\/output.log/.exec(seeds.stdout)![1]!;
    const report = JSON.parse(
      (await faultlineIn(folder, 'why', seed, '--budget', '1h', '--json')).stdout,
    ) as WhyReport;
    expect(factorsWithConclusion(report, 'necessary')).toContainEqual(
      expect.stringMatching(/^hold: in increment \(counter.c:\d+\)/),
    );
    expect(report.timeline!.interval).not.toBeNull();
    expect(report.cause).toMatchObject({ kind: 'race' });
  },
);

test('`why` rejects a run without a finding', { tags: ['deep'] }, async () => {
  const folder = createProject();
  await faultlineIn(folder, 'run', 'plan.yaml', '--seed', '1', '--set', 'system.bugs=[]');
  expect(await faultlineIn(folder, 'why')).toMatchObject({
    exitCode: 254,
    stderr: expect.stringContaining('has no finding'),
  });
});
