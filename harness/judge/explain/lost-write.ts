/** Distinguishes a write that is lost from one that is only late. */
import type { Json } from '../../../history/op.ts';
import type { ObjectContext } from './object-context.ts';
import type { ObservedOperation } from './operation.ts';
import type { ValueObservation } from './versions.ts';

/** For this long after an acknowledgement, in nanoseconds, another node that lacks the write may only be behind. */
const REPLICATION_LAG_NS = 1e9;

export interface MissedWrite {
  readonly write: ObservedOperation;
  /** The operation that should have seen the write. */
  readonly failingOperation: ObservedOperation;
  readonly observations: readonly ValueObservation[];
  /** Whether a value that was read shows that the write survived. */
  hasWrite(readValue: Json): boolean;
  /** Whether a value that was read certainly lacks the write. */
  lacksWrite(readValue: Json): boolean;
}

/**
 * Returns a sentence if no read sees the write again, and either the acknowledging node was stopped in between or a
 * final read still lacks the write.
 */
export function lostWriteSentence(
  { write, failingOperation, observations, hasWrite, lacksWrite }: MissedWrite,
  objectContext: ObjectContext,
): string | undefined {
  const crash = objectContext.crashBetween(write, failingOperation);
  const { finalReads = Infinity } = objectContext;
  const after = observations.filter(
    ({ operation }) => operation.end > Math.min(crash ?? Infinity, failingOperation.op, finalReads),
  );
  if (after.some(({ observedValue }) => hasWrite(observedValue))) return undefined;
  const mayLag = ({ node, invoked }: ObservedOperation): boolean =>
    crash === undefined &&
    node !== write.node &&
    invoked - (write.completed ?? write.invoked) < REPLICATION_LAG_NS;
  if (
    after.some(
      ({ operation, observedValue }) =>
        operation.op > finalReads && lacksWrite(observedValue) && !mayLag(operation),
    )
  )
    return 'The write is also missing from every read after all faults were healed: it was acknowledged, and is lost.';
  if (crash === undefined) return undefined;
  // Without a final read, a node that answered before it had replayed its log looks the same.
  return `No later read returned that write: it is lost, or the read was answered before ${write.node ?? 'a node'} had recovered.`;
}
