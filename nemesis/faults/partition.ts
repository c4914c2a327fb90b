/**
 * Cuts links between nodes, or between clients and nodes.
 *
 * Observed if the link counters show no byte delivered over a cut link between the time the cut took effect and just
 * before the heal. Data in flight may still arrive before that. A cut between nodes that never talk counts too. It is idle
 * if the silence may mean that the traffic takes another path, or if it only separates the clients from nodes that they do not use.
 */
import { z } from 'zod';
import { CUT_MODES, type Direction, type PartitionShape, type Target, type Timing } from '../entry.ts';
import { effectFields, type Fault, type FaultObservation } from '../fault.ts';
import { grudge, linkText, shapes } from '../grudge.ts';
import { CLIENTS, type CutMode, type Link, type LinkCounters } from '../host.ts';
import { LinkCounts } from '../link-counts.ts';
import { portField, portText } from '../link-sets.ts';
import { onPort } from '../link-table.ts';
import { targetText } from './node-fault.ts';
import { resolveTarget } from '../targets.ts';

export interface PartitionEntry {
  readonly fault: 'partition';
  readonly shape: PartitionShape;
  readonly direction: Direction;
  readonly mode: CutMode;
  /** The nodes to isolate, for the shapes `one`, `clients` and `partial`. Defaults to one random node. */
  readonly target?: Target;
  /** Limits the fault to the traffic of this port. */
  readonly port?: number;
  readonly timing: Timing;
}

const { about, links, port } = effectFields;
const effectSchema = z
  .strictObject({
    fault: z.literal('partition'),
    about,
    links,
    port,
    /** The isolated side, or empty if there is none. */
    isolated: z.array(z.string()).readonly(),
    mode: z.enum(CUT_MODES),
  })
  .readonly();

export const partition: Fault<PartitionEntry, z.infer<typeof effectSchema>> = {
  name: 'partition',
  about: 'cut links between nodes, or between clients and nodes',
  parameters: [
    { name: 'shape', about: 'which links are cut' },
    {
      name: 'direction',
      about: 'both: all traffic to and from the isolated side; in or out: only incoming or outgoing traffic',
    },
    {
      name: 'mode',
      about:
        'stall: data is held until the partition heals; reset: connections are reset; discard: messages are dropped; forget: existing connections stay silent for ever',
    },
    { name: 'target', about: 'the node to isolate, for the shapes one, clients and partial' },
    { name: 'port', about: 'only the connections to this port' },
  ],
  defaults: { shape: 'majority-minority', direction: 'both', mode: 'stall', every: 10_000, for: 5000 },
  needs: ['cut', 'heal', 'counters'],
  effect: effectSchema,
  recordedParameters: ({ shape, direction, mode, target, port }) => ({
    shape,
    direction,
    mode,
    ...portField({ port }),
    ...(target !== undefined && { target: targetText(target) }),
  }),

  async resolveEffect({ shape, direction, mode, target, port }, options) {
    const { host, random } = options;
    const { targeted } = shapes[shape];
    const isolated =
      shape === 'isolate-leader'
        ? await resolveTarget('leader', options)
        : targeted
          ? await resolveTarget(target ?? 'one', options)
          : { nodes: [] };
    if ('skipped' in isolated) return isolated;
    const cut = grudge(shape, { nodes: host.nodes, direction, random, isolatedNodes: isolated.nodes });
    if (cut === undefined) return { skipped: `no ${shape} of ${host.nodes.length} nodes` };
    return {
      effect: {
        fault: 'partition',
        about: cut.description + cutSuffix({ mode, port }),
        isolated: cut.isolatedNodes,
        links: cut.links,
        ...portField({ port }),
        mode,
      },
    };
  },

  async start({ isolated, mode, ...effect }, { host, holds }) {
    const links = onPort(effect.links, effect.port);
    const release = await holds.cutLinks(links, mode);
    if (host.confirmsCuts) {
      const evidence = { links: links.length, confirmed: true };
      return { targets: isolated, stop: release, observe: () => ({ observed: true, evidence }) };
    }
    const counts = new LinkCounts(host, links);
    const before = await counts.read();
    let after: readonly LinkCounters[] | undefined;
    return {
      targets: isolated,
      async stop() {
        after = await counts.read();
        await release();
      },
      observe() {
        if (before === undefined || after === undefined) {
          return { observed: false, evidence: { error: counts.problem } };
        }
        // A port without traffic may be a wrong number.
        const needsTraffic =
          effect.port !== undefined ||
          host.mayBypassLinks === true ||
          links.every(({ from, to }) => from === CLIENTS || to === CLIENTS);
        return compareLinkCounters(links, before, after, needsTraffic);
      },
    };
  },
};

/** Returns what the description of a cut has after its links. `forget` is named, because it outlasts the cut. */
export function cutSuffix(cut: { readonly mode: CutMode; readonly port?: number | undefined }): string {
  return portText(cut) + (cut.mode === 'forget' ? ', connections forgotten' : '');
}

/**
 * Compares the counters at the start and end of a cut. In the evidence, `carried` is the bytes delivered before the
 * cut, which shows that the counters work. `idle` counts the links that were offered nothing and so prove nothing.
 */
function compareLinkCounters(
  links: readonly Link[],
  before: readonly LinkCounters[],
  after: readonly LinkCounters[],
  needsTraffic: boolean,
): FaultObservation {
  let carried = 0;
  let delivered = 0;
  let offered = 0;
  let idle = 0;
  const leaks: string[] = [];
  for (const [index, link] of links.entries()) {
    const deliveredIncrease = after[index]!.delivered - before[index]!.delivered;
    const sent = after[index]!.offered - before[index]!.offered;
    carried += before[index]!.delivered;
    delivered += deliveredIncrease;
    offered += sent;
    if (sent === 0) idle++;
    if (deliveredIncrease > 0) leaks.push(linkText(link));
  }
  const evidence = {
    links: links.length,
    carried,
    idle,
    offered,
    delivered,
    ...(leaks.length > 0 && { leaks }),
  };
  if (needsTraffic && carried + offered + delivered === 0) return { observed: false, idle: true, evidence };
  return { observed: delivered === 0, evidence };
}
