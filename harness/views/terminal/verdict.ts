/** Formats a verdict for the terminal. */
import chalk from 'chalk';
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { traitsOfCheck } from '../../../checkers/catalogue.ts';
import { formatPath, formatPathArgument } from '../../../platform/text/paths.ts';
import { caveatsBesideSummaries } from '../../../checkers/caveats.ts';
import { detailsOf, violationDetailsOf } from '../../../checkers/details.ts';
import { inOwnTerms, type Origins } from '../../../history/origins.ts';
import type { CheckResult, Verdict } from '../../../checkers/types.ts';
import type { Explanation } from '../../judge/explain/index.ts';
import { STACKS_FILE, SUMMARY_FILE } from '../../../tracer/index.ts';
import { raceScriptName, RunFolder } from '../../store/run-folder.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import { hasOnlyKnownFindings } from '../../judge/findings/expectation.ts';
import { checksToShow, explanationToShow, laterFindingToShow } from '../../judge/findings/shown.ts';
import { readStackLines } from '../report/stacks.ts';
import { storyOf } from '../report/story.ts';
import { formatCaveats } from './caveat-lines.ts';
import { counterexampleLines } from './counterexample.ts';
import { debugLines } from './debug-lines.ts';
import { formatMeasurements, outageLines } from './measures.ts';
import { nodeLogLines } from './node-log.ts';
import { foldRow, UNLIMITED_SIZE, terminalSizeOf, wrapText, type TerminalSize } from './terminal-size.ts';
import { printable } from '../../../platform/text/printable.ts';
import { sentencesBesideProof } from '../../judge/explain/proofs.ts';
import { isMeasurement } from '../report/measurement.ts';
import { relevantOps } from '../report/relevant-ops.ts';
import { unreproducedLines } from './run/unreproduced.ts';
import { stuckSystemLines } from './stuck.ts';
import { transactionLines } from './transactions.ts';
import { formatWithCommas, elidedSummary, plural } from '../../../platform/text/text.ts';
import { knownNotes } from './known-lines.ts';
import { unpassedChecks } from '../../judge/findings/undecided.ts';
import { totalsLines } from './operation-totals.ts';
import { experimentOfChecks } from '../../plan/experiment-kind.ts';

const VERDICT_SYMBOLS: Record<Verdict, string> = {
  valid: chalk.green('✓'),
  invalid: chalk.red('✗'),
  unknown: chalk.yellow('?'),
};
const VERDICT_COLOURS: Record<Verdict, (text: string) => string> = {
  valid: chalk.green,
  invalid: chalk.red,
  unknown: chalk.yellow,
};

/** The maximum width of an explanation. */
const WIDTH = 102;
/** A run below this fraction of the requested rate gets a warning. Faults alone slow clients down somewhat. */
const MIN_RATE_SHARE = 0.8;

const MAX_CAUSES = 5;

/** The plan of `npm start`, and a run that shows a violation of the same system within seconds. */
const FIRST_PLAN = 'raft-kv';
const FIRST_VIOLATION = 'faultline run bugs/raft-kv/stale-read --host sim --seed 1';

/** How long a service's run has waited is a limit of its verdict. */
const isRoutine = (check: CheckResult): boolean =>
  traitsOfCheck(check.checker).routine !== undefined && detailsOf([check], 'recovery')?.waited === undefined;

export interface VerdictFormat {
  /** Adds the measurement tables, every check and every reproduction command. */
  readonly verbose?: boolean | undefined;
  readonly terminalSize?: TerminalSize;
  /** The finding to explain. Defaults to the first that is not known. */
  readonly signature?: string | undefined;
  /** The number of operations that have been printed from the plan. Any others are the final reads. */
  readonly listedOps?: number | undefined;
}

/**
 * Formats the end of a run: the verdict, the checks that decided it, the proof of a violation and one command
 * that reproduces the run. Verbose details come first, so that the verdict stays on the screen.
 */
export function verdictLines(
  run: RunVerdict,
  folder: string,
  { verbose = false, terminalSize = terminalSizeOf(), signature, listedOps }: VerdictFormat = {},
): readonly string[] {
  const checks = run.checks as readonly CheckResult[];
  const passed = checks.filter(({ verdict }) => verdict === 'valid');
  if (verbose) {
    const details = [
      ...formatMeasurements(checks),
      '',
      ...formatCheckResults('valid', passed, undefined, terminalSize),
    ];
    const scene =
      storyOf(new RunFolder(folder), run) === undefined ? [] : ['', ...viewLines(run, folder, terminalSize)];
    return [...details, '', ...fullVerdictLines(run, folder, terminalSize, signature), ...scene];
  }
  const decisive = run.verdict === 'valid' ? passed.filter((check) => !isRoutine(check)) : [];
  return [
    ...findingLines(run, folder, terminalSize, signature, listedOps),
    ...formatCheckResults('valid', decisive, undefined, terminalSize),
    '',
    ...viewLines(run, folder, terminalSize),
    ...raceScriptLines(run, folder, signature),
    ...formatReproduceCommands(run, 1),
    ...debugLinesOf(run, folder, signature),
    ...firstStepLines(run, folder),
  ];
}

