/** Finds the nodes that clients depend on, in a plan that also starts other services, such as monitoring. */
import type { NodeId, SystemTraits } from '../../../../systems/contract.ts';
import { isProgram } from '../../../../systems/program.ts';
import type { Plan } from '../../../plan/index.ts';
import { planTopology } from '../../../plan/node-names.ts';

/**
 * Returns the nodes of the kinds that clients use, of the workers on a built-in server, and of the kinds that those wait
 * for at startup. Returns undefined if these are all nodes. A built-in system has no bystanders.
 */
export function nodesNeededByClients(plan: Plan, system: SystemTraits): readonly NodeId[] | undefined {
  const { described, extension } = plan.system;
  if (!isProgram(system) || (described ?? extension?.compose) === undefined) return undefined;
  const { nodes, kinds, clientNodes } = planTopology(plan);
  const definitions = system.program.kinds ?? {};
  const isWorker = (kind: string): boolean =>
    definitions[kind]?.after?.some((earlier) => definitions[earlier]?.dependency !== undefined) === true;
  const needed = new Set(
    Object.keys(kinds).filter(
      (kind) => isWorker(kind) || kinds[kind]!.some((node) => clientNodes.includes(node)),
    ),
  );
  for (const kind of needed) {
    const { after = [], afterStart = [] } = definitions[kind] ?? {};
    for (const earlier of [...after, ...afterStart]) needed.add(earlier);
  }
  const found = [...needed].flatMap((kind) => kinds[kind] ?? []);
  return found.length === 0 || found.length === nodes.length ? undefined : found;
}
