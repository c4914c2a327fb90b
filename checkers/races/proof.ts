/** The proof of a race: each outcome that no order gives, worst first, beside its nearest order. */
import { plural } from '../../history/wording.ts';
import { groupBy } from './collections.ts';
import { surplusAttemptOf } from './copies.ts';
import {
  ABSENT,
  describeShortfall,
  differencesOf,
  withoutReadCounts,
  type Difference,
} from './differences.ts';
import { differingStepsOf, type JudgedTrial } from './judged-trial.ts';
import { fits, type Outcomes } from './outcomes.ts';
import { hasOverlap, type ScenarioResult } from './scenario.ts';
import {
  hasSucceeded,
  hasTwoUsers,
  kindOf,
  labelOf,
  lagOf,
  raceErrorOf,
  statusOf,
  type Exchange,
  type Scenario,
  type ScenarioKind,
  type Step,
  type Timing,
  type Trial,
} from './trials.ts';

const MAX_DIFFERENCES = 3;
export const MAX_OUTCOMES = 6;

/** An `offset` is the one that was observed, which timers can make differ from the planned one. */
export type ProofTiming =
  | Exclude<Timing, { kind: 'inside' | 'warm-up' }>
  | { readonly kind: 'inside'; readonly offset: number };

/** A racer or a later step. `actual` and `expected` are its statuses. */
export type ProofRow = {
  readonly label: 'A' | 'B' | '';
  readonly step: number;
  readonly do: string;
  /** The index of its invocation. */
  readonly index: number | null;
  readonly actual: string;
  readonly expected: string;
  readonly differs: boolean;
  readonly differences: readonly Difference[];
  /** The number of further paths that differ. */
  readonly more: number;
};

export type RaceOutcome = {
  /** The number of trials that had it, or null if they were not counted. */
  readonly count: number | null;
  /** The fresh name of the trial that is shown. */
  readonly trial: string;
  readonly timing: ProofTiming;
  /** The nearest order. */
  readonly order: readonly number[];
  readonly rows: readonly ProofRow[];
  /** Set if `refused` with this status would forgive it: that racer had an unusual reply and no effect, or a burst had too many attempts. */
  readonly refusal?: { readonly racer: number; readonly status: number };
};

/** Shows the first of its `outcomes`. */
export type Finding = Omit<RaceOutcome, 'count'> & {
  /** The finding's signature. For two users, it names the request. */
  readonly scenario: string;
  readonly kind?: ScenarioKind;
  readonly fault: string | null;
  /** The steps that the rows refer to. */
  readonly steps?: readonly Step[];
  readonly outcomes: readonly RaceOutcome[];
  /** In how many of how many trials no order gave the outcome, and the number of references. */
  readonly hits: number;
  readonly trials: number;
  readonly references: number;
  /** From the start of the first racer to the end of the last, in ns. */
  readonly from: number;
  readonly until: number;
  /** The wait after the race, in ms. */
  readonly pause: number;
  /** For how long the difference was read again, in ms. */
  readonly lasted: number;
  readonly hasDamaged: boolean;
  /** The scenario whose trial came just before the first failure, if that may have done the damage instead. */
  readonly suspect?: string;
  /** For two users: whether one has got the other's data, another body than in turn, or only an unusual status. */
  readonly harm?: 'leak' | 'lack' | 'status';
  /** Set if nothing differs but a server error, which has this status. */
  readonly error?: number;
};

/** `position` is that of its scenario among those of the run. */
export type RaceProof = Finding & { readonly position: number };

const USER_PROBLEMS = {
  leak: "one user got another's data",
  lack: 'a user got a reply that nobody gets in turn',
  status: 'a user got a status that nobody gets in turn',
} as const;

export const errorSuffixOf = (error: number | undefined): string =>
  error === undefined ? '' : `: status ${error}`;

export function summaryOf({ scenario, fault, harm, error, hits, trials }: Finding): string {
  const share = `${hits} of ${plural(trials, 'concurrent trial')}`;
  if (fault !== null)
    return `${scenario}: the request was not atomic in ${hits} of ${plural(trials, 'trial')}`;
  if (error !== undefined) return `${scenario} in ${share}, and never in sequence`;
  if (harm !== undefined) return `${scenario}: ${USER_PROBLEMS[harm]} in ${share}`;
  return `${scenario}: ${share} had an outcome that is impossible in sequence`;
}

/**
 * Two actors, two users and a new process also meet the races that a pair has shown. Returns whether such a finding differs only where
 * one of `others` does. A leak is the finding of no pair.
 */
