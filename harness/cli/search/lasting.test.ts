/** Campaigns that are killed and resumed, or that start from an earlier one. */
import { execa } from 'execa';
import { existsSync, readFileSync, readdirSync, rmSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { describe, expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { randomStream } from '../../../nemesis/random.ts';
import type { CampaignReport } from '../../campaign/report/report.ts';
import { lockstepAvailability } from '../../hosts/programs/lockstep/support.ts';
import { logUniform } from '../../plan/faults/draw.ts';
import { faultlineIn } from '../testing/in-process.ts';

const CLI_PATH = fileURLToPath(new URL('../../../dist/harness/cli/main.js', import.meta.url));
const { available } = await lockstepAvailability();
const folder = temporaryFolder('lasting');

writeFileSync(
  join(folder, 'small.yaml'),
  `name: small
system: { name: raft-kv, nodes: 3, bugs: [stale-read], options: { electionTimeout: 100ms, heartbeat: 20ms, checkQuorum: false } }
workload: { name: kv, clients: 4, rate: 60/s, keys: 1 }
time: 2s
seed: 5
explore: { nodes: 3, rate: 60/s, keys: 1, faults: [crash, partition], lanes: 1, keepGoing: true, maxUnknown: 100% }
`,
);
const RACY_SCRIPT = `cd "$(mktemp -d)"; echo 0 >n
add() { read -r n <n; echo $((n + 1)) >n; }
add & add & wait
read -r n <n; echo "count $n"; [ "$n" = 2 ]`;

function fileBelow(out: string, name: string): string | undefined {
  const root = join(folder, out);
  const campaigns = (parent: string): string[] =>
    readdirSync(parent, { withFileTypes: true }).flatMap((entry) => {
      if (entry.name.startsWith('explored-')) return join(parent, entry.name, name);
      return entry.isDirectory() && /^(small|exec|sh-)/.test(entry.name)
        ? campaigns(join(parent, entry.name))
        : [];
    });
  return existsSync(root) ? campaigns(root).find(existsSync) : undefined;
}

/** Returns everything in a campaign's report and corpus, except times and the name of its folder. */
function resultsIn(out: string): unknown {
  const texts = ['report.json', 'corpus.json'].map((name) => readFileSync(fileBelow(out, name)!, 'utf8'));
  const varying = ['elapsed', 'seedsPerSecond', 'virtualPerWall', 'peakMemory', 'jobs', 'cost'];
  return JSON.parse(
    `[${texts.join()}]`.replaceAll(out, 'OUT').replaceAll(/\d{4}-\d\d-\d\dT\d+Z/g, 'TIME'),
    (key, value: unknown) => (varying.includes(key) ? undefined : value),
  );
}

describe('a campaign that is killed at three random moments and resumed', { tags: ['deep'] }, () => {
  test.for([
    { command: 'explore', seeds: 140, subject: ['small.yaml'] },
    { command: 'exec', seeds: 12, subject: ['--', 'sh', '-c', RACY_SCRIPT] },
  ])(
    '$command gives the seeds and findings of an uninterrupted one',
    async ({ command, seeds, subject }, { skip }) => {
      skip(command === 'exec' && !available);
      const argumentsFor = (out: string, ...options: string[]) => [
        command,
        '--seeds',
        String(seeds),
        '--no-shrink',
        '--out',
        out,
        ...options,
        ...subject,
      ];
      const whole = `${command}-whole`;
      const killed = `${command}-killed`;
      // The environment of a command affects its schedule, so every campaign is a child process.
      const start = (args: string[]) =>
        execa(process.execPath, [CLI_PATH, ...args], { cwd: folder, reject: false });
      const uninterrupted = await start(argumentsFor(whole, '--jobs', '1'));
      expect(uninterrupted.exitCode, uninterrupted.stdout + uninterrupted.stderr).toBe(1);

      const random = randomStream(1, 'kills');
      const moments = [0, 1, 2].map((third) =>
        Math.floor(0.3 * (third + logUniform(0.1, 1, random)) * seeds),
      );
      const journalLength = (): number => {
        const journal = fileBelow(killed, 'campaign.jsonl');
        return journal === undefined ? -1 : readFileSync(journal, 'utf8').split('\n').length - 2;
      };
      for (let nth = 0; nth < moments.length;) {
        const child = start(argumentsFor(killed, '--jobs', '2', ...(nth > 0 ? ['--resume'] : [])));
        const target = Math.max(moments[nth]!, journalLength() + 1);
        await vi.waitUntil(() => journalLength() >= target || child.nodeChildProcess.exitCode !== null, {
          timeout: 120_000,
          interval: 5,
        });
        child.kill('SIGKILL');
        // On a busy machine, the campaign may finish before the kill. It is restarted until one kill interrupts it.
        if ((await child).signal !== 'SIGKILL' && nth === 0) {
          expect(child.nodeChildProcess.exitCode).toBe(1);
          rmSync(join(folder, killed), { recursive: true });
        } else if (journalLength() < 0) break;
        else nth++;
      }
      if (journalLength() >= 0) {
        const resumed = await start(argumentsFor(killed, '--jobs', '1', '--resume'));
        expect([resumed.exitCode, resumed.stdout]).toEqual([
          1,
          expect.stringMatching(/resuming .*: \d+ (?:seed|run)s done/),
        ]);
      }
      expect(resultsIn(killed)).toEqual(resultsIn(whole));
    },
  );
});

test(
  'explore --from says that a finding remains, and on a fixed system that it is not seen',
  { tags: ['deep'] },
  async () => {
    const explore = async (...options: string[]) => {
      const { stdout, stderr, exitCode } = await faultlineIn(
        folder,
        'explore',
        'small.yaml',
        '--jobs',
        '1',
        '--no-shrink',
        '--json',
        ...options,
      );
      expect(stdout, stderr).not.toBe('');
      return { ...(JSON.parse(stdout) as CampaignReport), exitCode };
    };
    const first = await explore('--seeds', '40', '--out', 'first');
    const each = (fields: object): object[] => first.failures.map(() => fields);
    const from = dirname(fileBelow('first', 'corpus.json')!);

    const same = await explore('--seeds', '1', '--from', from, '--out', 'same', '--no-keep-going');
    expect(same).toMatchObject({
      exitCode: 1,
      first: 45,
      earlier: { findings: each({ status: 'remains' }) },
    });
    expect(same.tally.invalid).toBe(same.tally.seeds);

    const fixed = await explore(
      '--seeds',
      '10',
      '--from',
      'first',
      '--out',
      'fixed',
      '--set',
      'system.bugs=[]',
    );
    expect(fixed).toMatchObject({ exitCode: 0, earlier: { findings: each({ status: 'not seen' }) } });
    expect(fixed.earlier!.parents.kept).toBeGreaterThan(0);

    const narrowed = await explore(
      '--seeds',
      '1',
      '--from',
      from,
      '--out',
      'narrowed',
      '--set',
      'explore.faults=[pause]',
    );
    expect(narrowed.earlier!.findings).toMatchObject(each({ status: 'unknown', reruns: 0 }));
  },
);
