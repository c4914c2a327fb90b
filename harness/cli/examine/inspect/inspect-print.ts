/** The non-interactive output of `faultline inspect`, as text or JSON. */
import chalk from 'chalk';
import { formatPath } from '../../../../platform/text/paths.ts';
import { readOps } from '../../../../history/reader.ts';
import { OperationFinder } from '../../../judge/explain/messages/asked.ts';
import { drawTrace } from '../../../judge/explain/messages/diagram.ts';
import { findMessageLog } from '../../../judge/explain/messages/recorded.ts';
import { traceOperation } from '../../../judge/explain/messages/trace.ts';
import { runsPrograms } from '../../../plan/index.ts';
import { titleOf } from '../../../views/report/diagrams.ts';
import { TRACE_LINE_STYLES } from '../../../views/tui/inspect/way-styles.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { describeRun, listRuns, matchingRows, rowPrinter } from '../../../views/tui/inspect/answer.ts';
import { compareRuns } from '../../../views/tui/inspect/compare.ts';
import { comparisonLines } from '../../../views/tui/inspect/compare-lines.ts';
import { parseFilter } from '../../../views/tui/inspect/history/filter.ts';
import { unknownFaultProblem } from '../../../views/tui/inspect/history/matcher.ts';
import { NoRunOrHistoryError, type Run } from '../../../views/tui/inspect/run.ts';
import type { Row } from '../../../views/tui/inspect/history/rows.ts';
import { summaryLines } from '../../../views/tui/inspect/summary.ts';
import { expectationSpan, verdictSpan } from '../../../views/tui/inspect/words.ts';
import { span, type Line } from '../../../views/tui/spans.ts';
import { toAnsi } from '../../../views/tui/theme.ts';
import { BadFilterError } from './inspect-filter.ts';
import { printError, stderr, stdout } from '../../output.ts';
import { formatWithCommas } from '../../../../platform/text/text.ts';
import { truncatedHistoryWarning } from '../../../views/report/shorter.ts';
import { verdictLines } from '../../../views/terminal/verdict.ts';
import { readStatements, findStatementsFile } from '../../../store/statements.ts';
import { formatStatementResult, statementLine } from '../../../../platform/text/statements.ts';
import { isSeedFolder } from '../../../store/seed-folders.ts';

/** The width for side-by-side output, since a pipe has no width. */
const SIDE_BY_SIDE_WIDTH = 120;
/** The number of operations written per batch. */
const BATCH_ROWS = 500;

export function printRuns(root: string, json: boolean): void {
  const runs = listRuns(root);
  if (json) {
    stdout.json(runs);
    return;
  }
  if (runs.length === 0)
    throw new NoRunOrHistoryError(`no runs in ${root}; start one with: faultline run PLAN`);
  for (const run of runs) {
    const folder = `  ${formatPath(run.folder)}`;
    if ('problem' in run) {
      write([span(`? ${run.problem}`, 'unsure'), span(folder, 'dim')]);
      continue;
    }
    const { started, verdict, plan, seed, host, ops, pattern } = run;
    write([
      span(`${started.slice(0, 19).replace('T', ' ')}  `, 'dim'),
      verdictSpan(verdict),
      span(', '),
      expectationSpan(run),
      span(
        `  ${plan} seed ${seed} on ${host}${isSeedFolder(run.folder) ? '' : `, ${formatWithCommas(ops)} operations`}`,
      ),
      ...(pattern === null ? [] : [span(`  ${pattern}`)]),
      span(folder, 'dim'),
      ...(run.latest ? [span('  latest', 'dim')] : []),
    ]);
  }
}

/** Prints the summary of a run. A plain history file is checked first. */
export async function printRun(run: Run, json: boolean): Promise<void> {
  if (run.folder === undefined) await run.judge();
  const answer = await describeRun(run);
  const shorter = run.verdict && truncatedHistoryWarning(run.verdict, answer.counts.invoke);
  if (shorter !== undefined) printError(`${answer.history}: ${shorter}`);
  if (json) stdout.json(answer);
  else if (run.verdict !== undefined && run.folder !== undefined) {
    stdout.lines(verdictLines(run.verdict, run.folder.path, { verbose: true }));
  } else for (const one of summaryLines(run, SIDE_BY_SIDE_WIDTH)) write(one);
}

