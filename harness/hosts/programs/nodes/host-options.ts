/** Options of the host for external programs. */
import type { Moment } from '../../../../nemesis/moments/moment.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Address, ProgramSystem } from '../../../../systems/program.ts';
import type { Topology } from '../../topology.ts';
import type { HostOptions } from '../../host.ts';
import type { ClusterCopy } from './cluster-copy.ts';
import type { DiskPlan } from '../fuse/disk-plan.ts';

export interface ProgramHostOptions extends Omit<HostOptions, 'system' | 'bugs'> {
  readonly system: ProgramSystem;
  /** The nodes with their kinds and processes. Defaults to nodes of one kind that all serve clients. */
  readonly topology?: Topology;
  /** The folders of the releases that `upgrade` faults switch to. */
  readonly upgrades?: readonly string[];
  /** Replaces the first executable that the system needs, or else the first word of its command. */
  readonly executable: string | undefined;
  /** The folder in which the system's executables are looked up, instead of PATH. */
  readonly bin?: string | undefined;
  /** Replaces the user that the system names. */
  readonly user?: string | undefined;
  readonly disks: DiskPlan;
  /** The moments that faults wait for. The functions that they name must exist once the nodes are ready. */
  readonly moments?: readonly Moment[];
  /** The folder whose files the plan's commands may name. */
  readonly planFolder?: string | undefined;
  /** Adds credentials and certificates to the address of a node. */
  readonly withCredentials?: (address: Address, node: NodeId) => Address;
  /** Returns the port that replaces a client's usual port on a node. */
  readonly portOf?: (node: NodeId, defaultPort: number) => number;
  /** Returns the other host names of a node. */
  readonly aliasesOf?: (node: NodeId) => readonly string[];
  /** Set if the plan has scripts, to the paths that they may use. */
  readonly scriptPaths?: readonly string[] | undefined;
  readonly copy?: ClusterCopy | undefined;
  /** Whether clients and probes are kept away from the localhost of every node. */
  readonly hasPrivateLocalhost?: boolean;
}
