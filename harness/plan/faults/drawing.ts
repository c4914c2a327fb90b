/** Helpers that generate random fault parameters for exploration. */
import {
  LINK_SETS,
  NAMED_TARGETS,
  MIN_NODES_BY_TARGET,
  type LinkSet,
  type NamedTarget,
} from '../../../nemesis/entry.ts';
import type { FaultName } from '../../../nemesis/faults/index.ts';
import type { CutMode } from '../../../nemesis/host.ts';
import type { Random } from '../../../nemesis/random.ts';
import { chance, pick, roundToThreeDigits } from './draw.ts';
import { formatDuration } from '../fields/units.ts';

/** The run for which faults are generated. */
export interface RunDimensions {
  readonly nodes: number;
  /** The run's duration in ms. */
  readonly time: number;
  /** The timeout of the run's clients in ms, if it is known. */
  readonly opTimeout?: number;
}

export interface FaultSpace {
  /** Whether every seed runs a procedure. */
  readonly hasProcedures?: boolean;
  /** When a procedure on a timer first runs, and when it would run again, in ms. */
  readonly procedureTimes?: { readonly first: number; readonly second: number } | undefined;
  readonly families: readonly FaultName[];
  readonly modes: readonly CutMode[];
  /** Marks that a fault may wait for. */
  readonly triggers: readonly string[];
  /** False if no fault can find the leader. */
  readonly hasRoles: boolean;
  /** Set once a campaign has seen that no node takes over from the leader. */
  readonly hasFixedLeader?: boolean;
  /** Set once a campaign has seen that no node connects to another, so that `before: send` never comes. */
  readonly lacksSends?: boolean;
  /** The types of message that the nodes of a user's simulated system have sent in earlier seeds. */
  readonly messages?: readonly string[];
  /** What a virtual ms of that system has cost in earlier seeds, and in how many operations. */
  readonly usualCost?: { readonly events: number; readonly bytes: number; readonly ops: number };
  /** The measured time in which the system reacts to a fault, and in which it elects a leader, in ms. */
  readonly pace?: number | undefined;
  readonly election?: number | undefined;
  /** Present unless each seed is to have only periodic faults. */
  readonly dense?: DenseSpace;
  /** Present for an external program. */
  readonly program?: {
    /** Whether the plan has not asked for its faults. Disks are then only slow, and clocks jump only a little. */
    readonly isMild?: boolean;
  };
}

/** What seeds with dense faults may contain besides faults of the families. */
interface DenseSpace {
  readonly actions: readonly string[];
  /** Whether `explore.nemesis` runs actions. */
  readonly hasOwnActions: boolean;
  /** Whether the nodes are programs in virtual time. Their seeds have moments on connections. */
  readonly isVirtualProgram: boolean;
  readonly hasCalmPeriods: boolean;
  /** Whether the faults are for one of the rounds that precede a seed's own. */
  readonly isEarlierRound?: boolean;
  /** Whether that round is long enough for other nodes to take over from one. */
  readonly outlastsFailover?: boolean;
  /** Whether the nodes of a JavaScript system have connections of their own. */
  readonly usesSockets?: boolean;
  /** Whether the nodes are the user's JavaScript, in a simulation. */
  readonly isOwnCode?: boolean;
  /** Whether all of those nodes report the same role. */
  readonly hasOneRole?: boolean;
  /** Whether simulated nodes may write files. */
  readonly usesFiles?: boolean;
  readonly hasStartup: boolean;
  /** Whether the nodes have real sockets. */
  readonly hasDatagrams?: boolean;
  /** Whether the plan says how to remove and add a member. */
  readonly hasMembership?: boolean;
  readonly hasBursts: boolean;
}

export interface FaultDrawContext {
  readonly space: FaultSpace;
  readonly dimensions: RunDimensions;
  /** Whether a mark triggers the fault. */
  readonly isTriggered: boolean;
  /** Whether the fault is active during the whole run. */
  readonly isAlwaysActive: boolean;
  readonly random: Random;
}

/** Generated fields of an entry, in plan syntax. */
export type DrawnFields = {
  readonly [field: string]: string | boolean | { readonly [part: string]: string | number };
};

export function drawTarget({ dimensions, isTriggered, random }: FaultDrawContext): NamedTarget {
  if (isTriggered && chance(60, random)) return 'trigger';
  return pick(
    NAMED_TARGETS.filter(
      (name) => name !== 'trigger' && (MIN_NODES_BY_TARGET[name] ?? 1) <= dimensions.nodes,
    ),
    random,
  );
}

export function drawLinks({ random }: FaultDrawContext): LinkSet {
  return pick<LinkSet>(LINK_SETS, random);
}

/** Returns the longest delay to generate, in ms. */
export function longestDelay({ time }: RunDimensions): number {
  return Math.min(75, time / 32);
}

export function formatRoundedDuration(ms: number): string {
  return formatDuration(roundToThreeDigits(ms));
}
