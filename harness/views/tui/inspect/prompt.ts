/** A one-line text input at the bottom of the screen, with live validation. */
import stringWidth from 'string-width';
import { span, type Line } from '../spans.ts';

export interface PromptProblem {
  /** The 0-based offset and the length of the error in the text. */
  readonly at: number;
  readonly length: number;
  readonly problem: string;
}

export interface PromptOptions {
  /** The label before the input, such as `/` or `go to`. */
  readonly label: string;
  readonly text: string;
  /** Shown below the input while it has no error. */
  readonly help: string;
  problemOf(text: string): PromptProblem | undefined;
  /** Called on Enter if the text is valid. */
  answer(text: string): void;
}

export class Prompt {
  readonly #options: PromptOptions;
  #characters: string[];
  #cursor: number;

  constructor(options: PromptOptions) {
    this.#options = options;
    this.#characters = [...options.text];
    this.#cursor = this.#characters.length;
  }

  /** Handles a key. Returns false if the prompt was submitted or cancelled. */
  key(name: string): boolean {
    switch (name) {
      case 'return': {
        const text = this.#text;
        if (this.#options.problemOf(text) !== undefined) return true;
        this.#options.answer(text);
        return false;
      }
      case 'escape':
        return false;
      case 'left':
        this.#cursor = Math.max(0, this.#cursor - 1);
        return true;
      case 'right':
        this.#cursor = Math.min(this.#characters.length, this.#cursor + 1);
        return true;
      case 'home':
      case 'ctrl-a':
        this.#cursor = 0;
        return true;
      case 'end':
      case 'ctrl-e':
        this.#cursor = this.#characters.length;
        return true;
      case 'backspace':
        if (this.#cursor > 0) this.#characters.splice(--this.#cursor, 1);
        return true;
      case 'ctrl-u':
        this.#characters.splice(0, this.#cursor);
        this.#cursor = 0;
        return true;
      case 'ctrl-w':
        this.#deleteWord();
        return true;
      default:
        if ([...name].length === 1) this.type(name);
        return true;
    }
  }

  /** Inserts text at the cursor, dropping control characters. */
  type(text: string): void {
    const typed = [...text].filter((char) => !/\p{Cc}/u.test(char));
    this.#characters.splice(this.#cursor, 0, ...typed);
    this.#cursor += typed.length;
  }

  /** Renders the input line with its cursor, and a second line with the error or help. */
  lines(width: number): readonly [Line, Line] {
    const { label, help } = this.#options;
    const problem = this.#options.problemOf(this.#text);
    const before = this.#characters.slice(0, this.#cursor).join('');
    const after = this.#characters.slice(this.#cursor).join('');
    // If the text is too long, show the part just before the cursor.
    const room = Math.max(8, width - stringWidth(label) - 3);
    const visibleText = stringWidth(before) > room ? `…${before.slice(-(room - 1))}` : before;
    const typedLine: Line = [
      span(label, 'bold'),
      span(' '),
      span(visibleText),
      span('▏', 'bold'),
      span(after),
    ];
    if (problem === undefined) return [typedLine, [span(help, 'dim')]];
    const cursor = this.#cursor <= [...this.#text.slice(0, problem.at)].length ? 1 : 0;
    const column = stringWidth(label) + 1 + cursor + stringWidth(this.#text.slice(0, problem.at));
    const mark = '^'.repeat(Math.max(1, Math.min(problem.length, width)));
    // Align the message under the error, shifting it left if it would not fit.
    const words = `${mark} ${problem.problem}`;
    const indent = column + stringWidth(words) <= width ? column : Math.max(0, width - stringWidth(words));
    return [typedLine, [span(' '.repeat(indent)), span(words, 'bad')]];
  }

  get #text(): string {
    return this.#characters.join('');
  }

  #deleteWord(): void {
    const end = this.#cursor;
    while (this.#cursor > 0 && this.#characters[this.#cursor - 1] === ' ') this.#cursor--;
    while (this.#cursor > 0 && this.#characters[this.#cursor - 1] !== ' ') this.#cursor--;
    this.#characters.splice(this.#cursor, end - this.#cursor);
  }
}
