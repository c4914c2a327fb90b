/** Implements `faultline maelstrom`: builds a plan from Maelstrom's options and runs it. */
import { chalkStderr } from 'chalk';
import { stringify } from 'yaml';
import { formatProblems, loadCatalogue, resolvePlan } from '../../../plan/index.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import {
  buildMaelstromPlan,
  type MaelstromOptions,
} from '../../../plan/starters/maelstrom/maelstrom-plan.ts';
import { wordsWithReferences } from '../../../secrets/arguments.ts';
import { printError, stderr, stdout } from '../../output.ts';
import type { Reporter } from '../../options/reporter-option.ts';
import { runLoadedPlans } from '../run/run.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';

export interface MaelstromCliOptions extends MaelstromOptions, VerboseOptions {
  readonly testCount: number;
  readonly seed?: string;
  readonly out: string;
  readonly plan?: boolean;
  readonly json?: boolean;
  readonly plain?: boolean;
  readonly logStderr?: boolean;
  readonly logNetSend?: boolean;
  readonly logNetRecv?: boolean;
  readonly reporter: readonly Reporter[];
}

export async function maelstrom(words: readonly string[], options: MaelstromCliOptions): Promise<ExitCode> {
  const args = process.argv.slice(2);
  const end = args.indexOf('--');
  const escaped = end < 0 ? 0 : args.length - end - 1;
  const [verb] = words.slice(0, words.length - escaped);
  if (verb !== undefined && verb !== 'test') {
    printError(`unknown command \`${verb}\`; arguments for the node go after \`test\` or --`);
    return EXIT.usage;
  }
  const nodeWords = words.slice(verb === undefined ? 0 : 1);
  // A printed plan is the user's own, and must work on any machine.
  const plan = buildMaelstromPlan(options, options.plan ? nodeWords : wordsWithReferences(nodeWords));
  const text = stringify(plan, { lineWidth: 0 });
  const file = `maelstrom -w ${options.workload}`;
  const overrides = { set: [], ...(options.seed !== undefined && { seed: options.seed }) };
  const result = resolvePlan(text, file, overrides, await loadCatalogue());
  if ('problems' in result) {
    stderr.block(formatProblems(result.problems, chalkStderr));
    return EXIT.usage;
  }
  if (options.plan) {
    const printed = options.seed === undefined ? plan : { ...plan, seed: result.plan.seed };
    if (options.json) stdout.json(printed);
    else stdout.block(stringify(printed, { lineWidth: 0 }));
    return EXIT.met;
  }
  const { out, json = false, plain = false, reporter, testCount } = options;
  const sources = { stderr: options.logStderr, send: options.logNetSend, recv: options.logNetRecv };
  const log = (['stderr', 'send', 'recv'] as const).filter((source) => sources[source]);
  return runLoadedPlans([{ file, plan: result.plan }], {
    out,
    reporter,
    repeat: testCount,
    jobs: 1,
    verbose: options.verbose,
    budget: Infinity,
    json,
    log,
    // Neither the dashboard nor the quiet view prints log lines.
    plain: plain || log.length > 0,
    ...(log.length > 0 && { quiet: false }),
    again: (seed) => `faultline ${argumentsForSingleSeed(args, seed).map(shellWord).join(' ')}`,
  });
}

/** Returns the same arguments, changed to run only this seed. */
function argumentsForSingleSeed(args: readonly string[], seed: number): readonly string[] {
  const end = args.includes('--') ? args.indexOf('--') : args.length;
  const keptArgs = args.slice(0, end).filter((word, index, words) => {
    const isOption = /^--(seed|test-count)(=|$)/;
    return !isOption.test(word) && !/^--(seed|test-count)$/.test(words[index - 1] ?? '');
  });
  return [...keptArgs, '--seed', String(seed), ...args.slice(end)];
}
