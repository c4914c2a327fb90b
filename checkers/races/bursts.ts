/**
 * Decides whether the finding of a burst may be the race of its write with a duplicate, which a file of known findings may list.
 *
 * That the duplicate has passed proves little, because a burst hits a rare race more often than a pair does. So a burst has a defect
 * of its own only if it shows something that a race of two copies cannot explain.
 */
import { labelsOf } from './copies.ts';
import { differencesOf } from './differences.ts';
import type { ScenarioResult } from './scenario.ts';
import { allExchangesOf, labelOf, statusOf, type Scenario, type Trial } from './trials.ts';
import type { View } from './views.ts';

export interface Duplicate {
  readonly trials: readonly Trial[];
  /** Undefined if this run has not found its race. */
  readonly violation: ScenarioResult | undefined;
}

export function hasOwnDefect(burst: ScenarioResult, { trials, violation }: Duplicate): boolean {
  if (burst.isDamaged || hasNewError(burst, trials)) return true;
  if (violation === undefined) return exceedsLimit(burst);

  // If two copies already miscount, then a limit that rests on that count fails too, and so does all that the limit protects.
  const counts = countsOf(violation);
  if (counts === undefined) return false;
  const miscounts = (result: ScenarioResult): boolean => wrongPlacesOf(result).some((one) => counts.has(one));
  if (miscounts(violation) || mayMiscountUnseen(violation)) return false;

  return exceedsLimit(burst) || miscounts(burst);
}

function hasNewError({ judged }: ScenarioResult, duplicates: readonly Trial[]): boolean {
  const usual = new Set(duplicates.flatMap(allExchangesOf).map(statusOf));
  return judged
    .flatMap(({ trial }) => trial.copies.map(statusOf))
    .some((status) => (status === 'no reply' || Number(status) >= 500) && !usual.has(status));
}

/** Returns whether more copies were accepted than in turn, beyond a limit that two copies cannot exceed. */
function exceedsLimit({ references, differing, outcomes }: ScenarioResult): boolean {
  const [accepted] = labelsOf(references[0]!, outcomes!.answers);
  const acceptedIn = (trial: Trial): number =>
    labelsOf(trial, outcomes!.answers).filter((one) => one === accepted).length;
  const limit = Math.max(...references.map(acceptedIn));
  return limit >= 2 && differing.some(({ trial }) => acceptedIn(trial) > limit);
}

/** Returns the places of the reads that a second copy changes again, such as a total or a list. */
function countsOf({ outcomes }: ScenarioResult): ReadonlySet<string> | undefined {
  const { scenario, orders } = outcomes!;
  const twice = orders[0]!;
  const once = orders.find(({ racers }) => racers.length === 1);
  return once && new Set(placesOf(scenario, twice.view(once.repeats[0]!), twice.outcomes[0]!));
}

/** A count may also show only in the racers' replies, or as a number that was given out twice. */
const mayMiscountUnseen = ({ outcomes, differing }: ScenarioResult): boolean =>
  differing.some(
    ({ comparison: { actual, expected, differences, shortfalls } }) =>
      shortfalls.length > 0 ||
      outcomes!.scenario.racers.some(
        (step) => differences.includes(step) && actual[step]!.status === expected[step]!.status,
      ),
  );

const wrongPlacesOf = ({ outcomes, differing }: ScenarioResult): readonly string[] =>
  differing.flatMap(({ comparison }) => placesOf(outcomes!.scenario, comparison.actual, comparison.expected));

/** Returns where the reads after the race differ. A list and its items are one place. */
function placesOf({ steps, racers }: Scenario, one: View, other: View): readonly string[] {
  return steps.flatMap((step, at) =>
    step.isRead && at > racers.at(-1)!
      ? differencesOf(one[at]!, other[at]!).map(({ path }) => `${labelOf(step)} ${path.split('[]')[0]}`)
      : [],
  );
}