export function repeatsRace(finding: Finding, others: readonly Finding[]): boolean {
  const placesOf = ({ outcomes = [] }: Finding): readonly string[] =>
    outcomes
      .flatMap(({ rows }) => rows.filter(({ differs }) => differs))
      .flatMap((row) =>
        row.differences.length === 0
          ? `${row.do} ${row.actual}`
          : row.differences.map(({ path }) => `${row.do} ${path.split('[]')[0]}`),
      );
  const isSource = (other: Finding): boolean => {
    if (finding.kind === 'actors')
      return (
        other.kind === 'pair' && other.rows.some((row) => row.label !== '' && row.do === finding.rows[0]!.do)
      );
    return hasTwoUsers(finding) && finding.harm !== 'leak' && other.kind === 'pair';
  };
  const isWarmToo = ({ kind, rows, error }: Finding): boolean =>
    kind === 'users' && rows[0]!.step === finding.rows[0]!.step && error === finding.error;
  if (finding.kind === 'start' && others.some(isWarmToo)) return true;

  const known = others.filter(isSource).flatMap(placesOf);
  return !finding.hasDamaged && placesOf(finding).every((place) => known.includes(place));
}

export const spanOf = (racers: readonly Exchange[]): Pick<Finding, 'from' | 'until'> => ({
  from: Math.min(...racers.map(({ invocation }) => invocation.time)),
  until: Math.max(...racers.map(({ completion }) => completion.time)),
});

export const limitDifferences = (all: readonly Difference[]): Pick<ProofRow, 'differences' | 'more'> => ({
  differences: all.slice(0, MAX_DIFFERENCES),
  more: Math.max(0, all.length - MAX_DIFFERENCES),
});

/** Is the same for two trials whose tables differ at most in which racer of a duplicate is which, or in the quoted lines of a text. */
export function outcomeKeyOf(rows: readonly ProofRow[], isSymmetric: boolean): string {
  const texts = rows.map(({ label, step, actual, differences }) =>
    JSON.stringify([
      isSymmetric && label !== '' ? '' : step,
      actual,
      differences.map((one) => one.key ?? [one.path, one.actual]),
    ]),
  );
  return texts.sort().join('\n');
}

export function findingOf({ outcomes, differing, judged, references, isDamaged }: ScenarioResult): Finding {
  const { scenario } = outcomes!;
  const shown = differing.map((one) => ({ ...one, rows: rowsOf(scenario, one) }));
  const isCertain = ({ trial, isUnread }: JudgedTrial): boolean => !trial.isBrief && !isUnread;
  // A table is easier to read if A comes first.
  const groups = groupBy(shown, ({ rows }) => outcomeKeyOf(rows, scenario.isDuplicate === true))
    .map((group) => ({
      ...(group.find((one) => isCertain(one) && one.comparison.order[0] !== 1) ??
        group.find(isCertain) ??
        group[0]!),
      count: group.length,
    }))
    .map((one) => ({ ...one, harm: isCertain(one) ? harmOf(one, outcomes!) : -1 }))
    .sort((a, b) => b.harm - a.harm || b.count - a.count);
  const listed = groups.slice(0, MAX_OUTCOMES).map((one): RaceOutcome => {
    const { count, trial, comparison, rows } = one;
    const refusal = refusalOf(one, outcomes!);
    return {
      count,
      trial: trial.name,
      timing: timingOf(scenario, trial),
      order: comparison.order,
      rows: rows.map((row) => withOtherHalf(row, one, outcomes!)),
      ...(refusal && { refusal }),
    };
  });

  const { trial } = groups[0]!;
  const { count: _, ...worst } = listed[0]!;
  const span = spanOf(
    trial.copies.length > 0 ? trial.copies : scenario.racers.map((step) => trial.exchanges[step]!),
  );
  const next = trial.exchanges.slice(scenario.racers.at(-1)! + 1).find(Boolean);
  const suspect = isDamaged ? differing[0]!.trial.follows : undefined;
  return {
    scenario: scenario.name,
    kind: kindOf(scenario),
    fault: scenario.fault ?? null,
    ...worst,
    steps: scenario.steps,
    outcomes: listed,
    hits: differing.length,
    trials: judged.length,
    references: references.length,
    ...span,
    pause: next === undefined ? 0 : Math.round(((next.first ?? next).invocation.time - span.until) / 1e6),
    lasted: Math.round(lagOf(trial) / 1e6),
    hasDamaged: isDamaged,
    ...(suspect !== undefined && { suspect }),
  };
}

/**
 * A racing read that has seen half of a write differs from each order in other paths, and either half alone looks right. Adds the paths
 * in which it differs only from the other order.
 */
