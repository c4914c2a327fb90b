/** Renders the summary of a run: verdict, explanation, statistics, reproduction commands and environment. */
import { detailsOf } from '../../../../checkers/details.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { isMeasurement } from '../../report/measurement.ts';
import { truncatedHistoryWarning } from '../../report/shorter.ts';
import { makeCommandsRunnable } from '../../../../platform/text/own-name.ts';
import { formatWithCommas, formatMilliseconds, plural } from '../../../../platform/text/text.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import { cell, line, numberCell, span, wrapText, type Line } from '../spans.ts';
import { outageLines } from '../../terminal/measures.ts';
import type { CheckFindings } from './judging.ts';
import type { Run } from './run.ts';
import { expectationSpan, verdictSpan } from './words.ts';
import { experimentOfChecks } from '../../../plan/experiment-kind.ts';
import { figureLines, scenarioLines } from '../race-lines.ts';
import { worstFirst } from '../../report/scenarios.ts';

/** Renders the summary. `hint` is shown for a history that has no verdict. */
export function summaryLines(run: Run, width: number, hint?: string): readonly Line[] {
  const { verdict } = run;
  if (verdict === undefined)
    return [
      ...uncheckedHistoryLines(run, width),
      ...findingLines(run, width, hint),
      ...commandLines(run, width),
    ];
  return [
    [
      verdictSpan(verdict.verdict, verdict.verdict.toUpperCase()),
      span(', '),
      expectationSpan(verdict),
      span(
        ` · ${plural(verdict.ops, experimentOfChecks(verdict.checks).noun)}${verdict.interrupted ? ' · interrupted' : ''}`,
      ),
    ],
    [span(`plan ${verdict.plan} · seed ${verdict.seed} · host ${verdict.host} · ${verdict.started}`, 'dim')],
    ...truncatedHistoryLines(run, verdict, width),
    [],
    ...resultLines(verdict, width),
    ...statsLines(verdict, width),
    ...commandLines(run, width),
    [],
    ...wrapText(
      Object.entries(verdict.environment)
        .map(([name, value]) => `${name} ${value}`)
        .join(' · '),
      width,
      'dim',
    ),
  ];
}

/** Warns if the history has fewer operations than the verdict. Needs the whole history to be loaded. */
function truncatedHistoryLines({ history }: Run, verdict: RunVerdict, width: number): readonly Line[] {
  const shorter = history.isComplete ? truncatedHistoryWarning(verdict, history.counts.invoke) : undefined;
  return shorter === undefined ? [] : wrapText(shorter, width, 'bad');
}

function uncheckedHistoryLines(run: Run, width: number): readonly Line[] {
  const { counts, length, format, isComplete, problem } = run.history;
  return [
    ...(run.findings === undefined ? wrapText(run.problem ?? 'no verdict', width, 'unsure') : []),
    ...(problem === undefined ? [] : wrapText(problem, width, 'bad')),
    [],
    line(
      `${formatWithCommas(length)} entries in ${format}${isComplete ? '' : ' so far'}: ${formatWithCommas(counts.invoke)} operations invoked, ${formatWithCommas(counts.ok)} ok, ${formatWithCommas(counts.fail)} fail, ${formatWithCommas(counts.info)} info`,
    ),
    [],
  ];
}

/** Renders the result of checking the history from within the inspector. */
function findingLines({ findings }: Run, width: number, hint: string | undefined): readonly Line[] {
  if (findings === undefined) return hint === undefined ? [] : [line(hint), []];
  return [
    [verdictSpan(findings.verdict, findings.verdict.toUpperCase()), span(' · judged here', 'dim')],
    [],
    ...resultLines(findings, width),
    ...statsLines(findings, width),
  ];
}

/** Renders the checks that found a violation, its explanation, and then the other checks. */
function resultLines(findings: CheckFindings, width: number): readonly Line[] {
  const block = (...verdicts: RunVerdict['verdict'][]): readonly Line[] => {
    const checks = verdicts.flatMap((verdict) =>
      findings.checks.filter((check) => check.verdict === verdict),
    );
    return checks.length === 0 ? [] : [...checks.flatMap((check) => checkLines(check, width)), []];
  };
  return [...block('invalid'), ...explanationLines(findings, width), ...block('unknown'), ...block('valid')];
}

const CHECKER_WIDTH = 14;

function checkLines(
  { checker, verdict, summary }: RunVerdict['checks'][number],
  width: number,
): readonly Line[] {
  const mark = isMeasurement({ checker, verdict }) ? span('· ', 'dim') : verdictSpan(verdict, '');
  return wrapText(summary, Math.max(10, width - CHECKER_WIDTH - 4)).map((part, row): Line => {
    const head = row === 0 ? [mark, cell(checker, CHECKER_WIDTH)] : [span(' '.repeat(CHECKER_WIDTH + 2))];
    return [...head, span('  '), ...part];
  });
}

function explanationLines({ explanation }: CheckFindings, width: number): readonly Line[] {
  if (explanation === null) return [];
  return [
    line(explanation.pattern, 'bad'),
    ...explanation.sentences.flatMap((sentence) =>
      wrapText(sentence, Math.max(10, width - 4)).map((part, row): Line => [
        span(row === 0 ? '  ' : '    '),
        ...part,
      ]),
    ),
    ...figureLines(explanation.figure ? ['', ...explanation.figure] : [], width),
    [],
  ];
}

function statsLines({ checks }: CheckFindings, width: number): readonly Line[] {
  const { scenarios } = detailsOf(checks, 'races') ?? {};
  if (scenarios !== undefined) return [...scenarioLines(worstFirst(scenarios), width), []];

  const stats = detailsOf(checks, 'stats');
  if (stats === undefined) return [];
  const rows = [...Object.entries(stats.functions), ['all', stats.total] as const];
  const columnWidth = Math.max(10, ...rows.map(([f]) => Math.min(20, f.length)));
  const head = ['ok', 'fail', 'unknown', 'p50', 'p99', 'max'];
  return [
    [cell('operations', columnWidth, 'dim'), ...head.map((name) => numberCell(name, 10, 'dim'))],
    ...rows.map(([f, { ok, fail, info, open, latency }]): Line => [
      cell(f, columnWidth),
      ...[ok, fail, info + open].map((n) => numberCell(formatWithCommas(n), 10)),
      ...(latency === null
        ? []
        : [latency.p50, latency.p99, latency.max].map((ms) => numberCell(formatMilliseconds(ms), 10))),
    ]),
    ...outageLines(checks as readonly CheckResult[]).flatMap((text) => wrapText(text, width)),
    [],
  ];
}

/** Renders the commands that reproduce the run, without wrapping, so that they can be copied. */
function commandLines({ reproduceCommands }: Run, width: number): readonly Line[] {
  return [
    line('to run again (y copies the first):', 'dim'),
    ...reproduceCommands.map((command): Line => [
      span(width > 4 ? '  ' : ''),
      span(makeCommandsRunnable(command), 'bold'),
    ]),
  ];
}
