/** Draws role bands, the faults above them and their time axis, for the dashboard and the inspector. */
import { stackFaults } from '../../page/cluster/bands.ts';
import type { BandFault, BandSection } from '../../page/cluster/data.ts';
import type { Interval } from '../../page/data.ts';
import { formatTickSeconds, ticks } from '../../page/ticks.ts';
import { fitToWidth, span, type Line, type Span, type Style } from '../spans.ts';

/** A span of time, drawn in `width` cells. */
export interface Scale extends Interval {
  readonly width: number;
}

/** The fill tells the tones apart without colours. `hit` is the style while a fault hits the node. */
const LOOKS: Readonly<Record<BandSection['tone'], { fill: string; style: Style; hit: Style }>> = {
  leader: { fill: '━', style: 'leader', hit: 'hitLeader' },
  candidate: { fill: '┅', style: 'candidate', hit: 'candidate' },
  member: { fill: ' ', style: 'member', hit: 'hit' },
  busy: { fill: '▒', style: 'member', hit: 'hit' },
  paused: { fill: '‖', style: 'fault', hit: 'fault' },
  down: { fill: '×', style: 'fault', hit: 'fault' },
  unknown: { fill: '·', style: 'dim', hit: 'hit' },
};

/** Fits the name of any fault. */
const MIN_LABEL_WIDTH = 10;

const columnOf = ({ from, until, width }: Scale, time: number): number =>
  Math.max(0, Math.min(width - 1, Math.floor(((time - from) / (until - from)) * width)));

/** A line in which later text covers earlier text. */
class Cells {
  readonly #texts: string[];
  readonly #styles: Style[];

  constructor(width: number) {
    this.#texts = Array.from({ length: width }, () => ' ');
    this.#styles = this.#texts.map(() => 'plain');
  }

