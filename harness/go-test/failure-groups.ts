/** Groups the failures of a package's tests. */
import type { TestRun } from './engine.ts';
import { failureOf, messagePattern, type Failure } from './failure.ts';

/** The failures of one test with the same message and place. `message` is that of the lowest seed. */
export interface FailureGroup extends Failure {
  readonly test: string;
  /** The failing seeds, in ascending order. */
  readonly seeds: readonly number[];
}

export class FailureGroups {
  readonly #groups = new Map<string, FailureGroup & { seeds: number[] }>();

  /** The groups of failures, most frequent first. */
  get sorted(): readonly FailureGroup[] {
    return [...this.#groups.values()]
      .map((group) => ({ ...group, seeds: group.seeds.toSorted((a, b) => a - b) }))
      .sort(
        (a, b) =>
          b.seeds.length - a.seeds.length || a.test.localeCompare(b.test) || a.seeds[0]! - b.seeds[0]!,
      );
  }

  /** Returns the failure if the run is the first of its group. */
  add(run: TestRun): Failure | undefined {
    if (run.status === 'passed') return undefined;
    const failure = failureOf(run);
    const key = [run.test, failure.place, messagePattern(failure.message)].join('\n');
    const group = this.#groups.get(key);
    // The lowest seed stays first, so that the summary does not depend on which thread finished first.
    if (group !== undefined && group.seeds[0]! < run.seed) group.seeds.push(run.seed);
    else this.#groups.set(key, { test: run.test, ...failure, seeds: [run.seed, ...(group?.seeds ?? [])] });
    return group === undefined ? failure : undefined;
  }
}
