/** The backend of host `netns`: nftables cuts links, a helper process delays packets, and FUSE provides the disks. */
import {
  CLIENTS,
  type AddressChange,
  type CutMode,
  type Link,
  type LinkCounters,
  type Shape,
} from '../../../../nemesis/host.ts';
import { locateExecutables } from '../../../../platform/os/executables.ts';
import type { Backend, NodeBoot } from '../nodes/backend.ts';
import { Disk, type DiskOptions } from '../fuse/disk.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { addressOf } from '../../../../platform/sandbox/addresses.ts';
import { forgetConnections } from './forgetting.ts';
import { Network } from './network.ts';
import { NodeNamespaces } from './node-namespaces.ts';
import { Shaper } from './shaper.ts';
import type { SandboxedNodesOptions } from './sandboxed-nodes.ts';
import { namespaceFile, rewire } from './wiring.ts';

export interface NamespacesOptions extends SandboxedNodesOptions {
  /** Whether the run uses slow or lossy links. */
  readonly isShaped: boolean;
}

export class Namespaces extends NodeNamespaces implements Backend {
  readonly #isShaped: boolean;
  readonly #network: Network;
  #shaper: Promise<Shaper> | undefined;
  #lastChange: Promise<unknown> = Promise.resolve();

  constructor(options: NamespacesOptions) {
    super(options);
    this.#isShaped = options.isShaped;
    this.#network = new Network(this);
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
      silence: () => this.#inTurn(() => this.#network.setSilent(node, true)),
      restart: async () => {
        await boot.restart();
        await this.#inTurn(() => this.#network.setSilent(node, false));
      },
    };
  }

  cut(links: readonly Link[], mode: CutMode): Promise<void> {
    return this.#inTurn(async () => {
      await this.#network.cut(links, mode);
      if (mode !== 'forget') return;
      await forgetConnections(links, {
        addressOf: (end) => addressOf(end, this),
        namespaceOf: (node) => namespaceFile(this.folder, node),
      });
    });
  }

  heal(links: readonly Link[]): Promise<void> {
    return this.#inTurn(() => this.#network.heal(links));
  }

  shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    return this.#inTurn(async () => (await (this.#shaper ?? this.#startShaper())).shape(links, shape));
  }

  move(node: string): Promise<AddressChange> {
    return this.#inTurn(async () => {
      const change = this.changeAddress(node);
      await this.#network.onMoved(node, change.from);
      await (await this.#shaper)?.onMoved(node, change.to);
      await rewire(this, this.folder, node, change);
      return change;
    });
  }

  async counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    const counters = await this.#network.counters(links);
    const mangled = await (await this.#shaper)?.mangledCounts(links);
    return counters.map((counter, index) => ({ ...counter, mangled: mangled?.[index] ?? 0 }));
  }

  /** Runs changes one at a time, because each writes out the addresses and faults that the others change. */
  #inTurn<T>(change: () => Promise<T>): Promise<T> {
    const turn = this.#lastChange.then(change);
    this.#lastChange = turn.catch(() => undefined);
    return turn;
  }

  #startShaper(): Promise<Shaper> {
    const ends = [...this.nodes, CLIENTS].map((end) => [end, addressOf(end, this)]);
    this.#shaper = Shaper.start(Object.fromEntries(ends));
    return this.#shaper;
  }
}
