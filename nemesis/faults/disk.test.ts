import { describe, expect, test } from 'vitest';
import { clockTiming, crashEntry, diskEntry, pauseNodeEntry, NemesisFixture } from '../testing/scene.ts';

const timing = clockTiming(9999, 1000, 1000);
const stopValueOf = (fixture: NemesisFixture) => fixture.recordsOf('ok', 'disk.stop')[0]!.value;

test("a slow-disk fault is confirmed to take effect through the disk's counters", async () => {
  const fixture = new NemesisFixture(3000, 3);
  await fixture.run([diskEntry('n1', 'slow', timing)]);
  expect(fixture.transcript().slice(0, 4)).toEqual([
    '1000 nemesis-0 invoke disk.start {"target":"n1","trouble":"slow","delay":50,"for":1000}',
    '1001 nemesis-0 ok disk.start {"about":"slow +50 ms n1","targets":["n1"],"syncDelay":50}',
    '2001 nemesis-0 invoke disk.stop',
    '2002 nemesis-0 ok disk.stop {"observed":true,"evidence":{"disks":{"n1":{"syncs":1001,"slowed":1001,"failed":0}},"during":{"n1":"up"},"after":{"n1":"up"}}}',
  ]);
  fixture.expectHealed();
});

test('a node that halts on a failing disk is restarted on the healthy disk', async () => {
  const fixture = new NemesisFixture(3000, 3);
  const seen = fixture.clock.sleep(1500).then(() => fixture.host.state('n1'));
  await fixture.run([diskEntry('n1', 'fail', timing)]);
  expect(await seen).toBe('halted');
  expect(fixture.host.log).toEqual(['1001 trouble n1 fail', '2002 trouble n1 none', '2003 restart n1']);
  expect(fixture.recordsOf('ok', 'disk.start')[0]!.value).toMatchObject({ targets: ['n1'], mayHalt: ['n1'] });
  // The node synced once and halted before its counters could be read.
  expect(stopValueOf(fixture)).toEqual({
    observed: true,
    evidence: {
      disks: { n1: { syncs: 1, slowed: 0, failed: 1 } },
      during: { n1: 'halted' },
      after: { n1: 'up' },
    },
  });
  fixture.expectHealed();
});

test('a node that keeps running through a disk fault is not restarted', async () => {
  const fixture = new NemesisFixture(3000, 3);
  fixture.host.survivesDiskFaults = true;
  await fixture.run([diskEntry('n1', 'full', timing)]);
  expect(fixture.host.log).toEqual(['1001 trouble n1 full', '2002 trouble n1 none']);
  expect(stopValueOf(fixture)).toMatchObject({
    observed: true,
    evidence: { disks: { n1: { failed: 1001 } }, during: { n1: 'up' } },
  });
  fixture.expectHealed();
});

test('a disk fault is reported as having no observed effect if the node did not use its disk', async () => {
  const fixture = new NemesisFixture(3000);
  fixture.host.hasIdleDisks = true;
  await fixture.run([diskEntry('n1', 'slow', timing)]);
  expect(stopValueOf(fixture)).toMatchObject({ observed: false, idle: true });
  fixture.expectHealed();
});

test('a disk fault that the host did not apply is reported as not observed', async () => {
  const fixture = new NemesisFixture(3000);
  fixture.host.ignoresFaults = true;
  await fixture.run([diskEntry('n1', 'fail', timing)]);
  expect(stopValueOf(fixture)).toMatchObject({ observed: false, evidence: { disks: { n1: { failed: 0 } } } });
  expect(stopValueOf(fixture)).not.toHaveProperty('idle');
});

