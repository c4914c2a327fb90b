/**
 * Decides which seeds later ones may build on.
 *
 * A valid seed is the best parent, because a child of a failing one mostly fails in the same way. But a shallow bug can fail every
 * seed of a program, and no fault would then be aimed at its marks or files. After several seeds without a valid one, a failing
 * seed is therefore a *substitute*. Its children go on past the finding.
 */
import type { JudgedSeed } from '../outcome.ts';
import type { Candidate } from '../strategy.ts';
import type { Triage } from '../triage.ts';
import { reachedStepLimit } from './step-limits.ts';

/** The number of seeds in a row that must not be valid before one is a substitute. */
const SEEDS_BEFORE_SUBSTITUTE = 4;

export type ParentRole = 'parent' | 'substitute' | 'none';

export class ParentRoles {
  #hasRunWithoutFallback = false;
  #seedsSinceValid = 0;

  /** Returns the role of a finished seed. The role depends on earlier seeds, so call this once for each, in seed order. */
  assign(candidate: Candidate, outcome: JudgedSeed, status: Triage['status']): ParentRole {
    const { fallback, omitted } = outcome;
    this.#hasRunWithoutFallback ||= fallback === undefined;
    this.#seedsSinceValid = status === 'valid' ? 0 : this.#seedsSinceValid + 1;
    // A child would lose the same part of its plan, or fall back to real time at several times the cost.
    if (omitted !== undefined || (fallback !== undefined && this.#hasRunWithoutFallback)) return 'none';
    if (status === 'valid') return 'parent';
    const isNeeded = this.#seedsSinceValid >= SEEDS_BEFORE_SUBSTITUTE;
    return isNeeded && canSubstitute(candidate, outcome) ? 'substitute' : 'none';
  }
}

function canSubstitute(candidate: Candidate, outcome: JudgedSeed): boolean {
  const { space, plan, originSeed } = candidate;
  const isFresh = originSeed !== undefined;
  const wentPastFinding = outcome.findings.length > 0 && plan.onViolation === 'continue';
  return space.isProgram && isFresh && wentPastFinding && !reachedStepLimit(candidate, outcome);
}
