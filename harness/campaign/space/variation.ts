/**
 * Generates the plan of one seed. Each part of a variation has its own random stream, so one part can change while the
 * others stay the same.
 */
import { SETTLE_MS } from '../../../checkers/run/fault-excuses.ts';
import type { NemesisEntry } from '../../../nemesis/faults/index.ts';
import type { Span } from '../../../nemesis/entry.ts';
import { randomStream } from '../../../nemesis/random.ts';
import type { OptionValues } from '../../../systems/contract.ts';
import { SEARCH_DELAYS, type SimSettings } from '../../hosts/javascript/sim/settings.ts';
import { isSimulator } from '../../hosts/registry.ts';
import { canHoldThreads } from '../../plan/schema/holds-field.ts';
import type { Choice, Plan } from '../../plan/index.ts';
import { drawChoice, clamp, isRange, logUniform, pick, roundToThreeDigits } from '../../plan/faults/draw.ts';
import { drawCalmPeriods, endBeforeCalmPeriod, outsideLongFaults } from './calm.ts';
import { mapStartupFaults } from '../../plan/schema/startup-field.ts';
import {
  endBeforeLastingFaults,
  withLastingFaults,
  withTimeoutBelowLimit,
  type LastingFaults,
} from './lasting.ts';
import { withinLimits } from './fault-limits.ts';
import { drawScenarios } from './scenarios/draw.ts';
import { fitsRun, type Draft, type Scenario } from './scenarios/scene.ts';
import type { SearchSpace } from './space.ts';
import { burstsOf, drawRequestFaults, requestFaultsAt } from './request-faults.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';

export interface Variation extends Pick<Draft, 'burst' | 'startup' | 'calmShares' | 'extraSettle'> {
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
  /** Absent if the plan has its own faults. */
  readonly scenarios?: readonly string[];
  /** The faults that follow `nemesis`, and make the seed longer than `time`. */
  readonly lasting?: LastingFaults;
}

/** The share of the operations that is expected to succeed under dense faults. */
const DENSE_FAULTS_SUCCESS_FRACTION = 0.25;
/** Functions that give an empty key a value. */
const WRITE_FUNCTIONS = ['put', 'write', 'append', 'batch', 'add', 'enqueue', 'send'];

/** Returns the variation that `seed` alone determines. `aim` replaces the scenarios that it would draw. */
export function drawVariation(space: SearchSpace, seed: number, aim?: Scenario): Variation {
  return withLastingFaults(space, withTimeoutBelowLimit(space, drawUsualVariation(space, seed, aim)), seed);
}

export function drawUsualVariation(space: SearchSpace, seed: number, aim: Scenario | undefined): Variation {
  const { base, faults, chosenFields } = space;
  const variation = {
    nodes: drawInteger(space.nodes, seed, 'nodes'),
    clients: drawInteger(space.clients, seed, 'clients'),
    rate: drawNumber(space.rate, seed, 'rate'),
    keys: drawInteger(space.keys, seed, 'keys'),
    opTimeout: drawNumber(space.opTimeout, seed, 'opTimeout'),
    time: drawInteger(space.time, seed, 'time'),
    options: drawSystemOptions(space, seed),
    ops: ensureWriteOperations(space, drawOps(space, seed)),
    sim: drawSim(space, seed),
    nemesis: base.nemesis,
  };
  if (space.requestFaults !== undefined)
    return {
      ...variation,
      nemesis: drawRequestFaults(
        base,
        requestFaultsAt(seed, base, space.requestFaults),
        randomStream(seed, 'explore', 'faults'),
      ),
    };
  if (faults === undefined) return variation;
  const lanes = drawInteger(space.lanes, seed, 'lanes');
  const fullTime = space.isTimeFree === true ? maxOfChoice(space.time) : undefined;
  const isTimeOpen = !chosenFields.includes('time') && space.isTimeFixed !== true;
  const mayOutlast = faults.dense?.isOwnCode === true && isTimeOpen;
  const {
    nemesis = [],
    calmShares = [],
    keepsMix = false,
    ...drawn
  } = drawScenarios(
    seed,
    faults,
    { ...variation, lanes, fullTime, mayOutlast, mayAwaitProcedure: isTimeOpen },
    aim,
  );
  const setting = (name: 'clients' | 'rate' | 'keys' | 'opTimeout'): number =>
    chosenFields.includes(name) || drawn[name] === undefined
      ? variation[name]
      : roundToThreeDigits(drawn[name]);
  // In a simulation, `explore.lanes` limits all entries. For a program, it counts only the periodic ones.
  const limit = !space.isProgram && chosenFields.includes('lanes') ? lanes : undefined;
  return {
    ...variation,
    ...drawn,
    clients: Math.max(variation.clients, setting('clients')),
    rate: setting('rate'),
    // A client that ignores keys can have only one.
    keys: Math.min(setting('keys'), maxOfChoice(space.keys)),
    opTimeout: setting('opTimeout'),
    ...(keepsMix && !chosenFields.includes('ops') && { ops: base.workload.ops }),
    nemesis: nemesis.slice(0, limit),
    calmShares: outsideLongFaults({ ...variation, ...drawn, nemesis, calmShares }),
  };
}

