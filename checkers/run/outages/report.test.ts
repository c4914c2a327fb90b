import { expect, test } from 'vitest';
import type { Json, Op } from '../../../history/op.ts';
import { AvailabilityChecker, longestOutageText, type AvailabilityDetails } from '../availability.ts';
import type { Cluster } from './majority.ts';

type Event = Partial<Op> & { readonly time: number };

const THREE_NODES: Cluster = { kinds: [['n1', 'n2', 'n3']] };

const put = (time: number, type: Op['type'], length = 10, fields: Partial<Op> = {}): Event[] => [
  { time, process: time, type: 'invoke', f: 'put', ...fields },
  { time: time + length, process: time, type, f: 'put', ...fields },
];

function fault(name: string, from: number, until: number, value: Json, parameters: Json = {}): Event[] {
  const process = `nemesis-${from}`;
  return [
    { time: from, process, type: 'invoke', f: `${name}.start`, value: parameters },
    { time: from, process, type: 'ok', f: `${name}.start`, value },
    { time: until, process, type: 'invoke', f: `${name}.stop` },
    { time: until, process, type: 'ok', f: `${name}.stop` },
  ];
}

const note = (process: string, f: string, time: number, fields: Partial<Op> = {}): Event[] => [
  { time, process, type: 'info', f, ...fields },
];
const roles = (leader: string): Event[] =>
  ['n1', 'n2', 'n3'].flatMap((node) =>
    note('host', 'node.status', 0, {
      node,
      value: { state: 'up', role: node === leader ? 'leader' : 'follower' },
    }),
  );

/** Writes fail from 1 s to 9 s. */
const OUTAGE = [
  ...put(500, 'ok'),
  ...[1000, 3000, 5000, 7000, 8990].flatMap((time) => put(time, 'fail')),
  ...put(9500, 'ok'),
];

function check(events: readonly Event[], options: ConstructorParameters<typeof AvailabilityChecker>[0]) {
  const checker = new AvailabilityChecker(options);
  for (const [index, event] of events.toSorted((a, b) => a.time - b.time).entries())
    checker.push({ ...event, index, time: event.time * 1e6 } as Op);
  const result = checker.finish();
  return { ...result, details: result.details as AvailabilityDetails };
}

const gate = (events: readonly Event[], cluster = THREE_NODES) => check(events, { cluster, limit: 5000 });

test('without a limit or a known cluster, the outage is stated with the fault that it followed', () => {
  const crash = fault('crash', 900, 9200, { about: 'n3', targets: ['n3'] }, { target: 'leader' });
  const { verdict, details } = check([...OUTAGE, ...crash], {});
  expect([verdict, longestOutageText(details)]).toEqual(['valid', '8.0 s, after crash n3 (leader)']);
});

test('only an outage that is longer than the limit is a finding', () => {
  expect(gate(OUTAGE)).toMatchObject({ verdict: 'invalid', anomalies: [{ kind: 'outage' }] });
  expect(check(OUTAGE, { cluster: THREE_NODES, limit: 8000 }).verdict).toBe('valid');
});

const slowDisk = fault('disk', 900, 9200, { targets: ['n1'] });
const hungDisk = fault('disk', 900, 9200, { targets: ['n1'], syncDelay: 5001 });
const slowLink = fault('delay', 900, 9200, { targets: [], impaired: ['n1→n2'] });

test.each<[string, Event[], string]>([
  ['the slow disk of a follower', [...roles('n2'), ...slowDisk], 'invalid'],
  ['the slow disk of the leader', [...roles('n1'), ...slowDisk], 'valid'],
  ['the slow disk of a node that may lead', slowDisk, 'valid'],
  ['the hung disk of the leader', [...roles('n1'), ...hungDisk], 'invalid'],
  [
    'the hung disks of two nodes',
    fault('disk', 900, 9200, { targets: ['n1', 'n2'], syncDelay: 6000 }),
    'valid',
  ],
  ['a paused leader', [...roles('n1'), ...fault('pause', 900, 9200, { targets: ['n1'] })], 'invalid'],
  ['slow links', fault('delay', 900, 9200, { targets: [] }), 'valid'],
  ['a slow link between followers', [...roles('n3'), ...slowLink], 'invalid'],
  ['a slow link of the leader', [...roles('n1'), ...slowLink], 'valid'],
  ['a long stall of the harness', note('runner', 'stalled', 6000, { value: 4000 }), 'valid'],
  ['a short stall of the harness', note('runner', 'stalled', 6000, { value: 1000 }), 'invalid'],
  [
    'a paused workload',
    [...note('runner', 'workload.paused', 1500), ...note('runner', 'workload.resumed', 6000)],
    'valid',
  ],
  [
    'the exits of two nodes',
    ['n1', 'n2'].flatMap((node) => note('host', 'node.exited', 900, { node })),
    'valid',
  ],
  [
    'exits after which one node is restarted',
    [
      ...['n1', 'n2'].flatMap((node) => note('host', 'node.exited', 900, { node })),
      ...note('host', 'node.restarted', 950, { node: 'n1' }),
    ],
    'invalid',
  ],
  [
    'faults that leave one majority after another',
    [...fault('crash', 900, 4000, { targets: ['n1'] }), ...fault('crash', 4500, 9200, { targets: ['n2'] })],
    'valid',
  ],
  ['the final reads', note('runner', 'final-reads', 4000), 'valid'],
])('failing writes with %s are judged rightly', (_, events, verdict) => {
  expect(gate([...OUTAGE, ...events]).verdict).toBe(verdict);
});

