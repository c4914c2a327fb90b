/** The systems, workloads, partition shapes and hosts that a plan can refer to. */
import type { FaultName } from '../../../nemesis/faults/index.ts';
import type { PartitionShape } from '../../../nemesis/entry.ts';
import type { ShapeSpec } from '../../../nemesis/grudge.ts';
import type { CutMode } from '../../../nemesis/host.ts';
import type { SystemTraits } from '../../../systems/contract.ts';
import type { ProgramSystem } from '../../../systems/program.ts';
import type { Workload } from '../../../workloads/types.ts';

export interface Catalogue {
  /** Built-in systems are keyed by name, custom systems by the absolute path of their module. */
  readonly systems: { readonly [name: string]: SystemEntry };
  /** Error messages for modules that failed to load, keyed by absolute path. */
  readonly moduleLoadErrors?: { readonly [path: string]: string };
  /**
   * True if plans are only being read, not run. Custom modules are then not imported, because importing would execute
   * whatever code the plan names.
   */
  readonly isForReading?: boolean;
  /** True if the plan is that of a recorded run, which is being replayed. */
  readonly isReplay?: boolean;
  readonly workloads: { readonly [name: string]: WorkloadEntry };
  readonly shapes: Readonly<Record<PartitionShape, ShapeEntry>>;
  readonly hosts: { readonly [name: string]: HostEntry };
}

export type SystemEntry = Pick<
  SystemTraits,
  | 'nodes'
  | 'tolerates'
  | 'bugs'
  | 'options'
  | 'operations'
  | 'objects'
  | 'ineffectiveOptions'
  | 'whyUnserving'
  | 'weakModes'
  | 'marks'
  | 'invariants'
  | 'readsEachNode'
  | 'readsOwnCopies'
  | 'usesSockets'
  | 'storesAddresses'
  | 'usesFiles'
  | 'delivery'
> & {
  /** Undefined if the roles are known only at run time. */
  readonly roles: readonly string[] | undefined;
  readonly hasInvariants: boolean;
  /** True if the nodes are an external program, which runs only on some hosts. */
  readonly isProgram?: boolean;
  /** For a program that the plan describes: the part of it that the host `sim` cannot run, or null if there is none. */
  readonly unsimulatedPart?: string | null;
  /** True if the program's ports are known, so that it can run behind proxies without a network namespace. */
  readonly hasPorts?: boolean;
  /** True if a kind is a built-in server. */
  readonly hasDependencies?: boolean;
  /** True if the plan has a rule on the settled state. */
  readonly hasStateRules?: boolean;
  /** The protocol that the nodes use on stdin and stdout. Such nodes run on the `stdio` host. */
  readonly protocol?: 'maelstrom' | 'labrpc';
  /** True if the plan gives the addresses of running nodes. */
  readonly isRunning?: boolean;
  /** True if the plan lists the machines on which the nodes run. */
  readonly hasMachines?: boolean;
  /** True if nodes run from container images. */
  readonly hasImages?: boolean;
  readonly attach?: ProgramSystem['attach'];
  /** The actions available to the `do` fault. */
  readonly actions?: readonly string[];
  readonly shape?: ProgramShape;
  /** The protocol of the system's own client, if that is the SQL client. */
  readonly dialect?: string;
};

/** The kinds and processes that a program defines. */
export interface ProgramShape {
  readonly kinds?: {
    readonly [name: string]: { readonly nodes: SystemTraits['nodes']; readonly processes: readonly string[] };
  };
  /** True if the system always uses its node kinds. Otherwise they apply only to plans with `system.kinds`. */
  readonly needsKinds?: boolean;
  /** The processes of a node without a kind. */
  readonly processes?: readonly string[];
  readonly clientsTo?: readonly string[];
}

export type WorkloadEntry = Pick<
  Workload,
  | 'functions'
  | 'defaultKeys'
  | 'defaultLoad'
  | 'needs'
  | 'words'
  | 'checks'
  | 'inTransactions'
  | 'object'
  | 'check'
  | 'settle'
> & {
  readonly hasModel: boolean;
  /** The operations used to read the final state. */
  readonly finalReads: readonly string[];
  /** The operations that require an argument. */
  readonly operationsWithArgument?: readonly string[];
};

export type ShapeEntry = Pick<ShapeSpec, 'minNodes' | 'sided' | 'targeted'>;

export type HostEntry =
  | {
      readonly available: true;
      readonly faults: readonly FaultName[];
      readonly modes: readonly CutMode[];
      readonly tellsPortsApart?: true;
      /** The maximum number of nodes, if the host has a lower limit than systems do. */
      readonly maxNodes?: number;
      /** Why the host cannot inject one of its usual faults on this machine, by fault. */
      readonly lacks?: Readonly<Record<string, string>>;
      readonly why?: undefined;
    }
  | { readonly available: false; readonly why: string };
