/**
 * Blocks and counts packets on one machine, in a separate nftables table. Packets between nodes are blocked at the
 * receiver, and packets to and from clients at the node. A cut is a set element with a timeout that the harness renews,
 * so the cut expires if the harness is lost. SSH traffic is never blocked.
 */
import {
  CLIENTS,
  type CutMode,
  type Endpoint,
  type Link,
  type LinkCounters,
} from '../../../../nemesis/host.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { LEASE_SECONDS } from './agent-script.ts';
import { findOtherRuns } from './claim.ts';
import type { Machine } from './survey.ts';

/** In ms. */
const RENEWAL_INTERVAL_MS = 1500;
const PROTOCOLS = ['icmp', 'tcp', 'udp', 'sctp'];
/** The sets of each link. `reverse_reset` is filled while the opposite direction is reset. */
const LINK_NFT_SET_NAMES = ['stall', 'reset', 'reverse_reset'] as const;

export interface FirewallOptions {
  readonly machine: Machine;
  readonly machines: readonly Machine[];
  /** Returns how a link is cut now. */
  readonly modeOf: (link: Link) => CutMode | undefined;
  /** The ports that clients use. The set grows as they connect. */
  readonly ports: ReadonlySet<number>;
}

export class Firewall {
  readonly #options: FirewallOptions;
  readonly #table: string;
  /** The links that this machine cuts. The link at index N has the chain `linkN`. */
  readonly #links: readonly Link[];
  #updateQueue: Promise<unknown> = Promise.resolve();
  #renewalTimer: NodeJS.Timeout | undefined;

