import { expect, test } from 'vitest';
import { Budget } from '../../budget.ts';
import { recordingOf } from '../testing/recording-of.ts';
import { Constraints } from './constraints.ts';
import { RegisterHistory } from './history.ts';
import { likelyOrder } from './order.ts';
import { Reachability } from './reachability.ts';

const COUNT = 300;

// Few sessions are answered by vector clocks, and many by bit sets.
test.each([2, 50])(
  'among %i sessions, paths follow each session and the one read between two of them',
  (sessions) => {
    const steps: Record<number, string> = { 100: 'w:x:1', 201: 'r:x:1' };
    const transactions = Array.from(
      { length: COUNT },
      (_, one) => `${one % sessions} ${steps[one] ?? 'r:y'}`,
    );
    const constraints = new Constraints(
      new RegisterHistory(recordingOf(transactions.join('; '))),
      'causal',
      'session',
    );
    const ordering = likelyOrder(constraints, new Budget())!;
    const reachability = new Reachability(constraints, ordering, -1, new Budget());
    const pairs = transactions.flatMap((_, from) =>
      [100, 151, 201, 298, 299].flatMap((to) => (to === from ? [] : { from, to })),
    );
    for (const { from, to } of pairs)
      reachability.addQuery(ordering.positions[from]!, ordering.positions[to]!);
    const inSession = (from: number, to: number): boolean => from <= to && (to - from) % sessions === 0;
    expect([...reachability.answerQueries()]).toEqual(
      pairs.map(({ from, to }) =>
        Number(inSession(from, to) || (inSession(from, 100) && inSession(201, to))),
      ),
    );
  },
);
