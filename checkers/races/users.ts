/** Judges two users who send each step of the list together. Each step with odd replies is a finding of its own. */
import { groupBy } from './collections.ts';
import { isSignificant } from './depth.ts';
import type { Judgement } from './judgement.ts';
import {
  damageObstacle,
  findRateLimit,
  NO_OVERLAP,
  unansweredObstacle,
  UNFINISHED,
  type Obstacle,
} from './obstacles.ts';
import {
  limitDifferences,
  MAX_OUTCOMES,
  outcomeKeyOf,
  spanOf,
  type Finding,
  type ProofRow,
  type RaceOutcome,
} from './proof.ts';
import { endsBroken, LATE_REPEATS } from './repetition.ts';
import type { RuleName } from './rules.ts';
import {
  hasNewError,
  haveOverlapped,
  isConcurrent,
  labelOf,
  orderOf,
  statusOf,
  type Exchange,
  type Pass,
  type Scenario,
  type ScenarioRecord,
  type Trial,
} from './trials.ts';
import { passesOf } from './user-passes.ts';
import { HARMS, RANDOM, UserReferences, type StepComparison } from './user-references.ts';

/** A read that agrees at once is sent once in turn, and once more together. */
const BRIEF_REPETITIONS = 2;
/** If the reads of two users are wrong at first in more trials, their own race may be the cause. */
const MAX_LATE_SHARE = 0.25;
const LABELS = ['A', 'B'] as const;

const CUT_SHORT: Obstacle = {
  reason: 'the later steps of every trial depended on a wrong reply',
  remedy: 'fix that race first',
};

/** A step of a concurrent trial. `forgiven` includes the earlier steps. */
interface JudgedUsers extends StepComparison {
  readonly trial: Trial;
  readonly step: number;
}

const isOdd = ({ oddities }: StepComparison): boolean => oddities.flat().length > 0;

/** Undoes the repetitions of each read that has had at most so many. */
function atFirst(trial: Trial, most = Infinity): Trial {
  const undo = (pass: Pass): Pass => ({
    ...pass,
    exchanges: pass.exchanges.map((one) =>
      one?.first !== undefined && one.repetitions <= most ? one.first : one,
    ),
  });
  return { ...trial, ...undo(trial), partner: undo(trial.partner!) };
}

/** Returns the odd steps, or if there is none, the last that was compared. */
function judgeTrial(scenario: Scenario, references: UserReferences, sent: Trial): readonly JudgedUsers[] {
  // A repetition meets no new process, so a read that agrees at once was not late.
  const trial = sent.isCold && !scenario.hasBackgroundWork ? atFirst(sent, BRIEF_REPETITIONS) : sent;
  const passes = passesOf(scenario, trial);
  const forgiven: RuleName[] = [];
  const odd: JudgedUsers[] = [];
  for (let step = 0; ; step++) {
    const comparison = references.compare(passes, step);
    const wasLate = trial.exchanges[step]?.first !== undefined && !isOdd(comparison);
    forgiven.push(...comparison.forgiven, ...(wasLate ? (['late'] as const) : []));
    const judged = { ...comparison, forgiven, trial, step };
    if (isOdd(judged)) odd.push(judged);

    // A repeated read may have counted itself.
    if (comparison.isLast || wasLate || step === scenario.steps.length - 1)
      return odd.length > 0 ? odd : [judged];
  }
}

/**
 * In a race, either user may be first at each step, and so take the other's job from a shared queue. Returns orders such that for
 * any two steps, one of them has different users first.
 */
export const mixedOrdersOf = ({ steps }: Scenario): readonly (readonly number[])[] =>
  Array.from({ length: Math.ceil(Math.log2(steps.length)) }, (_, bit) =>
    steps.map((__, step) => (step >> bit) & 1),
  );

