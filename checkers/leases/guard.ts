/**
 * Replays the use of a resource that a lock protects. A holder reads the resource when its `acquire` completes, and writes
 * it back when it invokes `release`. A resource with a token guard refuses tokens below the highest that it has seen.
 */
import type { RuleViolation } from '../breaches.ts';
import type { Lease } from './leases.ts';

export const GUARD_KINDS = ['none', 'token'] as const;
export type Guard = (typeof GUARD_KINDS)[number];

export interface GuardResult {
  readonly breaches: readonly RuleViolation[];
  /** The number of writes that the guard refused. */
  readonly refusedWriteCount: number;
}

export function replayResourceAccesses(leases: readonly Lease[], guard: Guard): GuardResult {
  const accesses = leases.flatMap((lease) => {
    const { granted, release } = lease;
    const read = { lease, index: granted.index, isWrite: false };
    const writes = release !== undefined && release.index > granted.index;
    return writes ? [read, { lease, index: release.index, isWrite: true }] : [read];
  });
  const breaches: RuleViolation[] = [];
  let refusedWriteCount = 0;
  let highest = -Infinity;
  let writer: Lease | undefined;
  for (const { lease, isWrite } of accesses.sort((a, b) => a.index - b.index)) {
    const { token = -Infinity } = lease;
    highest = Math.max(highest, token);
    if (!isWrite) continue;
    if (guard === 'token' && token < highest) {
      refusedWriteCount++;
      continue;
    }
    if (writer !== undefined && writer.release!.index > lease.granted.index)
      breaches.push(createLostUpdateViolation(writer, lease));
    writer = lease;
  }
  return { breaches, refusedWriteCount };
}

function createLostUpdateViolation(lost: Lease, { holder, acquire, release }: Lease): RuleViolation {
  return {
    kind: 'lost update',
    what: `${holder} read the resource after op ${acquire.index} and wrote it back at op ${release!.index}, which undid the write of ${lost.holder} at op ${lost.release!.index}`,
    ops: [acquire.index, lost.acquire.index, lost.release!.index, release!.index],
  };
}
