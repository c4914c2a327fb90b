/**
 * Generates the plan of one seed. Each part of a variation has its own random stream, so one part can change while the
 * others stay the same.
 */
import type { NemesisEntry } from '../../../nemesis/faults/index.ts';
import type { Span } from '../../../nemesis/entry.ts';
import { randomStream } from '../../../nemesis/random.ts';
import type { OptionValues } from '../../../systems/contract.ts';
import type { SimSettings } from '../../hosts/javascript/sim/settings.ts';
import { canHoldThreads } from '../../plan/schema/holds-field.ts';
import type { Choice, Plan } from '../../plan/index.ts';
import { drawChoice, clamp, isRange, logUniform, pick, roundToThreeDigits } from '../../plan/faults/draw.ts';
import type { RunDimensions } from '../../plan/faults/drawing.ts';
import type { Burst } from '../../plan/plan.ts';
import type { StartupFaults } from '../../plan/schema/startup-field.ts';
import { drawBurst } from './dense/burst.ts';
import { drawCalmShares, drawCalmPeriods, endBeforeCalmPeriod, outsideLongFaults } from './dense/calm.ts';
import { drawDenseFaults } from './dense/dense-faults.ts';
import { drawStartup } from './dense/startup-faults.ts';
import { drawCatchUpFaults, drawFaults, drawLane, fitsRun } from './draw-faults.ts';
import type { SearchSpace } from './space.ts';

export interface Variation {
  readonly nodes: number;
  readonly clients: number;
  readonly rate: number;
  readonly keys: number;
  readonly opTimeout: number;
  readonly time: number;
  readonly options: OptionValues;
  readonly ops: { readonly [f: string]: number };
  readonly sim: SimSettings;
  readonly nemesis: readonly NemesisEntry[];
  /** Only variations with dense faults have these parts. */
  readonly burst?: Burst | undefined;
  readonly startup?: StartupFaults | undefined;
  /** When calm periods begin during the run, as shares of `time`. */
  readonly calmShares?: readonly number[] | undefined;
}
type VariationPart = keyof Variation;

/** Mutations add no nemesis entry to a plan that has this many. */
export const MAX_MUTATED_NEMESIS_ENTRIES = 10;
/** The share of the operations that is expected to succeed under dense faults. */
const DENSE_FAULTS_SUCCESS_FRACTION = 0.25;
/** Functions that give an empty key a value. */
const WRITE_FUNCTIONS = ['put', 'write', 'append', 'batch', 'add', 'enqueue', 'send'];

/** Returns the variation that `seed` alone determines. */
export function drawVariation(space: SearchSpace, seed: number): Variation {
  const nodes = drawInteger(space.nodes, seed, 'nodes');
  const time = drawTime(space, seed, nodes);
  const opTimeout = drawNumber(space.opTimeout, seed, 'opTimeout');
  const { faults } = space;
  const scene = { nodes, time, opTimeout };
  const nemesis = drawNemesis(space, seed, scene);
  // A shortened seed has time for only two elections, which a calm period would use up.
  const isShortened = space.isTimeFree === true && time < maxOfChoice(space.time);
  const calmShares = isShortened ? [] : drawCalmShares(seed, time);
  return {
    nodes,
    clients: drawInteger(space.clients, seed, 'clients'),
    rate: drawNumber(space.rate, seed, 'rate'),
    keys: drawInteger(space.keys, seed, 'keys'),
    opTimeout,
    time,
    options: drawSystemOptions(space, seed),
    ops: ensureWriteOperations(space, drawOps(space, seed)),
    sim: drawSim(space, seed),
    nemesis,
    ...(faults?.program?.dense && {
      burst: faults.program.dense.hasBursts ? drawBurst(seed, time) : undefined,
      startup: drawStartup(seed, faults, scene),
      calmShares: outsideLongFaults({ ...scene, nemesis, calmShares }),
    }),
  };
}

