/**
 * Verifies each claim of an explanation against the history, using independent code. The histories are random, cover
 * every model, and are mostly invalid.
 *
 * @module-tag deep
 */
import { models } from 'porcupine-ts';
import { describe, expect, test } from 'vitest';
import { randomOps } from './testing/broken.ts';
import { explainHistory } from './testing/explained.ts';
import type { Json, Op } from '../../../history/op.ts';
import { caseCount } from '../../../testing/same-draws.ts';
import { FAULT_CLAIMS, withFaults } from './testing/faults.ts';
import { recordsOf, unverifiedSentences, type Record } from './testing/records.ts';

const WRITE_FUNCTIONS = ['write', 'put', 'append', 'add', 'enqueue', 'push'];

/** Returns the operations that try to write the value `text`. */
function writersOf(text: string, records: readonly Record[]): readonly Record[] {
  const value = text === 'nothing' ? 'null' : text;
  return records.filter(({ f, value: argument }) => {
    if (f === 'cas') return JSON.stringify((argument as readonly Json[])[1]) === value;
    return WRITE_FUNCTIONS.includes(f)
      ? JSON.stringify(argument) === value
      : f === 'delete' && value === 'null';
  });
}

type ClaimPredicate = (
  found: readonly string[],
  records: readonly Record[],
  last: Record,
  all: string,
  ops: readonly Op[],
) => boolean;

const mayHaveEffect = ({ type }: Record): boolean => type !== 'fail';
const MUTATING_FUNCTIONS = ['put', 'append', 'delete', 'cas'];
const OVERWRITING_FUNCTIONS = ['put', 'delete', 'cas'];

/**
 * Returns whether no other operation with one of these functions could have taken effect between the start of `sinceIndex`
 * and the end of `last`.
 */
function isOnlyChange(
  change: number,
  sinceIndex: number,
  records: readonly Record[],
  last: Record,
  functions: readonly string[],
): boolean {
  return records
    .filter((one) => functions.includes(one.f) && mayHaveEffect(one) && one.op !== change)
    .every(({ op, end }) => end < sinceIndex || op > last.end);
}

/** Returns whether the operation wrote or observed the value. */
function touchesValue(value: string, { f, value: asked, result }: Record): boolean {
  if (f === 'cas') return (asked as readonly Json[]).some((one) => JSON.stringify(one) === value);
  return JSON.stringify(f === 'read' || f === 'get' ? result : asked) === value;
}

/** Returns whether the explanation is about several registers, whose values have another form. */
const isAboutSeveralRegisters = (all: string): boolean => all.includes('\nIt read ');

const opAt = (op: string | undefined, records: readonly Record[]): Record =>
  records.find((one) => one.op === Number(op))!;
const parseRepetitionCount = (times: string): number =>
  ({ once: 1, twice: 2 })[times] ?? Number.parseInt(times);

function certainWritersOf(value: string, records: readonly Record[], last: Record): readonly Record[] {
  return writersOf(value, records).filter((one) => one.type === 'ok' && one.end < last.op);
}

/**
 * Verifies a claimed number of writes. A count without `bound` is exact: each write was acknowledged before `last`
 * ended.
 */
function isWriteCountCorrect(
  value: string,
  bound: string | undefined,
  count: string,
  records: readonly Record[],
  last: Record,
): boolean {
  const puts = writersOf(value, records).filter((one) => mayHaveEffect(one) && one.op < last.end);
  return (
    puts.length === parseRepetitionCount(count) &&
    (bound !== undefined || puts.every(({ end }) => end < last.end))
  );
}

/**
 * Returns whether `value` was inserted at least `put` times and can have been removed at most `removalsText` times (by default
 * never), which must be fewer.
 */
function isValueRemaining(
  value: string,
  put: string,
  removalsText: string | undefined,
  records: readonly Record[],
  last: Record,
): boolean {
  const maxRemovals = removalsText === undefined ? 0 : parseRepetitionCount(removalsText);
  const takes = records.filter(
    (one) =>
      ['dequeue', 'pop'].includes(one.f) &&
      one !== last &&
      one.op < last.end &&
      (one.type === 'info' || (one.type === 'ok' && JSON.stringify(one.result) === value)),
  );
  return (
    certainWritersOf(value, records, last).length >= parseRepetitionCount(put) &&
    takes.length <= maxRemovals &&
    maxRemovals < parseRepetitionCount(put)
  );
}

