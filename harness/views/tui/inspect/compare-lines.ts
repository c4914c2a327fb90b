/** Renders the comparison of two runs in two columns. */
import { findHost } from '../../../hosts/registry.ts';
import { formatWithCommas } from '../../../../platform/text/text.ts';
import type { RunVerdict } from '../../../store/verdict.ts';
import { sideBySide, cell, line, numberCell, span, wrapText, type Line } from '../spans.ts';
import { isSameFault, type Comparison, type FieldDifference, type HistoryDivergence } from './compare.ts';
import { momentText } from './op-lines.ts';
import type { FaultWindow } from './windows.ts';
import { expectationSpan, verdictSpan } from './words.ts';

/** The maximum number of faults to list. */
const MAX_FAULTS = 30;

export function comparisonLines(comparison: Comparison, width: number): readonly Line[] {
  const { runs, verdicts, plan, environment } = comparison;
  const sides = (one: readonly Line[], other: readonly Line[]): readonly Line[] => {
    const half = Math.max(10, (width - 3) >> 1);
    return sideBySide([
      { lines: one, width: half },
      {
        lines: Array.from({ length: Math.max(one.length, other.length) }, () => [span(' │ ', 'dim')]),
        width: 3,
      },
      { lines: other, width: half },
    ]);
  };
  const half = Math.max(10, (width - 3) >> 1);
  return [
    ...sides(wrapText(runs.one, half, 'title'), wrapText(runs.other, half, 'title')),
    ...sides(verdictLine(verdicts.one), verdictLine(verdicts.other)),
    [],
    ...divergenceLines(comparison, width),
    [],
    ...sectionLines(
      'plan',
      plan === undefined ? undefined : differenceLines(plan, width),
      'the plans are the same',
    ),
    ...sectionLines('environment', differenceLines(environment, width), 'the same version and machine'),
    ...faultLines(comparison, width),
    ...metricLines(comparison, width),
    line('explanation', 'bold'),
    ...sides(explanationLines(verdicts.one, half), explanationLines(verdicts.other, half)),
  ];
}

function verdictLine(verdict: RunVerdict | undefined): readonly Line[] {
  if (verdict === undefined) return [line('? no verdict', 'unsure')];
  return [
    [
      verdictSpan(verdict.verdict),
      span(', '),
      expectationSpan(verdict),
      span(` · ${verdict.host}, seed ${verdict.seed}`, 'dim'),
    ],
  ];
}

function sectionLines(
  title: string,
  lines: readonly Line[] | undefined,
  identicalText: string,
): readonly Line[] {
  if (lines === undefined)
    return [[span(title, 'bold'), span('  cannot be compared: missing or unreadable', 'unsure')], []];
  if (lines.length === 0) return [[span(title, 'bold'), span(`  ${identicalText}`, 'dim')], []];
  return [line(title, 'bold'), ...lines, []];
}

function differenceLines(differences: readonly FieldDifference[], width: number): readonly Line[] {
  const name = Math.min(32, Math.max(0, ...differences.map((one) => one.name.length)));
  const room = Math.max(8, (width - name - 6) >> 1);
  return differences.map((one): Line => [
    span('  '),
    cell(one.name, name),
    span('  '),
    cell(one.one ?? '–', room, one.one === undefined ? 'dim' : 'plain'),
    span('  '),
    span(one.other ?? '–', one.other === undefined ? 'dim' : 'bold'),
  ]);
}

function divergenceLines({ histories, verdicts }: Comparison, width: number): readonly Line[] {
  const title = span('histories  ', 'bold');
  switch (histories.kind) {
    case 'identical':
      return [[title, span('identical, byte for byte', 'good')]];
    case 'unknown':
      return [[title, span('cannot be compared: ', 'unsure'), span(histories.problem)]];
    case 'parts':
      return [
        [title, span(`the first op that differs is ${histories.index}`, 'bad')],
        ...(shareDeterministicHost(verdicts) || histories.index > 0
          ? []
          : [line('  Timestamps always differ between runs on real processes.', 'dim')]),
        ...divergingRowLines(histories, width),
      ];
  }
}

