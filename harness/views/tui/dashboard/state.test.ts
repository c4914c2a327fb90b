import { beforeAll, expect, test } from 'vitest';
import type { RunEvent } from '../../../run/plan/events.ts';
import type { Plan } from '../../../plan/index.ts';
import { fault, statusEvent, sceneEvents, perSecondStatsEvent, stagedPlan } from './fixtures/scenes.ts';
import { faultsDuring } from './fault-views.ts';
import { activeManualFault, INITIAL_STATE, nextDashboardState, type DashboardState } from './state.ts';
import { connectivityOf } from './connectivity.ts';
import { Dashboard } from './dashboard.ts';

let plan: Plan;
beforeAll(async () => {
  plan = await stagedPlan();
});

const applyEvents = (events: readonly RunEvent[], before = INITIAL_STATE): DashboardState =>
  events.reduce(nextDashboardState, before);

test(
  'the dashboard updates totals, rates and the clock each second, and stores a bounded number of seconds',
  { tags: ['deep'] },
  () => {
    const picture = applyEvents([
      ...sceneEvents('calm', plan, '/run'),
      ...Array.from({ length: 8000 }, (_, i) => perSecondStatsEvent(i + 9)),
    ]);
    expect(picture.seconds).toHaveLength(7200);
    expect(picture.seconds.at(-1)!.ms).toBe(picture.ms);
    expect(picture.totals.info).toBe(
      Array.from({ length: 8008 }, (_, i) => (i + 1) % 3).reduce((a, b) => a + b),
    );
  },
);

test('the dashboard keeps the last status of a node that stops answering, marked as stale', () => {
  const calmState = applyEvents(sceneEvents('calm', plan, '/run'));
  const silentEvent: RunEvent = {
    kind: 'look',
    look: { node: 'n2', state: 'paused', status: undefined },
    ms: 9000,
  };
  const [, n2] = applyEvents([silentEvent], calmState).nodes;
  expect(n2).toMatchObject({
    state: 'paused',
    isResponsive: false,
    status: { role: 'follower', leader: 'n1' },
  });
  const recoveredNode = applyEvents([silentEvent, statusEvent('n2', 9500, { term: 4 })], calmState).nodes[1];
  expect(recoveredNode).toMatchObject({ state: 'up', isResponsive: true, status: { term: 4 } });
});

test('the dashboard shows node states after a fault without waiting for the next status sample', () => {
  const calmState = applyEvents(sceneEvents('calm', plan, '/run'));
  const states = [{ node: 'n2', state: 'down' as const }];
  const down = applyEvents([{ kind: 'states', states, ms: 9000 }], calmState);
  expect(down.nodes[1]).toMatchObject({ state: 'down', isResponsive: false, status: { role: 'follower' } });
  expect(down.nodes[0]).toEqual(calmState.nodes[0]);
});

test('the dashboard shows a fault as active from its start to its stop, and a skipped or failed one is never active', () => {
  const picture = applyEvents([
    fault(1, 'nemesis-0', 'invoke', 'pause.start', {}),
    fault(1.1, 'nemesis-0', 'ok', 'pause.start', { about: 'n1' }),
    fault(1.2, 'nemesis-1', 'invoke', 'crash.start', {}),
    fault(1.3, 'nemesis-1', 'ok', 'crash.start', { skipped: 'no node leads' }),
    fault(1.4, 'nemesis-2', 'invoke', 'disk.start', {}),
    fault(1.5, 'nemesis-2', 'info', 'disk.start', {}),
    fault(2, 'nemesis-0', 'invoke', 'pause.stop', {}),
    fault(2.1, 'nemesis-0', 'ok', 'pause.stop', { observed: true }),
    fault(3, 'nemesis', 'invoke', 'heal', {}),
  ]);
  expect(picture.faults).toMatchObject([
    { lane: 0, name: 'pause', from: 1000, endTime: 2100, description: 'n1' },
  ]);
  expect(picture.timeline.map(({ text }) => text)).toEqual([
    '▼ pause n1',
    '· crash skipped: no node leads',
    expect.stringMatching(/^✗ disk.start/),
    '▲ pause over',
  ]);
  expect(faultsDuring(picture.faults, 0, 1000)).toEqual([]);
  expect(faultsDuring(picture.faults, 2000, 3000)).toHaveLength(1);
  expect(faultsDuring(picture.faults, 2100, 3000)).toEqual([]);
  expect(faultsDuring(picture.faults, 2090, 3000), 'ten milliseconds of two thousand').toEqual([]);
});

