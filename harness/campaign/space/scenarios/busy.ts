/** The fault scenarios that need hundreds of client operations in each seed, which only simulated programs can afford. */
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { ANY_REQUEST } from '../../../../nemesis/moments/sends.ts';
import { pick } from '../../../plan/faults/draw.ts';
import { canReset, RESET, seesSends, sendsNamed } from './moments.ts';
import { allowed, between, entry, kills, takeAway, type Draft, type Scene } from './scene.ts';

/** The operations of a seed, and their highest rate per second. */
const LOAD = { operations: 600, rate: 200 } as const;
const RESTART_COUNT = 5;

const canLoseMessages = (scene: Scene): boolean => scene.nodes > 1 && seesSends(scene) && canReset(scene);

/** Only simulated programs qualify. The load would make a seed of real processes cost as much as several others. */
export const canFlap = (scene: Scene): boolean =>
  scene.space.program !== undefined &&
  scene.space.dense?.isOwnCode === true &&
  (canLoseMessages(scene) || kills(scene).length > 0);

const highRate = ({ time }: Scene): number => Math.min(LOAD.rate, (1000 * LOAD.operations) / time);

/**
 * Many brief faults on few keys. The wrong state after a lost message or a restart often lasts for only a few operations, because the
 * next message or the end of the recovery repairs it. It then takes dozens of faults until a client sees one.
 */
export function flapping(scene: Scene): Draft {
  const rate = highRate(scene);
  return {
    nemesis: [
      ...(canLoseMessages(scene) ? [lostMessages(1000 / rate, scene)] : []),
      ...(kills(scene).length > 0 ? [restarts(scene)] : []),
    ],
    rate,
    keys: 2 + scene.random.int(3),
    // A drawn mix often has nearly no reads or nearly no writes, and this needs both.
    keepsMix: true,
  };
}

/**
 * Kills nodes between the steps of procedures such as a compaction, which only many writes set off. A crash is preferred, because a
 * power loss could undo the very step that came too early.
 */
export function betweenFileSteps(scene: Scene): Draft {
  const { time, random } = scene;
  const [fault] = [...allowed(scene, 'crash'), ...allowed(scene, 'power-loss')];
  if (fault === undefined || !canFlap(scene)) return {};

  const timing = { for: time / 100, every: time / 4 };
  const interruptions = ['create', 'rename', 'remove'].map((before) =>
    entry({ ...takeAway(fault, 'trigger', scene), on: { before, nth: 1 + random.int(2) }, ...timing }),
  );
  // A node may make no such call, so one fault goes by the clock.
  const byClock = entry({ ...takeAway(fault, 'one', scene), ...timing, after: scene.window * 0.9 });
  return { nemesis: [...interruptions, byClock], rate: highRate(scene), keys: 10, keepsMix: true };
}

/** Loses one message in every few. `gap` is the mean time between two operations. */
function lostMessages(gap: number, scene: Scene): NemesisEntry {
  const { random } = scene;
  const side = pick(['request', 'request', 'replyTo'] as const, random);
  const on = { before: 'send', ...sendsNamed(side, ANY_REQUEST, scene), nth: 2 + random.int(4) };
  const length = gap * between(0.2, 2, scene);
  return entry({ ...RESET, on, for: length, every: [length + gap, length + 4 * gap] });
}

/** Restarts come last, because clients avoid a node for seconds once they have found it down. */
function restarts(scene: Scene): NemesisEntry {
  const { window, random } = scene;
  const every = window / 3 / RESTART_COUNT;
  return entry({
    ...takeAway(pick(kills(scene), random), 'one', scene),
    after: (2 * window) / 3,
    for: 0,
    every,
  });
}
