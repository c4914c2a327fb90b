/** A pane of scrollable text. */
import type { KeyHint } from '../../key-bar.ts';
import { applyScrollKey, firstVisibleIndex, AT_TOP, type Scroll } from '../../scroll.ts';
import type { Line } from '../../spans.ts';
import type { Pane, Size } from './pane.ts';

export class TextPane implements Pane {
  readonly #lines: (width: number) => readonly Line[];
  #scroll: Scroll = AT_TOP;
  #length = 0;
  #height = 1;

  /** `lines` renders the text for a given width and is called on every frame. */
  constructor(lines: (width: number) => readonly Line[]) {
    this.#lines = lines;
  }

  frame({ columns, rows }: Size): readonly Line[] {
    const lines = this.#lines(columns);
    this.#length = lines.length;
    this.#height = rows;
    const top = firstVisibleIndex(this.#scroll, lines.length, rows);
    return lines.slice(top, top + rows);
  }

  key(name: string): boolean {
    const moved = applyScrollKey(this.#scroll, name, this.#length, this.#height);
    if (moved !== undefined) this.#scroll = moved;
    return moved !== undefined;
  }

  hints(): readonly KeyHint[] {
    return this.#length > this.#height ? [{ key: '↑↓', description: 'scroll' }] : [];
  }
}
