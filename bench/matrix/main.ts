/**
 * `npm run matrix` verifies that every seeded bug of every system is found from arbitrary seeds and, with `--correct`,
 * that the correct systems pass many seeds. Writes `results/matrix/<time>-<seed>.json` and a Markdown table of the same
 * results.
 */
import { writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { listenForInterruption } from '../../harness/cli/interruption.ts';
import { stderr } from '../../harness/cli/output.ts';
import { printable } from '../../platform/text/printable.ts';
import { statusLine } from '../../platform/text/status-line.ts';
import { formatWithCommas, formatMilliseconds } from '../../platform/text/text.ts';
import { CampaignFolder } from '../../harness/campaign/folder/campaign-folder.ts';
import { createSeedThreadPool, THREAD_MEMORY_BYTES } from '../../harness/campaign/workers/threads.ts';
import { shippedPlans } from '../../harness/plan/catalogue/bug-plans.ts';
import { loadCatalogue } from '../../harness/plan/index.ts';
import { describeEnvironment } from '../../harness/run/plan/environment.ts';
import { makeFolder } from '../../platform/os/make-folder.ts';
import { listMatrixTargets, BadPlan, type MatrixTargets } from './agenda.ts';
import { parseMatrixArguments, BadArguments, HELP_TEXT, type Arguments, type Section } from './arguments.ts';
import { exploreCorrectSystem } from './correct.ts';
import { hasMatrixPassed, isClean, type CorrectRow, type MatrixResult, type Row } from './rows.ts';
import { searchForBug, type SearchOptions } from './search.ts';
import { matrixTable } from './table.ts';

/** Timeout per seed. */
const SEED_LIMIT_MS = 120_000;

const SEARCH_METHODS: readonly (readonly [section: Section, way: Row['way'], host: Row['host']])[] = [
  ['plan', 'plan', 'sim'],
  ['processes', 'plan', 'process'],
  ['swarm', 'swarm', 'sim'],
];

try {
  process.exitCode = await main(process.argv.slice(2));
} catch (error) {
  if (!(error instanceof BadArguments || error instanceof BadPlan)) throw error;
  process.stderr.write(`matrix: ${error.message}\n`);
  process.exitCode = 254;
}

async function main(argv: readonly string[]): Promise<number> {
  const catalogue = await loadCatalogue();
  const args = parseMatrixArguments(argv, catalogue);
  if (args.help) {
    process.stdout.write(`${HELP_TEXT}\n`);
    return 0;
  }
  const plans = shippedPlans();
  if (plans === undefined) throw new BadPlan('no folder plans/ beside this program');
  const agenda = listMatrixTargets(plans, catalogue);
  const writeLine = args.json ? console.error : console.log;
  const interrupt = listenForInterruption(console.error);
  const start = new Date();
  const threads = createSeedThreadPool({
    threads: args.jobs,
    limit: SEED_LIMIT_MS,
    memory: THREAD_MEMORY_BYTES,
  });
  try {
    const { jobs, seed, seeds, tries, duration, out } = args;
    const folder = new CampaignFolder(out, 'plans', seed, start);
    const { signal } = interrupt;
    const options = {
      catalogue,
      threads,
      folder,
      signal,
      jobs,
      seed,
      seeds,
      tries,
      duration,
      resultsFolder: out,
    };
    writeLine(`seed ${seed}, ${jobs} ${jobs === 1 ? 'thread' : 'threads'}`);
    const rows = await runSearches(agenda, args, options, writeLine);
    const matrix: MatrixResult = {
      seed,
      jobs,
      interrupted: signal.aborted,
      environment: describeEnvironment(),
      ...rows,
    };
    const file = write(matrix, out, start);
    const found = rows.bugs.filter((row) => row.found).length;
    writeLine(`${found} of ${rows.bugs.length} found; ${relative(process.cwd(), file)}`);
    if (args.json) process.stdout.write(`${JSON.stringify(matrix, null, 2)}\n`);
    if (signal.aborted) return 130;
    return hasMatrixPassed(matrix) && rows.bugs.length + rows.correct.length > 0 ? 0 : 1;
  } finally {
    await threads.close();
    interrupt.dispose();
  }
}

/** Runs the requested searches in turn. An interrupted search produces no row. */
async function runSearches(
  { targets, swarms }: MatrixTargets,
  { isSelected, sections, systems, correct }: Arguments,
  options: Omit<SearchOptions, 'onSeeds'>,
  writeLine: (line: string) => void,
): Promise<Pick<MatrixResult, 'bugs' | 'correct'>> {
  const selectedTargets = targets.filter(isSelected);
  const searches = SEARCH_METHODS.filter(([section]) => sections.includes(section)).flatMap(
    ([section, method, host]) =>
      selectedTargets.flatMap((target) =>
        section === 'processes' && target.host !== host ? [] : [{ aim: target, way: method, host }],
      ),
  );
  const clean = sections.includes('correct') ? swarms.filter(({ system }) => systems.includes(system)) : [];
  const total = searches.length + clean.length;
  const progress = statusLine(stderr);
  const found: Row[] = [];
  for (const { aim, way, host } of searches) {
    const name = `${aim.system} ${aim.bug}`;
    const doing = `[${found.length + 1}/${total}] ${name}, ${way} on ${host}`;
    const onSeeds = (seeds: number): void =>
      progress.show(() => `${doing}: ${formatWithCommas(seeds)} seeds`);
    onSeeds(0);
    const row = await searchForBug(aim, way, host, { ...options, onSeeds });
    progress.clear();
    if (options.signal.aborted) return { bugs: found, correct: [] };
    found.push(row);
    writeLine(`[${found.length}/${total}] ${formatRow(row)}`);
  }
  const rows: CorrectRow[] = [];
  for (const swarm of clean) {
    const at = found.length + rows.length + 1;
    const onSeeds = (seeds: number): void =>
      progress.show(() => `[${at}/${total}] ${swarm.system}, correct: ${formatWithCommas(seeds)} seeds`);
    const row = await exploreCorrectSystem(swarm, { ...options, seeds: correct, onSeeds });
    progress.clear();
    if (options.signal.aborted) break;
    rows.push(row);
    writeLine(`[${at}/${total}] ${formatCorrectRow(row)}`);
    for (const summary of row.summaries) writeLine(`        ${printable(summary)}`);
  }
  return { bugs: found, correct: rows };
}

function formatRow({ system, bug, way, host, plan, found, seeds, wall, checkers }: Row): string {
  const methodText = (way === 'swarm' ? 'swarm' : host).padEnd(7);
  const resultText = plan === null ? 'NO PLAN' : found ? checkers.join(' and ') : 'NOT FOUND';
  return `${system.padEnd(14)} ${bug.padEnd(28)} ${methodText} ${formatWithCommas(seeds).padStart(6)} seeds ${formatMilliseconds(wall).padStart(8)}  ${resultText}`;
}

function formatCorrectRow(row: CorrectRow): string {
  const { system, plan, seeds, valid, unknown, invalid, failed, wall } = row;
  const verdictText = isClean(row) ? 'clean' : 'NOT CLEAN';
  return `${system.padEnd(14)} ${plan}: ${formatWithCommas(seeds)} seeds in ${formatMilliseconds(wall)}, ${formatWithCommas(valid)} valid, ${formatWithCommas(unknown)} inconclusive, ${formatWithCommas(invalid)} violations, ${formatWithCommas(failed)} crashed or hung: ${verdictText}`;
}

/** Writes the JSON file and the Markdown table, and returns the path of the JSON file. */
function write(matrix: MatrixResult, resultsFolder: string, start: Date): string {
  const stamp = start
    .toISOString()
    .replace(/\.\d+Z$/, 'Z')
    .replaceAll(':', '');
  makeFolder(resultsFolder);
  const base = join(resultsFolder, `${stamp}-${matrix.seed}`);
  writeFileSync(`${base}.json`, `${JSON.stringify(matrix, null, 2)}\n`);
  writeFileSync(`${base}.md`, matrixTable(matrix));
  return `${base}.json`;
}
