/**
 * Measures how often the interval of `faultline why` contains the known cause of a seeded bug's failure.
 *
 *     node dist/bench/why.js [BUDGET] [BUG...]
 */
import { execFileSync, spawnSync } from 'node:child_process';
import { mkdtempSync, realpathSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { RunFolder } from '../harness/store/run-folder.ts';
import type { Why } from '../harness/store/why.ts';
import { startedFaults } from '../harness/why/fault-factors.ts';
import { readHistory } from '../history/reader.ts';

/** For each plan, the fault that its comment names as the trigger. The cause is the last such fault before the failure. */
const EXPECTED_CAUSES: Readonly<Record<string, string>> = {
  'raft-kv/log-not-fsynced': 'crash',
  'raft-kv/ack-before-commit': 'partition',
  'raft-kv/apply-twice-on-restart': 'crash',
  'raft-kv/stale-read': 'partition',
  'raft-kv/minority-quorum': 'partition',
  'raft-kv/no-dedup': 'pause',
  'primary-backup/no-output-rule': 'partition',
  'primary-backup/no-dedup-after-failover': 'crash',
  'primary-backup/nondeterminism-not-logged': 'crash',
  'gfs/master-acks-before-log': 'crash',
};

const CLI_PATH = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
const [budget = '1m', ...asked] = process.argv.slice(2);
const resultsFolder = mkdtempSync(join(tmpdir(), 'faultline-bench-why-'));
try {
  for (const [bug, fault] of Object.entries(EXPECTED_CAUSES)) {
    if (asked.length > 0 && !asked.includes(bug)) continue;
    execFileSync(
      process.execPath,
      [CLI_PATH, 'run', `bugs/${bug}`, '--host', 'sim', '--out', resultsFolder],
      {
        stdio: 'ignore',
      },
    );
    const run = new RunFolder(realpathSync(join(resultsFolder, 'latest')));
    const cause = startedFaults([...readHistory(run.history)]).findLast(
      ({ op }) => op.f === `${fault}.start`,
    )!.at;
    const { stdout } = spawnSync(
      process.execPath,
      [CLI_PATH, 'why', run.path, '--budget', budget, '--json'],
      {
        encoding: 'utf8',
      },
    );
    const { timeline, factors, runs } = JSON.parse(stdout) as Why;
    const spans = [timeline?.interval ?? [], timeline?.rises ?? []]
      .flat()
      .map(({ from, to }) => [from.at, to.at] as const);
    const found = spans.findIndex(([from, to]) => from <= cause && cause <= to);
    const necessary = factors.filter(({ conclusion }) => conclusion === 'necessary').map(({ name }) => name);
    const isIn = found < 0 ? 'none' : found === 0 ? 'the interval' : 'a rise';
    console.log(JSON.stringify({ bug, cause, isIn, spans, necessary, runs }));
  }
} finally {
  rmSync(resultsFolder, { recursive: true });
}
