/** Collects what kept the seeds of a command from using holds as intended. */
import type { HoldSummary } from '../hosts/lockstep/holds/hold.ts';
import { plural } from '../words/text.ts';
import { DROPPED_BECAUSE, type HoldsDropped } from './sound-run.ts';

export class HoldNotes {
  readonly #dropped = new Map<HoldsDropped, number>();
  readonly #compilers = new Set<string>();
  #unmatched: readonly string[] | undefined;

  add(summary: HoldSummary | undefined, dropped: HoldsDropped | undefined): void {
    if (dropped !== undefined) this.#dropped.set(dropped, (this.#dropped.get(dropped) ?? 0) + 1);
    for (const compiler of summary?.compilers ?? []) this.#compilers.add(compiler);
    const unmatched = summary?.unmatched;
    if (unmatched !== undefined)
      this.#unmatched = unmatched.filter((name) => this.#unmatched?.includes(name) ?? true);
  }

  /** Set if a name of `--holds-in` matched nothing in any seed. The seeds have then not tested what the user meant. */
  get mistake(): string | undefined {
    if (this.#unmatched === undefined || this.#unmatched.length === 0) return undefined;
    return (
      `--holds-in: no executable, library or function matches ${this.#unmatched.join(', ')} in a process with ` +
      'several threads or shared memory; a function must have a symbol, and must not be inlined'
    );
  }

  get lines(): string[] {
    const compilers = [...this.#compilers].sort().join(', ');
    return [
      ...[...this.#dropped].map(
        ([why, seeds]) => `${plural(seeds, 'seed')} ran without holds, because ${DROPPED_BECAUSE[why]}.`,
      ),
      ...(compilers === ''
        ? []
        : [`The seeds also ran ${compilers}. Build first and run only the tests, which is faster.`]),
    ];
  }
}
