/** Collects what kept the seeds of a command from using holds as intended. */
import { unmatchedText, type HoldOptions } from '../../../tracer/index.ts';
import { plural } from '../../../platform/text/text.ts';
import type { JudgedRun } from './loop-runs.ts';
import { DROP_REASONS, type HoldDropReason } from './sound-run.ts';

export class HoldNotes {
  readonly #droppedCounts = new Map<HoldDropReason, number>();
  readonly #compilers = new Set<string>();
  readonly #failedSeeds = new Set<string>();
  readonly #hasHoldList: boolean;
  #unmatchedNames: readonly string[] | undefined;
  #hasHeld = false;
  #preemptedSeeds = 0;
  #slowedFailureCount = 0;

  constructor(options: HoldOptions | undefined) {
    this.#hasHoldList = (options?.list?.length ?? 0) > 0;
  }

  /** `key` names the test and the seed, which count once although shrinking runs them again. */
  add(key: string, run: JudgedRun, holdDropReason: HoldDropReason | undefined): void {
    if (this.#failedSeeds.has(key)) return;
    if (!run.hasPassed) this.#failedSeeds.add(key);
    const summary = run.holds;
    if (summary?.hasPreemptedLoops === true) this.#preemptedSeeds++;
    if (summary?.hasSlowedLoops === true && !run.hasPassed) this.#slowedFailureCount++;
    if (holdDropReason !== undefined)
      this.#droppedCounts.set(holdDropReason, (this.#droppedCounts.get(holdDropReason) ?? 0) + 1);
    for (const compiler of summary?.compilers ?? []) this.#compilers.add(compiler);
    this.#hasHeld ||= (summary?.count ?? 0) > 0 || holdDropReason !== undefined;
    const unmatched = summary?.unmatched;
    if (unmatched !== undefined)
      this.#unmatchedNames = unmatched.filter((name) => this.#unmatchedNames?.includes(name) ?? true);
  }

  /** Set if `--holds-in` or `--holds-from` had no effect in any seed, so that the seeds have not tested what was meant. */
  get ineffectiveOptionError(): string | undefined {
    if (!this.#hasHoldList || this.#hasHeld) return unmatchedText('--holds-in', this.#unmatchedNames);
    return '--holds-from: none of the holds took place; they apply only to the binary for which they were saved';
  }

  get lines(): string[] {
    const compilers = [...this.#compilers].sort().join(', ');
    return [
      ...[...this.#droppedCounts].map(
        ([reason, seeds]) => `${plural(seeds, 'seed')} ran without holds, because ${DROP_REASONS[reason]}.`,
      ),
      ...(this.#preemptedSeeds === 0
        ? []
        : [
            `In ${plural(this.#preemptedSeeds, 'seed')}, a loop without system calls was preempted, so it made far fewer iterations than it would natively.`,
          ]),
      ...(this.#slowedFailureCount === 0
        ? []
        : [
            `In ${plural(this.#slowedFailureCount, 'failing seed')}, a busy loop was slowed down, because it outlasted --limit at full speed. Raise --limit if it may end later.`,
          ]),
      ...(compilers === ''
        ? []
        : [`The seeds also ran ${compilers}. Build first and run only the tests, which is faster.`]),
    ];
  }
}
