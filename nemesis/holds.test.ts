import { expect, test } from 'vitest';
import { Holds, type ReleaseHold } from './holds.ts';
import type { Link } from './host.ts';
import { MemoryHost } from './testing/memory-host.ts';
import { VirtualClock } from './testing/virtual-clock.ts';

interface HoldsFixture {
  readonly clock: VirtualClock;
  readonly host: MemoryHost;
  readonly holds: Holds;
}

function createFixture(): HoldsFixture {
  const clock = new VirtualClock();
  const host = new MemoryHost(clock, 3);
  return { clock, host, holds: new Holds(host, clock) };
}

function withFixture(run: (fixture: HoldsFixture) => Promise<void>): () => Promise<void> {
  return () => {
    const fixture = createFixture();
    return fixture.clock.run(run(fixture));
  };
}

const link = (text: string): Link => {
  const [from, to] = text.split('→');
  return { from: from!, to: to! };
};
const links = (text: string): Link[] => text.split(' ').map(link);

test(
  'a link is healed when the last of the overlapping faults that cut it ends',
  withFixture(async ({ host, holds }) => {
    const first = await holds.cutLinks(links('n1→n2 n2→n1'), 'stall');
    const second = await holds.cutLinks(links('n1→n2 n1→n3'), 'stall');
    await first();
    expect(host.activeFaults()).toEqual(['n1→n2 stall', 'n1→n3 stall']);
    await second();
    expect(host.activeFaults()).toEqual([]);
    expect(host.log).toEqual([
      '1 cut n1→n2 n2→n1 stall',
      '2 cut n1→n3 stall',
      '3 heal n2→n1',
      '4 heal n1→n2 n1→n3',
    ]);
  }),
);

test(
  "a link that two overlapping faults cut has the first one's mode and then the second's, without healing in between",
  withFixture(async ({ host, holds }) => {
    const first = await holds.cutLinks(links('n1→n2'), 'stall');
    const second = await holds.cutLinks(links('n1→n2'), 'reset');
    expect(host.activeFaults()).toEqual(['n1→n2 stall']);
    await first();
    expect(host.activeFaults()).toEqual(['n1→n2 reset']);
    expect(host.log.filter((line) => line.includes('heal'))).toEqual([]);
    await second();
    expect(host.activeFaults()).toEqual([]);
  }),
);

test(
  'overlapping network delays add up, and are removed independently',
  withFixture(async ({ host, holds }) => {
    const first = await holds.shape(links('n1→n2 n1→n3'), { delay: 10, jitter: 0 });
    const second = await holds.shape(links('n1→n2'), { delay: 5, jitter: 3 });
    expect(host.activeFaults()).toEqual(['n1→n2 +15', 'n1→n3 +10']);
    await first();
    expect(host.activeFaults()).toEqual(['n1→n2 +5']);
    await second();
    expect(host.activeFaults()).toEqual([]);
  }),
);

test.each<{ name: string; steps: string; states: string }>([
  { name: 'pause twice', steps: '+P +p -P -p', states: 'paused paused paused up' },
  { name: 'crash twice', steps: '+C +c -C -c', states: 'down down down up' },
  { name: 'crash of a paused node, crash ends first', steps: '+P +C -C -P', states: 'paused down paused up' },
  { name: 'crash of a paused node, pause ends first', steps: '+P +C -P -C', states: 'paused down down up' },
  { name: 'pause of a crashed node, crash ends first', steps: '+C +P -C -P', states: 'down down paused up' },
  { name: 'pause of a crashed node, pause ends first', steps: '+C +P -P -C', states: 'down down down up' },
  { name: 'one after the other', steps: '+P -P +C -C', states: 'paused up down up' },
])(
  'a crash takes precedence over a pause, and a node is up only when all its faults have ended ($name: $states)',
  ({ steps, states }) =>
    withFixture(async ({ host, holds }) => {
      const releaseByLane = new Map<string, ReleaseHold>();
      const seen: string[] = [];
      for (const step of steps.split(' ')) {
        const lane = step[1]!;
        if (step[0] === '+')
          releaseByLane.set(
            lane,
            await holds.holdNodes(['n1'], lane.toLowerCase() === 'p' ? 'paused' : 'down'),
          );
        else await releaseByLane.get(lane)!();
        seen.push(host.state('n1'));
      }
      expect(seen.join(' ')).toBe(states);
      expect(host.activeFaults()).toEqual([]);
    })(),
);

