import { expect, test } from 'vitest';
import { clockTiming, crashEntry, pauseNodeEntry, NemesisFixture, shutdownEntry } from '../testing/scene.ts';

const timing = clockTiming(9999, 1000, 1000);
const stopValueOf = (fixture: NemesisFixture) => fixture.recordsOf('ok', 'shutdown.stop')[0]!.value;

test('a shutdown fault stops a node, keeps it down and then restarts it', async () => {
  const fixture = new NemesisFixture(3000, 3);
  await fixture.run([shutdownEntry('n1', timing)]);
  expect(fixture.host.log).toEqual(['1001 shutdown n1', '2002 restart n1']);
  expect(stopValueOf(fixture)).toEqual({
    observed: true,
    evidence: { ended: { n1: 'it exited with code 0' }, after: { n1: 'up' } },
  });
  fixture.expectHealed();
});

test('a node that has to be killed does not count as shut down', async () => {
  const fixture = new NemesisFixture(3000, 3);
  fixture.host.ignoresShutdown = true;
  await fixture.run([shutdownEntry('n1', timing)]);
  expect(stopValueOf(fixture)).toMatchObject({ observed: false, evidence: { killed: ['n1'] } });
  fixture.expectHealed();
});

test('a paused node is also shut down, and is paused again after its restart', async () => {
  const fixture = new NemesisFixture(5000, 3);
  await fixture.run([pauseNodeEntry('n1', clockTiming(9999, 3000, 500)), shutdownEntry('n1', timing)]);
  expect(fixture.host.log.map((line) => line.replace(/^\d+ /, ''))).toEqual([
    'pause n1',
    'shutdown n1',
    'restart n1',
    'pause n1',
    'resume n1',
  ]);
  expect(stopValueOf(fixture)).toMatchObject({ observed: true });
  fixture.expectHealed();
});

test('a shutdown has no effect on a node that crashes at the same time', async () => {
  const fixture = new NemesisFixture(3000, 3);
  await fixture.run([crashEntry('n1', timing), shutdownEntry('n1', timing)]);
  expect(fixture.host.log).toEqual(['1001 crash n1', '2002 restart n1']);
  expect(stopValueOf(fixture)).toMatchObject({ observed: false, idle: true });
  fixture.expectHealed();
});
