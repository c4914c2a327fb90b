/** A selection cursor and viewport for a list that may be long and may grow. */

/** The number of rows to keep visible above and below the selection. */
const MARGIN_ROWS = 2;

export class Cursor {
  #position = 0;
  #top = 0;
  #height = 1;

  get position(): number {
    return this.#position;
  }

  /** Moves the cursor to `at`, centering the viewport if that row was off screen. */
  moveTo(at: number, length: number): void {
    const isFar = at < this.#top || at >= this.#top + this.#height;
    this.#position = Math.max(0, Math.min(at, length - 1));
    if (isFar) this.#top = this.#position - (this.#height >> 1);
  }

  /** Returns the index of the first visible item, for a list of `length` items in `height` rows. */
  firstVisibleIndex(length: number, height: number): number {
    this.#height = Math.max(1, height);
    this.#position = Math.max(0, Math.min(this.#position, length - 1));
    const margin = Math.min(MARGIN_ROWS, (this.#height - 1) >> 1);
    const top = Math.min(
      Math.max(this.#top, this.#position - this.#height + 1 + margin),
      Math.max(0, this.#position - margin),
    );
    this.#top = Math.max(0, Math.min(top, length - this.#height));
    return this.#top;
  }

  /** Handles a navigation key. Returns false for any other key. */
  key(name: string, length: number): boolean {
    const page = Math.max(1, this.#height - 1);
    switch (name) {
      case 'up':
      case 'k':
        this.#moveBy(-1, length);
        return true;
      case 'down':
      case 'j':
        this.#moveBy(1, length);
        return true;
      case 'pageup':
      case 'ctrl-b':
        this.#top -= page;
        this.#moveBy(-page, length);
        return true;
      case 'pagedown':
      case 'ctrl-f':
        this.#top += page;
        this.#moveBy(page, length);
        return true;
      case 'home':
        this.#moveBy(-Infinity, length);
        return true;
      case 'end':
      case 'G':
        this.#moveBy(Infinity, length);
        return true;
      default:
        return false;
    }
  }

  #moveBy(delta: number, length: number): void {
    this.#position = Math.max(0, Math.min(this.#position + delta, length - 1));
  }
}
