/**
 * The part of a backend that gives each node its own network namespace, address and host name, inside the sandbox that
 * the harness is already in. Everything created here disappears with the sandbox.
 */
import { mkdirSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Address } from '../../../../systems/program.ts';
import type { ContainerSupport } from '../containers/containers.ts';
import { locateExecutables } from '../../../../platform/os/executables.ts';
import { Processes, namespaceProcessLister } from '../../../../platform/os/processes.ts';
import type { Backend, NodeBoot, NodeSandbox } from '../nodes/backend.ts';
import { isInSandbox, sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import {
  addressOf,
  checkAddresses,
  MAX_NODES,
  STATUS_SOURCE_ADDRESS,
  type AddressedNodes,
  type NodeIdentities,
} from '../../../../platform/sandbox/addresses.ts';
import type { TcpTuning } from '../../../../platform/sandbox/setup-script.ts';
import { namespaceFile, connectNamespaces } from './wiring.ts';
import {
  bindMount,
  isSafeToHide,
  addHostNames,
  createPrivateFolder,
  mountPrivateSharedMemory,
  SHARED_MEMORY,
} from './mounts.ts';
import { bootNode } from './node-boot.ts';

export interface NodeNamespacesOptions extends AddressedNodes {
  /** Paths that a program or client may use, which the sandbox must not hide. */
  readonly neededPaths: readonly string[];
}

export class NodeNamespaces {
  readonly nodes: readonly NodeId[];
  readonly identities: NodeIdentities;
  readonly #neededPaths: readonly string[];
  readonly #tcpTuning: TcpTuning;
  #folder = '';

  constructor({ nodes, identities, neededPaths }: NodeNamespacesOptions, tcpTuning: TcpTuning) {
    this.nodes = nodes;
    this.identities = identities;
    this.#neededPaths = neededPaths;
    this.#tcpTuning = tcpTuning;
  }

  async setUp(): Promise<void> {
    const { nodes } = this;
    if (!isInSandbox()) throw new Error('refusing to create node networks outside a sandbox');
    if (nodes.length > MAX_NODES) throw new Error(`host netns supports at most ${MAX_NODES} nodes`);
    checkAddresses(this);
    locateExecutables([{ name: 'ip', package: 'iproute2' }], sandboxEnvironment()['PATH'] ?? '');
    this.#folder = await createPrivateFolder(this.#neededPaths);
    await Promise.all([
      addHostNames(this, this.#folder),
      mountPrivateSharedMemory(this.#neededPaths),
      connectNamespaces(this, this.#folder, this.#tcpTuning),
    ]);
  }

  async shortPathTo(folder: string, node: NodeId): Promise<string> {
    const path = join(this.#folder, node);
    mkdirSync(path);
    await bindMount(folder, path);
    return path;
  }

  linkTo(folder: string, name: string): string {
    const path = join(this.#folder, name);
    symlinkSync(folder, path);
    return path;
  }

  sandboxOf(node: NodeId): NodeSandbox {
    const network = namespaceFile(this.#folder, node);
    // Give the node its own host name. Each wrapper execs the next, so the PID is the program's.
    const hostnameWrapper = ['unshare', '--uts', 'sh', '-c', 'hostname "$0" 2>/dev/null; exec "$@"', node];
    return {
      processes: new Processes(namespaceProcessLister(network)),
      commandPrefix: ['nsenter', `--net=${network}`, ...hostnameWrapper],
      env: {},
      onSpawned: () => undefined,
    };
  }

  boot(node: NodeId): Promise<NodeBoot> {
    return bootNode(node, join(this.#folder, '.boot', node), isSafeToHide(SHARED_MEMORY, this.#neededPaths));
  }

  containerSupport(): ContainerSupport {
    // The leading dot avoids a clash with the name of a node.
    return { folder: join(this.#folder, '.containers'), requiredFolders: [], onMounted: () => undefined };
  }

  addresses(node: NodeId): ReturnType<Backend['addresses']> {
    return {
      at: (other, port) => `${other}:${port}`,
      address: addressOf(node, this),
      addressOf: (other) => addressOf(other, this),
    };
  }

  addressFor(node: NodeId, port: number, caller: 'clients' | 'harness'): Address {
    const host = addressOf(node, this);
    return caller === 'clients' ? { host, port } : { host, port, localAddress: STATUS_SOURCE_ADDRESS };
  }

  async tearDown(): Promise<void> {
    // Nothing to do: everything disappears with the sandbox.
  }
}
