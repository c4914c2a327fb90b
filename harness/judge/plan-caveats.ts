/** Lists what a system offers, and its plan leaves unused. */
import type { Caveat } from '../../checkers/caveats.ts';
import { joinWithAnd } from '../../history/wording.ts';
import type { SystemTraits } from '../../systems/contract.ts';
import { workloads } from '../../workloads/index.ts';
import type { Workload } from '../../workloads/types.ts';
import { isSystemPath } from '../hosts/system-path.ts';
import type { Plan } from '../plan/plan.ts';
import { hasInvariants } from '../plan/system/chosen-invariants.ts';

export function caveatsOfPlan(plan: Plan, system: SystemTraits, workload: Workload): readonly Caveat[] {
  return [...unusedInvariants(plan, system), ...unusedOperations(plan, system, workload)];
}

/** A plan that lists its `checks` gets no others. */
function unusedInvariants(
  { checks, system: { name, described } }: Plan,
  { invariants = [] }: Pick<SystemTraits, 'invariants'>,
): readonly Caveat[] {
  const hasRules = hasInvariants(described) || (isSystemPath(name) && invariants.length > 0);
  if (!hasRules || checks.includes('invariants')) return [];
  return [
    {
      check: 'invariants',
      cause: 'not-judged',
      reason: "the system's invariants were not checked",
      remedy: 'add `invariants` to `checks`',
    },
  ];
}

/** A system may offer the operations of other workloads too, but a name that no workload knows is probably misspelled. */
function unusedOperations(
  plan: Plan,
  { operations }: Pick<SystemTraits, 'operations'>,
  workload: Workload,
): readonly Caveat[] {
  if (!isSystemPath(plan.system.name)) return [];

  const namesOf = ({ functions, needs, words = {} }: Workload): readonly string[] => [
    ...Object.keys(functions),
    ...needs,
    ...Object.values(words),
  ];
  const known = new Set(['local', ...[workload, ...Object.values(workloads)].flatMap(namesOf)]);
  const unused = operations.filter((name) => !known.has(name)).map((name) => `${name}()`);
  if (unused.length === 0) return [];
  return [
    {
      check: 'workload',
      part: 'operations',
      cause: 'not-exercised',
      reason: `no client invokes ${joinWithAnd(unused)}`,
      remedy: `the workload has ${joinWithAnd(Object.keys(workload.functions))}`,
    },
  ];
}
