/**
 * Namespace backend for programs. Each node has its own network namespace, address and host name inside the sandbox
 * (`enter.ts`) that the harness is already in. Everything created here disappears with the sandbox.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { CLIENTS, type CutMode, type Link, type LinkCounters, type Shape } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';
import type { Address } from '../../../systems/program.ts';
import { locate } from '../executables.ts';
import { addressOf, MAX_NODES, WATCH_ADDRESS } from './addresses.ts';
import { Disk, type DiskOptions } from '../program/disk/disk.ts';
import { isInSandbox, sandboxEnvironment } from '../sandbox/enter.ts';
import type { Backend, NodeSandbox } from '../program/backend.ts';
import { Network } from './network.ts';
import { Processes, processesIn } from '../os/processes.ts';
import { Shaper } from './shaper.ts';
import { bind, nameNodes, ownFolder, ownSharedMemory } from './mounts.ts';

/** Required executables. */
const TOOLS = [
  { name: 'ip', package: 'iproute2' },
  { name: 'nft', package: 'nftables' },
];

export interface NamespacesOptions {
  readonly nodes: readonly NodeId[];
  /** Paths that a program or client may use, which the sandbox must not hide. */
  readonly needed: readonly string[];
  /** Whether the run uses slow or lossy links. */
  readonly isShaped: boolean;
}

export class Namespaces implements Backend {
  readonly #options: NamespacesOptions;
  #folder = '';
  #network: Network | undefined;
  #shaper: Promise<Shaper> | undefined;

  constructor(options: NamespacesOptions) {
    this.#options = options;
  }

  async up(): Promise<void> {
    const { nodes, needed, isShaped } = this.#options;
    if (!isInSandbox()) throw new Error('networks are made in a sandbox, never on the machine itself');
    if (nodes.length > MAX_NODES) throw new Error(`there are addresses for ${MAX_NODES} nodes`);
    locate(TOOLS, sandboxEnvironment()['PATH'] ?? '');
    this.#folder = await ownFolder(needed);
    this.#network = new Network(nodes, this.#folder);
    await Promise.all([nameNodes(nodes, this.#folder), ownSharedMemory(needed), this.#network.up()]);
    if (isShaped) await this.#startShaper();
  }

  async shown(folder: string, node: NodeId): Promise<string> {
    const path = join(this.#folder, node);
    mkdirSync(path);
    await bind(folder, path);
    return path;
  }

  disk(folder: string, options: DiskOptions): Promise<Disk> {
    return Disk.mount(folder, options);
  }

  place(node: NodeId): NodeSandbox {
    const network = this.#up.file(node);
    // Give the node its own host name. Each wrapper execs the next, so the PID is the program's.
    const named = ['unshare', '--uts', 'sh', '-c', 'hostname "$0" 2>/dev/null; exec "$@"', node];
    return {
      processes: new Processes(processesIn(network)),
      within: ['nsenter', `--net=${network}`, ...named],
      env: {},
      began: () => undefined,
    };
  }

  addresses(node: NodeId): ReturnType<Backend['addresses']> {
    const { nodes } = this.#options;
    return {
      at: (other, port) => `${other}:${port}`,
      address: addressOf(node, nodes),
      addressOf: (other) => addressOf(other, nodes),
    };
  }

  reach(node: NodeId, port: number, by: 'clients' | 'harness'): Address {
    const host = addressOf(node, this.#options.nodes);
    return by === 'clients' ? { host, port } : { host, port, localAddress: WATCH_ADDRESS };
  }

  cut(links: readonly Link[], mode: CutMode): Promise<void> {
    return this.#up.cut(links, mode);
  }

  heal(links: readonly Link[]): Promise<void> {
    return this.#up.heal(links);
  }

  async shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    const shaper = await (this.#shaper ?? this.#startShaper());
    await shaper.shape(links, shape);
  }

  async counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    const counters = await this.#up.counters(links);
    const mangled = await (await this.#shaper)?.mangled(links);
    return counters.map((counter, index) => ({ ...counter, mangled: mangled?.[index] ?? 0 }));
  }

  async down(): Promise<void> {
    // Nothing to do: everything disappears with the sandbox.
  }

  #startShaper(): Promise<Shaper> {
    const { nodes } = this.#options;
    const ends = [...nodes, CLIENTS].map((end) => [end, addressOf(end, nodes)]);
    this.#shaper = Shaper.start(Object.fromEntries(ends));
    return this.#shaper;
  }

  get #up(): Network {
    if (this.#network === undefined) throw new Error('the network is not up');
    return this.#network;
  }
}
