import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { afterAll, describe, expect, test } from 'vitest';
import { lockstepAvailability } from '../../hosts/lockstep/support.ts';
import { faultlineIn } from '../testing/in-process.ts';

const { available } = await lockstepAvailability();
const folder = mkdtempSync(join(tmpdir(), 'faultline-exec-'));
afterAll(() => rmSync(folder, { recursive: true }));
const exec = (...args: string[]) => faultlineIn(folder, 'exec', ...args);

/** A script with a race: two processes increment a counter without a lock. */
const RACE = `cd "$(mktemp -d)"; echo 0 >n
add() { read -r n <n; echo $((n + 1)) >n; }
add & add & wait
read -r n <n; echo "count $n"; [ "$n" = 2 ]`;

describe.runIf(available)('faultline exec', () => {
  test('lists the failing seeds, and one of them fails again the same way', { tags: ['deep'] }, async () => {
    const campaign = await exec('--seeds', '12', '--jobs', '2', '--json', '--', 'sh', '-c', RACE);
    expect(campaign.exitCode, campaign.stderr).toBe(1);
    const { runs, failures } = JSON.parse(campaign.stdout);
    expect(runs).toBe(12);
    expect(failures.length).toBeLessThan(12);
    const output = join(folder, failures[0].output);
    expect(readFileSync(output, 'utf8')).toBe('count 1\n');
    expect(readdirSync(dirname(dirname(output))), 'only failing seeds are kept').toHaveLength(
      failures.length,
    );

    const again = await exec('--seed', String(failures[0].seed), '--', 'sh', '-c', RACE);
    expect(again.stdout).toMatch(
      /^count 1\n\nFAILED seed \d+ · exit code 1 .*\nthe same \d+ steps and the same bytes/,
    );
  });

  test('passes on the output and the working directory', async () => {
    const { stdout, exitCode } = await exec('--', 'sh', '-c', 'sleep 600; echo done | tee made');
    expect(stdout).toMatch(/^done\n\nPASSED seed 1 · exit code 0 · /);
    expect([exitCode, existsSync(join(folder, 'made'))]).toEqual([0, true]);
  });

  test('does not report a command as failed if it cannot run it', async () => {
    const unsupported = await exec('--seeds', '50', '--', 'perl', '-e', 'msgget 0, 0600');
    expect(unsupported.stdout).toContain('UNKNOWN 1 of 1 seed');
    const missing = await exec('--', './missing');
    expect(missing.stderr).toContain('./missing does not exist or is not executable');
    expect([unsupported.exitCode, missing.exitCode]).toEqual([2, 254]);
  });
});
