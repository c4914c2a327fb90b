/** Tests the timeline of a counterexample, in which positions show only the order of events. */
import * as fc from 'fast-check';
import { expect, test } from 'vitest';
import type { Counterexample, Operation } from '../../page/data.ts';
import { widthOf } from '../spans.ts';
import { computeLayout, progressAtStep, timelineLines } from './timeline.ts';

function counterexampleOf(operations: readonly Operation[], blocked: number): Counterexample {
  return {
    key: 'x',
    of: operations.length,
    size: { operations: operations.length, context: [] },
    minimal: true,
    blocked,
    operations,
    orders: [],
  };
}

const operation = (id: number, end: number | null, process: string, text: string): Operation => ({
  id,
  end,
  process,
  text,
  node: null,
  from: id,
  until: end,
});

const renderTimeline = (counterexample: Counterexample, width: number): readonly string[] =>
  timelineLines(
    computeLayout(counterexample, width - 13),
    counterexample.blocked,
    progressAtStep(
      {
        steps: [
          {
            state: '',
            reachable: { states: [], more: false },
            remaining: [
              { operation: 0, possible: true, why: '' },
              { operation: 1, possible: false, why: '' },
            ],
          },
        ],
      },
      0,
    ),
    undefined,
    0,
    width,
  ).map((line) =>
    line
      .map(({ text }) => text)
      .join('')
      .trimEnd(),
  );

test('timeline bars preserve overlap and order, and pending operations are open-ended', () => {
  const operations = [
    operation(0, null, '1', 'put 1'),
    operation(1, 4, '2', 'put 2'),
    operation(3, 6, '3', 'get → 2'),
    operation(8, 9, '3', 'get → 1'),
  ];
  expect(renderTimeline(counterexampleOf(operations, 8), 72)).toEqual([
    'process 1    ├▸ put 1╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌╌',
    'process 2         ├× put 2─────────┤',
    'process 3              ├  get → 2─────────┤    ├✗ get → 1──────┤',
  ]);
});

test('timeline positions preserve the order of events, and bars stay on the screen', async () => {
  const operationsArbitrary = fc.array(
    fc.tuple(fc.integer({ min: 0, max: 5 }), fc.boolean(), fc.string({ maxLength: 40 })),
    {
      minLength: 1,
      maxLength: 30,
    },
  );
  await fc.assert(
    fc.property(operationsArbitrary, fc.integer({ min: 20, max: 200 }), (drawnOps, width) => {
      let index = 0;
      const open: { id: number; process: string; text: string; end: number | null }[] = [];
      for (const [overlap, isOpen, text] of drawnOps) {
        const one = { id: index++, process: String(open.length), text, end: null as number | null };
        open.push(one);
        const ending = open[open.length - 1 - (overlap % open.length)]!;
        if (!isOpen && ending.end === null) ending.end = index++;
      }
      const operations = open.map(({ id, end, process, text }) => operation(id, end, process, text));
      const counterexample = counterexampleOf(operations, operations.at(-1)!.id);
      const { placedOperations } = computeLayout(counterexample, width);
      for (const one of placedOperations) {
        expect(one.left).toBeLessThan(one.right);
        for (const other of placedOperations) {
          const isBefore = one.operation.end !== null && one.operation.end < other.operation.id;
          expect(one.right < other.left).toBe(isBefore);
        }
      }
      const lines = timelineLines(
        computeLayout(counterexample, width),
        counterexample.blocked,
        { statuses: new Map(), currentOperation: undefined },
        undefined,
        0,
        width,
      );
      for (const line of lines) expect(widthOf(line)).toBe(Math.max(width, 14));
    }),
  );
});

test.each([5, 40])(
  'the failing operation keeps its label after %i long operations at 80 columns',
  (length) => {
    const earlier = Array.from({ length }, (_, n) =>
      operation(2 * n, 2 * n + 1, '0', `put x "a long value ${n}" → ok`),
    );
    const failing = operation(2 * length, 2 * length + 1, '1', 'get x → "stale"');
    const { left, right } = computeLayout(
      counterexampleOf([...earlier, failing], failing.id),
      80 - 13,
    ).placedOperations.at(-1)!;
    expect(right - left).toBeGreaterThanOrEqual(`├✗ ${failing.text}┤`.length);
  },
);
