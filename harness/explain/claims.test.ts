/**
 * What explanations claim, looked up in the history by other means than those that found it: random histories of
 * every model, most of them broken.
 */
import { models } from 'porcupine-ts';
import { describe, expect, test } from 'vitest';
import { randomOps } from './testing/broken.ts';
import { explain } from './testing/explained.ts';
import type { Json, Op } from '../../history/op.ts';

interface Record {
  readonly op: number;
  readonly end: number;
  readonly type: 'ok' | 'fail' | 'info';
  readonly process: unknown;
  readonly f: string;
  readonly value: Json;
  readonly result: Json;
  readonly completed: string;
}

function recordsOf(ops: readonly Op[]): readonly Record[] {
  return ops.flatMap((op, at): Record[] => {
    if (op.type !== 'invoke') return [];
    const completion = ops.slice(at + 1).find(({ process }) => process === op.process);
    const type = completion === undefined || completion.type === 'invoke' ? 'info' : completion.type;
    return [
      {
        op: op.index,
        end: type === 'info' ? Infinity : completion!.index,
        type,
        process: op.process,
        f: op.f,
        value: op.value ?? null,
        result: completion?.value ?? null,
        completed: completion === undefined ? '' : (completion.time / 1e9).toFixed(3),
      },
    ];
  });
}

const PUTS = ['write', 'put', 'append', 'add', 'enqueue', 'push'];

/** Those that would have put this value there. */
function putting(text: string, records: readonly Record[]): readonly Record[] {
  const value = text === 'nothing' ? 'null' : text;
  return records.filter(({ f, value: argument }) => {
    if (f === 'cas') return JSON.stringify((argument as readonly Json[])[1]) === value;
    return PUTS.includes(f) ? JSON.stringify(argument) === value : f === 'delete' && value === 'null';
  });
}

type Holds = (found: readonly string[], records: readonly Record[], last: Record, all: string) => boolean;

const mayCount = ({ type }: Record): boolean => type !== 'fail';
const CHANGES = ['put', 'append', 'delete', 'cas'];
const RESETS = ['put', 'delete', 'cas'];

/** Could no other of these have taken effect after `since` began and before the last one ended? */
function noChangeBut(
  change: number,
  since: number,
  records: readonly Record[],
  last: Record,
  functions: readonly string[],
): boolean {
  return records
    .filter((one) => functions.includes(one.f) && mayCount(one) && one.op !== change)
    .every(({ op, end }) => end < since || op > last.end);
}

/** Did this operation write the value, or find it there? */
function touches(value: string, { f, value: asked, result }: Record): boolean {
  if (f === 'cas') return (asked as readonly Json[]).some((one) => JSON.stringify(one) === value);
  return JSON.stringify(f === 'read' || f === 'get' ? result : asked) === value;
}

/** Registers that are written together have values of another form. */
const isOfSeveral = (all: string): boolean => all.includes('\nIt read ');

