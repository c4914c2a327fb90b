/** Verifies every sentence about the violations of the smaller checkers, against random broken histories. */
import { register } from 'porcupine-ts';
import { expect, test } from 'vitest';
import { randomHistory } from '../testing/servers.ts';
import { checkersByName } from '../../../../checkers/catalogue.ts';
import type { Json } from '../../../../history/op.ts';
import { caseCount } from '../../../../testing/same-draws.ts';
import { CheckExplainer } from '../checks/index.ts';
import { FAULT_CLAIMS, withFaults, type FaultContext } from '../testing/faults.ts';
import { recordsOf, unverifiedSentences, type SentenceCheck, type Record } from '../testing/records.ts';

interface ClaimContext extends FaultContext {
  readonly records: readonly Record[];
  /** The operation that the latest sentence about a result cites, and the first such operation. */
  readonly subject: Record;
  readonly firstSubject: Record;
}

const recordAt = (op: string | undefined, { records }: ClaimContext): Record =>
  records.find((one) => one.op === Number(op))!;
const sum = (numbers: readonly Json[]): number =>
  numbers.reduce<number>((total, one) => total + Number(one), 0);
const totalBalanceOf = ({ result }: Record): number => sum(Object.values(result as object));
const formatValue = (value: Json): string => (value === null ? 'nothing' : JSON.stringify(value));
const okReads = ({ records }: ClaimContext): Record[] =>
  records.filter(({ f, type }) => f === 'read' && type === 'ok').sort((a, b) => a.end - b.end);
const writersOf = (value: string, key: string, { records }: ClaimContext): number[] =>
  records.flatMap((one) =>
    one.f === 'write' && one.type !== 'fail' && one.key === key && one.value === Number(value) ? one.op : [],
  );

/** Returns the additions that were acknowledged before the read began, and the others that may count. */
function additionsAroundRead({ records, firstSubject: read }: ClaimContext): readonly [Record[], Record[]] {
  const all = records.filter(({ f, type, op }) => f === 'add' && type !== 'fail' && op < read.end);
  return [
    all.filter(({ end }) => end < read.op).sort((a, b) => a.end - b.end),
    all.filter(({ end }) => end > read.op),
  ];
}

/** Returns the least and greatest value that the counter can have just after op `index`. */
function boundsAt(index: number, { records }: ClaimContext): readonly number[] {
  const invokedAdds = records.filter(({ f, type, op }) => f === 'add' && type !== 'fail' && op <= index);
  return [Math.min, Math.max].map((pick) =>
    sum(invokedAdds.map(({ value, end }) => (end <= index ? value : pick(0, Number(value))))),
  );
}

/** Tries every order of the writes and `reads` that keeps each process's order. */
function hasSequentialOrder(records: readonly Record[], reads: readonly Record[]): boolean {
  const search = (left: readonly Record[], state: { [key: string]: Json }): boolean =>
    left.every(({ type }) => type === 'info') ||
    left.some((next, index) => {
      if (left.slice(0, index).some(({ process }) => process === next.process)) return false;
      if (next.f === 'read')
        return (state[next.key!] ?? null) === next.result && search(left.toSpliced(index, 1), state);
      return search(left.toSpliced(index, 1), { ...state, [next.key!]: next.value });
    });
  return search(
    records.filter((one) => reads.includes(one) || (one.f === 'write' && one.type !== 'fail')),
    {},
  );
}

