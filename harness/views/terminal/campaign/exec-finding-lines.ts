/** The findings of `faultline exec`, as text: each cause once, with the failures that it leads to. */
import chalk from 'chalk';
import { existsSync } from 'node:fs';
import { elideMiddle, elidedSummary, plural } from '../../../../platform/text/text.ts';
import type { FailureGroup } from '../../../campaign/report/failures.ts';
import { runName } from '../../../campaign/tests/examine-command.ts';
import { groupByKind, type SharedCause } from '../../../campaign/tests/shared-causes.ts';
import { findingText, seedsOf } from '../../../campaign/tests/test-findings.ts';
import { quotedSignature } from '../../../judge/findings/finding.ts';
import { excerptOf } from '../../../run/command/excerpt.ts';
import type { CommandDetails } from '../../../run/command/subject.ts';
import { seedList } from './test-lines.ts';

const MAX_LISTED = 10;
const SHOWN_LINES = 15;

/** `explain` returns what the reruns of a run have shown. */
export function causeListLines<Run extends CommandDetails>(
  causes: readonly SharedCause<Run>[],
  explain: (run: Run, explanation: SharedCause['explanation']) => readonly string[],
): readonly string[] {
  const kinds = groupByKind(causes);
  const lines = kinds.slice(0, MAX_LISTED).flatMap((alike) => {
    const { findings, run, explanation } = alike[0]!;
    return [
      '',
      ...(alike.length === 1 ? causeHeadLines(alike[0]!) : kindHeadLines(alike)),
      `${runName(run)}: ${run.reason}`,
      ...(existsSync(run.output!) ? excerptOf(run.output!, findings[0], SHOWN_LINES) : []).map(
        (line) => `  ${chalk.dim('│')} ${elideMiddle(line.replaceAll('\t', '    '))}`,
      ),
      ...explain(run, explanation),
    ];
  });
  return [...lines, ...omissionLines(kinds.length)];
}

function causeHeadLines({ name, findings }: SharedCause): readonly string[] {
  return name === undefined || findings.length === 1
    ? findingLines(findings, true)
    : [
        `${chalk.red('✗')} ${findings.length} failures have one cause, ${name}:`,
        ...findingLines(findings, true, '  -'),
      ];
}

function kindHeadLines(alike: readonly SharedCause[]): readonly string[] {
  const isTiming = alike[0]!.explanation.cause !== undefined;
  const entries = alike.flatMap(({ name, findings, explanation }) =>
    findings.map((finding) => [
      ...findingLines([finding], true, '  -'),
      ...(isTiming && explanation.cause === undefined ? ['    cause: not proven'] : []),
      ...(name === undefined ? [] : [`    cause: ${name}`]),
    ]),
  );
  const kind = !isTiming
    ? 'have the same message, and no known cause'
    : `come from timeouts or sleeps that are too short${alike.every(({ explanation }) => explanation.cause) ? '' : ', or have the message of one that does'}`;
  return [
    `${chalk.red('✗')} ${entries.length} failures ${kind}:`,
    ...entries.slice(0, MAX_LISTED).flat(),
    ...omissionLines(entries.length),
    'The first of them:',
  ];
}

export function findingLines(
  findings: readonly FailureGroup[],
  listsSeeds: boolean,
  mark = chalk.red('✗'),
): readonly string[] {
  const lines = findings.slice(0, MAX_LISTED).flatMap((finding) => {
    const seeds = seedsOf(finding);
    // The message of a crash or a deadlock does not name its test.
    const tests =
      finding.checker === 'test'
        ? []
        : [...new Set(finding.failures.flatMap(({ selection }) => selection?.only ?? []))];
    return [
      `${mark} ${elidedSummary(findingText(finding))}`,
      ...(tests.length > 0 ? [`    in ${elideMiddle(tests.join(', '))}`] : []),
      ...(listsSeeds ? [`    ${plural(seeds.length, 'seed')}: ${seedList(seeds)}`] : []),
      `    signature: ${quotedSignature(finding)}`,
    ];
  });
  return [...lines, ...omissionLines(findings.length)];
}

const omissionLines = (count: number): readonly string[] =>
  count > MAX_LISTED ? [`and ${plural(count - MAX_LISTED, 'more finding')}; --json lists all`] : [];
