/**
 * Makes the lookups of the other nodes' names fail on some nodes, as a resolver does that is down.
 *
 * Observed if a lookup has failed. Nodes that looked up no name give no evidence either way.
 */
import { z } from 'zod';
import type { Target, Timing } from '../entry.ts';
import { effectFields, type Fault } from '../fault.ts';
import { resolveTarget } from '../targets.ts';
import { targetText } from './node-fault.ts';

export interface DnsEntry {
  readonly fault: 'dns';
  readonly target: Target;
  readonly timing: Timing;
}

const { about, nodes } = effectFields;
const effectSchema = z.strictObject({ fault: z.literal('dns'), about, nodes }).readonly();

export const dns: Fault<DnsEntry, z.infer<typeof effectSchema>> = {
  name: 'dns',
  about: "make lookups of the other nodes' names fail",
  parameters: [{ name: 'target', about: 'the nodes whose lookups fail' }],
  defaults: { target: 'one', every: 10_000, for: 2000 },
  needs: ['failLookups', 'failedLookups'],
  effect: effectSchema,
  recordedParameters: ({ target }) => ({ target: targetText(target) }),

  async resolveEffect({ target }, options) {
    // A node that is down is hit too, because most programs look names up when they start.
    const hit = await resolveTarget(target, options);
    if ('skipped' in hit) return hit;
    return { effect: { fault: 'dns', about: hit.nodes.join(' '), nodes: hit.nodes } };
  },

  async start({ nodes }, { host, holds }) {
    if (host.failedLookups === undefined) throw new Error('this host cannot make lookups fail');
    const count = (): number => nodes.reduce((sum, node) => sum + host.failedLookups!(node), 0);
    const before = count();
    const release = await holds.failLookups(nodes);
    let failed = 0;
    return {
      targets: nodes,
      stop() {
        failed = count() - before;
        return release();
      },
      observe: () => ({ observed: failed > 0, ...(failed === 0 && { idle: true }), evidence: { failed } }),
    };
  },
};
