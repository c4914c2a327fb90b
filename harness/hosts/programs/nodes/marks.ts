/**
 * Marks (named states that can trigger faults) for external programs: a mark is reached when a node prints a line that
 * matches its pattern.
 */
import type { NodeId } from '../../../../systems/contract.ts';
import { MarkWaiters } from '../../mark-waiters.ts';

export class Marks extends MarkWaiters {
  readonly #markPatterns: readonly (readonly [mark: string, pattern: RegExp])[];

  /** `shows` maps each mark to a regular expression for output lines. */
  constructor(shows: { readonly [mark: string]: string }) {
    super();
    this.#markPatterns = Object.entries(shows).map(([mark, pattern]) => [mark, new RegExp(pattern)]);
  }

  matchLine(line: string, node: NodeId): void {
    if (this.isEmpty) return;
    for (const [mark, pattern] of this.#markPatterns) if (pattern.test(line)) this.notifyReached(mark, node);
  }
}