/** Formats the verdict with every reproduction command and the path of the run folder. */
export function fullVerdictLines(
  run: RunVerdict,
  folder: string,
  room = terminalSizeOf(),
  signature?: string,
): readonly string[] {
  return [
    ...findingLines(run, folder, room, signature),
    '',
    ...raceScriptLines(run, folder, signature),
    ...formatReproduceCommands(run),
    ...debugLinesOf(run, folder, signature),
    ...messagesLine(run, folder),
    chalk.dim(`run folder:    ${printable(formatPath(folder))}`),
  ];
}

/** A scene tells its story, and leads to the cluster view whatever its verdict. */
function viewLines(run: RunVerdict, folder: string, { columns }: TerminalSize): readonly string[] {
  const story = storyOf(new RunFolder(folder), run);
  if ((run.verdict !== 'invalid' && story === undefined) || run.reproduce.length === 0) return [];

  const path = shownPath(folder);
  const option = existsSync(join(folder, SUMMARY_FILE)) ? ' --replay' : '';
  return [
    ...(story === undefined ? [] : [...wrapText(printable(story), Math.min(columns, WIDTH), ''), '']),
    `to look at:    faultline inspect ${path}${option || (story === undefined ? '' : ' --cluster')}`,
    `as a page:     faultline report ${path}${option}${story === undefined ? '' : ' --open'}`,
  ];
}

function firstStepLines({ plan, verdict, reproduce }: RunVerdict, folder: string): readonly string[] {
  if (plan !== FIRST_PLAN || verdict !== 'valid' || reproduce.length === 0) return [];
  return [
    '',
    `to look at this run:  faultline inspect ${shownPath(folder)} --cluster`,
    `to see a violation:   ${FIRST_VIOLATION}`,
  ];
}

const shownPath = (folder: string): string => printable(formatPathArgument(folder));

/** Only a run under the tracer can be debugged. */
function debugLinesOf(run: RunVerdict, folder: string, signature: string | undefined): readonly string[] {
  const { verdict, reproduce, reproduced } = run;
  if (reproduced === false || experimentOfChecks(run.checks).name === 'list') return [];
  const hasFailed = verdict === 'invalid' || existsSync(join(folder, STACKS_FILE));
  return hasFailed && reproduce.length > 0 && existsSync(join(folder, SUMMARY_FILE))
    ? debugLines(folder, laterFindingToShow(run, signature)?.signature)
    : [];
}

/** Only a failure that has occurred twice is said to be reproducible. */
function formatReproduceCommands(
  { verdict, seed, reproduce, reproduced }: RunVerdict,
  count = Infinity,
): readonly string[] {
  const label = verdict !== 'invalid' || reproduced === true ? 'to reproduce:' : 'to run again:';
  return [
    ...(reproduced === false ? unreproducedLines(`seed ${seed}`) : []),
    ...reproduce
      .slice(0, count)
      .map((command, i) => `${i === 0 ? label : '          or:'}  ${printable(command)}`),
  ];
}

