/**
 * Draws the faults that last, for a plan with `require.outage`. They follow the usual faults of a seed. Each hits one node, and
 * there are never more than the system tolerates. Some seeds add one short fault meanwhile, after which the cluster must recover
 * without the nodes that are away.
 */
import type { FaultName, NemesisEntry } from '../../../nemesis/faults/index.ts';
import { minorityOf } from '../../../nemesis/grudge.ts';
import { randomStream, type Random } from '../../../nemesis/random.ts';
import { chance, isRange, pick, roundToThreeDigits } from '../../plan/faults/draw.ts';
import { planTopology, type Plan } from '../../plan/index.ts';
import type { FaultSpace } from '../../plan/faults/drawing.ts';
import { faultEndTime } from './calm.ts';
import { usualPace } from './scenarios/draw.ts';
import { entry, type Fields } from './scenarios/scene.ts';
import type { SearchSpace } from './space.ts';

const LASTING_SCENARIO = 'lasting-faults';

/** Times are in ms. */
export interface LastingFaults {
  /** When the usual faults are healed. */
  readonly healAt: number;
  readonly nemesis: readonly NemesisEntry[];
  /** The plan's fields of these names. */
  readonly enoughAfter: number;
  readonly time: number;
}

/** The parts of a variation that lasting faults depend on, or change. */
interface Seed extends Record<'nodes' | 'time' | 'clients' | 'opTimeout', number> {
  readonly scenarios?: readonly string[];
  readonly extraSettle?: number | undefined;
  readonly lasting?: LastingFaults;
}

/** The other seeds end with the periods without faults, which show other bugs. */
const LASTING_PERCENT = 85;
const LEADER_PERCENT = 70;
/**
 * A node that is wholly away is the case that every system is designed for, so most faults cut only some links. The first fault
 * of each seed has the next type in this list, so that even a short search has them all.
 */
const FAMILIES: readonly FaultName[] = (
  ['disk', 'crash', 'move', 'disk', 'pause', 'dns', 'power-loss', 'disk', 'shutdown'] as const
).flatMap((family) => [family, 'partition'] as const);
const SHORT_FAULT_PERCENT = 50;
const SHORT_FAMILIES: readonly FaultName[] = [
  'partition',
  'partition',
  'partition',
  'pause',
  'crash',
  'move',
  'dns',
];
/** The length of a short fault, in elections. */
const SHORT_LENGTHS = [0.5, 2, 4, 8];
/** Each sync of a hung disk takes this many times the limit. */
const HUNG_SYNC_LIMITS = 1.5;
/** The nodes must still be away when the limit is over, although their faults may start late. */
const MARGIN = 1.1;
const CUTS: readonly Fields[] = [
  ...Array<Fields>(6).fill({ shape: 'partial' }),
  { shape: 'one', direction: 'in' },
  { shape: 'one', direction: 'out' },
  { shape: 'one' },
];
/** A cluster may serve for this many elections before it notices a fault. */
const ELECTIONS_TO_NOTICE = 5;
/** An outage must hold several rounds of writes that time out, or a single slow one would look like it. */
const TIMEOUTS_PER_LIMIT = 5;

export function allowsLastingFaults(space: SearchSpace): boolean {
  return lastingFamiliesOf(space).length > 0 && spareNodesOf(space.base, space.base.system.nodes).length > 0;
}

/** Returns whether the plan limits outages, although even its largest cluster can spare no node for a lasting fault. */
export function lacksSpareNode({ base, nodes }: SearchSpace): boolean {
  const largest = isRange(nodes) ? nodes.max : Math.max(...nodes);
  return base.require.outage !== undefined && spareNodesOf(base, largest).length === 0;
}

function lastingFamiliesOf({ base, faults = spaceOfOwnFaults(base) }: SearchSpace): readonly FaultName[] {
  const isScripted = (base.schedule ?? base.workload.operations ?? base.workload.requests) !== undefined;
  return isScripted ? [] : FAMILIES.filter((family) => faults.families.includes(family));
}

/** Applies to every seed with a limit: clients that all wait for lost requests would look like an outage. */
export function withTimeoutBelowLimit<Variation extends Seed>(
  { base, chosenFields }: SearchSpace,
  variation: Variation,
): Variation {
  const { outage } = base.require;
  if (outage === undefined || chosenFields.includes('opTimeout')) return variation;
  return {
    ...variation,
    opTimeout: Math.min(variation.opTimeout, roundToThreeDigits(outage / TIMEOUTS_PER_LIMIT)),
  };
}

