/**
 * Stops nodes, and starts them again with their names and data at other addresses, as a scheduler does with a pod. A program
 * is asked to stop first. Whether it does so in time is the concern of `shutdown`, and not of this fault.
 *
 * Observed if each node has another address and runs again.
 */
import { z } from 'zod';
import type { NodeId } from '../../systems/contract.ts';
import type { Target, Timing } from '../entry.ts';
import { effectFields, type Fault } from '../fault.ts';
import type { AddressChange } from '../host.ts';
import { releaseAfterError } from '../shared-holds.ts';
import { restartNodes, targetsInStates, targetText, type RestartResult } from './node-fault.ts';

/** The timing's `for` is how long the nodes stay down. */
export interface MoveEntry {
  readonly fault: 'move';
  readonly target: Target;
  readonly timing: Timing;
}

const { about, nodes } = effectFields;
const effectSchema = z.strictObject({ fault: z.literal('move'), about, nodes }).readonly();

export const move: Fault<MoveEntry, z.infer<typeof effectSchema>> = {
  name: 'move',
  about: 'stop nodes, and restart them with their names and data at other addresses',
  parameters: [{ name: 'target', about: 'which nodes' }],
  defaults: { target: 'one', every: 10_000, for: 1000 },
  needs: ['shutdown', 'move', 'restart', 'state'],
  needsRunningNode: true,
  effect: effectSchema,
  recordedParameters: ({ target }) => ({ target: targetText(target) }),

  async resolveEffect({ target }, options) {
    const hit = await targetsInStates(target, ['up', 'paused', 'down'], options);
    if ('skipped' in hit) return hit;
    return { effect: { fault: 'move', about: hit.nodes.join(' '), nodes: hit.nodes } };
  },

  async start({ nodes }, { host, holds }) {
    if (host.shutdown === undefined || host.move === undefined)
      throw new Error('this host cannot move nodes');
    const release = await holds.holdNodes(nodes, 'down', (node) => host.shutdown!(node));
    const addresses: Record<NodeId, AddressChange> = {};
    try {
      for (const node of nodes) addresses[node] = await host.move(node);
    } catch (error) {
      await releaseAfterError(release, error);
      throw error;
    }

    let restartResult: RestartResult | undefined;
    return {
      targets: nodes,
      async stop() {
        restartResult = await restartNodes(nodes, release, { host, holds });
      },
      observe: () => ({
        observed: nodes.every((node) => restartResult?.isRestored(node) === true),
        evidence: { addresses, after: restartResult?.statesAfter ?? {} },
      }),
    };
  },
};
