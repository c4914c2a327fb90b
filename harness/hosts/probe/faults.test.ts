/** Every fault does what docs/faults.md says, as seen from inside the nodes: one table of host × fault × mode. */
import { beforeAll, describe, expect, test } from 'vitest';
import { trySandbox } from '../sandbox/support.ts';
import { runProbe, type Entry, type Observation, type Seen } from './testing/run-probe.ts';

type Host = 'netns' | 'proxies';
type Check = (seen: Seen, host: Host) => void;
type Row = readonly [name: string, entry: Entry, check: Check];

const isAvailable = { netns: (await trySandbox()).works, proxies: process.platform === 'linux' };

const results = (seen: readonly Observation[]): unknown[] => [...new Set(seen.map(({ result }) => result))];
const values = (seen: readonly Observation[]): number[] => seen.map(({ value }) => value!);
const durations = (seen: readonly Observation[]): number[] => seen.map(({ began, ended }) => ended - began);
const succeeded = (seen: readonly Observation[]): Observation[] =>
  seen.filter(({ result }) => result === 'ok');
const median = (numbers: readonly number[]): number =>
  numbers.toSorted((a, b) => a - b)[numbers.length >> 1]!;
/** How far each reading of n1's time of day is from that of n2, whose clock no fault changes. */
const clockErrors = (seen: Seen, beats: readonly Observation[]): number[] =>
  values(beats).map((value) => value - median(values(seen.before('n2', 'beat'))));

function expectAtLeast(numbers: readonly number[], least: number): void {
  expect(numbers).not.toEqual([]);
  expect(Math.min(...numbers)).toBeGreaterThanOrEqual(least);
}

function partition(mode: 'stall' | 'reset', direction: 'both' | 'in' | 'out'): Row {
  const check: Check = ({ during, since, after }, host) => {
    for (const [from, to, isCut] of [
      ['n1', 'n2', direction !== 'in'],
      ['n2', 'n1', direction !== 'out'],
    ] as const) {
      // A round trip needs both directions. On a busy machine any dial may time out.
      const dials = results(during(from, 'dial', to));
      if (mode === 'stall') expect(dials, `${from} dials ${to}`).toEqual(['timeout']);
      else
        expect(
          dials.filter((result) => result !== 'timeout'),
          `${from} dials ${to}`,
        ).toEqual(['reset']);
      if (isCut) expect(during(to, 'line', from)).toEqual([]);
      if (isCut && mode === 'reset') expect(results(since(from, 'stream', to))).toContain('reset');
      if (mode === 'stall') expect(during(from, 'stream', to)).toEqual([]);
      // Datagrams need no acknowledgements, so they show the open direction. Proxies carry only TCP.
      if (host === 'netns') expect(during(to, 'datagram', from).length === 0).toBe(isCut);
      else if (mode === 'stall') expect(during(to, 'line', from).length === 0).toBe(isCut);
      expect(results(after(from, 'dial', to))).toContain('ok');
    }
    expect(results(during('n2', 'dial', 'n3'))).toContain('ok');
  };
  return [
    `partition, ${mode}, ${direction}`,
    { fault: 'partition', shape: 'one', target: 'n1', mode, direction },
    check,
  ];
}

function clientPartition(mode: 'stall' | 'reset', direction: 'both' | 'in' | 'out'): Row {
  const check: Check = ({ during, after, completions }) => {
    expect(completions).not.toEqual([]);
    expect(completions.filter(({ type }) => type === 'ok')).toEqual([]);
    if (direction !== 'out') expect(during('n1', 'put').filter(isNew)).toEqual([]);
    const resets = completions.filter(({ error }) => /ECONNRESET|ECONNREFUSED|EPIPE/.test(error ?? ''));
    expect(resets.length > 0, JSON.stringify(completions)).toBe(mode === 'reset');
    expect(results(during('n1', 'dial', 'n2'))).toContain('ok');
    expect(after('n1', 'put')).not.toEqual([]);

    /** A request that arrived before the cut may be handled after it. */
    function isNew({ text }: Observation): boolean {
      return completions.some(({ key, value }) => text === `${key}=${String(value)}`);
    }
  };
  return [
    `partition of clients, ${mode}, ${direction}`,
    { fault: 'partition', shape: 'clients', target: 'n1', mode, direction },
    check,
  ];
}

