/**
 * Replaces a member: removes a node from its cluster while it runs, and after `for` wipes its data, adds it again and
 * starts it. Other faults continue meanwhile, so each step is repeated until it succeeds.
 *
 * A correct system survives this because the data is wiped only after the removal was confirmed, and because only one
 * node is outside the cluster at a time. If a step never succeeds, the node stays down and no other is removed.
 *
 * Observed if the node is a running member again.
 */
import { z } from 'zod';
import type { Target, Timing } from '../entry.ts';
import { effectFields, type ActiveFault, type Fault, type StartOptions } from '../fault.ts';
import { errorText, type ReleaseHold } from '../holds.ts';
import { NothingToDo } from '../host.ts';
import { targetsInStates, targetText } from './node-fault.ts';

export interface RejoinEntry {
  readonly fault: 'rejoin';
  readonly target: Target;
  readonly timing: Timing;
}

/** How long the removal is tried at the start, and how long all remaining steps are tried at the end, in ms. */
const PATIENCE_MS = { start: 10_000, stop: 45_000 } as const;
const RETRY_PAUSE_MS = 250;
/** A change that has begun is completed even after the run's time is over. */
const NEVER_ABORTED = new AbortController().signal;

const { about, nodes } = effectFields;
const effectSchema = z.strictObject({ fault: z.literal('rejoin'), about, nodes }).readonly();

export const rejoin: Fault<RejoinEntry, z.infer<typeof effectSchema>> = {
  name: 'rejoin',
  about: 'remove a node from its cluster, wipe its data and add it again',
  parameters: [{ name: 'target', about: 'which nodes; each start takes one of them' }],
  defaults: { target: 'one', every: 20_000, for: 2000 },
  needs: ['beginMemberChange', 'crash', 'restart', 'state'],
  needsRunningNode: true,
  effect: effectSchema,
  recordedParameters: ({ target }) => ({ target: targetText(target) }),

  async resolveEffect({ target }, options) {
    const hit = await targetsInStates(target, ['up'], options);
    if ('skipped' in hit) return hit;
    const node = hit.nodes[options.random.int(hit.nodes.length)]!;
    const skipped = findObstacle(options);
    return skipped === undefined ? { effect: { fault: 'rejoin', about: node, nodes: [node] } } : { skipped };
  },

  async start({ nodes: [node = ''] }, options) {
    const { host, holds, clock } = options;
    // A schedule does not pass through `resolveEffect`.
    const obstacle = findObstacle(options);
    if (obstacle !== undefined) return idleFault(obstacle);
    if (host.beginMemberChange === undefined) throw new Error('this host cannot change members');
    const change = host.beginMemberChange(node);
    holds.changingMember = node;
    let release: ReleaseHold | undefined;
    let attempts = 0;
    let hasRejoined = false;

    const repeat = async (goal: string, deadline: number, step: () => Promise<void>): Promise<void> => {
      for (;;) {
        try {
          attempts++;
          return await step();
        } catch (error) {
          if (error instanceof NothingToDo || clock.now() >= deadline)
            throw new Error(`${node} could not be ${goal}: ${errorText(error)}`, { cause: error });
        }
        await clock.sleepUntil(clock.now() + RETRY_PAUSE_MS, NEVER_ABORTED);
      }
    };
    // The hold lasts until the node has joined, so that no other fault starts it in between.
    const remove = async (deadline: number): Promise<void> => {
      await repeat('removed', deadline, change.remove);
      release = await holds.holdNodes([node], 'down');
    };

    await remove(clock.now() + PATIENCE_MS.start).catch(() => undefined);
    return {
      targets: [node],
      async stop() {
        const deadline = clock.now() + PATIENCE_MS.stop;
        try {
          if (release === undefined) await remove(deadline);
          await repeat('wiped', deadline, change.wipe);
          await repeat('added', deadline, change.add);
          await repeat('started as a new member', deadline, change.join);
          hasRejoined = true;
          holds.changingMember = undefined;
        } finally {
          await change.end(hasRejoined);
          await release?.();
        }
      },
      observe: () => ({ observed: hasRejoined, evidence: { attempts } }),
    };
  },
};

/** Returns why the cluster cannot spare a member. */
function findObstacle({ host, holds }: Pick<StartOptions, 'host' | 'holds'>): string | undefined {
  if (holds.changingMember !== undefined) return `${holds.changingMember} has not rejoined yet`;
  const lost = host.nodes.find((node) => host.state(node) === 'exited' || holds.corruptedNodes.has(node));
  return lost === undefined ? undefined : `${lost} may be lost already`;
}

function idleFault(reason: string): ActiveFault {
  return {
    targets: [],
    stop: () => Promise.resolve(),
    observe: () => ({ observed: false, idle: true, evidence: { idle: reason } }),
  };
}
