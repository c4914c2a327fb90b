/** Follows the roles that the nodes report, for the operations whose `to` names one. */
import { caveatEntry } from '../../../../checkers/caveats.ts';
import { reportsLeading } from '../../../../checkers/run/outages/health.ts';
import type { Recorder } from '../../../../history/recorder.ts';
import type { NodeId, ProgramStatus, SystemTraits } from '../../../../systems/contract.ts';
import { planTopology, type Plan } from '../../../plan/index.ts';
import { destinationsOf } from '../../../plan/system/clients/destinations.ts';
import type { Host } from '../../../hosts/host.ts';
import type { Timeline } from '../../../hosts/timeline.ts';

/** In ms. As for a real client, a change of roles is known only after a delay. */
const POLL_INTERVAL_MS = 100;

interface RoleSources {
  readonly host: Host;
  readonly timeline: Timeline;
  readonly system: SystemTraits;
  readonly history: Recorder;
}

export interface RoleWatch {
  readonly nodesInRole: (role: string) => readonly NodeId[] | undefined;
  /** Resolves when every node has been asked once. */
  readonly whenKnown: Promise<unknown>;
  /** Records a caveat for each role that got none of its operations. */
  stop(): void;
}

/** Returns undefined if no operation goes to a role. */
export function watchRoles(
  plan: Plan,
  { host, timeline, system, history }: RoleSources,
): RoleWatch | undefined {
  const names = destinationsOf((plan.system.described ?? plan.system.extension)?.client);
  if (names.length === 0) return undefined;
  const { nodes, kinds, clientNodes } = planTopology(plan);
  const roles = names.filter((name) => !nodes.includes(name) && !Object.hasOwn(kinds, name));
  if (roles.length === 0) return undefined;

  const statuses = new Map<NodeId, ProgramStatus | undefined>();
  const end = new AbortController();
  const ask = async (node: NodeId): Promise<unknown> =>
    statuses.set(node, await host.status(node).catch(() => undefined));
  const follow = async (node: NodeId, first: Promise<unknown>): Promise<void> => {
    const signal = AbortSignal.any([end.signal]);
    for (await first; ; await ask(node)) {
      await timeline.sleepUntil(timeline.now() + POLL_INTERVAL_MS, signal);
      if (signal.aborted) return;
    }
  };
  const firstAnswers = clientNodes.map(ask);
  for (const [index, node] of clientNodes.entries()) void follow(node, firstAnswers[index]!);

  const hasRole = (node: NodeId, role: string): boolean => {
    const status = statuses.get(node);
    if (status === undefined) return false;
    if (role !== 'leader' && role !== 'followers') return status.role === role;
    return (
      reportsLeading(node, { role: status.role, leader: status.leader ?? null }, system.leaderRole) ===
      (role === 'leader')
    );
  };
  const asked = new Set<string>();
  const found = new Set<string>();
  return {
    nodesInRole(role) {
      if (!roles.includes(role)) return undefined;
      const holders = clientNodes.filter((node) => hasRole(node, role));
      asked.add(role);
      if (holders.length > 0) found.add(role);
      return holders;
    },
    whenKnown: Promise.all(firstAnswers),
    stop() {
      end.abort('over');
      for (const role of asked.difference(found))
        history.record(
          caveatEntry({
            check: 'plan',
            part: `operations for ${role}`,
            stance: 'unchecked',
            cause: 'not-exercised',
            reason: `no operation went to \`${role}\`, because no node that clients talk to reported that role`,
            remedy: 'correct `to` or `status`, or add a node with the role',
          }),
        );
    },
  };
}
