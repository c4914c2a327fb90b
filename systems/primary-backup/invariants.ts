/**
 * Checks the primary/backup invariants against the status that nodes report. A replica's `facts` list the epochs in
 * which it served (`served`) and hashes of its state at some log positions (`digests`) as `[epoch, position, digest]`,
 * where the epoch is that of the entry at the position. These facts never become false.
 *
 * No two nodes serve in the same epoch, because the test-and-set lets only one go live.
 *
 * Nodes with an entry of the same epoch at the same position have the same state there. An epoch's primary assigns each
 * position once, so those nodes executed the same earlier entries with the same results.
 */
import type { Broken, Invariant, NodeSample } from '../contract.ts';
import { FirstReports } from '../kit/first-reports.ts';
import { parseFacts } from './facts.ts';

class OnePrimaryPerEpoch implements Invariant {
  readonly name = 'one-primary-an-epoch';
  readonly about = 'no two nodes serve in one epoch';
  readonly #primaries = new Map<number, string>();

  observe({ node, status }: NodeSample): Broken | undefined {
    for (const epoch of parseFacts(status?.facts).served) {
      const other = this.#primaries.getOrInsert(epoch, node);
      if (other === node) continue;
      return {
        what: `${other} and ${node} both served in epoch ${epoch}`,
        nodes: [other, node],
        evidence: { epoch, primaries: [other, node] },
      };
    }
    return undefined;
  }
}

class StatesAgree implements Invariant {
  readonly name = 'states-agree';
  readonly about = 'replicas with the same entry at a position have the same state there';
  readonly #digests = new FirstReports<string, number>();

  get compared(): number {
    return this.#digests.comparisonCount;
  }

  observe({ node, status }: NodeSample): Broken | undefined {
    for (const [epoch, position, value] of parseFacts(status?.facts).digests) {
      const first = this.#digests.earlierReport(`${epoch} ${position}`, node, value);
      if (first === undefined || first.value === value) continue;
      const isOne = first.node === node;
      return {
        what: `${isOne ? `${node}, earlier and now,` : `${first.node} and ${node}`} had different states at position ${position} of epoch ${epoch}`,
        nodes: isOne ? [node] : [first.node, node],
        evidence: { epoch, position, digests: [first.value, value] },
      };
    }
    return undefined;
  }
}

export const invariants: readonly (() => Invariant)[] = [
  () => new OnePrimaryPerEpoch(),
  () => new StatesAgree(),
];
