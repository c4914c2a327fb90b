/**
 * Identifies the source of a connection to a proxy address. External programs cannot present the run's secret, so this
 * looks up the process that owns the other end. Connections from outside the nodes and the harness are foreign.
 */
import { readdirSync, readlinkSync } from 'node:fs';
import type { Socket } from 'node:net';
import { CLIENTS, type Endpoint } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';
import { ProcessTree } from '../../../platform/os/process-tree.ts';
import { SocketTable } from './socket-table.ts';

/** Identifies a foreign connection. Not a valid node name. */
export const FOREIGN_PEER = '?';

interface NodeProcesses {
  readonly tree: ProcessTree;
  readonly mainPids: Set<number>;
  /** PIDs found by the last lookup. */
  processes: readonly number[];
}

export class ConnectionOwners {
  readonly #processesByNode = new Map<Endpoint, NodeProcesses>();
  readonly #sockets = new SocketTable();

  /** `marks` maps each node to the environment entry that identifies its processes. */
  constructor(marks: { readonly [node: NodeId]: string }) {
    for (const [node, mark] of Object.entries(marks)) {
      this.#processesByNode.set(node, { tree: new ProcessTree(mark), mainPids: new Set(), processes: [] });
    }
  }

  /** Registers the main process of a node. */
  registerProcess(node: NodeId, pid: number): void {
    this.#processesByNode.get(node)?.mainPids.add(pid);
  }

  /** Returns the connecting endpoint, `FOREIGN_PEER` if it is not part of this run, or undefined if it has closed. */
  findConnectingEndpoint(socket: Socket): Endpoint | typeof FOREIGN_PEER | undefined {
    const recent = this.#sockets.findCachedPeerSocket(socket);
    const knownOwner = recent === undefined ? undefined : this.#findKnownOwner(recent);
    if (knownOwner !== undefined) return knownOwner;
    const name = this.#sockets.findPeerSocket(socket);
    if (name === undefined) return undefined;
    const found = this.#findKnownOwner(name) ?? this.#findSocketOwner(name, this.#refreshProcesses());
    return found ?? (this.#sockets.findPeerSocket(socket) === name ? FOREIGN_PEER : undefined);
  }

  /** Searches the harness and the processes that were found before. */
  #findKnownOwner(name: string): Endpoint | undefined {
    return hasOpenFile(process.pid, name) ? CLIENTS : this.#findSocketOwner(name);
  }

  /** Returns the node that owns the socket `name`, or `CLIENTS` if one of the PIDs in `others` owns it. */
  #findSocketOwner(name: string, others: readonly number[] = []): Endpoint | undefined {
    for (const [node, { processes }] of this.#processesByNode)
      if (processes.some((pid) => hasOpenFile(pid, name))) return node;
    return others.some((pid) => hasOpenFile(pid, name)) ? CLIENTS : undefined;
  }

  /** Refreshes every node's process list, and returns the PIDs of the harness and its descendants. */
  #refreshProcesses(): readonly number[] {
    for (const party of this.#processesByNode.values())
      party.processes = party.tree.list([...party.mainPids]);
    return this.#harnessProcessTree.list([process.pid]);
  }

  /** The harness and its descendants. Nodes are searched first, so any remaining match is a client. */
  readonly #harnessProcessTree = new ProcessTree();
}

function hasOpenFile(pid: number, name: string): boolean {
  const folder = `/proc/${pid}/fd`;
  try {
    return readdirSync(folder).some((fd) => {
      try {
        return readlinkSync(`${folder}/${fd}`) === name;
      } catch {
        return false; // the socket was closed in the meantime
      }
    });
  } catch {
    return false; // the process has exited, or belongs to another user
  }
}
