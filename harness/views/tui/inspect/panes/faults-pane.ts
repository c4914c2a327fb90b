/** The inspector pane with a chart and a list of the run's faults. Selecting a fault shows the ops during it. */
import type { KeyHint } from '../../key-bar.ts';
import type { KeyName } from '../../keys.ts';
import { line, span, type Line } from '../../spans.ts';
import { Cursor } from '../cursor.ts';
import { activityLines, axisLine, laneLines, windowLine } from '../fault-lines.ts';
import type { Pane, Size } from './pane.ts';
import type { Run } from '../run.ts';
import type { FaultWindow } from '../windows.ts';

/** The minimum number of rows reserved for the list. */
const MIN_LIST_ROWS = 5;

export class FaultsPane implements Pane {
  readonly #run: Run;
  readonly #onChosen: (window: FaultWindow) => void;
  readonly #cursor = new Cursor();

  /** `onChosen` is a callback that shows the ops during the selected fault. */
  constructor(run: Run, onChosen: (window: FaultWindow) => void) {
    this.#run = run;
    this.#onChosen = onChosen;
  }

  frame({ columns, rows }: Size): readonly Line[] {
    const { history, windows } = this.#run;
    const until = Math.max(history.lastTime, 1);
    const chosen = windows[this.#cursor.position];
    const lanes = laneLines(windows, 0, until, columns, chosen?.number);
    const picture: readonly Line[] = [
      ...activityLines(history, 0, until, columns),
      ...lanes,
      axisLine(0, until, columns),
      [],
    ].slice(0, Math.max(0, rows - MIN_LIST_ROWS));
    if (windows.length === 0)
      return [...picture, line(history.isComplete ? '  No fault in this history.' : '  reading …', 'dim')];
    const room = rows - picture.length - 1;
    const top = this.#cursor.firstVisibleIndex(windows.length, room);
    return [
      ...picture,
      [span('       #  fault              from         for  effect', 'dim')],
      ...windows.slice(top, top + room).map((window) => windowLine(window, window.number === chosen?.number)),
    ];
  }

  key(name: KeyName): boolean {
    const { windows } = this.#run;
    if (this.#cursor.key(name, windows.length)) return true;
    const chosen = windows[this.#cursor.position];
    if (name !== 'return' || chosen === undefined) return false;
    this.#onChosen(chosen);
    return true;
  }

  hints(): readonly KeyHint[] {
    return this.#run.windows.length === 0
      ? []
      : [
          { key: '↑↓', description: 'choose' },
          { key: 'Enter', description: 'ops during the fault' },
        ];
  }
}
