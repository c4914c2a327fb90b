/** Limits the steps of each seed by those of earlier seeds, so that one storm of messages cannot use up a campaign. */
import { clamp, roundToThreeDigits } from '../../plan/faults/draw.ts';
import { totalTimeOf } from '../../plan/rounds.ts';
import { canHoldThreads } from '../../plan/schema/holds-field.ts';
import type { JudgedSeed } from '../outcome.ts';
import type { Candidate } from '../strategy.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';

/** A seed may take this many times the usual number of steps. Bursts and frequent restarts need up to three times. */
const STEP_LIMIT_MULTIPLIER = 4;
/** A run below this many steps costs a few seconds, so ending it early would save little. */
const MIN_STEP_LIMIT = 100_000;
/** The limit of a seed without similar earlier ones. If it is too low for the program, the next limit is higher. */
const INITIAL_LIMIT = { perMs: 10, min: 150_000, max: 500_000 } as const;
const MAX_SAMPLES = 25;

export class StepLimits {
  /** The steps per virtual ms of recent seeds, for each size of cluster and combination of variants. */
  readonly #stepRatesByConfiguration = new Map<string, readonly number[]>();

  add(candidate: Candidate, outcome: JudgedSeed): void {
    const { observed, virtual, findings } = outcome;
    if (observed?.steps === undefined || !(virtual > 0)) return;
    const time = totalTimeOf({ ...candidate.plan, time: candidate.plan.enoughAfter ?? candidate.plan.time });
    // A bug can cause a storm, which says nothing about the usual cost. If most of the run fitted, the limit was high enough.
    if (
      findings.length > 0 &&
      reachedStepLimit(candidate, outcome) &&
      virtual - (observed.start ?? 0) > time / 2
    )
      return;
    const key = configurationKey(candidate);
    // A seed that its limit ended early must not raise the next limit to the full cost of its storm.
    const rate = observed.steps / Math.max(virtual, time);
    this.#stepRatesByConfiguration.set(
      key,
      [...(this.#stepRatesByConfiguration.get(key) ?? []), rate].slice(-MAX_SAMPLES),
    );
  }

  /** Returns the candidate unchanged if the user has set a limit, or if its host does not count steps. */
  apply(candidate: Candidate): Candidate {
    const { space, plan } = candidate;
    // The trials of a list of requests have no verdict if they are cut short.
    if (space.base.maxSteps !== undefined || !experimentOf(plan).isTimed || !canHoldThreads(plan.host))
      return candidate;
    const rates = this.#stepRatesByConfiguration.get(configurationKey(candidate));
    if (rates === undefined) return { ...candidate, plan: { ...plan, maxSteps: initialLimit(plan.time) } };
    const median = rates.toSorted((a, b) => a - b)[(rates.length - 1) >> 1]!;
    // A short seed needs as many steps to start as any other.
    const time = space.isTimeFree === true ? Math.max(plan.time, space.base.time) : plan.time;
    const maxSteps = Math.max(MIN_STEP_LIMIT, roundToThreeDigits(STEP_LIMIT_MULTIPLIER * median * time));
    return { ...candidate, plan: { ...plan, maxSteps } };
  }
}

export function reachedStepLimit({ plan }: Candidate, { observed }: JudgedSeed): boolean {
  return (observed?.steps ?? 0) >= (plan.maxSteps ?? Infinity);
}

const initialLimit = (time: number): number =>
  clamp(roundToThreeDigits(INITIAL_LIMIT.perMs * time), INITIAL_LIMIT.min, INITIAL_LIMIT.max);

function configurationKey({ space: { variants = [] }, plan }: Candidate): string {
  return [plan.system.nodes, ...variants].join(' ');
}