  write(
    column: number,
    text: string,
    style: Style | ((column: number) => Style),
    end = this.#texts.length,
  ): void {
    let at = column;
    for (const character of span(text).text) {
      const width = character < '\x7f' ? 1 : span(character).width;
      if (at + width > end) return;
      // Half of a wide character cannot stay.
      if (this.#texts[at] === '') this.#texts[at - 1] = ' ';
      if (this.#texts[at + width] === '') this.#texts[at + width] = ' ';
      for (let part = 0; part < width; part++, at++) {
        this.#texts[at] = part === 0 ? character : '';
        this.#styles[at] = typeof style === 'function' ? style(at) : style;
      }
    }
  }

  get line(): Line {
    const spans: Span[] = [];
    let start = 0;
    this.#styles.forEach((style, at) => {
      if (style === this.#styles[at + 1]) return;
      spans.push(span(this.#texts.slice(start, at + 1).join(''), style));
      start = at + 1;
    });
    return spans;
  }
}

const visibleFaults = (faults: readonly BandFault[], scale: Scale): readonly BandFault[] =>
  faults.filter(({ from, until }) => until >= scale.from && from <= scale.until);

/** Draws a node's band up to the time `end`. `faults` are those that hit the node. */
export function bandLine(
  sections: readonly BandSection[],
  faults: readonly BandFault[],
  scale: Scale,
  end: number,
  cursor?: number,
): Line {
  const owners = Array.from({ length: columnOf(scale, end) + 1 }, (): BandSection | undefined => undefined);
  let taken = -1;
  sections.forEach((section, at) => {
    if ((sections[at + 1]?.from ?? Infinity) <= scale.from || section.from > scale.until) return;
    const column = columnOf(scale, section.from);
    // However brief, a leadership, an outage or a task keeps its cell.
    const isNotable = section.tone === 'leader' || section.tone === 'down' || section.tone === 'busy';
    owners.fill(section, column === taken && !isNotable ? column + 1 : column);
    if (isNotable) taken = column;
  });
  const isHit = owners.map(() => false);
  for (const { from, until } of visibleFaults(faults, scale))
    isHit.fill(true, columnOf(scale, from), columnOf(scale, until) + 1);
  const cells = new Cells(scale.width);
  for (let column = 0, next = 0; column < owners.length; column = next) {
    const section = owners[column];
    while (next < owners.length && owners[next] === section) next++;
    const { fill, style, hit } = LOOKS[section?.tone ?? 'unknown'];
    const room = next - column;
    const labels = section?.labels ?? [];
    const label = [...labels.map((one) => `▏${one}`), ...labels.slice(-1)].find(
      (one) => span(one).width <= room,
    );
    const text = `${label === undefined ? '' : `${label} `}${fill.repeat(room)}`;
    cells.write(column, text, (at) => (isHit[at] ? hit : style), next);
  }
  if (cursor === undefined) return cells.line;
  const at = columnOf(scale, cursor);
  // A violation often follows an election at once, and the cursor would hide the new leader's only cell.
  const isNewLeader = owners[at]?.tone === 'leader' && owners[at - 1] !== owners[at];
  cells.write(at, isNewLeader ? '┣' : '┃', isNewLeader ? 'leader' : 'bad');
  return cells.line;
}

/** Stacks faults so that neither their bars nor their labels overlap. */
function stackWithLabels(faults: readonly BandFault[], scale: Scale): readonly (readonly BandFault[])[] {
  const perCell = (scale.until - scale.from) / scale.width;
  const originals = new Map(
    visibleFaults(faults, scale).map((fault) => {
      const labelEnd = Math.max(scale.from, fault.from) + (span(fault.text).width + 2) * perCell;
      return [{ ...fault, until: Math.max(fault.until, labelEnd) }, fault];
    }),
  );
  return stackFaults([...originals.keys()]).map((row) => row.map((fault) => originals.get(fault)!));
}

/** The number of lines that would show every fault's label in full. */
export const faultRowCount = (faults: readonly BandFault[], scale: Scale): number =>
  stackWithLabels(faults, scale).length;

/** Returns `count` lines. If those are too few for the labels, a label is shortened to end where the next fault begins. */
export function faultLines(faults: readonly BandFault[], scale: Scale, count: number): readonly Line[] {
  const roomy = stackWithLabels(faults, scale);
  const stacked = roomy.length <= count ? roomy : stackFaults(visibleFaults(faults, scale));
  return Array.from({ length: count }, (_, row) => {
    const cells = new Cells(scale.width);
    const groups = groupNearby(stacked.slice(row, row === count - 1 ? undefined : row + 1).flat(), scale);
    let end = 0;
    groups.forEach((group, nth) => {
      const column = columnOf(scale, group[0]!.from);
      const next = groups[nth + 1]?.[0];
      const label = labelOf(group, (next === undefined ? scale.width : columnOf(scale, next.from)) - column);
      end = Math.max(end, ...group.map(({ until }) => columnOf(scale, until) + 1));
      // The name of a short fault continues beside its bar.
      cells.write(column, label.padEnd(scale.width), (at) =>
        at < end ? 'shaded' : at < column + span(label).width ? 'fault' : 'plain',
      );
    });
    return cells.line;
  }).reverse();
}

/** Overlapping faults share a label if the later one would leave no room for the name of the earlier one. */
function groupNearby(faults: readonly BandFault[], scale: Scale): readonly (readonly BandFault[])[] {
  const groups: BandFault[][] = [];
  for (const fault of faults.toSorted((a, b) => a.from - b.from)) {
    const first = groups.at(-1)?.[0];
    const isNear =
      first !== undefined &&
      fault.from < first.until &&
      columnOf(scale, fault.from) - columnOf(scale, first.from) <= MIN_LABEL_WIDTH;
    if (isNear) groups.at(-1)!.push(fault);
    else groups.push([fault]);
  }
  return groups;
}

/** Drops words from the end of each fault's text until the label fits. */
function labelOf(faults: readonly BandFault[], room: number): string {
  const labels = [Infinity, 2, 1].map(
    (words) => `▏${faults.map(({ text }) => text.split(' ').slice(0, words).join(' ')).join(' + ')}`,
  );
  const label = labels.find((one) => span(one).width <= room);
  return (
    label ??
    fitToWidth([span(labels.at(-1)!)], room)
      .map(({ text }) => text)
      .join('')
  );
}

export function axisLine(scale: Scale, cursor?: number): Line {
  const cells = new Cells(scale.width);
  const at = cursor === undefined ? -1 : columnOf(scale, cursor);
  for (const tick of ticks(scale.from, scale.until, scale.width / 11)) {
    const text = `╵${formatTickSeconds(tick)}`;
    const column = columnOf(scale, tick);
    if (column + text.length <= scale.width && (at < column || at >= column + text.length))
      cells.write(column, text, 'dim');
  }
  if (at >= 0) cells.write(at, '▲', 'bad');
  return cells.line;
}