/** Returns an ordinary plan, which runs the same way outside the exploration. */
export function planForVariation(
  { base, faults, requestFaults, limits, isProgram, keptFaults = [], extraFaults = [] }: SearchSpace,
  variation: Variation,
  seed: number,
): Plan {
  const {
    nodes,
    options,
    ops,
    sim,
    nemesis,
    time,
    burst,
    startup,
    calmShares = [],
    scenarios = [],
    extraSettle,
    lasting,
    ...workload
  } = variation;
  const isDense = faults?.dense !== undefined;
  // Only in virtual time is a lack of progress a finding.
  const checksProgress = faults?.dense?.isVirtualProgram === true && nodes > 1 && lasting === undefined;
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
  const mayMiss = extra.length > 0 || (faults ?? requestFaults ?? lasting) !== undefined;
  const limited = (entry: NemesisEntry): NemesisEntry =>
    faults === undefined ? entry : withinLimits(entry, limits);
  const usual = [
    ...keptFaults,
    ...nemesis.map((entry) => limited(isDense ? endBeforeCalmPeriod(entry, time) : entry)),
    ...precedingFaults.map(limited),
    ...extra,
  ];
  return {
    ...base,
    ...(scenarios.length > 0 && { scenarios }),
    system: { ...base.system, nodes, options: { ...base.system.options, ...options } },
    sim: { ...(isSimulator(base.host) && SEARCH_DELAYS), ...base.sim, ...(!isProgram && sim) },
    workload: { ...base.workload, ...workload, ops, ...(burst && { burst }), ...burstsOf(base) },
    nemesis: usual,
    ...(startup && { startup: mapStartupFaults(startup, limited) }),
    // A hold would also delay the trials that serve as references.
    ...(canHoldThreads(base.host) && experimentOf(base).takesAnyFault && { holds: base.holds ?? true }),
    ...calm,
    ...(extraSettle !== undefined && { settle: (base.settle ?? SETTLE_MS) + extraSettle }),
    time,
    ...(lasting && {
      nemesis: [
        ...usual.flatMap((entry) => endBeforeLastingFaults(entry, lasting)),
        ...lasting.nemesis.map((entry) => withinLimits(entry, limits)),
      ],
      enoughAfter: lasting.enoughAfter,
      time: lasting.time,
    }),
    seed,
    require: { ...base.require, okOps, ...(mayMiss && { faults: 'some' as const }) },
  };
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
 * without one only reads and deletes empty keys.
 */
function ensureWriteOperations({ ops }: SearchSpace, drawnWeights: Variation['ops']): Variation['ops'] {
  if (WRITE_FUNCTIONS.some((f) => f in drawnWeights)) return drawnWeights;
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

function drawInteger(choice: Choice<number>, seed: number, part: string): number {
  return drawChoice(choice, randomStream(seed, 'explore', part), Math.round);
}

function drawNumber(choice: Choice<number>, seed: number, part: string): number {
  return drawChoice(choice, randomStream(seed, 'explore', part), roundToThreeDigits);
}

function maxOfChoice(choice: Choice<number>): number {
  return isRange(choice) ? choice.max : Math.max(...choice);
}
