/**
 * An explanation has the counts of its verdict and cites only operations of its proof, under every option of its check.
 *
 * @module-tag drawn
 */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { models, register } from 'porcupine-ts';
import { afterAll, expect, test } from 'vitest';
import {
  checkersByName,
  checksWith,
  type CheckerName,
  type CheckerOptions,
} from '../../../../checkers/catalogue.ts';
import { detailsOf, worstObjectOf } from '../../../../checkers/details.ts';
import { GUARD_KINDS } from '../../../../checkers/leases/guard.ts';
import { createModelByName } from '../../../../checkers/linearizable/models.ts';
import { operationsOfProof } from '../../../../checkers/proofs.ts';
import { DELIVERY_GUARANTEES } from '../../../../checkers/streams/stream.ts';
import { REQUESTABLE_LEVELS } from '../../../../checkers/transactions/levels.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import type { Op } from '../../../../history/op.ts';
import { createRandom } from '../../../../nemesis/random.ts';
import { caseCount } from '../../../../testing/same-draws.ts';
import { narrowToKind } from '../../findings/narrow.ts';
import { explainFile } from '../index.ts';
import { randomOps } from '../testing/broken.ts';
import { historyOf } from '../testing/explained.ts';
import { withFaults } from '../testing/faults.ts';
import { recordsOf } from '../testing/records.ts';
import { randomHistory, type ServerName } from '../testing/servers.ts';
import { randomWorkloadHistory } from '../testing/streams-and-locks.ts';

type Choices = { readonly [Option in keyof CheckerOptions]?: readonly CheckerOptions[Option][] };
type Subject = readonly [history: (seed: number) => readonly Op[], choices?: Choices];

const of = (server: ServerName, hasFinalRead?: boolean) => (seed: number) =>
  withFaults(randomHistory(server, seed, hasFinalRead), seed);
const sets = (seed: number): readonly Op[] => of('set', seed % 3 > 0)(seed);

const REFUSED: Choices = { refused: [undefined, 'report'] };
const DURABLE: Choices = { ...REFUSED, durableAfter: [undefined, 30, 200] };
const INITIAL: Choices = { modelOptions: [undefined, { initial: 2 }] };
const STALE: Choices = { staleness: [undefined, 0, 30] };

const SUBJECTS: { readonly [Name in CheckerName]?: Subject } = {
  set: [sets, DURABLE],
  'set-full': [sets, { ...DURABLE, linearizable: [undefined, true] }],
  everywhere: [sets],
  'regular-set': [sets, STALE],
  'total-queue': [of('total-queue'), { ...REFUSED, duplicates: [undefined, 'violation'] }],
  'acked-queue': [of('acked-queue')],
  'acked-queue-strict': [of('acked-queue')],
  'regular-register': [of('register'), { ...STALE, ...INITIAL }],
  causal: [of('register'), INITIAL],
  'read-your-writes': [of('register'), INITIAL],
  'monotonic-reads': [of('register'), INITIAL],
  sequential: [of('sequential')],
  bank: [of('bank'), INITIAL],
  counter: [of('counter'), INITIAL],
  'final-sum': [of('final-sum'), INITIAL],
  ticks: [of('ticks')],
  'unique-ids': [of('unique-ids')],
  echo: [of('echo')],
  draws: [of('draws')],
  durability: [of('lists', true)],
  transactions: [of('lists', true), { level: REQUESTABLE_LEVELS }],
  watch: [(seed) => randomWorkloadHistory('watch', seed), { delivery: DELIVERY_GUARANTEES }],
  lease: [(seed) => randomWorkloadHistory('lease', seed), { guard: [undefined, ...GUARD_KINDS] }],
};

const folder = mkdtempSync(join(tmpdir(), 'faultline-proofs-'));
afterAll(() => rmSync(folder, { recursive: true }));

