/**
 * Determines which levels a register history satisfies. Reads do not show the order of writes, so each level is decided
 * separately (`decide.ts`), which can take exponential time from parallel snapshot isolation up. This file divides the budget:
 * the requested level comes first, and the other levels get what is left. Once a level is violated, the others
 * are first tried near its violations (`windows.ts`).
 */
import {
  type Budget,
  OutOfBudget,
  type LimitedResource,
  WORK_PER_MS,
  catchOutOfBudget,
} from '../../budget.ts';
import {
  type JudgedTransactions,
  countSimilarMisreads,
  type Proof,
  WEAKEST_LEVEL_BY_ANOMALY,
} from '../judge.ts';
import { implies, LEVELS, type Level } from '../levels.ts';
import type { Recording } from '../recording.ts';
import { decideByEnumeratingWriters } from './ambiguous-reads.ts';
import type { Isolation, OrderConstraint } from './constraints.ts';
import { decideIsolationLevel, type LevelDecision } from './decide.ts';
import { RegisterHistory } from './history.ts';
import { findWindows, Windows } from './windows.ts';

export interface JudgeLimits {
  readonly requestedLevel: Level;
  readonly budget: Budget;
  /** How much of the budget the other levels may use: about as much as reading the history took, or all that is left. */
  readonly otherLevels: 'brief' | 'unlimited';
  /** Called as soon as the requested level is decided, if other levels are still open. */
  readonly onDecided?: ((judgement: JudgedTransactions) => void) | undefined;
}

type DecidableLevel = Exclude<Level, 'read-uncommitted'>;

export const LEVEL_DEFINITIONS = {
  'read-committed': ['committed', 'none'],
  'read-atomic': ['atomic', 'none'],
  causal: ['causal', 'none'],
  'parallel-snapshot-isolation': ['parallel', 'none'],
  'snapshot-isolation': ['snapshot', 'none'],
  serializable: ['serial', 'none'],
  'session-causal': ['causal', 'session'],
  'session-snapshot-isolation': ['snapshot', 'session'],
  'session-serializable': ['serial', 'session'],
  'strong-snapshot-isolation': ['snapshot', 'time'],
  'strict-serializable': ['serial', 'time'],
} as const satisfies { readonly [level in DecidableLevel]: readonly [Isolation, OrderConstraint] };

function hasExecution(
  level: Level,
): level is Extract<Level, `${string}serializable` | `${'' | 'session-' | 'strong-'}snapshot-isolation`> {
  return implies(level, 'snapshot-isolation');
}

/** Stronger levels are often easier to decide, because sessions and real time leave fewer orders to try. */
const EASIER_STRONGER_LEVEL: { readonly [level in DecidableLevel]?: readonly DecidableLevel[] } = {
  causal: ['session-causal'],
  'parallel-snapshot-isolation': [
    'strong-snapshot-isolation',
    'session-snapshot-isolation',
    'snapshot-isolation',
  ],
  'snapshot-isolation': ['strong-snapshot-isolation', 'session-snapshot-isolation'],
  serializable: ['strict-serializable', 'session-serializable'],
  'session-snapshot-isolation': ['strong-snapshot-isolation'],
  'session-serializable': ['strict-serializable'],
};

/** The order in which to check the levels that were not requested. Cheap levels that decide many others come first. */
const OTHER_LEVELS_ORDER: readonly DecidableLevel[] = [
  'strict-serializable',
  'strong-snapshot-isolation',
  'session-causal',
  'read-committed',
  'read-atomic',
  'causal',
  'session-snapshot-isolation',
  'session-serializable',
  'snapshot-isolation',
  'serializable',
  'parallel-snapshot-isolation',
];

/**
 * The work budget of the first attempt at a level is `ATTEMPT_WORK`, plus `ATTEMPT_WORK_PER_STEP` for each read or write in the
 * history. Each later round multiplies the budget by `WORK_GROWTH`.
 */
const ATTEMPT_WORK = 100 * WORK_PER_MS;
const ATTEMPT_WORK_PER_STEP = 600;
const WORK_GROWTH = 4;
/**
 * The combined work budget of the levels that were not requested, unless `otherLevels` is `unlimited`. The budget is
 * larger if the requested level does not hold, because the anomaly is then named after the weakest violated level.
 */
