/** The default faults of a program. */
import { describe, expect, test } from 'vitest';
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { isFileMoment } from '../../../../nemesis/moments/moment.ts';
import { randomStream } from '../../../../nemesis/random.ts';
import { timeSlots } from '../../../../nemesis/schedule.ts';
import { formatProblems, type Plan } from '../../../plan/index.ts';
import { resolvePlan } from '../../../plan/resolve.ts';
import { planOnFallbackHost } from '../../workers/fallback.ts';
import { catalogue as loaded } from '../../workers/fixtures/plans.ts';
import { withReducedPlanRetry } from '../../workers/omissions.ts';
import type { SeedOutcome } from '../../outcome.ts';
import { revalidate } from '../../../plan/revalidate.ts';
import { buildSpace } from '../space.ts';
import { drawVariation, planForVariation } from '../variation.ts';
import { Pace } from '../../search/pace.ts';
import { ADDITIONS, MAIN_SCENARIOS } from './table.ts';

const catalogue = { ...loaded, hosts: { ...loaded.hosts, lockstep: loaded.hosts['netns']! } };

function drawPlans(set: readonly string[] = [], count = 150, pace = new Pace()): Plan[] {
  const text = `
system:
  nodes: 3
  command: server
  status: { http: 'GET :80/status', role: role, term: term }
  actions: { compact: { command: compact } }
  client: { program: client, operations: [get, put] }
host: lockstep
workload: { name: kv }
time: 20s`;
  const resolved = resolvePlan(text, 'p.yaml', { set }, catalogue);
  if ('problems' in resolved) throw new Error(formatProblems(resolved.problems));
  const space = pace.fit(buildSpace(resolved.plan, catalogue, resolved.plan.host));
  return Array.from({ length: count }, (_, seed) =>
    planForVariation(space, drawVariation(space, seed), seed),
  );
}

const plans = drawPlans(['explore.time=20s'], 400);
const collectNemesisEntries = (some: readonly Plan[]): NemesisEntry[] =>
  some.flatMap(({ nemesis }) => nemesis);
const joinDistinctSorted = (values: readonly string[]): string => [...new Set(values)].sort().join(' ');
const formatTriggerOperations = (some: readonly Plan[]): string =>
  joinDistinctSorted(
    collectNemesisEntries(some).flatMap(({ timing }) =>
      timing.kind === 'moment' ? timing.moment.operation : [],
    ),
  );

test('generated seeds range from one fault to more than one a second, and all end with a fault-free period', () => {
  const counts = plans.map(
    ({ nemesis }) =>
      nemesis.flatMap(({ timing }) =>
        timing.kind === 'clock' ? [...timeSlots(timing, 15_000, randomStream(1))] : [],
      ).length,
  );
  expect(Math.min(...counts)).toBeLessThanOrEqual(1);
  expect(Math.max(...counts)).toBeGreaterThan(15);
  const allButLast = plans.flatMap(({ nemesis }) => nemesis.slice(0, -1));
  expect(joinDistinctSorted(allButLast.map(({ timing }) => String(timing.until)))).toBe('17500');
});

test('a seed with power losses ends with a silent one, and another seed with an absence only before an idle period', () => {
  const endings = plans.map(({ nemesis, calm }) => {
    const last = nemesis.at(-1)!;
    const isAtEnd = last.timing.until === undefined;
    if (nemesis.some(({ fault }) => fault === 'power-loss'))
      return `power:${isAtEnd && last.fault === 'power-loss' && last.silent && String(last.target)}`;
    return `${calm}:${isAtEnd ? last.fault : 'none'}`;
  });
  expect(joinDistinctSorted(endings)).toBe(
    'idle:crash idle:none idle:partition idle:shutdown loaded:none power:leader power:one',
  );
  expect(endings.filter((one) => one.startsWith('power')).length).toBeGreaterThan(plans.length / 6);
});

test('some seeds also have calm periods between their faults, of alternating kinds', () => {
  const sequences = plans.map(({ calmPeriods = [], calm }) =>
    [...calmPeriods.map(({ kind }) => kind), calm].join('>'),
  );
  expect(joinDistinctSorted(sequences)).toBe(
    'idle idle>loaded idle>loaded>idle loaded loaded>idle loaded>idle>loaded',
  );
  const times = plans.flatMap(({ calmPeriods = [] }) => calmPeriods.map(({ at }) => at));
  expect([Math.min(...times) > 2000, Math.max(...times) < 14_000]).toEqual([true, true]);
});

test('no calm period cuts a long fault short', () => {
  const longFaults = plans.flatMap(({ nemesis, calmPeriods = [] }) =>
    nemesis.flatMap(({ timing }) =>
      timing.kind === 'clock' && timing.for.min > 6000
        ? [calmPeriods.filter(({ at }) => at > timing.after! && at < timing.after! + timing.for.min)]
        : [],
    ),
  );
  expect(longFaults.length).toBeGreaterThan(30);
  expect(longFaults.flat()).toEqual([]);
});

