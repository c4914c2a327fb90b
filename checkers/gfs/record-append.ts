/**
 * Checks GFS record append (§2.7.1, §3.3) in any mode: a record is appended atomically, at least once, at an offset
 * that the system chooses.
 *
 * - Every record read is whole, and a client began to append it to this file without a definite failure. Records
 *   are read in ascending order of offsets.
 * - An acknowledged record is at the returned offset in every read that begins long enough afterwards (see
 *   `staleness.ts`), so no two appends return the same offset.
 * - A record, acknowledged or of unknown outcome, may also appear elsewhere, because clients retry.
 *
 * The history must append each record only once. Functions: `append` → offset, `records` → `[[offset, record], …]`.
 * `details`: `RecordDetails`.
 */
import { formatValue } from '../../history/notation.ts';
import { isList } from '../../history/json.ts';
import type { Json, Op } from '../../history/op.ts';
import { firstOfEachKind } from '../anomalies.ts';
import { TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import { MalformedOpError, PerObjectChecker, type Judgement, type ObjectJudge } from '../objects/objects.ts';
import { plural } from '../../history/wording.ts';
import { MAX_STALENESS_NS } from './staleness.ts';

export const RECORD_FUNCTIONS = ['append', 'records'] as const;

/** A violation. Indices refer to invocations. */
export type BadRecord = {
  /**
   * - `nowhere`: a read returned a record that was not appended, such as a partial record.
   * - `failed`: a read returned a record whose append definitely failed.
   * - `order`: a record's offset is not greater than that of the previous record.
   * - `lost`: a read lacks the record at the offset that `append` returned.
   * - `twice`: two appends returned the same offset.
   */
  readonly why: 'nowhere' | 'failed' | 'order' | 'lost' | 'twice';
  readonly record: Json;
  readonly offset: number;
  readonly append: number | null;
  /** The read, or for `twice` the other append. */
  readonly read: number;
};

const ANOMALY_BY_REASON: { readonly [why in BadRecord['why']]: string } = {
  nowhere: 'phantom record',
  failed: 'dirty read',
  order: 'wrong order',
  lost: 'lost record',
  twice: 'offset given twice',
};

export type RecordDetails = {
  readonly appended: number;
  readonly acknowledged: number;
  readonly reads: number;
  /** Records that the last read showed more than once. */
  readonly duplicates: number;
  readonly bad: TruncatedList<BadRecord>;
};

export function createRecordAppendChecker(): PerObjectChecker {
  return new PerObjectChecker({
    name: 'record-append',
    functions: RECORD_FUNCTIONS,
    judge: () => new RecordJudge(),
  });
}

interface RecordAppend {
  readonly invocationIndex: number;
  readonly record: Json;
  isPending: boolean;
  hasFailed: boolean;
  /** Reads that returned the record before the append completed. They become violations if the append fails. */
  readonly earlyReads: BadRecord[];
}

interface AcknowledgedAppend {
  readonly append: RecordAppend;
  readonly name: number | string;
  readonly offset: number;
  readonly time: number;
}

class RecordJudge implements ObjectJudge<RecordDetails> {
  readonly #appends = new Map<number | string, RecordAppend>();
  /** The acknowledged appends, in order of acknowledgement. */
  readonly #acknowledgedAppends: AcknowledgedAppend[] = [];
  readonly #byOffset = new Map<number, RecordAppend>();
  readonly #badRecords: BadRecord[] = [];
  #readCount = 0;
  #duplicateCount = 0;

  onInvocation(invocation: Op): void {
    if (invocation.f !== 'append') return;
    const { value: record, index } = invocation;
    if (record === undefined || record === null) throw new MalformedOpError(invocation, 'expected a record');
    const name = identityKey(record);
    if (this.#appends.has(name))
      throw new MalformedOpError(invocation, 'expected a record that is appended once');
    this.#appends.set(name, {
      invocationIndex: index,
      record,
      isPending: true,
      hasFailed: false,
      earlyReads: [],
    });
  }

  onCompletion(invocation: Op, completion: Op): void {
    if (invocation.f === 'append') this.#recordAppend(invocation, completion);
    else if (completion.type === 'ok') this.#checkRead(invocation, completion);
  }

  finish(): Judgement<RecordDetails> {
    const badRecords = this.#badRecords.sort((a, b) => a.read - b.read);
    const details: RecordDetails = {
      appended: this.#appends.size,
      acknowledged: this.#acknowledgedAppends.length,
      reads: this.#readCount,
      duplicates: this.#duplicateCount,
      bad: toTruncatedList(badRecords, (one) => one),
    };
    const moreSuffix = badRecords.length > 1 ? `; and ${badRecords.length - 1} more` : '';
    if (badRecords[0]) {
      const anomalies = firstOfEachKind(
        badRecords.map((one) => ({ kind: ANOMALY_BY_REASON[one.why], summary: describeBadRecord(one) })),
      );
      return {
        verdict: 'invalid',
        summary: `${describeBadRecord(badRecords[0])}${moreSuffix}`,
        anomalies,
        details,
      };
    }
    if (this.#readCount === 0) return { ...TOO_FEW_OPERATIONS, summary: 'no read succeeded', details };
    const summary = `${plural(this.#acknowledgedAppends.length, 'record')} acknowledged and found at their offsets, in ${plural(this.#readCount, 'read')}`;
    return { ...valid(this.#readCount), summary, details };
  }

  #recordAppend(invocation: Op, completion: Op): void {
    const name = identityKey(invocation.value ?? null);
    const append = this.#appends.get(name);
    if (!append || completion.type === 'info') return;
    append.isPending = false;
    if (completion.type === 'fail') {
      append.hasFailed = true;
      for (const read of append.earlyReads) this.#badRecords.push(read);
      return;
    }
    const { value: offset, time } = completion;
    if (typeof offset !== 'number') throw new MalformedOpError(completion, 'expected an offset');
    const other = this.#byOffset.get(offset);
    if (other) {
      const { invocationIndex, record } = append;
      this.#badRecords.push({
        why: 'twice',
        record,
        offset,
        append: invocationIndex,
        read: other.invocationIndex,
      });
    }
    this.#byOffset.set(offset, append);
    this.#acknowledgedAppends.push({ append, name, offset, time });
  }

  #checkRead(invocation: Op, completion: Op): void {
    const { index: read, time } = invocation;
    const entries = parseReturnedRecords(completion);
    this.#readCount++;
    const at = new Map<number, number | string>();
    let end = -1;
    for (const [offset, record] of entries) {
      const name = identityKey(record);
      const append = this.#appends.get(name);
      const badRecord = { record, offset, append: append?.invocationIndex ?? null, read };
      if (!append) this.#badRecords.push({ ...badRecord, why: 'nowhere' });
      else if (append.hasFailed) this.#badRecords.push({ ...badRecord, why: 'failed' });
      else if (append.isPending) append.earlyReads.push({ ...badRecord, why: 'failed' });
      if (offset <= end) this.#badRecords.push({ ...badRecord, why: 'order' });
      end = offset;
      at.set(offset, name);
    }
    this.#duplicateCount = entries.length - new Set(at.values()).size;
    for (const { append, name, offset, time: acknowledged } of this.#acknowledgedAppends) {
      if (acknowledged > time - MAX_STALENESS_NS) break;
      if (at.get(offset) === name) continue;
      const { record, invocationIndex } = append;
      this.#badRecords.push({ why: 'lost', record, offset, append: invocationIndex, read });
    }
  }
}

function parseReturnedRecords(completion: Op): readonly (readonly [number, Json])[] {
  const { value } = completion;
  if (!isList(value)) throw new MalformedOpError(completion, 'expected a list of [offset, record]');
  return value.map((entry) => {
    const [offset, record] = isList(entry) ? entry : [];
    if (typeof offset !== 'number' || record === undefined)
      throw new MalformedOpError(completion, 'expected a list of [offset, record]');
    return [offset, record];
  });
}

function describeBadRecord({ why, record, offset, append, read }: BadRecord): string {
  const recordText = `${formatValue(record)} at offset ${offset}`;
  switch (why) {
    case 'nowhere':
      return `a read (op ${read}) shows ${recordText}, although no append of that record had begun`;
    case 'failed':
      return `a read (op ${read}) shows ${recordText}, whose append (op ${append}) failed`;
    case 'order':
      return `a read (op ${read}) shows ${recordText}, which does not follow the previous record`;
    case 'lost':
      return `a read (op ${read}) does not show ${recordText}, where it was acknowledged (op ${append})`;
    case 'twice':
      return `two records were acknowledged at offset ${offset} (ops ${read} and ${append})`;
  }
}
