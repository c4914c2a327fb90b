import type { NemesisEntry } from './faults/index.ts';
import { describe, expect, test } from 'vitest';
import { runNemesis } from './nemesis.ts';
import type { NemesisRecord } from './lane.ts';
import { parseSchedule } from './recorded.ts';
import {
  clockTiming,
  crashEntry,
  partitionEntry,
  getProperty,
  fixedSpan,
  halvesPartition,
  pauseNodeEntry,
  NemesisFixture,
} from './testing/scene.ts';

test('the nemesis records its faults in the history', async () => {
  const fixture = new NemesisFixture(4000, 3);
  const happened = await fixture.run([
    partitionEntry(clockTiming(1000, 500, 1000), { target: 'leader', direction: 'out' }),
    pauseNodeEntry('n2', clockTiming(9999, 1000, 1200)),
    crashEntry('n2', clockTiming(9999, 1000, 1700)),
  ]);
  expect(`\n${fixture.transcript().slice(0, 13).join('\n')}\n`).toBe(`
1000 nemesis-0 invoke partition.start {"shape":"one","direction":"out","mode":"stall","target":"leader","for":500}
1001 nemesis-0 ok partition.start {"about":"n1 ↛ n2 n3","targets":["n1"],"links":["n1→n2","n1→n3"]}
1200 nemesis-1 invoke pause.start {"target":"n2","for":1000}
1201 nemesis-1 ok pause.start {"about":"n2","targets":["n2"]}
1501 nemesis-0 invoke partition.stop
1502 nemesis-0 ok partition.stop {"observed":true,"evidence":{"links":2,"carried":2002,"idle":0,"offered":1000,"delivered":0}}
1700 nemesis-2 invoke crash.start {"target":"n2","for":1000}
1701 nemesis-2 ok crash.start {"about":"n2","targets":["n2"]}
2000 nemesis-0 invoke partition.start {"shape":"one","direction":"out","mode":"stall","target":"leader","for":500}
2001 nemesis-0 ok partition.start {"about":"n1 ↛ n2 n3","targets":["n1"],"links":["n1→n2","n1→n3"]}
2201 nemesis-1 invoke pause.stop
2201 nemesis-1 ok pause.stop {"observed":true,"evidence":{"states":{"n2":"paused"},"asked":1,"answered":[]}}
2501 nemesis-0 invoke partition.stop
`);
  fixture.expectHealed();
  expect(happened.map(({ lane, at }) => [lane, at])).toEqual([
    [0, 1000],
    [1, 1200],
    [2, 1700],
    [0, 2000],
    [0, 3000],
  ]);
});

test('with two overlapping partitions, each link is healed when neither cuts it', async () => {
  const fixture = new NemesisFixture(5000);
  const watched = (async () => {
    const seen: string[][] = [];
    for (const at of [1500, 2500, 3500]) {
      await fixture.clock.sleepUntil(at, fixture.abort.signal);
      seen.push(fixture.host.cuts());
    }
    return seen;
  })();
  await fixture.run([
    partitionEntry(clockTiming(9999, 2000, 1000), { target: { node: 'n1' } }),
    partitionEntry(clockTiming(9999, 2000, 2000), { target: { node: 'n2' } }),
  ]);
  const [first, both, second] = await watched;
  expect(first!.length).toBe(8);
  expect(both!.length).toBe(14); // the link between n1 and n2 is in both partitions
  expect(second!.length).toBe(8);
  expect(second!.every((link) => link.includes('n2'))).toBe(true);
  expect(second).toContain('n1→n2');
  fixture.expectHealed();
});

test('a delay with `always` is active for the whole run, and healed at its end', async () => {
  const fixture = new NemesisFixture(3000);
  await fixture.run([{ fault: 'delay', links: 'clients', delay: 5, jitter: 5, timing: { kind: 'always' } }]);
  expect(fixture.recordsOf('ok', 'delay.start')[0]).toMatchObject({
    at: 1,
    value: { about: 'links of clients +5–10 ms' },
  });
  expect(fixture.recordsOf('invoke', 'delay.stop')[0]!.at).toBe(3000);
  expect(fixture.recordsOf('ok', 'delay.stop')[0]).toMatchObject({
    value: { observed: true, evidence: { links: 10 } },
  });
  fixture.expectHealed();
});

