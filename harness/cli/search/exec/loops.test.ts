/** Commands whose threads loop without blocking. */
import { dirname } from 'node:path';
import { describe, expect, test } from 'vitest';
import { buildFixtures, isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const canRun = (await lockstepAvailability()).available && isInstalled('cc');
const STRESS_BUILD_COMMAND = 'cc -O2 -g -pthread -o stress stress.c';

const execStress = (cwd: string, name: string, ...options: string[]) =>
  faultlineIn(cwd, 'exec', '--limit', '300ms', '--json', ...options, '--', './stress', name);

describe.runIf(canRun)('faultline exec with busy loops', { tags: ['deep'] }, () => {
  test('exec preempts a loop without system calls, and a seed has the same hash alone as after other seeds', async () => {
    const cwd = await buildFixtures(STRESS_BUILD_COMMAND);
    const all = await execStress(cwd, 'correct', '--seeds', '6');
    expect([all.exitCode, all.stderr]).toEqual([0, expect.stringContaining('was preempted')]);
    const alone = await execStress(cwd, 'correct', '--seed', '6');
    expect(all.stdout).toContain(/"6": "\w+"/.exec(alone.stdout)![0]);
  });

  test('exec finds a race inside a preempted loop, and the failing seed replays and can be traced', async () => {
    const cwd = await buildFixtures(STRESS_BUILD_COMMAND);
    const found = await execStress(cwd, 'lost-update', '--seeds', '100', '--fail-fast');
    expect(found.stderr).toMatch(
      /an update was lost[^]*(?:needs 1 hold:|Race between.*)\n.* in work \(stress\.c:15\)/,
    );
    const [{ seed, output }] = JSON.parse(found.stdout).failures;
    expect(found.stderr).toContain(`In ${seed} seed`);
    const folder = dirname(output);
    expect((await faultlineIn(cwd, 'replay', folder)).stdout).toContain('identical');
    expect((await faultlineIn(cwd, 'trace', folder)).stdout).toContain('an update was lost');
  });

  test('a test that fails only because its preempted loop is slow is unknown, not failed', async () => {
    const { exitCode, stderr } = await execStress(
      await buildFixtures(STRESS_BUILD_COMMAND),
      'throughput',
      '--seeds',
      '4',
    );
    expect([exitCode, stderr]).toEqual([2, expect.stringContaining('because the loop is then slow')]);
  });

  test('a hang in which a thread polls the clock reaches the timeout of an hour in few steps', async () => {
    const cwd = await buildFixtures(STRESS_BUILD_COMMAND);
    const { stdout, stderr } = await execStress(
      cwd,
      'lost-stop',
      '--seeds',
      '100',
      '--fail-fast',
      '--no-shrink',
    );
    expect(stderr).toMatch(/still running after[^]*a busy loop was slowed down/);
    expect(JSON.parse(stdout).failures[0].steps).toBeLessThan(20_000);
  });

  test('exec inserts virtual sleeps into a loop that polls the clock, and reruns a seed without them if it fails', async () => {
    const cwd = await buildFixtures('cc -O2 -pthread -o correct correct.c');
    const polling = await faultlineIn(cwd, 'exec', '--', './correct', 'polling');
    expect(polling.stdout).toMatch(/^\nPASSED seed 1 .*, \d{1,3} steps/);
    const timed = await faultlineIn(cwd, 'exec', '--', './correct', 'long-loop');
    expect(timed.stdout).toMatch(/without slowing busy loops:\n+PASSED/);
  });

  test('a finite loop that outlasts --limit is not a hang, although seeds with few processors skip it', async () => {
    const cwd = await buildFixtures('cc -O2 -pthread -o correct correct.c');
    const options = ['--seeds', '4', '--limit', '300ms', '--timeout', '40s', '--no-shrink'];
    const { stdout } = await faultlineIn(cwd, 'exec', ...options, '--', './correct', 'optional-loop');
    expect(stdout).toMatch(/^PASSED/m);
  });

  test.each(['time', 'rdtsc', 'getrandom'])(
    'a thread gets a lock that a loop of %s calls releases during only one of them',
    async (call) => {
      const cwd = await buildFixtures('cc -O2 -pthread -o try-lock try-lock.c');
      for (const freeCall of ['0', '1', '2', '3']) {
        const options = ['--no-holds', '--timeout', '100ms'];
        const { stdout } = await faultlineIn(cwd, 'exec', ...options, '--', './try-lock', call, freeCall);
        expect(stdout).toMatch(/^PASSED/m);
      }
    },
  );

  test("exec slows down a spinning loop that signals keep interrupting, and the run's hash is reproducible", async () => {
    const cwd = await buildFixtures('cc -O2 -o spin preempted-spin.c');
    const run = () => faultlineIn(cwd, 'exec', '--seed', '1', '--json', '--', './spin');
    const first = await run();
    const second = await run();
    expect(first.stderr).toMatch(/PASSED seed 1 .*, \d{1,3} steps/);
    expect(second.stdout).toContain(/"1": "\w+"/.exec(first.stdout)![0]);
  });
});

describe.runIf(canRun)('faultline exec with a command that exits with 0', { tags: ['deep'] }, () => {
  const assertion = JSON.stringify({
    antithesis_assert: { hit: true, assert_type: 'always', message: 'correct', condition: false },
  });

  describe.each([
    ['a failed assertion', `echo '${assertion}' >"$ANTITHESIS_SDK_LOCAL_OUTPUT"`, []],
    [
      'a crash under --fail-on-crash',
      'printf "panic: incorrect\\n\\ngoroutine 1 [running]:\\n"',
      ['--fail-on-crash'],
    ],
  ])('%s', (_, report, options) => {
    test.each([
      ['is not a finding if a slowed loop caused it', './correct timed-loop', 0],
      ['is not a finding if breakpoints caused it', './correct own-code', 0],
      ['is a finding if it also occurs at full speed', '! ./correct polling', 1],
    ])('%s', async (_, command, expectedCode) => {
      const cwd = await buildFixtures('cc -O2 -pthread -o correct correct.c');
      const args = ['--seeds', '4', '--fail-fast', '--no-shrink', ...options];
      const { exitCode } = await faultlineIn(
        cwd,
        'exec',
        ...args,
        '--',
        'sh',
        '-c',
        `${command} || ${report}`,
      );
      expect(exitCode).toBe(expectedCode);
    });
  });
});
