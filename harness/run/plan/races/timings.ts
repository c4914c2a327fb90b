/** Chooses when the racers start. Equal requests collide if they start together, and a late window needs them to end together. */
import { ROUNDS } from '../../../../checkers/races/depth.ts';
import { orderOf, type Scenario, type Timing, type Trial } from '../../../../checkers/races/trials.ts';
import type { Random } from '../../../../nemesis/random.ts';

const KINDS = ['together', 'ending together', 'sweep'] as const;
/** Racers that should end together are moved by up to this share of the shorter one, since durations vary. */
const ENDING_JITTER = 0.25;
const PLACE_BITS = Math.log2(ROUNDS.usual);
const SPARSE_OCCURRENCES = 6;

const fraction = (random: Random): number => random.int(1000) / 1000;

/** Returns the median duration of each racer when it comes first, in ms. */
export function durationsOf({ racers }: Scenario, references: readonly Trial[]): readonly number[] {
  return racers.map((step, racer) => {
    const durations = references
      .flatMap((trial) => (orderOf(trial)?.[0] === racer ? (trial.exchanges[step] ?? []) : []))
      .map(({ invocation, completion }) => (completion.time - invocation.time) / 1e6)
      .sort((a, b) => a - b);
    return durations[(durations.length - 1) >> 1] ?? 0;
  });
}

/** Returns a number between 0 and 1. Those of the first 2, 4 and 8 rounds lie in different equal parts of that range. */
export function placeInRound(round: number, random: Random): number {
  const part = parseInt(
    [...((round - 1) % ROUNDS.usual).toString(2).padStart(PLACE_BITS, '0')].reverse().join(''),
    2,
  );
  return (part + fraction(random)) / ROUNDS.usual;
}

/** Returns one timing of each kind, and another kind last in each round. The sweep covers the offsets at which the racers overlap. */
export function raceTimings(
  round: number,
  [a = 0, b = 0]: readonly number[],
  random: Random,
): readonly Timing[] {
  // The first round tries the middle of the range.
  const place = (placeInRound(round, random) + 0.5) % 1;
  const offsets = {
    together: 0,
    'ending together': a - b + (2 * place - 1) * ENDING_JITTER * Math.min(a, b),
    sweep: -b + place * (a + b),
  };
  return KINDS.map((_, nth) => {
    const kind = KINDS[(nth + round) % KINDS.length]!;
    return { kind, offset: Number(offsets[kind].toFixed(3)) };
  });
}

/** Returns `count` times within a request of this duration. */
export function timesWithin(duration: number, count: number, random: Random): readonly number[] {
  return Array.from({ length: count }, (_, nth) => (duration * (nth + fraction(random))) / count);
}

/**
 * Returns which occurrences of a moment to try: `dense` consecutive ones from `first`, and then a few at growing distances, so that
 * a long request is covered too.
 */
export function occurrences(dense: number, random: Random, first = 1): readonly number[] {
  const chosen = Array.from({ length: dense }, (_, at) => first + at);
  while (chosen.length < dense + SPARSE_OCCURRENCES)
    chosen.push(chosen.at(-1)! + 1 + random.int(chosen.at(-1)! >> 1));
  return chosen;
}
