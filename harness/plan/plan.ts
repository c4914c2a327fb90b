/**
 * A resolved plan: validated, with all defaults applied and all durations in milliseconds. It can be run without
 * further checks.
 */
import type { FaultName, NemesisEntry } from '../../nemesis/faults/index.ts';
import type { CheckerName } from '../../checkers/catalogue.ts';
import type { Span } from '../../nemesis/entry.ts';
import type { ScheduledFault } from '../../nemesis/index.ts';
import type { OptionValue, OptionValues } from '../../systems/contract.ts';
import type { OwnWorkload } from '../../workloads/own.ts';
import type { PlanHolds } from './schema/holds-field.ts';
import type { LaunchSpecs } from './system/compose/launches.ts';
import type { ProgramSpec } from './system/described.ts';
import type { PlanProgramFields } from './system/extended.ts';
import type { Layout } from '../hosts/topology.ts';
import type { HostName } from '../hosts/registry.ts';
import type { SchemaValidPlan } from './schema/schema.ts';
import type { StartupFaults } from './schema/startup-field.ts';
import type { SwarmFields } from './schema/swarm-fields.ts';
import type { PlanOperation } from './schema/operation-fields.ts';
import type { Choice } from './faults/draw.ts';
import type { ListItem } from './requests/fields.ts';

export type CheckName = CheckerName;

/** The sources of randomness that can be seeded separately, to vary one while keeping the others fixed. */
export type SeedName = keyof Plan['seeds'];

/** Whether clients write in a period without faults. */
export type CalmKind = Exclude<Plan['calm'], 'none' | undefined>;

type DeepReadonly<Value> = { readonly [Key in keyof Value]: DeepReadonly<Value[Key]> };

/** The fields that a resolved plan has just as the schema parses them: all but those that `Resolved` declares. */
type PlainFields<Parsed, Resolved> = DeepReadonly<Omit<Parsed, keyof Resolved>>;

/** A plain field is declared only in `schema/schema.ts`, which also describes it. */
export interface Plan extends ResolvedFields, PlainFields<Omit<SchemaValidPlan, 'extends'>, ResolvedFields> {}

/** The fields that `fill-in.ts` converts, completes or adds. */
interface ResolvedFields {
  /** The plan's name, which also names the directory for its runs. May contain letters, digits, `.`, `_` and `-`. */
  readonly name: string;
  /** The first comment of a scene, which is a plan that requires marks. */
  readonly story?: string;
  /** What looked like a mistake in the plan as it was written. Each becomes a caveat. */
  readonly warnings?: readonly string[];
  readonly system: PlanSystem;
  readonly host: HostName;
  readonly workload: PlanWorkload;
  /** Fault generators. Each runs independently, so their faults can overlap. */
  readonly nemesis: readonly NemesisEntry[];
  /** Faults at exact times. If present, `nemesis` is empty. */
  readonly schedule?: readonly ScheduledFault[];
  /** Faults while the nodes start and while `prepare` runs. */
  readonly startup?: StartupFaults | undefined;
  /** Determines operations, faults, targets and times. */
  readonly seed: number;
  readonly checks: readonly CheckName[];
  readonly holds?: PlanHolds | undefined;
  readonly expect: 'valid' | 'invalid';
  /** The signatures that `expect` lists in place of `invalid`. */
  readonly expectedFindings?: readonly string[] | undefined;
  /** What `faultline explore` may vary. See `harness/campaign/space/space.ts` for the defaults. */
  readonly explore?: Exploration;
}

export interface PlanSystem {
  readonly name: string;
  /** The number of nodes. `nodeNames` returns their IDs. */
  readonly nodes: number;
  /** How many nodes may be faulty at once, as the plan or the system says. Undefined for a minority of each kind. */
  readonly tolerates?: number;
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
  /** The invariants of a JavaScript system that the plan turns on or off. */
  readonly invariants?: { readonly [name: string]: boolean };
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

export interface PlanWorkload
  extends
    ResolvedWorkloadFields,
    PlainFields<Omit<SchemaValidPlan['workload'], 'model' | 'functions'>, ResolvedWorkloadFields> {}

interface ResolvedWorkloadFields {
  /** The workload name, or the model name if the workload is defined in the plan. */
  readonly name: string;
  readonly own?: OwnWorkload;
  readonly clients: number;
  /** Total operations per second across all clients. Infinity means unthrottled. */
  readonly rate: number;
  readonly keys: number;
  /** Integer weight of each operation. Operations that are not listed are never invoked. */
  readonly ops: { readonly [f: string]: number };
  /** Client timeout per operation, in ms. */
  readonly opTimeout: number;
  /** An explicit list that replaces generated operations. `rate` and `ops` are then ignored. */
  readonly operations?: readonly PlanOperation[];
  /** The list of the workload `requests`. Of the other fields, only `copies`, `rate` and `opTimeout` then apply. */
  readonly requests?: ListItem[] | undefined;
  /** The size of the burst that each write of the list gets. */
  readonly copies?: number | undefined;
}

/** Periods with another rate of operations. Times are in ms. */
export type Burst = NonNullable<PlanWorkload['burst']>;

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
  readonly faults?: 'all' | readonly (FaultName | 'forget')[];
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
