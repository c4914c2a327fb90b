/**
 * Fits dense faults and the length of runs to the time that a system takes to elect and to recover. A fault that ends
 * before an election changes nothing, and faults that follow each other faster than a recovery leave no operation to check.
 */
import { traitsOfCheck } from '../../../checkers/catalogue.ts';
import { MAX_SEND_KINDS } from '../../../nemesis/moments/sends.ts';
import { clamp, roundToThreeDigits } from '../../plan/faults/draw.ts';
import type { FaultSpace } from '../../plan/faults/drawing.ts';
import { TRACE_EVERY_MS } from '../../run/plan/recorders/statuses.ts';
import type { JudgedSeed } from '../outcome.ts';
import type { ReactionTimes } from '../report/history/reaction-times.ts';
import type { SearchSpace } from '../space/space.ts';
import { usualPace } from '../space/scenarios/draw.ts';

const FAULT_SCALES = { min: 0.5, max: 8 } as const;
/** A seed lasts at most this many times the plan's `time`. */
export const MAX_TIME_SCALE = 4;
/** How many elections, each with a recovery, a seed should have time for. */
const CYCLES = { short: 2, long: 8 } as const;
/** A shorter seed would cost little more than its start-up. */
const MIN_SHORT_MS = 3000;
/** Later seeds are not measured, so that the fit settles. */
const MAX_SAMPLES = 9;
/** If the leader has not changed in this many seeds, no node can take over. */
const FIXED_LEADER_SEEDS = 6;
/** Corrects a program's measured election time, which is too high: it is the slowest of a run, and includes polling delay. */
const PROGRAM_ELECTION_FACTOR = 0.6;

/** Until a seed has shown otherwise, a system is too costly for a long outage. */
const UNKNOWN_COST = { events: Infinity, bytes: 0, ops: 1 } as const;

export interface PaceReport extends ReactionTimes {
  /** The factor on the length of faults and on the time between them. */
  readonly scale: number;
  /** The lengths of seeds, in ms. Absent if the user has chosen them. */
  readonly times?: readonly number[] | undefined;
}

export class Pace {
  readonly #elections: number[] = [];
  readonly #firstElections: number[] = [];
  readonly #messages = new Set<string>();
  readonly #recoveries: number[] = [];
  /** How long a restart interrupts the service if no other node can take over. */
  readonly #outages: number[] = [];
  readonly #costs: NonNullable<FaultSpace['usualCost']>[] = [];
  #seedsWithOneLeader = 0;
  /** Whether no node has connected to another in any seed of a cluster. Undefined before the first. */
  #lacksSends: boolean | undefined;

