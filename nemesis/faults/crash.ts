/**
 * Kills nodes with SIGKILL and restarts them on their data. Whether unsynced writes are lost depends on the host. For
 * an external program, the lost data is recorded in the history.
 *
 * The fault counts as observed if each node is down after the kill and runs again after the restart, unless another
 * fault still holds it down or allows it to halt.
 */
import { z } from 'zod';
import type { NodeId } from '../../systems/contract.ts';
import type { Target, Timing } from '../entry.ts';
import { effectFields, type ActiveFault, type Fault, type StartOptions } from '../fault.ts';
import type { StopNode } from '../holds.ts';
import type { DataLoss } from '../host.ts';
import {
  restartNodes,
  targetsInStates,
  getNodeStates,
  targetText,
  type RestartResult,
} from './node-fault.ts';

/** SIGKILL, and a restart when `for` is over; `for: 0` restarts at once. */
export interface CrashEntry {
  readonly fault: 'crash';
  readonly target: Target;
  readonly timing: Timing;
}

const { about, nodes } = effectFields;
const effectSchema = z.strictObject({ fault: z.literal('crash'), about, nodes }).readonly();

export const crash: Fault<CrashEntry, z.infer<typeof effectSchema>> = {
  name: 'crash',
  about: 'kill nodes (SIGKILL) and restart them with the data on their disks',
  parameters: [{ name: 'target', about: 'which nodes' }],
  defaults: { target: 'one', every: 10_000, for: 2000 },
  needs: ['crash', 'restart', 'state'],
  canHitProcess: true,
  effect: effectSchema,
  recordedParameters: ({ target }) => ({ target: targetText(target) }),

  async resolveEffect({ target }, options) {
    // A node that another fault has crashed stays down until both faults have ended. A node that ended by itself is
    // skipped.
    const hit = await targetsInStates(target, ['up', 'paused', 'down'], options);
    if ('skipped' in hit) return hit;
    return { effect: { fault: 'crash', about: hit.nodes.join(' '), nodes: hit.nodes } };
  },

  start({ nodes }, options) {
    const lost: Record<NodeId, DataLoss> = {};
    const kill: StopNode = (node) => {
      const crashed = options.host.crash(node);
      // Record the data loss in a callback. An extra `await` would change the order of events in a simulation.
      crashed.then((loss) => loss && (lost[node] = loss)).catch(() => undefined);
      return crashed;
    };
    return holdNodesDown(nodes, kill, lost, options);
  },
};

/**
 * Stops `nodes` by calling `end`, and keeps them down until the fault is healed. `end` fills `lost` with the data that
 * each node lost, which is recorded as the fault's evidence.
 */
export async function holdNodesDown(
  nodes: readonly NodeId[],
  end: StopNode,
  lost: Readonly<Record<NodeId, DataLoss>>,
  { host, holds }: StartOptions,
): Promise<ActiveFault> {
  const release = await holds.holdNodes(nodes, 'down', end);
  const killed = getNodeStates(host, nodes);
  // A node that halted because of another fault counts as killed.
  const halted = nodes.filter((node) => killed[node] === 'halted' && holds.mayHalt(node));
  let restartResult: RestartResult | undefined;
  return {
    targets: nodes,
    async stop() {
      restartResult = await restartNodes(nodes, release, { host, holds });
    },
    observe() {
      const { statesAfter = {}, heldNodes = [] } = restartResult ?? {};
      return {
        observed: nodes.every(
          (node) =>
            (killed[node] === 'down' || halted.includes(node)) && restartResult?.isRestored(node) === true,
        ),
        evidence: {
          killed,
          after: statesAfter,
          ...(heldNodes.length > 0 && { held: heldNodes }),
          ...(Object.keys(lost).length > 0 && { lost }),
        },
      };
    },
  };
}
