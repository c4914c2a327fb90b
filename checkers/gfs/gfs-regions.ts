/**
 * Checks file regions against the relaxed consistency model of GFS (§2.7), which is weaker than linearizability.
 *
 * - A read returns a whole value that a client began to write to this region, or null before any write. It never
 *   returns a mix of two values, another region's value, or the value of a failed write.
 * - A successful write without concurrent writes leaves the region *defined*: values whose writes completed before
 *   it began are absent from all reads that begin long enough after it (see `staleness.ts`).
 * - Concurrent writes and writes of unknown outcome leave the region *undefined*: a read may return any of them
 *   until a write that begins after all of them succeeds. A write of unknown outcome may arrive at any later time,
 *   so its value always remains possible.
 *
 * A read R may therefore see a write W if and only if W began before R ended, W did not fail, and no successful write S
 * began after W ended and itself ended long enough before R began. This is a multi-writer regular register with bounded
 * staleness.
 *
 * Concurrent writes that all succeed leave the region *consistent* (Table 1 of the paper): all replicas return the same
 * data. From long enough after the last such write until the next write begins, no two reads see different successful
 * writes. A write of unknown outcome may reach replicas at different times, so a read may always see its value instead.
 *
 * Each value must be written only once per region. Functions: `read`, `write`. `details`: `RegionDetails`.
 */