describe('a disk fault combined with other nemesis entries', () => {
  test('a disk that is both slow and failing fails, and both faults count as observed', async () => {
    const fixture = new NemesisFixture(5000);
    fixture.host.survivesDiskFaults = true;
    await fixture.run([
      diskEntry('n1', 'fail', clockTiming(9999, 3000, 500)),
      diskEntry('n1', 'slow', clockTiming(9999, 1000, 1000)),
    ]);
    expect(fixture.recordsOf('ok', 'disk.stop').map(({ value }) => value)).toMatchObject([
      { observed: false, idle: true, evidence: { disks: { n1: { slowed: 0 } } } },
      { observed: true },
    ]);
    fixture.expectHealed();
  });

  test('a node whose crash ends while its disk fails halts again, and restarts when the disk is healthy', async () => {
    const fixture = new NemesisFixture(5000);
    fixture.host.hasIdleDisks = true; // keep the node from using its disk, so that it is still up when it is crashed
    void fixture.clock.sleep(1200).then(() => (fixture.host.hasIdleDisks = false));
    await fixture.run([
      diskEntry('n1', 'fail', clockTiming(9999, 3000, 1000)),
      crashEntry('n1', clockTiming(9999, 500, 1100)),
    ]);
    expect(fixture.host.log.map((line) => line.replace(/^\d+ /, ''))).toEqual([
      'trouble n1 fail',
      'crash n1',
      'restart n1',
      'trouble n1 none',
      'restart n1',
    ]);
    expect(fixture.recordsOf('ok', 'crash.stop')[0]!.value).toMatchObject({
      observed: true,
      evidence: { after: { n1: 'halted' } },
    });
    fixture.expectHealed();
  });

  test('crashing or pausing a node that a disk fault has halted causes no error', async () => {
    const fixture = new NemesisFixture(5000);
    await fixture.run([
      diskEntry('n1', 'fail', clockTiming(9999, 1000, 1000)),
      crashEntry('n1', clockTiming(9999, 3000, 1000)), // the target is chosen before the disk fails
      pauseNodeEntry('n1', clockTiming(9999, 500, 1000)),
    ]);
    expect(fixture.records.filter(({ type }) => type === 'info')).toEqual([]);
    fixture.expectHealed();
  });

  test('a crashed node stays down after the disk recovers, until the crash ends', async () => {
    const fixture = new NemesisFixture(5000);
    const seen = fixture.clock.sleep(2500).then(() => fixture.host.state('n1'));
    await fixture.run([
      crashEntry('n1', clockTiming(9999, 3000, 500)),
      diskEntry('n1', 'full', clockTiming(9999, 1000, 1000)),
    ]);
    expect(await seen).toBe('down');
    fixture.expectHealed();
  });
});

test('a disk fault does not restart a node that had exited unexpectedly', async () => {
  const fixture = new NemesisFixture(3000);
  fixture.host.halt('n1');
  await fixture.run([
    { fault: 'disk', target: 'all', trouble: 'fail', timing },
    diskEntry('n1', 'slow', timing),
  ]);
  expect(fixture.recordsOf('ok', 'disk.start').map(({ value }) => value)).toContainEqual({
    skipped: 'n1 is halted',
    code: 'target-not-up',
  });
  expect(fixture.host.activeFaults()).toEqual(['n1 halted']);
});

test('a failed restart after a disk fault is retried at the end of the run', async () => {
  const fixture = new NemesisFixture(3000);
  fixture.host.failingChanges.set('restart n1', 2);
  await fixture.run([diskEntry('n1', 'fail', timing)]);
  expect(fixture.recordsOf('info', 'disk.stop')).toMatchObject([{ error: 'restart refused' }]);
  fixture.expectHealed();
});

test('a disk that cannot be healed keeps its node down, and this is reported', async () => {
  const fixture = new NemesisFixture(3000);
  void fixture.clock.sleep(1500).then(() => fixture.host.failingChanges.set('trouble', 99));
  await fixture.run([diskEntry('n1', 'fail', timing)]);
  expect(fixture.records.at(-1)).toMatchObject({ f: 'heal', type: 'info', error: 'trouble refused' });
  expect(fixture.host.state('n1')).toBe('halted');
});
