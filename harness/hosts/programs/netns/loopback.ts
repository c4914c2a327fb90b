/**
 * Leads clients to the servers on a node's loopback device, with address translation in the node's own namespace. Their packets have
 * crossed the link by then, so faults apply as usual. A node without such a server gets no rules.
 */
import { fileURLToPath } from 'node:url';
import { isDeepStrictEqual } from 'node:util';
import { builtModule } from '../../../../platform/node/built.ts';
import { namespaceProcessLister } from '../../../../platform/os/processes.ts';
import {
  addressOf,
  CLIENTS_ADDRESS,
  STATUS_SOURCE_ADDRESS,
  type AddressedNodes,
} from '../../../../platform/sandbox/addresses.ts';
import { runCommand } from '../../../../platform/sandbox/run-command.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import { HelperProcess } from '../nodes/helper.ts';
import type { Loopbacks } from '../nodes/loopback.ts';
import { listenersOf, type Listener } from './listeners.ts';
import type { RelayCalls } from './relay-main.ts';

/** Readiness checks look for new servers too. This interval finds those that start later. */
const REFRESH_INTERVAL_MS = 1000;
const TABLE = 'ip faultline_loopback';
const LOOPBACK_IPV4 = '127.0.0.1';
const LOOPBACK_IPV6 = '1'.padStart(32, '0');

export class NamespaceLoopbacks implements Loopbacks {
  readonly #run: AddressedNodes;
  readonly #fileOf: (node: NodeId) => string;
  readonly #nodes = new Map<NodeId, NodeLoopback>();
  #timer: NodeJS.Timeout | undefined;

  /** `fileOf` returns the file of a node's network namespace. */
  constructor(run: AddressedNodes, fileOf: (node: NodeId) => string) {
    this.#run = run;
    this.#fileOf = fileOf;
  }

  open(nodes: readonly NodeId[]): void {
    for (const node of nodes)
      this.#nodes.set(node, new NodeLoopback(this.#fileOf(node), () => addressOf(node, this.#run)));
    this.#timer = setInterval(() => void this.refresh(), REFRESH_INTERVAL_MS).unref();
  }

