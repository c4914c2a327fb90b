/**
 * Measures how often the interval of `faultline why` contains the known cause of a seeded bug's failure.
 *
 *     node dist/bench/why.js [BUDGET] [BUG...]
 */
import { spawnSync } from 'node:child_process';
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

const MAX_SEEDS = 20;
const CLI_PATH = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
// By default, `why` ends by itself, so the result does not depend on the machine.
const [budget = '1h', ...asked] = process.argv.slice(2);
const resultsFolder = mkdtempSync(join(tmpdir(), 'faultline-bench-why-'));

/** Records the first seed that fails after `fault`. `cause` is the time of the last such fault. */
function firstFailure(bug: string, fault: string): { run: RunFolder; seed: number; cause: number } {
  for (let seed = 1; seed <= MAX_SEEDS; seed++) {
    const args = ['run', `bugs/${bug}`, '--host', 'sim', '--seed', String(seed), '--out', resultsFolder];
    // The plans expect their violation.
    if (spawnSync(process.execPath, [CLI_PATH, ...args], { stdio: 'ignore' }).status !== 0) continue;
    const run = new RunFolder(realpathSync(join(resultsFolder, 'latest')));
    const last = startedFaults([...readHistory(run.history)]).findLast(({ op }) => op.f === `${fault}.start`);
    if (last !== undefined) return { run, seed, cause: last.at };
  }
  throw new Error(`none of ${MAX_SEEDS} seeds of ${bug} fails after a ${fault}`);
}

try {
  for (const [bug, fault] of Object.entries(EXPECTED_CAUSES)) {
    if (asked.length > 0 && !asked.includes(bug)) continue;
    const { run, seed, cause } = firstFailure(bug, fault);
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
    console.log(JSON.stringify({ bug, seed, cause, isIn, spans, necessary, runs }));
  }
} finally {
  rmSync(resultsFolder, { recursive: true });
}
