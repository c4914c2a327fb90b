import { expect, test } from 'vitest';
import type { TestCase } from '../../run/command/engine.ts';
import type { Batch } from '../../run/crash/fault-list.ts';
import { WHOLE_CAMPAIGN } from '../shards/shard.ts';
import { CrashStrategy } from './crash-strategy.ts';

type Answer = Batch | 'valid' | 'unknown' | 'more findings';

function batchOf(first: number, length: number, remaining = 0, isSecond = false): Batch {
  const stops = Array.from({ length }, (_, index) => ({ kind: 'crash', moment: first + index }) as const);
  return {
    remaining,
    faults: stops.map((stop) => ({
      key: String(stop.moment),
      fault: { stop, ...(isSecond && { secondStop: stop }) },
    })),
  };
}

function search(
  answerOf: (testCase: TestCase) => Answer,
  { seeds = 1, hasTimeLimit = false, cases = Infinity } = {},
) {
  const strategy = new CrashStrategy({
    test: 'tool',
    firstSeed: 1,
    seeds,
    shard: WHOLE_CAMPAIGN,
    hasTimeLimit,
    reduces: true,
    maxUnknown: 0.2,
    reruns: [],
  });
  for (let count = 0, testCase; count < cases && (testCase = strategy.caseAt()); count++) {
    const answer = answerOf(testCase);
    strategy.add(testCase, {
      kind: 'judged',
      verdict: answer === 'unknown' ? answer : 'valid',
      findings: [],
      undecided: [{ checker: 'run', kind: 'odd', summary: 'it is odd' }],
      virtual: 0,
      details:
        typeof answer === 'string' ? { hasMoreFindings: answer === 'more findings' } : { next: answer },
    });
  }
  return strategy.searched;
}

test('a state that an earlier seed had is not tried again', () => {
  const searched = search(({ seed, crash }) => (crash?.fault ? 'valid' : batchOf(seed, 5)), { seeds: 3 });
  expect(searched).toMatchObject({ seeds: 3, tried: { crash: 7 }, leftOut: 0, problem: undefined });
});

test.each([
  [false, { tried: { crash: 5 }, leftOut: 10 }],
  [true, { tried: { crash: 15 }, leftOut: 0 }],
])('further batches need a time limit (%s)', (hasTimeLimit, expected) => {
  const answerOf = ({ crash: { fault, batch = 0 } = {} }: TestCase): Answer =>
    fault ? 'valid' : batchOf(5 * batch, 5, 10 - 5 * batch);
  expect(search(answerOf, { hasTimeLimit })).toMatchObject(expected);
});

test('second faults beyond the limit count as left out', () => {
  const answerOf = ({ crash: { fault } = {} }: TestCase): Answer =>
    fault === undefined
      ? batchOf(1, 5)
      : fault.secondStop
        ? 'valid'
        : batchOf(100 * fault.stop!.moment, 50, 1, true);
  expect(search(answerOf)).toMatchObject({ tried: { crash: 5, recovery: 200 }, leftOut: 55 });
});

test('surveys alone never make a search pass', () => {
  expect(search(() => batchOf(0, 5), { cases: 1 }).problem).toMatch(/no fault ran/);
  expect(search(({ crash }) => (crash?.fault ? 'unknown' : batchOf(0, 2)), { seeds: 50 }).problem).toMatch(
    /every fault was unknown/,
  );
});

test('one seed that cannot be surveyed keeps a search from passing', () => {
  const answerOf = ({ seed, crash }: TestCase): Answer =>
    seed === 7 ? 'unknown' : crash?.fault ? 'valid' : batchOf(0, 5);
  expect(search(answerOf, { seeds: 20 }).problem).toBe('with seed 7, it is odd');
});

test.each([
  [2, 'the search ended before it had tried a loss of unsynced data and a disk error; give it more time'],
  [3, 'the search ended before it had tried a disk error; give it more time'],
  [4, undefined],
])(
  'with a time limit, the sorts of faults take turns, and a pass needs each (%i cases)',
  (cases, problem) => {
    const faults = [
      ...batchOf(0, 100).faults,
      { key: 'error', fault: { error: { trouble: 'fail', attempt: 1 } } },
      { key: 'loss', fault: { stop: { kind: 'power-loss', moment: 1, lost: [{ from: 0 }] } } },
    ] as const;
    const answerOf = ({ crash }: TestCase): Answer => (crash?.fault ? 'valid' : { faults, remaining: 0 });
    expect(search(answerOf, { hasTimeLimit: true, cases }).problem).toBe(problem);
  },
);

test('a search ends at its first survey if that has no result', () => {
  let surveys = 0;
  search(() => (surveys++, 'unknown'), { seeds: 20 });
  expect(surveys).toBe(1);
});

test.each([
  [Infinity, 1],
  [2, 2],
])('with a time limit and %d seeds, the second survey is of seed %i', (seeds, surveyed) => {
  expect(
    search(({ crash }) => (crash?.fault ? 'valid' : batchOf(0, 1, 9)), {
      seeds,
      hasTimeLimit: true,
      cases: 3,
    }).seeds,
  ).toBe(surveyed);
});

test.each([
  [3, { tried: { recovery: 0 }, leftOut: 3 }],
  [Infinity, { tried: { recovery: 3 }, leftOut: 0 }],
])('the states that two recoveries share count once (%d cases)', (cases, expected) => {
  const answerOf = ({ crash: { fault } = {} }: TestCase): Answer =>
    fault === undefined ? batchOf(0, 2) : fault.secondStop ? 'valid' : batchOf(10, 3, 0, true);
  expect(search(answerOf, { cases })).toMatchObject(expected);
});

test('a state with further findings runs again, and counts once', () => {
  const repetitions: number[] = [];
  const { tried } = search(({ crash: { fault, repetition = 0 } = {} }) => {
    if (fault === undefined) return batchOf(0, 1);
    repetitions.push(repetition);
    return repetition < 2 ? 'more findings' : 'valid';
  });
  expect([repetitions, tried.crash]).toEqual([[0, 1, 2], 1]);
});
