/**
 * The sandbox's network: a network namespace per node, a veth pair from each to the sandbox, and routes between them.
 * Routing is used instead of bridging so that all packets pass one nftables table, which can also reply with a reset.
 *
 * Everything is created inside the sandbox and disappears with it.
 */
import { existsSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { CutMode, Link, LinkCounters } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';
import { addressOf, CLIENTS_ADDRESS, GATEWAY, WATCH_ADDRESS } from './addresses.ts';
import { runCommand } from '../sandbox/run-command.ts';
import { MARK, SHAPER_DEVICE } from './shaper.ts';

/**
 * Caps TCP's retransmission timeout, on kernels that support this. Otherwise exponential backoff can delay recovery by
 * as long as the cut lasted.
 */
const LONGEST_WAIT = '/proc/sys/net/ipv4/tcp_rto_max_ms';
const WAIT_MS = '1000';

const TABLE = 'ip faultline';
/** Name of the nftables set that holds the cut links of each mode. */
const SETS = { stall: 'stalled', reset: 'refused' } as const;
type SetOf = (typeof SETS)[keyof typeof SETS];

const PAIRS = 'type ipv4_addr . ipv4_addr';
/**
 * Packets are counted before and after the cut. A marked packet goes through the shaper (`shaper.ts`) first.
 *
 * On a link that is cut by reset, resets pass uncounted in both directions: the kernel's own answer to a rejected
 * packet travels on the reverse link, and would otherwise be rejected too. A new connection is also refused if only its
 * replies would cross the cut.
 */
const PASS_RESETS = `tcp flags & rst == rst ip saddr . ip daddr @${SETS.reset} accept
    tcp flags & rst == rst ip daddr . ip saddr @${SETS.reset} accept`;
const RULES = `table ${TABLE} {
  set offered { ${PAIRS}; size 65535; flags dynamic; counter; }
  set delivered { ${PAIRS}; size 65535; flags dynamic; counter; }
  set ${SETS.stall} { ${PAIRS}; }
  set ${SETS.reset} { ${PAIRS}; }
  chain link {
    ip daddr 127.0.0.0/8 return
    ${PASS_RESETS}
    update @offered { ip saddr . ip daddr }
    meta mark ${MARK} return
    goto passage
  }
  chain passage {
    ${PASS_RESETS}
    ip saddr . ip daddr @${SETS.stall} drop
    tcp flags & (syn | ack) == syn ip daddr . ip saddr @${SETS.reset} reject with tcp reset
    ip saddr . ip daddr @${SETS.reset} meta l4proto tcp reject with tcp reset
    ip saddr . ip daddr @${SETS.reset} drop
    update @delivered { ip saddr . ip daddr }
  }
  chain forward { type filter hook forward priority 0; iifname "${SHAPER_DEVICE}" goto passage; jump link; }
  chain input { type filter hook input priority 0; iifname "${SHAPER_DEVICE}" goto passage; jump link; }
  chain output { type filter hook output priority 0; jump link; }
}`;

interface Listed {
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
  readonly #nodes: readonly NodeId[];
  readonly #folder: string;
  readonly #cuts = new Map<string, SetOf>();

  /** `folder` holds the namespace files. */
  constructor(nodes: readonly NodeId[], folder: string) {
    this.#nodes = nodes;
    this.#folder = folder;
  }

  /** Returns the file of a node's network namespace, for `nsenter --net=FILE`. */
  file(node: NodeId): string {
    return join(this.#folder, `${node}.net`);
  }

  async up(): Promise<void> {
    writeFileSync('/proc/sys/net/ipv4/ip_forward', '1');
    if (existsSync(LONGEST_WAIT)) writeFileSync(LONGEST_WAIT, WAIT_MS);
    const own = `link set lo up\naddr add ${CLIENTS_ADDRESS}/32 dev lo\naddr add ${WATCH_ADDRESS}/32 dev lo\n`;
    await Promise.all([
      runCommand(['ip', '-batch', '-'], { input: own }),
      runCommand(['nft', '-f', '-'], { input: RULES }),
      ...this.#nodes.map((node) => this.#namespace(node)),
    ]);
    await runCommand(['ip', '-batch', '-'], { input: this.#nodes.map((node) => this.#cable(node)).join('') });
    await Promise.all(this.#nodes.map((node) => this.#connect(node)));
  }

  async #namespace(node: NodeId): Promise<void> {
    const file = this.file(node);
    writeFileSync(file, '');
    await runCommand(['unshare', `--net=${file}`, 'ip', 'link', 'set', 'lo', 'up']);
  }

  /** Returns the `ip` commands that create a node's veth pair and configure the sandbox's end. */
  #cable(node: NodeId): string {
    const name = `to-${this.#nodes.indexOf(node) + 1}`;
    return [
      `link add ${name} type veth peer name eth0 netns ${this.file(node)}`,
      `link set ${name} up`,
      `addr add ${GATEWAY}/32 dev ${name}`,
      `route add ${addressOf(node, this.#nodes)} dev ${name} src ${CLIENTS_ADDRESS}\n`,
    ].join('\n');
  }

  /** Configures the node's end of its veth pair. */
  async #connect(node: NodeId): Promise<void> {
    const address = addressOf(node, this.#nodes);
    const input = [
      `addr add ${address}/32 dev eth0`,
      'link set eth0 up',
      `route add ${GATEWAY} dev eth0 scope link`,
      `route add default via ${GATEWAY} src ${address}\n`,
    ].join('\n');
    const connect = `ip -batch - || exit 1; [ ! -e ${LONGEST_WAIT} ] || echo ${WAIT_MS} >${LONGEST_WAIT}`;
    await runCommand(['nsenter', `--net=${this.file(node)}`, 'sh', '-c', connect], { input });
  }

  async cut(links: readonly Link[], mode: CutMode): Promise<void> {
    if (mode === 'discard') throw new Error('a program has no messages of a known form to discard');
    const set = SETS[mode];
    const again = links.filter((link) => this.#cuts.has(this.#pair(link)));
    // Use one transaction, so that no packet passes while a link changes mode.
    await this.#change([...this.#removals(again), ...elements('add', set, links.map(this.#pair))]);
    for (const link of links) this.#cuts.set(this.#pair(link), set);
  }

  async heal(links: readonly Link[]): Promise<void> {
    const cut = links.filter((link) => this.#cuts.has(this.#pair(link)));
    await this.#change(this.#removals(cut));
    for (const link of cut) this.#cuts.delete(this.#pair(link));
  }

  async counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    const text = await runCommand(['nft', '-j', 'list', 'table', ...TABLE.split(' ')]);
    const bytes = new Map<string, number>();
    for (const { set } of (JSON.parse(text) as Listed).nftables) {
      for (const { elem } of set?.elem ?? []) {
        if (elem?.counter) bytes.set(`${set?.name} ${elem.val.concat.join(' . ')}`, elem.counter.bytes);
      }
    }
    const read = (set: string, link: Link): number => bytes.get(`${set} ${this.#pair(link)}`) ?? 0;
    return links.map((link) => ({ offered: read('offered', link), delivered: read('delivered', link) }));
  }

  #removals(links: readonly Link[]): readonly string[] {
    const pairs = links.map(this.#pair);
    return Object.values(SETS).flatMap((set) =>
      elements(
        'delete',
        set,
        pairs.filter((pair) => this.#cuts.get(pair) === set),
      ),
    );
  }

  async #change(steps: readonly string[]): Promise<void> {
    if (steps.length > 0) await runCommand(['nft', '-f', '-'], { input: steps.join('\n') });
  }

  readonly #pair = ({ from, to }: Link): string =>
    `${addressOf(from, this.#nodes)} . ${addressOf(to, this.#nodes)}`;
}

function elements(verb: 'add' | 'delete', set: SetOf, pairs: readonly string[]): readonly string[] {
  const once = [...new Set(pairs)];
  return once.length === 0 ? [] : [`${verb} element ${TABLE} ${set} { ${once.join(', ')} }`];
}
