/**
 * A service may choose values at random, such as a tip of the day in each reply. The references then show each choice, but not every
 * combination of rare ones. A value is a *free choice* if two repeats of an order differ in nothing else.
 */
import { differencesOf } from './differences.ts';
import type { Comparison, Outcomes } from './outcomes.ts';
import { isAlike, type View } from './views.ts';

/** Returns whether a trial differs from its nearest outcome only in free choices. */
export function differsByChoices({ orders }: Outcomes, comparison: Comparison): boolean {
  const { actual, expected, differences, shortfalls } = comparison;
  if (shortfalls.length > 0) return false;

  const choices = new Set(
    orders.flatMap(({ outcomes }) =>
      outcomes.flatMap((one) => outcomes.flatMap((other) => choiceOf(one, other))),
    ),
  );
  return differences.every((step) => {
    const values = differingValuesOf(actual, expected, step);
    return values.length > 0 && values.every((value) => choices.has(value));
  });
}

/** Returns the value of `one` if it is the only difference. */
function choiceOf(one: View, other: View): readonly string[] {
  const steps = [...one.keys()].filter((step) => !isAlike(one[step]!, other[step]!));
  const values = steps.length === 1 ? differingValuesOf(one, other, steps[0]!) : [];
  return values.length === 1 ? values : [];
}

const differingValuesOf = (one: View, other: View, step: number): readonly string[] =>
  differencesOf(one[step]!, other[step]!).map(({ path, key, actual }) => `${step} ${path} ${key ?? actual}`);