/** Returns `parent` with one to three parts generated again. */
export function mutate(space: SearchSpace, parent: Variation, seed: number): Variation {
  const random = randomStream(seed, 'explore', 'mutate');
  const fresh = drawVariation(space, seed);
  let child = parent;
  for (let changes = 1 + random.int(3); changes > 0; changes--) {
    const part = pick(Object.keys(parent) as VariationPart[], random); // the cast is safe: a variation has no other keys
    // Replace only some options and faults, so that the child still resembles the parent.
    if (part === 'options')
      child = { ...child, options: mutateSystemOptions(child.options, fresh.options, random.int) };
    else if (part === 'nemesis')
      child = { ...child, nemesis: mutateNemesisEntries(child.nemesis, fresh.nemesis, random.int) };
    else child = { ...child, [part]: fresh[part] };
  }
  if (child.nodes !== parent.nodes && 'startup' in child) child = { ...child, startup: undefined };
  // The faults of a program were drawn to fill the parent's time.
  if (space.isTimeFree === true) child = { ...child, time: parent.time };
  child = { ...child, nemesis: refitNemesis(space, child, seed).slice(-MAX_MUTATED_NEMESIS_ENTRIES) };
  const { calmShares } = child;
  return calmShares === undefined
    ? child
    : { ...child, calmShares: outsideLongFaults({ ...child, calmShares }) };
}

/** Returns an ordinary plan, which runs the same way outside the exploration. */
export function planForVariation(
  { base, faults, isProgram, extraFaults = [] }: SearchSpace,
  variation: Variation,
  seed: number,
): Plan {
  const { nodes, options, ops, sim, nemesis, time, burst, startup, calmShares = [], ...workload } = variation;
  const isDense = faults?.program?.dense !== undefined;
  // Only in virtual time is a lack of progress a finding.
  const checksProgress = isDense && nodes > 1 && canHoldThreads(base.host);
  const { precedingFaults = [], ...calm } = checksProgress
    ? drawCalmPeriods(base, faults, { nodes, time, nemesis, calmShares }, seed)
    : {};
  const asked = base.workload.rate * base.time;
  const share = ((isDense ? DENSE_FAULTS_SUCCESS_FRACTION : 1) * variation.rate * time) / asked;
  // Scale the required number of successful operations down with the expected number of operations, but never up.
  const okOps =
    Number.isFinite(share) && share < 1
      ? Math.max(1, Math.floor(base.require.okOps * share))
      : base.require.okOps;
  const extra = extraFaults.filter((entry) => fitsRun(entry, variation));
  // Do not require every generated fault to occur: one may wait for a mark that is never reached, or find its target
  // already down.
  const mayMiss =
    extra.length > 0 ||
    (faults !== undefined && (isProgram || nemesis.some(({ timing }) => timing.kind === 'mark')));
  return {
    ...base,
    system: { ...base.system, nodes, options: { ...base.system.options, ...options } },
    sim: isProgram ? base.sim : sim,
    workload: { ...base.workload, ...workload, ops, ...(burst && { burst }) },
    nemesis: [
      ...nemesis.map((entry) => (isDense ? endBeforeCalmPeriod(entry, time) : entry)),
      ...precedingFaults,
      ...extra,
    ],
    ...(startup && { startup }),
    ...(canHoldThreads(base.host) && { holds: base.holds ?? true }),
    ...calm,
    time,
    seed,
    require: { ...base.require, okOps, ...(mayMiss && { faults: 'some' as const }) },
  };
}

/** A seed in which a node must fall far behind is not shortened, because the others need time to get ahead. */
function drawTime({ time, isTimeFree, faults, lanes }: SearchSpace, seed: number, nodes: number): number {
  const longest = maxOfChoice(time);
  const needsLongest =
    isTimeFree === true &&
    faults !== undefined &&
    drawCatchUpFaults(seed, drawInteger(lanes, seed, 'lanes'), faults, { nodes, time: longest }).length > 0;
  return needsLongest ? longest : drawInteger(time, seed, 'time');
}

function drawSystemOptions({ options, counts }: SearchSpace, seed: number): OptionValues {
  return Object.fromEntries(
    Object.entries(options).map(([name, choice]) => {
      const random = randomStream(seed, 'explore', 'option', name);
      return [name, drawChoice(choice, random, counts.includes(name) ? Math.round : roundToThreeDigits)];
    }),
  );
}

