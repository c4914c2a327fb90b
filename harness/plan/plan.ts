/**
 * A resolved plan: validated, with all defaults applied and all durations in milliseconds. It can be run without
 * further checks.
 */
import type { Branch } from '../../nemesis/branching.ts';
import type { FaultName, NemesisEntry } from '../../nemesis/faults/index.ts';
import { CHECKER_NAMES, type CheckerName } from '../../checkers/catalogue.ts';
import type { Goals } from '../../checkers/run/goals.ts';
import type { Guard } from '../../checkers/leases/guard.ts';
import type { Delivery } from '../../checkers/streams/stream.ts';
import type { RequestedLevel } from '../../checkers/transactions/levels.ts';
import type { Span } from '../../nemesis/entry.ts';
import type { ScheduledFault } from '../../nemesis/index.ts';
import type { OptionValue, OptionValues } from '../../systems/contract.ts';
import type { OwnWorkload } from '../../workloads/own.ts';
import type { PlanHolds } from './schema/holds-field.ts';
import type { LaunchSpecs } from './system/compose/launches.ts';
import type { ProgramSpec } from './system/described.ts';
import type { PlanProgramFields } from './system/extended.ts';
import type { Layout } from '../hosts/topology.ts';
import type { SimSettings } from '../hosts/javascript/sim/settings.ts';
import type { NetworkSettings } from '../hosts/stdio/settings.ts';
import type { HostName } from '../hosts/registry.ts';
import type { StartupFaults } from './schema/startup-field.ts';
import type { SwarmFields } from './schema/swarm-fields.ts';
import type { PlanOperation } from './schema/operation-fields.ts';
import type { Choice } from './faults/draw.ts';
import type { ListItem } from './requests/fields.ts';

/** The checks that a plan can select. Excludes the checks that every run gets. */
export const SELECTABLE_CHECKS = CHECKER_NAMES;
export type CheckName = CheckerName;

/** The sources of randomness that can be seeded separately, to vary one while keeping the others fixed. */
export type SeedName = 'workload' | 'faults' | 'network' | 'disks' | 'nodes';

/** Whether clients write in a period without faults. */
export type CalmKind = 'idle' | 'loaded';

