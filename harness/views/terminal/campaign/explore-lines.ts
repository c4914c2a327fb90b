/** Formats the report of an exploration for the terminal. */
import chalk from 'chalk';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import {
  hasVerdict,
  milderCaseOf,
  USER_CODE_CHECKER,
  type FailureGroup,
} from '../../../campaign/report/failures.ts';
import { campaignResult } from '../../../campaign/report/campaign-result.ts';
import { RELATION_EVIDENCE } from '../../../campaign/report/related-findings.ts';
import { quotedSignature, signatureOf } from '../../../judge/findings/finding.ts';
import { findHost, isSimulator } from '../../../hosts/registry.ts';
import { formatCaveats } from '../caveat-lines.ts';
import { formatCodeCoverage } from '../code-lines.ts';
import { earlierLines, pageLine } from './earlier-lines.ts';
import { unreachedCoverageLines, formatMarkSearchResults, untestedLines } from '../unreached.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import {
  formatWithCommas,
  elideMiddle,
  elidedSummary,
  formatMilliseconds,
  plural,
} from '../../../../platform/text/text.ts';
import { tableLines } from '../../../../platform/text/table.ts';
import type { VerboseOptions } from '../verbose.ts';
import { knownNotes } from '../known-lines.ts';
import { unmetLines } from './test-lines.ts';
import { outageLines, worthLines } from './worth-lines.ts';
import { needsCopyLine } from '../shrink-report.ts';
import { totalsLines } from '../operation-totals.ts';

/** Limits on what is printed. `report.json` has the full lists. */
const MAX_SEEDS = 10;
const MAX_GROUPS = 20;
const MAX_REASONS = 5;
/** The maximum length of a printed reason. Long enough to keep the advice at the reason's end. */
const REASON_LENGTH = 900;

/** `verbose` adds throughput, the coverage tables and more seeds for each kind of failure. */
export function explorationLines(
  report: CampaignReport,
  folder: string | undefined,
  { verbose = false }: VerboseOptions,
): readonly string[] {
  const { failures, tally } = report;
  if (tally.seeds === 0) return [resultHeadline(report), chalk.yellow('no seed ran, so nothing was tested')];
  const hasMarks = report.marks.length > 0;
  const groups = failures.slice(0, MAX_GROUPS);
  return [
    resultHeadline(report),
    ...costLines(report),
    ...(verbose ? [speedText(report), ...mutatorLines(report)] : []),
    ...resultLines(report),
    ...unknownVerdictLines(report),
    ...knownFindingLines(report),
    ...knownNotes((report.known ?? []).map((group) => ({ ...group, signature: signatureOf(group) }))),
    ...earlierLines(report),
    ...(verbose ? [] : unmetLines(report)),
    ...(verbose && hasMarks ? ['', ...formatMarkCoverage(report)] : []),
    ...(verbose ? unreachedCoverageLines(report) : []),
    ...(!verbose && hasMarks && failures.length === 0 ? [coverageLine(report)] : []),
    ...(verbose || failures.length === 0
      ? [...paceLines(report), ...worthLines(report), ...outageLines(report), ...untestedLines(report)]
      : failures.some(({ checker }) => checker === 'availability')
        ? outageLines(report)
        : []),
    ...(report.code && (verbose || failures.length === 0)
      ? formatCodeCoverage(report.code, verbose, isSimulator(report.host))
      : []),
    ...(report.reach === undefined ? [] : ['', ...formatMarkSearchResults(report.reach)]),
    ...groups.flatMap((group) => [
      ...(verbose ? ['', ...formatFailureGroup(group, MAX_SEEDS)] : formatFailureGroup(group, 1)),
      ...relationLines(group, groups),
    ]),
    ...report.recorded.filter(({ needsCopy }) => needsCopy).map(({ seed }) => needsCopyLine(`seed ${seed}`)),
    ...(failures.length > MAX_GROUPS
      ? [
          '',
          chalk.dim(`… and ${plural(failures.length - MAX_GROUPS, 'more kind')} of failure, in report.json`),
        ]
      : []),
    ...(verbose && failures.length > 0 ? ['', ...repeatHintLines(report)] : []),
    ...(folder === undefined ? [] : [pageLine(folder)]),
  ];
}

const SLOW_SIMULATION_ADVICE =
  'A simulation that slow usually has a loop that lacks an `await`, or that retries without a pause.';

