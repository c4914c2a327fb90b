/** Cuts and counts the links between nodes with one nftables table, through which all packets are routed (`wiring.ts`). */
import type { CutMode, Link, LinkCounters } from '../../../../nemesis/host.ts';
import {
  addressOf,
  CLIENTS_ADDRESS,
  STATUS_SOURCE_ADDRESS,
  type AddressedNodes,
} from '../../../../platform/sandbox/addresses.ts';
import { runCommand } from '../../../../platform/sandbox/run-command.ts';
import { hubCommands, hubRules } from './hub.ts';
import { FIREWALL_MARK, SHAPER_DEVICE } from './shaper.ts';

const NFT_TABLE = 'ip faultline';
/** Name of the nftables set that holds the cut links of each mode. */
const NFT_SET_NAMES = { stall: 'stalled', reset: 'refused' } as const;
type NftSetName = (typeof NFT_SET_NAMES)[keyof typeof NFT_SET_NAMES];

const ADDRESS_PAIR_TYPE = 'type ipv4_addr . ipv4_addr';
/**
 * Packets are counted before and after the cut. A marked packet goes through the shaper (`shaper.ts`) first.
 *
 * On a link that is cut by reset, resets pass uncounted in both directions: the kernel's own answer to a rejected
 * packet travels on the reverse link, and would otherwise be rejected too. A new connection is also refused if only its
 * replies would cross the cut.
 */
const ACCEPT_RESET_RULES = `tcp flags & rst == rst ip saddr . ip daddr @${NFT_SET_NAMES.reset} accept
    tcp flags & rst == rst ip daddr . ip saddr @${NFT_SET_NAMES.reset} accept`;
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
  set offered { ${ADDRESS_PAIR_TYPE}; size 65535; flags dynamic; counter; }
  set delivered { ${ADDRESS_PAIR_TYPE}; size 65535; flags dynamic; counter; }
  set ${NFT_SET_NAMES.stall} { ${ADDRESS_PAIR_TYPE}; }
  set ${NFT_SET_NAMES.reset} { ${ADDRESS_PAIR_TYPE}; }
  ${SILENCE_RULES}
  chain link {
    tcp flags & rst == rst ip daddr @silent accept
    ip daddr 127.0.0.0/8 return
    ${ACCEPT_RESET_RULES}
    update @offered { ip saddr . ip daddr }
    meta mark ${FIREWALL_MARK} return
    goto passage
  }
  chain passage {
    ${ACCEPT_RESET_RULES}
    ip saddr . ip daddr @${NFT_SET_NAMES.stall} drop
    tcp flags & (syn | ack) == syn ip daddr . ip saddr @${NFT_SET_NAMES.reset} reject with tcp reset
    ip saddr . ip daddr @${NFT_SET_NAMES.reset} meta l4proto tcp reject with tcp reset
    ip saddr . ip daddr @${NFT_SET_NAMES.reset} drop
    update @delivered { ip saddr . ip daddr }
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
          readonly val: { readonly concat: readonly string[] };
          readonly counter?: { readonly bytes: number };
        };
      }[];
    };
  }[];
}

export class Network {
  readonly #nodes: AddressedNodes;
  readonly #cuts = new Map<string, NftSetName>();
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
    const set = NFT_SET_NAMES[mode];
    const alreadyCutLinks = links.filter((link) => this.#cuts.has(this.#addressPair(link)));
    // Use one transaction, so that no packet passes while a link changes mode.
    await this.#applyCommands([
      ...this.#removalCommands(alreadyCutLinks),
      ...setElementCommands('add', set, links.map(this.#addressPair)),
      ...hubCommands('add', links, this.#hubNodes),
    ]);
    for (const link of links) this.#cuts.set(this.#addressPair(link), set);
  }

  async heal(links: readonly Link[]): Promise<void> {
    const cut = links.filter((link) => this.#cuts.has(this.#addressPair(link)));
    await this.#applyCommands([...this.#removalCommands(cut), ...hubCommands('delete', cut, this.#hubNodes)]);
    for (const link of cut) this.#cuts.delete(this.#addressPair(link));
  }

  async setSilent(node: string, isSilent: boolean): Promise<void> {
    if (this.#silentNodes.has(node) === isSilent) return;
    const verb = isSilent ? 'add' : 'delete';
    await this.#applyCommands([`${verb} element ${NFT_TABLE} silent { ${addressOf(node, this.#nodes)} }`]);
    this.#silentNodes[verb](node);
  }

  async counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    const text = await runCommand(['nft', '-j', 'list', 'table', ...NFT_TABLE.split(' ')]);
    const bytes = new Map<string, number>();
    for (const { set } of (JSON.parse(text) as NftListOutput).nftables) {
      for (const { elem } of set?.elem ?? []) {
        if (elem?.counter) bytes.set(`${set?.name} ${elem.val.concat.join(' . ')}`, elem.counter.bytes);
      }
    }
    const read = (set: string, link: Link): number => bytes.get(`${set} ${this.#addressPair(link)}`) ?? 0;
    return links.map((link) => ({ offered: read('offered', link), delivered: read('delivered', link) }));
  }

  #removalCommands(links: readonly Link[]): readonly string[] {
    const pairs = links.map(this.#addressPair);
    return Object.values(NFT_SET_NAMES).flatMap((set) =>
      setElementCommands(
        'delete',
        set,
        pairs.filter((pair) => this.#cuts.get(pair) === set),
      ),
    );
  }

  async #applyCommands(steps: readonly string[]): Promise<void> {
    if (steps.length > 0) await runCommand(['nft', '-f', '-'], { input: steps.join('\n') });
  }

  readonly #addressPair = ({ from, to }: Link): string =>
    `${addressOf(from, this.#nodes)} . ${addressOf(to, this.#nodes)}`;
}

function setElementCommands(
  verb: 'add' | 'delete',
  set: NftSetName,
  pairs: readonly string[],
): readonly string[] {
  const uniquePairs = [...new Set(pairs)];
  return uniquePairs.length === 0
    ? []
    : [`${verb} element ${NFT_TABLE} ${set} { ${uniquePairs.join(', ')} }`];
}
