/** The visible part of a timeline. */
import type { Interval } from './data.ts';

/** The free space on each side of a fitted interval, as a fraction of its length. */
const MARGIN_FRACTION = 0.12;
/** The distance in px that the pointer must move before a click becomes a drag. */
const DRAG_THRESHOLD = 4;

export class Viewport implements Interval {
  from = 0;
  until = 0;
  readonly #limits: Interval;
  readonly #minSpan: number;
  readonly #onChange: () => void;

  /** `content` is the extent of the timeline. */
  constructor(content: Interval, minSpan: number, onChange: () => void) {
    this.#minSpan = minSpan;
    this.#limits = this.#addMargin(content);
    this.#onChange = onChange;
  }

  fit(interval: Interval): void {
    this.#setVisibleRange(this.#addMargin(interval));
  }

  /** `anchor` is the fraction of the width that stays in place. */
  zoom(factor: number, anchor = 0.5): void {
    const span = this.until - this.from;
    const next = Math.max(this.#minSpan, span * factor);
    const from = this.from + (span - next) * anchor;
    this.#setVisibleRange({ from, until: from + next });
  }

  pan(fraction: number): void {
    const shift = (this.until - this.from) * fraction;
    this.#setVisibleRange({ from: this.from + shift, until: this.until + shift });
  }

  #addMargin({ from, until }: Interval): Interval {
    const margin = Math.max((until - from) * MARGIN_FRACTION, (this.#minSpan - (until - from)) / 2);
    return { from: from - margin, until: until + margin };
  }

  #setVisibleRange({ from, until }: Interval): void {
    const span = Math.min(this.#limits.until - this.#limits.from, until - from);
    this.from = Math.max(this.#limits.from, Math.min(from, this.#limits.until - span));
    this.until = this.from + span;
    this.#onChange();
  }
}

/** Reports horizontal drags in px. A click with a slight movement stays a click. */
export function onDrag(frame: HTMLElement, onMove: (pixels: number) => void): void {
  let last: number | undefined;
  frame.addEventListener('pointerdown', ({ clientX }) => (last = clientX));
  frame.addEventListener('pointermove', ({ buttons, clientX, pointerId }) => {
    if (buttons !== 1) last = undefined;
    if (last === undefined) return;
    if (!frame.hasPointerCapture(pointerId) && Math.abs(clientX - last) < DRAG_THRESHOLD) return;
    frame.setPointerCapture(pointerId);
    onMove(clientX - last);
    last = clientX;
  });
}