export function judgeUsers({ scenario, trials }: ScenarioRecord): Judgement {
  const nothing = {
    findings: [],
    hits: [],
    trials: 0,
    overlapped: 0,
    forgiven: [],
    isDamaged: false,
    isVolatile: false,
    forms: [],
  };
  const limit = findRateLimit(scenario, trials);
  if (limit !== undefined) return { ...nothing, obstacle: limit.obstacle };

  const sequential = trials.filter((trial) => orderOf(trial) !== undefined);
  const failure = sequential.map((trial) => unansweredObstacle(scenario, trial)).find(Boolean);
  const isBroken = (trial: Trial): boolean =>
    unansweredObstacle(scenario, trial) !== undefined || hasNewError(trial, sequential.slice(0, 2));
  const isDamaged = endsBroken(sequential.slice(2), isBroken);
  const usable = sequential.filter(
    (trial) => unansweredObstacle(scenario, trial) === undefined && !(isDamaged && isBroken(trial)),
  );
  if (usable.length < 2) return { ...nothing, obstacle: failure ?? UNFINISHED };

  const references = new UserReferences(scenario, usable);
  const races = trials.filter(isConcurrent);
  const judged = races.flatMap((trial) => judgeTrial(scenario, references, trial));
  const damage = isDamaged ? damageObstacle(scenario, sequential.at(-1)!) : undefined;
  // The trial in which a quota ran out is like no reference.
  const odd = damage?.isChange ? [] : judged.filter(isOdd);
  const all = groupBy(odd, ({ step }) => String(step)).slice(0, isDamaged ? 1 : undefined);

  const leastReferences = 2 + Math.max(LATE_REPEATS.least, Math.ceil(1.5 * mixedOrdersOf(scenario).length));
  const alike = usable.filter(({ isCold }) => isCold === (scenario.kind === 'start')).length;
  const isExhausted = sequential.length >= LATE_REPEATS.most;
  const trialsOf = (group: readonly JudgedUsers[]): readonly Trial[] => group.map(({ trial }) => trial);
  const isNoChance = (group: readonly JudgedUsers[]): boolean =>
    alike >= leastReferences &&
    references.isSettled(group[0]!.step) &&
    isSignificant(trialsOf(group), races, alike);
  // Shared data may take a rare step, and a step with new replies in the references may have one in a race too.
  const mayBeChance = ({ step, oddities }: JudgedUsers): boolean =>
    oddities.flat().every(({ harm }) => harm === 'lack') &&
    (scenario.steps[step]!.baseline !== undefined || !references.isSteady(step));
  const rare = all.filter((group) => isExhausted && !isNoChance(group) && group.every(mayBeChance));
  const groups = all.filter((group) => !rare.includes(group));
  const isConfirmed = (group: readonly JudgedUsers[]): boolean =>
    isDamaged || isExhausted || isNoChance(group);
  const open = groups.find((group) => !isConfirmed(group));
  const late = judged
    .filter((one) => !isOdd(one) && one.forgiven.includes('late'))
    .map(({ trial }) => ({ rule: 'late' as const, trial, rows: lateRowsOf(scenario, references, trial) }))
    .filter(({ rows }) => rows.some(({ differs }) => differs));
  const isStale = (trial: Trial): boolean =>
    !scenario.hasBackgroundWork &&
    !scenario.hasSettle &&
    (late.length > MAX_LATE_SHARE * races.length ||
      trial.exchanges.some((one) => one !== undefined && one.repetitions > BRIEF_REPETITIONS));
  // A random choice that no reference has made yet also goes away when it is read again.
  const doubted =
    usable.length < RANDOM.references && !isExhausted ? late.map(({ trial }) => trial).filter(isStale) : [];
  const needy = open === undefined ? doubted : trialsOf(open);
  const cut = judged.filter((one) => isOdd(one) && one.isLast && one.step < scenario.steps.length - 1);
  const overlapped = races.filter(({ exchanges, partner }) =>
    exchanges.some((exchange, step) => haveOverlapped(exchange, partner!.exchanges[step])),
  ).length;
  const counts = { trials: races.length, references: usable.length, hasDamaged: isDamaged };
  return {
    ...nothing,
    findings: groups
      .filter(isConfirmed)
      .map((group) => ({ ...findingOf(scenario, references, group), ...counts })),
    hits: groups.flat().map(({ trial }) => trial.name),
    obstacle: [
      damage,
      (open !== undefined || races.length === 0) && UNFINISHED,
      overlapped === 0 && NO_OVERLAP,
      cut.length === races.length && CUT_SHORT,
    ].find((one) => typeof one === 'object'),
    need: needy.length > 0 ? { kind: 'references', isShort: false, hits: needy } : undefined,
    trials: races.length,
    overlapped,
    forgiven: [
      ...rare.flat().map(({ trial }) => ({ rule: 'rare' as const, trial })),
      ...late.map((one) => ({ ...one, isStale: isStale(one.trial) })),
      ...judged
        .filter((one) => !isOdd(one))
        .flatMap(({ trial, forgiven }) =>
          [...new Set(forgiven)].flatMap((rule) => (rule === 'late' ? [] : { rule, trial })),
        ),
    ],
    anonymousReads: references.anonymousReads.map(labelOf),
    isDamaged,
  };
}

