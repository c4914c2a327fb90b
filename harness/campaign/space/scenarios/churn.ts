/** The scenarios that keep deposing the leader. Other seeds have only about three leaders, too few for logs to diverge twice. */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { pick } from '../../../plan/faults/draw.ts';
import { allowed, between, entry, kills, takeAway, type Draft, type Fields, type Scene } from './scene.ts';

/** A seed should have time for this many elections. */
export const CHURN_ELECTIONS = 30;

/** If no node can take over from the leader, it is the others that hold leases and get replaced. */
const targetOf = ({ space }: Scene): string => (space.hasFixedLeader === true ? 'one' : 'leader');

function isolation(scene: Scene, every: number, length: number): Fields {
  return {
    ...takeAway('partition', targetOf(scene), scene),
    after: 1.5 * scene.election,
    every,
    for: length,
  };
}

/** Adds a delay, which leaves entries uncommitted when a leader is cut off, and cuts of single links, which let logs differ. */
function churning(scene: Scene, ...faults: readonly Fields[]): Draft {
  const { space, nodes, election, random } = scene;
  const delay = election * between(0.01, 0.04, scene);
  const link = (): NemesisEntry => {
    const length = election * between(1, 5, scene);
    const timing = {
      after: election * between(1, 4, scene),
      for: [length / 3, length],
      every: [1.2 * length, 2 * length],
    };
    return entry({ fault: 'partition', shape: 'link', mode: pick(space.modes, random), ...timing });
  };
  return {
    nemesis: [
      ...faults.map(entry),
      ...allowed(scene, 'delay').map((fault) =>
        entry({ fault, links: 'nodes', delay, jitter: delay, always: true }),
      ),
      ...Array.from({ length: random.int(Math.min(5, nodes)) }, link),
    ],
    // Clients wait at a deposed leader, so there must be others left for the new one.
    clients: 8,
    ...(space.program && { rate: (1000 * between(8, 20, scene)) / Math.max(500, election) }),
  };
}

export function churn(scene: Scene): Draft {
  // A cut should outlast an election, whose length is less certain for a program.
  const length = scene.election * between(1, scene.space.program ? 3 : 2, scene);
  const direction = pick(['both', 'both', 'both', 'both', 'in', 'out'], scene.random);
  return churning(scene, { ...isolation(scene, length * between(1.05, 1.5, scene), length), direction });
}

/** The leader sleeps through an election and wakes up still cut off, so that only its clients reach it. */
export function churnWithPauses(scene: Scene): Draft {
  const { election, nodes, random } = scene;
  const unit = election * between(0.9, 2, scene);
  const target = targetOf(scene) === 'leader' ? 'leader' : `n${1 + random.int(nodes)}`;
  const timing = { after: 1.5 * election, every: 3 * unit };
  return churning(
    scene,
    { ...takeAway('partition', target, scene), ...timing, for: 2.5 * unit },
    { fault: 'pause', target, ...timing, for: [1.5 * unit, 2.1 * unit] },
  );
}

/** Nodes restart at once during the elections, with syncs slow enough to be interrupted. */
export function churnWithRestarts(scene: Scene): Draft {
  const { election, random } = scene;
  const every = election * between(1, 3, scene);
  const slowDisk = { trouble: 'slow', target: 'all', delay: election * between(0.01, 0.03, scene) };
  return churning(
    scene,
    isolation(scene, 2.4 * election, 1.7 * election),
    {
      fault: kills(scene).at(-1),
      target: pick(['one', 'one', 'followers'], random),
      every: [every, 2 * every],
      for: 0,
    },
    ...allowed(scene, 'disk').map((fault) => ({ fault, ...slowDisk, always: true })),
  );
}

/** Cuts off the node that has just acknowledged a write, before its followers hear of the commit. */
export function churnAtReplies(scene: Scene): Draft {
  const { election, random } = scene;
  return churning(scene, {
    ...takeAway('partition', 'trigger', scene),
    on: { after: 'reply', nth: 1 + random.int(4) },
    for: [election, election * between(1.5, 3, scene)],
    every: election / 20,
  });
}
