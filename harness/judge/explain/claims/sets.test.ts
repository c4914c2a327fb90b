/** Verifies every sentence about the violations that the set checkers report, against random broken histories. */
import { expect, test } from 'vitest';
import { checkersByName } from '../../../../checkers/catalogue.ts';
import type { Json, Op } from '../../../../history/op.ts';
import { createRandom } from '../../../../nemesis/random.ts';
import { caseCount } from '../../../../testing/same-draws.ts';
import { CheckExplainer } from '../checks/index.ts';
import { FAULT_CLAIMS, withFaults, type FaultContext } from '../testing/faults.ts';
import { recordsOf, unverifiedSentences, type SentenceCheck, type Record } from '../testing/records.ts';

const OPERATION_COUNT = 10;

/** A set that sometimes drops an acknowledged add, applies a failed one, or returns an extra element. */
function randomSet(seed: number): readonly Op[] {
  const { int } = createRandom(seed);
  const ops: Omit<Op, 'index' | 'time'>[] = [];
  const storedElements = new Set<number>();
  const open = new Map<number, number | 'read'>();
  const processes = [0, 1, 2];
  for (let started = 0; started < OPERATION_COUNT || open.size > 0;) {
    const slot = int(processes.length);
    const process = processes[slot]!;
    const value = open.get(process);
    open.delete(process);
    if (value === undefined) {
      if (started === OPERATION_COUNT) continue;
      const next = int(4) === 0 ? 'read' : started;
      started++;
      open.set(process, next);
      ops.push({ process, type: 'invoke', ...(next === 'read' ? { f: 'read' } : { f: 'add', value: next }) });
      continue;
    }
    const type = (['fail', 'info'] as const)[int(8)] ?? 'ok';
    if (type === 'info') processes[slot] = process + processes.length;
    if (value === 'read') {
      const elements = [...storedElements, ...(int(3) === 0 ? [int(OPERATION_COUNT + 1)] : [])];
      ops.push({ process, type, f: 'read', ...(type === 'ok' && { value: elements }) });
      continue;
    }
    if (type === 'ok' ? int(seed % 2 === 0 ? 3 : 30) > 0 : int(3) === 0) storedElements.add(value);
    ops.push({ process, type, f: 'add', value });
  }
  ops.push(
    { process: 99, type: 'invoke', f: 'read' },
    { process: 99, type: 'ok', f: 'read', value: [...storedElements] },
  );
  return ops.map((op, index) => ({ ...op, index, time: index }));
}

interface ClaimContext extends FaultContext {
  readonly records: readonly Record[];
  readonly lost: readonly Record[];
  /** The adds that were not acknowledged, and whose elements only earlier reads returned. */
  readonly vanished: readonly Record[];
  /** The first read that the explanation cites. */
  readonly read: Record | undefined;
}

const countCopies = ({ result }: Record, element: Json): number =>
  (result as readonly Json[]).filter((one) => one === element).length;
const addsOf = (element: string | undefined, { records }: ClaimContext): readonly Record[] =>
  records.filter(({ f, value }) => f === 'add' && value === Number(element));

