/** Where the time of a campaign went, and how many faults that bought. */
import { FaultLog } from '../../../checkers/run/faults.ts';
import type { Op } from '../../../history/op.ts';
import { PHASES, type ByPhase } from '../../run/plan/phases.ts';

export interface SeedCost {
  /** The number of faults that took effect. */
  readonly faults: number;
  /** The real time of each phase. */
  readonly ms: ByPhase;
}

export interface CampaignCost extends Pick<SeedCost, 'faults'> {
  /** The share of the seeds' time that each phase took, from 0 to 1. */
  readonly shares: ByPhase;
  /** The CPU time of the search, with its nodes and without shrinking. Absent if seeds ran on a queue. */
  readonly cpuMs?: number | undefined;
  readonly faultsPerCpuMinute?: number | undefined;
}

export const NO_COST: SeedCost = { faults: 0, ms: { starting: 0, faults: 0, ending: 0 } };

/** A procedure counts as one fault, whatever its steps are. */
export function countEffectiveFaults(history: readonly Op[]): number {
  const log = new FaultLog();
  for (const op of history) log.push(op);
  return log.faults.filter(({ tookEffect, procedure }) => tookEffect === true && procedure === undefined)
    .length;
}

const byPhase = (value: (phase: keyof ByPhase) => number): ByPhase =>
  Object.fromEntries(PHASES.map((phase) => [phase, value(phase)])) as ByPhase;

export const addCost = (sum: SeedCost, more = NO_COST): SeedCost => ({
  faults: sum.faults + more.faults,
  ms: byPhase((phase) => sum.ms[phase] + more.ms[phase]),
});

/** Returns undefined if no seed was measured. */
export function campaignCost({ faults, ms }: SeedCost, cpuMs: number | undefined): CampaignCost | undefined {
  const total = ms.starting + ms.faults + ms.ending;
  if (total === 0) return undefined;
  return {
    faults,
    shares: byPhase((phase) => Math.round((1000 * ms[phase]) / total) / 1000),
    ...(cpuMs && {
      cpuMs: Math.round(cpuMs),
      faultsPerCpuMinute: Math.round((600_000 * faults) / cpuMs) / 10,
    }),
  };
}

/** Weighs the shares of shards by their CPU time. */
export function mergedCost(costs: readonly CampaignCost[]): CampaignCost | undefined {
  const sum = costs
    .map(({ faults, shares, cpuMs = 1 }) => ({ faults, ms: byPhase((phase) => shares[phase] * cpuMs) }))
    .reduce(addCost, NO_COST);
  const cpuMs = costs.reduce((total, cost) => total + (cost.cpuMs ?? NaN), 0);
  return campaignCost(sum, cpuMs || undefined);
}
