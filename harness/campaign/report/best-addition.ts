/** Chooses the one change to the plan of a program with which its campaigns would check most. */
import { ownProperty } from '../../plan/fields/diagnostic.ts';
import { uncheckedInvariantsOf } from '../../plan/system/chosen-invariants.ts';
import type { SearchSpace } from '../space/space.ts';
import { untestedSituations, type CoveredSituation } from './situation-coverage.ts';
import { dependencyKindsOf } from '../../plan/system/service.ts';
import { stateRulesOf } from '../../plan/system/fields/invariant-fields.ts';

/** A check that is missing comes before a situation that is: without it, the harm of any situation can go unseen. */
export function bestAddition(
  { base, faults }: SearchSpace,
  situations: readonly CoveredSituation[],
): string | undefined {
  const { described, nodes } = base.system;
  const lacked = uncheckedInvariantsOf(base)?.flatMap(({ fields }) => fields) ?? [];
  const hasEqualPeers =
    nodes > 2 && ownProperty(described, 'command') !== undefined && described?.protocol === undefined;
  if (hasEqualPeers && faults?.hasRoles === false)
    return 'if the nodes elect a leader, add `system.status`, so that faults can depose it and the rules of consensus apply';
  if (dependencyKindsOf(described).length > 0 && stateRulesOf(described).length === 0)
    return 'only the responses were checked; add a rule on the stored data to `system.invariants`, such as a query for orders without a shipment';
  const client = ownProperty(described, 'client');
  const readsLocally =
    ownProperty(client, 'local') !== undefined ||
    [ownProperty(client, 'operations')].flat().includes('local');
  if (described !== undefined && lacked.includes('stateHash') && !readsLocally)
    return "the replicas' data was never compared; add `stateHash` to `system.status`, or the operation `local` to the client";
  const count = (field: string): number => lacked.filter((other) => other === field).length;
  const [field] = lacked.toSorted((a, b) => count(b) - count(a));
  return untestedSituations(situations)[0]?.advice ?? (field && `add \`${field}\` to \`system.status\``);
}

/** Returns the faults of the search together with `move` and `dns`, if those would be new and the nodes can survive them. */
export function suggestedFaults({ faults, usesNames }: SearchSpace): readonly string[] | undefined {
  const added = (['move', 'dns'] as const).filter((name) => faults?.families.includes(name) === false);
  if (faults === undefined || usesNames !== true || added.length < 2) return undefined;
  return [...faults.families, ...(faults.modes.includes('forget') ? ['forget'] : []), ...added];
}
