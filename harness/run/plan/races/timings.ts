/** Chooses when the racers start. Equal requests collide if they start together, and a late window needs them to end together. */
import { orderOf, type Scenario, type Timing, type Trial } from '../../../../checkers/races/trials.ts';
import type { Random } from '../../../../nemesis/random.ts';

const KINDS = ['together', 'ending together', 'sweep'] as const;
/** Racers that should end together are moved by up to this share of the shorter one, since durations vary. */
const ENDING_JITTER = 0.25;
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

/** Returns equal shares of the three kinds, in turn. The sweep covers the offsets at which the racers overlap. */
export function raceTimings(
  count: number,
  [a = 0, b = 0]: readonly number[],
  random: Random,
): readonly Timing[] {
  const rounds = Math.ceil(count / KINDS.length);
  return Array.from({ length: count }, (_, nth) => {
    const kind = KINDS[nth % KINDS.length]!;
    const place = (Math.floor(nth / KINDS.length) + fraction(random)) / rounds;
    const offsets = {
      together: 0,
      'ending together': a - b + (2 * place - 1) * ENDING_JITTER * Math.min(a, b),
      sweep: -b + place * (a + b),
    };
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
