/**
 * Makes node disks slow, failing or full. A node may legitimately halt if its disk fails, and is restarted once the
 * fault ends.
 *
 * Observed if the disk counters show a slowed or failed request on every node that used its disk. If no disk was used,
 * there is no evidence either way.
 */
import { z } from 'zod';
import type { Target, Timing } from '../entry.ts';
import type { NodeId } from '../../systems/contract.ts';
import { effectFields, type Fault } from '../fault.ts';
import { errorText } from '../holds.ts';
import type { DiskCounters, DiskFault, NemesisHost, NodeState } from '../host.ts';
import { targetsInStates, getNodeStates, targetText } from './node-fault.ts';

/** Default extra delay of a sync on a slow disk, in ms. */
export const DEFAULT_SYNC_DELAY_MS = 100;

type CountersByNode = { readonly [node: NodeId]: DiskCounters };

export interface SlowDiskEntry {
  readonly fault: 'disk';
  readonly target: Target;
  readonly trouble: 'slow';
  /** Added to every sync and replace, ms. */
  readonly delay: number;
  readonly timing: Timing;
}

export interface FailingDiskEntry {
  readonly fault: 'disk';
  readonly target: Target;
  readonly trouble: 'fail' | 'full' | 'broken';
  readonly timing: Timing;
}

const { about, nodes } = effectFields;
const effectSchema = z
  .strictObject({
    fault: z.literal('disk'),
    about,
    nodes,
    trouble: z.discriminatedUnion('kind', [
      z.strictObject({ kind: z.literal('slow'), delay: z.number().positive() }).readonly(),
      z.strictObject({ kind: z.literal('fail') }).readonly(),
      z.strictObject({ kind: z.literal('full') }).readonly(),
      z.strictObject({ kind: z.literal('broken') }).readonly(),
    ]),
  })
  .readonly();

export const disk: Fault<SlowDiskEntry | FailingDiskEntry, z.infer<typeof effectSchema>> = {
  name: 'disk',
  about: 'make the disks of nodes slow, failing or full',
  parameters: [
    { name: 'target', about: 'which nodes' },
    {
      name: 'trouble',
      about:
        'slow: every sync is delayed; fail: every sync fails; full: no free space; broken: every change fails',
    },
    { name: 'delay', about: 'latency added to each sync on a slow disk' },
  ],
  defaults: { target: 'one', trouble: 'slow', delay: DEFAULT_SYNC_DELAY_MS, every: 10_000, for: 3000 },
  needs: ['trouble', 'diskCounters', 'state', 'restart'],
  effect: effectSchema,
  recordedParameters: (entry) => ({
    target: targetText(entry.target),
    trouble: entry.trouble,
    ...(entry.trouble === 'slow' && { delay: entry.delay }),
  }),

  async resolveEffect(entry, options) {
    const hit = await targetsInStates(entry.target, ['up', 'paused', 'down'], options);
    if ('skipped' in hit) return hit;
    const diskFault: DiskFault =
      entry.trouble === 'slow' ? { kind: 'slow', delay: entry.delay } : { kind: entry.trouble };
    const description = `${diskFault.kind}${diskFault.kind === 'slow' ? ` +${diskFault.delay} ms` : ''} ${hit.nodes.join(' ')}`;
    return { effect: { fault: 'disk', about: description, nodes: hit.nodes, trouble: diskFault } };
  },

  async start({ nodes, trouble }, { host, holds }) {
    let blind: string | undefined;
    const read = async (): Promise<CountersByNode | undefined> => {
      try {
        return await readDiskCounters(host, nodes);
      } catch (error) {
        blind = errorText(error);
        return undefined;
      }
    };
    // Read the disk counters both before and after the fault starts. A node can be affected and halt before the second
    // read, but its requests from before the fault must not count as unaffected.
    const before = await read();
    const release = await holds.injectDiskFault(nodes, trouble);
    const countersAtStart = await read();
    let after: CountersByNode | undefined;
    let during: { readonly [node: NodeId]: NodeState } = {};
    return {
      targets: nodes,
      ...(trouble.kind !== 'slow' && { mayHalt: nodes }),
      async stop() {
        after = await read();
        during = getNodeStates(host, nodes);
        await release();
      },
      observe() {
        if (before === undefined || countersAtStart === undefined || after === undefined) {
          return { observed: false, evidence: { error: blind ?? 'the counters were not read' } };
        }
        const increases = nodes.map((node) =>
          counterIncrease(before[node]!, countersAtStart[node]!, after![node]!),
        );
        // A sync that another lane made fail cannot also have been slowed.
        const isSlow = trouble.kind === 'slow';
        const asked = increases.filter(({ syncs, failed }) => syncs > (isSlow ? failed : 0));
        const evidence = {
          disks: Object.fromEntries(nodes.map((node, index) => [node, { ...increases[index]! }])),
          during,
          after: getNodeStates(host, nodes),
        };
        if (asked.length === 0) return { observed: false, idle: true, evidence };
        return { observed: asked.every(({ slowed, failed }) => (isSlow ? slowed : failed) > 0), evidence };
      },
    };
  },
};

async function readDiskCounters(host: NemesisHost, nodes: readonly NodeId[]): Promise<CountersByNode> {
  const { diskCounters } = host;
  if (diskCounters === undefined) throw new Error('this host has no disk counters');
  return Object.fromEntries(
    await Promise.all(nodes.map(async (node) => [node, await diskCounters(node)] as const)),
  );
}

/**
 * Returns the number of slowed and failed syncs since the counters `before`, and the number of all syncs since `begun`.
 */
function counterIncrease(before: DiskCounters, begun: DiskCounters, after: DiskCounters): DiskCounters {
  const slowed = after.slowed - before.slowed;
  const failed = after.failed - before.failed;
  return { syncs: Math.max(after.syncs - begun.syncs, slowed + failed), slowed, failed };
}
