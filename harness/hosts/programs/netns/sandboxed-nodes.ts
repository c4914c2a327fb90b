/** What the backends of `netns` and `lockstep` share: the addresses of the nodes, and a private folder with a fixed path. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Address } from '../../../../systems/program.ts';
import type { ContainerSupport } from '../containers/containers.ts';
import type { Backend } from '../nodes/backend.ts';
import {
  addressOf,
  checkAddresses,
  MAX_NODES,
  STATUS_SOURCE_ADDRESS,
  type AddressedNodes,
  type NodeIdentities,
} from '../../../../platform/sandbox/addresses.ts';

export interface SandboxedNodesOptions extends AddressedNodes {
  /** Paths that a program or client may use, which the sandbox must not hide. */
  readonly neededPaths: readonly string[];
}

export class SandboxedNodes {
  readonly nodes: readonly NodeId[];
  readonly identities: NodeIdentities;
  protected readonly neededPaths: readonly string[];
  /** Known after the backend's `setUp`. */
  protected folder = '';

  constructor({ nodes, identities, neededPaths }: SandboxedNodesOptions) {
    this.nodes = nodes;
    this.identities = identities;
    this.neededPaths = neededPaths;
  }

  /** Throws unless each node can have an address of its own. */
  protected checkNodes(host: string): void {
    if (this.nodes.length > MAX_NODES) throw new Error(`host ${host} supports at most ${MAX_NODES} nodes`);
    checkAddresses(this);
  }

  linkTo(folder: string, name: string): string {
    const path = join(this.folder, name);
    symlinkSync(folder, path);
    return path;
  }

  containerSupport(): ContainerSupport {
    // The leading dot avoids a clash with the name of a node.
    return { folder: join(this.folder, '.containers'), requiredFolders: [], onMounted: () => undefined };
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