const OTHER_LEVELS_WORK = 300 * WORK_PER_MS;
const OTHER_LEVELS_WORK_PER_STEP = { holding: 60, otherwise: 1500 };
/** The minimum work per step for an attempt. With less work, an attempt would only build its graph and then give up. */
const MIN_WORK_PER_STEP = 100;

export function judgeRegisters(recording: Recording, effort: JudgeLimits): JudgedTransactions {
  return new RegisterJudge(recording, effort).run();
}

class RegisterJudge {
  readonly #history: RegisterHistory;
  readonly #limits: JudgeLimits;
  readonly #proofs = new Map<Level, Proof>();
  readonly #satisfiedLevels = new Set<Level>();
  /** Levels that more work would not decide, with the resource that ran out, if any. */
  readonly #abandonedLevels = new Map<Level, LimitedResource | undefined>();
  /** By strong level: the windows around its violations, or why there are none. */
  readonly #windows = new Map<Level, Windows | OutOfBudget | undefined>();
  readonly #attempt: number;
  #isOutOfTime = false;

  constructor(recording: Recording, limits: JudgeLimits) {
    this.#limits = limits;
    this.#history = new RegisterHistory(recording);
    this.#attempt = ATTEMPT_WORK + ATTEMPT_WORK_PER_STEP * recording.stepKeys.length;
    const { misreads } = this.#history.versions;
    for (const misread of misreads) {
      const level = WEAKEST_LEVEL_BY_ANOMALY[misread.name];
      if (!this.#proofs.has(level))
        this.#proofs.set(level, { kind: 'misread', misread, more: countSimilarMisreads(misread, misreads) });
    }
    if (!this.#proofs.has('read-uncommitted')) this.#satisfiedLevels.add('read-uncommitted');
  }

  run(): JudgedTransactions {
    const { requestedLevel, budget, otherLevels, onDecided } = this.#limits;
    if (requestedLevel !== 'read-uncommitted') this.#decideRequested(requestedLevel, budget);
    const isAnyOpen = (): boolean => OTHER_LEVELS_ORDER.some((level) => this.#isUndecided(level));
    if (this.#isKnown(requestedLevel) && isAnyOpen()) onDecided?.(this.#buildResult(requestedLevel));
    const perStep = OTHER_LEVELS_WORK_PER_STEP[this.#levelHolds(requestedLevel) ? 'holding' : 'otherwise'];
    const steps = this.#history.recording.stepKeys.length;
    const brief = budget.subBudget(OTHER_LEVELS_WORK + perStep * steps);
    for (const level of OTHER_LEVELS_ORDER)
      if (brief.remainingWork / 2 >= MIN_WORK_PER_STEP * steps)
        this.#tryLevel(level, brief.subBudget(brief.remainingWork / 2));
    if (otherLevels === 'unlimited') this.#decideInRounds(OTHER_LEVELS_ORDER, budget, isAnyOpen);
    return this.#buildResult(requestedLevel);
  }

  #decideRequested(requestedLevel: DecidableLevel, budget: Budget): void {
    const easier = (EASIER_STRONGER_LEVEL[requestedLevel] ?? []).filter(
      (level) => this.#history.isTimed || LEVEL_DEFINITIONS[level][1] !== 'time',
    );
    // If a weaker level is violated, the requested level is violated too, and no search is needed.
    const weaker = (['session-causal', 'causal'] as const).filter(
      (level) => level !== requestedLevel && implies(requestedLevel, level),
    );
    if (easier.length === 0 && weaker.length === 0) this.#tryLevel(requestedLevel, budget);
    else
      this.#decideInRounds(
        [...easier, requestedLevel, ...weaker],
        budget,
        () => this.#isUndecided(requestedLevel),
        requestedLevel,
      );
  }

  /** Tries each level in turn with a growing share of the budget, so that a hard level does not starve the others. */
  #decideInRounds(
    levels: readonly DecidableLevel[],
    budget: Budget,
    isNeeded: () => boolean,
    favouredLevel?: Level,
  ): void {
    for (let work = this.#attempt; isNeeded() && !this.#isOutOfTime; work *= WORK_GROWTH) {
      const isLast = work >= budget.remainingWork;
      for (const level of levels) {
        if (isNeeded())
          this.#tryLevel(
            level,
            budget.subBudget(
              level === favouredLevel ? WORK_GROWTH * work : Math.min(work, budget.remainingWork / 4),
            ),
          );
      }
      if (isLast) return;
    }
  }

  #tryLevel(level: DecidableLevel, budget: Budget): void {
    if (this.#isOutOfTime || !this.#isUndecided(level)) return;
    const [isolation, order] = LEVEL_DEFINITIONS[level];
    const isBySources =
      this.#history.versions.ambiguousReads.length > 0 && !implies(level, 'snapshot-isolation');
    const decision =
      this.#decideInWindows(level, budget) ??
      catchOutOfBudget(() =>
        (isBySources ? decideByEnumeratingWriters : decideIsolationLevel)(
          this.#history,
          isolation,
          order,
          budget,
        ),
      );
    if (decision === 'holds') this.#satisfiedLevels.add(level);
    else if (decision === undefined) this.#abandonedLevels.set(level, undefined);
    else if (!(decision instanceof OutOfBudget)) this.#proofs.set(level, decision);
    else if (decision.resource === 'memory') this.#abandonedLevels.set(level, 'memory');
    else this.#isOutOfTime = decision.resource === 'time';
  }

  /** Leaves at least half of the budget for an attempt on the whole history. */
  #decideInWindows(level: DecidableLevel, budget: Budget): LevelDecision | undefined {
    const windows = this.#windowsFor(level);
    if (!(windows instanceof Windows)) return undefined;
    const decision = catchOutOfBudget(() =>
      windows.decide(LEVEL_DEFINITIONS[level], budget.subBudget(budget.remainingWork / 2)),
    );
    return decision instanceof OutOfBudget ? undefined : decision;
  }