/** The sentence patterns of explanations, each with a function that verifies such a sentence. */
const CLAIMS: readonly (readonly [RegExp, ClaimPredicate])[] = [
  [
    /^(\S+) was written only once, so it must have been the current value from the end of .*?\(op (\d+)\) to the beginning of .*?\(op (\d+)\)\./,
    ([value, over, begun], records, last, all) => {
      if (isAboutSeveralRegisters(all)) return true;
      const [first, second] = [over, begun].map((op) => records.find((one) => one.op === Number(op))!);
      const writes = writersOf(value!, records).filter((one) => mayHaveEffect(one) && one.op <= last.end);
      return (
        writes.length === 1 &&
        first!.end < second!.op &&
        touchesValue(value!, first!) &&
        touchesValue(value!, second!)
      );
    },
  ],
  [
    /^But (\S+), also written only once, must have been the current value within that period: (from the end|at some moment|during).*?\(op (\d+)\)(?:.*?\(op (\d+)\))?\./,
    ([value, phrase, one, two = one], records, last, all) => {
      if (isAboutSeveralRegisters(all)) return true;
      const [a, b] = [one, two].map((op) => records.find((record) => record.op === Number(op))!);
      const [, from, until] = /end of .*?\(op (\d+)\) to the beginning of .*?\(op (\d+)\)/.exec(all)!;
      const begin = records.find(({ op }) => op === Number(from))!.end;
      const writes = writersOf(value!, records).filter(
        (operation) => mayHaveEffect(operation) && operation.op <= last.end,
      );
      const meet =
        phrase === 'from the end'
          ? a!.end < b!.op && a!.end < Number(until) && begin < b!.op
          : begin < a!.op && a!.op < b!.end && b!.end < Number(until);
      return writes.length === 1 && meet && touchesValue(value!, a!) && touchesValue(value!, b!);
    },
  ],
  [
    /^No operation ever (?:wrote|appended) (\S+) to it[.;]/,
    ([value], records) => !writersOf(value!, records).some(mayHaveEffect),
  ],
  [
    /^(\S+) was never (?:added|enqueued|pushed)\./,
    ([value], records) => !writersOf(value!, records).some(mayHaveEffect),
  ],
  [
    /^(\S+) was (?:written|added|appended|enqueued|pushed) only after this operation had completed, by .*\(op (\d+)\), invoked at (\S+) s/,
    ([value, late, time], records, last) => {
      const operation = opAt(late, records);
      const isLate = writersOf(value!, records).every((one) => one === last || one.op > last.end);
      return (
        isLate && mayHaveEffect(operation) && operation.op > last.end && operation.invocationTime === time
      );
    },
  ],
  [
    /^(The only|No|Every) .*\(op (\d+)\), was reported as `fail`/,
    ([phrase, op], records, last, all) => {
      const operation = opAt(op, records);
      if (operation.type !== 'fail' || isAboutSeveralRegisters(all)) return operation.type === 'fail';
      const value = operation.f === 'cas' ? (operation.value as readonly Json[])[1] : operation.value;
      const others = writersOf(JSON.stringify(value), records).filter(
        (one) => one !== operation && one !== last,
      );
      return phrase === 'The only'
        ? others.every((one) => !mayHaveEffect(one) && one.op > last.end)
        : others.every((one) => one.op > last.end || (!mayHaveEffect(one) && one.op > operation.op));
    },
  ],
  [
    /^The result contains (\S+) .*, but it had been appended (at most )?(once|twice|\d+ times)/,
    ([value, bound, count], records, last) => isWriteCountCorrect(value!, bound, count!, records, last),
  ],
  [
    /^(?:\S+ is followed by )?(".*")(?:, which)? does not start with any string that was written/,
    ([text], records) =>
      !records.some(
        ({ f, value }) =>
          WRITE_FUNCTIONS.includes(f) && (JSON.parse(text!) as string).startsWith(String(value)),
      ),
  ],
  [
    /^A later read has (\S+) again/,
    ([value], records, last) =>
      records.some(
        (one) =>
          one.op > last.end &&
          one.type === 'ok' &&
          (one.f === 'read'
            ? (one.result as readonly Json[]).includes(Number(value))
            : one.result === true && one.value === Number(value)) &&
          writersOf(value!, records).filter((add) => mayHaveEffect(add) && add.op < one.end).length === 1,
      ),
  ],
  [
    /^No later read returned that write: .* before (n\d) had recovered/,
    ([node], records, last, all, ops) => {
      const write = opAt(/\(op (\d+)\), acknowledged/.exec(all)![1], records);
      const stop = ops.find(
        ({ f, type, index, value }) =>
          /^(crash|power-loss|shutdown)\.start$/.test(f) &&
          type === 'ok' &&
          index > write.end &&
          index < last.end &&
          JSON.stringify(value).includes(`["${node}"]`),
      );
      if (stop === undefined || write.node !== node) return false;
      if (isAboutSeveralRegisters(all)) return true;
      const value = write.f === 'cas' ? (write.value as readonly Json[])[1] : write.value;
      const returns = ({ result }: Record): boolean =>
        write.f === 'append' ? String(result ?? '').includes(String(value)) : result === value;
      return !records.some(
        (one) => ['read', 'get'].includes(one.f) && one.type === 'ok' && one.end > stop.index && returns(one),
      );
    },
  ],
  [
    /^(\S+) had been (?:enqueued|pushed) (?:at least (once|twice|\d+ times) )?(before|after) (\d+)(?:.*at most (once|twice|\d+ times))?/,
    ([value, put = 'once', side, element, removalsText], records, last) => {
      const elementPuts = writersOf(element!, records).filter(
        (one) => mayHaveEffect(one) && one.op < last.end,
      );
      const putsAhead = certainWritersOf(value!, records, last).filter((operation) =>
        elementPuts.every((one) => (side === 'before' ? operation.end < one.op : one.end < operation.op)),
      );
      return (
        putsAhead.length >= parseRepetitionCount(put) &&
        isValueRemaining(value!, put, removalsText, records, last)
      );
    },
  ],
  [
    /^(\S+) is smaller and was in the queue: (?:it had been enqueued at least (once|twice|\d+ times), .* at most (once|twice|\d+ times))?/,
    ([value, put = 'once', removalsText], records, last) =>
      Number(value) < Number(last.result) && isValueRemaining(value!, put, removalsText, records, last),
  ],
  [
    /^(\S+) had been overwritten by .*? \(op (\d+)\)/,
    ([value, over], records, last) => {
      const operation = records.find(({ op }) => op === Number(over))!;
      const makers = writersOf(value!, records).filter(
        (one) => mayHaveEffect(one) && one.op < last.end && one !== last,
      );
      return operation.end < last.op && makers.every(({ end }) => end < operation.op);
    },
  ],
  [
    /^(?:\S+) was read .* so no later operation can see/,
    (_, records, last, all) => {
      const first = Number(/was seen by process \d+ at \S+ s \(op (\d+)\)/.exec(all)![1]);
      const back = last.f === 'cas' ? (last.value as readonly Json[])[0]! : last.result;
      const makers = writersOf(JSON.stringify(back), records).filter(
        (one) => mayHaveEffect(one) && one.op < last.end && one !== last,
      );
      return makers.every(({ end }) => end < first);
    },
  ],
  [
    /^No write was in progress between the two/,
    (_, records, last, all) => {
      const first = Number(/was seen by process \d+ at \S+ s \(op (\d+)\)/.exec(all)![1]);
      const writes = records.filter(
        (one) => ['write', 'put', 'cas', 'delete', 'append'].includes(one.f) && one !== last,
      );
      return writes.every((one) => !mayHaveEffect(one) || one.end < first || one.op > last.end);
    },
  ],
  [
    /^\S+ had been read by .*\(op (\d+)\), and no operation that could change it was in progress after that/,
    ([first], records, last) => isOnlyChange(-1, Number(first), records, last, MUTATING_FUNCTIONS),
  ],
  [
    /^The last change was .*?\(op (\d+)\)/,
    ([change], records, last) =>
      isOnlyChange(Number(change), Number(change), records, last, MUTATING_FUNCTIONS),
  ],
  [
    /^The last overwrite was .*?\(op (\d+)\)/,
    ([change], records, last) =>
      isOnlyChange(Number(change), Number(change), records, last, OVERWRITING_FUNCTIONS),
  ],
  [
    /^(\S+) had been (?:seen in the set by|added by).*no operation removed it in between/,
    ([value], records, last, all) => {
      const since = Number(/\(op (\d+)\)/.exec(all.split('\n')[1]!)![1]);
      const removes = records.filter(
        (one) => one.f === 'remove' && JSON.stringify(one.value) === value && mayHaveEffect(one),
      );
      return removes.every(({ op, end }) => end < since || op > last.end);
    },
  ],
  [
    /^(?:The lock was held|Another process also got the lock): .*?\(op (\d+)\)(.*)/,
    ([holder, rest], records, last) => {
      const operation = records.find(({ op }) => op === Number(holder))!;
      const isOwned = !rest!.includes('no release was in progress');
      const releases = records.filter(
        (one) => one.f === 'release' && mayHaveEffect(one) && (!isOwned || one.process === operation.process),
      );
      // The operations of one process never overlap.
      return (
        operation.type === 'ok' &&
        operation.end < last.end &&
        releases.every(({ op, end }) => end < operation.op || op > last.end || isOwned)
      );
    },
  ],
  [
    /^The counter could only have been (?:between )?(-?\d+)(?: and (-?\d+))?:/,
    ([low, high], records, last) => {
      const deltaOf = ({ f, value }: Record): number =>
        f === 'inc' ? 1 : f === 'dec' ? -1 : f === 'add' ? Number(value) : 0;
      const sums = records
        .filter((one) => mayHaveEffect(one) && one.op < last.end)
        .reduce<readonly number[]>(
          (sums, one) =>
            one.end < last.op
              ? sums.map((sum) => sum + deltaOf(one))
              : [...sums, ...sums.map((sum) => sum + deltaOf(one))],
          [0],
        );
      return Math.min(...sums) === Number(low) && Math.max(...sums) === Number(high ?? low);
    },
  ],
  [
    /^(\S+) had already been returned.* \(op (\d+)\)\. It was (?:enqueued|pushed) (at most )?(once|twice|\d+ times) by then/,
    ([value, other, bound, count], records, last) =>
      opAt(other, records).end < last.end &&
      JSON.stringify(opAt(other, records).result) === value &&
      isWriteCountCorrect(value!, bound, count!, records, last),
  ],
  [
    /^The collection was not empty: .*?, and (\S+) had (?:not been removed|been \w+ at least (once|twice|\d+ times) .* at most (once|twice|\d+ times))/,
    ([value, put = 'once', removalsText], records, last) =>
      isValueRemaining(value!, put, removalsText, records, last),
  ],
];

