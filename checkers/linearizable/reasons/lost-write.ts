/** Distinguishes a write that is lost from one that is only late. */
import type { Json } from '../../../history/op.ts';
import type { ObservedOperation } from '../../observed.ts';
import type { Claim, Subject } from './reason.ts';
import type { Access } from './versions.ts';

/** For this long after an acknowledgement, in nanoseconds, another node that lacks the write may only be behind. */
const REPLICATION_LAG_NS = 1e9;

export interface MissedWrite {
  readonly write: ObservedOperation;
  readonly observations: readonly Access[];
  /** Whether a value that was read shows that the write survived. */
  hasWrite(value: Json): boolean;
  /** Whether a value that was read certainly lacks the write. */
  lacksWrite(value: Json): boolean;
}

/** A write is lost if no read sees it again, and either the acknowledging node was stopped in between or a final read still lacks it. */
export function lossOf(
  { write, observations, hasWrite, lacksWrite }: MissedWrite,
  { failing, finalReads, crashAfter }: Subject,
): Claim | undefined {
  const crash = crashAfter(write);
  const after = observations.filter(
    ({ operation }) => operation.end > Math.min(crash ?? Infinity, failing.op, finalReads),
  );
  if (after.some(({ value }) => hasWrite(value))) return undefined;
  const mayLag = ({ node, invoked }: ObservedOperation): boolean =>
    crash === undefined &&
    node !== write.node &&
    invoked - (write.completed ?? write.invoked) < REPLICATION_LAG_NS;
  if (
    after.some(({ operation, value }) => operation.op > finalReads && lacksWrite(value) && !mayLag(operation))
  )
    return { is: 'missing at the end' };
  // Without a final read, a node that answered before it had replayed its log looks the same.
  return crash === undefined ? undefined : { is: 'not read again', node: write.node };
}