test('a crash with a duration of zero restarts the node at once', async () => {
  const fixture = new NemesisFixture(2000);
  await fixture.run([crashEntry('n3', clockTiming(1000, 0, 1000))]);
  expect(fixture.host.log).toEqual(['1001 crash n3', '1002 restart n3']);
  expect(fixture.recordsOf('ok', 'crash.stop')[0]!.value).toEqual({
    observed: true,
    evidence: { killed: { n3: 'down' }, after: { n3: 'up' } },
  });
  fixture.expectHealed();
});

test('a nemesis with many entries does not leak event listeners', { tags: ['deep'] }, async () => {
  const warnings: string[] = [];
  const hear = (warning: Error): void => void warnings.push(warning.message);
  process.on('warning', hear);
  const fixture = new NemesisFixture(2000);
  const markedEntry: NemesisEntry = {
    ...partitionEntry(clockTiming(0, 0)),
    timing: { kind: 'mark', mark: 'm', every: fixedSpan(0), for: fixedSpan(1) },
  };
  await fixture.run(
    Array.from({ length: 60 }, (_, index) =>
      index % 2 === 0 ? markedEntry : pauseNodeEntry('n1', clockTiming(100, 10)),
    ),
  );
  process.off('warning', hear);
  expect(warnings).toEqual([]);
  fixture.expectHealed();
});

describe('a fault that waits for a mark', () => {
  const onMark: NemesisEntry = {
    fault: 'crash',
    target: 'trigger',
    timing: { kind: 'mark', mark: 'voted', every: fixedSpan(1000), for: fixedSpan(200) },
  };

  test('a fault triggered by a coverage mark hits the node that reached the mark, and then ignores the mark for a while', async () => {
    const fixture = new NemesisFixture(6000);
    for (const [at, node] of [
      [500, 'n4'],
      [1000, 'n1'], // ignored: too soon after the previous fault
      [2000, 'n2'],
    ] as const) {
      void fixture.clock.sleep(at).then(() => fixture.host.mark('voted', node));
    }
    await fixture.run([onMark]);
    expect(fixture.host.log).toEqual(['501 crash n4', '702 restart n4', '2001 crash n2', '2202 restart n2']);
    expect(getProperty(fixture.recordsOf('invoke', 'crash.start')[0]!.value, 'trigger')).toBe('n4');
    fixture.expectHealed();
  });

  test('a fault triggered by a coverage mark is skipped with a reason if no node reaches the mark', async () => {
    const fixture = new NemesisFixture(3000);
    await fixture.run([onMark]);
    expect(fixture.recordsOf('ok', 'crash.start')[0]).toMatchObject({
      at: 3000,
      value: { skipped: 'no node reached voted' },
    });
    expect(fixture.recordsOf('invoke', 'crash.stop')).toEqual([]);
    fixture.expectHealed();
  });
});

test('a fault without a target is skipped, with the reason', async () => {
  const fixture = new NemesisFixture(6000, 3);
  fixture.host.leader = undefined;
  fixture.host.halt('n3');
  await fixture.run([
    partitionEntry(clockTiming(9999, 100, 500), { shape: 'isolate-leader' }),
    pauseNodeEntry('n3', clockTiming(9999, 100, 500)),
    partitionEntry(clockTiming(9999, 100, 500), { shape: 'minority-third' }),
  ]);
  const skipped = [
    ...fixture.recordsOf('ok', 'partition.start'),
    ...fixture.recordsOf('ok', 'pause.start'),
  ].map(({ value }) => getProperty(value, 'skipped'));
  expect(skipped.sort()).toEqual(['n3 is halted', 'no minority-third of 3 nodes', 'no node leads']);
  expect(fixture.records.filter(({ f }) => f.endsWith('.stop'))).toEqual([]);
});