export interface Plan {
  /** The plan's name, which also names the directory for its runs. May contain letters, digits, `.`, `_` and `-`. */
  readonly name: string;
  /** The first comment of a scene, which is a plan that requires marks. */
  readonly story?: string;
  /** What looked like a mistake in the plan as it was written. Each becomes a caveat. */
  readonly warnings?: readonly string[];
  readonly system: PlanSystem;
  readonly host: HostName;
  /** Network and disk behavior on the `sim` host while no fault is active. */
  readonly sim: SimSettings;
  /** Network behavior on the `stdio` host. Defaults to no latency and no loss. */
  readonly network?: NetworkSettings | undefined;
  readonly workload: PlanWorkload;
  /** Fault generators. Each runs independently, so their faults can overlap. */
  readonly nemesis: readonly NemesisEntry[];
  /** Faults at exact times. If present, `nemesis` is empty. */
  readonly schedule?: readonly ScheduledFault[];
  /** Faults while the nodes start and while `prepare` runs. */
  readonly startup?: StartupFaults | undefined;
  /** Duration of the workload and fault injection, in ms. */
  readonly time: number;
  /** Time allowed for the final reads after all faults are healed, in ms. Defaults to `SETTLE_MS`. */
  readonly settle?: number | undefined;
  /** Time limit for checking the history after the run, ms. */
  readonly checkTimeout?: number | undefined;
  /** Determines operations, faults, targets and times. */
  readonly seed: number;
  /** Overrides `seed` for individual sources of randomness. */
  readonly seeds: { readonly [name in SeedName]?: number | undefined };
  /** Times from which the run is drawn anew. `branched` in `nemesis/branching.ts` adds one. */
  readonly branches?: readonly Branch[] | undefined;
  readonly checks: readonly CheckName[];
  /** The isolation level that the `transactions` check requires. */
  readonly isolation?: RequestedLevel | undefined;
  /** Records file operations even if no fault needs the disk. */
  readonly traceFiles?: boolean | undefined;
  /** Records the kinds of send even if no fault waits for one. */
  readonly traceSends?: boolean | undefined;
  /** The scenarios from which `explore` generated the plan. */
  readonly scenarios?: readonly string[] | undefined;
  /** Lets a power loss undo what the program wrote during start-up and `prepare`. */
  readonly unsyncedStartup?: boolean | undefined;
  /** Starts the nodes from a copy of the data folders of a prepared cluster. */
  readonly fromCopy?: boolean | undefined;
  /** The number of processors that programs see in lockstep. Defaults to one that the seed picks. */
  readonly cpus?: number | undefined;
  /** Where the clock of traced programs starts; see `parseStartDate`. */
  readonly date?: string | undefined;
  /** The number of steps in lockstep after which the workload and the faults end early. */
  readonly maxSteps?: number | undefined;
  readonly holds?: PlanHolds | undefined;
  /**
   * Patterns of the environment variables that programs inherit in lockstep. `inheritedVariablePatterns` applies the
   * default.
   */
  readonly inherit?: readonly string[] | undefined;
  /** Whether to record each node's status every second. */
  readonly traceStatus?: boolean | undefined;
  /** The period after the faults in which a program's progress is checked. */
  readonly calm?: CalmKind | 'none' | undefined;
  /** Further such periods during the run, in order of time. */
  readonly calmPeriods?: readonly { readonly at: number; readonly kind: CalmKind }[] | undefined;
  /** The set checks allow losing an element that is younger than this at a crash or power loss, in ms. */
  readonly durableAfter?: number | undefined;
  /** For how long `regular-register` and `regular-set` let a read miss an acknowledged write, in ms. */
  readonly staleness?: number | undefined;
  /** What change streams promise; for the check `watch`. */
  readonly delivery?: Delivery | undefined;
  /** How the resource behind a lock is protected; for the check `lease`. */
  readonly guard?: Guard | undefined;
  /** The `log-pattern` check fails if a line of a node's log matches this regular expression. */
  readonly logPattern?: string | undefined;
  /** A missed performance goal makes the verdict `invalid`. Any other unmet requirement makes it `unknown`. */
  readonly require: Goals & {
    readonly okOps: number;
    /** Whether every nemesis entry must have taken effect (the default) or at least one. */
    readonly faults?: 'each' | 'some';
    /** Marks that some node must have reached (`env.reached`) at least once. */
    readonly marks?: readonly string[];
    /** If false, invariants that had nothing to compare cause only a warning. */
    readonly comparisons?: boolean | undefined;
  };
  readonly expect: 'valid' | 'invalid';
  /** The signatures that `expect` lists in place of `invalid`. */
  readonly expectedFindings?: readonly string[] | undefined;
  /** Whether an `unknown` verdict fails (the default) or passes. */
  readonly onUnknown?: 'fail' | 'pass' | undefined;
  /** Whether the run stops or continues when a violation is found. */
  readonly onViolation: 'stop' | 'continue';
  /** What `faultline explore` may vary. See `harness/campaign/space/space.ts` for the defaults. */
  readonly explore?: Exploration;
}

export interface PlanSystem {
  readonly name: string;
  /** The number of nodes. `nodeNames` returns their IDs. */
  readonly nodes: number;
  /** The enabled seeded bugs, without duplicates. */
  readonly bugs: readonly string[];
  /** The value of every system option. Durations are in ms. */
  readonly options: OptionValues;
  /** The names of the options that are durations, so that they can be serialized with a unit. */
  readonly durations: readonly string[];
  /** The program definition, if the plan gives a `command`. */
  readonly described?: ProgramSpec;
  /** The program fields that the plan adds to a named system. */
  readonly extension?: PlanProgramFields;
  /** The kinds and processes of the nodes, if there are any. `planTopology` expands them. */
  readonly layout?: Layout;
  /** How nodes are started from their images. Set only on the plan that the sandbox receives. */
  readonly launches?: LaunchSpecs;
  /** Extra arguments for an external program. */
  readonly args?: readonly string[];
  /** Absolute path of an executable to run instead of the installed one. */
  readonly program?: string;
  /** Absolute path of the folder in which the system's executables are looked up. */
  readonly bin?: string;
  /** The user that runs a program selected by name. With other program fields, the user is in `described` or `extension`. */
  readonly user?: string;
}

