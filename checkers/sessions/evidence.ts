/** What one pass over a history finds. `proof.ts` puts it into words. */
import type { Json } from '../../history/op.ts';
import { Causes } from './causes.ts';
import type { Ordering } from './cycle.ts';
import { byGuarantee, type Guarantee } from './guarantees.ts';
import type { Access, SessionHistory } from './history.ts';

/**
 * How to treat a read that several writes can explain. With `forced`, it has a source only if all others are ruled out,
 * so a violation is real. With a guess it always has one, so a pass is real.
 */
export type SourceChoice = 'forced' | 'earliest' | 'latest';

/** `read` must see `write`. */
export interface Obligation {
  readonly read: Access;
  readonly write: Access;
  /** Set if the reason is that this earlier read of the session returned the write. */
  readonly earlierRead: Access | undefined;
}

/** An obligation that rules out `source`, which is older than the write. Undefined is the initial value, or a set's lack of the element. */
export interface Miss extends Obligation {
  readonly source: Access | undefined;
}

/** Without an obligation, `older` is a cause of `newer`. */
export interface Constraint extends Ordering {
  readonly obligation: Obligation | undefined;
}

export interface UnwrittenValue {
  readonly read: Access;
  readonly value: Json;
  readonly failedWrite: Access | undefined;
}

export class Evidence {
  readonly causes: Causes;
  /** For each guarantee, the simplest miss of each sort. */
  readonly misses = byGuarantee(() => new Map<string, Miss>());
  /** For each guarantee, the constraints that reads add to `writeOrder`. */
  readonly constraints = byGuarantee((): Constraint[] => []);
  readonly writeOrder: Constraint[] = [];
  /** The first read of a value that nobody wrote, and the first of one whose write failed. */
  readonly unwritten = new Map<'phantom' | 'dirty', UnwrittenValue>();
  /** Accesses of which each is a cause of the next, and the last of the first. */
  circle: readonly Access[] | undefined;
  /** For a read with a forced source: why it has no other. */
  readonly ruledOut = new Map<Access, readonly Miss[]>();
  /** For a write of unknown outcome: the read that shows that it happened. */
  readonly confirmations = new Map<Access, Access>();
  /** Whether several writes could explain some read, so that the result depends on the `SourceChoice`. */
  hasChoices = false;
  readonly readsWithoutSource = new Set<Access>();
  /** For each guarantee, the number of reads that had to see some write. */
  readonly obligedReads = byGuarantee(() => 0);

  constructor(history: SessionHistory) {
    this.causes = new Causes(history);
  }

  addUnwritten(read: Access, value: Json): void {
    const failed = read.key.firstFailedWriteOf(value);
    const failedWrite = failed !== undefined && failed.start < read.end ? failed : undefined;
    const sort = failedWrite === undefined ? 'phantom' : 'dirty';
    if (!this.unwritten.has(sort)) this.unwritten.set(sort, { read, value, failedWrite });
  }

  /** A miss of a weaker guarantee is also one of `causal`. */
  addMiss(guarantee: Guarantee, miss: Miss): void {
    const isRelayed = guarantee === 'causal' && !this.causes.hasReadWriter(miss.read, miss.write);
    const sort = isRelayed ? 'relayed' : guarantee;
    const best = this.misses[guarantee].get(sort);
    if (best !== undefined && (extraSteps(miss) - extraSteps(best) || spanOf(miss) - spanOf(best)) >= 0)
      return;

    this.misses[guarantee].set(sort, miss);
    this.misses.causal.set(sort, miss);
  }
}

/** Estimates how many operations it takes to show that the source is older. */
function extraSteps({ source, write }: Miss): number {
  if (source === undefined) return 0;
  return source.session === write.session ? 1 : 2;
}

function spanOf({ read, source, write }: Miss): number {
  return read.start - (source ?? write).start;
}
