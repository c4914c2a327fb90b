/**
 * Link syntax in plans: `n1>n2` is one direction, `n1-n2` is both directions, and `clients` stands for all clients. A
 * two-way link parses to two `Link` objects.
 */
import { z } from 'zod';
import type { Endpoint, Link } from '../../../nemesis/host.ts';

const ENDPOINT_PATTERN = '[A-Za-z0-9][\\w-]*';
/** Matches a link. A two-way link between names that contain `-` must be written with `<>`. */
const LINK_PATTERN = new RegExp(`^(?:(${ENDPOINT_PATTERN})(>|<>)(${ENDPOINT_PATTERN})|(\\w+)(-)(\\w+))$`);
const LINK_ERROR_TEXT = 'a link such as n1>n2, or n1-n2 for both ways';

function splitLink(text: string): readonly string[] {
  return (LINK_PATTERN.exec(text) ?? []).slice(1).filter((part) => part !== undefined);
}

/** Returns the two ends of a written link, or undefined if the text is not a link. */
export function parseLinkEnds(text: string): readonly string[] | undefined {
  const [from, , to] = splitLink(text);
  return from === undefined || to === undefined ? undefined : [from, to];
}

const linkCodec = z.codec(
  z.unknown().meta({ type: 'string', pattern: LINK_PATTERN.source }),
  z.custom<readonly Link[]>(),
  {
    decode: (input, { issues }): readonly Link[] => {
      const [from, arrow, to] = typeof input === 'string' ? splitLink(input) : [];
      if (from === undefined || to === undefined || from === to) {
        issues.push({ code: 'custom', input, message: LINK_ERROR_TEXT });
        return [];
      }
      return arrow === '>'
        ? [{ from, to }]
        : [
            { from, to },
            { from: to, to: from },
          ];
    },
    encode: ([first, second]) => {
      const { from, to } = first!;
      return `${from}${second === undefined ? '>' : `${from}${to}`.includes('-') ? '<>' : '-'}${to}`;
    },
  },
);

/** A list of links, without duplicates. */
export const linksField = z.codec(
  z.array(linkCodec, { error: 'a list of links' }).min(1, { error: 'at least one link' }),
  z.custom<readonly Link[]>(),
  { decode: (written) => uniqueLinks(written.flat()), encode: groupBidirectionalLinks },
);

/** Groups each link with its reverse, if present, so that the pair can be written as `n1-n2`. */
export function groupBidirectionalLinks(links: readonly Link[]): (readonly Link[])[] {
  const has = (from: Endpoint, to: Endpoint): Link | undefined =>
    links.find((other) => other.from === from && other.to === to);
  return uniqueLinks(links).flatMap(({ from, to }, index, all) => {
    const hasReverse = has(to, from);
    if (hasReverse === undefined) return [[{ from, to }]];
    const isFirst = !all.slice(0, index).some((other) => other.from === to && other.to === from);
    return isFirst ? [[{ from, to }, hasReverse]] : [];
  });
}

function uniqueLinks(links: readonly Link[]): Link[] {
  return [...new Map(links.map((link) => [`${link.from}>${link.to}`, link])).values()];
}