/** Returns whether both runs are on a deterministic host, and so are identical for the same plan, seed and version. */
function shareDeterministicHost({ one, other }: Comparison['verdicts']): boolean {
  return one?.host === other?.host && findHost(one?.host)?.isDeterministic === true;
}

function divergingRowLines(
  { before, one, other }: Extract<HistoryDivergence, { kind: 'parts' }>,
  width: number,
): readonly Line[] {
  const room = Math.max(10, width - 12);
  const cut = (text: string): string => (text.length > room * 4 ? `${text.slice(0, room * 4)}…` : text);
  const row = (name: string, text: string | undefined): readonly Line[] =>
    wrapText(text === undefined ? 'the history has ended' : cut(text), room).map((part, at): Line => [
      span(`  ${(at === 0 ? name : '').padEnd(10)}`, 'dim'),
      ...part,
    ]);
  return [
    ...before.slice(-2).map((text): Line => [span('  both      ', 'dim'), span(text.slice(0, room), 'dim')]),
    ...row('first run', one),
    ...row('second', other),
  ];
}

function faultLines({ faults }: Comparison, width: number): readonly Line[] {
  const half = Math.max(10, (width - 5) >> 1);
  const different = faults.filter((pair) => !isSameFault(pair)).length;
  const title = span('faults  ', 'bold');
  if (faults.length === 0) return [[title, span('neither run had any', 'dim')], []];
  if (different === 0) return [[title, span(`the same ${faults.length}, at the same times`, 'dim')], []];
  return [
    [title, span(`${different} of ${faults.length} are different`)],
    ...faults
      .slice(0, MAX_FAULTS)
      .map((pair): Line => [
        span(isSameFault(pair) ? '  ' : '≠ ', 'bad'),
        cell(windowText(pair.one), half),
        span(' │ ', 'dim'),
        span(windowText(pair.other)),
      ]),
    ...(faults.length > MAX_FAULTS ? [line(`  … and ${faults.length - MAX_FAULTS} more`, 'dim')] : []),
    [],
  ];
}

function windowText(window: FaultWindow | undefined): string {
  if (window === undefined) return '–';
  const { name, about, from, until, wasOn } = window;
  const end = until === Infinity ? 'the end' : momentText(until);
  return `${name}${wasOn ? '' : ' (never on)'} ${momentText(from)} – ${end} ${about}`;
}

function metricLines({ measures }: Comparison, width: number): readonly Line[] {
  const name = Math.max(10, ...measures.map((one) => Math.min(24, one.name.length)));
  const room = Math.max(8, Math.min(16, (width - name - 4) >> 1));
  const text = (n: number | undefined): string =>
    n === undefined ? '–' : Number.isInteger(n) ? formatWithCommas(n) : n.toFixed(3);
  return [
    line('measured', 'bold'),
    ...measures.map(({ name: label, one, other }): Line => {
      const isSame = one === other;
      return [
        span(isSame ? '  ' : '≠ ', 'bad'),
        cell(label, name),
        numberCell(text(one), room),
        numberCell(text(other), room, isSame ? 'plain' : 'bold'),
        span(
          one === undefined || other === undefined || isSame || one === 0
            ? ''
            : `  × ${(other / one).toFixed(2)}`,
          'dim',
        ),
      ];
    }),
    [],
  ];
}

function explanationLines(verdict: RunVerdict | undefined, width: number): readonly Line[] {
  const explanation = verdict?.explanation;
  if (explanation == null) return [line('none', 'dim')];
  return [
    ...wrapText(explanation.pattern, width, 'bad'),
    ...explanation.sentences.flatMap((sentence) => wrapText(sentence, width)),
  ];
}
