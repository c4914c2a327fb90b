/**
 * The interface that every host implements in its `definition.ts`. Definitions are loaded at every start of the
 * command, so they import their implementation lazily.
 */
import type { Branch } from '../../nemesis/branching.ts';
import type { Readable } from 'node:stream';
import type { FaultName } from '../../nemesis/faults/index.ts';
import type { CutMode } from '../../nemesis/host.ts';
import type { NodeId } from '../../systems/contract.ts';
import type { ProgramSystem } from '../../systems/program.ts';
import type { Topology } from './topology.ts';
import type { Channel } from '../../platform/node/rpc.ts';
import type { Availability, Diagnosis, MachineNeeds } from '../../platform/os/availability.ts';
import type { Host, HostOptions } from './host.ts';
import type { NodeIdentities } from '../../platform/sandbox/addresses.ts';
import type { Backend } from './programs/nodes/backend.ts';
import type { AttachSettings } from './settings/attach.ts';
import type { CoverageOptions, HoldOptions, ToolOptions } from '../../tracer/index.ts';
import type { SshSettings } from './settings/machines.ts';

export interface HostDefinition {
  /**
   * The kind of system that the host runs. Modules are JavaScript systems, programs are external executables, Maelstrom
   * nodes use stdin and stdout, and a running system was started by someone else.
   */
  readonly runs: SystemKind;
  /** Whether a program must declare its `ports` to run on this host. */
  readonly needsPorts?: true;
  /** Set if the host runs the plans with `system.machines`, and only those. */
  readonly needsMachines?: true;
  /** Set if all runs of a plan use the same nodes or ports, so that only one may run at a time. */
  readonly isExclusive?: true;
  /** Set if the nodes in its sandbox can reach whatever this machine can, and get its environment. */
  readonly sharesNetwork?: true;
  /** Whether nodes can run from container images, and the sandbox inside a container (`programs/containers/place.ts`). */
  readonly runsImages?: true;
  /** Set if a procedure can be a script. */
  readonly runsScripts?: true;
  /** Set if the host runs fewer nodes than a system may have. */
  readonly maxNodes?: number;
  readonly faults: readonly FaultName[];
  readonly cutModes: readonly CutMode[];
  /** Set if a fault of links can be limited to one `port`. */
  readonly tellsPortsApart?: true;
  /** Whether time is virtual. Times in the history then have no relation to the machine's clock. */
  readonly isVirtual: boolean;
  /** Whether the same plan and seed always give the same history. */
  readonly isDeterministic: boolean;
  /** Checks whether the host works on this machine. Called for each plan of its kind of system, so it must be quick. */
  available?(needs?: MachineNeeds): Promise<Availability>;
  /** Describes the host's state for `faultline doctor`. By default, `doctor` runs a small plan instead. */
  diagnose?(): Promise<Diagnosis>;
  /** Returns the mounts that keep a sandbox from changing these folders, or undefined if there are none. */
  coversFor?(projects: readonly string[]): Promise<Covers | undefined>;
  readonly start: HostStart;
}

/** Folders of the user's, outermost first. The changes to a `copy` end with the sandbox. */
export type Covers = readonly { readonly folder: string; readonly kind: 'copy' | 'read-only' }[];

export type SystemKind = 'modules' | 'programs' | 'maelstrom' | 'running';

/** How a run starts. `harness/run/plan/run.ts` has one executor for each `kind`. */
export type HostStart =
  /** The simulator runs the nodes in the harness's thread. */
  | { readonly kind: 'simulation' }
  /** The Maelstrom executor starts the nodes and routes their messages. */
  | { readonly kind: 'maelstrom' }
  /** The experiment runs in the harness's process, in real time. */
  | { readonly kind: 'direct'; host(options: HostOptions): Promise<Host> }
  | SandboxStart;