/** Each with a test of its own. */
const CLAIMS: readonly (readonly [RegExp, Holds])[] = [
  [
    /^(\S+) was written once, so it was there all along from the end of .*?\(op (\d+)\) to the beginning of .*?\(op (\d+)\)\./,
    ([value, over, begun], records, last, all) => {
      if (isOfSeveral(all)) return true;
      const [first, second] = [over, begun].map((op) => records.find((one) => one.op === Number(op))!);
      const writes = putting(value!, records).filter((one) => mayCount(one) && one.op <= last.end);
      return (
        writes.length === 1 && first!.end < second!.op && touches(value!, first!) && touches(value!, second!)
      );
    },
  ],
  [
    /^In that time (\S+), also written once, must have been there: (from the end|at some moment|during).*?\(op (\d+)\)(?:.*?\(op (\d+)\))?\./,
    ([value, how, one, two = one], records, last, all) => {
      if (isOfSeveral(all)) return true;
      const [a, b] = [one, two].map((op) => records.find((record) => record.op === Number(op))!);
      const [, from, until] = /end of .*?\(op (\d+)\) to the beginning of .*?\(op (\d+)\)/.exec(all)!;
      const begin = records.find(({ op }) => op === Number(from))!.end;
      const writes = putting(value!, records).filter((act) => mayCount(act) && act.op <= last.end);
      const meet =
        how === 'from the end'
          ? a!.end < b!.op && a!.end < Number(until) && begin < b!.op
          : begin < a!.op && a!.op < b!.end && b!.end < Number(until);
      return writes.length === 1 && meet && touches(value!, a!) && touches(value!, b!);
    },
  ],
  [
    /^No operation ever (?:wrote|appended) (\S+) to it[.;]/,
    ([value], records) => !putting(value!, records).some(mayCount),
  ],
  [
    /^(\S+) was never (?:added|enqueued|pushed)\./,
    ([value], records) => putting(value!, records).length === 0,
  ],
  [
    /^(\S+) was (?:written|added|appended|enqueued|pushed) only after that/,
    ([value], records, last) => putting(value!, records).every((one) => one === last || one.op > last.end),
  ],
  [
    /^(\S+) had been overwritten by .*? \(op (\d+)\)/,
    ([value, over], records, last) => {
      const act = records.find(({ op }) => op === Number(over))!;
      const makers = putting(value!, records).filter(
        (one) => mayCount(one) && one.op < last.end && one !== last,
      );
      return act.end < last.op && makers.every(({ end }) => end < act.op);
    },
  ],
  [
    /^(?:\S+) was read .* so (?:\S+) could not come back/,
    (_, records, last, all) => {
      const first = Number(/That was process \d+ at \S+ s \(op (\d+)\)/.exec(all)![1]);
      const back = last.f === 'cas' ? (last.value as readonly Json[])[0]! : last.result;
      const makers = putting(JSON.stringify(back), records).filter(
        (one) => mayCount(one) && one.op < last.end && one !== last,
      );
      return makers.every(({ end }) => end < first);
    },
  ],
  [
    /^No write was under way between the two/,
    (_, records, last, all) => {
      const first = Number(/That was process \d+ at \S+ s \(op (\d+)\)/.exec(all)![1]);
      const writes = records.filter(
        (one) => ['write', 'put', 'cas', 'delete', 'append'].includes(one.f) && one !== last,
      );
      return writes.every((one) => !mayCount(one) || one.end < first || one.op > last.end);
    },
  ],
  [
    /^\S+ had been read by .*\(op (\d+)\), and nothing that could change it was under way after that/,
    ([first], records, last) => noChangeBut(-1, Number(first), records, last, CHANGES),
  ],
  [
    /\(op (\d+)\) was the last to change it, /,
    ([change], records, last) => noChangeBut(Number(change), Number(change), records, last, CHANGES),
  ],
  [
    /\(op (\d+)\) was the last to replace it, /,
    ([change], records, last) => noChangeBut(Number(change), Number(change), records, last, RESETS),
  ],
  [
    /^(\S+) had been (?:there before|added by).*no operation removed it after that/,
    ([value], records, last, all) => {
      const since = Number(/\(op (\d+)\)/.exec(all.split('\n')[1]!)![1]);
      const removes = records.filter(
        (one) => one.f === 'remove' && JSON.stringify(one.value) === value && mayCount(one),
      );
      return removes.every(({ op, end }) => end < since || op > last.end);
    },
  ],
  [
    /^(?:It was held|Another was given it too): .*?\(op (\d+)\)(.*)/,
    ([holder, rest], records, last) => {
      const act = records.find(({ op }) => op === Number(holder))!;
      const isOwned = !rest!.includes('no release was under way');
      const releases = records.filter(
        (one) => one.f === 'release' && mayCount(one) && (!isOwned || one.process === act.process),
      );
      // A process does one thing after another.
      return (
        act.type === 'ok' &&
        act.end < last.end &&
        releases.every(({ op, end }) => end < act.op || op > last.end || isOwned)
      );
    },
  ],
  [
    /^The counter could only have been (?:between )?(-?\d+)(?: and (-?\d+))?:/,
    ([low, high], records, last) => {
      const by = ({ f, value }: Record): number =>
        f === 'inc' ? 1 : f === 'dec' ? -1 : f === 'add' ? Number(value) : 0;
      const sums = records
        .filter((one) => mayCount(one) && one.op < last.end)
        .reduce<readonly number[]>(
          (sums, one) =>
            one.end < last.op
              ? sums.map((sum) => sum + by(one))
              : [...sums, ...sums.map((sum) => sum + by(one))],
          [0],
        );
      return Math.min(...sums) === Number(low) && Math.max(...sums) === Number(high ?? low);
    },
  ],
  [
    /^(\S+) had come out before: .* It was (?:enqueued|pushed) (once|twice|\d+ times)/,
    ([value, count], records, last) => {
      const puts = putting(value!, records).filter((one) => mayCount(one) && one.op < last.end).length;
      return count === (puts === 1 ? 'once' : puts === 2 ? 'twice' : `${puts} times`);
    },
  ],
  [
    /^It was not empty: .*?, and (\S+) had not come out/,
    ([value], records, last) => {
      const count = (some: readonly Record[]): number => some.length;
      const taken = records.filter(
        (one) => ['dequeue', 'pop'].includes(one.f) && one !== last && one.op < last.end && mayCount(one),
      );
      const out = taken.filter((one) => one.type === 'info' || JSON.stringify(one.result) === value);
      return (
        count(putting(value!, records).filter((one) => one.type === 'ok' && one.end < last.op)) > count(out)
      );
    },
  ],
];

