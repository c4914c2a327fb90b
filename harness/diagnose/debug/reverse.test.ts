/** Reverse execution against a model of a session, in which a run hits a breakpoint at steps 2, 5 and 8. */
import { expect, test } from 'vitest';
import type { DebugCommand, Position, StopReport } from '../../../tracer/index.ts';
import { ReverseExecutor } from './reverse.ts';
import type { Session } from './session.ts';

const TRAPS = { breakpoints: [0x1000], watches: [] };
const HIT_STEPS = [2, 5, 8];

const at = (step: number, ...moves: Position['moves']): Position => ({ step, index: 0, moves });

function modelSession(position: Position) {
  const stopAt = (to: Position, steps: readonly number[] = []) =>
    ({
      kind: 'stop',
      tid: 1,
      position: to,
      hits: steps.map((step) => ({ position: at(step) })),
    }) as unknown as StopReport;
  const session = {
    stop: stopAt(position),
    replays: 0,
    replay: { query: async () => [{ tid: 1 }] },
    async restart(order: DebugCommand) {
      session.replays++;
      if (order.kind !== 'go to') return stopAt(at(0));
      return stopAt(order.position, order.traps && HIT_STEPS.filter((step) => step < order.position.step));
    },
    applyReport: (report: StopReport) => (session.stop = report),
  };
  return { session, reverse: new ReverseExecutor(session as unknown as Session) };
}

test('reverse-continue visits the earlier hits latest first, then the start, and searches only once', async () => {
  const { session, reverse } = modelSession(at(8));
  const stops = [];
  for (let count = 0; count < 3; count++)
    stops.push([(await reverse.rewindToPreviousHit(TRAPS)).reason, session.stop.position.step]);
  expect(stops).toEqual([
    ['breakpoint', 5],
    ['breakpoint', 2],
    ['start', 0],
  ]);
  expect(session.replays).toBe(4);
});

test('reverse-continue searches again after the breakpoints have changed', async () => {
  const { session, reverse } = modelSession(at(9));
  await reverse.rewindToPreviousHit(TRAPS);
  expect(await reverse.rewindToPreviousHit({ breakpoints: [], watches: [] })).toEqual({ reason: 'start' });
  expect(session.stop.position.step).toBe(0);
});

test('a reverse step undoes one instruction at a time, and stays at the first one of a thread', async () => {
  const { session, reverse } = modelSession(at(3, { kind: 'instruction', count: 2 }));
  const stops = [];
  for (let count = 0; count < 3; count++)
    stops.push([(await reverse.rewindToPreviousInstruction(1)).reason, session.stop.position]);
  expect(stops).toEqual([
    ['instruction', at(3, { kind: 'instruction', count: 1 })],
    ['instruction', at(3)],
    ['start', at(3)],
  ]);
});
