/**
 * A service may choose values at random, such as a tip of the day in each reply. The references then show each choice, but not every
 * combination of rare ones. A value is a *free choice* of a request if two repeats of an order differ in nothing else.
 */
import { addTo } from './collections.ts';
import { differencesOf } from './differences.ts';
import { GENERATED } from './masks.ts';
import type { Comparison, Outcomes } from './outcomes.ts';
import { labelOf } from './trials.ts';
import { isAlike, type View } from './views.ts';

/** Returns whether a trial differs from its nearest outcome only in free choices. */
export function differsByChoices({ scenario, orders }: Outcomes, comparison: Comparison): boolean {
  const placeOf = (step: number, path: string): string => `${labelOf(scenario.steps[step]!)} ${path}`;
  const choices = new Map<string, string[]>();
  const note = (one: View, other: View): void => {
    const [step, ...otherSteps] = [...one.keys()].filter((at) => !isAlike(one[at]!, other[at]!));
    if (step === undefined || otherSteps.length > 0) return;

    const [only, ...others] = differencesOf(one[step]!, other[step]!);
    if (only && others.length === 0) addTo(choices, placeOf(step, only.path), only.key ?? only.actual);
  };
  for (const { outcomes } of orders)
    for (const one of outcomes) for (const other of outcomes) note(one, other);

  const { actual, expected, differences, shortfalls } = comparison;
  const hasOnlyChoices = (step: number): boolean => {
    const some = differencesOf(actual[step]!, expected[step]!);
    return (
      some.length > 0 &&
      some.every(({ path, key, actual: value }) =>
        choices.get(placeOf(step, path))?.some((choice) => [key ?? value, GENERATED].includes(choice)),
      )
    );
  };
  // Two random fields may have had equal values in every reference by chance, so they may differ now. A value that occurs twice
  // in one field is not excused, because it may be a seat that was sold twice.
  const isChance = ({ fields }: Comparison['shortfalls'][number]): boolean =>
    fields !== undefined &&
    fields[0] !== fields[1] &&
    fields.every(({ step, path }) => choices.has(placeOf(step, path)));
  return differences.every(hasOnlyChoices) && shortfalls.every(isChance);
}