/**
 * Returns whether each operation that the sentence cites is in the history, with the stated process, value and
 * completion.
 */
function citationsHold(sentence: string, records: readonly Record[]): boolean {
  const operations = sentence.matchAll(/process (\d+)'s (\w+)(?:-and-set)?(?: of (\S+))? \(op (\d+)\)/g);
  for (const [, process, f, value, op] of operations) {
    const operation = records.find((one) => one.op === Number(op));
    if (operation === undefined || String(operation.process) !== process) return false;
    if (f !== 'compare' && f !== 'transaction' && operation.f !== f) return false;
    if (value !== undefined && f !== 'compare' && JSON.stringify(operation.value) !== value) return false;
  }
  for (const [, op, time] of sentence.matchAll(/\(op (\d+)\)(?: was|,) acknowledged at (\S+) s/g)) {
    const operation = records.find((one) => one.op === Number(op));
    if (operation?.type !== 'ok' || operation.completionTime !== time) return false;
  }
  for (const [, process, time, op] of sentence.matchAll(/process (\d+) at (\S+) s \(op (\d+)\)/g)) {
    const operation = records.find((one) => one.op === Number(op));
    if (operation === undefined || String(operation.process) !== process || operation.completionTime !== time)
      return false;
  }
  return true;
}

const HISTORIES = caseCount(1000, 33);

describe.each(Object.keys(models))('%s', (model) => {
  test('no sentence of an explanation contradicts the history', async () => {
    const patterns = new Map<string, number>();
    for (let seed = 0; seed < HISTORIES; seed++) {
      const ops = withFaults(randomOps(model, seed), seed);
      const found = await explainHistory(model, ops);
      if (found === undefined) continue;
      patterns.set(found.pattern, (patterns.get(found.pattern) ?? 0) + 1);
      const records = recordsOf(ops);
      const all = found.sentences.join('\n');
      const last = records.find(({ op }) => op === Number(/\(op (\d+)\)\.$/.exec(found.sentences[0]!)![1]))!;
      const falseSentences = found.sentences.filter((sentence) => {
        const isTrue = CLAIMS.every(([claim, holds]) => {
          const match = claim.exec(sentence);
          return match === null || holds(match.slice(1), records, last, all, ops);
        });
        return !isTrue || !citationsHold(sentence, records);
      });
      const aboutFaults = found.sentences.filter((sentence) => /^(n\d|The same period)/.test(sentence));
      falseSentences.push(
        ...unverifiedSentences(aboutFaults, FAULT_CLAIMS, { ops, violationIndex: last.end }),
      );
      if (falseSentences.length === 0) continue;
      expect(
        falseSentences,
        `seed ${seed}\n${all}\n${ops.map((op) => JSON.stringify(op)).join('\n')}`,
      ).toEqual([]);
    }
    const all = [...patterns.values()].reduce((sum, count) => sum + count, 0);
    expect(all).toBeGreaterThan(HISTORIES / 20);
    // Most explanations must be specific; the generic one is the last resort.
    const general = (patterns.get('no order explains it') ?? 0) / all;
    expect(general, JSON.stringify([...patterns])).toBeLessThan(0.3);
  });
});
