/**
 * The invariants of gfs, checked against the facts that chunkservers report (see `facts.ts`).
 *
 * Nodes are sampled at different times, so the invariants compare only facts that stay true. The exception is `leads`,
 * whether a node holds a lease now. Two leases count as overlapping only if the older one is seen more than `MAX_STATUS_DELAY_NS`
 * after the newer one, which allows for delayed status responses.
 */
import type { Broken, Invariant, NodeSample } from '../contract.ts';
import { parseReportedChunks } from './facts.ts';

/** The longest expected delay of a status response, in ns. */
const MAX_STATUS_DELAY_NS = 1e9;

class OnePrimaryPerVersion implements Invariant {
  readonly name = 'one-primary-a-version';
  readonly about = 'each version of a chunk has at most one primary';
  readonly #primaries = new Map<string, string>();

  observe({ node, status }: NodeSample): Broken | undefined {
    for (const { handle, served } of parseReportedChunks(status?.facts)) {
      for (const version of served) {
        const key = `${handle} ${version}`;
        const other = this.#primaries.getOrInsert(key, node);
        if (other === node) continue;
        return {
          what: `${other} and ${node} both acted as the primary of chunk ${handle} in version ${version}`,
          nodes: [other, node],
          evidence: { handle, version, primaries: [other, node] },
        };
      }
    }
    return undefined;
  }
}

interface Lease {
  readonly version: number;
  readonly node: string;
  readonly time: number;
}

class OneLeaseAtATime implements Invariant {
  readonly name = 'one-lease-at-a-time';
  readonly about = 'no two leases of a chunk overlap';
  /** The newest lease seen for each chunk, and when it was first seen. */
  readonly #latestLeases = new Map<string, Lease>();

  observe({ node, time, status }: NodeSample): Broken | undefined {
    for (const { handle, version, leads } of parseReportedChunks(status?.facts)) {
      if (!leads) continue;
      const latest = this.#latestLeases.get(handle);
      if (latest === undefined || latest.version < version) {
        this.#latestLeases.set(handle, { version, node, time });
      } else if (latest.version > version && time - latest.time > MAX_STATUS_DELAY_NS) {
        const delaySeconds = ((time - latest.time) / 1e9).toFixed(2);
        return {
          what: `${node} holds a lease of chunk ${handle} in version ${version}, ${delaySeconds} s after ${latest.node} held one in version ${latest.version}`,
          nodes: [latest.node, node],
          evidence: { handle, leases: [{ ...latest }, { version, node, time }] },
        };
      }
    }
    return undefined;
  }
}

interface ReplicaContent {
  readonly node: string;
  readonly hash: number;
  readonly length: number;
}

class ReplicasEqual implements Invariant {
  readonly name = 'replicas-equal';
  readonly about = 'replicas with the same version and last mutation have the same content';
  readonly #contents = new Map<string, ReplicaContent>();
  #comparedCount = 0;

  get compared(): number {
    return this.#comparedCount;
  }

  observe({ node, status }: NodeSample): Broken | undefined {
    for (const { handle, version, begun, commit, whole, hash, length } of parseReportedChunks(
      status?.facts,
    )) {
      if (!whole || hash === 0) continue;
      const key = `${handle} ${version} ${begun} ${commit}`;
      const other = this.#contents.get(key);
      if (other === undefined) {
        this.#contents.set(key, { node, hash, length });
        continue;
      }
      if (other.node !== node) this.#comparedCount++;
      if (other.hash === hash && other.length === length) continue;
      return {
        what: `${nameReplicas(other.node, node)} of chunk ${handle} differ in version ${version} up to mutation ${commit}`,
        nodes: other.node === node ? [node] : [other.node, node],
        evidence: { handle, version, begun, commit, contents: [{ ...other }, { node, hash, length }] },
      };
    }
    return undefined;
  }
}

/** Names the two replicas. Both samples can come from the same node. */
function nameReplicas(first: string, second: string): string {
  return first === second
    ? `the replicas of ${first}, earlier and now,`
    : `the replicas of ${first} and ${second}`;
}

/** The progress observed in one version of a chunk. */
interface ChunkProgress {
  /** The highest serial number that any replica reported as committed. */
  committedSerial: number;
  committedBy: string;
  /** The lowest last serial number that the primary reported while it held the lease. */
  lowestLastSerial: number;
  primary: string;
}

class CommittedSurvives implements Invariant {
  readonly name = 'committed-mutations-survive';
  readonly about = 'the primary of a later version has every mutation that was committed in an earlier one';
  readonly #chunks = new Map<string, Map<number, ChunkProgress>>();

  observe({ node, status }: NodeSample): Broken | undefined {
    for (const chunk of parseReportedChunks(status?.facts)) {
      const { handle, version, begun, whole, leads, commit, last } = chunk;
      if (!whole || last === undefined) continue;
      const versions = this.#versionsOf(handle);
      const reached = versions.getOrInsertComputed(begun, () => ({
        committedSerial: 0,
        committedBy: node,
        lowestLastSerial: Infinity,
        primary: node,
      }));
      if (commit > reached.committedSerial) {
        reached.committedSerial = commit;
        reached.committedBy = node;
      }
      if (leads && begun === version && last < reached.lowestLastSerial) {
        reached.lowestLastSerial = last;
        reached.primary = node;
      }
      const broken = findContradiction(handle, versions);
      if (broken) return broken;
    }
    return undefined;
  }

  #versionsOf(handle: string): Map<number, ChunkProgress> {
    const versions = this.#chunks.getOrInsertComputed(handle, () => new Map<number, ChunkProgress>());
    return versions;
  }
}

function findContradiction(handle: string, versions: ReadonlyMap<number, ChunkProgress>): Broken | undefined {
  let before: { readonly version: number; readonly committed: number; readonly by: string } | undefined;
  for (const [version, { committedSerial, committedBy, lowestLastSerial, primary }] of [...versions].sort(
    ([a], [b]) => a - b,
  )) {
    if (before && lowestLastSerial < before.committed) {
      return {
        what: `${primary} is the primary of chunk ${handle} in version ${version} with mutations up to ${lowestLastSerial}, though ${before.by} had ${before.committed} committed in version ${before.version}`,
        nodes: before.by === primary ? [primary] : [before.by, primary],
        evidence: { handle, earlier: { ...before }, later: { version, primary, last: lowestLastSerial } },
      };
    }
    if (!before || committedSerial > before.committed)
      before = { version, committed: committedSerial, by: committedBy };
  }
  return undefined;
}

export const invariants: readonly (() => Invariant)[] = [
  () => new OnePrimaryPerVersion(),
  () => new OneLeaseAtATime(),
  () => new ReplicasEqual(),
  () => new CommittedSurvives(),
];
