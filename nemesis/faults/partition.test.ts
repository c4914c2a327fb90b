import { expect, test } from 'vitest';
import type { LinkCounters } from '../host.ts';
import { clockTiming, partitionEntry, NemesisFixture } from '../testing/scene.ts';

/** The cut is active from 1 s to 2 s. */
test.each<[string, (now: number) => LinkCounters, object]>([
  ['without any traffic, it is observed', () => ({ offered: 0, delivered: 0 }), { observed: true }],
  ['with traffic only before it, it is observed', () => ({ offered: 9, delivered: 9 }), { observed: true }],
  [
    'with blocked traffic during it, it is observed',
    (now) => ({ offered: now, delivered: 0 }),
    { observed: true },
  ],
  [
    'with traffic that crosses it, it is not observed',
    (now) => ({ offered: now, delivered: now }),
    { observed: false },
  ],
])(
  "a network partition's effect is determined from its links' traffic counters: %s",
  async (_name, counters, outcome) => {
    const fixture = new NemesisFixture(3000, 3);
    fixture.host.counters = async (links) => links.map(() => counters(fixture.clock.now()));
    await fixture.run([partitionEntry(clockTiming(9999, 1000, 1000))]);
    expect(fixture.recordsOf('ok', 'partition.stop')[0]?.value).toEqual({
      ...outcome,
      evidence: expect.anything(),
    });
  },
);

test('a partition without any traffic is idle if the nodes may bypass the links', async () => {
  const fixture = new NemesisFixture(3000, 3);
  Object.assign(fixture.host, {
    mayBypassLinks: true,
    counters: async (links: readonly unknown[]) => links.map(() => ({ offered: 0, delivered: 0 })),
  });
  await fixture.run([partitionEntry(clockTiming(9999, 1000, 1000))]);
  expect(fixture.recordsOf('ok', 'partition.stop')[0]?.value).toMatchObject({ observed: false, idle: true });
});