describe('a fault that did not take effect is detected', () => {
  test('a partition is reported as having no observed effect if bytes cross a cut link', async () => {
    const fixture = new NemesisFixture(3000);
    fixture.host.leaksCutLinks = true;
    await fixture.run([partitionEntry(clockTiming(9999, 1000, 1000), { shape: 'link' })]);
    const { value } = fixture.recordsOf('ok', 'partition.stop')[0]!;
    expect(value).toMatchObject({ observed: false, evidence: { links: 1, offered: 1000, delivered: 1000 } });
    fixture.expectHealed();
  });

  test('a pause is reported as having no observed effect if the paused node answers', async () => {
    const fixture = new NemesisFixture(3000);
    fixture.host.answersWhilePaused = true;
    await fixture.run([pauseNodeEntry('n1', clockTiming(9999, 1000, 1000))]);
    expect(fixture.recordsOf('ok', 'pause.stop')[0]!.value).toMatchObject({
      observed: false,
      evidence: { answered: ['n1'] },
    });
    fixture.expectHealed();
  });

  test('a partition is reported as having no observed effect if the link counters cannot be read', async () => {
    const fixture = new NemesisFixture(3000);
    fixture.host.failingChanges.set('counters ', 99);
    await fixture.run([halvesPartition(clockTiming(9999, 1000, 1000))]);
    expect(fixture.recordsOf('ok', 'partition.stop')[0]!.value).toEqual({
      observed: false,
      evidence: { error: 'counters refused' },
    });
    fixture.expectHealed();
  });
});

describe('a host that fails', () => {
  test('a fault whose start fails is recorded, undone and tried again next time', async () => {
    const fixture = new NemesisFixture(6000);
    fixture.host.failingChanges.set('crash n2', 1);
    await fixture.run([{ fault: 'crash', target: 'all', timing: clockTiming(2000, 500) }]);
    expect(fixture.recordsOf('info', 'crash.start')).toMatchObject([{ at: 2002, error: 'crash refused' }]);
    expect(fixture.recordsOf('ok', 'crash.start').length).toBe(1);
    expect(fixture.recordsOf('ok', 'crash.stop').length).toBe(1);
    fixture.expectHealed();
  });

  test('a failure to heal a fault is recorded, and healing is retried at the end of the run', async () => {
    const fixture = new NemesisFixture(3000);
    fixture.host.failingChanges.set('restart n1', 2);
    await fixture.run([crashEntry('n1', clockTiming(9999, 500, 1000))]);
    expect(fixture.recordsOf('info', 'crash.stop')).toMatchObject([
      { error: 'restart refused', value: { observed: false } },
    ]);
    fixture.expectHealed();
  });

  test('a fault that cannot be healed is reported', async () => {
    const fixture = new NemesisFixture(3000);
    fixture.host.failingChanges.set('heal', 99);
    const happened = await fixture.run([
      halvesPartition(clockTiming(9999, 500, 1000)),
      pauseNodeEntry('n1', clockTiming(9999, 500, 1200)),
    ]);
    expect(fixture.records.at(-1)).toMatchObject({
      process: 'nemesis',
      type: 'info',
      f: 'heal',
      value: { settled: false },
      error: 'heal refused',
    });
    expect(fixture.host.state('n1')).toBe('up');
    expect(happened.length).toBe(2);
  });

  test('a host that never answers does not keep the run from ending', async () => {
    const fixture = new NemesisFixture(3000);
    fixture.host.hangingChanges.add('restart');
    await fixture.run([
      crashEntry('n1', clockTiming(9999, 500, 1000)),
      halvesPartition(clockTiming(9999, 500, 1000)),
    ]);
    expect(fixture.recordsOf('info', 'crash.stop')[0]!.error).toBe('restarting n1 was not done within 30 s');
    expect(fixture.records.at(-1)!.error).toBe('restarting n1 was not done within 30 s');
    expect(fixture.host.cuts()).toEqual([]);
    expect(fixture.clock.now()).toBeLessThan(200_000);
  });

  test('renumbering the nemesis entries does not change which random faults are generated', async () => {
    const effectsFrom = async (firstLane: number) => {
      const fixture = new NemesisFixture(30_000);
      const entries = [halvesPartition(clockTiming(2000, 500))];
      const faults = await fixture.clock.run(runNemesis({ ...fixture.context, seed: 1, entries, firstLane }));
      return faults.map(({ effect }) => effect);
    };
    expect(await effectsFrom(5)).toEqual(await effectsFrom(4));
  });

  test('a history write error ends the run, and all faults are healed', async () => {
    const fixture = new NemesisFixture(30_000);
    const full = (entry: NemesisRecord): void => {
      if (entry.f === 'pause.stop') throw new Error('disk full');
    };
    const run = runNemesis({
      ...fixture.context,
      record: full,
      seed: 1,
      entries: [
        pauseNodeEntry('n1', clockTiming(9999, 500, 1000)),
        halvesPartition(clockTiming(9999, 20_000, 1000)),
      ],
    });
    await expect(fixture.clock.run(run)).rejects.toThrow('disk full');
    expect(fixture.host.activeFaults()).toEqual([]);
    expect(fixture.clock.now()).toBeLessThan(2000);
  });
});

