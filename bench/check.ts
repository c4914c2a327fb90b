/**
 * `npm run bench -- check`: the checker's time and memory, case by case. Cases named `faultline check: …` or
 * `custom model…` are timed from the command to the verdict; the others time the search alone. Figures are medians.
 *
 *     npm run bench -- check --only '^faultline check' --peer ./my-checker
 */
import { Command, InvalidArgumentError } from 'commander';
import { mkdirSync, mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { cases, type Case } from './check/cases.ts';
import { HistoryFiles } from './check/files.ts';
import { measure, type CaseMeasurement } from './check/measure.ts';
import { missedGoalLines, formatRow, HEADER_ROW } from './check/table.ts';

interface BenchOptions {
  readonly peer?: string;
  readonly keep?: string;
  readonly only?: RegExp;
  readonly quick?: boolean;
  readonly json?: boolean;
  readonly times: number;
  readonly seconds: number;
  readonly memory: number;
}

const parsePositive = (text: string): number => {
  const number = Number(text);
  if (!(number > 0)) throw new InvalidArgumentError('expected a number above 0');
  return number;
};
const parsePattern = (text: string): RegExp => {
  try {
    return new RegExp(text);
  } catch (error) {
    throw new InvalidArgumentError(String(error));
  }
};

await new Command('npm run bench -- check')
  .option(
    '--peer <command>',
    'also time COMMAND FILE in the "faultline check" cases; exit code 0 is valid, 1 invalid',
  )
  .option('--keep <folder>', 'where to leave the histories')
  .option('--only <pattern>', 'cases whose name has this regular expression', parsePattern)
  .option('--quick', 'each once, and nothing above 100k operations')
  .option('--json', 'one JSON line for each case, on stdout')
  .option('--times <n>', 'how often each figure is taken', parsePositive, 3)
  .option('--seconds <n>', 'how long one check may take', parsePositive, 20)
  .option('--memory <gigabytes>', 'how large a process may become', parsePositive, 8)
  .action(runBenchmark)
  .parseAsync();

async function runBenchmark(options: BenchOptions): Promise<void> {
  const folder = mkdtempSync(join(tmpdir(), 'bench-check-'));
  // Clean up on any exit, including an interrupt: histories are large, and no child process may be left running.
  process.once('exit', () => rmSync(folder, { recursive: true, force: true }));
  for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130));

  if (options.keep !== undefined) mkdirSync(options.keep, { recursive: true });
  const files = new HistoryFiles(options.keep ?? folder, options.keep !== undefined);
  const limits = { seconds: options.seconds, bytes: options.memory * 1e9 };
  const means = {
    files,
    limits,
    repetitions: options.quick ? 1 : Math.ceil(options.times),
    peer: options.peer,
  };
  const results: CaseMeasurement[] = [];
  if (!options.json) console.log(HEADER_ROW);
  for (const chosen of cases.filter((one) => matchesFilters(one, options))) {
    const measured = await measure(chosen, means);
    results.push(measured);
    console.log(options.json ? JSON.stringify(measured) : formatRow(measured));
  }
  if (!options.json) for (const text of missedGoalLines(results)) console.log(text);
  if (results.some(({ wrong }) => wrong !== undefined)) process.exitCode = 1;
}

function matchesFilters(one: Case, { only, quick }: BenchOptions): boolean {
  const files = one.kind === 'share' ? one.files : [one.file];
  if (quick && files.some(({ traffic }) => traffic.operations > 100_000)) return false;
  return only === undefined || only.test(one.name);
}
