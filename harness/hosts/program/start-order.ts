/** Starts the nodes of a program for the first time, in the order that the dependencies between node kinds require. */
import type { Program } from '../../../systems/program.ts';
import type { ProgramNode } from './program-node.ts';
import type { Readiness } from './readiness.ts';

/** Resolves when all nodes run. Waits for a node to be ready only if another node depends on that. */
export async function startInOrder(
  program: Program,
  nodes: readonly ProgramNode[],
  readiness: Readiness,
): Promise<void> {
  const started = new Map<string | undefined, Promise<void>>();
  const nodesOf = (kind: string | undefined): readonly ProgramNode[] =>
    nodes.filter((node) => node.kind === kind);
  const start = async (node: ProgramNode): Promise<void> => {
    await node.setUp();
    await node.start();
  };
  const startKind = async (kind: string | undefined): Promise<void> => {
    const earlier = kind === undefined ? [] : (program.kinds?.[kind]?.after ?? []);
    await Promise.all(earlier.map(once));
    if (earlier.length > 0) await readiness.atStart(earlier.flatMap(nodesOf), nodes);
    const own = nodesOf(kind);
    if (own[0]?.program.inTurn !== true) return void (await Promise.all(own.map(start)));
    for (const [index, node] of own.entries()) {
      await start(node);
      await readiness.atStart(own.slice(0, index + 1), nodes);
    }
  };
  const once = (kind: string | undefined): Promise<void> => {
    if (!started.has(kind)) started.set(kind, startKind(kind));
    return started.get(kind)!;
  };
  await Promise.all(nodes.map(({ kind }) => once(kind)));
}
