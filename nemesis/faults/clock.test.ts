import type { NemesisEntry } from './index.ts';
import { describe, expect, test } from 'vitest';
import { clockTiming, crashEntry, getProperty, fixedSpan, NemesisFixture } from '../testing/scene.ts';

const timing = clockTiming(9999, 1000, 1000);
const bump = (ms: number, overrides: object = {}): NemesisEntry => ({
  fault: 'clock',
  target: { node: 'n1' },
  mode: 'bump',
  offset: fixedSpan(ms),
  timing,
  ...overrides,
});
const drift: NemesisEntry = {
  fault: 'clock',
  target: { node: 'n1' },
  mode: 'drift',
  drift: fixedSpan(-0.1),
  timing,
};
const stopValueOf = (fixture: NemesisFixture, index = 0) =>
  fixture.recordsOf('ok', 'clock.stop')[index]!.value;

test('a clock jump fault is confirmed to take effect, and is then healed', async () => {
  const fixture = new NemesisFixture(3000, 3);
  await fixture.run([bump(-250)]);
  expect(fixture.transcript().slice(0, 4)).toEqual([
    '1000 nemesis-0 invoke clock.start {"target":"n1","mode":"bump","offset":-250,"for":1000}',
    '1001 nemesis-0 ok clock.start {"about":"bump n1 −250 ms","targets":["n1"]}',
    '2001 nemesis-0 invoke clock.stop',
    '2002 nemesis-0 ok clock.stop {"observed":true,"evidence":{"skewed":{"n1":-250},"after":{"n1":0}}}',
  ]);
  fixture.expectHealed();
});

test('a clock drift is measured when it ends', async () => {
  const fixture = new NemesisFixture(3000);
  await fixture.run([drift]);
  expect(getProperty(fixture.recordsOf('ok', 'clock.start')[0]!.value, 'about')).toBe('drift n1 −10 %');
  expect(stopValueOf(fixture)).toEqual({
    observed: true,
    evidence: { skewed: { n1: -100 }, after: { n1: 0 } },
  });
  fixture.expectHealed();
});

test('a clock drift is observed even on a node that is slow to apply it', async () => {
  const fixture = new NemesisFixture(3000);
  const skew = fixture.host.skew.bind(fixture.host);
  fixture.host.skew = async (...args) => {
    await fixture.clock.sleepUntil(fixture.clock.now() + 100, new AbortController().signal);
    return skew(...args);
  };
  await fixture.run([drift]);
  expect(stopValueOf(fixture)).toMatchObject({ observed: true });
});

test('a clock strobe alternates between offsets, and the clock is observed ahead at its end', async () => {
  const fixture = new NemesisFixture(3000);
  await fixture.run([
    { fault: 'clock', target: { node: 'n1' }, mode: 'strobe', offset: fixedSpan(40), period: 300, timing },
  ]);
  expect(fixture.host.log).toEqual([
    '1001 skew n1 {"offset":40,"rate":1}',
    '1302 skew n1 null',
    '1603 skew n1 {"offset":40,"rate":1}',
    '1904 skew n1 null',
    '2002 skew n1 {"offset":40,"rate":1}',
    '2003 skew n1 null',
  ]);
  expect(stopValueOf(fixture)).toMatchObject({ observed: true, evidence: { skewed: { n1: 40 }, jumps: 6 } });
  fixture.expectHealed();
});

test("clock faults of several nemesis entries add up, and healing one keeps the other's offset", async () => {
  const fixture = new NemesisFixture(4000);
  await fixture.run([
    { ...drift, timing: clockTiming(9999, 2000, 1000) },
    bump(1000, { timing: clockTiming(9999, 500, 1500) }),
  ]);
  const ahead = stopValueOf(fixture, 0);
  const drifted = stopValueOf(fixture, 1);
  expect(ahead).toMatchObject({ observed: true });
  expect(drifted).toMatchObject({ observed: true });
  // The drift adds a tenth of the 1000 ms since it began. Only that amount remains once the other skew is healed.
  const at = (value: typeof ahead, phase: string) =>
    Number(getProperty(getProperty(getProperty(value, 'evidence'), phase), 'n1'));
  expect(Math.abs(at(ahead, 'skewed') - 900)).toBeLessThan(1);
  expect(Math.abs(at(ahead, 'after') + 100)).toBeLessThan(1);
  expect(Math.abs(at(drifted, 'skewed') + 200)).toBeLessThan(1);
  fixture.expectHealed();
});

test('clock offsets are sampled per node and are never zero', { tags: ['deep'] }, async () => {
  const fixture = new NemesisFixture(1000 * 60);
  const happened = await fixture.run([
    bump(0, { target: 'all', offset: { min: -1, max: 1 }, timing: clockTiming(100, 10) }),
  ]);
  const offsets = happened.flatMap(({ effect }) =>
    effect.fault === 'clock' ? Object.values(effect.skews).map(({ offset }) => offset) : [],
  );
  expect(new Set(offsets)).toEqual(new Set([-1, 1]));
});

describe('a wrong clock reading is detected', () => {
  test('a clock fault is reported as having no observed effect if the clock stays correct', async () => {
    const fixture = new NemesisFixture(3000);
    fixture.host.ignoresFaults = true;
    await fixture.run([bump(500), { ...drift, target: { node: 'n2' } }]);
    expect(stopValueOf(fixture, 0)).toMatchObject({ observed: false, evidence: { skewed: { n1: 0 } } });
    expect(stopValueOf(fixture, 1)).toMatchObject({ observed: false, evidence: { skewed: { n2: 0 } } });
  });

  test('a clock fault that cannot be healed is recorded with an unknown outcome', async () => {
    const fixture = new NemesisFixture(3000);
    fixture.host.failingChanges.set('skew n1', 0);
    const end = fixture.clock.sleep(1500).then(() => fixture.host.failingChanges.set('skew', 1));
    await fixture.run([bump(500)]);
    await end;
    expect(fixture.recordsOf('info', 'clock.stop')[0]).toMatchObject({ error: 'skew refused' });
    fixture.expectHealed(); // the final heal undoes the skew after all
  });

  test('a clock fault is reported as having no observed effect if the clock cannot be read', async () => {
    const fixture = new NemesisFixture(3000);
    fixture.host.failingChanges.set('clock-error', 9);
    await fixture.run([bump(500)]);
    expect(stopValueOf(fixture)).toMatchObject({
      observed: false,
      evidence: { error: 'clock-error refused' },
    });
    fixture.expectHealed();
  });

  test('a clock fault has no effect on a node that is down throughout', async () => {
    const fixture = new NemesisFixture(4000);
    await fixture.run([bump(500), crashEntry('n1', clockTiming(9999, 2000, 500))]);
    expect(stopValueOf(fixture)).toMatchObject({
      observed: false,
      idle: true,
      evidence: { skewed: { n1: null } },
    });
    fixture.expectHealed();
  });
});
