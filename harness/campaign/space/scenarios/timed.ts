/**
 * The scenarios whose faults start at drawn times. `scene.ts` defines the terms.
 *
 * The odds and ranges here are not derived from a model. Each gives a variant a fair share of the seeds, and leaves enough calm time
 * for operations to succeed, without which a run is unknown. `pick` is uniform, so a value that is listed three times is three times as likely.
 * Before you change one, measure it with `npm run bench -- search`.
 */
import { SETTLE_MS } from '../../../../checkers/run/fault-excuses.ts';
import type { FaultName, NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { chance, pick } from '../../../plan/faults/draw.ts';
import { longestDelay } from '../../../plan/faults/drawing.ts';
import { faultDefinitions } from '../../../plan/faults/index.ts';
import { afterReply, atFileOperation, atMark, sendsNamed } from './moments.ts';
import {
  allowed,
  anyFault,
  between,
  entry,
  isRestart,
  kills,
  LONG_SEED_RATE,
  once,
  oneFault,
  takeAway,
  type Draft,
  type Scenario,
  type Scene,
} from './scene.ts';

/** The mean time between the starts of a seed's faults, in paces. */
const INTERVALS = [2.5, 1.7, 1.2, 0.8, 0.8, 0.6];
/** Targets that leave no majority, so that nothing happens during the fault. */
const MAJORITY_TARGETS: readonly unknown[] = ['majority', 'all', 'followers', 'random'];

/** Draws each lane with a family of its own. A minority wait for a mark instead, because a mark may never come. */
function lanesOf(count: number, scene: Scene, draw: (fault: FaultName) => NemesisEntry): NemesisEntry[] {
  const { families, space, random } = scene;
  return Array.from({ length: count }, () => pick(families, random)).map((fault) =>
    space.triggers.length > 0 && chance(40, random)
      ? atMark(fault, pick(space.triggers, random), scene)
      : draw(fault),
  );
}

/** An instant restart loses unsynced data before the other nodes notice. A fault of the traffic must outlast a message. */
function lengthOf(fault: FaultName, length: number, scene: Scene): number {
  if (isRestart(fault) && chance(30, scene.random)) return 0;
  return faultDefinitions[fault].exploration.takesEffectAtOnce
    ? length
    : Math.max(length, 4 * longestDelay(scene));
}

export function periodic(scene: Scene): Draft {
  const { space, nodes, lanes, pace, window, time, random } = scene;
  const mean = lanes * pace * pick(INTERVALS, random);
  // Most seeds begin calmly, so that some operations succeed even if the system never recovers between faults.
  const start = pick([0, 1, 1, 1, 1], random) * Math.min(time / 12, 2 * pace);
  const lane = (fault: FaultName): NemesisEntry => {
    // Lanes with the same interval would always overlap in the same way.
    const interval = Math.min(window - start, mean * between(0.7, 1.5, scene));
    // A node is idle at nearly all times, so a kill at a drawn time rarely interrupts a change of its files.
    if (kills(scene).includes(fault) && space.families.includes('power-loss') && chance(60, random))
      return atFileOperation(fault, interval, scene);
    // Prefer a target that leaves a majority; if three draws have none, keep the first.
    const draws = [0, 1, 2].map(() => anyFault(fault, scene));
    const hitsLeader = fault === 'partition' && nodes > 1 && space.hasRoles && chance(30, random);
    // Short faults break connections and lose messages. Long ones outlast election timeouts, but leave a third of the interval for recovery.
    const longest = Math.min(
      0.65 * interval,
      lengthOf(fault, interval * pick([0.1, 0.65, 0.65, 0.65], random), scene),
    );
    return entry({
      ...(hitsLeader
        ? takeAway(fault, 'leader', scene)
        : (draws.find(({ target }) => !MAJORITY_TARGETS.includes(target)) ?? draws[0])),
      after: start + (interval * random.int(60)) / 100,
      every: [0.7 * interval, 1.3 * interval],
      for: [longest / 5, longest],
    });
  };
  return { nemesis: lanesOf(lanes, scene, lane) };
}

/** One to three faults in each lane, each short, medium or long. */
export function sparse(scene: Scene): Draft {
  const { window, random } = scene;
  const lane = (fault: FaultName): NemesisEntry => {
    if (faultDefinitions[fault].exploration.mayBeAlways === true && chance(25, random))
      return entry({ ...anyFault(fault, scene, { isAlwaysActive: true }), always: true });
    const length = lengthOf(
      fault,
      window * pick([0.02, 0.15, 0.4], random) * between(0.7, 1.3, scene),
      scene,
    );
    // Start after some data has been written, and early enough for the fault to end within the window.
    const after = (window * (5 + random.int(65))) / 100;
    // Recovery differs if no running node is left to copy data from.
    const starts = [
      { after },
      { after },
      { after },
      { after, target: 'all' },
      { ...afterReply(scene), target: 'trigger' },
    ];
    // A gap of the whole window means that the fault occurs once, as it does in most lanes.
    const every = length + window * pick([1, 1, 1, 0.45, 0.3], random);
    return entry({
      ...anyFault(fault, scene),
      ...(isRestart(fault) ? pick(starts, random) : { after }),
      for: length,
      every,
    });
  };
  return { nemesis: lanesOf(scene.lanes, scene, lane) };
}

/**
 * Cuts off one node for half of the run, and meanwhile restarts its peers. They lose what they kept for it in memory, so it
 * usually needs a full state transfer. The node itself mostly keeps running, with its clients and caches.
 */
export function catchUp(scene: Scene): Draft {
  const { nodes, lanes, window, random } = scene;
  const names = Array.from({ length: nodes }, (_, index) => `n${index + 1}`);
  const absent = pick(names, random);
  // The restarts fall in the middle of the window, while the node is still away.
  const restart = {
    fault: pick(kills(scene), random),
    ...once(scene, window * between(0.45, 0.55, scene), 0),
  };
  const away = once(scene, window * between(0.05, 0.1, scene), window * between(0.55, 0.65, scene));
  return {
    nemesis: [
      entry({ fault: 'partition', shape: 'one', target: absent, ...away }),
      ...(chance(30, random) ? ['all'] : names.filter((name) => name !== absent)).map((target) =>
        entry({ ...restart, target }),
      ),
      // More would rarely let the others make progress without the node.
      ...sparse({ ...scene, lanes: Math.min(1, lanes - 2) }).nemesis!,
    ],
  };
}

/** Takes one node away for long, so that it needs a snapshot while the other faults continue. */
export function absence(scene: Scene): Draft {
  const { families, window, random } = scene;
  const faults = families.filter((family) => family === 'partition' || isRestart(family));
  if (faults.length === 0) return {};
  const timing = once(scene, window * between(0.1, 0.2, scene), window * between(0.35, 0.6, scene));
  return oneFault({ ...takeAway(pick(faults, random), 'one', scene), ...timing });
}

/** Takes one node away for nearly a whole round. On the scale of the system, the others take over while it may still serve its clients. */
export function oneAway(scene: Scene): Draft {
  const { space, window, random } = scene;
  const fault = pick(allowed(scene, 'partition', 'partition', 'pause', 'crash', 'shutdown'), random);
  const target = space.hasRoles && chance(50, random) ? 'leader' : 'one';
  return oneFault({ ...takeAway(fault, target, scene), ...once(scene, 0.05 * window, 0.95 * window) });
}

/** Only takes the leader away, so that the failover can be measured. It uses the first of `families` that the plan allows. */
export const failover = (...families: FaultName[]): Scenario => ({
  name: 'failover',
  draw(scene) {
    const timing = once(scene, 0.15 * scene.time, 0.6 * scene.time);
    const faults = allowed(scene, ...families).slice(0, 1);
    return { nemesis: faults.map((fault) => entry({ ...takeAway(fault, 'leader', scene), ...timing })) };
  },
});

/** Kills all nodes at once, again and again, so that no peer can repair what one has lost. */
export function blackout(scene: Scene): Draft {
  const { pace, window, random } = scene;
  // Several paces let the cluster recover and accept writes that the next blackout can lose.
  const every = Math.min(window / 2, pace * between(3, 6, scene));
  const start = pick([afterReply(scene), { after: every / 2 }], random);
  return oneFault({
    ...takeAway(pick(kills(scene), random), 'all', scene),
    ...start,
    for: 0,
    every: [0.7 * every, every],
  });
}

/** Kills all nodes just after a reply. Slow disks keep what a node has written, but not awaited, from becoming durable in time. */
export function blackoutAtReplies(scene: Scene): Draft {
  const { pace, random } = scene;
  const on = { after: 'reply', nth: 1 + random.int(4) };
  const kill = { ...takeAway(pick(kills(scene), random), 'all', scene), on, for: 0, every: [pace / 2, pace] };
  const slow = {
    fault: 'disk',
    trouble: 'slow',
    target: 'all',
    delay: pace * between(0.03, 0.08, scene),
    always: true,
  };
  return { nemesis: [kill, ...(allowed(scene, 'disk').length > 0 ? [slow] : [])].map(entry) };
}

/** The lengths of a long outage, in ms. Libraries give up, expire leases and deliver again after such times. */
export const LONG_OUTAGES_MS = [15_000, 40_000, 120_000] as const;

/** One node is away for the time by which the seed is longer than usual. */
export function longOutage(
  scene: Scene,
  fault = pick(allowed(scene, 'crash', 'crash', 'partition', 'pause'), scene.random),
): Draft {
  const { time, fullTime = time, pace, random } = scene;
  if (scene.space.dense?.isOwnCode === true) return simulatedOutage(scene, fault);
  // The node that replies is the one that others depend on. The one that asks may hold a lock.
  const on = {
    before: 'send',
    ...sendsNamed(fault === 'pause' ? 'request' : 'replyTo', '*', scene),
    // Skip the first sends, which usually only set up a connection.
    nth: 5 + random.int(10),
  };
  // An outage begins at any time, so the reply only selects its node. Other scenarios interrupt requests.
  const delay = fault !== 'pause' && { after: pace * between(0.1, 1, scene) };
  const timing = { on, ...delay, for: time - fullTime, every: 2 * time };
  return { rate: LONG_SEED_RATE, nemesis: [entry({ ...takeAway(fault, 'trigger', scene), ...timing })] };
}

/** A backoff that grows by up to this factor ends within as many times the length of the outage. */
const BACKOFF_FACTOR = 3;
/** Operations per second. With fewer, a function may never succeed in the few seconds outside the outage, and the seed is unknown. */
const SIMULATED_OUTAGE_RATE = 20;

/** The outage of a system that is too costly for a long one. The usual `settle` covers its backoff. */
const BRIEF_OUTAGE_MS = SETTLE_MS / BACKOFF_FACTOR;
/** What a simulated seed with an outage may cost, in events. That is a few CPU seconds. */
const MAX_OUTAGE_COST = 400_000;
/** Encoding, copying and parsing this many bytes costs about as much as an event. */
const BYTES_PER_EVENT = 100;

/** Returns the length of a seed with the longest outage, up to `wanted` ms, that the cost of earlier seeds allows. */
export function timeWithOutage(fullTime: number, wanted: number, { space: { usualCost } }: Scene): number {
  const fits = (outage: number): boolean => {
    if (usualCost === undefined) return true;
    // Nodes may exchange all of their data, which grows with the operations.
    const growth = Math.max(1, (SIMULATED_OUTAGE_RATE * (fullTime + outage)) / 1000 / usualCost.ops);
    const length = fullTime + outage + SETTLE_MS + BACKOFF_FACTOR * outage;
    return length * (usualCost.events + (growth * usualCost.bytes) / BYTES_PER_EVENT) <= MAX_OUTAGE_COST;
  };
  return (
    fullTime + (LONG_OUTAGES_MS.findLast((outage) => outage <= wanted && fits(outage)) ?? BRIEF_OUTAGE_MS)
  );
}

/** A simulated seed is short, so its outage begins by the clock. The first node is usually the one that the others depend on. */
function simulatedOutage(scene: Scene, fault: FaultName): Draft {
  const { time, fullTime = time, random } = scene;
  const target = pick(['n1', 'n1', 'one'], random);
  const timing = once(scene, fullTime * between(0.1, 0.3, scene), time - fullTime);
  return {
    rate: SIMULATED_OUTAGE_RATE,
    nemesis: [entry({ ...takeAway(fault, target, scene), ...timing })],
    ...(time - fullTime > 2 * BRIEF_OUTAGE_MS && { extraSettle: BACKOFF_FACTOR * (time - fullTime) }),
  };
}

/** Adds a brief, late fault if all others wait for a moment. That may never come, and a seed without a fault is unknown. */
export function withCertainFault(nemesis: readonly NemesisEntry[], scene: Scene): readonly NemesisEntry[] {
  if (nemesis.length === 0 || nemesis.some(({ timing }) => timing.kind !== 'moment')) return nemesis;
  // A restart could repair a node that the other faults have left stuck.
  const [fault = nemesis[0]!.fault] = allowed(scene, 'pause');
  const timing = once(scene, 0.98 * scene.window, scene.pace / 10);
  return [...nemesis, entry({ ...takeAway(fault, 'one', scene), ...timing })];
}
