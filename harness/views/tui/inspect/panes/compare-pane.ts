/** The inspector pane that compares two runs. It shows a placeholder until both are loaded. */
import { line } from '../../spans.ts';
import { compareRuns, type Comparison } from '../compare.ts';
import { comparisonLines } from '../compare-lines.ts';
import type { PaneHost } from './pane.ts';
import type { Run } from '../run.ts';
import { TextPane } from './text-pane.ts';

export class ComparePane extends TextPane {
  readonly #runs: readonly [Run, Run];

  constructor(one: Run, other: Run, host: PaneHost) {
    let found: Comparison | undefined;
    let problem: string | undefined;
    super((width) => {
      if (found !== undefined) return comparisonLines(found, width);
      return [line(problem ?? 'comparing …', problem === undefined ? 'dim' : 'bad')];
    });
    this.#runs = [one, other];
    compareRuns(one, other).then(
      (comparison) => {
        found = comparison;
        host.changed();
      },
      (error: unknown) => {
        problem = error instanceof Error ? error.message : String(error);
        host.changed();
      },
    );
  }

  close(): void {
    for (const run of this.#runs) run.close();
  }
}
