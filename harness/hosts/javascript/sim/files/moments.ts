/** Finds the moments at file operations, for the faults that wait for one. */
import { FileTracer, type FileTraces } from '../../../../../nemesis/moments/file-trace.ts';
import { MomentMatcher } from '../../../../../nemesis/moments/matcher.ts';
import type { FileOperation, HeldNode, Moment } from '../../../../../nemesis/moments/moment.ts';
import type { NodeId } from '../../../../../systems/contract.ts';
import { addWait, type Wait } from '../../../moment-waiters.ts';

export class FileMoments {
  readonly #notify: (call: () => void) => void;
  readonly #waits = new Set<Wait<MomentMatcher>>();
  readonly #tracers = new Map<NodeId, FileTracer>();

  /** `notify` calls the harness when the node's code has ended. */
  constructor(notify: (call: () => void) => void) {
    this.#notify = notify;
  }

  get traces(): FileTraces {
    return Object.fromEntries([...this.#tracers].map(([node, { trace }]) => [node, trace]));
  }

  forgetTraces(): void {
    this.#tracers.clear();
  }

  wait(moment: Moment, signal: AbortSignal): Promise<HeldNode | undefined> {
    return addWait(this.#waits, moment, signal);
  }

  /** `hold` stops the node at this point, and returns the function that lets it continue. */
  observe(
    node: NodeId,
    phase: 'before' | 'after',
    at: FileOperation,
    ms: number,
    hold: () => () => void,
  ): void {
    if (!this.#tracers.has(node)) this.#tracers.set(node, new FileTracer());
    if (phase === 'before') this.#tracers.get(node)!.add(at, ms);

    for (const wait of this.#waits) {
      const { moment, progress: matchers } = wait;
      if ((moment.node ?? node) !== node) continue;
      if (!matchers.has(node)) matchers.set(node, new MomentMatcher(moment));
      if (!matchers.get(node)!.observe(phase, at)) continue;

      const release = hold();
      this.#waits.delete(wait);
      this.#notify(() => wait.settle({ node, at, release: async () => release() }));
    }
  }
}
