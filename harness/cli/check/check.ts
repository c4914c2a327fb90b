/** Implements `faultline check`: checks recorded histories offline. */
import chalk from 'chalk';
import { writeFileSync } from 'node:fs';
import type { KeyDetails, LinearizableDetails } from '../../../checkers/linearizable/linearizable.ts';
import { HistoryFormatError } from '../../../history/reader.ts';
import { prepare, type Prepared, type Wishes } from '../../judge/history-question.ts';
import type { Judged } from '../../judge/judge.ts';
import { judgePrepared, type JudgedHistory } from '../../judge/judged.ts';
import { meaningAsJson, sourcesOf } from '../../judge/meaning-words.ts';
import { Unclear } from '../../interpret/unclear.ts';
import { progressOf } from '../../judge/check-progress.ts';
import { EXIT, worstExit, type ExitCode } from '../exit-codes.ts';
import { complain, stderr, stdout } from '../output.ts';
import { exitOf } from '../shared/verdict-exit.ts';
import { printableLine } from '../../words/printable.ts';
import { plural } from '../../words/text.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { checkLines, warningLines } from '../../report/terminal/verdict.ts';

export interface CheckCliOptions extends Wishes {
  readonly json?: boolean;
  readonly counterexample?: string;
}

/** Reads and validates all histories before checking the first, so that input errors are reported early. */
export async function check(paths: readonly string[], options: CheckCliOptions): Promise<ExitCode> {
  const results: JudgedHistory[] = [];
  const status = progressOf(stderr);
  const progress = {
    ...status,
    decided(history: string, verdict: string): void {
      status.clear();
      stderr.line(`${printableLine(history)}: ${verdict}; checking the other levels until --timeout`);
    },
  };
  try {
    const all: Prepared[] = [];
    for (const path of paths) all.push(await prepare(path, options, paths.length > 1, progress));
    for (const prepared of all) {
      results.push(await judgePrepared(prepared, options, progress));
      progress.clear();
      if (!options.json) stdout.lines(lines(results.at(-1)!));
    }
  } catch (error) {
    progress.clear();
    const known = error instanceof HistoryFormatError || error instanceof Unclear;
    if (!known && !isSystemError(error)) throw error;
    complain(error.message);
    return EXIT.usage;
  }
  if (options.json) stdout.json(asJson(results));
  else if (results.length > 1) stdout.line(tally(results.map(({ judged }) => judged)));
  const keys = results.flatMap(({ prepared, judged }) =>
    keysOf(judged).map((key) => ({ history: prepared.history, ...key })),
  );
  if (options.witness !== undefined)
    writeLines(
      options.witness,
      keys.filter(({ verdict }) => verdict === 'valid'),
    );
  if (options.counterexample !== undefined)
    writeLines(
      options.counterexample,
      keys.filter(({ verdict }) => verdict === 'invalid'),
    );
  return worstExit(
    results.map(({ judged }) => exitOf({ ...judged, checks: judged.checks as readonly CheckResult[] })),
  );
}

/** Returns whether this is a file system error, such as a missing file. These count as usage errors. */
function isSystemError(error: unknown): error is NodeJS.ErrnoException {
  return error instanceof Error && 'syscall' in error;
}

function keysOf({ checks }: Judged): readonly KeyDetails[] {
  const found = checks.find(({ checker }) => checker === 'linearizable')?.details;
  // The `linearizable` checker always returns `LinearizableDetails`.
  return (found as unknown as LinearizableDetails | null | undefined)?.keys ?? [];
}

function writeLines(file: string, keys: readonly object[]): void {
  writeFileSync(file, keys.map((key) => `${JSON.stringify(key)}\n`).join(''));
}

function asJson(results: readonly JudgedHistory[]): unknown {
  const answers = results.map(({ prepared, judged: { torn, ...rest }, explanation, otherChoice }) => ({
    history: prepared.history,
    model: prepared.model,
    initial: prepared.initial,
    meaning: meaningAsJson(prepared.meaning),
    otherChoice: otherChoice ?? null,
    tornLine: torn?.line ?? null,
    ...rest,
    explanation: explanation ?? null,
  }));
  return answers.length === 1 ? answers[0] : answers;
}

function tally(all: readonly Judged[]): string {
  const words = (['valid', 'invalid', 'unknown'] as const).map(
    (word) => `${all.filter(({ verdict }) => verdict === word).length} ${word}`,
  );
  return `${plural(all.length, 'history').replace('historys', 'histories')}: ${words.join(', ')}`;
}

function lines({ prepared, judged, explanation, otherChoice }: JudgedHistory): readonly string[] {
  const { history, about, meaning } = prepared;
  const { verdict, checks, torn, changes } = judged;
  const cut = torn === undefined ? [] : [chalk.yellow(`line ${torn.line} is truncated and was ignored`)];
  const title = `${chalk.bold(printableLine(history))} ${verdict}${chalk.dim(` · ${printableLine(about)}`)}`;
  const sources = chalk.dim(`  ${printableLine(sourcesOf(meaning))}`);
  const other =
    otherChoice === undefined
      ? []
      : [
          '',
          chalk.yellow(
            `With ${printableLine(otherChoice.option)} it is ${otherChoice.verdict}: ${printableLine(otherChoice.why)}.`,
          ),
        ];
  return [
    title,
    sources,
    ...changes.map((change) => chalk.dim(`  ${printableLine(change)}`)),
    ...cut,
    ...warningLines(checks as readonly CheckResult[]),
    ...checkLines(verdict, checks as readonly CheckResult[], explanation),
    ...other,
    '',
  ];
}