test('a majority that no client talks to has no outage', () => {
  const cut = fault('partition', 900, 9200, { links: ['n1→n2', 'n1→n3'] });
  const verdictWith = (node: string): string =>
    gate([...OUTAGE, ...cut], { ...THREE_NODES, clientNodes: [node] }).verdict;
  expect([verdictWith('n1'), verdictWith('n2')]).toEqual(['valid', 'invalid']);
});

test.each<[Event[], RegExp]>([
  [
    [...OUTAGE, ...fault('crash', 0, 9900, { targets: ['n1', 'n2'] })],
    /no write was invoked while a majority was healthy/,
  ],
  [
    [...put(1000, 'info', 8000, { node: 'n1' }), ...fault('pause', 900, 9200, { targets: ['n1'] })],
    /waited at faulty nodes for 8\.0 s.*opTimeout/,
  ],
  [
    [...put(1000, 'fail'), ...put(3000, 'fail'), ...note('runner', 'ended-early', 3500)],
    /ended early, 2\.0 s into an outage/,
  ],
  [
    [
      ...OUTAGE,
      ...fault('do', 600, 700, { targets: ['n1'] }, { run: 'eject' }),
      ...fault('crash', 900, 9200, { targets: ['n2'] }),
    ],
    /the majority is not known.*changesMembers/,
  ],
])('a limit that could not be checked is unknown (%#)', (events, reason) => {
  expect(gate(events)).toMatchObject({ verdict: 'unknown', summary: expect.stringMatching(reason) });
});

test('a write that succeeds late counts for as long as it waited', () => {
  expect(gate(put(1000, 'ok', 8000))).toMatchObject({
    verdict: 'invalid',
    summary: expect.stringMatching(/outage of 8\.0 s/),
  });
  expect(gate(put(1000, 'ok', 500)).summary).toMatch(/^longest outage: 500 ms/);
  expect(gate(put(1000, 'ok', 50)).summary).toMatch(/^longest outage: none/);
});

test('the finding for a hung disk says how to leave that fault out', () => {
  expect(gate([...OUTAGE, ...hungDisk]).summary).toMatch(/`explore.faults` without `disk`/);
});

test('time that does not count is stated beside the figure', () => {
  const { details } = gate([...OUTAGE, ...roles('n1'), ...fault('disk', 3000, 9200, { targets: ['n1'] })]);
  expect(longestOutageText(details)).toMatch(
    /^2\.0 s, .*; not counted: 6\.0 s with a slow or impaired leader/,
  );
});

test('a plan says how many faulty nodes its system tolerates', () => {
  const five = { kinds: [['n1', 'n2', 'n3', 'n4', 'n5']] };
  const down = (...targets: string[]): Event[] => [...OUTAGE, ...fault('crash', 900, 9200, { targets })];
  expect(gate(down('n1', 'n2'), five).summary).toMatch(/2 nodes were faulty, so set `system.tolerates`/);
  expect(gate(down('n1'), five).summary).not.toMatch(/tolerates/);
  expect(gate(down('n1', 'n2'), { ...five, tolerates: 1 }).verdict).toBe('valid');

  const pair = { kinds: [['n1', 'n2']] };
  expect(gate(down('n1'), pair)).toMatchObject({
    verdict: 'unknown',
    summary: expect.stringMatching(/`system.tolerates`/),
  });
  expect([0, 1].map((tolerates) => gate(down('n1'), { ...pair, tolerates }).verdict)).toEqual([
    'valid',
    'invalid',
  ]);
});

test('a key has an outage of its own only if chance is excluded', () => {
  const writes = (count: number, key: string, typeOf: (at: number) => Op['type'], offset: number): Event[] =>
    Array.from({ length: count }, (_, at) =>
      put(1000 + offset + (at * 8000) / count, typeOf(at), 10, { key }),
    ).flat();
  const others = writes(80, 'common', () => 'ok', 0);
  const shaky = writes(80, 'common', (at) => (at % 3 === 0 ? 'ok' : 'fail'), 0);
  expect(gate([...others, ...writes(10, 'k', () => 'fail', 1)]).summary).toMatch(
    /^outage of 7\.2 s for key "k"/,
  );
  expect(gate([...others, ...writes(3, 'k', () => 'fail', 1)]).verdict).toBe('valid');
  expect(gate([...shaky, ...writes(10, 'k', () => 'fail', 1)]).verdict).toBe('valid');
});

test('a run says so if no tolerated fault outlasted the limit', () => {
  const served = [500, 9500].flatMap((time) => put(time, 'ok'));
  const caveatsWith = (until: number, targets = ['n1']) =>
    gate([...served, ...fault('crash', 900, until, { targets })]).caveats;
  expect(caveatsWith(9200)).toBeUndefined();
  for (const caveats of [caveatsWith(2000), caveatsWith(9200, ['n1', 'n2'])])
    expect(caveats).toMatchObject([
      { stance: 'scope', reason: expect.stringMatching(/no tolerated fault outlasted/) },
    ]);
});

test('`firstOk` ignores a write that was invoked before the fault took effect', () => {
  const [request, ...rest] = fault('crash', 900, 9200, { targets: ['n3'] });
  const { details } = check([{ ...request, time: 400 }, ...rest, ...OUTAGE], {});
  expect(details.windows).toMatchObject([{ firstOk: 9110 }]);
});
