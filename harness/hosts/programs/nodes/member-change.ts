/** Takes one node of a program out of its cluster and back in. Each method is one attempt; the nemesis repeats it. */
import { NothingToDo, type MemberChange } from '../../../../nemesis/host.ts';
import type { MembershipSteps } from '../../../../systems/program.ts';
import { errorText } from '../../../../nemesis/holds.ts';
import type { ProgramNode } from './program-node.ts';
import type { Readiness } from './readiness.ts';

export interface MemberChangeOptions {
  readonly node: ProgramNode;
  /** The other nodes of its kind. */
  readonly peers: readonly ProgramNode[];
  readonly steps: MembershipSteps;
  readonly readiness: Readiness;
  /** Fires when the run is interrupted. */
  readonly signal: AbortSignal;
}

export function beginMemberChange({
  node,
  peers,
  steps,
  readiness,
  signal,
}: MemberChangeOptions): MemberChange {
  let turn = 0;
  const nextLife = node.life + 1;
  /** Only the leader may accept a change, so each attempt asks the next node. A paused one would act on it too late. */
  const nextReceiver = (candidates: readonly ProgramNode[]): string => {
    const running = candidates.filter(({ state }) => state === 'up');
    if (running.length === 0) throw new Error('no member is running');
    return running[turn++ % running.length]!.id;
  };
  const attempt = (step: () => Promise<void>) => async (): Promise<void> => {
    if (signal.aborted) throw new NothingToDo('the run was interrupted');
    await step().catch((error: unknown) => {
      const text = errorText(error);
      const exit = node.state === 'up' ? undefined : node.expectedExit;
      // The exit is usually why the step fails, and nothing else reports it.
      throw new Error(exit === undefined || exit === text ? text : `${exit}; then ${text}`);
    });
  };
  node.membership = 'changing';
  node.expectedExit = undefined;
  return {
    remove: attempt(async () => steps('remove', nextReceiver([...peers, node]))),
    wipe: attempt(async () => {
      node.life = nextLife;
      await node.wipe();
      node.expectedExit = undefined;
    }),
    add: attempt(async () => steps('add', nextReceiver(peers))),
    join: attempt(async () => {
      if (node.state === 'down' || node.state === 'halted') await node.start();
      // A node may become ready only as a member.
      await steps('join', nextReceiver(peers));
      const problem = await readiness.awaitAfterRestart(node);
      if (node.state !== 'up') throw new Error(node.reason ?? node.expectedExit ?? `it is ${node.state}`);
      if (problem !== undefined) throw new Error(problem);
    }),
    async end(hasRejoined) {
      node.membership = hasRejoined ? 'member' : 'abandoned';
      if (!hasRejoined && node.reason === undefined && !signal.aborted) await node.kill();
    },
  };
}
