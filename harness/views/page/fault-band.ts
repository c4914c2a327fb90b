/** Draws faults as labelled lines above a timeline or chart. */
import type { FaultWindow, Interval } from './data.ts';
import { CHAR_WIDTH, truncateToWidth, formatSeconds, svgElement } from './dom.ts';

const ROW_HEIGHT = 22;
const MAX_ROWS = 5;

/** The visible period, and the x coordinate of a time within it. */
export interface TimeAxis extends Interval {
  readonly x: (ms: number) => number;
}

interface FaultBar {
  readonly fault: FaultWindow;
  readonly left: number;
  readonly right: number;
}

export function faultText({ name, about }: FaultWindow): string {
  return about === '' ? name : `${name} ${about}`;
}

/** Returns a shaded rectangle for each visible fault. */
export function drawFaultShading(faults: readonly FaultWindow[], axis: TimeAxis, height: number): SVGElement {
  const shades = visibleFaultBars(faults, axis).map(({ left, right }) =>
    svgElement('rect', { x: left, width: right - left, height }),
  );
  return svgElement('g', { class: 'shades' }, ...shades);
}

/**
 * A label may extend beyond its bar. If the labels need too many rows, only the faults' names are shown, and if those
 * do too, a label gets the room up to the next bar.
 */
export function faultBand(faults: readonly FaultWindow[], axis: TimeAxis, width: number): SVGElement {
  const bars = visibleFaultBars(faults, axis);
  const layouts = [faultText, ({ name }: FaultWindow) => name, () => ''].map((label) =>
    packBarsIntoRows(bars, label, width),
  );
  const rows = layouts.find(({ length }) => length <= MAX_ROWS) ?? layouts.at(-1)!;
  const band = svgElement('svg', {
    class: 'fault-band',
    width,
    height: rows.length * ROW_HEIGHT,
    'aria-label': 'Faults',
  });
  for (const [index, row] of rows.entries())
    for (const [place, { fault, left, right, start }] of row.entries()) {
      const room = (row[place + 1]?.start ?? width) - start - 2;
      const y = index * ROW_HEIGHT;
      band.append(
        svgElement(
          'g',
          { class: 'fault' },
          svgElement(
            'title',
            {},
            `${faultText(fault)}, ${formatSeconds(fault.from)} to ${formatSeconds(fault.until)}`,
          ),
          svgElement('rect', { x: left, y: y + ROW_HEIGHT - 6, width: right - left, height: 4, rx: 1 }),
          svgElement('text', { x: start, y: y + 12 }, truncateToWidth(faultText(fault), room)),
        ),
      );
    }
  return band;
}

function visibleFaultBars(faults: readonly FaultWindow[], { from, until, x }: TimeAxis): readonly FaultBar[] {
  return faults
    .filter((fault) => fault.until >= from && fault.from <= until)
    .map((fault) => {
      const left = x(Math.max(from, fault.from));
      return { fault, left, right: Math.max(left + 2, x(Math.min(until, fault.until))) };
    })
    .sort((a, b) => a.left - b.left);
}

/** Puts each bar into the first row with room for it and its label, which spans `start` to `end`. */
function packBarsIntoRows(
  bars: readonly FaultBar[],
  label: (fault: FaultWindow) => string,
  width: number,
): readonly (readonly (FaultBar & { readonly start: number })[])[] {
  const rows: (FaultBar & { start: number; end: number })[][] = [];
  for (const bar of bars) {
    const text = label(bar.fault);
    const length = text === '' ? 0 : Math.min(text.length, 40) * CHAR_WIDTH + 10;
    const start = Math.max(0, Math.min(bar.left, width - length));
    const placedBar = { ...bar, start, end: Math.max(bar.right, start + length) };
    const row = rows.find((others) => others.at(-1)!.end <= start + (length === 0 ? 2 : 0));
    if (row === undefined) rows.push([placedBar]);
    else row.push(placedBar);
  }
  return rows;
}
