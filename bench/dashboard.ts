/**
 * `npm run bench -- dashboard`: the dashboard's CPU cost, and how soon it shows a violation. Measures the built program in
 * a real pseudo-terminal. `--only cost|run|violation` runs one part.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Op } from '../history/op.ts';
import { runVerdictSchema } from '../harness/store/verdict.ts';
import { Terminal } from '../harness/views/tui/testing/terminal.ts';
import { statFields } from '../platform/os/process-table.ts';
import { recordedTimeOriginOf } from '../harness/store/about-run.ts';
import { readHistory } from '../history/reader.ts';

const resolveBuiltPath = (path: string): string => fileURLToPath(new URL(path, import.meta.url));
const selectedBenchmarkName = process.argv[process.argv.indexOf('--only') + 1] ?? '';
const isSelected = (part: string): boolean =>
  !process.argv.includes('--only') || selectedBenchmarkName === part;
const printFigure = (name: string, figure: string, goal: string): void =>
  console.log(`${name.padEnd(48)} ${figure.padEnd(34)} ${goal}`);
const formatPercent = (share: number): string => `${(share * 100).toFixed(1)} %`;
const median = (values: readonly number[]): number => [...values].sort((a, b) => a - b)[values.length >> 1]!;
const sleep = (ms: number): Promise<void> => new Promise((resolve) => setTimeout(resolve, ms));

/** Clock ticks per second in /proc. */
const CLOCK_TICKS_PER_SECOND = 100;
const RUN_SECONDS = 20;

mkdirSync('results', { recursive: true });
const resultsFolder = mkdtempSync(join('results', 'bench-dashboard-'));
try {
  if (isSelected('cost')) {
    await measureDashboardCost(80, 24);
    await measureDashboardCost(160, 50);
  }
  if (isSelected('run')) await measureDuringRun();
  if (isSelected('violation')) await measureViolationDelay();
} finally {
  rmSync(resultsFolder, { recursive: true, force: true });
}

/** Measures the dashboard alone in a separate process, fed with the events of a run at 5,000 ops/s. */
async function measureDashboardCost(columns: number, rows: number): Promise<void> {
  const stage = resolveBuiltPath('../bundled/fixtures/stage.js');
  const terminal = new Terminal(process.execPath, [stage, 'storm', resultsFolder, String(RUN_SECONDS)], {
    columns,
    rows,
  });
  const screen = await terminal.waitForScreen('over {', (RUN_SECONDS + 30) * 1000);
  terminal.close();
  // Parse the fixture's output.
  const { share, fps } = JSON.parse(/over (\{.*\})/.exec(screen)![1]!) as { share: number; fps: number };
  printFigure(
    `dashboard alone, ${columns}×${rows}, ${fps.toFixed(1)} frames/s`,
    `${formatPercent(share)} of a core`,
    'goal: at most 8 %',
  );
}

/** Measures a run at a requested 500 ops/s, alternately with the dashboard and with plain output. */
async function measureDuringRun(): Promise<void> {
  const rounds: Record<'dashboard' | 'plain', Awaited<ReturnType<typeof measureRun>>>[] = [];
  for (let round = 0; round < 3; round++)
    rounds.push({ dashboard: await measureRun(), plain: await measureRun('--plain') });
  for (const [field, name] of [
    ['cpu', 'harness, % of a core'],
    ['rate', 'operations per second'],
    ['latency', 'median latency, ms'],
  ] as const) {
    const all = (mode: 'dashboard' | 'plain'): string =>
      rounds.map((round) => round[mode][field].toFixed(1)).join(', ');
    printFigure(`${name}, with the dashboard`, all('dashboard'), `without: ${all('plain')}`);
  }
}

async function measureRun(...options: string[]): Promise<Record<'cpu' | 'rate' | 'latency', number>> {
  const terminal = startCli(
    'plans/raft-kv.yaml',
    '--time',
    `${RUN_SECONDS + 5}s`,
    '--set',
    'nemesis=[]',
    ...options,
  );
  await terminal.waitForScreen('first operation answered');
  await sleep(2000);
  const before = readCpuTicks(terminal.pid);
  await sleep(RUN_SECONDS * 1000);
  const cpu = (100 * (readCpuTicks(terminal.pid) - before)) / CLOCK_TICKS_PER_SECOND / RUN_SECONDS;
  await terminal.whenExited;
  terminal.close();
  const invokedAt = new Map<Op['process'], number>();
  const latencies: number[] = [];
  for (const { process, type, time } of readHistory(join(resultsFolder, 'latest', 'history.jsonl'))) {
    if (type === 'invoke') invokedAt.set(process, time);
    else if (typeof process === 'number') latencies.push((time - invokedAt.get(process)!) / 1e6);
  }
  return { cpu, rate: latencies.length / (RUN_SECONDS + 5), latency: median(latencies) };
}

/** Measures the wall time from the completion that proves a violation to the banner on the screen. */
async function measureViolationDelay(): Promise<void> {
  const delays: number[] = [];
  for (let round = 0; round < 5; round++) {
    const terminal = startCli('plans/bugs/raft-kv/stale-read.yaml', '--seed', String(round + 1));
    await terminal.waitForScreen('no valid order allows', 90_000);
    const shownAt = Date.now();
    terminal.type('s');
    await terminal.whenExited;
    terminal.close();
    const run = join(resultsFolder, 'latest');
    const { seen } = runVerdictSchema.parse(JSON.parse(readFileSync(join(run, 'verdict.json'), 'utf8')));
    const lines = readFileSync(join(run, 'history.jsonl'), 'utf8').split('\n').slice(0, -1);
    // The cast is safe, since the harness wrote the file.
    const ops = lines.map((text) => JSON.parse(text) as Op);
    const { process, index } = ops[seen!.index]!;
    const proof = ops.find((op) => op.process === process && op.index > index)!;
    delays.push(shownAt - recordedTimeOriginOf(run)! - proof.time / 1e6);
  }
  printFigure(
    'from the op that proves a violation to the banner',
    `${Math.round(median(delays))} ms, at most ${Math.round(Math.max(...delays))} ms`,
    `goal: within 2 s (${delays.map(Math.round).join(', ')})`,
  );
}

function startCli(...args: string[]): Terminal {
  const command = [resolveBuiltPath('../harness/cli/main.js'), 'run', ...args, '--out', resultsFolder];
  return new Terminal(process.execPath, command, { columns: 160, rows: 50 });
}

/** CPU time of a process with all its threads. */
function readCpuTicks(pid: number): number {
  const fields = statFields(`/proc/${pid}/stat`);
  return Number(fields[11]) + Number(fields[12]);
}
