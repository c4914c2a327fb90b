/** Decides whether the sandbox process of a run may serve other runs too. */
import { isProgram } from '../../../../systems/program.ts';
import type { Plan } from '../../../plan/index.ts';
import { loadPlanSystem } from '../../../plan/system/system-of.ts';
import { describeUserModules } from '../../../plan/system/user-code.ts';

/**
 * Returns false if code in the sandbox process could carry something from one run to the next: a user's module, a
 * library with counters or random ids, or the random generator behind TLS and passwords.
 */
export async function isSandboxReusable(plan: Plan): Promise<boolean> {
  const { described, extension, launches } = plan.system;
  const fields = described ?? extension;
  const isSecure = fields?.tls !== undefined || fields?.login !== undefined;
  if (describeUserModules(plan) !== undefined || isSecure || launches !== undefined) return false;
  if (described !== undefined) return described.protocol === undefined && described.client?.sql === undefined;
  const system = await loadPlanSystem(plan.system);
  return isProgram(system) && system.isReusable === true;
}
