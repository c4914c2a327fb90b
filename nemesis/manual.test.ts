import { expect, test } from 'vitest';
import type { BrokenLink } from './broken-links.ts';
import { linkText } from './grudge.ts';
import type { ManualFaults } from './manual.ts';
import { runNemesis, runSchedule } from './nemesis.ts';
import { parseSchedule } from './recorded.ts';
import { clockTiming, crashEntry, partitionEntry, pauseNodeEntry, NemesisFixture } from './testing/scene.ts';

const alwaysTiming = { kind: 'always' } as const;

/** Runs the nemesis while a user starts and heals manual faults at the given times, in ms. */
async function runWithManualFaults(
  fixture: NemesisFixture,
  steps: readonly (readonly [at: number, step: (manualFaults: ManualFaults) => void])[],
  entries = [crashEntry('n3', clockTiming(9999, 500, 300))],
): ReturnType<NemesisFixture['run']> {
  let manualFaults: ManualFaults | undefined;
  const done = (async () => {
    for (const [at, step] of steps) {
      await fixture.clock.sleepUntil(at, fixture.abort.signal);
      step(manualFaults!);
    }
  })();
  const run = runNemesis({
    ...fixture.context,
    entries,
    seed: 1,
    onManualFaults: (controls) => (manualFaults = controls),
  });
  const [happened] = await fixture.clock.run(Promise.all([run, done]));
  return happened;
}

test('a manual fault is recorded, observed and healed like any other, as its own nemesis entry', async () => {
  const fixture = new NemesisFixture(4000, 3);
  const happened = await runWithManualFaults(fixture, [
    [1000, (manualFaults) => expect(manualFaults.start(pauseNodeEntry('n2', alwaysTiming))).toBe(true)],
    [2000, (manualFaults) => manualFaults.heal()],
    [2500, (manualFaults) => manualFaults.start(partitionEntry(alwaysTiming, { target: { node: 'n1' } }))],
  ]);
  const byHand = fixture.transcript().filter((line) => line.includes('nemesis-hand'));
  expect(`\n${byHand.join('\n')}\n`).toBe(`
1000 nemesis-hand invoke pause.start {"target":"n2"}
1001 nemesis-hand ok pause.start {"about":"n2","targets":["n2"]}
2000 nemesis-hand invoke pause.stop
2001 nemesis-hand ok pause.stop {"observed":true,"evidence":{"states":{"n2":"paused"},"asked":1,"answered":[]}}
2500 nemesis-hand invoke partition.start {"shape":"one","direction":"both","mode":"stall","target":"n1"}
2501 nemesis-hand ok partition.start {"about":"n1 | n2 n3","targets":["n1"],"links":["n2→n1","n1→n2","n3→n1","n1→n3"]}
4000 nemesis-hand invoke partition.stop
4001 nemesis-hand ok partition.stop {"observed":true,"evidence":{"links":4,"carried":10004,"idle":0,"offered":5996,"delivered":0}}
`);
  fixture.expectHealed();
  expect(happened.map(({ lane, at, until }) => [lane, at, until])).toEqual([
    [0, 300, 801],
    ['hand', 1000, 2000],
    ['hand', 2500, 4000],
  ]);

  // A replay repeats the manual fault, in the same lane.
  const text = JSON.stringify(happened);
  const parsed = parseSchedule(text);
  if ('problem' in parsed) throw new Error(parsed.problem);
  const again = new NemesisFixture(4000, 3);
  const offeredFaults: ManualFaults[] = [];
  const replayed = await again.clock.run(
    runSchedule({
      ...again.context,
      schedule: parsed.schedule,
      onManualFaults: (manualFaults) => offeredFaults.push(manualFaults),
    }),
  );
  expect(replayed.map(({ lane, effect }) => [lane, effect.fault])).toEqual([
    [0, 'crash'],
    ['hand', 'pause'],
    ['hand', 'partition'],
  ]);
  expect(again.transcript().filter((line) => line.includes('nemesis-hand'))).toHaveLength(8);
  expect(offeredFaults).toEqual([]);
  again.expectHealed();
});

test('several manual faults can be active, and are healed from the latest to the first', async () => {
  const fixture = new NemesisFixture(4000, 3);
  const happened = await runWithManualFaults(
    fixture,
    [
      [1000, (manualFaults) => manualFaults.start(partitionEntry(alwaysTiming, { target: { node: 'n1' } }))],
      [1500, (manualFaults) => manualFaults.start(crashEntry('n2', alwaysTiming))],
      [2000, (manualFaults) => manualFaults.heal()],
      [2500, (manualFaults) => manualFaults.heal()],
    ],
    [],
  );
  expect(happened.map(({ lane, at, until }) => [lane, at, until])).toEqual([
    ['hand', 1000, 2500],
    ['hand2', 1500, 2000],
  ]);
  expect(parseSchedule(JSON.stringify(happened))).toEqual({ schedule: happened });
  fixture.expectHealed();
});

test('a manual fault that is healed while it waits for a leader never starts', async () => {
  const fixture = new NemesisFixture(6000, 3);
  fixture.host.leader = undefined;
  const leader = partitionEntry(alwaysTiming, { shape: 'isolate-leader' });
  await runWithManualFaults(fixture, [
    [1000, (manualFaults) => manualFaults.start(leader)],
    [1500, (manualFaults) => manualFaults.heal()],
    [1600, () => (fixture.host.leader = 'n1')],
  ]);
  expect(fixture.records.filter(({ process }) => process === 'nemesis-hand')).toMatchObject([
    { type: 'invoke', f: 'partition.start' },
    { type: 'ok', f: 'partition.start', value: { skipped: 'it was healed before it became active' } },
  ]);
  fixture.expectHealed();
});

test('healing without a manual fault changes nothing', async () => {
  const fixture = new NemesisFixture(2000, 3);
  await runWithManualFaults(fixture, [[1000, (manualFaults) => manualFaults.heal()]]);
  expect(fixture.transcript().some((line) => line.includes('nemesis-hand'))).toBe(false);
  fixture.expectHealed();
});

test('`onLinks` receives the broken links at every change, from the first to the last', async () => {
  const fixture = new NemesisFixture(3000, 3);
  const reports: (readonly BrokenLink[])[] = [];
  const entries = [
    partitionEntry(clockTiming(9999, 1000, 1000), { target: { node: 'n1' }, direction: 'out' }),
    {
      fault: 'delay',
      links: 'nodes',
      delay: 5,
      jitter: 0,
      timing: clockTiming(9999, 1000, 1500),
    } as const,
  ];
  await fixture.clock.run(
    runNemesis({ ...fixture.context, entries, seed: 1, onLinks: (links) => reports.push(links) }),
  );
  const texts = reports.map((links) =>
    links.map(({ link, cut, shape }) => `${linkText(link)}${cut ? ` ${cut}` : ''}${shape ? ' slow' : ''}`),
  );
  const slow = ['n2→n1', 'n2→n3', 'n3→n1', 'n3→n2'].map((link) => `${link} slow`);
  expect(texts.map((links) => [...links].sort())).toEqual([
    ['n1→n2 stall', 'n1→n3 stall'],
    ['n1→n2 stall slow', 'n1→n3 stall slow', ...slow],
    ['n1→n2 slow', 'n1→n3 slow', ...slow],
    [],
  ]);
});