/** Returns the verdict line, the caveats, the checks that did not pass and the proof of a violation. */
function findingLines(
  run: RunVerdict,
  folder: string,
  room: TerminalSize,
  signature: string | undefined,
  listedOps = run.ops,
): readonly string[] {
  const count = `${plural(run.ops, experimentOfChecks(run.checks).noun)}${run.ops > listedOps ? `, ${run.ops - listedOps} of them after the load` : ''}`;
  const verdictText = VERDICT_COLOURS[run.verdict](chalk.bold(run.verdict.toUpperCase()));
  const failedChecks = unpassedChecks(checksToShow(run, signature)).filter(
    // A run that stops at its violation never gets to show recovery.
    ({ checker, verdict }) =>
      !(
        checker === 'recovery' &&
        verdict === 'unknown' &&
        run.seen !== null &&
        run.verdict === 'invalid' &&
        !hasOnlyKnownFindings(run)
      ),
  );
  return [
    `${verdictText}, ${expectationText(run)} · ${count}${lowRateWarning(run)}${run.interrupted ? chalk.yellow(' · interrupted') : ''}`,
    // The checks below say why a run is unknown.
    ...formatCaveats(
      caveatsBesideSummaries(run.checks).filter(
        ({ cause }) =>
          cause !== 'unknown' &&
          cause !== 'undeclared-action' &&
          (run.verdict === 'valid' || cause !== 'absent-reads'),
      ),
      '  ',
      room.columns,
    ),
    ...(run.verdict === 'valid'
      ? totalsLines(detailsOf(run.checks, 'non-vacuity')?.operations, room.columns)
      : []),
    ...outageLines(run.checks as readonly CheckResult[]).flatMap((line) =>
      wrapText(`  ${line}`, room.columns, '    '),
    ),
    ...formatCheckResults(run.verdict, failedChecks, explanationToShow(run, signature), room),
    ...furtherFigureLines(run, signature, room),
    ...nodeLogLines(run, folder, failedChecks),
    ...stackDumpLines(folder, failedChecks),
    ...signatureLines(run, room),
    ...knownNotes(run.findings?.filter(({ known }) => known) ?? []),
  ];
}

function stackDumpLines(folder: string, checks: readonly CheckResult[]): readonly string[] {
  const lines = readStackLines(folder, checks);
  return lines.length === 0 ? [] : ['', ...lines];
}

function expectationText(run: RunVerdict): string {
  const { verdict, expect, met } = run;
  if (hasOnlyKnownFindings(run))
    return chalk.yellow(`but every finding is known${met ? '' : '; some checks are unknown'}`);
  if (met) return verdict === 'unknown' ? chalk.yellow('which the plan allows') : chalk.green('as expected');
  return chalk.red(
    verdict === expect
      ? 'but not with the expected findings; `expect` can list signatures'
      : `expected ${expect}`,
  );
}

/** Lists the findings, unless there is only one, which the lines above have explained. */
function signatureLines(
  { findings = [], verdict, expect, met }: RunVerdict,
  { columns }: TerminalSize,
): readonly string[] {
  if (findings.length === 0 || (findings.length === 1 && (met || verdict !== expect))) return [];
  return [
    '',
    `${plural(findings.length, 'finding')}:`,
    ...findings.flatMap(({ signature, known, follows }) =>
      wrapText(
        `  ${known ? chalk.dim('known:') : VERDICT_SYMBOLS.invalid} ${printable(signature)}${follows === undefined ? '' : chalk.dim(` (follows from ${printable(follows)})`)}`,
        columns,
        '    ',
      ),
    ),
  ];
}

/** Returns the command that shows the messages of the most relevant operation, if messages were recorded. */
function messagesLine({ verdict, checks }: RunVerdict, path: string): readonly string[] {
  const [telling] = verdict === 'invalid' ? relevantOps(checks) : [];
  const folder = new RunFolder(path);
  if (telling === undefined || !existsSync(folder.messages)) return [];
  const displayPath = formatPathArgument(path);
  return [`messages:      ${printable(`faultline inspect ${displayPath} --messages ${telling}`)}`];
}

/** Returns a warning if clients fell well short of the requested rate, and '' otherwise. */
function lowRateWarning({ ops, rate, checks }: RunVerdict): string {
  const stats = detailsOf(checks, 'stats');
  const { operations, seconds } = stats?.load ?? { operations: ops, seconds: stats?.seconds };
  if (!rate || !seconds) return '';
  const reached = operations / seconds;
  if (reached >= MIN_RATE_SHARE * rate) return '';
  return chalk.yellow(
    `, ${formatWithCommas(Math.round(reached))}/s instead of the planned ${formatWithCommas(rate)}/s`,
  );
}

