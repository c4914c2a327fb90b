/** Cuts and counts the links between nodes with one nftables table, through which all packets are routed (`wiring.ts`). */
import type { CutMode, Endpoint, Link, LinkCounters } from '../../../../nemesis/host.ts';
import { linkKey } from '../../../../nemesis/link-table.ts';
import {
  addressOf,
  CLIENTS_ADDRESS,
  STATUS_SOURCE_ADDRESS,
  type AddressedNodes,
} from '../../../../platform/sandbox/addresses.ts';
import { runCommand } from '../../../../platform/sandbox/run-command.ts';
import { hubCommands, hubRules } from './hub.ts';
import { countingRules, declareLinkSet, elementOf, fillCommands, partFor, rulesFor } from './link-sets.ts';
import { FIREWALL_MARK, SHAPER_DEVICE } from './shaper.ts';

const NFT_TABLE = 'ip faultline';
/** The sets of the cut links. */
const STALLED = 'stalled';
const REFUSED = 'refused';
const COUNTER_OPTIONS = 'size 65535; flags dynamic; counter;';
/**
 * Packets are counted before and after the cut. A marked packet goes through the shaper (`shaper.ts`) first.
 *
 * On a link that is cut by reset, resets pass uncounted in both directions: the kernel's own answer to a rejected
 * packet travels on the reverse link, and would otherwise be rejected too. A new connection is also refused if only its
 * replies would cross the cut.
 */
const ACCEPT_RESET_RULES = [false, true]
  .map((isReversed) => rulesFor(REFUSED, 'tcp flags & rst == rst accept', { isReversed, isTcp: true }))
  .join('\n');
/**
 * A silent node exchanges no packet with another node. Each segment that it sends is answered with a reset, so that its kernel
 * forgets the connection, and does not repeat the FIN after the restart.
 */
const SILENCE_RULES = `set silent { type ipv4_addr; }
  chain silence {
    type filter hook forward priority -1;
    ip saddr { ${CLIENTS_ADDRESS}, ${STATUS_SOURCE_ADDRESS} } accept
    ip daddr { ${CLIENTS_ADDRESS}, ${STATUS_SOURCE_ADDRESS} } accept
    ip saddr @silent meta l4proto tcp reject with tcp reset
    ip saddr @silent drop
    ip daddr @silent drop
  }`;
const NFT_RULES = `table ${NFT_TABLE} {
  ${declareLinkSet('offered', COUNTER_OPTIONS)}
  ${declareLinkSet('delivered', COUNTER_OPTIONS)}
  ${declareLinkSet(STALLED)}
  ${declareLinkSet(REFUSED)}
  set counted { type inet_service; }
  set vacated { type ipv4_addr; }
  ${SILENCE_RULES}
  chain link {
    ip saddr @vacated drop
    ip daddr @vacated drop
    tcp flags & rst == rst ip daddr @silent accept
    ip daddr 127.0.0.0/8 return
    ${ACCEPT_RESET_RULES}
    ${countingRules('offered')}
    meta mark ${FIREWALL_MARK} return
    goto passage
  }
  chain passage {
    ip saddr @vacated drop
    ip daddr @vacated drop
    ${ACCEPT_RESET_RULES}
    ${rulesFor(STALLED, 'drop')}
    ${rulesFor(REFUSED, 'tcp flags & (syn | ack) == syn reject with tcp reset', { isReversed: true, isTcp: true })}
    ${rulesFor(REFUSED, 'reject with tcp reset', { isTcp: true })}
    ${rulesFor(REFUSED, 'drop')}
    ${countingRules('delivered')}
  }
  chain forward { type filter hook forward priority 0; iifname "${SHAPER_DEVICE}" goto passage; jump link; }
  chain input { type filter hook input priority 0; iifname "${SHAPER_DEVICE}" goto passage; jump link; }
  chain output { type filter hook output priority 0; jump link; }
}`;

interface NftListOutput {
  readonly nftables: readonly {
    readonly set?: {
      readonly name: string;
      readonly elem?: readonly {
        readonly elem?: {
          readonly val: { readonly concat: readonly (string | number)[] };
          readonly counter?: { readonly bytes: number };
        };
      }[];
    };
  }[];
}

export class Network {
  readonly #nodes: AddressedNodes;
  #cuts: ReadonlyMap<string, { readonly link: Link; readonly set: string }> = new Map();
  readonly #countedPorts = new Set<number>();
  /** The addresses that each node has left. */
  readonly #formerAddresses = new Map<Endpoint, string[]>();
  readonly #silentNodes = new Set<string>();
  /** The nodes that the hub connects. */
  #hubNodes: AddressedNodes['nodes'] = [];

