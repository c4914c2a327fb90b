/** Locates the built-in plan for a seeded bug: `plans/bugs/<system>/<bug>.yaml`. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { packagePath } from '../../../platform/node/built.ts';

/** Returns the package's `plans` directory, or undefined if it is missing. */
export function shippedPlans(): string | undefined {
  const folder = packagePath('plans');
  return existsSync(folder) ? folder : undefined;
}

/** Returns the path of the plan, or undefined if the bug has none. */
export function bugPlan(system: string, bug: string, plans = shippedPlans()): string | undefined {
  if (plans === undefined) return undefined;
  const file = join(plans, 'bugs', system, `${bug}.yaml`);
  return existsSync(file) ? file : undefined;
}
