/** Makes a plan that was generated or changed in memory what its file would give. */
import { stringifyPlan, type Catalogue, type Plan } from './index.ts';
import { resolvePlan } from './resolve.ts';
import { defaultSupportedWeights } from './catalogue/offered.ts';
import { systemEntryOf } from './catalogue/system-entry.ts';
import { planWorkloadEntry } from './catalogue/workload-entry.ts';

type RevalidationResult =
  | { readonly plan: Plan; readonly problem?: undefined }
  | { readonly plan?: undefined; readonly problem: string };

/** Returns the plan as it would be read from its file, or its first error. */
export function revalidate(plan: Plan, catalogue: Catalogue): RevalidationResult {
  const resolved = resolvePlan(stringifyPlan(plan), 'plan.yaml', {}, catalogue);
  if ('plan' in resolved) return { plan: resolved.plan };
  const { path, message } = resolved.problems[0]!;
  return { problem: `${path}: ${message}` };
}

/** A file that lists operations has no `ops`, but the final write is drawn by them. This is much cheaper than `revalidate`. */
export function withStoredWeights(plan: Plan, catalogue: Catalogue): Plan {
  const { workload } = plan;
  if (workload.operations === undefined) return plan;
  const ops = defaultSupportedWeights(planWorkloadEntry(workload, catalogue), systemEntryOf(plan, catalogue));
  return { ...plan, workload: { ...workload, ops } };
}