import { formatValue } from '../../history/notation.ts';
import type { Json, Op } from '../../history/op.ts';
import { firstOfEachKind } from '../anomalies.ts';
import { TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import { MalformedOpError, PerObjectChecker, type Judgement, type ObjectJudge } from '../objects/objects.ts';
import { plural } from '../../history/wording.ts';
import { MAX_STALENESS_NS } from './staleness.ts';

export const REGION_FUNCTIONS = ['read', 'write'] as const;

/** A read that returned an impossible value. Indices refer to invocations. */
export type BadRead = {
  readonly read: number;
  readonly value: Json;
  readonly node: string | null;
  /**
   * - `nowhere`: no write of the value had begun, as with a torn value.
   * - `failed`: the write definitely failed.
   * - `lost`: the write `after` began after the observed write ended, and was acknowledged.
   * - `inconsistent`: the read `other` saw a different write, although all writes succeeded long before both reads.
   */
  readonly why: 'nowhere' | 'failed' | 'lost' | 'inconsistent';
  readonly write: number | null;
  readonly after: number | null;
  readonly other?: number;
};

const ANOMALY_BY_REASON: { readonly [why in BadRead['why']]: string } = {
  nowhere: 'phantom value',
  failed: 'dirty read',
  lost: 'lost write',
  inconsistent: 'disagreement',
};

export type RegionDetails = {
  readonly writes: number;
  readonly acknowledged: number;
  readonly reads: number;
  /** The number of reads that began long enough after an acknowledged write to be required to see it or a later one. */
  readonly bounded: number;
  readonly bad: TruncatedList<BadRead>;
};

export function createGfsRegionsChecker(): PerObjectChecker {
  return new PerObjectChecker({
    name: 'gfs-regions',
    functions: REGION_FUNCTIONS,
    judge: () => new RegionJudge(),
  });
}

interface RegionWrite {
  readonly invocationIndex: number;
  /** The index of the completion, or Infinity while the write may still take effect. */
  completionIndex: number;
  hasFailed: boolean;
  /** Reads that saw this write before its outcome was known. These reads become violations if the write fails. */
  readonly earlyReads: BadRead[];
}

/**
 * A read, kept for comparison with later reads: the first to complete of those that saw a given write after the same
 * writes had settled.
 */
interface ObservedRead {
  readonly observation: Omit<BadRead, 'why'>;
  /** The index of the read's completion. */
  readonly completionIndex: number;
}

/** An acknowledgement. `latestWrite` is the last-invoked write among those acknowledged by `time`. */
interface Acknowledgement {
  readonly time: number;
  readonly latestWrite: RegionWrite;
}

class RegionJudge implements ObjectJudge<RegionDetails> {
  readonly #writes = new Map<number | string, RegionWrite>();
  /** The acknowledgements, in time order. */
  readonly #acknowledgements: Acknowledgement[] = [];
  /** Keyed by the number of settled (long acknowledged) writes, then by the observed write. */
  readonly #observedReads = new Map<number, Map<RegionWrite, ObservedRead>>();
  readonly #badReads: BadRead[] = [];
  #readCount = 0;
  #stalenessCheckedReadCount = 0;

  onInvocation(invocation: Op): void {
    if (invocation.f !== 'write') return;
    const { value, index } = invocation;
    if (value === undefined || value === null) throw new MalformedOpError(invocation, 'expected a value');
    const name = identityKey(value);
    if (this.#writes.has(name))
      throw new MalformedOpError(invocation, 'expected a value that is written once');
    this.#writes.set(name, {
      invocationIndex: index,
      completionIndex: Infinity,
      hasFailed: false,
      earlyReads: [],
    });
  }

  onCompletion(invocation: Op, completion: Op): void {
    if (invocation.f === 'read') {
      if (completion.type === 'ok') this.#checkRead(invocation, completion);
      return;
    }
    const write = this.#writes.get(identityKey(invocation.value ?? null));
    if (!write || completion.type === 'info') return;
    write.completionIndex = completion.index;
    if (completion.type === 'fail') {
      write.hasFailed = true;
      for (const read of write.earlyReads) this.#badReads.push(read);
      return;
    }
    const before = this.#acknowledgements.at(-1)?.latestWrite;
    const latest = before && before.invocationIndex > write.invocationIndex ? before : write;
    this.#acknowledgements.push({ time: completion.time, latestWrite: latest });
  }

  finish(): Judgement<RegionDetails> {
    for (const read of this.#inconsistentReads()) this.#badReads.push(read);
    const badReads = this.#badReads.sort((a, b) => a.read - b.read);
    const details: RegionDetails = {
      writes: this.#writes.size,
      acknowledged: this.#acknowledgements.length,
      reads: this.#readCount,
      bounded: this.#stalenessCheckedReadCount,
      bad: toTruncatedList(badReads, (read) => read),
    };
    if (badReads[0]) {
      const anomalies = firstOfEachKind(
        badReads.map((one) => ({ kind: ANOMALY_BY_REASON[one.why], summary: describeBadRead(one) })),
      );
      return {
        verdict: 'invalid',
        summary: `${describeBadRead(badReads[0])}${formatExtraReadCount(badReads.length - 1)}`,
        anomalies,
        details,
      };
    }
    if (this.#readCount === 0) return { ...TOO_FEW_OPERATIONS, summary: 'no read succeeded', details };
    const summary = `${plural(this.#readCount, 'read')}, each with an allowed value`;
    return { ...valid(this.#readCount), summary, details };
  }

  #checkRead(invocation: Op, completion: Op): void {
    const value = completion.value ?? null;
    const node = completion.node ?? null;
    this.#readCount++;
    const settled = this.#countAcknowledgedUntil(invocation.time - MAX_STALENESS_NS);
    const floor = this.#acknowledgements[settled - 1]?.latestWrite;
    if (floor) this.#stalenessCheckedReadCount++;
    const { index: read } = invocation;
    const badRead = { read, value, node, write: null, after: floor?.invocationIndex ?? null };
    if (value === null) {
      if (floor) this.#badReads.push({ ...badRead, why: 'lost' });
      return;
    }
    const write = this.#writes.get(identityKey(value));
    if (!write) {
      this.#badReads.push({ ...badRead, why: 'nowhere', after: null });
      return;
    }
    const seen = { ...badRead, write: write.invocationIndex };
    if (write.hasFailed) this.#badReads.push({ ...seen, why: 'failed', after: null });
    else if (floor && write.completionIndex < floor.invocationIndex)
      this.#badReads.push({ ...seen, why: 'lost' });
    else {
      if (write.completionIndex === Infinity) write.earlyReads.push({ ...seen, why: 'failed', after: null });
      const sights = this.#observedReads.getOrInsertComputed(
        settled,
        () => new Map<RegionWrite, ObservedRead>(),
      );
      if (!sights.has(write)) sights.set(write, { observation: seen, completionIndex: completion.index });
    }
  }

  /** Returns reads that disagree with an earlier read although every successful write begun so far had settled. */
  #inconsistentReads(): BadRead[] {
    const succeeded = [...this.#writes.values()].filter(
      ({ completionIndex, hasFailed }) => completionIndex < Infinity && !hasFailed,
    );
    const begunBy = (index: number): number =>
      succeeded.filter(({ invocationIndex }) => invocationIndex < index).length;
    return [...this.#observedReads].flatMap(([settled, sights]) => {
      if (sights.size < 2) return [];
      const [first, ...others] = [...sights]
        .filter(
          ([{ completionIndex, hasFailed }, observation]) =>
            completionIndex < Infinity && !hasFailed && begunBy(observation.completionIndex) === settled,
        )
        .map(([, { observation }]) => observation);
      return others.map((seen) => ({
        ...seen,
        why: 'inconsistent' as const,
        after: null,
        other: first!.read,
      }));
    });
  }

  /** Returns the number of writes acknowledged by `time`. */
  #countAcknowledgedUntil(time: number): number {
    let from = 0;
    let to = this.#acknowledgements.length;
    while (from < to) {
      const middle = (from + to) >> 1;
      if (this.#acknowledgements[middle]!.time <= time) from = middle + 1;
      else to = middle;
    }
    return from;
  }
}

function describeBadRead({ read, value, why, write, after, other }: BadRead): string {
  const seen = `a read (op ${read}) saw ${formatValue(value)}`;
  switch (why) {
    case 'nowhere':
      return `${seen}, although no write of that value to the region had begun`;
    case 'failed':
      return `${seen}, whose write (op ${write}) failed`;
    case 'lost':
      return `${seen}, though a later write (op ${after}) had been acknowledged long before`;
    case 'inconsistent':
      return `${seen}, and another read (op ${other}) did not, although all writes had succeeded long before both`;
  }
}

function formatExtraReadCount(count: number): string {
  return count === 0 ? '' : `; and ${plural(count, 'more such read')}`;
}