/** Prints the matching operations. The JSON output uses the history format, so other commands can read it. */
export async function printOps(run: Run, filter: string, json: boolean): Promise<void> {
  await run.history.load(() => undefined);
  const parsed = parseFilter(filter);
  const terms = 'filter' in parsed ? parsed.filter : [];
  const filterProblem = unknownFaultProblem(terms, filter, run.windows);
  if (filterProblem !== undefined) throw new BadFilterError(filterProblem.problem);
  const lineOf = rowPrinter(run);
  let rows: { readonly row: Row; readonly at: number }[] = [];
  const flush = (): void => {
    if (json) stdout.jsonLines(rows.map(({ row, at }) => rowToJson(row, at)));
    else stdout.lines(rows.map(({ row, at }) => toAnsi(lineOf(row, at)).trimEnd()));
    rows = [];
  };
  let matches = 0;
  await matchingRows(run, terms, (row, at) => {
    if (stdout.isPipeClosed) return 'stop';
    matches++;
    rows.push({ row, at });
    if (rows.length === BATCH_ROWS) flush();
    return undefined;
  });
  flush();
  const { problem, length } = run.history;
  if (problem !== undefined) printError(problem);
  stderr.line(chalk.dim(`${formatWithCommas(matches)} of ${formatWithCommas(length)} entries`));
}

/**
 * Prints the messages of one operation. `written` is the index of its invocation or completion, as the user typed it.
 */
export async function printMessages(run: Run, written: string, json: boolean): Promise<void> {
  const index = /^#?(\d{1,15})$/.exec(written)?.[1];
  if (index === undefined) throw new BadFilterError('--messages: expected the index of an op, such as 2630');
  const { file } = run.history;
  const statements = findStatementsFile(file);
  if (statements !== undefined) return printStatements(run, statements, Number(index), json);
  const messages = findMessageLog(file);
  if (messages === undefined)
    throw new NoRunOrHistoryError(`${run.name} has no messages: ${whyNoMessages(run)}`);
  const ops = new OperationFinder([Number(index)]);
  await readOps(file, (op) => ops.push(op), { tieRule: 0 });
  const [operation] = ops.foundOperations;
  if (operation === undefined) throw new NoRunOrHistoryError(`${run.name} has no client's op ${index}`);
  const trace = await traceOperation(messages, operation);
  if (trace === undefined)
    throw new NoRunOrHistoryError(`no message of op ${index} was kept: ${MESSAGE_RETENTION_NOTE}`);
  if (json) {
    stdout.json({ ...operation, ...trace, words: [...trace.words] });
    return;
  }
  stdout.line(printableLine(titleOf(operation)));
  for (const { text, kind } of drawTrace(trace, SIDE_BY_SIDE_WIDTH))
    write([span(text, TRACE_LINE_STYLES[kind])]);
}

async function printStatements(run: Run, file: string, index: number, json: boolean): Promise<void> {
  const [record] = await readStatements(file, (other) => other === index);
  if (record === undefined) throw new NoRunOrHistoryError(`${run.name} has no statements for op ${index}`);
  if (json) return stdout.json(record);
  const { op, end, type, node, session, statements } = record;
  const lines = [
    `-- op ${op} – ${end}, ${node}, ${type}`,
    ...session.map((text) => statementLine(text, 'when connecting', '')),
    ...statements.map((one) =>
      statementLine(one.text, `${(one.sent / 1000).toFixed(4)} s`, formatStatementResult(one)),
    ),
  ];
  stdout.lines(lines.map((line) => printableLine(line)));
}

const MESSAGE_RETENTION_NOTE =
  'a run keeps only its most recent messages, and a Maelstrom run only its earliest';

function whyNoMessages({ folder, verdict }: Run): string {
  if (folder === undefined) return 'messages are stored only in run folders';
  return verdict !== undefined && runsPrograms(verdict.host)
    ? 'its nodes are external programs, whose protocol Faultline forwards but does not parse'
    : 'its folder has none, as after a run that ended before they were written';
}

export async function printComparison(one: Run, other: Run, json: boolean): Promise<void> {
  const comparison = await compareRuns(one, other);
  if (json) stdout.json(comparison);
  else for (const line of comparisonLines(comparison, SIDE_BY_SIDE_WIDTH)) write(line);
}

function rowToJson(row: Row, at: number): object {
  return row.kind === 'op' ? row.op : { line: at, problem: row.problem, text: row.text };
}

function write(line: Line): void {
  stdout.line(toAnsi(line).trimEnd());
}
