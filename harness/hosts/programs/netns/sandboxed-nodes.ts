/** What the backends of `netns` and `lockstep` share: the addresses of the nodes, and a private folder with a fixed path. */
import { symlinkSync } from 'node:fs';
import { join } from 'node:path';
import type { AddressChange } from '../../../../nemesis/host.ts';
import { MovedAddresses } from '../../../../nemesis/moved-addresses.ts';
import { traitsOfFault } from '../../../../history/fault-traits.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Address } from '../../../../systems/program.ts';
import type { ContainerSupport } from '../containers/containers.ts';
import type { Backend } from '../nodes/backend.ts';
import {
  addressOf,
  checkAddresses,
  MAX_NODES,
  NODE_SUBNET,
  STATUS_SOURCE_ADDRESS,
  type AddressedNodes,
  type NodeIdentities,
} from '../../../../platform/sandbox/addresses.ts';
import { writeResolverFiles } from './mounts.ts';
import type { NameServer } from './name-server.ts';

export interface SandboxedNodesOptions extends AddressedNodes {
  /** Paths that a program or client may use, which the sandbox must not hide. */
  readonly neededPaths: readonly string[];
  /** Every fault that the run may start. */
  readonly faults?: readonly { readonly fault: string }[];
}

export class SandboxedNodes {
  readonly nodes: readonly NodeId[];
  /** Replaced when a node moves. */
  identities: NodeIdentities;
  nameServer: NameServer | undefined;
  protected readonly neededPaths: readonly string[];
  /** Known after the backend's `setUp`. */
  protected folder = '';
  readonly #movedAddresses: MovedAddresses;
  readonly #needsNameServer: boolean;

  constructor({ nodes, identities, neededPaths, faults = [] }: SandboxedNodesOptions) {
    this.nodes = nodes;
    this.identities = identities;
    this.neededPaths = neededPaths;
    this.#movedAddresses = new MovedAddresses(
      NODE_SUBNET,
      nodes.map((node) => [node, addressOf(node, this)]),
    );
    this.#needsNameServer = faults.some(({ fault }) => traitsOfFault(fault).needs === 'names');
  }

  /** Makes the names of the nodes resolve. Call when the sandbox has its addresses. `bind` covers a file with another. */
  protected async setUpNames(bind: (source: string, target: string) => unknown): Promise<void> {
    if (this.#needsNameServer) {
      this.nameServer = new (await import('./name-server.ts')).NameServer(this);
      await this.nameServer.start();
    }
    for (const [source, target] of writeResolverFiles(this, this.folder, this.nameServer?.address))
      await bind(source, target);
  }

  /** Chooses the node's next address. The backend must then give it to the node. */
  protected changeAddress(node: NodeId): AddressChange {
    if (this.nameServer === undefined) throw new Error('the plan has no fault `move`');
    const change = this.#movedAddresses.move(node);
    const { aliases = [] } = this.identities[node] ?? {};
    this.identities = { ...this.identities, [node]: { aliases, address: change.to } };
    return change;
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
    return {
      folder: join(this.folder, '.containers'),
      requiredFolders: [],
      nameServer: this.nameServer,
      onMounted: () => undefined,
    };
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
    // Everything else disappears with the sandbox.
    this.nameServer?.stop();
  }
}
