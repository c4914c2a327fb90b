/**
 * A plan's `rounds` precede its own load and faults, which are its *last round*. An entry of `nemesis` belongs to the round that it
 * names, and otherwise to the last. Each round counts its times from its own start.
 */
import type { NemesisEntry } from '../../nemesis/faults/index.ts';
import { subSeed } from '../../nemesis/random.ts';
import type { Plan } from './plan.ts';

export type Round = NonNullable<Plan['rounds']>[number];

export const inRound = (entry: NemesisEntry, round: number | undefined): NemesisEntry => {
  const { round: _, ...timing } = entry.timing;
  return { ...entry, timing: round === undefined ? timing : { ...timing, round } };
};

/** Returns the time that all rounds take together, without their ends. */
export const totalTimeOf = ({ rounds = [], time }: Pick<Plan, 'rounds' | 'time'>): number =>
  rounds.reduce((sum, round) => sum + round.time, time);

/** Returns a plan that has only the round `nth`, counted from 1, with the same faults and load. Without `nth`, that is the last. */
export function roundAlone({ rounds = [], ...plan }: Plan, nth?: number): Plan {
  const round = nth === undefined ? undefined : rounds[nth - 1];
  const nemesis = plan.nemesis
    .filter(({ timing }) => timing.round === (round && nth))
    .map((entry) => (round === undefined ? entry : inRound(entry, undefined)));
  if (round === undefined) return { ...plan, nemesis };

  const { enoughAfter: _, calmPeriods: __, ...rest } = plan;
  const { burst: ___, ...workload } = plan.workload;
  const { time, scenarios, rate = workload.rate, ops = workload.ops, burst } = round;
  // A round keeps its random choices when others are removed.
  const label = `round of ${time} ${rounds.slice(0, nth).filter((other) => other.time === time).length}`;
  const seedOf = (part: 'faults' | 'workload'): number => subSeed(plan.seeds[part] ?? plan.seed, label) >>> 0;
  return {
    ...rest,
    workload: { ...workload, rate, ops, ...(burst && { burst }) },
    nemesis,
    time,
    scenarios,
    seeds: { ...plan.seeds, faults: seedOf('faults'), workload: seedOf('workload') },
  };
}

/** Returns the plan with only these of its `rounds`, counted from 1, before its last. */
export function withOnlyRounds(plan: Plan, kept: readonly number[]): Plan {
  if (kept.length === 0) return roundAlone(plan);
  return {
    ...plan,
    rounds: kept.map((nth) => plan.rounds![nth - 1]!),
    nemesis: plan.nemesis.flatMap((entry) => {
      const { round } = entry.timing;
      return round === undefined
        ? entry
        : kept.includes(round)
          ? inRound(entry, kept.indexOf(round) + 1)
          : [];
    }),
  };
}
