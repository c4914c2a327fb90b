/**
 * Describes a set of cut links, as two sides if possible and otherwise link by link. Used for partitions that a plan
 * specifies as a list of links instead of a shape.
 */
import type { NodeId } from '../systems/contract.ts';
import type { Direction } from './entry.ts';
import { cutText } from './grudge.ts';
import { CLIENTS, type Endpoint, type Link } from './host.ts';

interface PartitionSides {
  readonly firstSide: readonly Endpoint[];
  readonly secondSide: readonly Endpoint[];
  /** The direction of the cut, relative to the side `firstSide`. */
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
  const sides = findPartitionSides(links);
  if (sides === undefined) return { isolated: [], about: describeEachLink(links) };
  const { firstSide, secondSide, direction } = sides;
  const isFar =
    firstSide.includes(CLIENTS) || (!secondSide.includes(CLIENTS) && secondSide.length < firstSide.length);
  if (!isFar) return { isolated: firstSide, about: cutText(firstSide, secondSide, direction) };
  return {
    isolated: secondSide,
    about: cutText(secondSide, firstSide, direction === 'both' ? 'both' : 'in'),
  };
}

/** Returns two sets of endpoints if the cut is exactly all links between them, in one or both directions. */
function findPartitionSides(links: readonly Link[]): PartitionSides | undefined {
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
  const firstSide = froms(first.to);
  const secondSide = tos(first.from);
  if (firstSide.some((end) => secondSide.includes(end))) return undefined;
  const isOut = ({ from, to }: Link): boolean => firstSide.includes(from) && secondSide.includes(to);
  const isIn = ({ from, to }: Link): boolean => secondSide.includes(from) && firstSide.includes(to);
  const outboundCount = links.filter(isOut).length;
  const inboundCount = links.filter(isIn).length;
  const all = firstSide.length * secondSide.length;
  if (outboundCount + inboundCount !== links.length || outboundCount !== all) return undefined;
  if (inboundCount === 0) return { firstSide, secondSide, direction: 'out' };
  return inboundCount === all ? { firstSide, secondSide, direction: 'both' } : undefined;
}

function describeEachLink(links: readonly Link[]): string {
  const isCut = (from: Endpoint, to: Endpoint): boolean =>
    links.some((link) => link.from === from && link.to === to);
  const linkTexts = links.flatMap(({ from, to }) => {
    if (!isCut(to, from)) return [cutText([from], [to], 'out')];
    // Describe a bidirectional cut once, at the direction that is listed first.
    const isFirst = links.find((link) => isLinkBetween(link, from, to))!.from === from;
    return isFirst ? [cutText([from], [to], 'both')] : [];
  });
  const rest = linkTexts.length > MAX_LISTED_CUTS ? `, and ${linkTexts.length - MAX_LISTED_CUTS} more` : '';
  return linkTexts.slice(0, MAX_LISTED_CUTS).join(', ') + rest;
}

function isLinkBetween({ from, to }: Link, one: Endpoint, other: Endpoint): boolean {
  return (from === one && to === other) || (from === other && to === one);
}

function uniqueEndpoints(links: readonly Link[], end: 'from' | 'to'): Endpoint[] {
  return [...new Set(links.map((link) => link[end]))];
}
