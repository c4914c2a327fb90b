/** The scenarios that take no node away, but change the conditions under which other faults do. */
import { chance, clamp, pick, roundToThreeDigits } from '../../../plan/faults/draw.ts';
import { allowed, between, entry, once, oneFault, takeAway, type Draft, type Scene } from './scene.ts';

const CONSTANT = { links: 'nodes', always: true };
export const RECONNECTING_FAULTS = ['move', 'crash', 'shutdown', 'partition'] as const;
const CALM_PERIODS = { every: 10_000, most: 4 } as const;

export function jitter(scene: Scene): Draft {
  // An operation needs several messages in a row within its timeout, and an election within the pace.
  const most = Math.min(160, scene.pace / 7, scene.opTimeout / 6);
  return oneFault({
    fault: 'delay',
    delay: most * between(0.01, 0.125, scene),
    jitter: most * between(0.06, 1, scene),
    ...CONSTANT,
  });
}

export function lossyLinks(scene: Scene): Draft {
  const upTo = (percent: number): string => `${roundToThreeDigits(percent * between(0.1, 1, scene))}%`;
  const late = scene.space.dense?.hasDatagrams === true && chance(60, scene.random) && { late: upTo(5) };
  return oneFault({
    fault: 'packet',
    loss: upTo(10),
    duplicate: upTo(15),
    reorder: upTo(30),
    ...late,
    ...CONSTANT,
  });
}

const leaderOrAny = ({ space, random }: Scene): string =>
  space.hasRoles && chance(40, random) ? 'leader' : 'one';

export function action(scene: Scene): Draft {
  const run = pick(scene.space.dense!.actions, scene.random);
  return oneFault({
    fault: 'do',
    run,
    target: leaderOrAny(scene),
    every: scene.window * between(0.15, 0.6, scene),
  });
}

export function rejoin(scene: Scene): Draft {
  const share = (min: number, max: number): number => scene.window * between(min, max, scene);
  return oneFault({
    fault: 'rejoin',
    target: leaderOrAny(scene),
    after: share(0.05, 0.4),
    for: share(0.01, 0.2),
    every: share(0.3, 1),
  });
}

/** Most programs look a name up only to connect, so the resolver fails just while a node returns. */
export function returnWithoutNames(scene: Scene): Draft {
  const { window, pace, random } = scene;
  const after = window * between(0.1, 0.5, scene);
  const away = pace * between(0.1, 1, scene);
  const absence = takeAway(pick(allowed(scene, ...RECONNECTING_FAULTS), random), 'one', scene);
  return {
    nemesis: [
      entry({
        fault: 'dns',
        target: pick(['all', 'majority'], random),
        ...once(scene, after, away + pace * between(0.5, 2, scene)),
      }),
      entry({ ...absence, ...once(scene, after, away) }),
    ],
  };
}

/** Bursts fill logs up to their snapshot thresholds at less cost than a high rate. */
export function bursts(scene: Scene): Draft {
  const share = (min: number, max: number): number =>
    roundToThreeDigits(scene.time * between(min, max, scene));
  return {
    burst: {
      rate: Math.round(between(200, 800, scene)),
      after: share(0.05, 0.6),
      every: share(0.35, 1),
      for: share(0.03, 0.1),
    },
  };
}

/** Each period has the middle of an equal part of the faults' time. */
export function calmPeriods({ time, window, random }: Scene): Draft {
  const length = clamp(Math.floor(time / CALM_PERIODS.every), 1, CALM_PERIODS.most);
  return {
    calmShares: Array.from({ length }, (_, nth) =>
      roundToThreeDigits((window / time / length) * (nth + (30 + random.int(30)) / 100)),
    ),
  };
}

/** Widens the time between a write and its sync, in which a kill can lose it. */
export function slowDisks(scene: Scene): Draft {
  return oneFault({
    fault: 'disk',
    trouble: 'slow',
    target: 'all',
    delay: scene.pace * between(0.005, 0.05, scene),
    always: true,
  });
}

/** Many patient clients, so that operations are in flight at each fault, are retried, and still get their results. */
export const crowd = ({ pace, opTimeout }: Scene): Draft => ({
  clients: 20,
  opTimeout: Math.max(opTimeout, 6 * pace),
});
