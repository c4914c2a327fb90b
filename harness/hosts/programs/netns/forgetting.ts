/** Drops every packet of some TCP connections for ever, as a firewall does that has lost its state. */
import { CLIENTS, type Endpoint, type Link } from '../../../../nemesis/host.ts';
import { runCommand } from '../../../../platform/sandbox/run-command.ts';

const TABLE = 'ip faultline_forgotten';
/** A new connection may have the addresses and ports of a forgotten one. */
const RULES = `table ${TABLE} {
  set connections { type ipv4_addr . inet_service . ipv4_addr . inet_service; size 65535; flags dynamic; }
  chain passage {
    tcp flags & syn == syn delete @connections { ip saddr . tcp sport . ip daddr . tcp dport }
    ip saddr . tcp sport . ip daddr . tcp dport @connections drop
  }
  ${['forward', 'input', 'output'].map((hook) => `chain ${hook} { type filter hook ${hook} priority 1; jump passage; }`).join('\n')}
}`;
/** A line of `ss`, without the attempts to connect. A socket of IPv6 shows its addresses as `[::ffff:10.9.0.1]`. */
const CONNECTION = /^(?!SYN-SENT)\S+ .*?([\d.]+)\]?:(\d+) +\S*?([\d.]+)\]?:(\d+) *$/gm;

export interface ForgettingOptions {
  readonly addressOf: (end: Endpoint) => string;
  /** Returns the file of a node's network namespace. */
  readonly namespaceOf: (node: Endpoint) => string;
}

/** Call while `links` are cut, so that no connection opens meanwhile. */
export async function forgetConnections(
  links: readonly Link[],
  { addressOf, namespaceOf }: ForgettingOptions,
): Promise<void> {
  const listings = [...new Set(links.flatMap(({ from, to }) => [from, to]))].map((end) =>
    runCommand([...(end === CLIENTS ? [] : ['nsenter', `--net=${namespaceOf(end)}`]), 'ss', '-Htn']),
  );
  const elements = [...(await Promise.all(listings)).join('\n').matchAll(CONNECTION)]
    .filter(([, local, localPort, peer, peerPort]) =>
      links.some(
        ({ from, to, port }) =>
          [`${local} ${peer}`, `${peer} ${local}`].includes(`${addressOf(from)} ${addressOf(to)}`) &&
          (port === undefined || [localPort, peerPort].includes(String(port))),
      ),
    )
    .flatMap(([, local, localPort, peer, peerPort]) => [
      `${local} . ${localPort} . ${peer} . ${peerPort}`,
      `${peer} . ${peerPort} . ${local} . ${localPort}`,
    ]);
  const commands = [...new Set(elements)].map((element) => `add element ${TABLE} connections { ${element} }`);
  // Flushing a table removes its rules, and keeps the elements of its sets.
  const input = [`add table ${TABLE}`, `flush table ${TABLE}`, RULES, ...commands].join('\n');
  await runCommand(['nft', '-f', '-'], { input });
}