const CLAIMS: readonly SentenceCheck<ClaimContext & { readonly cited: readonly Record[] }>[] = [
  ...FAULT_CLAIMS,
  [
    /\(op (\d+)\) returned (\S+) on (n\d) at (\S+) s\.$/,
    ([op, ...captures], context) =>
      [
        formatValue(recordAt(op, context).result),
        recordAt(op, context).node,
        recordAt(op, context).completionTime,
      ].join() === captures.join(),
  ],
  [
    /\(op (\d+)\), answered by (n\d) at (\S+) s/,
    ([op, node, time], context) =>
      recordAt(op, context).node === node && recordAt(op, context).completionTime === time,
  ],
  [
    / s, returned (\S+?)(?: instead of its argument)?\.$/,
    ([result], { subject }) => formatValue(subject.result) === result,
  ],
  [/instead of its argument/, (_, { subject }) => subject.result !== subject.value],
  [
    /^The argument was a number, and the result is a (?:text|string)\.$/,
    (_, { subject }) => subject.result === '7',
  ],
  [/^Key "(\w)": /, ([key], { subject }) => subject.key === key],
  [/returned a total of (\S+): /, ([said], { subject }) => totalBalanceOf(subject) === Number(said)],
  [
    /^Transfers never change the total, which was (\S+) in .*?\(op (\d+)\)/,
    ([said, op], context) =>
      totalBalanceOf(recordAt(op, context)) === Number(said) &&
      totalBalanceOf(context.firstSubject) !== Number(said),
  ],
  [
    /^The difference is the amount of .*\(op (\d+)\), which had not been acknowledged when the read began\.$/,
    ([op], context) => {
      const { value, end, type } = recordAt(op, context);
      const difference = Math.abs(
        totalBalanceOf(context.firstSubject) - totalBalanceOf(okReads(context)[0]!),
      );
      return (
        type !== 'fail' &&
        end > context.firstSubject.op &&
        (value as { amount: number }).amount === difference
      );
    },
  ],
  [
    /^The total is wrong in (\d+) reads?, and is (\S+) in the last read \(op (\d+)\)\.$/,
    (captures, context) => {
      const reads = okReads(context);
      const wrongReads = reads.filter((read) => totalBalanceOf(read) !== totalBalanceOf(reads[0]!));
      return [wrongReads.length, totalBalanceOf(reads.at(-1)!), reads.at(-1)!.op].join() === captures.join();
    },
  ],
  [/^No addition was acknowledged/, (_, context) => additionsAroundRead(context)[0].length === 0],
  [/^No other addition can/, (_, context) => additionsAroundRead(context)[1].length === 0],
  [
    /^The (\d+) additions? acknowledged .* totaled (\S+); the last was .*\(op (\d+)\)\.$/,
    (captures, context) => {
      const [certainAdds] = additionsAroundRead(context);
      return (
        [certainAdds.length, sum(certainAdds.map(({ value }) => value)), certainAdds.at(-1)!.op].join() ===
        captures.join()
      );
    },
  ],
  [
    /^The (\d+) other additions? that may .* add at most (\d+) and subtract at most (\d+)\.$/,
    (captures, context) => {
      const amounts = additionsAroundRead(context)[1].map(({ value }) => Number(value));
      const limits = [1, -1].map((sign) => sum(amounts.map((amount) => Math.max(0, sign * amount))));
      return [amounts.length, ...limits].join() === captures.join();
    },
  ],
  [
    /^The counter was therefore (?:exactly|between) (\S+)(?: and (\S+))? throughout the read\.$/,
    ([lower, upper = lower], context) => {
      const { op, end, result } = context.firstSubject;
      const all = Array.from({ length: end - op }, (_, offset) => boundsAt(op + offset, context)).flat();
      const isOutside = Number(result) < Number(lower) || Number(result) > Number(upper);
      return isOutside && all.every((bound) => bound >= Number(lower) && bound <= Number(upper));
    },
  ],
  [
    /^Op (\d+) was invoked after op (\d+) had completed/,
    ([later, earlier], context) => recordAt(earlier, context).end < Number(later),
  ],
  [
    /earlier by (\d+)\.$/,
    ([by], { firstSubject, subject }) => Number(firstSubject.result) - Number(subject.result) === Number(by),
  ],
  [
    /^Op (\d+) and op (\d+) were concurrent\.$/,
    ([one, other], context) =>
      recordAt(one, context).end > Number(other) && recordAt(other, context).end > Number(one),
  ],
  [
    /^Every id must be unique, but (\d+) was returned (\d+) times\.$/,
    ([id, times], { records }) =>
      records.filter(({ result }) => result === Number(id)).length === Number(times),
  ],
  [
    /^No operation wrote (\d+) to key "(\w)"\.$/,
    ([value, key], context) => writersOf(value!, key!, context).length === 0,
  ],
  [
    /^Only .*\(op (\d+)\) wrote (\d+) to key "(\w)"\.$/,
    ([op, value, key], context) => writersOf(value!, key!, context).join() === op,
  ],
  [
    /^It comes after .*?op (\d+)(?:\) to key "(\w)")?/,
    ([op, key], context) => {
      const earlier = recordAt(op, context);
      return (
        earlier.process === context.subject.process &&
        earlier.op < context.subject.op &&
        (key ?? earlier.key) === earlier.key
      );
    },
  ],
  [/^No order of the operations preserves/, (_, { records, cited }) => !hasSequentialOrder(records, cited)],
  [/^A (?:final )?read must /, () => true],
];

const RESULT_PATTERN = /\(op (\d+)\)(?:, answered by n\d at \S+ s,)? returned /;

test.for(['bank', 'counter', 'final-sum', 'ticks', 'unique-ids', 'echo', 'draws', 'sequential'] as const)(
  'explanations of %s say only what the history shows',
  { tags: ['drawn'] },
  async (name) => {
    let explained = 0;
    for (let seed = 1; seed <= caseCount(1500); seed++) {
      const ops = withFaults(randomHistory(name, seed), seed);
      const checker = checkersByName[name].make({ model: register(), timeout: 60_000 });
      for (const op of ops) checker.push(op);
      const result = await checker.finish();
      if (result.verdict !== 'invalid') continue;
      const explainer = new CheckExplainer(result);
      for (const op of ops) explainer.push(op);
      const { sentences } = explainer.finish();
      // A token that was not returned to its draw has only the general explanation.
      if (name === 'draws' && sentences[0]!.includes('requires')) continue;
      explained++;
      const records = recordsOf(ops);
      const cited: Record[] = [];
      const falseSentences = sentences.flatMap((sentence) => {
        cited.push(...records.filter(({ op }) => op === Number(RESULT_PATTERN.exec(sentence)?.[1])));
        const violationIndex = Math.max(...cited.map(({ end }) => end));
        return unverifiedSentences([sentence], CLAIMS, {
          ops,
          records,
          violationIndex,
          cited,
          firstSubject: cited[0]!,
          subject: cited.at(-1)!,
        });
      });
      if (falseSentences.length > 0)
        expect(
          falseSentences,
          [`seed ${seed}`, ...sentences, ...ops.map((op) => JSON.stringify(op))].join('\n'),
        ).toEqual([]);
    }
    expect(explained).toBeGreaterThan(10);
  },
);