/** Returns one line per check, followed by the explanation and counterexample if the verdict is invalid. */
export function formatCheckResults(
  verdict: Verdict,
  checks: readonly CheckResult[],
  explanation?: Explanation,
  room = UNLIMITED_SIZE,
  origins?: Origins,
): readonly string[] {
  const width = Math.max(0, ...checks.map(({ checker }) => checker.length));
  const lines = checks.flatMap((check) =>
    summariesOf(check).flatMap((summary) =>
      wrapText(
        `  ${isMeasurement(check) ? chalk.dim('·') : VERDICT_SYMBOLS[check.verdict]} ${check.checker.padEnd(width)}  ${printable(elidedSummary(inOwnTerms(summary, origins)))}`,
        room.columns,
        ' '.repeat(width + 6),
      ),
    ),
  );
  if (verdict !== 'invalid') return lines;
  const stillHolds = violationDetailsOf(checks, 'linearizable')?.stillHolds;
  if (stillHolds !== undefined)
    lines.push(
      ...wrapText(`  ${chalk.dim('·')} ${printable(inOwnTerms(stillHolds, origins))}`, room.columns, '    '),
    );
  const story = explanation === undefined ? [] : sentencesBesideProof(explanation, checks);
  const isWhole = story.length === explanation?.sentences.length;
  if (isWhole) lines.push('', ...explanationLines(explanation, room, origins));
  const recovery = violationDetailsOf(checks, 'recovery');
  if (recovery?.stuck != null) lines.push('', ...stuckSystemLines(recovery));
  const proof = proofLines(checks, explanation, room, origins);
  if (proof.length > 0) lines.push('', ...proof);
  if (!isWhole && story.length > 0)
    lines.push('', ...explanationLines({ pattern: 'what happened', sentences: story }, room, origins));
  return lines;
}

/** The anomalies of a crash or stall each have their own cause, which the check's summary has no room for. */
function summariesOf({ checker, summary, anomalies }: CheckResult): readonly string[] {
  const hasCauses = anomalies !== undefined && traitsOfCheck(checker).reports !== undefined;
  if (!hasCauses || (anomalies.length === 1 && summary.startsWith(anomalies[0]!.summary))) return [summary];
  return anomalies.slice(0, MAX_CAUSES).map((anomaly) => anomaly.summary);
}

/** Returns the operations that prove a violation, or no lines if no check has a counterexample. */
export function proofLines(
  checks: readonly CheckResult[],
  explanation?: Explanation,
  room = UNLIMITED_SIZE,
  origins?: Origins,
): readonly string[] {
  const transactions = checks.find(
    ({ checker, verdict }) => checker === 'transactions' && verdict === 'invalid',
  );
  const lines = transactions === undefined ? [] : transactionLines(transactions, room, origins).slice(1);
  const failed = violationDetailsOf(checks, 'linearizable');
  if (failed === undefined) return lines;
  const { keys, model } = failed;
  if (keys[0] === undefined) return lines;
  return [
    ...lines,
    ...(lines.length > 0 ? [''] : []),
    ...counterexampleLines(keys[0], model, explanation, room, origins),
  ];
}

/** Formats an explanation. Wraps and escapes the sentences, because they can be long and can contain client data. */
function explanationLines(
  { pattern, sentences, figure }: Explanation,
  { columns }: TerminalSize,
  origins?: Origins,
): readonly string[] {
  return [
    chalk.bold(printable(pattern)),
    ...sentences.flatMap((sentence) =>
      wrapText(`  ${printable(inOwnTerms(sentence, origins))}`, Math.min(columns, WIDTH), '    '),
    ),
    ...figureLines(
      figure?.map((line) => inOwnTerms(line, origins)),
      columns,
    ),
  ];
}

function figureLines(figure: Explanation['figure'], columns: number): readonly string[] {
  if (figure === undefined) return [];
  const lines = figure.flatMap((line) => foldRow(line && `  ${printable(line)}`, columns));
  return ['', ...lines.map((line) => line.replace(/(?<=^ {2})✗/, VERDICT_SYMBOLS.invalid))];
}

/** Each race has a cause of its own, so the table of its outcome is shown too. */
function furtherFigureLines(
  run: RunVerdict,
  signature: string | undefined,
  room: TerminalSize,
): readonly string[] {
  const shown = laterFindingToShow(run, signature) ?? run.findings?.[0];
  return (signature === undefined ? (run.findings ?? []) : []).flatMap((finding) => {
    const figure = finding.explanation?.figure;
    if (finding === shown || finding.known || figure === undefined) return [];
    return tableLines(
      finding.summary,
      figure.includes('') ? figure.slice(0, figure.indexOf('')) : figure,
      room,
    );
  });
}

export function tableLines(
  summary: string,
  table: readonly string[],
  { columns } = terminalSizeOf(),
): readonly string[] {
  return [
    '',
    ...wrapText(`  ${VERDICT_SYMBOLS.invalid} ${printable(summary)}`, columns, '    '),
    ...figureLines(table, columns),
  ];
}

function raceScriptLines(run: RunVerdict, folder: string, signature: string | undefined): readonly string[] {
  const { proofs = [] } = violationDetailsOf(checksToShow(run, signature), 'races') ?? {};
  return proofs
    .map((proof) => join(folder, raceScriptName(proof)))
    .filter((file) => existsSync(file))
    .map((file, at) => `${at === 0 ? 'with curl:   ' : '             '}  sh ${shownPath(file)}`);
}
