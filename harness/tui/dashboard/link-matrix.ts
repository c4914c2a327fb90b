/** A matrix of link states, with a row per sender and a column per receiver. */
import { CLIENTS } from '../../../nemesis/host.ts';
import { cell, span, type Line, type Span } from '../spans.ts';
import type { DashboardState } from './state.ts';

const LABEL_WIDTH = 4;
const LINK_SYMBOLS = { cut: '✗', shaped: '~', whole: '·' } as const;

/** Returns a header and one line for each node and for the clients, or undefined if `width` is too small. */
export function linkMatrix({ nodes, links }: DashboardState, width: number): readonly Line[] | undefined {
  const ends = [...nodes.map(({ node }) => node), CLIENTS];
  const wide = [3, 2, 1].find((cells) => LABEL_WIDTH + cells * ends.length <= width);
  if (wide === undefined) return undefined;
  const of = (from: string, to: string): Span => {
    const broken = links.find(({ link }) => link.from === from && link.to === to);
    const isNone = from === to;
    if (isNone) return span(' '.repeat(wide));
    if (broken?.cut !== undefined) return span(LINK_SYMBOLS.cut.padStart(wide), 'bad');
    if (broken?.shape !== undefined) return span(LINK_SYMBOLS.shaped.padStart(wide), 'fault');
    return span(LINK_SYMBOLS.whole.padStart(wide), 'dim');
  };
  const header = [
    span('→'.padEnd(LABEL_WIDTH), 'title'),
    ...ends.map((end) => span(abbreviate(end, wide), 'title')),
  ];
  return [
    header,
    ...ends.map((from) => [cell(nameOf(from), LABEL_WIDTH, 'bold'), ...ends.map((to) => of(from, to))]),
  ];
}

function nameOf(end: string): string {
  return end === CLIENTS ? 'cl' : end;
}

/** Abbreviates a column header to `wide` cells by keeping the end of the name. The row labels have the full names. */
function abbreviate(end: string, wide: number): string {
  const name = nameOf(end);
  if (name.length < wide) return name.padStart(wide);
  return wide === 1 ? name.slice(-1) : name.slice(-(wide === 3 ? 2 : wide)).padStart(wide);
}