export interface PlanWorkload {
  /** The workload name, or the model name if the workload is defined in the plan. */
  readonly name: string;
  readonly own?: OwnWorkload;
  readonly clients: number;
  /** Total operations per second across all clients. Infinity means unthrottled. */
  readonly rate: number;
  readonly burst?: Burst | undefined;
  /** `any` sends each operation to a random node. Defaults to `sticky`, with which the client chooses. */
  readonly route?: 'sticky' | 'any' | undefined;
  /** Whether clients repeat a write until its outcome is known. */
  readonly resend?: boolean | undefined;
  readonly keys: number;
  /** Integer weight of each operation. Operations that are not listed are never invoked. */
  readonly ops: { readonly [f: string]: number };
  /** Client timeout per operation, in ms. */
  readonly opTimeout: number;
  /** Maximum number of steps in a generated transaction. */
  readonly txnLength?: number;
  /** Number of writes after which transactions move to a new key. */
  readonly writesPerKey?: number;
  /** Maximum number of positions by which a stream starts after the newest change. */
  readonly openAhead?: number;
  /** An explicit list that replaces generated operations. `rate` and `ops` are then ignored. */
  readonly operations?: readonly PlanOperation[];
  /** The list of the workload `requests`. Of the other fields, only `rate` and `opTimeout` then apply. */
  readonly requests?: ListItem[] | undefined;
}

/** Periods with another rate of operations. Times are in ms. */
export interface Burst {
  readonly rate: number;
  readonly after: number;
  readonly every: number;
  readonly for: number;
}

export type { Choice };

/** These fields stay in plan syntax, because they are applied to the plan's text. */
type UnparsedFields<Field extends keyof SwarmFields> = NonNullable<SwarmFields[Field]>;

/** The values that vary from seed to seed in an exploration. Units are the same as in `Plan`. */
export interface Exploration {
  readonly nodes?: Choice<number>;
  readonly options?: { readonly [option: string]: Choice<OptionValue> };
  readonly clients?: Choice<number>;
  readonly rate?: Choice<number>;
  readonly keys?: Choice<number>;
  readonly ops?: { readonly [f: string]: Choice<number> };
  readonly opTimeout?: Choice<number>;
  readonly time?: Choice<number>;
  /** `latency` and `fsync` are outer bounds; the probabilities are sampled per seed. */
  readonly sim?: {
    readonly latency?: Span;
    readonly fsync?: Span;
    readonly loss?: Choice<number>;
    readonly duplicate?: Choice<number>;
    readonly reorder?: Choice<number>;
  };
  /** The fault types to pick from, replacing the plan's `nemesis`. */
  readonly faults?: 'all' | readonly FaultName[];
  /**
   * Maps each dimension to its choices, and each choice to plan settings. Each seed applies one choice of each
   * dimension.
   */
  readonly variants?: UnparsedFields<'variants'>;
  /** Maps the path of a plan field to a list of items. Each seed sets the field to a non-empty subset of the items. */
  readonly subsets?: UnparsedFields<'subsets'>;
  /** Faults in plan syntax. Each seed adds each of them with probability 1/2. */
  readonly nemesis?: UnparsedFields<'nemesis'>;
  /** The number of independent fault generators. */
  readonly lanes?: Choice<number>;
  /** Marks that can trigger a generated fault instead of a timer. */
  readonly triggers?: readonly string[];
  /** Seeded bugs that `npm run matrix` expects this plan to find. */
  readonly finds?: readonly string[];
  /** The actions that generated faults may run. */
  readonly actions?: readonly string[];
  /** Whether the seeds of a program range up to frequent faults, bursts and faults at moments. Defaults to true. */
  readonly dense?: boolean;
  readonly realTime?: boolean;
  readonly keepGoing?: boolean;
  /** The tolerated share of unknown seeds. */
  readonly maxUnknown?: number;
  /** Whether to record code coverage. By default, only programs have it. */
  readonly coverage?: boolean;
}
