/**
 * Delays messages, preserving their order on each link.
 *
 * Observed if the link counters show a delivery on the affected links while the fault was active.
 */
import { z } from 'zod';
import type { LinkSet, Timing } from '../entry.ts';
import { effectFields, type Fault } from '../fault.ts';
import type { LinkCounters } from '../host.ts';
import { linkSetText, expandLinkSet, portField, portText } from '../link-sets.ts';
import { onPort } from '../link-table.ts';

export interface DelayEntry {
  readonly fault: 'delay';
  readonly links: LinkSet;
  /** Added to every message, ms. */
  readonly delay: number;
  /** Additional delay in ms, uniform in [0, jitter). */
  readonly jitter: number;
  /** Limits the fault to the traffic of this port. */
  readonly port?: number;
  readonly timing: Timing;
}

const { about, links, port } = effectFields;
const effectSchema = z
  .strictObject({
    fault: z.literal('delay'),
    about,
    links,
    port,
    delay: z.number().nonnegative(),
    jitter: z.number().nonnegative(),
  })
  .readonly();

export const delay: Fault<DelayEntry, z.infer<typeof effectSchema>> = {
  name: 'delay',
  about: 'delay messages by a fixed time plus random jitter',
  parameters: [
    { name: 'links', about: 'all links, links between nodes, or links between clients and nodes' },
    { name: 'delay', about: 'delay added to every message' },
    { name: 'jitter', about: 'maximum additional random delay' },
    { name: 'port', about: 'only the connections to this port' },
  ],
  defaults: { links: 'nodes', delay: 50, jitter: 0, every: 10_000, for: 5000 },
  needs: ['shape', 'counters'],
  effect: effectSchema,
  recordedParameters: ({ links, delay, jitter, port }) => ({ links, delay, jitter, ...portField({ port }) }),

  async resolveEffect({ links, delay, jitter, port }, { host }) {
    const slowed = expandLinkSet(links, host.nodes);
    if (slowed.length === 0)
      return { skipped: `no links between ${host.nodes.length} nodes`, code: 'no-links' };
    // The sum of two decimal fractions can have a binary rounding error.
    const longest = Number((delay + jitter).toPrecision(15));
    const description = `${linkSetText(links)}${portText({ port })} +${delay}${jitter > 0 ? `–${longest}` : ''} ms`;
    return {
      effect: { fault: 'delay', about: description, links: slowed, ...portField({ port }), delay, jitter },
    };
  },

  async start({ delay, jitter, ...effect }, { host, holds }) {
    const links = onPort(effect.links, effect.port);
    const release = await holds.shape(links, { delay, jitter });
    const read = (): Promise<number | undefined> => host.counters(links).then(sumDelivered, () => undefined);
    const before = await read();
    let after: number | undefined;
    return {
      targets: [],
      async stop() {
        after = await read();
        await release();
      },
      observe() {
        const delivered = before === undefined || after === undefined ? null : after - before;
        return {
          observed: delivered !== null && delivered > 0,
          evidence: { links: links.length, delay, jitter, delivered },
        };
      },
    };
  },
};

function sumDelivered(counters: readonly LinkCounters[]): number {
  return counters.reduce((total, { delivered }) => total + delivered, 0);
}