  async refresh(): Promise<void> {
    await Promise.all([...this.#nodes.values()].map((node) => node.refresh()));
  }

  serves(node: NodeId, port: number): boolean {
    return this.#nodes.get(node)?.targets.has(port) === true;
  }

  placeOf(node: NodeId, port: number): ReturnType<Loopbacks['placeOf']> {
    if (this.#nodes.get(node)?.ports.has(port) !== true) return null;
    return this.serves(node, port) ? 'loopback' : 'address';
  }

  /** A relay is in its node's namespace, but is no process of the program. */
  isRelay(node: NodeId, pid: number): boolean {
    return [...(this.#nodes.get(node)?.relays.values() ?? [])].some((relay) => relay.pid === pid);
  }

  async refusals(): ReturnType<Loopbacks['refusals']> {
    const ofNodes = [...this.#nodes].map(async ([node, loopback]) =>
      (await loopback.refusedCallers()).flatMap(({ host, port }) =>
        this.#run.nodes
          .filter((from) => addressOf(from, this.#run) === host)
          .map((from) => ({ from, node, port })),
      ),
    );
    return (await Promise.all(ofNodes)).flat();
  }

  async close(): Promise<void> {
    clearInterval(this.#timer);
    const nodes = [...this.#nodes.values()];
    this.#nodes.clear();
    await Promise.all(nodes.map((node) => node.close()));
  }
}

interface Relay {
  readonly helper: HelperProcess<RelayCalls>;
  readonly port: number;
  readonly pid: number;
}

class NodeLoopback {
  /** Where the connections to each port are led. */
  targets: ReadonlyMap<number, Listener> = new Map();
  /** The ports at which the node listens, on any address. */
  ports: ReadonlySet<number> = new Set();
  /** By the port of their server. */
  readonly relays = new Map<number, Relay>();
  readonly #publicPorts = new Set<number>();
  readonly #enter: readonly string[];
  readonly #processes: () => readonly number[];
  readonly #address: () => string;
  #work: Promise<void> = Promise.resolve();
  #isWaiting = false;

  constructor(file: string, address: () => string) {
    this.#enter = ['nsenter', `--net=${file}`];
    this.#processes = namespaceProcessLister(file);
    this.#address = address;
  }

  /** Resolves after an update that began after this call. */
  refresh(): Promise<void> {
    if (this.#isWaiting) return this.#work;
    this.#isWaiting = true;
    return (this.#work = this.#work.then(() => {
      this.#isWaiting = false;
      // A fault may kill the node meanwhile, and a kernel may lack NAT. The error of the readiness check then names the address to use.
      return this.#update().catch(() => undefined);
    }));
  }

  /** Returns the addresses that were refused, each with the port that it asked for. */
  async refusedCallers(): Promise<readonly Listener[]> {
    if (this.targets.size === 0) return [];
    const text = await runCommand([...this.#enter, 'nft', '-n', `list set ${TABLE} refused`]).catch(() => '');
    return [...text.matchAll(/([\d.]+) \. (\d+)/g)]
      .map(([, host, port]) => ({ host: host!, port: Number(port) }))
      .filter(({ port }) => this.targets.has(port));
  }

  async close(): Promise<void> {
    await this.#work;
    await Promise.all([...this.relays.values()].map(({ helper }) => helper.stop()));
  }

  async #update(): Promise<void> {
    const [pid] = this.#processes();
    if (pid === undefined) return;
    const listeners = await listenersOf(pid);
    const has = (host: string, port: number): boolean =>
      listeners.some((one) => one.host === host && one.port === port);

    for (const [port, relay] of this.relays) {
      if (has(LOOPBACK_IPV6, port) && has(LOOPBACK_IPV4, relay.port)) continue;
      await relay.helper.stop();
      this.relays.delete(port);
    }

    // A server that is down keeps its rule, so that clients reach it as soon as it is back.
    const targets = new Map(this.targets);
    const relayPorts = [...this.relays.values()].map(({ port }) => port);
    this.ports = new Set(listeners.map((one) => one.port));
    for (const port of this.ports) {
      if ([this.#address(), '0.0.0.0', '0'.repeat(32)].some((host) => has(host, port)))
        this.#publicPorts.add(port);
      const ipv4 = listeners.find((one) => one.port === port && one.host.startsWith('127.'));
      if (this.#publicPorts.has(port) || relayPorts.includes(port)) targets.delete(port);
      else if (ipv4 !== undefined) targets.set(port, ipv4);
      else if (has(LOOPBACK_IPV6, port))
        targets.set(port, { host: LOOPBACK_IPV4, port: await this.#relayTo(port) });
    }
    if (isDeepStrictEqual(targets, this.targets)) return;

    const script = 'echo 1 >/proc/sys/net/ipv4/conf/eth0/route_localnet && nft -f -';
    await runCommand([...this.#enter, 'sh', '-c', script], { input: rulesFor(targets) });
    this.targets = targets;
  }

  /** Returns the port of the relay. */
  async #relayTo(port: number): Promise<number> {
    if (!this.relays.has(port)) {
      const main = fileURLToPath(builtModule(import.meta.url, 'relay-main'));
      const helper = await HelperProcess.start<RelayCalls>('the relay', [
        ...this.#enter,
        process.execPath,
        main,
      ]);
      this.relays.set(port, { helper, ...(await helper.call('listen', port)) });
    }
    return this.relays.get(port)!.port;
  }
}

/** The server sees its clients on localhost, as it expects. Connections to other ports are not tracked, so they stay as they were. */
function rulesFor(targets: ReadonlyMap<number, Listener>): string {
  const each = (rule: (port: number, target: Listener) => string): string =>
    [...targets].map(([port, target]) => rule(port, target)).join('\n');
  const clients = `{ ${CLIENTS_ADDRESS}, ${STATUS_SOURCE_ADDRESS} }`;
  return `add table ${TABLE}
flush table ${TABLE}
table ${TABLE} {
  set refused { type ipv4_addr . inet_service; size 65535; flags dynamic; }
  chain arriving { type filter hook prerouting priority raw;
    ${each((port) => `ip saddr ${clients} tcp dport ${port} accept`)}
    ${each((port) => `iifname "eth0" tcp dport ${port} add @refused { ip saddr . tcp dport }`)}
    notrack
  }
  chain leaving { type filter hook output priority raw;
    ${each((_, { port }) => `tcp sport ${port} accept`)}
    notrack
  }
  chain destination { type nat hook prerouting priority dstnat;
    ${each((port, target) => `tcp dport ${port} dnat to ${target.host}:${target.port}`)}
  }
  chain source { type nat hook input priority 100; ct status dnat snat to ${LOOPBACK_IPV4}; }
}
`;
}
