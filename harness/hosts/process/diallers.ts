/**
 * Who dialled a door: programs know no secret that they could show, so it is looked up whose process holds the other
 * end of the connection. What is of no node and not of the harness has no part in the run.
 */
import { readdirSync, readlinkSync } from 'node:fs';
import type { Socket } from 'node:net';
import { CLIENTS, type Endpoint } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';
import { Family } from './family.ts';
import { SocketTable } from './socket-table.ts';

/** No name of a node. */
export const STRANGER = '?';

interface Party {
  readonly family: Family;
  readonly mains: Set<number>;
  /** As it was last looked up. */
  processes: readonly number[];
}

export class Diallers {
  readonly #parties = new Map<Endpoint, Party>();
  readonly #sockets = new SocketTable();

  /** `marks`: what each node's processes have in their environment. */
  constructor(marks: { readonly [node: NodeId]: string }) {
    for (const [node, mark] of Object.entries(marks)) {
      this.#parties.set(node, { family: new Family(mark), mains: new Set(), processes: [] });
    }
  }

  /** The main process of a node. */
  began(node: NodeId, pid: number): void {
    this.#parties.get(node)?.mains.add(pid);
  }

  /** `stranger` where no process of this run did; undefined where the other end is closed. */
  whoDialled(socket: Socket): Endpoint | typeof STRANGER | undefined {
    const recent = this.#sockets.recentPeer(socket);
    const known = recent === undefined ? undefined : this.#knownHolder(recent);
    if (known !== undefined) return known;
    const name = this.#sockets.peer(socket);
    if (name === undefined) return undefined;
    const found = this.#knownHolder(name) ?? this.#among(name, this.#look());
    return found ?? (this.#sockets.peer(socket) === name ? STRANGER : undefined);
  }

  /** Searches the harness and the processes that were found before. */
  #knownHolder(name: string): Endpoint | undefined {
    return holds(process.pid, name) ? CLIENTS : this.#among(name);
  }

  /** The node whose process holds it, or clients where the harness started the process. */
  #among(name: string, others: readonly number[] = []): Endpoint | undefined {
    for (const [node, { processes }] of this.#parties)
      if (processes.some((pid) => holds(pid, name))) return node;
    return others.some((pid) => holds(pid, name)) ? CLIENTS : undefined;
  }

  /** Looks again for the processes of every node; the result are the clients'. */
  #look(): readonly number[] {
    for (const party of this.#parties.values()) party.processes = party.family.list([...party.mains]);
    return this.#clients.list([process.pid]);
  }

  /** What the harness started and no node has: nodes are looked through first. */
  readonly #clients = new Family();
}

function holds(pid: number, name: string): boolean {
  const folder = `/proc/${pid}/fd`;
  try {
    return readdirSync(folder).some((fd) => {
      try {
        return readlinkSync(`${folder}/${fd}`) === name;
      } catch {
        return false; // closed meanwhile
      }
    });
  } catch {
    return false; // ended, or another user's
  }
}
