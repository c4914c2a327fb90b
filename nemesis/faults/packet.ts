/**
 * Drops, duplicates and reorders messages at random.
 *
 * Observed if the link counters show an affected message while the fault was active. If none was affected, for example
 * because there was little traffic, there is no evidence either way.
 */
import { z } from 'zod';
import type { LinkSet, Timing } from '../entry.ts';
import { effectFields, type Fault } from '../fault.ts';
import type { LinkCounters } from '../host.ts';
import { LinkCounts } from '../link-counts.ts';
import { linkSetText, expandLinkSet, portField, portText } from '../link-sets.ts';
import { onPort } from '../link-table.ts';

/** The probabilities apply to each message independently. */
export interface PacketEntry {
  readonly fault: 'packet';
  readonly links: LinkSet;
  readonly loss: number;
  readonly duplicate: number;
  readonly reorder: number;
  /** Applies only to the UDP datagrams of programs. */
  readonly late?: number;
  /** Limits the fault to the traffic of this port. */
  readonly port?: number;
  readonly timing: Timing;
}

const { about, links, port } = effectFields;
const probabilitySchema = z.number().min(0).max(1);
const effectSchema = z
  .strictObject({
    fault: z.literal('packet'),
    about,
    links,
    port,
    loss: probabilitySchema,
    duplicate: probabilitySchema,
    reorder: probabilitySchema,
    late: probabilitySchema.optional(),
  })
  .readonly();

export const packet: Fault<PacketEntry, z.infer<typeof effectSchema>> = {
  name: 'packet',
  about: 'drop, duplicate and reorder individual messages',
  parameters: [
    { name: 'links', about: 'all links, links between nodes, or links between clients and nodes' },
    { name: 'loss', about: 'probability that a message is lost' },
    {
      name: 'duplicate',
      about: 'probability that a message is duplicated; client requests are never duplicated',
    },
    { name: 'reorder', about: 'probability that a message is overtaken by later ones' },
    { name: 'late', about: 'probability that a UDP datagram arrives seconds late' },
    { name: 'port', about: 'only the connections to this port' },
  ],
  defaults: { links: 'nodes', loss: 0.05, duplicate: 0, reorder: 0, every: 10_000, for: 5000 },
  needs: ['shape', 'counters'],
  effect: effectSchema,
  recordedParameters: (entry) => ({ links: entry.links, ...portField(entry), ...probabilitiesOf(entry) }),

  async resolveEffect(entry, { host }) {
    const { links } = entry;
    const hit = expandLinkSet(links, host.nodes);
    if (hit.length === 0) return { skipped: `no links between ${host.nodes.length} nodes`, code: 'no-links' };
    const description = `${linkSetText(links)}${portText(entry)}: ${probabilitiesText(probabilitiesOf(entry))}`;
    return {
      effect: {
        fault: 'packet',
        about: description,
        links: hit,
        ...portField(entry),
        ...probabilitiesOf(entry),
      },
    };
  },

  async start(effect, { host, holds }) {
    const links = onPort(effect.links, effect.port);
    const release = await holds.shape(links, { delay: 0, jitter: 0, ...probabilitiesOf(effect) });
    const counts = new LinkCounts(host, links);
    const before = await counts.read();
    let after: readonly LinkCounters[] | undefined;
    return {
      targets: [],
      async stop() {
        after = await counts.read();
        await release();
      },
      observe() {
        if (before === undefined || after === undefined) {
          return { observed: false, evidence: { error: counts.problem } };
        }
        const first = sumPacketCounts(before);
        const last = sumPacketCounts(after);
        const mangled = last.mangled - first.mangled;
        const evidence = { links: links.length, offered: last.offered - first.offered, mangled };
        return mangled > 0 ? { observed: true, evidence } : { observed: false, idle: true, evidence };
      },
    };
  },
};

type Probabilities = { readonly [name in 'loss' | 'duplicate' | 'reorder']: number };

/** Omits `late` unless it is above 0, because most hosts do not know it. */
export function probabilitiesOf({
  loss,
  duplicate,
  reorder,
  late = 0,
}: Probabilities & { readonly late?: number | undefined }): Probabilities & { readonly late?: number } {
  return { loss, duplicate, reorder, ...(late > 0 && { late }) };
}

/** Formats the non-zero probabilities: `loss 5 %, reorder 10 %`. */
export function probabilitiesText(probabilities: { readonly [label: string]: number }): string {
  return Object.entries(probabilities)
    .filter(([, probability]) => probability > 0)
    .map(([label, probability]) => `${label} ${percent(probability)}`)
    .join(', ');
}

/** Formats `0.05` as `5 %`. */
export function percent(share: number): string {
  return `${Number((share * 100).toPrecision(3))} %`;
}

interface PacketCounts {
  readonly offered: number;
  readonly mangled: number;
}

function sumPacketCounts(counters: readonly LinkCounters[]): PacketCounts {
  return {
    offered: counters.reduce((total, { offered }) => total + offered, 0),
    mangled: counters.reduce((total, { mangled = 0 }) => total + mangled, 0),
  };
}
