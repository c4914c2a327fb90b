/** The inspector's top-level view: a stack of panes, an input prompt, a message line and the key bar. */
import { printableLine } from '../../../../platform/text/printable.ts';
import type { LineView, Size } from '../screen.ts';
import { keyBar, type KeyHint } from '../key-bar.ts';
import type { KeyName } from '../keys.ts';
import { line, span, widthOf, wrapText, type Line } from '../spans.ts';
import { helpLines } from './help.ts';
import type { Pane, PaneHost } from './panes/pane.ts';
import { Prompt, type PromptOptions } from './prompt.ts';
import { TextPane } from './panes/text-pane.ts';

/** The maximum frames per second during background work. */
const MAX_FRAMES_PER_SECOND = 10;

/** Matches a mouse report or an unknown key sequence, without its leading ESC. */
const ESCAPE_SEQUENCE = /^[[O][<\d;?]*[A-Za-z~]$/;
const KEY_NAMES: { readonly [char: string]: KeyName } = {
  '\r': 'return',
  '\n': 'return',
  '\t': 'tab',
  '\x7f': 'backspace',
};

export interface InspectorOptions {
  /** Writes directly to the terminal. Used for the clipboard sequence. */
  send(text: string): void;
  /** Called when the inspector closes. */
  onClosed(): void;
}

export class Inspector implements LineView, PaneHost {
  readonly #options: InspectorOptions;
  readonly #panes: Pane[] = [];
  #prompt: Prompt | undefined;
  #message: Line | undefined;
  #copiedText: string | undefined;
  #version = 0;
  #listener: (() => void) | undefined;
  #timer: NodeJS.Timeout | undefined;

  constructor(options: InspectorOptions) {
    this.#options = options;
  }

  readonly subscribe = (changed: () => void): (() => void) => {
    this.#listener = changed;
    return () => (this.#listener = undefined);
  };

  readonly version = (): number => this.#version;

  frame({ columns, rows }: Size): readonly Line[] {
    const pane = this.#panes.at(-1);
    if (pane === undefined) return [];
    const room = Math.max(1, rows - this.#bottomLines(columns, pane).length);
    const lines = pane.frame({ columns, rows: room }).slice(0, room);
    const blank = Array.from({ length: room - lines.length }, (): Line => []);
    // Compute the key bar again, because rendering the pane can change the available keys.
    return [...lines, ...blank, ...this.#bottomLines(columns, pane)];
  }

  key(name: KeyName): void {
    if (name === 'ctrl-c') return this.end();
    if (this.#prompt !== undefined) {
      const prompt = this.#prompt;
      this.#message = undefined;
      if (!prompt.key(name) && this.#prompt === prompt) this.#prompt = undefined;
      return this.#draw();
    }
    this.#message = undefined;
    this.#copiedText = undefined;
    const pane = this.#panes.at(-1);
    if (pane?.key(name) !== true) this.#handleGlobalKey(name);
    this.#draw();
  }

  /** Handles pasted or buffered input as a series of key presses. */
  text(typed: string): void {
    if (ESCAPE_SEQUENCE.test(typed)) return;
    for (const char of typed) {
      const name = KEY_NAMES[char] ?? (/\p{Cc}/u.test(char) ? undefined : char);
      if (name !== undefined) this.key(name);
    }
  }

  changed(): void {
    this.#timer ??= setTimeout(() => {
      this.#timer = undefined;
      this.#draw();
    }, 1000 / MAX_FRAMES_PER_SECOND);
  }

  showMessage(text: string, style?: 'good' | 'bad'): void {
    this.#message = line(` ${text}`, style);
  }

  openPrompt(options: PromptOptions): void {
    this.#prompt = new Prompt(options);
  }

  open(pane: Pane): void {
    this.#panes.push(pane);
    this.#draw();
  }

  /** Copies a command with OSC 52. Terminals that do not support it ignore the sequence. */
  copy(command: string): void {
    // Escape newlines, which would execute the command when it is pasted.
    const text = printableLine(command);
    this.#options.send(`\x1b]52;c;${Buffer.from(text).toString('base64')}\x07`);
    this.#copiedText = text;
  }

  end(): void {
    clearTimeout(this.#timer);
    for (const pane of this.#panes.splice(0)) pane.close?.();
    this.#options.onClosed();
  }

  #handleGlobalKey(name: KeyName): void {
    switch (name) {
      case 'q':
        this.end();
        return;
      case 'escape':
      case 'backspace':
        if (this.#panes.length > 1) this.#panes.pop()?.close?.();
        else this.showMessage('q leaves');
        return;
      case '?':
      case 'h':
        this.open(new TextPane(helpLines));
        return;
      default:
        return;
    }
  }

  #bottomLines(width: number, pane: Pane): readonly Line[] {
    if (this.#prompt !== undefined) return this.#prompt.lines(width);
    const rest: KeyHint[] = [
      ...(this.#panes.length > 1 ? [{ key: 'Esc', description: 'back' }] : []),
      { key: '?', description: 'help' },
      { key: 'q', description: 'quit' },
    ];
    const own = keyBar(rest, width);
    const keys = [...keyBar(pane.hints(), width - widthOf(own) - 1), span(' '), ...own];
    if (this.#copiedText !== undefined) {
      return [
        line(' Copied to the clipboard if your terminal supports OSC 52. The command is:', 'good'),
        ...wrapText(this.#copiedText, width, 'bold'),
        keys,
      ];
    }
    return [this.#message ?? [], keys];
  }

  #draw(): void {
    this.#version++;
    this.#listener?.();
  }
}
