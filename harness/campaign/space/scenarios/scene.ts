/**
 * What a scenario draws from, and what it returns. `table.ts` lists the scenarios.
 *
 * A *scenario* is a recipe for the faults of one seed, such as "kill all nodes again and again". Its *scene* is what is known when
 * it draws them. A *family* is a type of fault, such as `partition`. A *lane* is one entry of the plan's `nemesis`: its faults follow
 * each other, and those of different lanes may overlap.
 */
import { MIN_NODES_BY_TARGET } from '../../../../nemesis/entry.ts';
import type { FaultName, NemesisEntry } from '../../../../nemesis/faults/index.ts';
import { shapes } from '../../../../nemesis/grudge.ts';
import type { Random } from '../../../../nemesis/random.ts';
import { logUniform, pick } from '../../../plan/faults/draw.ts';
import {
  formatRoundedDuration,
  type DrawnFields,
  type FaultDrawContext,
  type FaultSpace,
  type RunDimensions,
} from '../../../plan/faults/drawing.ts';
import { faultDefinitions } from '../../../plan/faults/index.ts';
import { nemesisEntry } from '../../../plan/index.ts';
import type { Burst } from '../../../plan/plan.ts';
import type { StartupFaults } from '../../../plan/schema/startup-field.ts';

/** Operations per second in a seed that has extra time for a long fault. Few operations keep that time cheap. */
export const LONG_SEED_RATE = 4;

/** Times are in ms. */
export interface Scene extends Required<RunDimensions> {
  readonly space: FaultSpace;
  /** This seed's share of `space.families`. With all at once, the system would rarely work. */
  readonly families: readonly FaultName[];
  /** How many lanes the seed should have. */
  readonly lanes: number;
  /** The part of `time` that has faults. */
  readonly window: number;
  /**
   * How long the system takes to serve again after a fault, and to replace a leader. Scenarios give their times in these units, so that
   * they fit fast and slow systems alike. Both are guesses until the first seeds have measured them.
   */
  readonly pace: number;
  readonly election: number;
  /** The length of a seed that is not shortened. Undefined if the user has fixed the length. */
  readonly fullTime?: number | undefined;
  /** Whether a simulated seed may outlast `time` for a long outage. Other scenarios would make it too costly. */
  readonly mayOutlast?: boolean;
  /** Whether the seed may outlast `time` while a procedure waits for a fault to end. */
  readonly mayAwaitProcedure?: boolean;
  /** The scenarios that the seed has already. */
  readonly names: readonly string[];
  readonly random: Random;
}

/** A setting of the workload applies only if `explore` leaves it open. */
export interface Draft extends Partial<Record<'clients' | 'rate' | 'keys' | 'opTimeout', number>> {
  readonly nemesis?: readonly NemesisEntry[];
  /** Whether the operations keep the weights of the plan. */
  readonly keepsMix?: boolean | undefined;
  /** The ms that are added to the plan's `settle`. */
  readonly extraSettle?: number | undefined;
  readonly burst?: Burst | undefined;
  readonly startup?: StartupFaults | undefined;
  /** When calm periods begin during the run, as shares of `time`. */
  readonly calmShares?: readonly number[] | undefined;
}

export interface Scenario {
  readonly name: string;
  /** The length that a main scenario needs. Asked only if the search may choose it. */
  readonly time?: (fullTime: number, scene: Scene) => number;
  readonly draw: (scene: Scene) => Draft;
}

export type Fields = { readonly [field: string]: unknown };

const DURATION_FIELDS = ['after', 'for', 'every', 'until', 'delay', 'jitter'];

/** Takes a duration as a number of ms, and a range as a pair. The plan's parser checks the result, and adds the defaults. */
export function entry(fields: Fields): NemesisEntry {
  const written = (value: unknown): unknown => {
    if (Array.isArray(value)) return { min: written(value[0]), max: written(value[1]) };
    return typeof value === 'number' ? formatRoundedDuration(value) : value;
  };
  const all = Object.entries(fields).map(([name, value]) => [
    name,
    DURATION_FIELDS.includes(name) ? written(value) : value,
  ]);
  return nemesisEntry(Object.fromEntries(all) as DrawnFields);
}

export const oneFault = (fields: Fields): Draft => ({ nemesis: [entry(fields)] });

/** Returns the timing of a fault that does not recur. */
export const once = ({ time }: RunDimensions, after: number, length: number): Fields => ({
  after,
  for: length,
  every: 2 * time,
});

export const between = (min: number, max: number, { random }: Scene): number => logUniform(min, max, random);

/** Returns whether faults of a family stop nodes and start them again. */
export const isRestart = (family: FaultName): boolean =>
  faultDefinitions[family].exploration.mayBeInstant === true;

/** Returns those of `wanted` that the plan allows. */
export const allowed = ({ space }: Pick<Scene, 'space'>, ...wanted: FaultName[]): FaultName[] =>
  wanted.filter((family) => space.families.includes(family));

export const kills = (scene: Scene): FaultName[] => allowed(scene, 'crash', 'power-loss');

/** Draws the fields of an entry other than its timing. */
export function anyFault(fault: FaultName, scene: Scene, context: Partial<FaultDrawContext> = {}): Fields {
  const { space, random } = scene;
  const drawing = { space, random, dimensions: scene, isTriggered: false, isAlwaysActive: false, ...context };
  for (;;) {
    const fields = faultDefinitions[fault].exploration.draw(drawing);
    const needsRoles =
      fields['target'] === 'leader' ||
      fields['target'] === 'followers' ||
      fields['shape'] === 'isolate-leader';
    if (drawing.space.hasRoles || !needsRoles) return { fault, ...fields };
  }
}

/** Returns the fields of a partition, pause or restart that takes `target` away from its peers. */
export function takeAway(fault: FaultName, target: string, scene: Scene): Fields {
  if (fault !== 'partition') return { ...anyFault(fault, scene), target };
  const shape = target === 'leader' ? { shape: 'isolate-leader' } : { shape: 'one', target };
  return { fault, ...shape, mode: pick(scene.space.modes, scene.random) };
}

/** Returns whether the run has enough nodes for the entry's shape and target, and enough time for it to start. */
export function fitsRun({ timing, ...fields }: NemesisEntry, { nodes, time }: RunDimensions): boolean {
  if (!hasEnoughNodes(fields.fault, nodes)) return false;
  if (fields.fault === 'partition' && shapes[fields.shape].minNodes > nodes) return false;
  const target = 'target' in fields ? fields.target : undefined;
  if (typeof target === 'string' && (MIN_NODES_BY_TARGET[target] ?? 1) > nodes) return false;
  if (typeof target === 'object' && 'node' in target && Number(target.node.slice(1)) > nodes) return false;
  return timing.kind !== 'clock' || (timing.after ?? timing.every.max) < time;
}

export const hasEnoughNodes = (fault: FaultName, nodes: number): boolean =>
  nodes >= (faultDefinitions[fault].exploration.minNodes ?? 1);