test('the dashboard tracks a manually injected fault from its request until it is healed', () => {
  const stateAfterRequest = applyEvents([fault(1, 'nemesis-hand', 'invoke', 'pause.start', {})]);
  expect(activeManualFault(stateAfterRequest)).toMatchObject({ lane: 'hand', description: undefined });
  const on = applyEvents(
    [fault(1.1, 'nemesis-hand', 'ok', 'pause.start', { about: 'n1' })],
    stateAfterRequest,
  );
  expect(activeManualFault(on)).toMatchObject({ description: 'n1' });
  const healed = applyEvents([fault(2, 'nemesis-hand', 'ok', 'pause.stop', { observed: true })], on);
  expect(activeManualFault(healed)).toBeUndefined();
  expect(healed.timeline.map(({ text }) => text)).toEqual(['▼ pause by hand n1', '▲ pause by hand over']);
});

test('the dashboard marks the seconds in which the workload was paused', () => {
  const picture = applyEvents([
    { kind: 'workload', paused: true, ms: 1000 },
    perSecondStatsEvent(1),
    { kind: 'workload', paused: false, ms: 2000 },
    perSecondStatsEvent(2),
  ]);
  expect(picture.seconds.map(({ isPaused }) => isPaused)).toEqual([true, false]);
});

test.each([
  ['whole', []],
  ['partly', ['n2>n1']],
  ['deaf', ['n2>n1', 'n3>n1']],
  ['mute', ['n1>n2', 'n1>n3', 'n2>n1']],
  ['isolated', ['n1>n2', 'n1>n3', 'n2>n1', 'n3>n1']],
  ['whole', ['n2>n3', 'clients>n1']],
])(
  'the dashboard classifies a node\'s connectivity by its cut links to and from its peers ("%s" for the cuts %j)',
  (reach, cuts) => {
    const links = cuts.map((cut) => {
      const [from = '', to = ''] = cut.split('>');
      return { link: { from, to }, cut: 'stall' as const };
    });
    expect(connectivityOf('n1', ['n1', 'n2', 'n3'], links)).toBe(reach);
  },
);

test('the dashboard does not show a node with a slow link as isolated', () => {
  const shape = { delay: 5, jitter: 0 };
  const links = [
    { link: { from: 'n1', to: 'n2' }, shape },
    { link: { from: 'n2', to: 'n1' }, shape },
  ];
  expect(connectivityOf('n1', ['n1', 'n2'], links)).toBe('whole');
});

test('the timeline notes each change of leader once, and a pause is none', () => {
  const { timeline } = [
    ...sceneEvents('calm', plan, '/run'),
    { kind: 'look', look: { node: 'n1', state: 'paused', status: undefined }, ms: 9000 } as const,
    statusEvent('n2', 9100, { role: 'leader', term: 4, leader: 'n2' }),
    statusEvent('n1', 9200, {}),
    statusEvent('n1', 9300, { role: 'follower', term: 4, leader: 'n2' }),
  ].reduce(nextDashboardState, INITIAL_STATE);
  expect(timeline.slice(2).map(({ text }) => text)).toEqual([
    '◆ n1 is leader, term 3',
    '◆ n2 is leader, term 4',
    '◇ n1 no longer leads: follower, term 4',
  ]);
});

test('a second attempt of a run keeps only the notice that says why it began', () => {
  const dashboard = new Dashboard({ runNumber: 1, runCount: 1, onInterrupt: () => {} });
  const [started] = sceneEvents('calm', plan, '/second');
  const notice = { kind: 'notice', text: 'the run begins again' } as const;
  for (const event of [...sceneEvents('partition', plan, '/first'), notice, started!])
    dashboard.onEvent(event);
  dashboard.close();

  expect(dashboard.frameInput().state).toMatchObject({
    folder: '/second',
    phase: INITIAL_STATE.phase,
    totals: INITIAL_STATE.totals,
    timeline: [{ ms: 0, text: notice.text }],
  });
});
