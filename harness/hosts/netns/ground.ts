/** What the programs of a run stand on, which is all that differs between the hosts that run them. */
import type { NemesisHost } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';
import type { Address, ProgramNode } from '../../../systems/program.ts';
import type { Disk, DiskOptions } from './disk/disk.ts';
import type { Processes } from './processes.ts';

/** Where the processes of one node run. */
export interface Place {
  /** Those that run there. */
  readonly processes: Processes;
  /** Words before a command that is to run there. */
  readonly within: readonly string[];
  readonly env: { readonly [name: string]: string };
  /** Call it with the node's main process as soon as there is one. */
  began(pid: number): void;
}

export interface Ground extends Pick<NemesisHost, 'cut' | 'heal' | 'shape' | 'counters'> {
  /** Before anything else; rejects where this machine does not let it be made. */
  up(): Promise<void>;
  /** Makes `folder` also a path that is short enough for a socket's name, and resolves with that. */
  shown(folder: string, node: NodeId): Promise<string>;
  /** A disk over `folder` that can be in trouble. */
  disk(folder: string, options: DiskOptions): Promise<Disk>;
  place(node: NodeId): Place;
  /** What a node is told of its own address and of those of the others. */
  addresses(node: NodeId): Pick<ProgramNode, 'at' | 'address' | 'addressOf'>;
  /** Where to connect to a port of a node; the harness's own questions pass where clients are cut off. */
  reach(node: NodeId, port: number, by: 'clients' | 'harness'): Address;
  /** When all programs are gone. */
  down(): Promise<void>;
}
