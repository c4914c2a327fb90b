/**
 * `npm run bench -- inspect [RUN]`: opens a run of a million operations in the inspector, in a real pseudo-terminal.
 * Measures the time to the first screen, indexing time, key latency (during and after indexing, and while filtering),
 * filter time and memory. Without RUN, first simulates a run, which takes a minute or two.
 */
import { mkdirSync, mkdtempSync, readFileSync, rmSync, statSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { loadCatalogue, loadPlan } from '../harness/plan/index.ts';
import { runPlan } from '../harness/run/plan/run.ts';
import { RunFolder } from '../harness/store/run-folder.ts';
import { Terminal } from '../harness/views/tui/testing/terminal.ts';

const CLI_PATH = fileURLToPath(new URL('../harness/cli/main.js', import.meta.url));
const PLAN_PATH = 'plans/bugs/raft-kv/stale-read.yaml';
const ROUNDS = 5;
const KEY_PRESSES = 40;
const DOWN_KEY = '\x1b[B';
const PAGE_DOWN = '\x1b[6~';
const TERMINAL_SIZE = { columns: 120, rows: 40 };

const givenRunFolder = process.argv[2];
mkdirSync('results', { recursive: true });
const resultsFolder = givenRunFolder === undefined ? mkdtempSync(join('results', 'bench-')) : undefined;
try {
  await measureInspector(givenRunFolder ?? (await recordSimulatedRun(resultsFolder!)));
} finally {
  if (resultsFolder !== undefined) rmSync(resultsFolder, { recursive: true, force: true });
}

async function recordSimulatedRun(outputFolder: string): Promise<string> {
  const set = ['onViolation=continue', 'workload.rate=1000/s', 'workload.keys=50'];
  const loaded = loadPlan(PLAN_PATH, { host: 'sim', seed: '1', time: '1020s', set }, await loadCatalogue());
  if ('problems' in loaded) throw new Error(loaded.problems[0]!.message);
  const { folder } = await runPlan(loaded.plan, {
    resultsFolder: outputFolder,
    signal: new AbortController().signal,
    onEvent: () => undefined,
    reproduce: () => [],
  });
  return folder;
}

async function measureInspector(run: string): Promise<void> {
  const { history } = new RunFolder(run);
  console.log(`history              ${(statSync(history).size / 1e6).toFixed(0)} MB`);
  const firsts: number[] = [];
  const baselineTimes: number[] = [];
  for (let round = 0; round < ROUNDS; round++) {
    baselineTimes.push(
      await elapsedMs(() =>
        waitForExit(new Terminal(process.execPath, [CLI_PATH, '--version'], TERMINAL_SIZE)),
      ),
    );
    const begin = performance.now();
    const terminal = startInspector(run);
    await terminal.frame('[1: summary]');
    firsts.push(performance.now() - begin);
    await quitInspector(terminal);
  }
  console.log(`faultline --version  ${formatLatencies(baselineTimes)}`);
  console.log(`first screen         ${formatLatencies(firsts)}   goal: under 2,000 ms`);

  const begin = performance.now();
  const terminal = startInspector(run);
  await terminal.frame('[1: summary]');
  terminal.type('2');
  await terminal.frame('[2: ops]');
  console.log(`step while indexing  ${formatLatencies(await keyPressLatencies(terminal, DOWN_KEY, 1, 2))}`);
  await terminal.frame(/^(?!.*reading)/s, 120_000);
  console.log(`indexed after        ${(performance.now() - begin).toFixed(0)} ms`);
  const length = Number(/of ([\d,]+) ops/.exec(terminal.text())![1]!.replaceAll(',', ''));
  console.log(`ops                  ${length.toLocaleString('en-US')}`);
  console.log(
    `step                 ${formatLatencies(await keyPressLatencies(terminal, DOWN_KEY, 1, KEY_PRESSES + 2))}`,
  );
  const page = terminal.lines().length - 7;
  console.log(
    `page                 ${formatLatencies(await keyPressLatencies(terminal, PAGE_DOWN, page, undefined))}`,
  );
  console.log(
    `to the end           ${(await elapsedMs(async () => timeKeyPress(terminal, '\x1b[F', `${length.toLocaleString('en-US')} of`))).toFixed(0)} ms`,
  );
  console.log(
    `to the middle        ${(await elapsedMs(async () => timeKeyPress(terminal, 'g510s\r', /▶.* 510\.000/))).toFixed(0)} ms`,
  );
  await timeKeyPress(terminal, '\x1b[H', / 1 of/);

  const search = performance.now();
  await timeKeyPress(terminal, '/key=k7 type=ok\r', 'that match');
  await terminal.frame(/ 1 of [\d,]{2,} that match/);
  console.log(`first matches        ${(performance.now() - search).toFixed(0)} ms`);
  console.log(`step while searching ${formatLatencies(await keyPressLatencies(terminal, DOWN_KEY, 1, 2))}`);
  await terminal.frame(/^(?!.*searching)/s, 120_000);
  console.log(`filter, all ops      ${(performance.now() - search).toFixed(0)} ms`);
  const peak = /VmHWM:\s+(\d+) kB/.exec(readFileSync(`/proc/${terminal.pid}/status`, 'utf8'))?.[1];
  console.log(`memory at most       ${(Number(peak) / 1000).toFixed(0)} MB`);
  await quitInspector(terminal);
}

function startInspector(run: string): Terminal {
  return new Terminal(process.execPath, [CLI_PATH, 'inspect', run], TERMINAL_SIZE);
}

/** Returns the latency in ms of each key press. The first moves the cursor to `from`, and each later one by `delta`. */
async function keyPressLatencies(
  terminal: Terminal,
  key: string,
  delta: number,
  from: number | undefined,
): Promise<readonly number[]> {
  const times: number[] = [];
  let at = from ?? cursorPosition(terminal) + delta;
  for (let step = 0; step < KEY_PRESSES; step++, at += delta) {
    times.push(await elapsedMs(() => timeKeyPress(terminal, key, ` ${at.toLocaleString('en-US')} of`)));
  }
  return times;
}

function cursorPosition(terminal: Terminal): number {
  return Number(/ ([\d,]+) of/.exec(terminal.text())![1]!.replaceAll(',', ''));
}

async function timeKeyPress(terminal: Terminal, keys: string, shows: string | RegExp): Promise<void> {
  terminal.type(keys);
  await terminal.frame(shows);
}

async function quitInspector(terminal: Terminal): Promise<void> {
  terminal.type('q');
  await terminal.whenExited;
  terminal.close();
}

async function waitForExit(terminal: Terminal): Promise<void> {
  await terminal.whenExited;
  terminal.close();
}

async function elapsedMs(work: () => Promise<void>): Promise<number> {
  const begin = performance.now();
  await work();
  return performance.now() - begin;
}

/** Formats the median and the maximum. */
function formatLatencies(times: readonly number[]): string {
  const sorted = [...times].sort((a, b) => a - b);
  return `${sorted[sorted.length >> 1]!.toFixed(0).padStart(5)} ms   worst ${sorted.at(-1)!.toFixed(0)} ms`;
}