/** The operations that the sentence names are in the history, with the process, value and end that it gives. */
function citationsHold(sentence: string, records: readonly Record[]): boolean {
  const acts = sentence.matchAll(/process (\d+)'s (\w+)(?:-and-set)?(?: of (\S+))? \(op (\d+)\)/g);
  for (const [, process, f, value, op] of acts) {
    const act = records.find((one) => one.op === Number(op));
    if (act === undefined || String(act.process) !== process) return false;
    if (f !== 'compare' && f !== 'transaction' && act.f !== f) return false;
    if (value !== undefined && f !== 'compare' && JSON.stringify(act.value) !== value) return false;
  }
  for (const [, op, time] of sentence.matchAll(/\(op (\d+)\)(?: was|,) acknowledged at (\S+) s/g)) {
    const act = records.find((one) => one.op === Number(op));
    if (act?.type !== 'ok' || act.completed !== time) return false;
  }
  for (const [, process, time, op] of sentence.matchAll(/process (\d+) at (\S+) s \(op (\d+)\)/g)) {
    const act = records.find((one) => one.op === Number(op));
    if (act === undefined || String(act.process) !== process || act.completed !== time) return false;
  }
  return true;
}

const HISTORIES = 100;

describe.each(Object.keys(models))('%s', (model) => {
  test('no sentence contradicts the history', async () => {
    const patterns = new Map<string, number>();
    for (let seed = 0; seed < HISTORIES; seed++) {
      const ops = randomOps(model, seed);
      const found = await explain(model, ops);
      if (found === undefined) continue;
      patterns.set(found.pattern, (patterns.get(found.pattern) ?? 0) + 1);
      const records = recordsOf(ops);
      const all = found.sentences.join('\n');
      const last = records.find(({ op }) => op === Number(/\(op (\d+)\)\.$/.exec(found.sentences[0]!)![1]))!;
      const wrong = found.sentences.filter((sentence) => {
        const isTrue = CLAIMS.every(([claim, holds]) => {
          const match = claim.exec(sentence);
          return match === null || holds(match.slice(1), records, last, all);
        });
        return !isTrue || !citationsHold(sentence, records);
      });
      expect(wrong, `seed ${seed}\n${all}\n${ops.map((op) => JSON.stringify(op)).join('\n')}`).toEqual([]);
    }
    const all = [...patterns.values()].reduce((sum, count) => sum + count, 0);
    expect(all).toBeGreaterThan(HISTORIES / 20);
    // The general form is the last resort.
    const general = (patterns.get('no order explains it') ?? 0) / all;
    expect(general, JSON.stringify([...patterns])).toBeLessThan(0.3);
  });
});
