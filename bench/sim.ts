/**
 * `npm run bench -- sim`: speed and memory use of simulations on one core, including checking.
 *
 * Uses five nodes, ten clients, 100 operations per second, and one lane per fault family of the simulated host.
 * Measures `--seeds N` seeds (default 40) after an equally long warm-up, then tracks memory over `--memory N` shorter
 * seeds (default 1000). `--beside FOLDER` instead compares this build with another release built in FOLDER.
 */
import { execa } from 'execa';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { compareWithBuild, serveSeeds } from './sim/compare-builds.ts';
import { findRunnerModule, createSeedRunner } from './sim/build.ts';

const { values } = parseArgs({
  options: {
    seeds: { type: 'string', default: '40' },
    memory: { type: 'string', default: '1000' },
    beside: { type: 'string' },
    pinned: { type: 'boolean', default: false },
    serve: { type: 'boolean', default: false },
  },
});
const printFigure = (name: string, figure: string, goal = ''): void =>
  console.log(`${name.padEnd(44)} ${figure.padEnd(40)} ${goal}`.trimEnd());
const sortAscending = (numbers: readonly number[]): number[] => [...numbers].sort((a, b) => a - b);
const median = (numbers: readonly number[]): number => sortAscending(numbers)[numbers.length >> 1]!;

if (values.serve) {
  await serveSeeds(values.beside);
  process.exit();
}

// Restart this program pinned to one core if possible, with the garbage collector settings of `explore`'s threads.
const GC_FLAGS = ['--max-semi-space-size=64', '--no-allocation-site-pretenuring'];
const scriptPath = fileURLToPath(import.meta.url);
if (!values.pinned) {
  const program = [...process.execArgv, ...GC_FLAGS, scriptPath, ...process.argv.slice(2), '--pinned'];
  const tied = await execa('taskset', ['-c', '0', process.execPath, ...program], {
    reject: false,
    stdio: 'inherit',
  });
  process.exit(
    tied.exitCode ?? (await execa(process.execPath, program, { reject: false, stdio: 'inherit' })).exitCode,
  );
}

if (values.beside !== undefined) {
  if (findRunnerModule(values.beside) === undefined) {
    console.error(`${values.beside} has no build of Faultline: run \`npm ci && npm run build\` in it`);
    process.exit(2);
  }
  const { ours, theirs, ratios } = await compareWithBuild(values.beside, scriptPath, GC_FLAGS);
  printFigure('virtual s a second', `${ours.toFixed(0)}, beside ${theirs.toFixed(0)}`);
  printFigure(
    '  times as fast, in each pair of processes',
    ratios.map((ratio) => ratio.toFixed(2)).join(', '),
  );
  process.exit();
}

const seeds = await createSeedRunner(20);
const warmUpSeeds = await measureSeeds(Number(values.seeds), 1);
const measuredSeeds = await measureSeeds(Number(values.seeds), 1001);
printFigure(
  `5 nodes, 10 clients, 100 ops/s, ${seeds.families} fault families`,
  `${median(measuredSeeds.map(({ speed }) => speed)).toFixed(0)} virtual s a second`,
  'goal: at least 300',
);
printFigure(
  '  of the seeds, least and most',
  sortAscending(measuredSeeds.map(({ speed }) => Math.round(speed)))
    .filter((_, i, all) => i === 0 || i === all.length - 1)
    .join(' – '),
);
printFigure('  by the time its core gave it', median(measuredSeeds.map(({ cpu }) => cpu)).toFixed(0));
printFigure('  the same before it was warm', `${median(warmUpSeeds.map(({ cpu }) => cpu)).toFixed(0)}`);
printFigure('  events a second', `${median(measuredSeeds.map(({ events }) => events)).toFixed(0)}`);
printFigure('  verdicts', formatCounts(measuredSeeds.map(({ verdict }) => verdict)));
const memoryUse = await watchMemory(Number(values.memory));
printFigure(
  `memory over ${memoryUse.seeds} seeds of 2 s`,
  memoryUse.figures.map((mb) => `${mb.toFixed(0)} MB`).join(' → '),
  'held after each tenth: flat',
);

interface SeedMeasurement {
  /** Virtual seconds per wall second (`speed`) and per CPU second (`cpu`). They differ on a busy machine. */
  readonly speed: number;
  readonly cpu: number;
  readonly events: number;
  readonly verdict: string;
}

async function measureSeeds(count: number, first: number): Promise<SeedMeasurement[]> {
  const seedMeasurements: SeedMeasurement[] = [];
  for (let seed = first; seed < first + count; seed++) {
    const begin = performance.now();
    const used = process.cpuUsage();
    const { virtual, events, verdict } = await seeds.run(seed);
    const wall = performance.now() - begin;
    const { user, system } = process.cpuUsage(used);
    seedMeasurements.push({
      speed: virtual / wall,
      cpu: virtual / ((user + system) / 1000),
      events: (events * 1000) / wall,
      verdict,
    });
  }
  return seedMeasurements;
}

/** Measures the heap in MB after each tenth of the seeds, following a garbage collection if `gc` is exposed. */
async function watchMemory(count: number): Promise<{ seeds: number; figures: readonly number[] }> {
  const short = await createSeedRunner(2);
  const figures: number[] = [];
  for (let seed = 0; seed < count; seed++) {
    await short.run(seed);
    if ((seed + 1) % Math.ceil(count / 10) !== 0) continue;
    globalThis.gc?.();
    figures.push(process.memoryUsage().heapUsed / 1e6);
  }
  return { seeds: count, figures };
}

function formatCounts(words: readonly string[]): string {
  const counts = new Map<string, number>();
  for (const word of words) counts.set(word, (counts.get(word) ?? 0) + 1);
  return [...counts].map(([word, count]) => `${count} ${word}`).join(', ');
}
