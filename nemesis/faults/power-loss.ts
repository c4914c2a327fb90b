/**
 * Kills nodes and undoes what their disks had not made durable, then restarts them.
 *
 * Observed like a crash. The evidence lists the files and names that were undone on each node.
 */
import { z } from 'zod';
import type { NodeId } from '../../systems/contract.ts';
import { holdNodesDown } from './crash.ts';
import { DATA_LOSS_KINDS, type Target, type Timing } from '../entry.ts';
import { effectFields, type Fault } from '../fault.ts';
import type { DataLoss, Losses } from '../host.ts';
import { targetsInStates, targetText } from './node-fault.ts';

export interface PowerLossEntry {
  readonly fault: 'power-loss';
  readonly target: Target;
  readonly loses: Losses;
  /** Whether the node's connections to other nodes stay half-open. */
  readonly silent?: boolean;
  readonly timing: Timing;
}

export const MAX_SEED = 2 ** 31 - 1;

const { about, nodes } = effectFields;
const effectSchema = z
  .strictObject({
    fault: z.literal('power-loss'),
    about,
    nodes,
    loses: z.enum(DATA_LOSS_KINDS),
    /** The random seed that chooses which unsynced pages and file names survive. */
    seed: z.int(),
    silent: z.boolean().optional(),
  })
  .readonly();

export const powerLoss: Fault<PowerLossEntry, z.infer<typeof effectSchema>> = {
  name: 'power-loss',
  about: 'kill nodes, undo what they had not synced, and restart them',
  parameters: [
    { name: 'target', about: 'which nodes' },
    { name: 'loses', about: 'what may be undone: unsynced, torn, names, pages, any or folders' },
    { name: 'silent', about: 'whether connections to other nodes stay half-open' },
  ],
  defaults: { target: 'one', loses: 'unsynced', every: 10_000, for: 2000 },
  needs: ['powerLoss', 'restart', 'state'],
  effect: effectSchema,
  recordedParameters: ({ target, loses, silent }) => ({
    target: targetText(target),
    loses,
    ...(silent && { silent }),
  }),

  async resolveEffect({ target, loses, silent }, options) {
    const hit = await targetsInStates(target, ['up', 'paused', 'down'], options);
    if ('skipped' in hit) return hit;
    const seed = options.random.int(MAX_SEED);
    return {
      effect: {
        fault: 'power-loss',
        about: hit.nodes.join(' '),
        nodes: hit.nodes,
        loses,
        seed,
        ...(silent && { silent }),
      },
    };
  },

  async start({ nodes, loses, seed, silent }, options) {
    const { host } = options;
    const lost: Record<NodeId, DataLoss> = {};
    const cutPower = async (node: NodeId): Promise<void> => {
      if (host.powerLoss === undefined) throw new Error('this host cannot simulate a power loss');
      lost[node] = await host.powerLoss(node, loses, seed + host.nodes.indexOf(node), silent);
    };
    const active = await holdNodesDown(nodes, cutPower, lost, options);
    try {
      // A node that another fault had already stopped loses its unsynced data too.
      await Promise.all(nodes.filter((node) => !(node in lost)).map(cutPower));
    } catch (error) {
      await active.stop();
      throw error;
    }
    return active;
  },
};
