import fc from 'fast-check';
import { expect, test } from 'vitest';
import { caseCount } from '../../../testing/same-draws.ts';
import type { SimEvent } from './event.ts';
import { EventQueue } from './event-queue.ts';

interface ScheduledEvent {
  readonly number: number;
  readonly due: number;
  readonly event: SimEvent;
}

test('simulator events run in order of time, then of scheduling; cancelled events never run', () => {
  const step = fc.oneof(
    { weight: 4, arbitrary: fc.record({ kind: fc.constant('ask' as const), of: fc.nat(20) }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('ask for many' as const), of: fc.nat(20) }) },
    { weight: 3, arbitrary: fc.record({ kind: fc.constant('take back' as const), of: fc.nat() }) },
    { weight: 1, arbitrary: fc.record({ kind: fc.constant('let happen' as const), of: fc.nat(3) }) },
  );
  let tookBack = 0;
  let most = 0;
  fc.assert(
    fc.property(fc.array(step, { minLength: 50, maxLength: 300, size: 'max' }), (steps) => {
      const queue = new EventQueue();
      const happened: number[] = [];
      const expected: number[] = [];
      let planned: ScheduledEvent[] = [];
      const letHappen = (): boolean => {
        const next = planned.reduce<ScheduledEvent | undefined>(
          (first, one) => (first === undefined || one.due < first.due ? one : first),
          undefined,
        );
        if (next !== undefined) expected.push(next.number);
        planned = planned.filter((one) => one !== next);
        expect(queue.step()).toBe(next !== undefined);
        if (next !== undefined) expect(queue.now).toBe(next.due);
        return next !== undefined;
      };
      let asked = 0;
      const ask = (due: number): void => {
        const number = asked++;
        planned.push({ number, due, event: queue.scheduleAt(due, 'one', () => happened.push(number)) });
        most = Math.max(most, planned.length);
      };
      steps.forEach(({ kind, of }) => {
        if (kind === 'ask') ask(queue.now + of);
        else if (kind === 'ask for many') for (let delay = 0; delay < of; delay++) ask(queue.now + delay);
        else if (kind === 'let happen') for (let times = of; times > 0; times--) letHappen();
        else if (planned.length > 0) {
          const [one] = planned.splice(of % planned.length, 1);
          queue.cancel(one!.event);
          tookBack++;
        }
      });
      while (letHappen());
      expect(happened).toEqual(expected);
    }),
    // Do not minimize a failure: with this many steps, that takes minutes.
    { numRuns: caseCount(200), endOnFailure: true },
  );
  expect(tookBack).toBeGreaterThan(1000);
  expect(most).toBeGreaterThan(200);
});
