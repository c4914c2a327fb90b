/** Helpers that build plans for a test system on the simulated host. */
import { formatProblems, loadCatalogue, type Catalogue, type Plan } from '../../harness/plan/index.ts';
import { resolvePlan } from '../../harness/plan/resolve.ts';

export interface TestCatalogue {
  readonly catalogue: Catalogue;
  /** The path of the system's module. */
  readonly path: string;
}

export interface PlanOptions {
  readonly seed: number;
  readonly bug?: string;
  /** Additional YAML lines for the plan. */
  readonly extraYaml?: string;
}

export async function loadTestCatalogue(path: string): Promise<TestCatalogue> {
  const text = `system: { name: ${path} }`;
  return { path, catalogue: await loadCatalogue([{ file: 'p.yaml', text }]) };
}

/** Returns a plan that tests the given object type with the workload of the same name. */
export function createTestPlan(
  { path, catalogue }: TestCatalogue,
  object: string,
  { seed, bug, extraYaml = '' }: PlanOptions,
): Plan {
  const bugs = bug === undefined ? '' : bug;
  const text = `
system: { name: ${path}, options: { object: ${object} }, bugs: [${bugs}] }
host: sim
workload: { name: ${object}, clients: 6, rate: 200/s }
time: 6s
seed: ${seed}
${extraYaml}
`;
  const resolved = resolvePlan(text, 'p.yaml', {}, catalogue);
  if ('problems' in resolved) throw new Error(formatProblems(resolved.problems));
  return resolved.plan;
}