function withOtherHalf(
  row: ProofRow,
  { trial, comparison }: JudgedTrial,
  { scenario, orders }: Outcomes,
): ProofRow {
  const { label, step, differences, more } = row;
  const other = orders.find(({ racers }) => racers.length === 2 && racers[0] !== comparison.order[0]);
  if (label === '' || !scenario.steps[step]!.isRead || differences.length === 0 || more > 0 || !other)
    return row;

  const shared = differencesOf(other.view(trial)[step]!, other.outcomes[0]![step]!)
    .filter(({ path }) => differences.every((one) => one.path !== path))
    .map((one) => ({ ...one, expected: one.actual }));
  return { ...row, ...limitDifferences([...differences, ...shared]) };
}

/** An outcome is worst if both racers report success and a read differs, and then the more so, the more reads do. */
function harmOf({ trial, comparison }: JudgedTrial, { scenario, replies }: Outcomes): number {
  const { steps, racers } = scenario;
  const reads = differingStepsOf(comparison).filter((step) => steps[step]!.isRead).length;
  const bothSucceed = racers.every(
    (step, racer) =>
      hasSucceeded(steps[step]!, trial.exchanges[step]) &&
      (steps[step]!.isRead || replies.isLikeSuccess(trial, racer)),
  );
  return bothSucceed && reads > 0 ? 2 + reads : Number(bothSucceed) || Number(reads > 0) / 2;
}

function refusalOf({ trial }: JudgedTrial, outcomes: Outcomes): RaceOutcome['refusal'] {
  const { scenario, orders, answers } = outcomes;
  const { racers, steps, copies, fault } = scenario;
  if (fault !== undefined) return undefined;
  if (copies !== undefined) {
    const status =
      raceErrorOf({ scenario, trials: orders[0]!.repeats }, trial) ??
      surplusAttemptOf(scenario, trial, orders[0]!.repeats[0]!, answers);
    return status === undefined ? undefined : { racer: 0, status };
  }

  return racers
    .map((step, racer) => ({ racer, status: Number(statusOf(trial.exchanges[step])) }))
    .find(
      ({ racer, status }) =>
        (status >= 500 || !steps[racers[racer]!]!.isRead) &&
        fits(outcomes.compare(trial, undefined, outcomes.replies.withRefusal(racer, status))),
    );
}

function timingOf(scenario: Scenario, trial: Trial): ProofTiming {
  const { timing, exchanges } = trial;
  if (timing.kind === 'inside' && !hasOverlap(scenario, trial))
    return { kind: 'no pause', order: [timing.first, 1 - timing.first] };
  if (timing.kind !== 'inside' && timing.kind !== 'ending together' && timing.kind !== 'sweep')
    return timing as ProofTiming;

  const [a, b] = scenario.racers.map((step) => exchanges[step]!.invocation.time);
  return { kind: timing.kind, offset: Number(((b! - a!) / 1e6).toFixed(2)) };
}

/** Returns the racers, the first later step that differs, the writes before it, and the differing reads that directly follow it. */
export function rowsOf(
  { steps, racers }: Scenario,
  { trial, comparison, first }: Pick<JudgedTrial, 'trial' | 'comparison' | 'first'>,
): readonly ProofRow[] {
  const { actual, expected, differences, shortfalls } = comparison;
  const differing = differingStepsOf(comparison);
  let last = differing.find((step) => !racers.includes(step)) ?? racers.at(-1)!;
  if (!racers.includes(last)) while (steps[last]!.isRead && steps[last + 1]?.isRead) last++;

  return steps.slice(0, last + 1).flatMap(({ isRead, isBaseline }, step): ProofRow[] => {
    const differs = differing.includes(step);
    if (step < racers[0]! || isBaseline || !(differs || racers.includes(step) || !isRead)) return [];

    // For a random choice, that two values are equal says more than which values the nearest order had.
    const counts = shortfalls.filter((one) => one.step === step).map((one) => describeShortfall(one, steps));
    const paths = differs ? differencesOf(actual[step]!, expected[step]!) : [];
    const found =
      differences.length === 0
        ? counts
        : withoutReadCounts(paths, first.actual[step]!, expected[step]!).map(
            (one) =>
              (one.actual !== ABSENT && counts.find(({ path }) => path === one.path.replaceAll('[]', ''))) ||
              one,
          );
    return [
      {
        label: step === racers[0] ? 'A' : step === racers[1] ? 'B' : '',
        step,
        do: labelOf(steps[step]!),
        index: trial.exchanges[step]?.invocation.index ?? null,
        actual: String(actual[step]!.status),
        expected: String(expected[step]!.status),
        differs,
        ...limitDifferences(found),
      },
    ];
  });
}
