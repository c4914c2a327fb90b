/**
 * Draws frames without flicker. Only changed lines are rewritten, nothing is erased first, and each frame is a single
 * write in synchronized-output mode (`?2026`).
 *
 * Ink's renderer rewrites every line of every frame, which costs 11 ms of CPU at 80×24 and 50 ms at 160×50 on Node 20.
 * At ten frames per second that would disturb the run, so Ink handles only input and lifecycle.
 *
 * Drawing uses the alternate screen. `leave` also runs on process exit, so only SIGKILL skips restoring it.
 */

/** The terminal's output stream. */
export interface TerminalOutput {
  write(text: string): unknown;
}

const ENTER_FULL_SCREEN = '\x1b[?1049h\x1b[?25l\x1b[?7l\x1b[2J';
const LEAVE_FULL_SCREEN = '\x1b[?7h\x1b[?25h\x1b[?1049l';
const BEGIN_FRAME = '\x1b[?2026h';
const END_FRAME = '\x1b[?2026l';

export class Painter {
  readonly #output: TerminalOutput;
  #shownLines: readonly string[] = [];
  #isActive = false;
  readonly #onExit = (): void => this.leave();

  constructor(output: TerminalOutput) {
    this.#output = output;
  }

  enter(): void {
    if (this.#isActive) return;
    this.#isActive = true;
    process.on('exit', this.#onExit);
    this.#output.write(ENTER_FULL_SCREEN);
  }

  /** Clears the screen so that the next frame is drawn in full, for example after a resize. */
  clear(): void {
    this.#shownLines = [];
    if (this.#isActive) this.#output.write('\x1b[2J');
  }

  /** Draws a frame, which the caller must pad to the terminal's full width and height. */
  draw(lines: readonly string[]): void {
    if (!this.#isActive) return;
    let changes = '';
    for (const [row, text] of lines.entries()) {
      if (text !== this.#shownLines[row]) changes += `\x1b[${row + 1};1H${text}`;
    }
    this.#shownLines = lines;
    if (changes !== '') this.#output.write(`${BEGIN_FRAME}${changes}${END_FRAME}`);
  }

  leave(): void {
    if (!this.#isActive) return;
    this.#isActive = false;
    process.off('exit', this.#onExit);
    this.#shownLines = [];
    this.#output.write(LEAVE_FULL_SCREEN);
  }
}
