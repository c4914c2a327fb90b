/** Implements the moments `role-change` and `term-change` by polling the nodes' statuses, which works on every host. */
import type { NodeId, ProgramStatus } from '../../systems/contract.ts';
import type { Clock } from '../clock.ts';
import type { NemesisHost } from '../host.ts';
import { unheldNode, type HeldNode, type Moment } from './moment.ts';

/** Polling intervals in ms. While no node leads, an election is about to change roles. */
const POLL_INTERVALS_MS = { led: 120, leaderless: 40 } as const;

export interface StatusSource {
  readonly host: NemesisHost;
  readonly clock: Clock;
  readonly leaderRole?: string;
}

/** Resolves with the first node whose status shows the change, or with undefined if `signal` aborts first. */
export async function nextStatusChange(
  moment: Moment,
  { host, clock, leaderRole = 'leader' }: StatusSource,
  signal: AbortSignal,
): Promise<HeldNode | undefined> {
  const { nth = 1, node: wanted } = moment;
  const latest = new Map<NodeId, ProgramStatus>();
  const changes = new Map<NodeId, number>();
  while (!signal.aborted) {
    const start = clock.now();
    const nodes = host.nodes.filter((node) => host.state(node) === 'up');
    const statuses = await Promise.all(nodes.map((node) => host.status(node, POLL_INTERVALS_MS.led)));
    for (const [index, node] of nodes.entries()) {
      const before = latest.get(node);
      const status = statuses[index];
      if (status === undefined) continue;
      latest.set(node, status);
      if (before === undefined || (wanted ?? node) !== node || !matchesStatusChange(moment, before, status))
        continue;
      changes.set(node, (changes.get(node) ?? 0) + 1);
      if (changes.get(node) === nth && !signal.aborted) return unheldNode(node);
    }
    const isLed = statuses.some((status) => status?.role === leaderRole);
    await clock.sleepUntil(start + (isLed ? POLL_INTERVALS_MS.led : POLL_INTERVALS_MS.leaderless), signal);
  }
  return undefined;
}

function matchesStatusChange(
  { operation, to }: Moment,
  before: ProgramStatus,
  after: ProgramStatus,
): boolean {
  if (operation === 'term-change') return after.term !== before.term;
  return after.role !== before.role && (to ?? after.role) === after.role;
}
