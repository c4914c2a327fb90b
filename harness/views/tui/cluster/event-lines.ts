/** Draws the rows of the cluster view as a sequence diagram, with a lifeline for each lane. */
import type { ClusterRow } from '../../page/cluster/data.ts';
import { cell, fitToWidth, span, widthOf, type Line, type Style } from '../spans.ts';

const TIME_WIDTH = 10;
const LOOKS: Readonly<Record<ClusterRow['kind'], readonly [sign: string, style: Style]>> = {
  message: ['◆', 'plain'],
  status: ['●', 'good'],
  op: ['○', 'bold'],
  fault: ['■', 'fault'],
  log: ['▪', 'dim'],
  mark: ['◇', 'unsure'],
  event: ['!', 'fault'],
  violation: ['✗', 'bad'],
  gap: ['', 'unsure'],
  fold: ['', 'dim'],
};

export class EventDiagram {
  readonly #names: readonly string[];
  readonly #width: number;
  /** The distance between lifelines, or 0 if there is no room for them. */
  readonly #step: number;

  constructor(lanes: readonly string[], width: number) {
    this.#names = lanes.with(0, 'cl');
    this.#width = width;
    const step = Math.max(width < 100 ? 3 : 5, ...this.#names.map((name) => span(name).width + 1));
    this.#step = step * lanes.length <= width * 0.4 ? step : 0;
  }

  get header(): Line {
    return [
      cell('  seconds', TIME_WIDTH, 'title'),
      ...this.#names.map((name) => cell(name, this.#step, 'title')),
    ];
  }

  line(row: ClusterRow, isSelected: boolean): Line {
    const { time, kind, lanes, text, fate, remark, weight } = row;
    const style =
      weight === 'cited'
        ? 'bad'
        : fate !== undefined
          ? 'fault'
          : kind === 'status' && weight === 'turn'
            ? 'title'
            : LOOKS[kind][1];
    const names = lanes.map((lane) => this.#names[lane]);
    const hasOwner = names.length === 1 && ['status', 'log', 'mark', 'event'].includes(kind);
    const prefix = hasOwner
      ? `${names[0]}: `
      : kind === 'message' && this.#step === 0
        ? `${names.join('→')} `
        : weight === 'cited'
          ? kind === 'op'
            ? '• '
            : '✗ '
          : '';
    const start = [
      span(
        `${isSelected ? '▶' : ' '}${(time / 1000).toFixed(4).padStart(TIME_WIDTH - 2)}`,
        isSelected ? 'chosen' : 'dim',
      ),
      span(' '),
      ...this.#lifelines(row, style),
    ];
    const end = span(remark === undefined ? '' : ` (${remark})`, 'fault');
    const body = [span(prefix + text.slice(0, this.#width), style)];
    const room = Math.max(0, this.#width - widthOf(start) - end.width);
    return [...start, ...(widthOf(body) > room ? fitToWidth(body, room) : body), end];
  }

  #lifelines({ kind, lanes, fate }: ClusterRow, style: Style): Line {
    const step = this.#step;
    if (step === 0) return [];
    const cells = [
      ...(kind === 'fold' || kind === 'gap' ? '┊' : '│').padEnd(step).repeat(this.#names.length),
    ];
    if (lanes.length === 0) return [span(cells.join(''), 'dim')];
    const first = Math.min(...lanes) * step;
    const last = Math.max(...lanes) * step;
    for (const lane of lanes) cells[lane * step] = LOOKS[kind][0];
    if (kind === 'message' && first < last) {
      const isRightward = lanes[0]! < lanes[1]!;
      cells.fill(fate === undefined ? '─' : '╌', first, last);
      cells[lanes[0]! * step] = isRightward ? '├' : '┤';
      cells[lanes[1]! * step] = fate === 'lost' ? '✗' : (fate === 'held' ? '◁▷' : '◀▶')[Number(isRightward)]!;
    }
    const part = (from: number, until?: number): string => cells.slice(from, until).join('');
    return [span(part(0, first), 'dim'), span(part(first, last + 1), style), span(part(last + 1), 'dim')];
  }
}
