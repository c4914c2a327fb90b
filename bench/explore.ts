/**
 * `npm run bench:explore`: how much faster `faultline explore` is on several threads than on one.
 *
 * Both commands run the same `--seeds N` (10,000 by default), one with `--jobs 1` and one with `--jobs N` (2 by
 * default). They take turns of a few seconds while the other is stopped, so a machine whose speed drifts slows both
 * alike. Starting and compiling count, and the single thread may use the other cores for its compiler and collector.
 * With `--pinned` (Linux) each command has only as many cores as threads.
 */
import { execa } from 'execa';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual, parseArgs } from 'node:util';
import type { ExplorationReport } from '../harness/explore/report.ts';

const PROGRAM = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
const PLAN = fileURLToPath(new URL('../../plans/explore/raft-kv.yaml', import.meta.url));
/** A turn of one thread, ms: long beside the refilling of caches, short beside the timeout of a check. */
const TURN_MS = 4000;

interface Measured {
  readonly seconds: number;
  readonly report: ExplorationReport;
}

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '10000' },
    jobs: { type: 'string', default: '2' },
    pinned: { type: 'boolean', default: false },
  },
});
const out = mkdtempSync(join(tmpdir(), 'faultline-bench-'));
try {
  console.log(`${values.seeds} seeds on 1 thread and on ${values.jobs}, in turns`);
  const [single, several] = [turnsOf(1), turnsOf(Number(values.jobs))];
  let one: Measured | undefined;
  let many: Measured | undefined;
  while (one === undefined || many === undefined) {
    one ??= (await single.next()).value;
    many ??= (await several.next()).value;
  }
  if (!isDeepStrictEqual(one.report.marks, many.report.marks))
    throw new Error('the two commands reached different marks, so their times are not comparable');
  for (const { seconds, report } of [one, many]) {
    const rate = (report.tally.seeds / seconds).toFixed(1);
    const memory = (report.peakMemory / 2 ** 20).toFixed(0);
    console.log(`--jobs ${report.jobs}: ${seconds.toFixed(1)} s, ${rate} seeds/s, ${memory} MiB`);
  }
  console.log(`${(one.seconds / many.seconds).toFixed(2)} times as fast`);
} finally {
  rmSync(out, { recursive: true, force: true });
}

/** Runs the command for one turn at each step. */
async function* turnsOf(jobs: number): AsyncGenerator<undefined, Measured> {
  const options = ['--seed', '1', '--seeds', values.seeds, '--jobs', String(jobs), '--out', out, '--json'];
  const cores = values.pinned ? ['taskset', '-c', `0-${jobs - 1}`] : [];
  let begin = performance.now();
  // A stopped process handles no signal but SIGKILL.
  const command = execa({
    killSignal: 'SIGKILL',
  })`${cores} ${process.execPath} ${PROGRAM} explore ${PLAN} ${options}`;
  for (let seconds = 0; ;) {
    const result = await Promise.race([command, setTimeout(TURN_MS / jobs, undefined, { ref: false })]);
    seconds += (performance.now() - begin) / 1000;
    if (result !== undefined) return { seconds, report: JSON.parse(result.stdout) as ExplorationReport };
    command.kill('SIGSTOP');
    yield;
    begin = performance.now();
    command.kill('SIGCONT');
  }
}