  add(outcome: JudgedSeed, nodes = 1): void {
    const { course, findings, observed, messages = [], events, sentBytes = 0, virtual, ops } = outcome;
    if (virtual > 0 && ops > 0 && this.#costs.length < MAX_SAMPLES)
      this.#costs.push({ events: events / virtual, bytes: sentBytes / virtual, ops });
    for (const type of messages) if (this.#messages.size < MAX_SEND_KINDS) this.#messages.add(type);
    if (course?.firstElection !== undefined && this.#firstElections.length < MAX_SAMPLES)
      this.#firstElections.push(course.firstElection);
    if (observed !== undefined && nodes > 1)
      this.#lacksSends = this.#lacksSends !== false && observed.sends?.length === 0;

    const { election, recovery, restart } = course?.reactions ?? {};
    if (course?.leaderChanges !== undefined)
      this.#seedsWithOneLeader += course.leaderChanges > 0 ? -Infinity : 1;
    if (election !== undefined && this.#elections.length < MAX_SAMPLES) this.#elections.push(election);
    // A system that is stuck is not slow.
    const isStuck = findings.some(({ checker }) => traitsOfCheck(checker).showsOutage);
    if (recovery !== undefined && !isStuck && this.#recoveries.length < MAX_SAMPLES)
      this.#recoveries.push(recovery);
    if (restart !== undefined && !isStuck && this.#outages.length < MAX_SAMPLES)
      this.#outages.push(restart + (recovery ?? 0));
  }

  /** Returns undefined until something has been measured, and for a space without dense faults. */
  reportFor({ base, faults, isTimeFree, mayStretch }: SearchSpace): PaceReport | undefined {
    // No fault may last long enough to show a slow election. In a simulation, the first one takes about as long.
    const first = mayStretch ? median(this.#firstElections) : undefined;
    const election =
      median(this.#elections) ?? (first !== undefined && first > TRACE_EVERY_MS ? first : undefined);
    const outage = base.system.nodes === 1 ? median(this.#outages) : undefined;
    // Recoveries differ much with the fault, so one says little.
    const recovery = outage ?? (this.#recoveries.length > 1 ? median(this.#recoveries) : undefined);
    if (faults?.dense === undefined || (election ?? recovery) === undefined) return undefined;
    const usual = usualPace(faults);
    // A cluster serves while one node recovers. A single node needs as long again to serve.
    const reaction = Math.max(election ?? usual, (recovery ?? 0) / 2, 2 * (outage ?? 0));
    const scale = clamp(powerOfTwo(reaction / usual), FAULT_SCALES.min, FAULT_SCALES.max);
    const isSlow = mayStretch === true && election !== undefined && scale > 1;
    if (isTimeFree !== true && !isSlow) return { election, recovery, scale };
    const cycle = (election ?? usual) + (recovery ?? election!);
    const stretch = Math.min(powerOfTwo((CYCLES.long * cycle) / base.time), scale, MAX_TIME_SCALE);
    const long = base.time * Math.max(1, stretch);
    const short = roundToThreeDigits(Math.max(long / 3, CYCLES.short * cycle, MIN_SHORT_MS));
    // A required mark may need the plan's whole time.
    const hasShort = short <= 0.6 * long && !base.require.marks?.length;
    return { election, recovery, scale, times: hasShort ? [short, long] : [long] };
  }

  /** Returns the space from which to draw the next seed. */
  fit(root: SearchSpace): SearchSpace {
    const { configure } = root;
    return configure === undefined
      ? this.#fitOne(root)
      : { ...root, configure: (source) => this.#fitOne(configure(source)) };
  }

  #fitOne(given: SearchSpace): SearchSpace {
    const usual = (name: 'events' | 'bytes' | 'ops'): number =>
      median(this.#costs.map((cost) => cost[name])) ?? UNKNOWN_COST[name];
    const learned = {
      ...(given.faults?.dense?.isOwnCode === true && {
        usualCost: { events: usual('events'), bytes: usual('bytes'), ops: usual('ops') },
      }),
      ...(this.#lacksSends && { lacksSends: true }),
      ...(this.#messages.size > 0 && { messages: [...this.#messages] }),
    };
    const space =
      given.faults && Object.keys(learned).length > 0
        ? { ...given, faults: { ...given.faults, ...learned } }
        : given;
    const report = this.reportFor(space);
    if (report === undefined) return space;
    const { scale, times } = report;
    const election = report.election && report.election * (space.isProgram ? PROGRAM_ELECTION_FACTOR : 1);
    const pace = scale * usualPace(space.faults!);
    const hasFixedLeader = this.#seedsWithOneLeader >= FIXED_LEADER_SEEDS;
    // Two seeds in three are long, because logs need time to fill up to a snapshot.
    return {
      ...space,
      faults: { ...space.faults!, pace, election: election && Math.max(election, pace / 3), hasFixedLeader },
      time: times ? [...times, times.at(-1)!] : space.time,
    };
  }
}

export const median = (values: readonly number[]): number | undefined =>
  values.toSorted((a, b) => a - b)[(values.length - 1) >> 1];

/** Rounds towards 1, so that the noise of a measurement rarely changes the fit. */
const powerOfTwo = (ratio: number): number => 2 ** Math.trunc(Math.log2(ratio));