/** Checks that `node` was down and started again, and returns the sizes of its files at that start. */
function expectRestart(
  { during, since, after }: Seen,
  node: string,
  isGraceful: boolean,
): Required<Observation>['sizes'] {
  expect(during(node, 'beat')).toEqual([]);
  expect(results(during('n1', 'dial', node))).not.toContain('ok');
  expect(results(after('n1', 'dial', node))).toContain('ok');
  const start = since(node, 'start')[0]!;
  expect(since(node, 'sigterm').filter(({ ended }) => ended < start.ended)).toHaveLength(isGraceful ? 1 : 0);
  return start.sizes!;
}

/** Returns how many one-byte writes or syncs succeeded since the node's last start. */
function countOk({ before }: Seen, node: string, kind: string): number {
  const start = before(node, 'start').at(-1)!;
  return succeeded(before(node, kind)).filter(({ began }) => began > start.ended).length;
}

const EVERYWHERE: readonly Row[] = [
  ...(['stall', 'reset'] as const).flatMap((mode) =>
    (['both', 'in', 'out'] as const).map((direction) => partition(mode, direction)),
  ),
  clientPartition('reset', 'both'),
  clientPartition('reset', 'in'),
  clientPartition('reset', 'out'),
  clientPartition('stall', 'both'),
  [
    'pause',
    { fault: 'pause', target: 'n1' },
    ({ during, since, after }) => {
      expect(during('n1', 'beat')).toEqual([]);
      expect(during('n2', 'beat')).not.toEqual([]);
      expect(after('n1', 'beat')).not.toEqual([]);
      expect(since('n1', 'start')).toEqual([]);
    },
  ],
  [
    'delay',
    { fault: 'delay', delay: '80ms' },
    ({ during, after }) => {
      expectAtLeast(durations(during('n2', 'line', 'n1')), 79);
      expectAtLeast(durations(during('n1', 'dial', 'n2')), 158);
      expect(Math.min(...durations(after('n2', 'line', 'n1')))).toBeLessThan(79);
    },
  ],
  [
    'clock, bump',
    { fault: 'clock', target: 'n1', mode: 'bump', offset: '-20s' },
    (seen) => {
      expect(median(clockErrors(seen, seen.during('n1', 'beat')))).toBeCloseTo(-20_000, -4);
      expect(median(clockErrors(seen, seen.during('n3', 'beat')))).toBeCloseTo(0, -4);
      expect(median(clockErrors(seen, seen.after('n1', 'beat').slice(0, 3)))).toBeCloseTo(0, -4);
    },
  ],
  [
    'clock, drift',
    { fault: 'clock', target: 'n1', mode: 'drift', drift: '50%' },
    ({ during }) => {
      const beats = during('n1', 'beat');
      const slopes = beats
        .slice(1)
        .map(({ value, began }, index) => (value! - beats[index]!.value!) / (began - beats[index]!.began));
      expect(median(slopes)).toBeCloseTo(0.5, 1);
    },
  ],
  [
    'clock, strobe',
    { fault: 'clock', target: 'n1', mode: 'strobe', offset: '20s', period: '200ms' },
    (seen) => {
      const steps = clockErrors(seen, seen.during('n1', 'beat')).map((error) => Math.round(error / 20_000));
      expect(steps.join('')).toMatch(/^[01]*10+1[01]*$/);
    },
  ],
  [
    'do',
    { fault: 'do', target: 'n1', run: 'wave' },
    ({ since }) => {
      expect(since('n1', 'action')).toMatchObject([{ text: 'wave' }]);
      expect(since('n2', 'action')).toEqual([]);
    },
  ],
  [
    'crash',
    { fault: 'crash', target: 'n2' },
    (seen) =>
      expectAtLeast([expectRestart(seen, 'n2', false).unsynced], countOk(seen, 'n2', 'unsynced-write')),
  ],
  [
    'shutdown',
    { fault: 'shutdown', target: 'n3' },
    (seen) =>
      expectAtLeast([expectRestart(seen, 'n3', true).unsynced], countOk(seen, 'n3', 'unsynced-write')),
  ],
];

/** The send times of the datagrams that n2 received from n1, in order of arrival. */
const sendTimes = ({ during }: Seen): number[] => during('n2', 'datagram', 'n1').map(({ began }) => began);

