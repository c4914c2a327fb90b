/**
 * Shuts programs down gracefully and restarts them, as an operator does for an upgrade. The programs may hand over
 * leadership, and must come back with all their data.
 *
 * Observed if each program exits without being killed and the operating system later reports it running again.
 */
import { z } from 'zod';
import type { NodeId } from '../../systems/contract.ts';
import type { Target, Timing } from '../entry.ts';
import { effectFields, type Fault } from '../fault.ts';
import { restartNodes, targetsInStates, targetText, type RestartResult } from './node-fault.ts';

/** The timing's `for` is how long the nodes stay down. */
export interface ShutdownEntry {
  readonly fault: 'shutdown';
  readonly target: Target;
  readonly timing: Timing;
}

const { about, nodes } = effectFields;
const effectSchema = z.strictObject({ fault: z.literal('shutdown'), about, nodes }).readonly();

export const shutdown: Fault<ShutdownEntry, z.infer<typeof effectSchema>> = {
  name: 'shutdown',
  about: 'shut programs down gracefully (SIGTERM) and restart them',
  parameters: [{ name: 'target', about: 'which nodes' }],
  defaults: { target: 'one', every: 10_000, for: 1000 },
  needs: ['shutdown', 'restart', 'state'],
  needsRunningNode: true,
  canHitProcess: true,
  effect: effectSchema,
  recordedParameters: ({ target }) => ({ target: targetText(target) }),

  async resolveEffect({ target }, options) {
    const hit = await targetsInStates(target, ['up', 'paused'], options);
    if ('skipped' in hit) return hit;
    return { effect: { fault: 'shutdown', about: hit.nodes.join(' '), nodes: hit.nodes } };
  },

  async start({ nodes }, { host, holds }) {
    const ended: Record<NodeId, string> = {};
    const killed: NodeId[] = [];
    const release = await holds.holdNodes(nodes, 'down', async (node) => {
      if (host.shutdown === undefined) throw new Error('this host cannot shut nodes down gracefully');
      const { how, isKilled } = await host.shutdown(node);
      ended[node] = how;
      if (isKilled) killed.push(node);
    });
    let restartResult: RestartResult | undefined;
    return {
      targets: nodes,
      async stop() {
        restartResult = await restartNodes(nodes, release, { host, holds });
      },
      observe() {
        // Another fault may already have brought the remaining nodes down.
        const signalledNodes = nodes.filter((node) => node in ended);
        return {
          observed:
            signalledNodes.length > 0 &&
            killed.length === 0 &&
            signalledNodes.every((node) => restartResult?.isRestored(node) === true),
          ...(signalledNodes.length === 0 && { idle: true as const }),
          evidence: { ended, ...(killed.length > 0 && { killed }), after: restartResult?.statesAfter ?? {} },
        };
      },
    };
  },
};
