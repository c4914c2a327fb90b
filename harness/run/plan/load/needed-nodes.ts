/** Finds the nodes that clients depend on, in a plan that also starts other services, such as monitoring. */
import type { NodeId, SystemTraits } from '../../../../systems/contract.ts';
import { isProgram } from '../../../../systems/program.ts';
import type { Plan } from '../../../plan/index.ts';
import { planTopology } from '../../../plan/node-names.ts';

/**
 * Returns the nodes of the kinds that clients use, and of the kinds that those wait for at startup. Returns undefined if
 * these are all nodes. A built-in system has no bystanders.
 */
export function nodesNeededByClients(plan: Plan, system: SystemTraits): readonly NodeId[] | undefined {
  const { described, extension } = plan.system;
  if (!isProgram(system) || (described ?? extension?.compose) === undefined) return undefined;
  const { nodes, kinds, clientNodes } = planTopology(plan);
  const needed = new Set(
    Object.keys(kinds).filter((kind) => kinds[kind]!.some((node) => clientNodes.includes(node))),
  );
  for (const kind of needed) {
    const { after = [], afterStart = [] } = system.program.kinds?.[kind] ?? {};
    for (const earlier of [...after, ...afterStart]) needed.add(earlier);
  }
  const found = [...needed].flatMap((kind) => kinds[kind] ?? []);
  return found.length === 0 || found.length === nodes.length ? undefined : found;
}