async function judge(name: CheckerName, ops: readonly Op[], options: object = {}): Promise<CheckResult> {
  const checker = checkersByName[name].make({ model: register(), timeout: 60_000, ...options });
  for (const op of ops) checker.push(op);
  return JSON.parse(JSON.stringify(await checker.finish())) as CheckResult;
}

async function explain(check: CheckResult, ops: readonly Op[]): Promise<string> {
  const file = join(folder, 'history.jsonl');
  writeFileSync(file, ops.map((op) => `${JSON.stringify(op)}\n`).join(''));
  const { pattern, sentences } = (await explainFile(file, [check]))!;
  return [pattern, ...sentences].join('\n');
}

const indicesIn = (text: string): number[] => [...text.matchAll(/\bop (\d+)/gi)].map(([, op]) => Number(op));
const numbersOf = (pattern: RegExp, text: string): number[] =>
  pattern.exec(text)?.slice(1).filter(Boolean).map(Number) ?? [];

function citableIndices(check: CheckResult): readonly number[] {
  const { involved, related } = operationsOfProof(check);
  return [...involved, ...related];
}

/** Returns the indices of both the invocations and the completions. */
function provingIndices(check: CheckResult, ops: readonly Op[]): readonly number[] {
  const cited = [...citableIndices(check)];
  // A conflict of reads is one with all updates.
  const isImplied = (f: string): boolean => check.checker === 'sequential' && f === 'write';
  return recordsOf(ops)
    .filter(({ op, end, f }) => cited.includes(op) || cited.includes(end) || isImplied(f))
    .flatMap(({ op, end }) => [op, end]);
}