/** Says why the campaign does not pass, unless its findings do, and what it did not test. */
export function resultLines(report: CampaignReport): readonly string[] {
  const { status, reason } = campaignResult(report);
  const advice = reason?.endsWith('may be') === true ? ' (explore.maxUnknown)' : '';
  const verdict =
    status === 'unknown' ? `${chalk.yellow.bold('UNKNOWN')}: ${reason}${advice}` : chalk.red(reason);
  return [
    ...(reason === undefined || report.interrupted ? [] : [verdict]),
    ...(report.tally.hung > 0 &&
    isSimulator(report.host) &&
    report.failures.some(({ checker }) => checker === USER_CODE_CHECKER)
      ? [SLOW_SIMULATION_ADVICE]
      : []),
    // `unknownVerdictLines` lists the unknown seeds in full.
    ...formatCaveats(
      report.caveats.filter(({ cause }) => cause !== 'unknown'),
      '',
    ),
    ...(report.failures.length === 0 ? totalsLines(report.tally.operations, Infinity, '') : []),
  ];
}

function mutatorLines({ mutators }: CampaignReport): readonly string[] {
  const shares = mutators?.map(({ name, seeds }) => `${printableLine(name)} ${formatWithCommas(seeds)}`);
  return shares === undefined ? [] : [chalk.dim(`seeds by mutator: ${shares.join(', ')}`)];
}

function costLines({ cost }: CampaignReport): readonly string[] {
  if (cost === undefined) return [];
  const { faults, shares, faultsPerCpuMinute: rate } = cost;
  const phases = Object.entries(shares).map(([phase, share]) => `${phase} ${Math.round(100 * share)}%`);
  const perMinute =
    rate === undefined ? '' : `, ${formatWithCommas(rate < 10 ? rate : Math.round(rate))} per CPU minute`;
  return [chalk.dim(`time: ${phases.join(', ')} · ${plural(faults, 'fault')} took effect${perMinute}`)];
}

function paceLines({ pace }: CampaignReport): readonly string[] {
  if (pace === undefined) return [];
  const { election, recovery, scale, times } = pace;
  const parts = [
    election !== undefined && `elects in ${formatMilliseconds(election)}`,
    recovery !== undefined &&
      (recovery === 0 ? 'recovers at once' : `recovers in ${formatMilliseconds(recovery)}`),
    scale !== 1 && `faults scaled by ${scale}`,
    times !== undefined && `seeds of ${times.map((time) => formatMilliseconds(time)).join(' or ')}`,
  ];
  return [chalk.dim(`pace: ${parts.filter(Boolean).join(' · ')}`)];
}

function coverageLine({ marks }: CampaignReport): string {
  const reached = marks.filter(({ seeds }) => seeds > 0).length;
  return chalk.dim(`${reached} of ${plural(marks.length, 'mark')} reached; --verbose prints the coverage`);
}

function resultHeadline({ tally, expect, interrupted }: CampaignReport): string {
  const { seeds, valid, invalid, unknown, crashed, hung, known = 0, skipped = 0 } = tally;
  const found = invalid > 0 ? (expect === 'invalid' ? chalk.green : chalk.red) : (text: string) => text;
  const parts = [
    chalk.bold(plural(seeds, 'seed')),
    found(plural(invalid, 'violation')),
    ...(known > 0 ? [`${formatWithCommas(known)} known`] : []),
    `${formatWithCommas(valid)} valid`,
    ...(unknown > 0 ? [chalk.yellow(`${formatWithCommas(unknown)} unknown`)] : []),
    ...(skipped > 0 ? [`${formatWithCommas(skipped)} abandoned`] : []),
    ...(crashed > 0 ? [chalk.red(`${formatWithCommas(crashed)} crashed`)] : []),
    ...(hung > 0 ? [chalk.red(`${formatWithCommas(hung)} hung`)] : []),
    ...(interrupted ? [chalk.yellow('interrupted')] : []),
  ];
  return parts.join(', ');
}

function speedText({
  host,
  tally,
  elapsed,
  seedsPerSecond,
  virtualPerWall,
  jobs,
  peakMemory,
}: CampaignReport): string {
  return chalk.dim(
    `${isSimulator(host) ? 'simulated' : 'ran'} ${formatMilliseconds(tally.virtual)} and ${plural(tally.ops, 'operation')} in ${formatMilliseconds(elapsed)} on ${plural(jobs, 'thread')}: ${seedsPerSecond.toFixed(1)} seeds/s, ${formatWithCommas(Math.round(virtualPerWall))}× real time, ${(peakMemory / 2 ** 20).toFixed(0)} MiB`,
  );
}