test('the same seed gives the same faults, and another seed different ones', async () => {
  const all = [
    halvesPartition({ kind: 'clock', every: { min: 100, max: 900 }, for: fixedSpan(50), after: undefined }),
    { fault: 'crash', target: 'minority', timing: clockTiming(1000, 100) } as const,
  ];
  const run = async (seed: number): Promise<string[]> => {
    const fixture = new NemesisFixture();
    await fixture.run(all, seed);
    return fixture.transcript();
  };
  expect(await run(7)).toEqual(await run(7));
  expect(await run(7)).not.toEqual(await run(8));
});

test('changing one nemesis entry leaves the faults of the others unchanged', async () => {
  const laneZero = async (other: NemesisEntry): Promise<unknown> => {
    const happened = await new NemesisFixture().run([
      halvesPartition({
        kind: 'clock',
        every: { min: 500, max: 900 },
        for: fixedSpan(100),
        after: undefined,
      }),
      other,
    ]);
    return happened.filter(({ lane }) => lane === 0).map(({ effect }) => effect);
  };
  const delays: NemesisEntry = {
    fault: 'delay',
    links: 'all',
    delay: 1,
    jitter: 0,
    timing: clockTiming(700, 300),
  };
  expect(await laneZero(delays)).toEqual(
    await laneZero(partitionEntry(clockTiming(333, 100), { shape: 'bridge' })),
  );
});

test.each([
  ['not json', '{', /^no JSON: /],
  ['no list', '{}', /expected array/],
  ['an unknown fault', '[{"lane":0,"at":1,"until":2,"effect":{"fault":"meteor"}}]', /^at 0\.effect/],
  [
    'no nodes',
    '[{"lane":0,"at":1,"until":2,"effect":{"fault":"crash","about":"","nodes":[]}}]',
    /^at 0\.effect\.nodes/,
  ],
])('an invalid fault schedule (%s) is reported with its location', (_, text, problem) => {
  expect(parseSchedule(text)).toEqual({ problem: expect.stringMatching(problem) as string });
});

test('a replayed fault on a node that this run lacks is recorded as failed', async () => {
  const fixture = new NemesisFixture(1000);
  const effect = { fault: 'crash', about: 'n9', nodes: ['n9'] } as const;
  await fixture.replay([{ lane: 3, at: 10, until: 20, effect }]);
  expect(fixture.records.filter(({ type }) => type === 'info')).toMatchObject([
    { process: 'nemesis-3', f: 'crash.start' },
  ]);
});

test('a delay with a fractional jitter is described without a rounding error', async () => {
  const fixture = new NemesisFixture(3000);
  await fixture.run([
    { fault: 'delay', links: 'clients', delay: 15, jitter: 9.38, timing: { kind: 'always' } },
  ]);
  expect(fixture.recordsOf('ok', 'delay.start')[0]).toMatchObject({
    value: { about: 'links of clients +15–24.38 ms' },
  });
});