const CLAIMS: readonly SentenceCheck<ClaimContext>[] = [
  ...FAULT_CLAIMS,
  [
    /^(\d+) (acknowledged )?elements? (?:is|are) lost: (.*?)(?: and \d+ more)?\.$/,
    ([count, acknowledged, values], { lost, vanished }) =>
      lost.length + vanished.length === Number(count) &&
      (acknowledged === undefined) === vanished.length > 0 &&
      values!
        .match(/\d+/g)!
        .every((value) => [...lost, ...vanished].some((add) => add.value === Number(value))),
  ],
  [
    /^Process \d+'s add of \d+ \(op (\d+)\) was acknowledged by (n\d) at (\S+) s\.$/,
    ([op, node, time], { lost }) =>
      lost.some((add) => add.op === Number(op) && add.node === node && add.completionTime === time),
  ],
  [
    /^(?:(\d+) of them|They) were acknowledged by (n\d) (?:from (\S+) s to|at) (\S+) s, starting with .*\(op (\d+)\)\.$/,
    ([count, node, from, until, op], { lost }) => {
      const adds = lost.filter((add) => add.node === node).sort((a, b) => a.end - b.end);
      const found = [adds.length, adds[0]?.completionTime, adds.at(-1)?.completionTime, adds[0]?.op];
      return found.join() === [count ?? lost.length, from ?? until, until, op].join();
    },
  ],
  [
    /^The last read lacks (\d+|all of them): /,
    ([what], { lost, vanished }) => {
      const [first, ...others] = [...lost, ...vanished];
      return what === (others.length === 0 ? String(first!.value) : 'all of them');
    },
  ],
  [/^The last read lacks .*\(op (\d+)\)/, ([op], { records }) => records.at(-1)!.op === Number(op)],
  [
    /\(op (\d+)\), answered by (n\d) at (\S+) s/,
    ([op, node, time], { records }) =>
      records.some(
        (one) =>
          one.op === Number(op) && one.type === 'ok' && one.node === node && one.completionTime === time,
      ),
  ],
  [/^(\d+) was returned to /, ([element], { read }) => countCopies(read!, Number(element)) > 0],
  [/contains (\d+) twice, but a set/, ([element], { read }) => countCopies(read!, Number(element)) === 2],
  [
    /^(\d+) was never added\.$/,
    ([element], context) => addsOf(element, context).every(({ type }) => type === 'fail'),
  ],
  [
    /^(\d+) was (added|sent) only after this operation had completed, by .*, invoked at (\S+) s\.$/,
    ([element, verb, time], context) => {
      const [add] = addsOf(element, context);
      return (
        add?.invocationTime === time &&
        (add!.type === 'fail') === (verb === 'sent') &&
        add!.op > context.read!.end
      );
    },
  ],
  [
    /^The only attempt until then, .* add of (\d+) \(op \d+\), was reported as `fail`\.$/,
    ([element], context) =>
      addsOf(element, context)
        .map(({ type }) => type)
        .join() === 'fail',
  ],
  [/^`fail` means that the operation definitely had no effect/, () => true],
];

/** Every operation that a sentence cites has the process, function and value that the sentence gives. */
function citesCorrectly(sentence: string, records: readonly Record[]): boolean {
  return [...sentence.matchAll(/rocess (\d+)'s (\w+)(?: of (\d+))? \(op (\d+)\)/g)].every(([, ...cited]) =>
    records.some(({ process, f, value, op }) => [process, f, value, op].join() === cited.join()),
  );
}

test.for(['set', 'set-full'] as const)(
  'explanations of %s say only what the history shows',
  { tags: ['drawn'] },
  async (name) => {
    const patterns = new Set<string>();
    for (let seed = 1; seed <= caseCount(4000); seed++) {
      const ops = withFaults(randomSet(seed), seed);
      const checker = checkersByName[name].make({ model: undefined, timeout: 60_000 });
      for (const op of ops) checker.push(op);
      const result = await checker.finish();
      if (result.verdict !== 'invalid') continue;
      const explainer = new CheckExplainer(result);
      for (const op of ops) explainer.push(op);
      const { pattern, sentences } = explainer.finish();
      patterns.add(pattern);
      const records = recordsOf(ops);
      const cited = /'s read \(op (\d+)\)/.exec(sentences.join('\n'))?.[1];
      const read = records.find(({ op }) => op === Number(cited));
      const lost = records.filter(
        ({ f, type, value }) => f === 'add' && type === 'ok' && countCopies(records.at(-1)!, value) === 0,
      );
      const vanished = records.filter(
        ({ f, type, value }) =>
          name === 'set-full' &&
          f === 'add' &&
          type !== 'ok' &&
          countCopies(records.at(-1)!, value) === 0 &&
          records.some((one) => one.f === 'read' && one.type === 'ok' && countCopies(one, value) > 0),
      );
      // A failed add may end after the read that returned its element.
      const failed = records.filter(({ op }) =>
        sentences.some((one) => one.includes(`(op ${op}), was reported`)),
      );
      const shows = pattern === 'lost element' ? records.at(-1) : read;
      const violationIndex = Math.max(shows?.end ?? 0, ...failed.map(({ end }) => end));
      const falseSentences = [
        ...unverifiedSentences(sentences, CLAIMS, { ops, records, lost, vanished, read, violationIndex }),
        ...sentences.filter((sentence) => !citesCorrectly(sentence, records)),
      ];
      if (falseSentences.length === 0) continue;
      const history = ops.map((op) => JSON.stringify(op));
      expect(falseSentences, [`seed ${seed}`, ...sentences, ...history].join('\n')).toEqual([]);
    }
    expect([...patterns]).toEqual(expect.arrayContaining(['lost element', 'dirty read']));
  },
);
