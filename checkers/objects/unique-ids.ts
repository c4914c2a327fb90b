/**
 * Checks that all generated ids are distinct. Only successful operations count, since an id that no client saw cannot
 * collide.
 *
 * Holds every id in memory. Function: `generate` returns the id. `details`: `UniqueIdsDetails`.
 */
import { formatValue } from '../../history/notation.ts';
import type { Json, Op, ProcessId } from '../../history/op.ts';
import { TOO_FEW_OPERATIONS, valid } from '../conclusion.ts';
import { identityKey } from '../identity.ts';
import { toTruncatedList, type TruncatedList } from '../listed.ts';
import { plural } from '../../history/wording.ts';
import { MalformedOpError, PerObjectChecker, type Judgement, type ObjectJudge } from './objects.ts';

export const UNIQUE_IDS_FUNCTIONS = ['generate'] as const;

export type UniqueIdsDetails = {
  readonly attempted: number;
  readonly acknowledged: number;
  /** The ids that were generated more than once, most frequent first. */
  readonly duplicated: TruncatedList<{
    readonly id: Json;
    readonly times: number;
    /** The first few operations that returned the id. */
    readonly to: readonly IdResponse[];
  }>;
  /** The lowest and highest id, if all ids are numbers or all are strings (compared by code unit). */
  readonly range: readonly [Json, Json] | null;
};

export type IdResponse = {
  /** Index of the completion. */
  readonly index: number;
  readonly process: ProcessId;
  readonly node: string | null;
};

const MAX_RESPONSES = 8;

export function createUniqueIdsChecker(): PerObjectChecker {
  return new PerObjectChecker({
    name: 'unique-ids',
    functions: UNIQUE_IDS_FUNCTIONS,
    judge: () => new UniqueIdsJudge(),
  });
}

interface DuplicateId {
  readonly id: Json;
  times: number;
  readonly to: IdResponse[];
}

class UniqueIdsJudge implements ObjectJudge<UniqueIdsDetails> {
  /** Maps each id to its first recipient. */
  readonly #firstRecipients = new Map<number | string, IdResponse>();
  readonly #duplicates = new Map<number | string, DuplicateId>();
  readonly #range = new Range();
  #attemptCount = 0;
  #acknowledgedCount = 0;

  onInvocation(): void {
    this.#attemptCount++;
  }

  onCompletion(_invocation: Op, completion: Op): void {
    if (completion.type !== 'ok') return;
    const { value: id, index, process, node } = completion;
    if (id === undefined || id === null) throw new MalformedOpError(completion, 'expected an id');
    this.#acknowledgedCount++;
    this.#range.add(id);
    const name = identityKey(id);
    const receipt = { index, process, node: node ?? null };
    const first = this.#firstRecipients.get(name);
    if (!first) {
      this.#firstRecipients.set(name, receipt);
      return;
    }
    const duplicate = this.#duplicates.getOrInsertComputed(name, () => ({ id, times: 1, to: [first] }));
    duplicate.times++;
    if (duplicate.to.length < MAX_RESPONSES) duplicate.to.push(receipt);
  }

  finish(): Judgement<UniqueIdsDetails> {
    const duplicates = [...this.#duplicates.values()].sort((a, b) => b.times - a.times);
    const details: UniqueIdsDetails = {
      attempted: this.#attemptCount,
      acknowledged: this.#acknowledgedCount,
      duplicated: toTruncatedList(duplicates, ({ id, times, to }) => ({ id, times, to })),
      range: this.#range.bounds,
    };
    const worst = duplicates[0];
    if (worst) {
      const to = worst.to.map(({ index }) => index).join(', ');
      const summary = `${plural(duplicates.length, 'id')} generated more than once: id ${formatValue(worst.id)} was returned ${worst.times} times (ops ${to}${worst.times > worst.to.length ? ', …' : ''})`;
      return { verdict: 'invalid', summary, details };
    }
    if (this.#acknowledgedCount === 0)
      return { ...TOO_FEW_OPERATIONS, summary: 'no id was generated', details };
    return {
      ...valid(this.#acknowledgedCount),
      summary: `${plural(this.#acknowledgedCount, 'id')}, all distinct`,
      details,
    };
  }
}

/** Tracks the lowest and highest id, as long as the ids are comparable. */
class Range {
  #idRange: readonly [number, number] | readonly [string, string] | undefined;
  #hasMixedTypes = false;

  get bounds(): readonly [Json, Json] | null {
    return this.#hasMixedTypes ? null : (this.#idRange ?? null);
  }

  add(id: Json): void {
    const ends = this.#idRange;
    if (typeof id === 'number' && (!ends || areNumbers(ends))) {
      this.#idRange = ends ? [Math.min(ends[0], id), Math.max(ends[1], id)] : [id, id];
    } else if (typeof id === 'string' && (!ends || !areNumbers(ends))) {
      this.#idRange = ends ? [id < ends[0] ? id : ends[0], id > ends[1] ? id : ends[1]] : [id, id];
    } else this.#hasMixedTypes = true;
  }
}

function areNumbers(
  ends: readonly [number, number] | readonly [string, string],
): ends is readonly [number, number] {
  return typeof ends[0] === 'number';
}