test(
  'simultaneous faults do not interleave their calls to the host that runs the nodes',
  withFixture(async ({ host, holds }) => {
    const [pause, crash] = await Promise.all([
      holds.holdNodes(['n1', 'n2'], 'paused'),
      holds.holdNodes(['n1'], 'down'),
    ]);
    expect(host.activeFaults()).toEqual(['n1 down', 'n2 paused']);
    await Promise.all([
      pause(),
      crash(),
      holds.cutLinks(links('n1→n2'), 'stall').then((release) => release()),
    ]);
    expect(host.activeFaults()).toEqual([]);
  }),
);

test(
  'a fault that fails midway is undone, and leaves nothing active',
  withFixture(async ({ host, holds }) => {
    host.failingChanges.set('crash n2', 1);
    await expect(holds.holdNodes(['n1', 'n2'], 'down')).rejects.toThrow('crash refused');
    expect(host.activeFaults()).toEqual([]);
    expect(holds.requiredStateOf('n1')).toBe('up');
    host.failingChanges.set('cut', 1);
    await expect(holds.cutLinks(links('n1→n2'), 'stall')).rejects.toThrow('cut refused');
    expect(host.log.at(-1)).toContain('heal n1→n2');
    host.failingChanges.set('cut', 1).set('heal', 1);
    await expect(holds.cutLinks(links('n1→n2'), 'stall')).rejects.toThrow(
      'cut refused; undoing it failed too: heal refused',
    );
    expect(await holds.releaseAll()).toEqual([]);
    expect(host.activeFaults()).toEqual([]);
  }),
);

test(
  "a fault's change that could not be undone is remembered, and undone at the end of the run",
  withFixture(async ({ host, holds }) => {
    const crash = await holds.holdNodes(['n1'], 'down');
    const cut = await holds.cutLinks(links('n2→n3'), 'stall');
    await holds.shape(links('n2→n3'), { delay: 1, jitter: 0 });
    host.failingChanges.set('restart', 1).set('heal', 1);
    await expect(crash()).rejects.toThrow('restart refused');
    await expect(cut()).rejects.toThrow('heal refused');
    expect(host.activeFaults()).not.toEqual([]);
    expect(await holds.releaseAll()).toEqual([]);
    expect(host.activeFaults()).toEqual([]);
  }),
);

test(
  'healing at the end of a run retries on failure, and then reports the faults that remain',
  withFixture(async ({ host, holds }) => {
    await holds.holdNodes(['n1'], 'paused');
    await holds.cutLinks(links('n2→n3'), 'stall');
    host.failingChanges.set('resume n1', 2).set('heal', 100);
    expect(await holds.releaseAll()).toEqual(['heal refused']);
    expect(host.activeFaults()).toEqual(['n2→n3 stall']);
  }),
);

test(
  'faults neither crash nor restart a node that exited unexpectedly',
  withFixture(async ({ host, holds }) => {
    host.halt('n1');
    await expect(holds.holdNodes(['n1', 'n2'], 'down')).rejects.toThrow(
      'n1 has exited unexpectedly (halted)',
    );
    const release = await holds.holdNodes(['n2'], 'paused');
    host.halt('n2');
    await release();
    expect(await holds.releaseAll()).toEqual([]);
    expect(host.activeFaults()).toEqual(['n1 halted', 'n2 halted']);
  }),
);

test(
  'a node can be killed by a fault trigger during its restart, even while it is paused',
  withFixture(async ({ host, holds }) => {
    await holds.holdNodes(['n1'], 'paused');
    const first = await holds.holdNodes(['n1'], 'down');
    const restart = host.restart.bind(host);
    let second: Promise<ReleaseHold> | undefined;
    host.restart = async (node) => {
      await restart(node);
      if (second !== undefined) return;
      holds.atMoment.add(node);
      await new Promise((killed) => {
        second = holds.holdNodes([node], 'down', () => host.crash(node).then(killed));
      });
    };

    await first();
    const release = await second!;
    expect(host.state('n1')).toBe('down');
    await release();
    expect(host.state('n1')).toBe('paused');
  }),
);
