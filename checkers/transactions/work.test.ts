/**
 * Bounds the work of checks of seeded histories, and records their verdicts. A deduction or shortcut that stops working
 * changes no verdict, so only the work shows it.
 */
import { describe, expect, onTestFinished, test } from 'vitest';
import type { Json, Op } from '../../history/op.ts';
import { Budget } from '../budget.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { explanationOf, titleOf } from './explain.ts';
import { Graph } from './graph.ts';
import type { RequestedLevel } from './levels.ts';
import { randomTransactions } from './testing/random-transactions.ts';
import { simulate } from './testing/store.ts';
import { TransactionsChecker, type TransactionsDetails } from './transactions.ts';

/** Counts until the test ends. A spy of Vitest would retain the arguments of every call. */
function countWork(): () => number {
  const { spend } = Budget.prototype;
  const { add, edgeTargetAt } = Graph.prototype;
  let units = 0;
  let edges = 0;
  let visits = 0;
  Budget.prototype.spend = function (work) {
    units += work;
    spend.call(this, work);
  };
  Graph.prototype.add = function (...edge) {
    edges++;
    add.apply(this, edge);
  };
  Graph.prototype.edgeTargetAt = function (place) {
    visits++;
    return edgeTargetAt.call(this, place);
  };
  onTestFinished(() => {
    Object.assign(Budget.prototype, { spend });
    Object.assign(Graph.prototype, { add, edgeTargetAt });
  });
  return () => Math.round(units) + edges + visits;
}

function check(history: readonly Op[], level: RequestedLevel) {
  const {
    verdict,
    details,
    anomalies = [],
  } = runCheckerOnHistory(new TransactionsChecker(level, { timeout: 20 }), history);
  const { broken, others, holds, undecided } = details as TransactionsDetails;
  return { verdict, anomalies, holds, undecided, proofs: [...broken, ...others] };
}

function summarize(results: readonly ReturnType<typeof check>[]): Record<string, string> {
  const tally = (names: readonly string[]): string =>
    [...new Set(names)]
      .sort()
      .map((name) => `${names.filter((one) => one === name).length} ${name}`)
      .join(', ');
  const proofs = results.flatMap(({ proofs }) => proofs);
  return {
    levels: tally(results.flatMap(({ holds, undecided }) => [...holds, ...undecided.map(() => 'undecided')])),
    anomalies: tally(proofs.map(titleOf)),
    findings: tally(results.flatMap(({ anomalies }) => anomalies.map(({ kind }) => kind))),
  };
}

/** Reduces the history to `count` distinct values, so that writes repeat. It still satisfies each isolation level that it did before. */
function withRepeatedValues(history: readonly Op[], count: number): readonly Op[] {
  const fold = (value: Json): Json =>
    typeof value === 'number' ? 1 + (value % count) : Array.isArray(value) ? value.map(fold) : value;
  return history.map((op) => ({ ...op, value: fold(op.value!) }));
}

/** Makes all transactions concurrent and shuffles them, so that neither time nor sessions suggest an order. */
function withoutOrder(history: readonly Op[]): readonly Op[] {
  const completions = history
    .filter(({ type }) => type !== 'invoke')
    .sort((a, b) => ((a.index * 37) % 101) - ((b.index * 37) % 101))
    .map((op, process) => ({ ...op, process }));
  return [...completions.map((op): Op => ({ ...op, type: 'invoke' })), ...completions].map((op, index) => ({
    ...op,
    index,
    time: 0,
  }));
}

describe.each(['lists', 'registers'] as const)('%s', (objectType) => {
  describe.each<
    [
      string,
      (history: readonly Op[], values: number) => readonly Op[],
      maxWork: Record<typeof objectType, number>,
    ]
  >([
    ['as recorded', (history) => history, { lists: 2000, registers: 270_000 }],
    ['without order', withoutOrder, { lists: 1000, registers: 200_000 }],
    ['with repeated values', withRepeatedValues, { lists: 4_400_000, registers: 760_000 }],
  ])('%s', (_, change, maxWork) => {
    test.each([
      ['strict-serializable', 'serializable'],
      ['serializable', 'serializable'],
      ['strong-snapshot-isolation', 'snapshot-isolation'],
      ['read-committed', 'read-committed'],
    ] as const)('a %s store is found to be %s with bounded work', { tags: ['deep'] }, (isolation, level) => {
      const work = countWork();
      const results = [1, 2].map((seed) => {
        const history = simulate({ transactions: 30, activeKeys: 3 + seed, objectType, isolation, seed });
        // One history lacks the final reads, which would show the order of the last writes.
        return check(change(seed === 1 ? history.slice(0, 60) : history, 9), level);
      });
      expect(results.map(({ verdict }) => verdict)).toEqual(['valid', 'valid']);
      expect(summarize(results)).toMatchSnapshot();
      expect(work()).toBeLessThan(maxWork[objectType]);
    });

    test.each([
      ['strict-serializable', 0],
      ['snapshot-isolation', 100],
      ['monotonic-atomic-view', 200],
    ] as const)(
      'checks of arbitrary histories for %s do bounded work',
      { tags: ['deep'] },
      (level, firstSeed) => {
        const work = countWork();
        const results = Array.from({ length: 16 }, (_, at) =>
          check(change(randomTransactions(firstSeed + at, objectType, 6), 3), level),
        );
        expect(summarize(results)).toMatchSnapshot();
        expect(work()).toBeLessThan(maxWork[objectType]);
      },
    );
  });

  test('the first proof of each kind of anomaly has the recorded text', () => {
    const texts: Record<string, readonly string[]> = {};
    for (let seed = 300; seed < 360; seed++)
      for (const proof of check(randomTransactions(seed, objectType, 5), 'strict-serializable').proofs)
        texts[titleOf(proof)] ??= explanationOf(proof).sentences;
    expect(texts).toMatchSnapshot();
  });
});
