/** Displays a view on this process's terminal. Drawing starts immediately, without waiting for Ink to load. */
import { Painter } from './painter.ts';
import { fitToWidth, type Line } from './spans.ts';
import { toAnsi } from './theme.ts';

export interface Size {
  readonly columns: number;
  readonly rows: number;
}

export interface View {
  /** Renders at most `rows` lines. Long lines are truncated. */
  frame(size: Size): readonly Line[];
  /** Handles a key press. See `keys.ts` for the names. */
  key(name: string): void;
  /** Handles several characters at once, from pasting or fast typing. */
  text?(typed: string): void;
  /** Registers a callback for when the view needs a redraw. Returns a function that unsubscribes. */
  readonly subscribe: (changed: () => void) => () => void;
  /** Returns a number that changes whenever the view does. */
  readonly version: () => number;
}

export class Screen {
  readonly view: View;
  readonly #painter = new Painter(process.stdout);
  readonly #onError: (error: unknown) => void;
  readonly #onResize = (): void => {
    this.#painter.clear();
    this.draw();
  };

  /** `onBroken` is called if rendering a frame throws. */
  constructor(view: View, onBroken: (error: unknown) => void) {
    this.view = view;
    this.#onError = onBroken;
  }

  /** Takes over the terminal. `process.stdout` and `process.stdin` must be TTYs. */
  open(): void {
    this.#painter.enter();
    // Enable raw mode now, so that keys typed before Ink loads are buffered rather than echoed.
    process.stdin.setRawMode(true);
    process.stdout.on('resize', this.#onResize);
    this.draw();
  }

  draw(): void {
    const size = { columns: process.stdout.columns || 80, rows: process.stdout.rows || 24 };
    try {
      const lines = this.view.frame(size).slice(0, size.rows);
      const blank = Array.from({ length: Math.max(0, size.rows - lines.length) }, (): Line => []);
      this.#painter.draw([...lines, ...blank].map((line) => toAnsi(fitToWidth(line, size.columns))));
    } catch (error) {
      this.#onError(error);
    }
  }

  /** Restores the terminal. Safe to call more than once. */
  close(): void {
    process.stdout.off('resize', this.#onResize);
    process.stdin.setRawMode(false);
    this.#painter.leave();
  }
}
