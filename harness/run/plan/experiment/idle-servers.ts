/** Finds the built-in servers of a service, such as its database, that got no request during the workload. Their faults tested nothing. */
import { caveatEntry, describeIdleServer } from '../../../../checkers/caveats.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import { isProgram } from '../../../../systems/program.ts';
import type { Host } from '../../../hosts/host.ts';
import { planTopology } from '../../../plan/node-names.ts';
import type { Plan } from '../../../plan/plan.ts';
import type { RunContext } from '../load/make-load.ts';

/** Returns the bytes that the other nodes have sent to this one. */
export async function bytesOfferedTo(host: Host, to: NodeId): Promise<number> {
  const counters = await host.counters(
    host.nodes.filter((from) => from !== to).map((from) => ({ from, to })),
  );
  return counters.reduce((sum, { offered }) => sum + offered, 0);
}

export function serversOf(plan: Plan, { system, host }: RunContext): readonly NodeId[] {
  if (!isProgram(system) || plan.system.described === undefined || host.confirmsCuts) return [];

  const { kinds, clientNodes } = planTopology(plan);
  return Object.entries(kinds)
    .flatMap(([kind, nodes]) => (system.program.kinds?.[kind]?.dependency === undefined ? [] : nodes))
    .filter((node) => !clientNodes.includes(node));
}

/** Call before the load, so that a migration does not count. The returned function records the caveats. */
export async function watchServers(
  servers: readonly NodeId[],
  { host, history }: RunContext,
): Promise<() => Promise<void>> {
  const count = (): Promise<number[]> => Promise.all(servers.map((node) => bytesOfferedTo(host, node)));
  const before = await count();

  return async () => {
    const after = await count();
    for (const node of servers.filter((_, at) => after[at] === before[at]))
      history.record(
        caveatEntry({
          check: 'non-vacuity',
          part: `requests to ${node}`,
          stance: 'unchecked',
          cause: 'idle-server',
          reason: describeIdleServer(node),
          remedy: 'configure the service to use it, or set `require.comparisons: false` if it need not',
        }),
      );
  };
}