const POWER_LOSS: Row = [
  'power-loss',
  { fault: 'power-loss', target: 'n2' },
  (seen) => {
    const { synced, unsynced } = expectRestart(seen, 'n2', false);
    // What was written before the run started counts as durable.
    const firstPut = seen.before('n1', 'put')[0]!.ended;
    const writes = succeeded(seen.before('n2', 'unsynced-write'));
    const early = writes.filter(({ began }) => began < firstPut);
    expect(writes.length).toBeGreaterThan(early.length);
    expect(unsynced).toBeLessThanOrEqual(early.length);
    expectAtLeast([synced], Math.max(1, countOk(seen, 'n2', 'sync')));
  },
];

const ONLY_NETNS: readonly Row[] = [
  [
    'packet, loss',
    { fault: 'packet', loss: '100%' },
    (seen) => {
      expect(sendTimes(seen)).toEqual([]);
      expect(seen.after('n2', 'datagram', 'n1')).not.toEqual([]);
    },
  ],
  [
    'packet, duplicate',
    { fault: 'packet', duplicate: '50%' },
    (seen) => {
      expect(new Set(sendTimes(seen)).size).toBeLessThan(sendTimes(seen).length);
      const lines = seen.during('n2', 'line', 'n1').map(({ began }) => began);
      expect(new Set(lines).size).toBe(lines.length);
    },
  ],
  [
    'packet, reorder',
    { fault: 'packet', reorder: '50%' },
    (seen) => expect(sendTimes(seen)).not.toEqual(sendTimes(seen).toSorted((a, b) => a - b)),
  ],
  [
    'disk, slow',
    { fault: 'disk', target: 'n1', trouble: 'slow', delay: '200ms' },
    ({ during }) => {
      expectAtLeast(durations(during('n1', 'sync')), 199);
      expect(results(during('n1', 'sync'))).toEqual(['ok']);
    },
  ],
  [
    'disk, fail',
    { fault: 'disk', target: 'n1', trouble: 'fail' },
    ({ during, after }) => {
      expect(results(during('n1', 'sync'))).toEqual(['EIO']);
      expect(results(during('n2', 'sync'))).toEqual(['ok']);
      expect(results(after('n1', 'sync'))).toContain('ok');
    },
  ],
  [
    'disk, full',
    { fault: 'disk', target: 'n1', trouble: 'full' },
    ({ during, after }) => {
      expect(results(during('n1', 'write'))).toEqual(['ENOSPC']);
      expect(during('n1', 'read')).not.toEqual([]);
      expect(results(after('n1', 'write'))).toContain('ok');
    },
  ],
  POWER_LOSS,
  [
    'flip',
    { fault: 'flip', target: 'n3' },
    (seen) => {
      expectRestart(seen, 'n3', false);
      // A read reports how many stored bits differ from what was written.
      expect(new Set(values(seen.before('n3', 'read')))).toEqual(new Set([0]));
      expect(new Set(values(seen.after('n3', 'read')))).toEqual(new Set([1]));
    },
  ],
];

/** Runs one plan per host, all at the same time, and tests each row against the run of its host. */
function table(plans: readonly (readonly [Host, readonly Row[]])[]): void {
  const runs = new Map<Host, readonly Seen[]>();
  beforeAll(async () => {
    const available = plans.filter(([host]) => isAvailable[host]);
    await Promise.all(
      available.map(async ([host, rows]) =>
        runs.set(
          host,
          await runProbe(
            host,
            rows.map(([, entry]) => entry),
          ),
        ),
      ),
    );
  });
  for (const [host, rows] of plans) {
    for (const [index, [name, , check]] of rows.entries()) {
      test.skipIf(!isAvailable[host])(`${host}: ${name}`, () => {
        const seen = runs.get(host)![index]!;
        check(seen, host);
        expect(seen.outcome).toMatchObject({ observed: true });
      });
    }
  }
}

describe('a short plan', () => table([['netns', [partition('reset', 'out'), POWER_LOSS]]]));
describe('every fault', { tags: ['deep'] }, () =>
  table([
    ['netns', [...EVERYWHERE, ...ONLY_NETNS]],
    ['proxies', EVERYWHERE],
  ]),
);
