/** Passes that simplify settings: default options, a reliable network, and only the relevant check. */
import { asksForInvariants } from '../../../plan/system/chosen-invariants.ts';
import type { OptionSpec } from '../../../../systems/contract.ts';
import type { CheckName, Plan } from '../../../plan/index.ts';
import { replaceFaultEffect, type Fault } from '../change.ts';
import type { FailingRun, Pass } from '../failing.ts';
import { minimizeItems, firstFailingCandidate } from './fewer.ts';

/** Constant message latency and fsync time, in ms. */
const CONSTANT_LATENCY = { min: 1, max: 1 };

export const resetOptionsPass = (options: { readonly [name: string]: OptionSpec }): Pass => ({
  name: 'default options',
  shrink(from, attempt) {
    const set = Object.keys(options).filter(
      (name) => from.plan.system.options[name] !== options[name]!.default,
    );
    const withDefaults = (plan: Plan, keptNames: readonly string[]): Plan => ({
      ...plan,
      system: {
        ...plan.system,
        options: Object.fromEntries(
          Object.entries(plan.system.options).map(([name, value]) => [
            name,
            keptNames.includes(name) ? value : (options[name]?.default ?? value),
          ]),
        ),
      },
    });
    return minimizeItems(from, set, attempt, withDefaults);
  },
});

/**
 * Lowers count options that differ from their defaults. For example, a snapshot every ten entries needs fewer
 * operations than one every fifty.
 */
export const lowerCountOptions = (options: { readonly [name: string]: OptionSpec }): Pass => ({
  name: 'low counts',
  async shrink(from, attempt) {
    let best = from;
    for (const [name, spec] of Object.entries(options)) {
      const value = best.plan.system.options[name];
      if (spec.kind !== 'count' || typeof value !== 'number' || value === spec.default) continue;
      const lower = [spec.min, ...smallerCounts(value)].filter((count) => count >= spec.min && count < value);
      best =
        (await firstFailingCandidate(
          best,
          lower.map((count) => ({
            ...best.plan,
            system: { ...best.plan.system, options: { ...best.plan.system.options, [name]: count } },
          })),
          attempt,
        )) ?? best;
    }
    return best;
  },
});

/** Returns an eighth, a quarter and a half of `value`, rounded down. */
function smallerCounts(value: number): number[] {
  return [8, 4, 2].map((share) => Math.floor(value / share));
}

/** Removes irrelevant seeded bugs. Keeps at least one, because a violation without a seeded bug has another cause. */
export const fewerBugs: Pass = {
  name: 'fewer bugs',
  shrink: (from, attempt) =>
    minimizeItems(
      from,
      from.plan.system.bugs,
      attempt,
      (plan, bugs) => ({ ...plan, system: { ...plan.system, bugs } }),
      { atLeast: 1 },
    ),
};

/** Makes the network reliable and latencies constant, all at once or else one setting at a time. */
export const reliableNetwork: Pass = {
  name: 'a plain network',
  async shrink(from, attempt) {
    const steps = [
      { loss: 0 },
      { duplicate: 0 },
      { reorder: 0 },
      { latency: CONSTANT_LATENCY },
      { fsync: CONSTANT_LATENCY },
    ];
    const with_ = (plan: Plan, step: Partial<Plan['sim']>): Plan => ({
      ...plan,
      sim: { ...plan.sim, ...step },
    });
    const all = Object.assign({}, ...steps) as Partial<Plan['sim']>;
    let best: FailingRun = from;
    for (const step of [all, ...steps]) {
      const candidate = with_(best.plan, step);
      if (JSON.stringify(candidate.sim) === JSON.stringify(best.plan.sim)) continue;
      best = (await attempt(candidate)) ?? best;
    }
    return best;
  },
};

/**
 * Tries to disable duplication, stalled partitions, reordering and loss between Maelstrom nodes, in that order. The
 * courses' networks lack the first three, so the shrunk plan must keep them only if the violation depends on them.
 */
export const reliableMessages: Pass = {
  name: 'a plain network',
  retries: 1,
  async shrink(from, attempt) {
    let best: FailingRun = from;
    for (const simplify of [
      withoutRandomFault('duplicate'),
      withoutStalls,
      withoutRandomFault('reorder'),
      withoutRandomFault('loss'),
    ]) {
      const candidate = simplify(best.plan);
      if (JSON.stringify(candidate) !== JSON.stringify(best.plan)) best = (await attempt(candidate)) ?? best;
    }
    return best;
  },
};

const withoutRandomFault =
  (chance: 'duplicate' | 'reorder' | 'loss') =>
  (plan: Plan): Plan => ({
    ...plan,
    ...(plan.network && { network: { ...plan.network, [chance]: 0 } }),
    ...(plan.schedule && { schedule: plan.schedule.flatMap((fault) => withoutPacketEffect(chance, fault)) }),
  });

function withoutStalls(plan: Plan): Plan {
  const schedule = plan.schedule?.map((fault) =>
    fault.effect.fault === 'partition' && fault.effect.mode === 'stall'
      ? replaceFaultEffect(fault, { ...fault.effect, mode: 'discard' })
      : fault,
  );
  return { ...plan, ...(schedule && { schedule }) };
}

function withoutPacketEffect(chance: 'duplicate' | 'reorder' | 'loss', fault: Fault): readonly Fault[] {
  if (fault.effect.fault !== 'packet' || fault.effect[chance] === 0) return [fault];
  const effect = { ...fault.effect, [chance]: 0 };
  return effect.duplicate + effect.reorder + effect.loss + (effect.late ?? 0) === 0
    ? []
    : [replaceFaultEffect(fault, effect)];
}

/** Keeps only the failing check, if the plan lists it. */
export const onlyFailingCheck = (check: string): Pass => ({
  name: 'other checks',
  async shrink(from, attempt) {
    const { plan } = from;
    // A stored plan that declares invariants checks them, and the status requests are part of the run.
    const isKept = asksForInvariants(plan.system.described ?? plan.system.extension);
    const checks = plan.checks.filter(
      (name: CheckName) => name === check || name === 'settled-state' || (isKept && name === 'invariants'),
    );
    if (!checks.some((name) => name === check) || checks.length === plan.checks.length) return from;
    return (await firstFailingCandidate(from, [{ ...plan, checks }], attempt)) ?? from;
  },
});

export const noStartupFaults: Pass = {
  name: 'no startup faults',
  retries: 1,
  async shrink(from, attempt) {
    const { startup, ...plan } = from.plan;
    return (startup && (await attempt(plan))) ?? from;
  },
};

export const noBursts: Pass = {
  name: 'no bursts',
  async shrink(from, attempt) {
    const { burst, ...workload } = from.plan.workload;
    return (burst && (await attempt({ ...from.plan, workload }))) ?? from;
  },
};