/** Returns the same figures twice: as the explanation states them, and as the verdict does. */
function figuresOf(check: CheckResult, text: string): readonly [said: unknown, judged: unknown] {
  const { checker, summary } = check;
  switch (checker) {
    case 'set':
    case 'set-full':
    case 'total-queue':
      return [
        [
          text.split('\n')[0]!.replace('early', 'phantom'),
          numbersOf(/^(\d+) (?:acknowledged )?elements? \w+ lost: (\d+)/m, text),
        ],
        [
          check.anomalies![0]!.kind.replace('early', 'phantom'),
          numbersOf(/^(\d+) lost elements? \((?:including )?(\d+)/, summary),
        ],
      ];
    case 'everywhere': {
      const named = text.match(/^\d+, .*, is missing on/gm)?.length ?? 0;
      return [
        named + (numbersOf(/^(\d+) more \w+ lost/m, text)[0] ?? 0),
        detailsOf([check], checker)!.lost.count,
      ];
    }
    case 'durability':
      return [numbersOf(/^(\d+) acknowledged appends?/m, text), numbersOf(/^(\d+) /, summary)];
    case 'bank': {
      const { count } = worstObjectOf([check], checker)!.details.errors;
      return [
        [
          ...numbersOf(/which was (\S+)/, text),
          ...numbersOf(/a total of (\S+):/, text),
          numbersOf(/wrong in (\d+)/, text)[0] ?? 1,
        ],
        [...numbersOf(/changed: (\S+) .*?then (\S+)/, summary), count],
      ];
    }
    case 'counter':
      return [
        [...new Set(numbersOf(/therefore \w+ (\S+)(?: and (\S+))? throughout/, text))],
        [...new Set(numbersOf(/between (\S+) and (-?\d+)/, summary))],
      ];
    case 'final-sum': {
      const [initial = 0] = numbersOf(/started at (\S+)\./, text);
      const [sum = 0] = numbersOf(/totaled (\S+);/, text);
      return [[initial + sum], numbersOf(/additions total (-?\d+)/, summary)];
    }
    case 'unique-ids':
      return [
        numbersOf(/returned (\d+) times/, text),
        [worstObjectOf([check], checker)!.details.duplicated.first[0]!.times],
      ];
    default:
      return [[], []];
  }
}

test.for(Object.keys(SUBJECTS) as CheckerName[])(
  'explanations of %s agree with its verdicts',
  async (name) => {
    const [history, choices = {}] = SUBJECTS[name]!;
    let explained = 0;
    for (let seed = 1; seed <= caseCount(600, 25); seed++) {
      const { int } = createRandom(seed + 7);
      const options = Object.fromEntries(
        Object.entries(choices).map(([option, all]) => [option, all[int(all.length)]]),
      );
      const ops = history(seed);
      const result = await judge(name, ops, options);
      if (result.verdict !== 'invalid') continue;

      const later = result.anomalies?.slice(1).flatMap(({ kind }) => narrowToKind(result, kind) ?? []) ?? [];
      for (const check of [result, ...later]) {
        const text = await explain(check, ops);
        const context = [`seed ${seed}`, JSON.stringify(options), check.summary, text].join('\n');
        const proof = provingIndices(check, ops);
        const [said, judged] = figuresOf(check, text);
        expect(
          indicesIn(text).filter((op) => !proof.includes(op)),
          context,
        ).toEqual([]);
        expect(said, context).toEqual(judged);
        explained++;
      }
    }
    expect(explained).toBeGreaterThan(0);
  },
);

test.for(Object.keys(models))(
  'explanations of linearizable cite only the proof, for the model %s',
  async (name) => {
    let named = 0;
    let unexplained = 0;
    for (let seed = 1; seed <= caseCount(300, 25); seed++) {
      const ops = withFaults(randomOps(name, seed), seed);
      const nullReads = seed % 5 === 0 && name.endsWith('register') ? 'unknown' : 'null';
      const options = { model: createModelByName(name, { nullReads }), modelOptions: { nullReads } };
      const check = await judge('linearizable', ops, options);
      if (check.verdict !== 'invalid') continue;

      const text = await explain(check, ops);
      const [blocked] = indicesIn(check.summary);
      expect(citableIndices(check), `seed ${seed}\n${text}`).toEqual(expect.arrayContaining(indicesIn(text)));
      expect(indicesIn(text)[0]).toBe(blocked);

      if (text.startsWith('no order explains it')) continue;
      named++;
      if (text.includes('No order of the operations')) unexplained++;
    }
    // Sentences about other operations are omitted, so a proof that is too small shows here.
    expect(named).toBeGreaterThan(0);
    expect(unexplained).toBeLessThanOrEqual(1 + named / 10);
  },
);

test('every check whose proof has client operations is among those', () => {
  // The explanation of `races` is a table of its proof's trials, and reads no operations.
  const WITHOUT_OPERATIONS = ['trials', 'statuses', 'rows', 'differences', 'log lines'];
  // The explanations of these only list the operations of their proofs.
  const LISTED = ['cited', 'wrong answer', 'wrong output', 'wrong region', 'wrong record', 'own choice'];
  const checks = checksWith(({ proof }) => proof && ![...WITHOUT_OPERATIONS, ...LISTED].includes(proof));
  expect([...Object.keys(SUBJECTS), 'linearizable']).toEqual(expect.arrayContaining([...checks]));
});

test.for([
  ['set', '0 add 1; 0 ok; 1 read; 1 ok []', /^lost element\n[^]*1 lost element \(1\)/],
  ['total-queue', '0 enqueue 1; 0 ok; 1 drain; 1 ok []', /^lost element\n[^]*1 lost element \(1\)/],
  ['counter', '0 add 2; 0 ok; 1 read; 1 ok 0', /^impossible count\n.*\(op 2\).*returned 0\.\n.*exactly 2/],
  ['bank', '0 read; 0 ok {"a":1}; 0 read; 0 ok {"a":2}', /^total changed\n.*\(op 2\).*a total of 2/],
] as const)(
  'a result of %s without a proof, as earlier releases stored it, is explained',
  async ([name, lines, expected]) => {
    const ops = historyOf(lines.split('; '));
    const stored = JSON.stringify(await judge(name, ops), (field, value: unknown) =>
      ['proof', 'proofs', 'additions'].includes(field) ? undefined : value,
    );
    expect(await explain(JSON.parse(stored) as CheckResult, ops)).toMatch(expected);
  },
);