  #windowsFor(level: DecidableLevel): Windows | OutOfBudget | undefined {
    const { requestedLevel, budget } = this.#limits;
    for (const [violated, proof] of this.#proofs) {
      // Windows need an execution, and only the levels from snapshot isolation up have one.
      const strong = hasExecution(violated) ? violated : 'strict-serializable';
      if (proof.part !== undefined || !implies(strong, level)) continue;
      return this.#windows.getOrInsertComputed(strong, () => {
        // If the requested level holds, the other levels get only a small budget, and finding the windows would cost more than that.
        if (this.#levelHolds(requestedLevel)) return undefined;
        // The search has a budget of its own, so that the levels lose no work if it fails.
        const share = budget.subBudget(Math.min(WORK_GROWTH * this.#attempt, budget.remainingWork / 4));
        return catchOutOfBudget(() => findWindows(this.#history, LEVEL_DEFINITIONS[strong], proof, share));
      });
    }
    return undefined;
  }

  #levelHolds(level: Level): boolean {
    return [...this.#satisfiedLevels].some((other) => implies(other, level));
  }

  /** Returns the weakest level with a proof that also rules out `level`. */
  #weakestViolatedLevel(level: Level): Level | undefined {
    return LEVELS.find((other) => this.#proofs.has(other) && implies(level, other));
  }

  #isKnown(level: Level): boolean {
    return this.#levelHolds(level) || this.#weakestViolatedLevel(level) !== undefined;
  }

  #isUndecided(level: Level): boolean {
    return !this.#isKnown(level) && !this.#abandonedLevels.has(level);
  }

  #buildResult(requestedLevel: Level): JudgedTransactions {
    const undecidedLevels = new Set(LEVELS.filter((level) => !this.#isKnown(level)));
    const violatedLevels = new Map<Level, Proof>();
    for (const level of LEVELS) {
      const weakest = this.#weakestViolatedLevel(level);
      if (weakest === undefined) continue;
      const proof = violatedLevels.get(weakest) ?? this.#proofs.get(weakest)!;
      const mayBreakWeaker = weakest === level && [...undecidedLevels].some((other) => implies(level, other));
      violatedLevels.set(level, mayBreakWeaker ? { ...proof, mayBreakWeaker } : proof);
    }
    const lacking = this.#abandonedLevels.has(requestedLevel)
      ? this.#abandonedLevels.get(requestedLevel)
      : 'work';
    return {
      violatedLevels,
      undecidedLevels,
      misreads: this.#history.versions.misreads,
      exhaustedResource: this.#isOutOfTime ? 'time' : lacking,
    };
  }
}
