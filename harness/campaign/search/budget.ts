/**
 * Decides how a seed of a real cluster starts and how long its rounds take, from the work that earlier seeds needed. In `lockstep`,
 * work is counted in steps, so that a campaign repeats.
 */
import { chance, drawChoice } from '../../plan/faults/draw.ts';
import { randomStream } from '../../../nemesis/random.ts';
import type { Plan } from '../../plan/index.ts';
import { totalTimeOf } from '../../plan/rounds.ts';
import type { ByPhase } from '../../run/plan/phases.ts';
import type { JudgedSeed } from '../outcome.ts';
import { allowsRounds, withRoomForRounds, withRounds, type RoundFilter } from '../space/rounds.ts';
import type { SearchSpace } from '../space/space.ts';
import { median } from './pace.ts';
import type { Candidate } from '../strategy.ts';

/** Starting and ending should take at most a quarter of a seed. A step of the start costs more than others, so the aim is a fifth. */
const WORK_PER_OVERHEAD = 4;
/** The work of a seed that the tracer does not count, such as checking its history, in steps. */
const UNCOUNTED_STEPS = 10_000;
/** In real time, a ms counts as this many steps. */
const STEPS_PER_MS = 10;
/** Bounds the rounds of a seed to a few CPU minutes, so that a campaign can still learn and end. */
const MAX_STEPS = 1_500_000;
/** Until a seed has been measured, its rounds take this many times the plan's own time, up to a limit in ms. */
const UNMEASURED = { factor: 2, most: 20_000 } as const;
/** A seed may take this many times the expected steps of its rounds. */
const STEP_LIMIT_FACTOR = 4;
const USUAL_STEPS_PER_MS = 20;
/** The starts from nothing may take this share of all work. Besides, so many percent of the seeds always start that way. */
const FROM_NOTHING = { share: 1 / 8, percent: 5 } as const;
const MAX_SAMPLES = 9;

/** The last round of a seed, and which rounds may precede it. */
export interface LastRound {
  readonly candidate: Candidate;
  readonly isWanted?: RoundFilter | undefined;
}

export class Budget {
  readonly #overheads = { copy: [] as number[], nothing: [] as number[] };
  /** The work of the load and the faults, for each planned ms. */
  readonly #rates: number[] = [];
  #work = 0;
  #workFromNothing = 0;

  add({ plan }: Candidate, { cost, observed, findings, fromCopy }: JudgedSeed): void {
    if (cost === undefined) return;
    const { starting, faults, ending } = cost.steps ?? asSteps(cost.ms);
    this.#work += starting + faults + ending;
    if (!fromCopy) this.#workFromNothing += starting;
    // A finding ends the load early, and may prolong the ending.
    if (findings.length > 0) return;

    const begun = observed?.roundCount ?? Infinity;
    const time =
      begun > (plan.rounds?.length ?? 0)
        ? totalTimeOf(plan)
        : totalTimeOf({ rounds: plan.rounds!.slice(0, begun), time: 0 });
    keepLatest(this.#overheads[fromCopy ? 'copy' : 'nothing'], starting + ending + UNCOUNTED_STEPS);
    if (time > 0) keepLatest(this.#rates, faults / time);
  }

  /** Calls `draw` for the last round of a seed, and adds its start and its earlier rounds. */
  complete(root: SearchSpace, seed: number, draw: (space: SearchSpace) => LastRound): Candidate {
    const isFixed = (root.isTimeFixed === true || root.chosenFields.includes('time')) && allowsRounds(root);
    const length = isFixed
      ? drawChoice(root.time, randomStream(seed, 'explore', 'time'), Math.round)
      : undefined;
    const { candidate, isWanted } = draw(length === undefined ? root : withRoomForRounds(root, length));
    const fixedTime = length === undefined ? undefined : Math.max(0, length - candidate.variation.time);
    return this.#withRounds(this.#withStart(candidate), fixedTime, isWanted);
  }

  /** The first seed starts from nothing, and so do those with faults at start-up while that is affordable. */
  #withStart(candidate: Candidate): Candidate {
    const { space, plan } = candidate;
    if (!space.mayCopy) return candidate;
    const isDue =
      plan.seed === space.base.seed ||
      chance(FROM_NOTHING.percent, randomStream(plan.seed, 'explore', 'start'));
    const isAffordable = this.#workFromNothing <= FROM_NOTHING.share * this.#work;
    if (isDue || plan.unsyncedStartup === true || (plan.startup !== undefined && isAffordable))
      return candidate;

    const { startup: _, ...rest } = plan;
    const scenarios = plan.scenarios?.filter((name) => name !== 'startup');
    return { ...candidate, plan: { ...rest, ...(scenarios && { scenarios }), fromCopy: true } };
  }

  /** `fixedTime` is the time that the user's choice of a length leaves for rounds. */
  #withRounds(candidate: Candidate, fixedTime: number | undefined, isWanted?: RoundFilter): Candidate {
    // Earlier rounds would give the system time to sync what its start has written.
    const isAboutStart =
      candidate.plan.unsyncedStartup === true && candidate.space.base.unsyncedStartup !== true;
    if (!allowsRounds(candidate.space) || (isAboutStart && fixedTime === undefined)) return candidate;
    const rate = median(this.#rates);
    const time = fixedTime ?? this.#timeOfRounds(candidate.plan, rate);
    const { plan, ...rest } = withRounds(candidate, time, isWanted);
    if (plan.maxSteps === undefined || candidate.space.base.maxSteps !== undefined) return { ...rest, plan };
    const steps = Math.round(
      STEP_LIMIT_FACTOR * (rate ?? USUAL_STEPS_PER_MS) * (totalTimeOf(plan) - plan.time),
    );
    return { ...rest, plan: { ...plan, maxSteps: plan.maxSteps + steps } };
  }

  #timeOfRounds({ fromCopy, time, enoughAfter = time }: Plan, rate: number | undefined): number {
    const { copy, nothing } = this.#overheads;
    const overhead = fromCopy ? (median(copy) ?? median(nothing)) : (median(nothing) ?? median(copy));
    if (rate === undefined || overhead === undefined)
      return Math.min(UNMEASURED.factor * enoughAfter, UNMEASURED.most);
    return Math.min(WORK_PER_OVERHEAD * overhead, MAX_STEPS) / rate - enoughAfter;
  }
}

const asSteps = ({ starting, faults, ending }: ByPhase): ByPhase => ({
  starting: STEPS_PER_MS * starting,
  faults: STEPS_PER_MS * faults,
  ending: STEPS_PER_MS * ending,
});

function keepLatest(samples: number[], value: number): void {
  if (samples.push(value) > MAX_SAMPLES) samples.shift();
}
