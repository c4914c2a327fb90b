/**
 * Adds delay, jitter, loss, duplication and reordering to individual links. Only packets of shaped links are marked and
 * routed through the shaper process (`shaper-main.ts`); other traffic is unaffected.
 *
 * Must run in the run's own network namespace, through which all nodes reach each other.
 */
import { execFile } from 'node:child_process';
import { closeSync, openSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { errorText } from '../../../../nemesis/holds.ts';
import type { Endpoint, Link, Shape } from '../../../../nemesis/host.ts';
import { linkKey } from '../../../../nemesis/link-table.ts';
import { builtModule } from '../../../../platform/node/built.ts';
import { HelperProcess } from '../nodes/helper.ts';
import { declareLinkSet, fillCommands, rulesFor } from './link-sets.ts';
import type { EndpointAddresses, ShaperCalls } from './shaper-protocol.ts';

const TUN_DEVICE = '/dev/net/tun';
/** Name of the device that packets of shaped links are sent to, and come back from. */
export const SHAPER_DEVICE = 'faultline';
/** Firewall mark of packets bound for the shaper device. */
export const FIREWALL_MARK = '0x666c';

/** Node has no `ioctl`, so Perl creates the TUN device and then executes Node with the device open. */
const OPEN_TUN_SCRIPT = `
  $^F = 255;
  open(my $tun, '+<', '${TUN_DEVICE}') or die "${TUN_DEVICE}: $!";
  my $request = pack('a16 S x22', '${SHAPER_DEVICE}', 0x1001);
  ioctl($tun, 0x400454ca, $request) or die "TUNSETIFF: $!";
  exec(@ARGV, fileno($tun)) or die "$ARGV[0]: $!";`;

const MARKING_RULES = rulesFor('shaped', `meta mark set ${FIREWALL_MARK}`);

/**
 * Routing setup. Local addresses are looked up last, so that marked packets for the clients reach the device first.
 * Reverse path filtering is off, because returning packets can have any node's source address. The queue is long,
 * because an overflow would drop packets that the plan did not ask to drop.
 */
const ROUTING_SCRIPT = `
  ip link set ${SHAPER_DEVICE} up txqueuelen 10000
  echo 0 > /proc/sys/net/ipv4/conf/all/rp_filter
  echo 0 > /proc/sys/net/ipv4/conf/${SHAPER_DEVICE}/rp_filter
  echo 1 > /proc/sys/net/ipv4/conf/${SHAPER_DEVICE}/accept_local
  ip route add default dev ${SHAPER_DEVICE} table 100
  ip rule add pref 200 lookup local
  ip rule add pref 100 fwmark ${FIREWALL_MARK} lookup 100
  ip rule del pref 0
  nft -f - <<'END'
    table ip faultline_shaper {
      ${declareLinkSet('shaped')}
      chain passing { type filter hook prerouting priority mangle;
        iifname "${SHAPER_DEVICE}" return
        ${MARKING_RULES}; }
      chain sent { type route hook output priority mangle;
        ${MARKING_RULES}; }
    }
END`;

export class Shaper {
  readonly #helper: HelperProcess<ShaperCalls>;
  #addresses: EndpointAddresses;
  readonly #commandPrefix: readonly string[];
  readonly #shapedLinks = new Map<string, Link>();

  private constructor(
    helper: HelperProcess<ShaperCalls>,
    addresses: EndpointAddresses,
    commandPrefix: readonly string[],
  ) {
    this.#helper = helper;
    this.#addresses = addresses;
    this.#commandPrefix = commandPrefix;
  }

  /** Starts the shaper. `commandPrefix` is prepended to every command that the shaper runs. */
  static async start(addresses: EndpointAddresses, commandPrefix: readonly string[] = []): Promise<Shaper> {
    const main = fileURLToPath(builtModule(import.meta.url, 'shaper-main'));
    const program = [process.execPath, main, JSON.stringify(addresses)];
    const command = [...commandPrefix, 'perl', '-e', OPEN_TUN_SCRIPT, ...program];
    let helper: HelperProcess<ShaperCalls>;
    try {
      closeSync(openSync(TUN_DEVICE, 'r+')); // check here, because Perl's error message would not be shown
      helper = await HelperProcess.start<ShaperCalls>('the traffic shaper', command);
    } catch (error) {
      const reason = `\`delay\` and \`packet\` need ${TUN_DEVICE} and perl on this host: ${errorText(error)}`;
      throw new Error(`${reason}; host proxies supports \`delay\` without them`, { cause: error });
    }
    const shaper = new Shaper(helper, addresses, commandPrefix);
    await shaper.#runCommand(['sh', '-ec', ROUTING_SCRIPT]);
    return shaper;
  }

  async shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    if (shape !== null) await this.#helper.call('shape', links, shape);
    for (const link of links)
      if (shape === null) this.#shapedLinks.delete(linkKey(link));
      else this.#shapedLinks.set(linkKey(link), link);
    await this.#markShapedLinks();
    if (shape === null) await this.#helper.call('shape', links, shape);
  }

  async onMoved(end: Endpoint, address: string): Promise<void> {
    this.#addresses = { ...this.#addresses, [end]: address };
    await this.#helper.call('addAddress', end, address);
    await this.#markShapedLinks();
  }

  /** How many packets of each link were lost, doubled or held back so far. */
  mangledCounts(links: readonly Link[]): Promise<readonly number[]> {
    return this.#helper.call('mangled', links);
  }

  async stop(): Promise<void> {
    await this.#helper.stop();
  }

  #markShapedLinks(): Promise<void> {
    const links = [...this.#shapedLinks.values()];
    const commands = fillCommands('ip faultline_shaper', 'shaped', links, (end) =>
      this.#addressOfEndpoint(end),
    );
    return this.#runCommand(['nft', '-f', '-'], commands.join('\n'));
  }

  #addressOfEndpoint(endpoint: Endpoint): string {
    const address = this.#addresses[endpoint];
    if (address === undefined) throw new Error(`${endpoint} has no address`);
    return address;
  }

  #runCommand(command: readonly string[], input = ''): Promise<void> {
    const [program = '', ...args] = [...this.#commandPrefix, ...command];
    return new Promise((resolve, reject) => {
      const { stdin } = execFile(program, args, (error, _output, complaint) => {
        if (error === null) resolve();
        else reject(new Error(`cannot delay links: ${complaint.trim() || error.message}`));
      });
      // A command that ends without reading reports its own error.
      stdin!.on('error', () => undefined).end(input);
    });
  }
}
