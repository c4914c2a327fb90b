/** Validates a plan that was generated or changed in memory. */
import { stringifyPlan, type Catalogue, type Plan } from './index.ts';
import { resolvePlan } from './resolve.ts';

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
