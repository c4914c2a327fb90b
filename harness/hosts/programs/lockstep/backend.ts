/** The backend of host `lockstep`. Nodes live in the same namespaces as on `netns`; the tracer injects the faults. */
import { CLIENTS, type CutMode, type Link, type LinkCounters, type Shape } from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { ContainerSupport } from '../containers/containers.ts';
import {
  addressOf,
  BLACKHOLE_ADDRESS,
  STATUS_SOURCE_ADDRESS,
} from '../../../../platform/sandbox/addresses.ts';
import { NodeNamespaces, type NodeNamespacesOptions } from '../netns/node-namespaces.ts';
import type { Backend, NodeBoot, NodeDisk, NodeSandbox } from '../nodes/backend.ts';
import type { DiskOptions } from '../fuse/disk.ts';
import { delegateSetup } from '../../../../platform/sandbox/setup-command.ts';
import {
  MomentWatches,
  NODE_VARIABLE,
  TCP_TUNING,
  TRACER_FOLDER,
  request,
} from '../../../../tracer/index.ts';

export class LockstepBackend extends NodeNamespaces implements Backend {
  readonly startsAtOnce = true;
  readonly #momentWatches = new MomentWatches();
  readonly functions: Backend['functions'] = {
    watch: (node, moment, isUrgent) => this.#momentWatches.watch(node, moment, isUrgent),
    problemWith: (name, nodes) => request('problemWithFunction', name, nodes) ?? undefined,
  };

  constructor(options: NodeNamespacesOptions) {
    super(options, TCP_TUNING);
    delegateSetup((argv, input) => request('runSetup', argv, input));
  }

  override async setUp(): Promise<void> {
    await super.setUp();
    const endpoints = [...this.nodes, CLIENTS].map((end) => [addressOf(end, this), end] as const);
    request('setNetwork', {
      endpoints: Object.fromEntries(endpoints),
      harness: STATUS_SOURCE_ADDRESS,
      blackhole: BLACKHOLE_ADDRESS,
    });
  }

  override shortPathTo(folder: string, node: NodeId): Promise<string> {
    request('keepInMemory', folder);
    return super.shortPathTo(folder, node);
  }

  override containerSupport(): ContainerSupport {
    return {
      ...super.containerSupport(),
      requiredFolders: [TRACER_FOLDER],
      onMounted: (root, mounts) => request('setMounts', root, mounts),
    };
  }

  override sandboxOf(node: NodeId): NodeSandbox {
    return {
      ...super.sandboxOf(node),
      env: { [NODE_VARIABLE]: node },
      clock: {
        set: async (skew) => request('skew', node, skew),
        error: async () => request('clockError', node) ?? undefined,
        stop: () => undefined,
      },
    };
  }

  override async boot(node: NodeId): Promise<NodeBoot> {
    const boot = await super.boot(node);
    return { ...boot, restart: () => boot.restart().then(() => request('restartMachine', node)) };
  }

  async disk(
    folder: string,
    { logsNames = false, syncLatency = 0 }: DiskOptions,
    node: NodeId,
  ): Promise<NodeDisk> {
    request('addDisk', node, folder, { logsNames, syncLatency });
    return {
      wrapper: [],
      trouble: async (diskFault) => request('trouble', node, diskFault),
      counters: async () => request('diskCounters', node),
      settle: async () => request('settle', node),
      powerOff: async (loses = 'unsynced', seed = 0) => request('powerOff', node, loses, seed),
      failWaitingSyncs: async () => request('failWaitingSyncs', node),
      powerOn: async () => request('powerOn', node),
      flip: async (relativePosition) => request('flip', node, relativePosition) ?? undefined,
      watch: (moment, isUrgent) => this.#momentWatches.watch(node, moment, isUrgent),
      releaseHolds: async () => request('release', node, null),
      trace: async () => request('fileTrace', node),
      stop: async () => request('failWaitingSyncs', node),
    };
  }

  steps(): number {
    return request('steps');
  }

  dumpNodes(): void {
    request('dumpNodes');
  }

  async cut(links: readonly Link[], mode: CutMode): Promise<void> {
    request('cut', links, mode);
  }

  async heal(links: readonly Link[]): Promise<void> {
    request('heal', links);
  }

  async shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    request('shape', links, shape);
  }

  async counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    return request('linkCounters', links);
  }
}
