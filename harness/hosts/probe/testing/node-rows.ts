/** Test cases for faults of a node's processes, its clock and the clients, with what the probe nodes must observe. */
import { expect } from 'vitest';
import { observedValues, type FaultTestRow } from './row.ts';
import type { ProbeObservations } from './seen.ts';

const CLOCK_OFFSET_MS = -600_000;

/** Returns how far the clock of `node` is from that of n2, in multiples of the offset. */
const clockOffsets = (select: ProbeObservations['during'], node: string): number[] =>
  observedValues(select('n2', 'clock', node)).map((error) => Math.abs(Math.round(error / CLOCK_OFFSET_MS)));
const expectCorrectClock = ({ after }: ProbeObservations): void =>
  expect(Math.abs(observedValues(after('n2', 'clock', 'n1')).at(-1)!)).toBeLessThan(100);

/** Requests that were sent before the fault may still arrive at its beginning. */
function expectNoClientRequests({ during, completions }: ProbeObservations): void {
  const recently = during('n1', 'beat').at(-6)!.began;
  expect(during('n1', 'put').filter(({ began }) => began > recently)).toEqual([]);
  expect(completions).toEqual([]);
}

export const nodeRows: readonly FaultTestRow[] = [
  {
    name: 'pause',
    entry: { fault: 'pause', target: 'n1' },
    silencedNode: 'n1',
    checkDuring: ({ during }) => expect(during('n1', 'beat')).toEqual([]),
    checkAfter: ({ since }) => expect(since('n1', 'start')).toEqual([]),
  },
  {
    name: 'do',
    entry: { fault: 'do', target: 'n1', run: 'wave' },
    checkDuring: ({ since }) => expect(since('n1', 'action')).toMatchObject([{ text: 'wave' }]),
    checkAfter: ({ since }) => expect([...since('n1', 'action'), ...since('n2', 'action')]).toHaveLength(1),
  },
  { name: 'quiet', entry: { fault: 'quiet' }, checkDuring: expectNoClientRequests },
  { name: 'stall', entry: { fault: 'stall', target: 'clients' }, checkDuring: expectNoClientRequests },
  // Clock faults also skew the timestamps of a JavaScript node's own reports, so n2 reports on the clock of n1.
  {
    name: 'clock, bump',
    entry: { fault: 'clock', target: 'n1', mode: 'bump', offset: `${CLOCK_OFFSET_MS / 1000}s` },
    silencedNode: 'n1',
    checkDuring({ during }) {
      expect(observedValues(during('n2', 'clock', 'n1')).at(-1)).toBeCloseTo(CLOCK_OFFSET_MS, -3);
      expect(new Set(clockOffsets(during, 'n3'))).toEqual(new Set([0]));
    },
    checkAfter: expectCorrectClock,
  },
  {
    name: 'clock, drift',
    entry: { fault: 'clock', target: 'n1', mode: 'drift', drift: '-50%' },
    silencedNode: 'n1',
    checkDuring({ during }) {
      const readings = during('n2', 'clock', 'n1');
      const first = readings[0]!;
      const last = readings.at(-1)!;
      expect((last.value! - first.value!) / (last.ended - first.ended)).toBeCloseTo(-0.5, 1);
    },
    checkAfter: expectCorrectClock,
  },
  {
    name: 'clock, strobe',
    entry: {
      fault: 'clock',
      target: 'n1',
      mode: 'strobe',
      offset: `${CLOCK_OFFSET_MS / 1000}s`,
      period: '200ms',
    },
    silencedNode: 'n1',
    checkDuring: ({ during }) => expect(clockOffsets(during, 'n1').join('')).toMatch(/^[01]*10+1[01]*$/),
    checkAfter: expectCorrectClock,
  },
];
