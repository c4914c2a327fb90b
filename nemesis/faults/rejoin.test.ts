import { expect, test } from 'vitest';
import type { NemesisHost } from '../host.ts';
import { clockTiming, crashEntry, NemesisFixture } from '../testing/scene.ts';
import type { NemesisEntry } from './index.ts';

const rejoinEntry = (node: string, after: number): NemesisEntry => ({
  fault: 'rejoin',
  target: { node },
  timing: clockTiming(999_999, 1000, after),
});

/** Each step fails as often as `failures` says. Returns the steps that succeeded, among the host's own changes. */
async function runWithFailures(entries: readonly NemesisEntry[], failures: Record<string, number>) {
  const fixture = new NemesisFixture(20_000, 3);
  const { host } = fixture;
  const beginMemberChange: NemesisHost['beginMemberChange'] = (node) => {
    const step = (name: string) => async (): Promise<void> => {
      if ((failures[name] = (failures[name] ?? 0) - 1) >= 0) throw new Error('no quorum');
      host.log.push(`0 ${name} ${node}`);
      if (name === 'join') await host.restart(node);
    };
    const end = async (hasRejoined: boolean): Promise<void> => step(hasRejoined ? 'keep' : 'abandon')();
    return { remove: step('remove'), wipe: step('wipe'), add: step('add'), join: step('join'), end };
  };
  Object.assign(host, { beginMemberChange });
  await fixture.run(entries);
  return { fixture, log: host.log.map((line) => line.replace(/^\d+ /, '')).join(', ') };
}

test('a node is stopped and wiped only after its removal succeeded, however long that takes', async () => {
  const { fixture, log } = await runWithFailures([rejoinEntry('n2', 100)], { remove: 60, add: 3, join: 2 });
  expect(log).toBe('remove n2, crash n2, wipe n2, add n2, join n2, restart n2, keep n2');
  expect(fixture.recordsOf('ok', 'rejoin.stop')).toMatchObject([{ value: { observed: true } }]);
  fixture.expectHealed();
});

test('a removal that never succeeds is reported, wipes nothing, and keeps other members from being removed', async () => {
  const { fixture, log } = await runWithFailures([rejoinEntry('n2', 100), rejoinEntry('n3', 5000)], {
    remove: Infinity,
  });
  expect(log).toBe('abandon n2');
  expect(fixture.recordsOf('info', 'rejoin.stop')).toMatchObject([
    { error: 'n2 could not be removed: no quorum' },
  ]);
  expect(fixture.recordsOf('ok', 'rejoin.start')).toContainEqual(
    expect.objectContaining({ value: { skipped: 'n2 has not rejoined yet' } }),
  );
});

test('another fault does not restart a removed node', async () => {
  const { log } = await runWithFailures(
    [rejoinEntry('n2', 100), crashEntry('n2', clockTiming(999_999, 100, 300))],
    {},
  );
  expect(log).toBe('remove n2, crash n2, wipe n2, add n2, join n2, restart n2, keep n2');
});
