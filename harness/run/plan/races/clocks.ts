/** Finds the numbers that count time up or down in seconds or ms, such as `expires_in`. Their shape does not show that they are times. */
import { rootOf, visit } from '../../../../checkers/races/fields.ts';
import { contentOf, type Scenario, type Step, type Trial } from '../../../../checkers/races/trials.ts';
import { instantOf, isDurationName } from '../../../../checkers/races/values.ts';
import type { TrialRunner } from './trial-runner.ts';

/** How many ms one unit of a number may stand for. A negative rate counts down. */
const RATES = [1000, -1000, 1, -1];
/** The allowed error in ms, because the service reads its clock at an unknown moment during a request. */
const JITTER_MS = 250;
/**
 * How long to wait, in ms, before reading again a number that seems to be a clock. The wait must be long enough to tell a clock,
 * which keeps changing, from a number that a background job changes once.
 */
const PROBE_PAUSE_MS = 4500;

/** Finds the numbers that count time, and records their paths in the runner's scenario. `passes` must have had different pauses. */
export async function learnClocks(runner: TrialRunner, passes: readonly Trial[]): Promise<void> {
  const { scenario } = runner;
  const places = [...scenario.steps.keys()];
  if (places.every((at) => clocksAt(scenario, at, passes).clocks.length === 0)) return;

  const probed = [...passes, await runner.run({ kind: 'warm-up' }, { pause: PROBE_PAUSE_MS })];
  for (const at of places) {
    const found = clocksAt(scenario, at, probed);
    if (found.clocks.length > 0) runner.amendStep(at, found);
  }
}

/** Returns the paths whose numbers follow the time since some earlier write, or since a fixed moment. */
function clocksAt(
  scenario: Scenario,
  at: number,
  passes: readonly Trial[],
): Required<Pick<Step, 'clocks' | 'countdowns'>> {
  const datesAt = (step: number): readonly number[] =>
    passes.map(({ exchanges }) => exchanges[step]?.reply?.date ?? NaN);
  const writes = scenario.steps.slice(0, at).flatMap(({ isRead }, step) => (isRead ? [] : [datesAt(step)]));
  const ages = [[], ...writes].map((since) => datesAt(at).map((date, pass) => date - (since[pass] ?? 0)));

  const numbers = passes.map((pass) => numbersAt(scenario, at, pass));
  const found = [...numbers[0]!.keys()].flatMap((path) =>
    RATES.flatMap((rate) => {
      const times = numbers.map((some) => rate * (some.get(path) ?? NaN));
      const tolerance = Math.abs(rate) + JITTER_MS;
      const follows = (age: readonly number[]): boolean =>
        spreadOf(times.map((time, pass) => time - age[pass]!)) < tolerance;
      const start = spreadOf(times) > JITTER_MS ? ages.findIndex(follows) : -1;
      return start < 0 ? [] : [{ path, rate, isCountdown: rate < 0 && start > 0 }];
    }).slice(0, 1),
  );
  return {
    clocks: found.map(({ path }) => path),
    countdowns: Object.fromEntries(
      found.flatMap(({ path, rate, isCountdown }) => (isCountdown ? [[path, -rate]] : [])),
    ),
  };
}

/** Returns the last number at each path of a body. The masks already know a Unix time, and a duration by its name. */
function numbersAt(scenario: Scenario, at: number, { exchanges }: Trial): ReadonlyMap<string, number> {
  const numbers = new Map<string, number>();
  visit(contentOf(scenario.steps[at]!, exchanges[at]) ?? null, rootOf(scenario, at), (field, value) => {
    if (typeof value === 'number' && field.isInBody && !instantOf(value) && !isDurationName(field.name))
      numbers.set(field.path, value);
  });
  return numbers;
}

const spreadOf = (values: readonly number[]): number => Math.max(...values) - Math.min(...values);