/** `hits` are odd at the same step. */
function findingOf(
  { name, kind, steps }: Scenario,
  references: UserReferences,
  hits: readonly JudgedUsers[],
): Omit<Finding, 'trials' | 'references' | 'hasDamaged'> {
  const { step } = hits[0]!;
  const label = labelOf(steps[step]!);
  const exchangesOf = (trial: Trial): readonly (Exchange | undefined)[] =>
    [trial, trial.partner!].map(({ exchanges }) => exchanges[step]);
  const rowsOf = (hit: JudgedUsers): readonly ProofRow[] => rowsAt(steps, references, hit);
  const rankOf = ({ oddities }: JudgedUsers): number =>
    Math.min(...oddities.flat().map(({ harm }) => HARMS.indexOf(harm)));

  const groups = groupBy(hits, (hit) => outcomeKeyOf(rowsOf(hit), true)).toSorted(
    (a, b) => rankOf(a[0]!) - rankOf(b[0]!) || b.length - a.length,
  );
  const outcomes = groups.slice(0, MAX_OUTCOMES).map((group): RaceOutcome => {
    const { trial } = group[0]!;
    const [a = 0, b = a] = exchangesOf(trial).map((exchange) => exchange?.invocation.time);
    const offset = trial.timing.kind === 'together' ? 0 : Number(((b - a) / 1e6).toFixed(2));
    const timing = { kind: offset === 0 ? 'together' : 'sweep', offset } as const;
    const rows = rowsOf(group[0]!);
    const racer = rows.findIndex(({ differs, actual }) => differs && Number(actual) >= 500);
    const refusal = racer >= 0 && { refusal: { racer, status: Number(rows[racer]!.actual) } };
    return { count: group.length, trial: trial.name, timing, order: [0, 1], rows, ...refusal };
  });

  const worst = groups[0]![0]!;
  const { count: _, ...shown } = outcomes[0]!;
  const exchanges = exchangesOf(worst.trial).filter((exchange) => exchange !== undefined);
  return {
    scenario: `${label} ${kind === 'start' ? 'in' : 'for'} ${name}`,
    kind: kind!,
    fault: null,
    harm: HARMS[rankOf(worst)]!,
    ...shown,
    steps,
    outcomes,
    hits: hits.length,
    ...spanOf(exchanges),
    pause: 0,
    lasted: 0,
  };
}

function rowsAt(
  steps: Scenario['steps'],
  references: UserReferences,
  { trial, step, oddities }: JudgedUsers,
): readonly ProofRow[] {
  return [trial, trial.partner!].map(({ exchanges: { [step]: exchange } }, user) => ({
    label: LABELS[user]!,
    step,
    do: labelOf(steps[step]!),
    index: exchange?.invocation.index ?? null,
    actual: String(statusOf(exchange)),
    expected: String(
      oddities[user]![0]?.harm === 'status' ? references.usualStatus(step) : statusOf(exchange),
    ),
    differs: oddities[user]!.length > 0,
    ...limitDifferences(oddities[user]!.flatMap(({ difference }) => difference ?? [])),
  }));
}

/** Describes the reads that were repeated, as they were at first. */
function lateRowsOf(scenario: Scenario, references: UserReferences, repeated: Trial): readonly ProofRow[] {
  const trial = atFirst(repeated);
  return repeated.exchanges.flatMap((exchange, step) =>
    exchange?.first
      ? rowsAt(scenario.steps, references, {
          ...references.compare(passesOf(scenario, trial), step),
          trial,
          step,
        })
      : [],
  );
}
