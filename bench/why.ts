/**
 * Measures how often the interval of `faultline why` contains the known cause of a seeded bug's failure.
 *
 *     npm run bench -- why [BUG...]
 */
import { spawnSync } from 'node:child_process';
import { mkdtempDisposableSync, realpathSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { openRecording } from '../harness/diagnose/recording/open.ts';
import { RunFolder } from '../harness/store/run-folder.ts';
import type { WhyReport } from '../harness/store/why.ts';
import { analyze } from '../harness/diagnose/why/analysis.ts';
import { startedFaults } from '../harness/diagnose/trace/recorded.ts';
import { withTarget } from '../harness/diagnose/why/targets.ts';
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
  'primary-backup/no-test-and-set': 'partition',
  'txn-kv/begin-before-caught-up': 'partition',
};

const MAX_SEEDS = 20;
const CLI_PATH = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
const commandLineArguments = process.argv.slice(2);
using temporary = mkdtempDisposableSync(join(tmpdir(), 'faultline-bench-why-'));
const resultsFolder = temporary.path;

/** Records the first seed that fails after `fault`. `cause` is the time of the last such fault. */
function recordFirstFailingSeed(bug: string, fault: string): { run: RunFolder; seed: number; cause: number } {
  for (let seed = 1; seed <= MAX_SEEDS; seed++) {
    const args = ['run', `bugs/${bug}`, '--host', 'sim', '--seed', String(seed), '--out', resultsFolder];
    // The plans expect their violation.
    if (spawnSync(process.execPath, [CLI_PATH, ...args], { stdio: 'ignore' }).status !== 0) continue;
    const run = new RunFolder(realpathSync(join(resultsFolder, 'latest')));
    const last = startedFaults([...readHistory(run.history)]).findLast(({ op }) => op.f === `${fault}.start`);
    if (last !== undefined) return { run, seed, cause: last.fault.from / 1e6 };
  }
  throw new Error(`none of ${MAX_SEEDS} seeds of ${bug} fails after a ${fault}`);
}

/** Runs only the search for the interval, to its end, so that the result does not depend on the machine. */
async function searchTimeline(run: RunFolder): Promise<WhyReport> {
  const recording = await openRecording(run.path);
  const options = { budget: 1e9, signal: new AbortController().signal };
  return (await withTarget(recording, recording.findings[0]!, (target) =>
    analyze({ ...target, reducers: [], settings: [] }, options),
  ).finally(recording.close))!;
}

for (const [bug, fault] of Object.entries(EXPECTED_CAUSES)) {
  if (commandLineArguments.length > 0 && !commandLineArguments.includes(bug)) continue;
  const { run, seed, cause } = recordFirstFailingSeed(bug, fault);
  const before = process.cpuUsage();
  const { timeline, runs } = await searchTimeline(run);
  const { user, system } = process.cpuUsage(before);
  const { interval, rises = [], end } = timeline!;
  const spans = [interval ?? [], rises].flat().map(({ from, to }) => [from.at, to.at] as const);
  const found = spans.findIndex(([from, to]) => from <= cause && cause <= to);
  const isIn = found < 0 ? 'none' : found === 0 ? 'the interval' : 'a rise';
  const cpuSeconds = Math.round((user + system) / 1e6);
  console.log(JSON.stringify({ bug, seed, cause, isIn, spans, end, runs, cpuSeconds }));
}
