/** Backend interface for running programs. The backend is the only difference between the hosts that run them. */
import type { NemesisHost } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';
import type { Address, ProgramNode } from '../../../systems/program.ts';
import type { Disk, DiskOptions } from './disk/disk.ts';
import type { Processes } from '../os/processes.ts';

/** Execution environment of one node's processes. */
export interface NodeSandbox {
  /** The node's processes. */
  readonly processes: Processes;
  /** Arguments to put before a command to run it in this environment. */
  readonly within: readonly string[];
  readonly env: { readonly [name: string]: string };
  /** Call with the PID of the node's main process as soon as it is spawned. */
  began(pid: number): void;
}

export interface Backend extends Pick<NemesisHost, 'cut' | 'heal' | 'shape' | 'counters'> {
  /** Sets up the backend. Call first. Rejects if the machine does not support the backend. */
  up(): Promise<void>;
  /** Resolves with a path to `folder` that is short enough for Unix socket names. */
  shown(folder: string, node: NodeId): Promise<string>;
  /** Mounts a disk that supports fault injection over `folder`. */
  disk(folder: string, options: DiskOptions): Promise<Disk>;
  place(node: NodeId): NodeSandbox;
  /** Returns the addresses that a node is given for itself and for its peers. */
  addresses(node: NodeId): Pick<ProgramNode, 'at' | 'address' | 'addressOf'>;
  /** Returns the address of a node's port. The harness's own requests bypass the cuts that affect clients. */
  reach(node: NodeId, port: number, by: 'clients' | 'harness'): Address;
  /** Tears down the backend. Call after all programs have ended. */
  down(): Promise<void>;
}
