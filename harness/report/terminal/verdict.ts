/** A verdict as lines for people; a view of `verdict.json`. */
import chalk from 'chalk';
import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import type { LinearizableDetails } from '../../../checkers/linearizable/linearizable.ts';
import type { RecoveryDetails } from '../../../checkers/run/recovery.ts';
import type { StatsDetails } from '../../../checkers/run/stats.ts';
import type { CheckResult, Verdict } from '../../../checkers/types.ts';
import type { Explanation } from '../../explain/index.ts';
import { RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { counterexampleLines } from './counterexample.ts';
import { measureLines } from './measures.ts';
import { nodeWordLines } from './node-words.ts';
import { ENDLESS, roomOf, wrapped, type Room } from './room.ts';
import { printable } from '../../words/printable.ts';
import { shellWord } from '../../words/shell-words.ts';
import { tellingOps } from '../telling-ops.ts';
import { stuckLines } from './stuck.ts';
import { transactionLines } from './transactions.ts';
import { count, elided } from '../../words/text.ts';

const MARK: Record<Verdict, string> = {
  valid: chalk.green('✓'),
  invalid: chalk.red('✗'),
  unknown: chalk.yellow('?'),
};
const COLOUR: Record<Verdict, (text: string) => string> = {
  valid: chalk.green,
  invalid: chalk.red,
  unknown: chalk.yellow,
};

/** Of an explanation, at most. */
const WIDTH = 102;
/** Of the rate that was asked for; faults hold clients up. */
const NEARLY = 0.8;

/**
 * The end of a run. What was measured and what held come first, so that the answer is what is left on the screen:
 * the verdict, what is against it, what proves it, and how to see it again.
 */
export function verdictLines(run: RunVerdict, folder: string, room = roomOf()): readonly string[] {
  const checks = run.checks as readonly CheckResult[];
  const held = checks.filter(({ verdict }) => verdict === 'valid');
  return [
    ...measureLines(checks),
    '',
    ...checkLines('valid', held, undefined, room),
    '',
    ...answerLines(run, folder, room),
  ];
}

/** The verdict first, then what is against it, what proves it, and how to see it again. */
export function answerLines(run: RunVerdict, folder: string, room = roomOf()): readonly string[] {
  const said = COLOUR[run.verdict](chalk.bold(run.verdict.toUpperCase()));
  const isAllowed = run.met && run.verdict === 'unknown';
  const expected = isAllowed
    ? chalk.yellow('which the plan lets pass')
    : run.met
      ? chalk.green('as expected')
      : chalk.red(`expected ${run.expect}`);
  // A node that died usually explains the other findings, so it comes first.
  const against = (run.checks as readonly CheckResult[])
    .filter(({ verdict }) => verdict !== 'valid')
    .sort((a, b) => Number(b.checker === 'nodes') - Number(a.checker === 'nodes'));
  return [
    `${said}, ${expected} · ${count(run.ops)} operations${tooSlow(run)}${run.interrupted ? chalk.yellow(' · interrupted') : ''}`,
    ...warningLines(run.checks as readonly CheckResult[], room),
    ...checkLines(run.verdict, against, run.explanation ?? undefined, room),
    ...nodeWordLines(run, folder),
    '',
    ...run.reproduce.map(
      (command, i) => `${i === 0 ? 'see it again:' : '          or:'}  ${printable(command)}`,
    ),
    ...messagesLine(run, folder),
    chalk.dim(`everything:    ${printable(relative(process.cwd(), folder) || '.')}`),
  ];
}

/** Warnings of all checks, including those that passed. */
export function warningLines(checks: readonly CheckResult[], room = ENDLESS): readonly string[] {
  return checks
    .flatMap(({ warnings = [] }) => warnings)
    .flatMap((warning) => wrapped(`  ${chalk.yellow('!')} ${printable(warning)}`, room.columns, '    '));
}

/** How to see what was said for the operation that tells most, where messages were kept. */
function messagesLine({ verdict, checks }: RunVerdict, path: string): readonly string[] {
  const [telling] = verdict === 'invalid' ? tellingOps(checks) : [];
  const folder = new RunFolder(path);
  if (telling === undefined || !existsSync(folder.messages)) return [];
  const here = shellWord(relative(process.cwd(), path) || '.');
  return [`its messages:  ${printable(`faultline inspect ${here} --messages ${telling}`)}`];
}

/** Nothing where clients did what they were asked for, or nearly. */
function tooSlow({ ops, rate, checks }: RunVerdict): string {
  const stats = checks.find(({ checker }) => checker === 'stats')?.details as StatsDetails | null | undefined;
  const { operations, seconds } = stats?.load ?? { operations: ops, seconds: stats?.seconds };
  if (!rate || !seconds) return '';
  const reached = operations / seconds;
  if (reached >= NEARLY * rate) return '';
  return chalk.yellow(`, ${count(Math.round(reached))}/s where ${count(rate)}/s were asked for`);
}

/** A line for each check, then the counterexample where there is one. */
export function checkLines(
  verdict: Verdict,
  checks: readonly CheckResult[],
  explanation?: Explanation,
  room = ENDLESS,
): readonly string[] {
  const width = Math.max(0, ...checks.map(({ checker }) => checker.length));
  const lines = checks.flatMap((check) =>
    wrapped(
      `  ${MARK[check.verdict]} ${check.checker.padEnd(width)}  ${printable(elided(check.summary))}`,
      room.columns,
      ' '.repeat(width + 6),
    ),
  );
  if (verdict !== 'invalid') return lines;
  if (explanation !== undefined) lines.push('', ...explanationLines(explanation, room));
  const recovery = checks.find(({ checker, verdict }) => checker === 'recovery' && verdict === 'invalid');
  // So do `recovery` and `linearizable`: they document their details so.
  if (recovery?.details != null) {
    lines.push('', ...stuckLines(recovery.details as unknown as RecoveryDetails));
  }
  const proof = proofLines(checks, room);
  return proof.length === 0 ? lines : [...lines, '', ...proof];
}

/** The few operations that prove a violation; none where no check shows such. */
export function proofLines(checks: readonly CheckResult[], room = ENDLESS): readonly string[] {
  const invalid = (name: string): CheckResult | undefined =>
    checks.find(({ checker, verdict }) => checker === name && verdict === 'invalid');
  const transactions = invalid('transactions');
  const lines = transactions === undefined ? [] : transactionLines(transactions, room).slice(1);
  const failed = invalid('linearizable');
  if (failed?.details == null) return lines;
  const { keys, model } = failed.details as unknown as LinearizableDetails;
  if (keys[0] === undefined) return lines;
  return [...lines, ...(lines.length > 0 ? [''] : []), ...counterexampleLines(keys[0], model, room)];
}

/** Sentences may be long, and hold what clients wrote. */
function explanationLines({ pattern, sentences }: Explanation, { columns }: Room): readonly string[] {
  return [
    chalk.bold(printable(pattern)),
    ...sentences.flatMap((sentence) => wrapped(`  ${printable(sentence)}`, Math.min(columns, WIDTH), '    ')),
  ];
}
