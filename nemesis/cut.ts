/**
 * Describes a set of cut links, as two sides if possible and otherwise link by link. Used for partitions that a plan
 * specifies as a list of links instead of a shape.
 */
import type { NodeId } from '../systems/contract.ts';
import type { Direction } from './entry.ts';
import { cutText } from './grudge.ts';
import { CLIENTS, type Endpoint, type Link } from './host.ts';

interface PartitionSides {
  readonly near: readonly Endpoint[];
  readonly far: readonly Endpoint[];
  /** The direction of the cut, relative to the side `near`. */
  readonly direction: Direction;
}

/** Maximum number of cuts listed individually. */
const MAX_LISTED_CUTS = 6;

/**
 * Describes a cut. `isolated` is the side without the clients, or else the smaller side. The list is empty if the cut
 * does not have two sides.
 */
export function describeCut(links: readonly Link[]): {
  readonly isolated: readonly NodeId[];
  readonly about: string;
} {
  const sides = sidesOf(links);
  if (sides === undefined) return { isolated: [], about: describeEachLink(links) };
  const { near, far, direction } = sides;
  const isFar = near.includes(CLIENTS) || (!far.includes(CLIENTS) && far.length < near.length);
  if (!isFar) return { isolated: near, about: cutText(near, far, direction) };
  return { isolated: far, about: cutText(far, near, direction === 'both' ? 'both' : 'in') };
}

/** Returns two sets of endpoints if the cut is exactly all links between them, in one or both directions. */
function sidesOf(links: readonly Link[]): PartitionSides | undefined {
  const first = links[0];
  if (first === undefined) return undefined;
  const tos = (start: Endpoint): Endpoint[] =>
    uniqueEndpoints(
      links.filter(({ from }) => from === start),
      'to',
    );
  const froms = (end: Endpoint): Endpoint[] =>
    uniqueEndpoints(
      links.filter(({ to }) => to === end),
      'from',
    );
  const [near, far] = [froms(first.to), tos(first.from)];
  if (near.some((end) => far.includes(end))) return undefined;
  const isOut = ({ from, to }: Link): boolean => near.includes(from) && far.includes(to);
  const isIn = ({ from, to }: Link): boolean => far.includes(from) && near.includes(to);
  const out = links.filter(isOut).length;
  const back = links.filter(isIn).length;
  const all = near.length * far.length;
  if (out + back !== links.length || out !== all) return undefined;
  if (back === 0) return { near, far, direction: 'out' };
  return back === all ? { near, far, direction: 'both' } : undefined;
}

function describeEachLink(links: readonly Link[]): string {
  const isCut = (from: Endpoint, to: Endpoint): boolean =>
    links.some((link) => link.from === from && link.to === to);
  const told = links.flatMap(({ from, to }) => {
    if (!isCut(to, from)) return [cutText([from], [to], 'out')];
    // Describe a bidirectional cut once, at the direction that is listed first.
    const isFirst = links.find((link) => linksEndpoints(link, from, to))!.from === from;
    return isFirst ? [cutText([from], [to], 'both')] : [];
  });
  const rest = told.length > MAX_LISTED_CUTS ? `, and ${told.length - MAX_LISTED_CUTS} more` : '';
  return told.slice(0, MAX_LISTED_CUTS).join(', ') + rest;
}

function linksEndpoints({ from, to }: Link, one: Endpoint, other: Endpoint): boolean {
  return (from === one && to === other) || (from === other && to === one);
}

function uniqueEndpoints(links: readonly Link[], end: 'from' | 'to'): Endpoint[] {
  return [...new Set(links.map((link) => link[end]))];
}
