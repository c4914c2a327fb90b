/** `explore` and `shrink` on a real program, in real time. */
import { execaNode } from 'execa';
import { mkdtempSync, readdirSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, test } from 'vitest';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { checkSandboxSupport } from '../../../../platform/sandbox/support.ts';
import type { ShrinkReport } from '../../../diagnose/shrink/report.ts';

const CLI_PATH = fileURLToPath(new URL('../../../../dist/harness/cli/main.js', import.meta.url));
const PLAN = fileURLToPath(new URL('fixtures/store.yaml', import.meta.url));
const DEEP_TEST_OPTIONS = { tags: ['deep'] };
const { isSupported } = await checkSandboxSupport();

let folder: string;
beforeEach(() => void (folder = mkdtempSync(join(tmpdir(), 'faultline-explore-'))));
afterEach(() => rmSync(folder, { recursive: true }));

const faultline = (...args: string[]) => execaNode(CLI_PATH, args, { cwd: folder, reject: false });
const runsOf = (plan: string): string[] =>
  readdirSync(join(folder, 'results', plan)).filter((name) => !name.startsWith('explored-'));

async function explore(...args: string[]): Promise<CampaignReport & { exitCode: number | undefined }> {
  const commandResult = await faultline(
    'explore',
    PLAN,
    '--host',
    'netns',
    '--seed',
    '1',
    '--no-shrink',
    '--json',
    ...args,
  );
  expect(commandResult.stdout, commandResult.stderr).not.toBe('');
  return { ...(JSON.parse(commandResult.stdout) as CampaignReport), exitCode: commandResult.exitCode };
}

describe.skipIf(!isSupported)('a server that does not sync', () => {
  test(
    'a server that does not sync loses a write, and the shrunk run is retried in real time',
    DEEP_TEST_OPTIONS,
    async () => {
      // With few keys, whether a read comes before the lost value is overwritten would depend on real time.
      const found = await explore('--seeds', '12', '--jobs', '1', '--set', 'explore.keys=[100]');
      expect(found).toMatchObject({ exitCode: 1, failures: [{ checker: 'linearizable' }] });
      expect(found.marks).toMatchObject([{ mark: 'started' }]);
      const args = ['--host', 'netns', '--budget', '20s', '--confirm', '1', '--json'];
      const shrunk = await faultline('shrink', found.recorded[0]!.folder, ...args);
      expect(shrunk.exitCode, shrunk.stderr).toBe(0);
      const { report } = JSON.parse(shrunk.stdout) as { report: ShrinkReport };
      expect(report.to.faults).toBeLessThanOrEqual(report.from.faults);
      expect(report.confirmation).toMatchObject({ host: 'netns', runs: 1 });
      expect(runsOf('store-shrunk')).toHaveLength(1);
    },
  );

  test(
    'explore passes the example server when it syncs its writes, and keeps no folder for valid runs',
    DEEP_TEST_OPTIONS,
    async () => {
      const { tally, unknowns } = await explore('--seeds', '3', '--set', 'system.args=[--sync]');
      expect(tally).toMatchObject({ seeds: 3, invalid: 0, crashed: 0 });
      expect(runsOf('store')).toHaveLength(unknowns.length);
    },
  );

  test(
    'a failed assertion fails the exploration until it is listed as a known finding',
    DEEP_TEST_OPTIONS,
    async () => {
      const args = [
        '--seeds',
        '1',
        '--set',
        'system.args=[--sync, --misconfigured]',
        '--known',
        'known.yaml',
      ];
      expect(await explore(...args, '--update-known')).toMatchObject({ exitCode: 1 });
      expect(readFileSync(join(folder, 'known.yaml'), 'utf8')).toContain(
        'assertions: an assertion failed on n#: is configured',
      );
      expect(await explore(...args)).toMatchObject({ exitCode: 0, tally: { invalid: 0, known: 1 } });
    },
  );
});
