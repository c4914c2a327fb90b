/** Sets of links in nftables. Each has two parts: one for whole links, and one for the links that are narrowed to a port. */
import type { Endpoint, Link } from '../../../../nemesis/host.ts';

const PORTS_SUFFIX = '_ports';
const PORT_FIELDS = ['tcp dport', 'tcp sport', 'udp dport', 'udp sport'];

export const declareLinkSet = (name: string, options = ''): string =>
  `set ${name} { type ipv4_addr . ipv4_addr; ${options} }
  set ${name}${PORTS_SUFFIX} { type ipv4_addr . ipv4_addr . inet_service; ${options} }`;

/** Returns the part of the set `name` that has `link`. */
export const partFor = (name: string, { port }: Link): string =>
  name + (port === undefined ? '' : PORTS_SUFFIX);

/** Returns the rules that apply `rule` to each packet whose link, or with `isReversed` the opposite one, is in the set. */
export function rulesFor(name: string, rule: string, { isReversed = false, isTcp = false } = {}): string {
  const pair = isReversed ? 'ip daddr . ip saddr' : 'ip saddr . ip daddr';
  const ports = PORT_FIELDS.filter((field) => !isTcp || field.startsWith('tcp'));
  return [`${pair} @${name}`, ...ports.map((field) => `${pair} . ${field} @${name}${PORTS_SUFFIX}`)]
    .map((isInSet) => `${isTcp ? 'meta l4proto tcp ' : ''}${isInSet} ${rule}`)
    .join('\n');
}

/** Returns the rules that count each packet in the set. Only the ports in the set `counted` have counters of their own. */
export function countingRules(name: string): string {
  const onPort = (field: string): string =>
    `${field} @counted update @${name}${PORTS_SUFFIX} { ip saddr . ip daddr . ${field} }`;
  return [`update @${name} { ip saddr . ip daddr }`, ...PORT_FIELDS.map(onPort)].join('\n');
}

export const elementOf = ({ from, to, port }: Link, addressOf: (end: Endpoint) => string): string =>
  [addressOf(from), addressOf(to), ...(port === undefined ? [] : [port])].join(' . ');

/** Returns the commands that replace the contents of a set. In one transaction, no packet sees it empty. */
export function fillCommands(
  table: string,
  name: string,
  links: readonly Link[],
  addressOf: (end: Endpoint) => string,
): string[] {
  return [
    `flush set ${table} ${name}`,
    `flush set ${table} ${name}${PORTS_SUFFIX}`,
    ...links.map((link) => `add element ${table} ${partFor(name, link)} { ${elementOf(link, addressOf)} }`),
  ];
}
