/**
 * Checks invariants by inspecting all nodes of a cluster after every event: no two nodes serve in the same epoch, and
 * replicas with the same entry at a position have the same state there.
 */
import type { NodeId } from '../../contract.ts';
import type { Cluster } from '../../testing/cluster.ts';
import { Replica } from '../replica.ts';

export class SafetyMonitor {
  readonly violations: string[] = [];
  readonly #cluster: Cluster;
  readonly #primaries = new Map<number, NodeId>();
  readonly #digests = new Map<string, { readonly node: NodeId; readonly digest: number }>();
  /** The last position checked for each replica. */
  readonly #lastChecked = new Map<NodeId, { readonly replica: Replica; appliedIndex: number }>();

  constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  check(): void {
    for (const id of this.#cluster.nodes) {
      const { node } = this.#cluster.getNode(id);
      if (!(node instanceof Replica)) continue;
      const { role, term, applied } = node.status();
      if (role === 'primary') this.#recordPrimary(id, term);
      const seen = this.#lastChecked.get(id);
      if (seen?.replica === node && seen.appliedIndex === applied) continue;
      this.#lastChecked.set(id, { replica: node, appliedIndex: applied });
      for (const [epoch, position, digest] of node.store.digests.recentDigests.slice(-3))
        this.#recordDigest(id, `${position} of epoch ${epoch}`, digest);
    }
  }

  #recordPrimary(id: NodeId, epoch: number): void {
    const other = this.#primaries.get(epoch);
    if (other === undefined) this.#primaries.set(epoch, id);
    else if (other !== id) this.#recordViolation(`${other} and ${id} serve in epoch ${epoch}`);
  }

  #recordDigest(node: NodeId, position: string, digest: number): void {
    const other = this.#digests.get(position);
    if (other === undefined) this.#digests.set(position, { node, digest });
    else if (other.digest !== digest)
      this.#recordViolation(`${other.node} and ${node} have different states at position ${position}`);
  }

  #recordViolation(description: string): void {
    if (this.violations.length < 20)
      this.violations.push(`${description}, at ${this.#cluster.queue.now.toFixed(1)} ms`);
  }
}
