/** The end of an entry, and the moments that the nemesis detects itself. */
import { expect, test } from 'vitest';
import type { Timing } from './entry.ts';
import type { NemesisEntry } from './faults/index.ts';
import type { Moment } from './moments/moment.ts';
import { clockTiming, getProperty, fixedSpan, pauseNodeEntry, NemesisFixture } from './testing/scene.ts';

const timingAt = (moment: Moment, overrides: { readonly until?: number } = {}): Timing => ({
  kind: 'moment',
  moment,
  every: fixedSpan(100_000),
  for: fixedSpan(1000),
  ...overrides,
});
const pauseEntry = (timing: Timing): NemesisEntry => ({ fault: 'pause', target: 'trigger', timing });

/** Returns a scene in which n3 takes over from n1 at 2 s. */
function createLeaderChangeFixture(): NemesisFixture {
  const fixture = new NemesisFixture(5000, 3);
  void fixture.clock.sleepUntil(2000, fixture.abort.signal).then(() => (fixture.host.leader = 'n3'));
  return fixture;
}

test.each<[string, Timing]>([
  ['periodic', { ...clockTiming(1000, 500), until: 3600 }],
  ['constant', { kind: 'always', until: 3600 }],
])('a %s fault is not active after `until`', async (_, timing) => {
  const fixture = new NemesisFixture();
  const last = (await fixture.run([pauseNodeEntry('n1', timing)])).at(-1)!;
  expect(last.until).toBeGreaterThanOrEqual(3500);
  expect(last.until).toBeLessThanOrEqual(3600);
  fixture.expectHealed();
});

test('a fault triggered by a change of role hits the node that took the role, soon after the change', async () => {
  const scene = createLeaderChangeFixture();
  await scene.run([pauseEntry(timingAt({ when: 'after', operation: 'role-change', to: 'leader' }))]);
  const [start] = scene.recordsOf('ok', 'pause.start');
  expect(getProperty(start!.value, 'targets')).toEqual(['n3']);
  expect(start!.at - 2000).toBeGreaterThanOrEqual(0);
  expect(start!.at - 2000).toBeLessThan(150);
  scene.expectHealed();
});

test.each([
  ['the term stays', timingAt({ when: 'after', operation: 'term-change', node: 'n2' })],
  ['the role changes after `until`', timingAt({ when: 'after', operation: 'role-change' }, { until: 1500 })],
])('a fault triggered by a change of node status is skipped if %s', async (_, timing) => {
  const scene = createLeaderChangeFixture();
  expect(await scene.run([pauseEntry(timing)])).toEqual([]);
  expect(getProperty(scene.recordsOf('ok', 'pause.start')[0]!.value, 'skipped')).toMatch(/never came$/);
});

test("a fault that is triggered by an administrative action hits that action's node before the action has ended", async () => {
  const fixture = new NemesisFixture(5000, 3);
  const act = (): Promise<null> => fixture.clock.sleepUntil(1500, fixture.abort.signal).then(() => null);
  Object.assign(fixture.host, { act });
  const action: NemesisEntry = {
    fault: 'do',
    run: 'compact',
    target: { node: 'n2' },
    timing: clockTiming(9000, 0, 1000),
  };
  await fixture.run([action, pauseEntry(timingAt({ when: 'during', operation: 'action' }))]);
  const [start] = fixture.recordsOf('ok', 'pause.start');
  expect(getProperty(start!.value, 'targets')).toEqual(['n2']);
  expect(start!.at).toBeLessThan(fixture.recordsOf('ok', 'do.start')[0]!.at);
});