test('explore generates every kind of fault trigger, constant jitter, load bursts, startup faults and varied timeouts', () => {
  expect(formatTriggerOperations(plans)).toBe(
    'accept action connect create remove rename reply role-change send sync term-change transfer write',
  );
  const constant = collectNemesisEntries(plans).filter(({ timing }) => timing.kind === 'always');
  expect(joinDistinctSorted(constant.map(({ fault }) => fault))).toBe('delay disk packet');
  expect(plans.some(({ workload }) => (workload.burst?.rate ?? 0) >= 200)).toBe(true);
  expect(joinDistinctSorted(plans.flatMap(({ startup = {} }) => Object.keys(startup)))).toBe(
    'forming preparing',
  );
  expect(plans.map(({ workload }) => workload.opTimeout)).toEqual(
    expect.arrayContaining([400, 1000, 3000, 6000]),
  );
});

test('in real time, explore aims restarts at file operations only if the plan allows power losses', () => {
  const faultsAtFiles = (some: readonly Plan[]): string =>
    joinDistinctSorted(
      collectNemesisEntries(some).flatMap(({ fault, timing }) =>
        timing.kind === 'moment' && isFileMoment(timing.moment) ? fault : [],
      ),
    );
  expect(faultsAtFiles(plans)).toBe('crash power-loss');
  expect(faultsAtFiles(drawPlans(['explore.faults=[crash]'], 40))).toBe('crash');
  expect(faultsAtFiles(drawPlans(['explore.faults=[crash]', 'host=netns'], 40))).toBe('');
});

test('every generated plan is valid, also on the host that it falls back to', { tags: ['deep'] }, () => {
  for (const plan of plans)
    for (const one of [plan, planOnFallbackHost(plan, 'netns')])
      expect(revalidate(one, catalogue).problem).toBeUndefined();
});

test('explore generates only disk slowdowns and small clock jumps, unless the plan names those faults', () => {
  const troublesOf = (some: readonly Plan[]): string =>
    joinDistinctSorted(
      collectNemesisEntries(some).flatMap((entry) => (entry.fault === 'disk' ? entry.trouble : [])),
    );
  expect(troublesOf(plans)).toBe('slow');
  expect(troublesOf(drawPlans(['explore.faults=[disk]'], 20))).toBe('broken fail full slow');
  const clocks = collectNemesisEntries(plans).filter((entry) => entry.fault === 'clock');
  expect(clocks.length).toBeGreaterThan(0);
  expect(clocks.every((entry) => entry.mode === 'bump' && Math.abs(entry.offset.max) <= 200)).toBe(true);
});

test(
  'explore adds no clock faults to a plan whose check depends on time, and keeps its timeout',
  { tags: ['deep'] },
  () => {
    const drawnPlans = drawPlans(['system={ name: redis }', 'workload={ name: set }', 'durableAfter=1s']);
    expect(collectNemesisEntries(drawnPlans).filter(({ fault }) => fault === 'clock')).toEqual([]);
    expect(joinDistinctSorted(drawnPlans.map(({ workload }) => String(workload.opTimeout)))).toBe('1000');
  },
);

test('explore adds no other faults to a plan that names its faults, not even on event triggers or during startup', () => {
  const drawnPlans = drawPlans(['explore.faults=[pause]'], 60);
  const entries = [
    ...collectNemesisEntries(drawnPlans),
    ...drawnPlans.flatMap(({ startup }) => startup?.forming ?? []),
  ];
  expect(joinDistinctSorted(entries.map(({ fault }) => fault))).toBe('pause');
});

test('with `dense: false`, seeds have only a few faults, of the kinds that a durable server must survive', () => {
  const drawnPlans = drawPlans(['explore.dense=false'], 60);
  expect(joinDistinctSorted(collectNemesisEntries(drawnPlans).map(({ fault }) => fault))).toBe(
    'crash partition pause power-loss shutdown',
  );
  expect(formatTriggerOperations(drawnPlans)).toBe('reply');
  expect(drawnPlans.filter(({ startup, workload }) => startup ?? workload.burst)).toEqual([]);
});

test.each([
  [
    'n2 failed to start: exited with code 1: no peer answers',
    { verdict: 'valid', omitted: { part: 'startup' } },
  ],
  ['n2 failed to start: killed by SIGSEGV', { kind: 'crashed' }],
])(
  'explore reruns a seed without startup faults if a node exits at startup, but not if it segfaults ("%s" gives %j)',
  async (error, expected) => {
    const run = withReducedPlanRetry(
      async ({ startup }) =>
        startup ? { kind: 'crashed', error } : ({ kind: 'judged', verdict: 'valid' } as SeedOutcome),
      () => undefined,
    );
    const plan = plans.find(({ startup }) => startup !== undefined)!;
    expect(await run(plan, new AbortController().signal)).toMatchObject(expected);
  },
);

