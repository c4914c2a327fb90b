/** What a full-screen view provides to `ink/`, which draws it. */
import type { Line } from './spans.ts';

export interface Size {
  readonly columns: number;
  readonly rows: number;
}

export interface View {
  /** Handles a key press. See `keys.ts` for the names. */
  key(name: string): void;
  /** Handles several characters at once, from pasting or fast typing. */
  text?(typed: string): void;
  /** Registers a callback for when the view needs a redraw. Returns a function that unsubscribes. */
  readonly subscribe: (changed: () => void) => () => void;
  /** Returns a number that changes whenever the view does. */
  readonly version: () => number;
}

export interface LineView extends View {
  /** Renders at most `rows` lines. Long lines are truncated. */
  frame(size: Size): readonly Line[];
}
