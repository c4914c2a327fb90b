/** Builds the parameter space for exploring a plan that was loaded from a file. */
import { loadPlan, type Catalogue, type Overrides, type Plan } from '../../plan/index.ts';
import { isBuiltInSwarm, lackedFaults, neededFaults } from '../../plan/needed-faults.ts';
import { UnexplorableError, type SearchSpace } from './space.ts';
import { buildSwarmSpace, type SwarmOptions } from './swarm.ts';

/** `overrides` are those with which `plan` was loaded. */
export function loadSwarmSpace(
  file: string,
  plan: Plan,
  catalogue: Catalogue,
  { set = [], ...overrides }: Overrides,
  pinnedChoices: SwarmOptions['pinnedChoices'] = {},
  whyUnrunnable?: SwarmOptions['whyUnrunnable'],
): SearchSpace | { readonly problem: string } {
  const { host, seed } = plan;
  const fixedPaths = set.map((setting) => setting.split('=', 1)[0]!.trim());
  try {
    return buildSwarmSpace(plan, {
      catalogue,
      host,
      pinnedChoices,
      whyUnrunnable,
      skipsInvalidChoices:
        isBuiltInSwarm(file) && lackedFaults(neededFaults(plan), catalogue.hosts[host]).length > 0,
      resolve: (settings) =>
        loadPlan(file, { ...overrides, host, seed, set: [...set, ...settings] }, catalogue),
      fixedPaths,
      isTimeFixed: overrides.time !== undefined || fixedPaths.includes('time'),
    });
  } catch (error) {
    if (error instanceof UnexplorableError) return { problem: error.message };
    throw error;
  }
}