/** The experiment runs in a child process, the sandbox. `backend` or `attach` is called there. */
export type SandboxStart = { readonly kind: 'sandbox' } & (
  | {
      /** Called in the harness. Returns the command that runs `argv`, the sandbox process; see `platform/sandbox/enter.ts`. */
      launch(argv: readonly string[], run: SandboxRun): Promise<SandboxLaunch>;
    }
  | {
      /** Called in the harness. Starts the sandbox process, or hands over one that an earlier run has left. */
      spawn(
        argv: readonly string[],
        run: SandboxRun,
        env: { readonly [name: string]: string },
      ): Promise<SandboxProcess>;
      /** Called in the sandbox process after a run. Returns true if the process is kept, and false if it must exit. */
      endRun(): Promise<boolean>;
    }
) &
  /** With `backend`, `hosts/program` starts the nodes. With `attach`, the host connects to running nodes. */
  (
    | { backend(run: SandboxRun, program: BackendOptions): Promise<Backend> }
    | { attach(options: AttachOptions): Promise<Host> }
  );

export interface SandboxLaunch {
  /**
   * The command, which is started with `SANDBOX_STDIO` and an IPC channel, and must pass both on to the sandbox
   * process.
   */
  readonly argv: readonly string[];
  /** Added to the environment of the sandbox process. */
  readonly env?: { readonly [name: string]: string };
}

export interface SandboxEnd {
  /** The exit code or signal, for an error message. */
  readonly how: string;
  /** The reason, if the host could not continue the run. */
  readonly abandoned: string | undefined;
  /** A mistake in the plan that only the run could show. */
  readonly mistake?: string | undefined;
}

export interface SandboxProcess {
  readonly channel: Channel;
  readonly output: readonly Readable[];
  /** Resolves when all of the run's programs have ended. */
  readonly whenEnded: Promise<SandboxEnd>;
  kill(): void;
}

/** The parts of a plan that a host needs to set up a sandbox. */
export interface SandboxRun {
  readonly nodes: readonly NodeId[];
  /** Further host names and fixed addresses of nodes. */
  readonly identities: NodeIdentities;
  /** The run folder. */
  readonly folder: string;
  readonly seeds: { readonly nodes: number; readonly network: number };
  readonly branches?: readonly Branch[] | undefined;
  /** The number of processors that programs see, if the plan fixes it. */
  readonly cpus?: number | undefined;
  /** Whether the sandbox process may serve other runs before and after this one. */
  readonly isReusable?: boolean;
  /** The real time at which the ages of files are measured, in seconds since 1970. */
  readonly referenceTime?: number | undefined;
  readonly startTime?: number | undefined;
  /** Where the programs of a replay see a project that has moved since the recording. */
  readonly alias?: { readonly path: string; readonly shownAs: string } | undefined;
  /** Set if threads of the nodes are to be held. */
  readonly holds?: HoldOptions | undefined;
  /** Set if the code that the nodes execute is to be recorded. */
  readonly coverage?: CoverageOptions | undefined;
  readonly tools?: ToolOptions | undefined;
  /** They leave the run folder writable. */
  readonly covers?: Covers | undefined;
  /** Every fault that the plan or the replayed schedule may start. */
  readonly faults: readonly { readonly fault: string; readonly to?: string }[];
  /** Paths that a program or client may use, which the sandbox must not hide. */
  readonly visiblePaths: readonly string[];
}

export interface AttachOptions extends Omit<HostOptions, 'system' | 'bugs'> {
  readonly system: ProgramSystem;
  readonly topology: Topology;
  readonly settings: AttachSettings;
  /** Returns the port that replaces a client's usual port on a node. */
  readonly portOf?: (node: NodeId, defaultPort: number) => number;
}

export interface BackendOptions {
  /** Ports on which nodes accept connections. Empty if unknown. */
  readonly ports: readonly number[];
  /** The program fields of the plan's `system`, if it has any. */
  readonly settings: SshSettings | undefined;
  /** Holds a folder of logs for each node. */
  readonly directory: string;
  /** Called after closing a connection from outside the run. */
  readonly onForeignConnection: (node: NodeId) => void;
}
