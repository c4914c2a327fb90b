/** A run by Maelstrom's own command line (`commands/maelstrom.ts`). */
import { chalkStderr } from 'chalk';
import { stringify } from 'yaml';
import { formatProblems, loadCatalogue, resolvePlan } from '../plan/index.ts';
import { shellWord } from '../words/shell-words.ts';
import { EXIT, type ExitCode } from './exit-codes.ts';
import { planOf, type MaelstromOptions } from './maelstrom-plan.ts';
import { complain, stderr, stdout } from './output.ts';
import type { Reporter } from './reporters.ts';
import { runLoaded } from './run.ts';

export interface MaelstromCliOptions extends MaelstromOptions {
  readonly testCount: number;
  readonly seed?: string;
  readonly out: string;
  readonly plan?: boolean;
  readonly json?: boolean;
  readonly plain?: boolean;
  readonly reporter: readonly Reporter[];
}

export async function maelstrom(words: readonly string[], options: MaelstromCliOptions): Promise<ExitCode> {
  const given = process.argv.slice(2);
  const end = given.indexOf('--');
  const args = end < 0 ? [] : given.slice(end + 1);
  const own = words.slice(0, words.length - args.length);
  if (own.length > 1 || (own.length === 1 && own[0] !== 'test')) {
    complain(`only tests are run here, not \`${own.join(' ')}\`; what is for the node goes after --`);
    return EXIT.usage;
  }
  const text = stringify(planOf(options, args), { lineWidth: 0 });
  if (options.plan) {
    stdout.block(text);
    return EXIT.met;
  }
  const file = `maelstrom -w ${options.workload}`;
  const overrides = { set: [], ...(options.seed !== undefined && { seed: options.seed }) };
  const result = resolvePlan(text, file, overrides, await loadCatalogue());
  if ('problems' in result) {
    stderr.block(formatProblems(result.problems, chalkStderr));
    return EXIT.usage;
  }
  const { out, json, plain, reporter, testCount: repeat } = options;
  return runLoaded([{ file, plan: result.plan }], {
    out,
    reporter,
    repeat,
    jobs: 1,
    budget: Infinity,
    ...(json !== undefined && { json }),
    ...(plain !== undefined && { plain }),
    again: (seed) => `faultline ${withSeed(given, seed).map(shellWord).join(' ')}`,
  });
}

/** The same command line for this seed alone. */
function withSeed(given: readonly string[], seed: number): readonly string[] {
  const end = given.includes('--') ? given.indexOf('--') : given.length;
  const kept = given.slice(0, end).filter((word, index, words) => {
    const isOption = /^--(seed|test-count)(=|$)/;
    return !isOption.test(word) && !/^--(seed|test-count)$/.test(words[index - 1] ?? '');
  });
  return [...kept, '--seed', String(seed), ...given.slice(end)];
}
