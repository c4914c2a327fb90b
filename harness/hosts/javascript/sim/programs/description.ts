/** What the placeholders in a program's plan mean on a simulated node, and which command that node runs. */
import type { NodeId } from '../../../../../systems/contract.ts';
import type { NodeProgram, ProgramNode, ProgramSystem } from '../../../../../systems/program.ts';
import type { Topology } from '../../../topology.ts';
import { nodeAddress } from '../../addresses.ts';
import { dataFolderOf, launchOf } from './process.ts';

export function describeNode(
  id: NodeId,
  { nodes, kinds }: Topology,
  options: ProgramNode['options'],
  addressOf: (node: NodeId) => string = (node) => nodeAddress(nodes, node)!,
): Omit<ProgramNode, 'restarted'> {
  return {
    id,
    nodes,
    kinds,
    kind: Object.keys(kinds).find((name) => kinds[name]!.includes(id)),
    at: (node, port) => `${node}:${port}`,
    // It changes when the node moves.
    get address() {
      return addressOf(id);
    },
    addressOf,
    pathOf: (name) => name,
    data: dataFolderOf(id),
    options,
  };
}

export function programOf({ program }: ProgramSystem, { kind }: Pick<ProgramNode, 'kind'>): NodeProgram {
  return kind === undefined ? program : program.kinds![kind]!;
}

/** Returns the files that the commands of a program's nodes name. */
export function entriesOf(system: ProgramSystem, topology: Topology, folder: string): readonly string[] {
  const entries = topology.nodes.map((id) => {
    const description = { ...describeNode(id, topology, {}), restarted: false };
    return launchOf(programOf(system, description), description, folder).main;
  });
  return [...new Set(entries)];
}
