/**
 * A rolling upgrade. Each start shuts down the next node that has not run the new release yet, and restarts the node on
 * that release with its data. The lane waits for the node to be ready, so only one node is down at a time.
 *
 * Observed if the node runs again after its executables were replaced.
 */
import { z } from 'zod';
import type { Json, NodeId } from '../../systems/contract.ts';
import type { Target, Timing } from '../entry.ts';
import { effectFields, type Fault } from '../fault.ts';
import { restartNodes, targetsInStates, targetText, type RestartResult } from './node-fault.ts';

/** The timing's `for` is how long each node stays down. */
export interface UpgradeEntry {
  readonly fault: 'upgrade';
  /** The absolute path of the folder that holds the new release. */
  readonly to: string;
  readonly target: Target;
  readonly timing: Timing;
}

const { about, nodes } = effectFields;
const effectSchema = z.strictObject({ fault: z.literal('upgrade'), about, nodes, to: z.string() }).readonly();

export const upgrade: Fault<UpgradeEntry, z.infer<typeof effectSchema>> = {
  name: 'upgrade',
  about: 'restart nodes one at a time on another release',
  parameters: [
    { name: 'to', about: "the folder that holds the release's executables" },
    { name: 'target', about: 'which nodes; each start takes the next one' },
  ],
  defaults: { to: '', target: 'all', every: 2000, for: 0 },
  needs: ['shutdown', 'upgrade', 'restart', 'state'],
  needsRunningNode: true,
  effect: effectSchema,
  recordedParameters: ({ to, target }) => ({ to, target: targetText(target) }),

  async resolveEffect({ to, target }, options) {
    const hit = await targetsInStates(target, ['up', 'paused', 'down'], options);
    if ('skipped' in hit) return hit;
    const node = hit.nodes.find((one) => options.host.hasRun?.(one, to) !== true);
    if (node === undefined) return { skipped: `already upgraded: ${hit.nodes.join(' ')}` };
    return { effect: { fault: 'upgrade', about: node, nodes: [node], to } };
  },

  async start({ nodes, to }, { host, holds }) {
    const { shutdown, upgrade: replace } = host;
    if (shutdown === undefined || replace === undefined) throw new Error('this host cannot upgrade nodes');
    const killed: NodeId[] = [];
    // The new release takes effect at a node's next start. If another lane is already restarting the node, the code
    // below shuts the node down again.
    const versions: Record<NodeId, Json> = Object.fromEntries(
      nodes.map((node) => [node, replace.call(host, node, to)]),
    );
    const release = await holds.holdNodes(nodes, 'down', async (node) => {
      if ((await shutdown.call(host, node)).isKilled) killed.push(node);
    });
    let restartResult: RestartResult | undefined;
    return {
      targets: nodes,
      async stop() {
        restartResult = await restartNodes(nodes, release, { host, holds });
      },
      observe: () => ({
        observed: nodes.every((node) => restartResult?.isRestored(node) === true),
        evidence: { versions, ...(killed.length > 0 && { killed }), after: restartResult?.statesAfter ?? {} },
      }),
    };
  },
};
