import { expect, test } from 'vitest';
import { NemesisFixture } from './testing/scene.ts';

const timing = {
  kind: 'clock',
  every: { min: 100, max: 100 },
  for: { min: 50, max: 50 },
  after: undefined,
} as const;

test('a partition among some nodes cuts only the links between them', async () => {
  const fixture = new NemesisFixture(3000);
  const cut = { fault: 'partition', shape: 'one', direction: 'both', mode: 'stall', timing } as const;
  await fixture.run([{ ...cut, among: ['n4', 'n2'] }]);
  const links = fixture
    .recordsOf('ok', 'partition.start')
    .flatMap(({ value }) => (value as { links: string[] }).links);
  expect(new Set(links)).toEqual(new Set(['n2→n4', 'n4→n2']));
});

test('a fault with `among` chooses its targets only from the named nodes', async () => {
  const fixture = new NemesisFixture(3000);
  await fixture.run([{ fault: 'pause', target: 'majority', among: ['n1', 'n3', 'n5'], timing }]);
  const targets = fixture
    .recordsOf('ok', 'pause.start')
    .map(({ value }) => (value as { targets: string[] }).targets.join());
  expect(new Set(targets)).toEqual(new Set(['n1,n3', 'n1,n5', 'n3,n5']));
});

test('a stand-in is spared by the faults of nodes, but not by those of links', async () => {
  const fixture = new NemesisFixture(3000);
  Object.assign(fixture.host, { standIns: ['n2'] });
  await fixture.run([
    { fault: 'pause', target: 'all', timing },
    { fault: 'partition', shape: 'one', direction: 'both', mode: 'stall', target: { node: 'n2' }, timing },
  ]);
  const targetsOf = (fault: string) =>
    new Set(
      fixture
        .recordsOf('ok', `${fault}.start`)
        .map(({ value }) => (value as { targets: string[] }).targets.join()),
    );
  expect([targetsOf('pause'), targetsOf('partition')]).toEqual([new Set(['n1,n3,n4,n5']), new Set(['n2'])]);
});
