/** A matrix of link states, with a row per sender and a column per receiver. */
import { CLIENTS } from '../../../../nemesis/host.ts';
import { cell, span, type Line, type Span } from '../spans.ts';
import type { DashboardState } from './state.ts';

const LABEL_WIDTH = 4;
const LINK_SYMBOLS = { cut: '✗', shaped: '~', whole: '·' } as const;

/** Returns a header and one line for each node and for the clients, or undefined if `width` is too small. */
export function linkMatrix({ nodes, links }: DashboardState, width: number): readonly Line[] | undefined {
  const ends = [...nodes.map(({ node }) => node), CLIENTS];
  const cellWidth = [3, 2, 1].find((cells) => LABEL_WIDTH + cells * ends.length <= width);
  if (cellWidth === undefined) return undefined;
  const linkCell = (from: string, to: string): Span => {
    const broken = links.find(({ link }) => link.from === from && link.to === to);
    const isNone = from === to;
    if (isNone) return span(' '.repeat(cellWidth));
    if (broken?.cut !== undefined) return span(LINK_SYMBOLS.cut.padStart(cellWidth), 'bad');
    if (broken?.shape !== undefined) return span(LINK_SYMBOLS.shaped.padStart(cellWidth), 'fault');
    return span(LINK_SYMBOLS.whole.padStart(cellWidth), 'dim');
  };
  const header = [
    span('→'.padEnd(LABEL_WIDTH), 'title'),
    ...ends.map((end) => span(abbreviate(end, cellWidth), 'title')),
  ];
  return [
    header,
    ...ends.map((from) => [
      cell(endpointLabel(from), LABEL_WIDTH, 'bold'),
      ...ends.map((to) => linkCell(from, to)),
    ]),
  ];
}

function endpointLabel(end: string): string {
  return end === CLIENTS ? 'cl' : end;
}

/** Abbreviates a column header to `cellWidth` cells by keeping the end of the name. The row labels have the full names. */
function abbreviate(end: string, cellWidth: number): string {
  const name = endpointLabel(end);
  if (name.length < cellWidth) return name.padStart(cellWidth);
  return cellWidth === 1
    ? name.slice(-1)
    : name.slice(-(cellWidth === 3 ? 2 : cellWidth)).padStart(cellWidth);
}
