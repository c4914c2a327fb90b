/**
 * Decides how a seed of a real cluster starts and how long its rounds take, from the work that earlier seeds needed. In `lockstep`,
 * work is counted in steps, so that a campaign repeats.
 */
import { chance, drawChoice } from '../../plan/faults/draw.ts';
import { randomStream } from '../../../nemesis/random.ts';
import { totalTimeOf } from '../../plan/rounds.ts';
import { canHoldThreads } from '../../plan/schema/holds-field.ts';
import type { ByPhase } from '../../run/plan/phases.ts';
import type { JudgedSeed } from '../outcome.ts';
import { allowsRounds, withRoomForRounds, withRounds, type RoundFilter } from '../space/rounds.ts';
import type { SearchSpace } from '../space/space.ts';
import { median } from './pace.ts';
import type { Candidate } from '../strategy.ts';

/** The work of a seed's earlier rounds, as a multiple of that of its start and its ending. Those then take less than a quarter. */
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
/** The starts from nothing may take this share of all work. So many percent of the seeds without faults at start-up ask for one. */
const FROM_NOTHING = { share: 1 / 8, percent: 10 } as const;
/** With several processors, a runtime takes up to twice as many steps. So many percent of the seeds with rounds get only one. */
const ONE_PROCESSOR_PERCENT = 50;
const MAX_SAMPLES = 9;

/** The last round of a seed, and which rounds may precede it. */
export interface LastRound {
  readonly candidate: Candidate;
  readonly isWanted?: RoundFilter | undefined;
}

export class Budget {
  readonly #overheads = { copy: [] as number[], nothing: [] as number[] };
  /** The work of the load and the faults, and their planned ms. Short rounds take more work per ms, so long seeds must count more. */
  readonly #load = { work: 0, time: 0 };
  #work = 0;
  #workFromNothing = 0;
  /** The work of the latest start from nothing. */
  #setup: number | undefined;

  add({ plan }: Candidate, { cost, observed, findings, fromCopy }: JudgedSeed): void {
    if (cost === undefined) return;
    const { starting, faults, ending } = cost.steps ?? asSteps(cost.ms);
    this.#work += starting + faults + ending + UNCOUNTED_STEPS;
    if (!fromCopy) this.#workFromNothing += starting;
    this.#setup = fromCopy ? (this.#setup ?? cost.preparationSteps ?? starting) : starting;
    // A finding ends the load early, and may prolong the ending.
    if (findings.length > 0) return;

    const begun = observed?.roundCount ?? Infinity;
    const time =
      begun > (plan.rounds?.length ?? 0)
        ? totalTimeOf(plan)
        : totalTimeOf({ rounds: plan.rounds!.slice(0, begun), time: 0 });
    keepLatest(this.#overheads[fromCopy ? 'copy' : 'nothing'], starting + ending);
    this.#load.work += faults;
    this.#load.time += time;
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

  /** A seed starts from nothing as soon as that is affordable. Later ones mostly do so for their faults at start-up. */
  #withStart(candidate: Candidate): Candidate {
    const { space, plan } = candidate;
    if (!space.mayCopy) return candidate;
    const isWanted =
      plan.startup !== undefined ||
      this.#workFromNothing === 0 ||
      chance(FROM_NOTHING.percent, randomStream(plan.seed, 'explore', 'start'));
    const isAffordable = this.#workFromNothing + (this.#setup ?? Infinity) <= FROM_NOTHING.share * this.#work;
    if (plan.unsyncedStartup === true || (isWanted && isAffordable)) return candidate;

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
    const rate = this.#load.work > 0 && this.#load.time > 0 ? this.#load.work / this.#load.time : undefined;
    const time = fixedTime ?? this.#timeOfRounds(candidate, rate);
    const { plan, ...rest } = withRounds(withProcessors(candidate), time, isWanted);
    if (plan.maxSteps === undefined || candidate.space.base.maxSteps !== undefined) return { ...rest, plan };
    const steps = Math.round(
      STEP_LIMIT_FACTOR * (rate ?? USUAL_STEPS_PER_MS) * (totalTimeOf(plan) - plan.time),
    );
    return { ...rest, plan: { ...plan, maxSteps: plan.maxSteps + steps } };
  }

  #timeOfRounds({ space, plan }: Candidate, rate: number | undefined): number {
    const { copy, nothing } = this.#overheads;
    const overhead = plan.fromCopy ? (median(copy) ?? median(nothing)) : (median(nothing) ?? median(copy));
    const unmeasured = Math.min(UNMEASURED.factor * (plan.enoughAfter ?? plan.time), UNMEASURED.most);
    if (rate === undefined || overhead === undefined) return unmeasured;

    const timeFor = (work: number): number => Math.min(WORK_PER_OVERHEAD * work, MAX_STEPS) / rate;
    // A procedure starts programs, and loading one takes no steps. So its rounds have uncounted work too.
    return space.faults?.hasProcedures === true
      ? Math.max(unmeasured, timeFor(overhead))
      : timeFor(overhead + UNCOUNTED_STEPS);
  }
}

function withProcessors(candidate: Candidate): Candidate {
  const { plan } = candidate;
  const isOpen = plan.cpus === undefined && canHoldThreads(plan.host);
  return isOpen && chance(ONE_PROCESSOR_PERCENT, randomStream(plan.seed, 'explore', 'processors'))
    ? { ...candidate, plan: { ...plan, cpus: 1 } }
    : candidate;
}

const asSteps = ({ starting, faults, ending }: ByPhase): ByPhase => ({
  starting: STEPS_PER_MS * starting,
  faults: STEPS_PER_MS * faults,
  ending: STEPS_PER_MS * ending,
});

function keepLatest(samples: number[], value: number): void {
  if (samples.push(value) > MAX_SAMPLES) samples.shift();
}
