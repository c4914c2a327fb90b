/** Random helpers for variations. Each use has its own stream, so an extra random number does not affect the others. */
import type { Random } from '../../../nemesis/random.ts';
import type { OptionValue } from '../../../systems/contract.ts';

/** A list that is sampled uniformly, or a range that is sampled log-uniformly. */
export type Choice<T> = readonly T[] | { readonly min: T; readonly max: T };

const RANDOM_RESOLUTION = 2 ** 30;

export function pick<T>(items: readonly T[], random: Random): T {
  return items[random.int(items.length)]!;
}

/** Picks an item with a probability in proportion to its weight. */
export function pickWeighted<T>(items: readonly T[], weightOf: (item: T) => number, random: Random): T {
  const weights = items.map(weightOf);
  let left =
    (weights.reduce((sum, weight) => sum + weight, 0) * random.int(RANDOM_RESOLUTION)) / RANDOM_RESOLUTION;
  return items.find((_, index) => (left -= weights[index]!) < 0) ?? items[0]!;
}

/** Returns true with a probability of `percent`. */
export function chance(percent: number, random: Random): boolean {
  return random.int(100) < percent;
}

/**
 * Returns a log-uniform number (1 to 10 is as likely as 10 to 100), since ratios are what matters for rates, sizes and
 * times. If `min` is 0, returns 0 one time in eight and otherwise a number from `max / 1000` to `max`.
 */
export function logUniform(min: number, max: number, random: Random): number {
  if (min >= max) return min;
  if (min === 0 && random.int(8) === 0) return 0;
  const positiveMin = min > 0 ? min : max / 1000;
  return positiveMin * (max / positiveMin) ** (random.int(RANDOM_RESOLUTION) / (RANDOM_RESOLUTION - 1));
}

/** Returns a log-uniform integer from `min` to `max`, inclusive. */
export function logUniformInteger(min: number, max: number, random: Random): number {
  return clamp(Math.round(logUniform(min, max, random)), min, max);
}

/** Picks an item from a list, or a log-uniform number from a range, rounded with `round`. */
export function drawChoice<T extends OptionValue>(
  choice: Choice<T>,
  random: Random,
  round: (value: number) => number,
): T | number {
  if (!isRange(choice)) return pick(choice, random);
  const min = Number(choice.min);
  const max = Number(choice.max);
  return clamp(round(logUniform(min, max, random)), min, max);
}

export function isRange<T>(choice: Choice<T>): choice is { readonly min: T; readonly max: T } {
  return 'min' in choice;
}

/** Rounds to three significant digits, which is precise enough for a rate or time and easy to read. */
export function roundToThreeDigits(value: number): number {
  return Number(value.toPrecision(3));
}

export function clamp(value: number, min: number, max: number): number {
  return Math.min(max, Math.max(min, value));
}
