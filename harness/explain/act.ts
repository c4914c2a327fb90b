/** An operation on the object that broke, as explanations look at it: what was asked, what came back, and when. */
import { MISMATCH, type Json, type ProcessId } from '../../history/op.ts';
import type { Happening } from './scene.ts';

export interface Act {
  /** Index of its invocation, by which people find it. */
  readonly op: number;
  /** Index of its completion; Infinity where it may take effect at any later time. */
  readonly end: number;
  readonly process: ProcessId;
  readonly node: string | undefined;
  readonly f: string;
  readonly key: string | undefined;
  /** Its argument; null where it has none. */
  readonly value: Json;
  /** What came back; null where nothing did. */
  readonly result: Json;
  /** `refused`: it was reported that it did not take effect; `mismatch`: a compare-and-set found another value. */
  readonly outcome: 'ok' | 'refused' | 'mismatch' | 'unknown';
  readonly error: string | undefined;
  /** Nanoseconds. */
  readonly invoked: number;
  readonly completed: number | undefined;
  /** True if the counterexample's table lists the operation. */
  readonly isInProof?: boolean;
}

export function actOf({ invocation, completion }: Happening): Act {
  const outcome =
    completion === undefined || completion.type === 'info'
      ? 'unknown'
      : completion.type !== 'fail'
        ? 'ok'
        : completion.f === 'cas' && completion.error === MISMATCH
          ? 'mismatch'
          : 'refused';
  return {
    op: invocation.index,
    end: outcome === 'unknown' ? Infinity : completion!.index,
    process: invocation.process,
    node: completion?.node ?? invocation.node,
    f: invocation.f,
    key: invocation.key,
    value: invocation.value ?? null,
    result: completion?.value ?? null,
    outcome,
    error: completion?.error,
    invoked: invocation.time,
    completed: completion?.time,
  };
}

/** Was `a` over when `b` began? */
export function isBefore(a: Act, b: Act): boolean {
  return a.end < b.op;
}

/** Whether it did what it was asked to, or may have, or still may. */
export function mayCount({ outcome }: Act): boolean {
  return outcome === 'ok' || outcome === 'unknown';
}

/** When the last of them was over; Infinity where one may still take effect, -1 where there is none. */
export function endOf(acts: readonly Act[]): number {
  return acts.reduce((last, { end }) => Math.max(last, end), -1);
}

/** Of those that may have taken effect, whether any could do so after `from` began and before `until` ended. */
export function isUnderWay(acts: readonly Act[], from: Act, until: Act): boolean {
  return acts.some(
    (act) => act !== from && act !== until && mayCount(act) && act.end >= from.op && act.op <= until.end,
  );
}

/** Returns the operation that ended last. Prefers those in the counterexample, so that sentences and table agree. */
export function latest<T extends Act>(acts: readonly T[]): T | undefined {
  const listed = acts.filter(({ isInProof }) => isInProof);
  return (listed.length > 0 ? listed : acts).reduce<T | undefined>(
    (last, act) => (last === undefined || act.end > last.end ? act : last),
    undefined,
  );
}