  constructor(nodes: AddressedNodes) {
    this.#nodes = nodes;
  }

  async setUp(): Promise<void> {
    try {
      await this.#applyCommands([NFT_RULES, hubRules(this.#nodes.nodes)]);
      this.#hubNodes = this.#nodes.nodes;
    } catch {
      // Few programs need the hub, so a kernel without `nft_dup_netdev` still runs the others.
      await this.#applyCommands([NFT_RULES]);
    }
  }

  async cut(links: readonly Link[], mode: CutMode): Promise<void> {
    if (mode === 'discard') throw new Error('mode `discard` does not apply to the TCP streams of a program');
    const set = mode === 'reset' ? REFUSED : STALLED;
    const cuts = new Map([...this.#cuts, ...links.map((link) => [linkKey(link), { link, set }] as const)]);
    await this.#applyCommands([...this.#cutCommands(cuts), ...hubCommands('add', links, this.#hubNodes)]);
    this.#cuts = cuts;
  }

  async heal(links: readonly Link[]): Promise<void> {
    const cuts = new Map(this.#cuts);
    const healed = links.filter((link) => cuts.delete(linkKey(link)));
    await this.#applyCommands([...this.#cutCommands(cuts), ...hubCommands('delete', healed, this.#hubNodes)]);
    this.#cuts = cuts;
  }

  /** Call when `node` has a new address, before packets can reach that. Its cuts and its silence follow it, and the packets of its old address vanish. */
  async onMoved(node: Endpoint, from: string): Promise<void> {
    this.#formerAddresses.getOrInsert(node, []).push(from);
    const vacated = new Set([...this.#formerAddresses.values()].flat()).difference(
      new Set(this.#nodes.nodes.map(this.#addressOf)),
    );
    await this.#applyCommands([
      ...this.#cutCommands(this.#cuts),
      ...this.#silenceCommands(),
      `flush set ${NFT_TABLE} vacated`,
      `add element ${NFT_TABLE} vacated { ${[...vacated].join(', ')} }`,
    ]);
  }

  async setSilent(node: string, isSilent: boolean): Promise<void> {
    if (this.#silentNodes.has(node) === isSilent) return;
    this.#silentNodes[isSilent ? 'add' : 'delete'](node);
    await this.#applyCommands(this.#silenceCommands());
  }

  /** The counters of a port begin when they are first read. */
  async counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    const newPorts = new Set(links.flatMap(({ port }) => port ?? [])).difference(this.#countedPorts);
    await this.#applyCommands([...newPorts].map((port) => `add element ${NFT_TABLE} counted { ${port} }`));
    for (const port of newPorts) this.#countedPorts.add(port);

    const text = await runCommand(['nft', '-j', 'list', 'table', ...NFT_TABLE.split(' ')]);
    const bytes = new Map<string, number>();
    for (const { set } of (JSON.parse(text) as NftListOutput).nftables) {
      for (const { elem } of set?.elem ?? []) {
        if (elem?.counter) bytes.set(`${set?.name} ${elem.val.concat.join(' . ')}`, elem.counter.bytes);
      }
    }
    const addressesOf = (end: Endpoint): string[] => [
      ...new Set([this.#addressOf(end), ...(this.#formerAddresses.get(end) ?? [])]),
    ];
    const read = (set: string, link: Link): number =>
      addressesOf(link.from)
        .flatMap((from) => addressesOf(link.to).map((to) => elementOf({ ...link, from, to }, String)))
        .reduce((sum, element) => sum + (bytes.get(`${partFor(set, link)} ${element}`) ?? 0), 0);
    return links.map((link) => ({ offered: read('offered', link), delivered: read('delivered', link) }));
  }

  #cutCommands(cuts: ReadonlyMap<string, { readonly link: Link; readonly set: string }>): readonly string[] {
    return [STALLED, REFUSED].flatMap((name) => {
      const links = [...cuts.values()].flatMap(({ link, set }) => (set === name ? link : []));
      return fillCommands(NFT_TABLE, name, links, this.#addressOf);
    });
  }

  #silenceCommands(): readonly string[] {
    const add = (node: string): string => `add element ${NFT_TABLE} silent { ${this.#addressOf(node)} }`;
    return [`flush set ${NFT_TABLE} silent`, ...[...this.#silentNodes].map(add)];
  }

  /** The steps are one transaction, so that no packet passes while a link changes mode. */
  async #applyCommands(steps: readonly string[]): Promise<void> {
    if (steps.length > 0) await runCommand(['nft', '-f', '-'], { input: steps.join('\n') });
  }

  readonly #addressOf = (end: Endpoint): string => addressOf(end, this.#nodes);
}
