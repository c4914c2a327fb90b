/** The backend of host `netns`: nftables cuts links, a helper process delays packets, and FUSE provides the disks. */
import { CLIENTS, type CutMode, type Link, type LinkCounters, type Shape } from '../../../../nemesis/host.ts';
import { locateExecutables } from '../../../../platform/os/executables.ts';
import type { Backend, NodeBoot } from '../nodes/backend.ts';
import { Disk, type DiskOptions } from '../fuse/disk.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { addressOf } from '../../../../platform/sandbox/addresses.ts';
import { Network } from './network.ts';
import { NodeNamespaces } from './node-namespaces.ts';
import { Shaper } from './shaper.ts';
import type { SandboxedNodesOptions } from './sandboxed-nodes.ts';

export interface NamespacesOptions extends SandboxedNodesOptions {
  /** Whether the run uses slow or lossy links. */
  readonly isShaped: boolean;
}

export class Namespaces extends NodeNamespaces implements Backend {
  readonly #isShaped: boolean;
  readonly #network: Network;
  #shaper: Promise<Shaper> | undefined;

  constructor(options: NamespacesOptions) {
    super(options);
    this.#isShaped = options.isShaped;
    this.#network = new Network(options);
  }

  override async setUp(): Promise<void> {
    locateExecutables([{ name: 'nft', package: 'nftables' }], sandboxEnvironment()['PATH'] ?? '');
    await super.setUp();
    await this.#network.setUp();
    if (this.#isShaped) await this.#startShaper();
  }

  disk(folder: string, options: DiskOptions): Promise<Disk> {
    return Disk.mount(folder, options);
  }

  override async boot(node: string): Promise<NodeBoot> {
    const boot = await super.boot(node);
    return {
      ...boot,
      silence: () => this.#network.setSilent(node, true),
      restart: async () => {
        await boot.restart();
        await this.#network.setSilent(node, false);
      },
    };
  }

  cut(links: readonly Link[], mode: CutMode): Promise<void> {
    return this.#network.cut(links, mode);
  }

  heal(links: readonly Link[]): Promise<void> {
    return this.#network.heal(links);
  }

  async shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    const shaper = await (this.#shaper ?? this.#startShaper());
    await shaper.shape(links, shape);
  }

  async counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    const counters = await this.#network.counters(links);
    const mangled = await (await this.#shaper)?.mangledCounts(links);
    return counters.map((counter, index) => ({ ...counter, mangled: mangled?.[index] ?? 0 }));
  }

  #startShaper(): Promise<Shaper> {
    const ends = [...this.nodes, CLIENTS].map((end) => [end, addressOf(end, this)]);
    this.#shaper = Shaper.start(Object.fromEntries(ends));
    return this.#shaper;
  }
}
