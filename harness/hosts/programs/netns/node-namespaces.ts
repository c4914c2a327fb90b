/**
 * The part of a backend that gives each node its own network namespace, address and host name, inside the sandbox that
 * the harness is already in. Everything created here disappears with the sandbox.
 */
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../../systems/contract.ts';
import { locateExecutables } from '../../../../platform/os/executables.ts';
import { Processes, namespaceProcessLister } from '../../../../platform/os/processes.ts';
import type { NodeBoot, NodeSandbox } from '../nodes/backend.ts';
import { isInSandbox, sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { namespaceFile, connectNamespaces } from './wiring.ts';
import {
  bindMount,
  isSafeToHide,
  createPrivateFolder,
  mountPrivateSharedMemory,
  SHARED_MEMORY,
} from './mounts.ts';
import { NamespaceLoopbacks } from './loopback.ts';
import { bootNode } from './node-boot.ts';
import { SandboxedNodes } from './sandboxed-nodes.ts';

export class NodeNamespaces extends SandboxedNodes {
  readonly loopbacks: NamespaceLoopbacks = new NamespaceLoopbacks(this, (node) =>
    namespaceFile(this.folder, node),
  );

  async setUp(): Promise<void> {
    if (!isInSandbox()) throw new Error('refusing to create node networks outside a sandbox');
    this.checkNodes('netns');
    locateExecutables([{ name: 'ip', package: 'iproute2' }], sandboxEnvironment()['PATH'] ?? '');
    this.folder = await createPrivateFolder(this.neededPaths);
    await Promise.all([mountPrivateSharedMemory(this.neededPaths), connectNamespaces(this, this.folder)]);
    await this.setUpNames(bindMount);
  }

  async shortPathTo(folder: string, node: NodeId): Promise<string> {
    const path = join(this.folder, node);
    mkdirSync(path);
    await bindMount(folder, path);
    return path;
  }

  sandboxOf(node: NodeId): NodeSandbox {
    const network = namespaceFile(this.folder, node);
    // Give the node its own host name. Each wrapper execs the next, so the PID is the program's.
    const hostnameWrapper = ['unshare', '--uts', 'sh', '-c', 'hostname "$0" 2>/dev/null; exec "$@"', node];
    const list = namespaceProcessLister(network);
    return {
      processes: new Processes(() => list().filter((pid) => !this.loopbacks.isRelay(node, pid))),
      commandPrefix: ['nsenter', `--net=${network}`, ...hostnameWrapper],
      env: {},
      onSpawned: () => undefined,
    };
  }

  override async tearDown(): Promise<void> {
    await super.tearDown();
    await this.loopbacks.close();
  }

  boot(node: NodeId): Promise<Omit<NodeBoot, 'silence'>> {
    return bootNode(node, join(this.folder, '.boot', node), isSafeToHide(SHARED_MEMORY, this.neededPaths));
  }
}
