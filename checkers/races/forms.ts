/**
 * A scenario has a *whole form*, and may have a *short form* without its optional steps. Each is judged as a scenario of its own.
 * A whole trial counts for both.
 */
import type { Scenario, Trial } from './trials.ts';

export class Form {
  readonly isShort: boolean;
  readonly scenario: Scenario;
  /** For each of its steps, the index in the whole scenario. */
  readonly positions: readonly number[];

  constructor(whole: Scenario, isShort: boolean) {
    const positions = [...whole.steps.keys()].filter((at) => !(isShort && whole.steps[at]!.isOptional));
    const steps = positions.map((at) => {
      const step = whole.steps[at]!;
      return step.baseline === undefined ? step : { ...step, baseline: positions.indexOf(step.baseline) };
    });
    this.isShort = isShort;
    this.positions = positions;
    this.scenario = { ...whole, steps, racers: whole.racers.map((at) => positions.indexOf(at)) };
  }

  /** Returns a copy of the trial that has only the steps of this form. */
  cut(trial: Trial): Trial {
    return { ...trial, exchanges: this.positions.map((at) => trial.exchanges[at]) };
  }

  trialsOf(all: readonly Trial[]): readonly Trial[] {
    if (this.isShort) return all.map((trial) => this.cut(trial));

    // A trial that is being confirmed in the short form is not judged here too, because that would double the chance of a false alarm.
    return all.filter(({ isShort, name }) => !isShort && !this.scenario.narrowedFor?.includes(name));
  }
}

/** Returns the short form first. */
export function formsOf(scenario: Scenario): readonly Form[] {
  const whole = new Form(scenario, false);
  return scenario.steps.some(({ isOptional }) => isOptional) ? [new Form(scenario, true), whole] : [whole];
}