function drawOps({ ops }: SearchSpace, seed: number): Variation['ops'] {
  const drawnWeights = Object.entries(ops).map(
    ([f, choice]) => [f, drawChoice(choice, randomStream(seed, 'explore', 'ops', f), Math.round)] as const,
  );
  const positiveWeights = drawnWeights.filter(([, weight]) => weight > 0);
  // A workload with only one type of operation cannot show a violation, so add a second type.
  const missing = drawnWeights.filter(([f, weight]) => weight === 0 && maxOfChoice(ops[f]!) > 0);
  if (positiveWeights.length > 1 || missing.length === 0) return Object.fromEntries(positiveWeights);
  const [f] = pick(missing, randomStream(seed, 'explore', 'ops'));
  return Object.fromEntries([...positiveWeights, [f, maxOfChoice(ops[f]!)]]);
}

/**
 * A compare-and-set expects a written value, so without a function that writes it could never succeed. Any other mix
 * without one only reads and deletes empty keys, which wastes seconds of a program's campaign.
 */
function ensureWriteOperations(
  { ops, isProgram }: SearchSpace,
  drawnWeights: Variation['ops'],
): Variation['ops'] {
  if (!(isProgram || 'cas' in drawnWeights) || WRITE_FUNCTIONS.some((f) => f in drawnWeights))
    return drawnWeights;
  const write = WRITE_FUNCTIONS.find((f) => ops[f] !== undefined && maxOfChoice(ops[f]) > 0);
  return write === undefined ? drawnWeights : { ...drawnWeights, [write]: maxOfChoice(ops[write]!) };
}

function drawSim({ sim }: SearchSpace, seed: number): SimSettings {
  const span = ({ min, max }: Span, part: string): Span => {
    const random = randomStream(seed, 'explore', 'sim', part);
    const draw = (): number => clamp(roundToThreeDigits(logUniform(min, max, random)), min, max);
    const a = draw();
    const b = draw();
    return { min: Math.min(a, b), max: Math.max(a, b) };
  };
  const share = (choice: Choice<number>, part: string): number =>
    drawChoice(choice, randomStream(seed, 'explore', 'sim', part), roundToThreeDigits);
  return {
    latency: span(sim.latency, 'latency'),
    loss: share(sim.loss, 'loss'),
    duplicate: share(sim.duplicate, 'duplicate'),
    reorder: share(sim.reorder, 'reorder'),
    fsync: span(sim.fsync, 'fsync'),
  };
}

function drawNemesis(space: SearchSpace, seed: number, dimensions: RunDimensions): readonly NemesisEntry[] {
  const { base, faults, lanes } = space;
  if (faults === undefined) return base.nemesis;
  const draw = faults.program?.dense === undefined ? drawFaults : drawDenseFaults;
  return draw(seed, drawInteger(lanes, seed, 'lanes'), faults, dimensions);
}

/** Replaces the entries that no longer fit the variation. */
function refitNemesis(
  space: SearchSpace,
  { nemesis, nodes, time }: Variation,
  seed: number,
): readonly NemesisEntry[] {
  const { faults } = space;
  if (faults === undefined) return nemesis;
  return nemesis.flatMap((entry, lane) =>
    fitsRun(entry, { nodes, time })
      ? entry
      : drawLane(faults.families, faults, { nodes, time }, randomStream(seed, 'explore', 'refit', lane)),
  );
}

function mutateSystemOptions(
  parent: OptionValues,
  freshValues: OptionValues,
  int: (bound: number) => number,
): OptionValues {
  return Object.fromEntries(
    Object.entries(parent).map(([name, value]) => [name, int(3) === 0 ? freshValues[name]! : value]),
  );
}

/** Replaces one of the parent's entries with a fresh one, adds a fresh one, or removes one. */
function mutateNemesisEntries(
  parent: readonly NemesisEntry[],
  freshEntries: readonly NemesisEntry[],
  int: (bound: number) => number,
): readonly NemesisEntry[] {
  const place = int(parent.length + 1);
  const added = freshEntries.length > 0 ? [freshEntries[int(freshEntries.length)]!] : [];
  const otherEntries = parent.filter((_, lane) => lane !== place);
  return int(4) === 0 && otherEntries.length > 0 ? otherEntries : [...otherEntries, ...added];
}

function drawInteger(choice: Choice<number>, seed: number, part: string): number {
  return drawChoice(choice, randomStream(seed, 'explore', part), Math.round);
}

function drawNumber(choice: Choice<number>, seed: number, part: string): number {
  return drawChoice(choice, randomStream(seed, 'explore', part), roundToThreeDigits);
}

function maxOfChoice(choice: Choice<number>): number {
  return isRange(choice) ? choice.max : Math.max(...choice);
}