  constructor(options: FirewallOptions) {
    const { node, agent } = options.machine;
    this.#options = options;
    this.#table = `ip faultline_${agent.run}`;
    const senders: Endpoint[] = [CLIENTS, ...this.#peers.map((peer) => peer.node)];
    this.#links = [{ from: node, to: CLIENTS }, ...senders.map((from) => ({ from, to: node }))];
  }

  async install(): Promise<void> {
    const { agent } = this.#options.machine;
    if ((await agent.request('command -v nft')).status !== 0)
      throw new Error(
        `network faults need nft on ${agent.name}; on Debian or Ubuntu: apt-get install nftables`,
      );
    await agent.requestOutput(': >rules');
    await this.#runNft([
      this.#rulesetText(),
      ...this.#fillSetCommands('ports', [...this.#options.ports]),
    ]).catch((error: Error) => {
      const need = /not supported|No such file/.test(error.message)
        ? 'the kernel modules nf_tables, nft_objref and nft_reject_ipv4'
        : 'root, or sudo without a password for nft';
      throw new Error(`network faults need ${need}: ${error.message}`);
    });
  }

  /** Applies the current cuts, and keeps renewing them. */
  update(): Promise<void> {
    const update = this.#updateQueue.then(() => this.#apply());
    this.#updateQueue = update.catch(() => undefined);
    return update;
  }

  /** Returns a function that gives the counters of a link that this machine cuts. */
  async counters(): Promise<(link: Link) => LinkCounters> {
    const text = await this.#options.machine.agent.requestOutput(
      `$root nft list counters table ${this.#table}`,
    );
    const bytes = new Map(
      [...text.matchAll(/counter (\w+) \{\s*packets \d+ bytes (\d+)/g)].map(([, name, count]) => [
        name,
        Number(count),
      ]),
    );
    return ({ from, to }) => {
      const index = this.#links.findIndex((link) => link.from === from && link.to === to);
      const offered = bytes.get(`link${index}_offered`);
      const delivered = bytes.get(`link${index}_delivered`);
      if (offered === undefined || delivered === undefined)
        throw new Error(`no counters from ${from} to ${to}`);
      return { offered, delivered };
    };
  }

  get #peers(): readonly Machine[] {
    return this.#options.machines.filter((other) => other !== this.#options.machine);
  }

  async #apply(): Promise<void> {
    const { machine, modeOf, ports } = this.#options;
    clearTimeout(this.#renewalTimer);
    const sets = this.#links.flatMap(({ from, to }, index) => {
      const mode = modeOf({ from, to });
      const reverse = modeOf({ from: to, to: from });
      const isOn = { stall: mode === 'stall', reset: mode === 'reset', reverse_reset: reverse === 'reset' };
      return LINK_NFT_SET_NAMES.map((state) => ({ name: `link${index}_${state}`, isOn: isOn[state] }));
    });
    const hasCuts = sets.some(({ isOn }) => isOn);
    // If a renewal fails, the cut expires, and the counters show that the fault was not in effect.
    if (hasCuts)
      this.#renewalTimer = setTimeout(
        () => this.update().catch(() => undefined),
        RENEWAL_INTERVAL_MS,
      ).unref();
    const spared = hasCuts ? (await findOtherRuns(machine.agent)).flatMap((other) => other.ports) : [];
    const leased = PROTOCOLS.map((protocol) => `${protocol} timeout ${LEASE_SECONDS}s`);
    await this.#runNft([
      ...this.#fillSetCommands('ports', [...ports]),
      ...this.#fillSetCommands(
        'spared',
        [...new Set(spared)].filter((port) => !ports.has(port)),
      ),
      ...sets.flatMap(({ name, isOn }) => this.#fillSetCommands(name, isOn ? leased : [])),
    ]);
  }

  #fillSetCommands(set: string, elements: readonly (string | number)[]): readonly string[] {
    const added =
      elements.length === 0 ? [] : [`add element ${this.#table} ${set} { ${elements.join(', ')} }`];
    return [`flush set ${this.#table} ${set}`, ...added];
  }

  /** Runs the commands as one transaction. */
  async #runNft(commands: readonly string[]): Promise<void> {
    await this.#options.machine.agent.requestOutput(
      `printf '%s\\n' ${shellWord(commands.join('\n'))} | $root nft -f -`,
    );
  }

  /** `spared` holds the ports of other runs on the machine. */
  #rulesetText(): string {
    const sshPorts = `{ ${[...new Set(this.#options.machines.map(({ sshPort }) => sshPort))].join(', ')} }`;
    const passSsh = `tcp dport ${sshPorts} return; tcp sport ${sshPorts} return`;
    const forTcpAndUdp = (match: string): string => `tcp ${match}; udp ${match}`;
    const peers = this.#peers.map(({ sourceAddresses }) => `{ ${sourceAddresses.join(', ')} }`);
    return `table ${this.#table} {
      set ports { type inet_service; }
      set spared { type inet_service; }
      ${this.#links.map((_, index) => linkRules(`link${index}`)).join('\n')}
      chain input {
        type filter hook input priority -10;
        iif lo return; ${passSsh}
        ${forTcpAndUdp('dport @spared return')}; ${forTcpAndUdp('sport @spared return')}
        ${peers.map((addresses, index) => `ip saddr ${addresses} goto link${index + 2}`).join('\n')}
        ${forTcpAndUdp('dport @ports goto link1')}
      }
      chain output {
        type filter hook output priority -10;
        oif lo return; ${passSsh}
        ${peers.map((addresses) => `ip daddr ${addresses} return`).join('\n')}
        ${forTcpAndUdp('sport @ports goto link0')}
      }
    }`;
  }
}

/** A cut in mode `reset` rejects packets with TCP RST packets, so those must pass in both directions and are not counted. */
function linkRules(link: string): string {
  const [stall, reset, reverseReset] = LINK_NFT_SET_NAMES.map((state) => `meta l4proto @${link}_${state}`);
  return `${LINK_NFT_SET_NAMES.map((state) => `set ${link}_${state} { type inet_proto; flags timeout; }`).join('\n')}
    counter ${link}_offered { }
    counter ${link}_delivered { }
    chain ${link} {
      ${reset} tcp flags & rst == rst accept
      ${reverseReset} tcp flags & rst == rst accept
      counter name ${link}_offered
      ${stall} drop
      ${reverseReset} tcp flags & (syn | ack) == syn reject with tcp reset
      ${reset} ip protocol tcp reject with tcp reset
      ${reset} drop
      counter name ${link}_delivered
    }`;
}
