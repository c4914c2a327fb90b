/** Finds the faults that hit only nodes on which no client seems to depend. That is inferred from the order of startup, so it stops no gate. */
import { isList } from '../../history/json.ts';
import type { OwnCaveat } from '../caveats.ts';
import type { Fault } from './faults.ts';

/** Returns whether a fault may have affected one of the `needed` nodes. A fault on all links has no targets. */
export function mayAffect({ targets }: Fault, needed: readonly string[]): boolean {
  const hit = listTargetNodes(targets);
  return hit.length === 0 || hit.some((node) => needed.includes(node));
}

/** Returns one caveat for each type of fault that never reached a needed node. If no fault did, they have no `part`. */
export function bystanderCaveats(faults: readonly Fault[], needed: readonly string[]): readonly OwnCaveat[] {
  const isAllInVain = !faults.some((fault) => mayAffect(fault, needed));
  return [...new Set(faults.map(({ name }) => name))].flatMap((name) => {
    const sameNamedFaults = faults.filter((fault) => fault.name === name);
    if (sameNamedFaults.some((fault) => mayAffect(fault, needed))) return [];
    const hit = [...new Set(sameNamedFaults.flatMap(({ targets }) => listTargetNodes(targets)))].join(', ');
    return {
      stance: 'scope' as const,
      cause: 'bystanders' as const,
      part: isAllInVain ? undefined : name,
      reason: `no ${name} reached a node that clients are known to depend on (${needed.join(', ')}), only ${hit}`,
      remedy: "name a node or kind in the fault's `target`",
    };
  });
}

/** A target is a node, or one of its processes as `NODE.PROCESS`. */
function listTargetNodes(targets: Fault['targets']): readonly string[] {
  return isList(targets) ? targets.map((target) => String(target).split('.', 1)[0]!) : [];
}
