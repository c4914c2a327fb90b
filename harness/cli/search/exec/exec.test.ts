/** @module-tag deep */
import { execFileSync } from 'node:child_process';
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { describe, expect, test } from 'vitest';
import { temporaryFolder } from '../../../../testing/temporary-folder.ts';
import { isInstalled } from '../../../../tracer/client/holds/testing/compile.ts';
import { lockstepAvailability } from '../../../hosts/programs/lockstep/support.ts';
import { faultlineIn } from '../../testing/in-process.ts';

const { available } = await lockstepAvailability();
const folder = temporaryFolder('exec');
const exec = (...args: string[]) => faultlineIn(folder, 'exec', ...args);

/** A script with a race: two processes increment a counter without a lock. */
const RACY_SCRIPT = `cd "$(mktemp -d)"; echo 0 >n
add() { read -r n <n; echo $((n + 1)) >n; }
add & add & wait
read -r n <n; echo "count $n"; [ "$n" = 2 ]`;

describe.runIf(available)('faultline exec', () => {
  test('exec lists the failing seeds, and rerunning one fails in the same way', async () => {
    const campaign = await exec('--seeds', '12', '--jobs', '2', '--json', '--', 'sh', '-c', RACY_SCRIPT);
    expect(campaign.exitCode, campaign.stderr).toBe(1);
    const { runs, failures } = JSON.parse(campaign.stdout);
    expect(runs).toBe(12);
    expect(failures.length).toBeLessThan(12);
    const output = join(folder, failures[0].output);
    expect(readFileSync(output, 'utf8')).toBe('count 1\n');
    expect(
      readdirSync(dirname(dirname(output))).filter((name) => !name.startsWith('explored-')),
      'only failing seeds are kept',
    ).toHaveLength(failures.length);

    const rerun = await exec('--seed', String(failures[0].seed), '--', 'sh', '-c', RACY_SCRIPT);
    expect(rerun.stdout).toMatch(
      /^count 1\n\nFAILED seed \d+ · exit code 1 .*\nthe same \d+ steps and the same bytes/,
    );
  });

  test("exec forwards the command's output and keeps the working directory", async () => {
    const { stdout, exitCode } = await exec('--', 'sh', '-c', 'sleep 600; echo done | tee made');
    expect(stdout).toMatch(/^done\n\nPASSED seed 1 · exit code 0 · /);
    expect([exitCode, existsSync(join(folder, 'made'))]).toEqual([0, true]);
  });

  test('exec keeps tabs in the output and escapes other control characters', async () => {
    expect((await exec('--', 'printf', String.raw`a\tb\033c\n`)).stdout).toMatch(/^a\tb\\x1bc\n/);
  });

  test('the command that shrink prints keeps the --fail-on-crash of the seed', async () => {
    const found = await exec(
      '--fail-on-crash',
      '--json',
      '--',
      'printf',
      'panic: lost\\n\\ngoroutine 1 [running]:\\n',
    );
    const shrunk = await faultlineIn(folder, 'shrink', dirname(JSON.parse(found.stdout).failures[0].output));
    expect(shrunk.stdout).toMatch(/to run again: .* exec --fail-on-crash /);
  });

  test('exec refuses a second --only instead of dropping the first', async () => {
    const { exitCode, stderr } = await exec('--only', 'a', '--only', 'b', '--', 'true');
    expect([exitCode, stderr]).toEqual([254, expect.stringContaining('--only takes one test')]);
  });

  test('a process that is killed does not lose the assertions in its buffer', async () => {
    const record = JSON.stringify({
      antithesis_assert: { hit: true, assert_type: 'always', message: 'solvent', condition: false },
    });
    // Like the SDK for C++, `awk` writes through a stream of the C library, which it does not flush before it ends.
    const writer =
      'awk \'BEGIN { print ARGV[1] > ENVIRON["ANTITHESIS_SDK_LOCAL_OUTPUT"]; getline < "/dev/stdin" }\' "$0"';
    const { stdout } = await exec('--', 'sh', '-c', `sleep 2 | timeout -s KILL 1 ${writer}; true`, record);
    expect(stdout).toContain('an assertion failed: solvent');
  });

  test("exec fails on a failed assertion, even if a later process truncates the SDK's output file", async () => {
    const line = (message: string, condition: boolean): string =>
      JSON.stringify({ antithesis_assert: { hit: true, assert_type: 'always', message, condition } });
    const script = 'for line; do echo "$line" >"$ANTITHESIS_SDK_LOCAL_OUTPUT"; done';
    const holding = await exec('--', 'sh', '-c', script, 'sh', line('sorted', true));
    const failing = await exec('--', 'sh', '-c', script, 'sh', line('solvent', false), line('sorted', true));
    expect([holding.exitCode, failing.exitCode]).toEqual([0, 1]);
    expect(failing.stdout).toContain("signature: 'assertions: an assertion failed: solvent'");
  });

  test('exec passes on a known finding and marks it as skipped in JUnit, but still fails on a new one', async () => {
    const args = ['--seeds', '2', '--known', 'known.yaml', '--reporter', 'junit=junit.xml'];
    const suite = (...failing: string[]) => [
      '--',
      'sh',
      '-c',
      'for t; do echo "not ok - $t"; done; exit 1',
      'sh',
      ...failing,
    ];
    expect((await exec(...args, ...suite('old'))).exitCode, 'the file is missing').toBe(254);
    expect((await exec(...args, '--update-known', ...suite('old'))).exitCode).toBe(1);
    expect((await exec(...args, ...suite('old'))).exitCode).toBe(0);
    const both = await exec(...args, '--reporter', 'github', ...suite('old', 'new'));
    expect(both.exitCode).toBe(1);
    expect(both.stdout.match(/^::error .*?::/gm)).toEqual([expect.stringContaining('new failed')]);
    const junit = readFileSync(join(folder, 'junit.xml'), 'utf8');
    expect(junit).toMatch(/name="test: old: failed without a message"[^>]*><skipped/);
    expect(junit).toMatch(/name="test: new: failed without a message"[^>]*>\s*<failure/);
  });

  test('exec tolerates the fraction of unknown seeds that --max-unknown allows', async () => {
    const once = ['--', 'perl', '-e', 'unlink "marker" and syscall 139, 3'];
    const codes: number[] = [];
    for (const option of [[], ['--max-unknown', '10%']]) {
      writeFileSync(join(folder, 'marker'), '');
      const { exitCode, stdout } = await exec('--share-files', '--seeds', '5', ...option, ...once);
      expect(stdout).toMatch(/1 seed was unknown, such as seed 1: .*sysfs/);
      codes.push(exitCode);
    }
    expect(codes).toEqual([0, 2]);
  });

  test.runIf(isInstalled('cc'))(
    'a seed inherits no descriptor after another has closed a socket with late data',
    async () => {
      execFileSync('cc', ['-o', 'late-close', join(import.meta.dirname, 'fixtures', 'late-close.c')], {
        cwd: folder,
      });
      const { exitCode, stdout } = await exec('--seeds', '12', '--no-shrink', '--', './late-close');
      expect(exitCode, stdout).toBe(0);
    },
  );

  test('a command that cannot be started is not reported as a failing test', async () => {
    const unsupported = await exec('--seeds', '50', '--', 'perl', '-e', 'syscall 139, 3');
    expect(unsupported.stdout).toContain('UNKNOWN 5 of 5 seeds');
    const missing = await exec('--', './missing');
    expect(missing.stderr).toContain('./missing does not exist or is not executable');
    expect([unsupported.exitCode, missing.exitCode]).toEqual([2, 254]);
  });
});