function unknownVerdictLines({ unknowns }: CampaignReport): readonly string[] {
  const shownReasons = unknowns.slice(0, MAX_REASONS);
  const rest = unknowns.slice(MAX_REASONS).reduce((sum, group) => sum + group.count, 0);
  return [
    ...shownReasons.map(({ count: seeds, summary, failures }) =>
      chalk.yellow(
        `? ${plural(seeds, 'seed')} unknown: ${printableLine(elideMiddle(summary, REASON_LENGTH))} (e.g. ${printableLine(failures[0]?.folder ?? `seed ${failures[0]?.seed}`)})`,
      ),
    ),
    ...(rest > 0
      ? [chalk.yellow(`? ${plural(rest, 'seed')} unknown for other reasons, in report.json`)]
      : []),
  ];
}

function knownFindingLines({ known = [] }: CampaignReport): readonly string[] {
  return known
    .slice(0, MAX_GROUPS)
    .map((group) =>
      chalk.dim(
        `· known (${plural(group.count, 'seed')}): ${printableLine(elideMiddle(signatureOf(group)))}`,
      ),
    );
}

function formatMarkCoverage({ marks, tally }: CampaignReport): readonly string[] {
  const unreachedMarks = marks.filter(({ seeds }) => seeds === 0);
  const reached = marks.filter(({ seeds }) => seeds > 0);
  const [heading, ...lines] = tableLines(
    [
      ['mark', 'seeds', 'times', `of ${plural(tally.seeds, 'seed')}`],
      ...reached.map(({ mark, seeds, hits, about }) => [
        printableLine(mark),
        formatWithCommas(seeds),
        formatWithCommas(hits),
        chalk.dim(elideMiddle(printableLine(about ?? 'not declared'))),
      ]),
      ...unreachedMarks.map(({ mark, about }) => [
        chalk.yellow(printableLine(mark)),
        chalk.yellow('never'),
        '',
        chalk.dim(printableLine(about ?? '')),
      ]),
    ],
    { isRight: (column) => column === 1 || column === 2 },
  );
  return [chalk.dim(heading), ...lines];
}

function formatFailureGroup(group: FailureGroup, maxSeeds: number): readonly string[] {
  const { checker, summary, count: seeds, failures } = group;
  const labels = failures.map((failure) => milderCaseOf(failure)?.label);
  const shownFailures = failures
    .map((failure, place) => ({ ...failure, label: labels[place] }))
    .filter(({ label }, place) => place < maxSeeds || labels.indexOf(label) === place);
  const omittedCount = seeds - shownFailures.length;
  return [
    `${chalk.red('✗')} ${chalk.bold(printableLine(checker))}  ${printableLine(elidedSummary(summary))}  ${chalk.dim(`(${plural(seeds, 'seed')})`)}`,
    ...(hasVerdict(checker) ? [chalk.dim(`    signature: ${printableLine(quotedSignature(group))}`)] : []),
    ...(group.excerpt ?? []).map((line) => `    ${printableLine(line)}`),
    ...shownFailures.map(
      ({ seed, plan, variants, label }) =>
        `    seed ${seed}${variants === undefined ? '' : ` (${variants.join(' ')})`}${label === undefined ? '' : `, ${label}`}${plan === undefined ? '' : `:  faultline run ${printableLine(shellWord(plan))}`}`,
    ),
    ...(failures[0]?.scenarios
      ? [
          chalk.dim(
            `    scenarios of seed ${failures[0].seed}: ${printableLine(failures[0].scenarios.join(', '))}`,
          ),
        ]
      : []),
    ...(omittedCount > 0
      ? [chalk.dim(`    … and ${plural(omittedCount, 'more seed')}, in report.json`)]
      : []),
  ];
}

function relationLines(
  { mayShareCauseWith }: FailureGroup,
  groups: readonly FailureGroup[],
): readonly string[] {
  const other = groups.find((group) => signatureOf(group) === mayShareCauseWith?.signature);
  if (other === undefined) return [];
  const evidence = RELATION_EVIDENCE[mayShareCauseWith!.reason];
  return [chalk.dim(`    may share a cause with ${printableLine(quotedSignature(other))}: ${evidence}`)];
}

function repeatHintLines({ file, host, steered }: CampaignReport): readonly string[] {
  if (findHost(host)?.isDeterministic !== true)
    return [chalk.dim('a saved plan repeats operations and faults, not the timing of real processes')];
  const singleSeedCommand = `faultline explore ${printableLine(shellWord(file))} --no-steer --seeds 1 --seed SEED`;
  return steered
    ? [
        chalk.dim(
          'each saved plan reproduces its seed exactly. The seed number alone does so only with --no-steer,',
        ),
        chalk.dim('because steering derives many seeds from earlier ones.'),
      ]
    : [chalk.dim(`each saved plan reproduces its seed exactly, and so does ${singleSeedCommand}`)];
}
