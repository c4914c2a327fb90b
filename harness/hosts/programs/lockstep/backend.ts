/** The backend of host `lockstep`. The tracer gives the nodes their addresses and host names, and injects the faults. */
import { mkdirSync } from 'node:fs';
import { basename, join } from 'node:path';
import {
  CLIENTS,
  type AddressChange,
  type CutMode,
  type Link,
  type LinkCounters,
  type Shape,
} from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { ContainerSupport } from '../containers/containers.ts';
import { Processes } from '../../../../platform/os/processes.ts';
import { addressOf, STATUS_SOURCE_ADDRESS } from '../../../../platform/sandbox/addresses.ts';
import { isSafeToHide, placeOfPrivateFolder, SHARED_MEMORY } from '../netns/mounts.ts';
import { SandboxedNodes, type SandboxedNodesOptions } from '../netns/sandboxed-nodes.ts';
import type { Backend, NodeBoot, NodeDisk, NodeSandbox } from '../nodes/backend.ts';
import type { DiskOptions } from '../fuse/disk.ts';
import { delegateSetup } from '../../../../platform/sandbox/setup-command.ts';
import {
  MomentWatches,
  NODE_VARIABLE,
  TRACER_FOLDER,
  batchOutput,
  request,
} from '../../../../tracer/index.ts';
import type { RequestLogContents } from '../../../../nemesis/moments/requests.ts';
import { TracedLoopbacks } from './loopback.ts';

export class LockstepBackend extends SandboxedNodes implements Backend {
  readonly startsAtOnce = true;
  readonly loopbacks = new TracedLoopbacks();
  readonly #momentWatches = new MomentWatches();
  readonly functions: Backend['functions'] = {
    watch: (node, moment, isUrgent) => this.#momentWatches.watch(node, moment, isUrgent),
    sendKinds: () => request('sendKinds'),
    problemWith: (name, nodes) => request('problemWithFunction', name, nodes) ?? undefined,
  };

  constructor(options: SandboxedNodesOptions) {
    super(options);
    delegateSetup((argv, input) => request('runSetup', argv, input));
  }

  async setUp(): Promise<void> {
    this.checkNodes('lockstep');
    const place = placeOfPrivateFolder(this.neededPaths);
    request('mountEmpty', place);
    this.folder = join(place, 'faultline');
    mkdirSync(this.folder);
    const endpoints = [...this.nodes, CLIENTS].map((end) => [addressOf(end, this), end] as const);
    request('setNetwork', { endpoints: Object.fromEntries(endpoints), harness: STATUS_SOURCE_ADDRESS });
    await this.setUpNames((source, target) => request('bind', source, target));
  }

  async move(node: NodeId): Promise<AddressChange> {
    const change = this.changeAddress(node);
    request('setAddress', node, change.to);
    return change;
  }

  async shortPathTo(folder: string, node: NodeId): Promise<string> {
    const path = join(this.folder, node);
    request('keepInMemory', folder);
    mkdirSync(path);
    request('bind', folder, path);
    return path;
  }

  copyFolder(from: string, to: string): void {
    request('copyFolder', from, to);
  }

  override containerSupport(): ContainerSupport {
    return {
      ...super.containerSupport(),
      requiredFolders: [TRACER_FOLDER],
      onMounted: (root, mounts) => request('setMounts', root, mounts),
    };
  }

  sandboxOf(node: NodeId): NodeSandbox {
    return {
      processes: new Processes(
        () => request('processesOf', node),
        (pid) => request('threadStates', pid),
      ),
      commandPrefix: [],
      onSpawned: () => undefined,
      batchOutput: (name, fd, patterns) =>
        batchOutput(fd, join(this.folder, `.${node}-${basename(name)}`), patterns),
      env: { [NODE_VARIABLE]: node },
      clock: {
        set: async (skew) => request('skew', node, skew),
        error: async () => request('clockError', node) ?? undefined,
        stop: () => undefined,
      },
    };
  }

  async boot(node: NodeId): Promise<NodeBoot> {
    const emptySharedMemory = (): void => {
      if (isSafeToHide(SHARED_MEMORY, this.neededPaths)) request('emptySharedMemory', node, SHARED_MEMORY);
    };
    emptySharedMemory();
    return {
      wrapper: () => [],
      silence: async () => request('setSilent', node, true),
      async restart() {
        request('setSilent', node, false);
        emptySharedMemory();
        request('restartMachine', node);
      },
    };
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
      settle: async (scope = 'all') => request('settle', node, scope),
      powerOff: async (loses = 'unsynced', seed = 0) => request('powerOff', node, loses, seed),
      failWaitingSyncs: async () => request('failWaitingSyncs', node),
      powerOn: async () => request('powerOn', node),
      flip: async (relativePosition, options = {}) =>
        request('flip', node, relativePosition, options) ?? undefined,
      watch: (moment, isUrgent) => this.#momentWatches.watch(node, moment, isUrgent),
      releaseHolds: async () => request('release', node, null),
      trace: async () => request('fileTrace', node),
      stop: async () => request('failWaitingSyncs', node),
    };
  }

  steps(): number {
    return request('steps');
  }

  markDependency(node: NodeId): void {
    request('markDependency', node);
  }

  logRequests(): RequestLogContents {
    return request('logRequests');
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