/** Returns the variation with lasting faults, or unchanged if the seed is not to have any. */
export function withLastingFaults<Variation extends Seed>(
  space: SearchSpace,
  variation: Variation,
  seed: number,
): Variation {
  const { base, chosenFields } = space;
  const faults = space.faults ?? spaceOfOwnFaults(base);
  const limit = base.require.outage;
  const random = randomStream(seed, 'explore', LASTING_SCENARIO);
  const families = lastingFamiliesOf(space);
  if (limit === undefined || families.length === 0 || !chance(LASTING_PERCENT, random)) return variation;
  const targets = drawTargets(base, variation.nodes, faults.hasRoles, random);
  if (targets.length === 0) return variation;

  const { pace = usualPace(faults), election = pace } = faults;
  const healAt = faults.dense === undefined ? variation.time : faultEndTime(variation.time);
  // Without a pause, the nodes that were away are still behind.
  const after = roundToThreeDigits(healAt + pick([0.1, 1, 3], random) * pace);
  const notice = Math.max(limit / 4, ELECTIONS_TO_NOTICE * election);
  const short = drawShortFault(faults, after + pick([0.2, 1], random) * notice, election, random);
  const enoughAfter = Math.ceil(
    Math.max(after + MARGIN * limit + (short?.length ?? 0), (short?.end ?? after) + notice),
  );
  const time = Math.ceil(enoughAfter + 1.25 * limit);

  const hungSync = roundToThreeDigits(HUNG_SYNC_LIMITS * limit);
  const nemesis = targets.map((drawn, nth) => {
    const fault = nth === 0 ? families.at(seed % families.length)! : pick(families, random);
    // To the others, a follower whose disk hangs is only a paused one.
    const target = fault === 'disk' && nth === 0 && drawn === 'one' && faults.hasRoles ? 'leader' : drawn;
    const cut = fault === 'partition' && { ...pick(CUTS, random), mode: pick(faults.modes, random) };
    const hang = fault === 'disk' && { trouble: 'slow', delay: hungSync };
    return entry({ fault, ...cut, ...hang, target, after, for: time, every: 2 * time });
  });
  if (short !== undefined) nemesis.push(entry({ ...short.fields, every: 2 * time }));

  return {
    ...variation,
    // Clients that stay with a node of the minority only wait, so the others must be enough to keep writing.
    ...(!chosenFields.includes('clients') && { clients: Math.max(variation.clients, 2 * variation.nodes) }),
    // The last sync of a hung disk outlasts the fault.
    ...(nemesis.some(({ fault }) => fault === 'disk') && {
      extraSettle: (variation.extraSettle ?? 0) + hungSync,
    }),
    scenarios: [...(variation.scenarios ?? []), LASTING_SCENARIO],
    lasting: { healAt, nemesis, enoughAfter, time },
  };
}

function drawShortFault(
  { families, modes, hasRoles }: FaultSpace,
  after: number,
  election: number,
  random: Random,
): { readonly fields: Fields; readonly length: number; readonly end: number } | undefined {
  const allowed = SHORT_FAMILIES.filter((family) => families.includes(family));
  if (allowed.length === 0 || !chance(SHORT_FAULT_PERCENT, random)) return undefined;

  const fault = pick(allowed, random);
  const target = hasRoles && chance(LEADER_PERCENT, random) ? 'leader' : 'one';
  const length = pick(SHORT_LENGTHS, random) * election;
  const cut = fault === 'partition' && { shape: 'one', mode: pick(modes, random) };
  return { fields: { fault, ...cut, target, after, for: length }, length, end: after + length };
}

/** Makes an entry end before the lasting faults begin. Returns none if it would then never start, or if its nodes would not be healthy again. */
export function endBeforeLastingFaults(fault: NemesisEntry, { healAt }: LastingFaults): NemesisEntry[] {
  const { timing } = fault;
  if (fault.fault === 'flip' || (fault.fault === 'disk' && fault.trouble !== 'slow')) return [];
  if (timing.kind === 'clock' && (timing.after ?? timing.every.max) >= healAt) return [];
  return [{ ...fault, timing: { ...timing, until: Math.min(timing.until ?? Infinity, healAt) } }];
}

/** Returns one target for each fault. With kinds, the leader may be of any kind, so it is then the only one. */
function drawTargets(plan: Plan, nodes: number, hasRoles: boolean, random: Random): readonly string[] {
  const spare = spareNodesOf(plan, nodes);
  if (spare.length === 0) return [];

  const { tolerates = spare.length } = plan.system;
  const start = tolerates < spare.length ? random.int(spare.length) : 0;
  const most = [...spare.slice(start), ...spare.slice(0, start)].slice(0, tolerates);
  const targets = chance(75, random) ? most : [pick(spare, random)];
  if (!hasRoles || !chance(LEADER_PERCENT, random)) return targets;
  return ['leader', ...targets.slice(1).filter((target) => target === 'one')];
}

/** Returns a target for each node that may be among the faulty ones. */
function spareNodesOf(plan: Plan, nodes: number): readonly string[] {
  const { tolerates } = plan.system;
  const spareOf = (count: number): number =>
    tolerates === undefined ? minorityOf(count) : Math.min(tolerates, count - 1);
  const kinds = Object.entries(planTopology(plan).kinds);
  return kinds.length > 1
    ? kinds.flatMap(([kind, members]) => Array<string>(spareOf(members.length)).fill(kind))
    : Array<string>(spareOf(nodes)).fill('one');
}

/** A plan that keeps its own faults gets lasting ones of the same types. */
function spaceOfOwnFaults({ nemesis }: Plan): FaultSpace {
  return {
    families: nemesis.map(({ fault }) => fault),
    modes: nemesis.flatMap((one) => (one.fault === 'partition' ? one.mode : [])),
    triggers: [],
    hasRoles: nemesis.some(
      (one) =>
        ('target' in one && one.target === 'leader') || ('shape' in one && one.shape === 'isolate-leader'),
    ),
  };
}
