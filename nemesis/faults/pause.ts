/**
 * Suspends node processes with SIGSTOP and resumes them later. The nodes miss deadlines but keep all their state.
 *
 * Observed if the operating system reports each node as stopped and no node responds to a status request.
 */
import { z } from 'zod';
import type { Target, Timing } from '../entry.ts';
import type { ProgramStatus } from '../../systems/contract.ts';
import { effectFields, type Fault } from '../fault.ts';
import { targetsInStates, getNodeStates, targetText } from './node-fault.ts';

/** Maximum timeout of the status probe, in ms. A short fault uses 80% of its duration instead. */
const MAX_PROBE_TIMEOUT_MS = 300;

export interface PauseEntry {
  readonly fault: 'pause';
  readonly target: Target;
  readonly timing: Timing;
}

const { about, nodes } = effectFields;
const effectSchema = z.strictObject({ fault: z.literal('pause'), about, nodes }).readonly();

export const pause: Fault<PauseEntry, z.infer<typeof effectSchema>> = {
  name: 'pause',
  about: 'suspend nodes (SIGSTOP) and resume them (SIGCONT)',
  parameters: [{ name: 'target', about: 'which nodes' }],
  defaults: { target: 'one', every: 10_000, for: 3000 },
  needs: ['pause', 'resume', 'state', 'status'],
  canHitProcess: true,
  effect: effectSchema,
  recordedParameters: ({ target }) => ({ target: targetText(target) }),

  async resolveEffect({ target }, options) {
    const hit = await targetsInStates(target, ['up', 'paused'], options);
    if ('skipped' in hit) return hit;
    return { effect: { fault: 'pause', about: hit.nodes.join(' '), nodes: hit.nodes } };
  },

  async start({ nodes }, { host, holds, duration }) {
    const release = await holds.holdNodes(nodes, 'paused');
    const states = getNodeStates(host, nodes);
    const halted = nodes.filter((node) => states[node] === 'halted' && holds.mayHalt(node));
    const limit = Math.min(MAX_PROBE_TIMEOUT_MS, Math.max(1, duration * 0.8));
    // Probe in the background, so that the fault is not prolonged. A probe that rejects is not evidence of a pause.
    const probes = Promise.all(
      nodes.map((node) => host.status(node, limit).catch((error: unknown) => ({ error: String(error) }))),
    );
    let answers: readonly (ProgramStatus | { readonly error: string } | undefined)[] = [];
    return {
      targets: nodes,
      async stop() {
        answers = await probes;
        await release();
      },
      observe() {
        const answered = nodes.filter((_, index) => answers[index] !== undefined);
        // A node that another fault crashed or caused to halt also counts as stopped.
        const stopped = nodes.every(
          (node) => states[node] === 'paused' || states[node] === 'down' || halted.includes(node),
        );
        return {
          observed: stopped && answers.length === nodes.length && answered.length === 0,
          evidence: { states, asked: answers.length, answered },
        };
      },
    };
  },
};
