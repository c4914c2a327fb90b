/** The interfaces between the inspector and its panes. A pane renders its state as lines and handles keys. */
import type { Size } from '../../screen.ts';
import type { KeyHint } from '../../key-bar.ts';
import type { KeyName } from '../../keys.ts';
import type { Line } from '../../spans.ts';
import type { PromptOptions } from '../prompt.ts';

export type { Size };

export interface Pane {
  /** Renders at most `rows` lines. */
  frame(size: Size): readonly Line[];
  /** Returns whether the key was handled. */
  key(name: KeyName): boolean;
  /** Returns the hints for the key bar, most useful first. */
  hints(): readonly KeyHint[];
  /** Releases resources when the pane is removed. */
  close?(): void;
}

/** The services that the inspector provides to a pane. */
export interface PaneHost {
  /** Requests a redraw. */
  changed(): void;
  /** Shows a message at the bottom until the next key press. */
  showMessage(text: string, style?: 'good' | 'bad'): void;
  openPrompt(options: PromptOptions): void;
  /** Opens a pane on top of the current one. Escape closes it. */
  open(pane: Pane): void;
  /** Copies text to the terminal's clipboard and also displays it. */
  copy(text: string): void;
}