test('each seed names one main scenario, and every scenario that applies occurs', () => {
  const namesOf = (rows: typeof ADDITIONS, ...absent: string[]) =>
    joinDistinctSorted(rows.map(({ name }) => name).filter((name) => !absent.includes(name)));
  expect(joinDistinctSorted(plans.map(({ scenarios }) => scenarios![0]!))).toBe(
    namesOf(
      MAIN_SCENARIOS,
      'one-away',
      'across-procedure',
      'at-step',
      'long-outage',
      'in-flight',
      'inside-file-calls',
      'flapping',
      'crash-after-message',
      'blackout-at-replies',
    ),
  );
  expect(joinDistinctSorted(plans.flatMap(({ scenarios }) => scenarios!.slice(1)))).toBe(
    namesOf(ADDITIONS, 'rejoin', 'crash-after-message', 'return-without-names'),
  );
  const churning = plans.filter(({ scenarios }) => scenarios![0]!.startsWith('churn'));
  expect(Math.abs(churning.length / plans.length - 0.3)).toBeLessThan(0.1);
});

test('no scenario overrides what the section `explore` says', () => {
  const drawn = drawPlans(['explore={ clients: 2, keys: 3, rate: 7/s, opTimeout: 2s, time: 9s }'], 80);
  const settings = drawn.map(({ time, workload: { clients, keys, rate, opTimeout } }) =>
    [clients, keys, rate, opTimeout, time].join(),
  );
  expect(joinDistinctSorted(settings)).toBe('2,3,7,2000,9000');
});

test('a service gets outages that are longer than its plan, and that end before the seed does', () => {
  const outages = drawPlans(
    [
      'system={ nodes: 2, command: server, ready: { port: 80 }, client: { program: client, operations: [get, put] } }',
    ],
    80,
  )
    .filter(({ scenarios }) => scenarios![0] === 'long-outage')
    .map(
      ({ time, nemesis: [first] }) => `${first!.timing.kind === 'moment' && first!.timing.for.min}/${time}`,
    );
  expect(joinDistinctSorted(outages)).toBe('120000/140000 15000/35000 40000/60000');
});

test.each(['[power-loss]', '[crash, partition]'])(
  'with %s, a seed has a fault even if no moment comes',
  { tags: ['deep'] },
  (faults) => {
    const drawn = drawPlans([`explore.faults=${faults}`]).map(({ nemesis }) =>
      nemesis.filter(({ timing }) => timing.until !== undefined).map(({ timing }) => timing.kind),
    );
    expect(drawn.filter((kinds) => kinds[0] === 'moment').length).toBeGreaterThan(10);
    expect(drawn.filter((kinds) => kinds.every((kind) => kind === 'moment'))).toEqual([]);
  },
);

test.each<[string, [nodes: number, sends: [] | undefined][], boolean]>([
  ['a cluster without connections', [[3, []]], false],
  ['a single node', [[1, []]], true],
  [
    'a cluster that had connections once',
    [
      [3, undefined],
      [3, []],
    ],
    true,
  ],
])('whether seeds wait for sends after %s', (_, seeds, expected) => {
  const pace = new Pace();
  for (const [nodes, sends] of seeds) pace.add({ findings: [], observed: { sends } } as never, nodes);
  expect(formatTriggerOperations(drawPlans([], 100, pace)).includes('send')).toBe(expected);
});

describe('a simulated program', () => {
  const SIMULATED = ['host=sim', 'system.command=node server.js', 'system.actions={}'];
  const CLIENT =
    "system.client={ http: 80, get: { do: 'GET /{key}', ok: { 200: text } }, put: { do: 'PUT /{key}', body: '{value}', ok: 200 } }";
  const formatScenarios = (some: readonly Plan[]): string[] =>
    joinDistinctSorted(some.flatMap(({ scenarios = [] }) => scenarios)).split(' ');

  test(
    'gets all scenarios, moments and calm periods of one on lockstep, in valid plans',
    { tags: ['deep'] },
    () => {
      const real = drawPlans([...SIMULATED, CLIENT, 'host=lockstep'], 600);
      const simulated = drawPlans([...SIMULATED, CLIENT, 'calm=idle'], 600);
      const moments = (some: readonly Plan[]): string[] => formatTriggerOperations(some).split(' ');

      expect(formatScenarios(simulated)).toEqual(expect.arrayContaining(formatScenarios(real)));
      expect(moments(simulated)).toEqual(expect.arrayContaining(moments(real)));
      expect(simulated.every(({ calm }) => calm !== undefined)).toBe(true);
      expect(simulated.slice(0, 200).flatMap((plan) => revalidate(plan, catalogue).problem ?? [])).toEqual(
        [],
      );
    },
  );

  test('keeps to one key if its client ignores keys', () => {
    const client =
      "system.client={ http: 80, get: { do: 'GET /', ok: { 200: text } }, put: { do: 'PUT /', body: '{value}', ok: 200 } }";
    const simulated = drawPlans([...SIMULATED, client, 'workload.keys=1']);

    expect(formatScenarios(simulated)).toContain('flapping');
    expect(new Set(simulated.map(({ workload }) => workload.keys))).toEqual(new Set([1]));
  });
});
