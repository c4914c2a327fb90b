/**
 * Learns from the references what the fields of a scenario are: maps, running totals, or numbers that are no state.
 *
 * A number is *state* if each order changes it by a repeatable amount, and reads alone do not. Only if the trials do not show that is
 * a number taken for a duration because of its name, or for a time because of its size.
 */
import { isObject } from '../../history/json.ts';
import type { Json } from '../../history/op.ts';
import { isAmount, isChange, NO_CHANGE } from './amounts.ts';
import { addTo } from './collections.ts';
import { visitReplies, type Field } from './fields.ts';
import { OwnParts } from './own-part.ts';
import { isGenerated, samplesByField, scalarsOf, varies, type Values } from './samples.ts';
import { orderOf, type Scenario, type Trial } from './trials.ts';
import { instantOf, isDurationName, isIdName, isNear } from './values.ts';

const MAX_MAP_DEPTH = 3;

/** The repeats of each order. */
type Groups = readonly (readonly Trial[])[];

export interface Layout {
  readonly parts: OwnParts;
  /** The scalars of each reference. */
  readonly scalars: ReadonlyMap<Trial, Values>;
  /** The numbers that have one value in each order, but not the same in all. */
  readonly states: ReadonlySet<Field>;
  /** The numbers that are not compared because they are named like measured durations, such as `tookMs`. */
  readonly durations: ReadonlySet<Field>;
  /** The running totals that are named like IDs. A rollback leaves a gap in a sequence, so they may grow by more than in any order. */
  readonly sequences: ReadonlySet<Field>;
  /** Whether a name or a size has decided what the orders with fewer racers might show. */
  readonly hasGuessed: boolean;
}

export function learnLayout(scenario: Scenario, groups: Groups): Layout {
  const maps = learnMaps(scenario, groups);
  const { totals, hasGuessed } = learnTotals(scenario, groups, maps);
  const parts = new OwnParts(scenario, { maps, totals });
  const scalars = new Map(groups.flat().map((trial) => [trial, scalarsOf(parts, trial)]));

  const samples = groups.map((repeats) => samplesByField(repeats, (trial) => scalars.get(trial)!));
  const all = new Map<Field, Json[]>();
  for (const [field, values] of [...scalars.values()].flatMap((some) => [...some]))
    for (const value of values) addTo(all, field, value);
  const numbers = [...all.keys()].filter((field) => !totals.has(field) && all.get(field)!.every(isAmount));
  const steady = numbers.filter((field) => !samples.some((some) => varies(some.get(field) ?? [])));
  const states = new Set(steady.filter((field) => new Set(all.get(field)).size > 1));

  // A measured duration may be 0 in every reference, and 1 under concurrency.
  const isSmall = (field: Field): boolean => all.get(field)!.every((value) => Number(value) < 1e9);
  const durations = new Set(
    numbers.filter((field) => isDurationName(field.name) && isSmall(field) && !states.has(field)),
  );
  const isHidden = (field: Field): boolean =>
    durations.has(field) || all.get(field)!.some((value) => isNear(instantOf(value), dateOf(groups[0]![0]!)));
  return {
    parts,
    scalars,
    states,
    durations,
    sequences: new Set([...totals].filter((field) => isIdName(field.name))),
    hasGuessed: hasGuessed || steady.some((field) => !states.has(field) && isHidden(field)),
  };
}

/** Finds the maps, from the outside in: the objects on whose keys the repeats of an order do not agree. */
function learnMaps(scenario: Scenario, groups: Groups): ReadonlySet<Field> {
  const maps = new Set<Field>();
  for (let depth = 0; depth <= MAX_MAP_DEPTH; depth++) {
    const parts = new OwnParts(scenario, { maps: new Set(maps), totals: new Set() });
    const distinctKeysOf = (trial: Trial): Values => {
      const keys = new Map<Field, Json[]>();
      visitReplies(scenario, parts.of(trial).contents, (field, value) => {
        if (isObject(value)) for (const key of Object.keys(value)) addTo(keys, field, key);
      });
      // The items of a list that grows have the same keys, only more often.
      return new Map([...keys].map(([field, some]) => [field, [...new Set(some)]]));
    };

    const found = groups
      .flatMap((repeats) => [...samplesByField(repeats, distinctKeysOf)])
      .filter(([field, samples]) => field.path !== '' && !maps.has(field) && isGenerated(samples));
    if (found.length === 0) break;
    for (const [field] of found) maps.add(field);
  }
  return maps;
}

/** Finds the numbers that run on from trial to trial, and are therefore compared by their change since the baseline. */
function learnTotals(
  scenario: Scenario,
  groups: Groups,
  maps: ReadonlySet<Field>,
): { readonly totals: ReadonlySet<Field>; readonly hasGuessed: boolean } {
  if (!scenario.steps.some(({ isBaseline }) => isBaseline)) return { totals: new Set(), hasGuessed: false };

  const plain = new OwnParts(scenario, { maps, totals: new Set() });
  const varying = new Set<Field>();
  const suspects = new Set<Field>();
  const clocks = new Set<Field>();
  for (const repeats of groups) {
    const scalars = new Map(repeats.map((trial) => [trial, scalarsOf(plain, trial)]));
    for (const [field, samples] of samplesByField(repeats, (trial) => scalars.get(trial)!)) {
      const values = samples.flatMap(({ trial }) => scalars.get(trial)!.get(field)!);
      if (!varies(samples) || !values.some(isAmount)) continue;
      varying.add(field);
      if (values.some((value) => isNear(instantOf(value), dateOf(repeats[0]!)))) clocks.add(field);
      if (isIdName(field.name) || isDurationName(field.name) || values.some(instantOf)) suspects.add(field);
    }
  }
  if (suspects.size === 0) return { totals: varying, hasGuessed: false };

  const changed = new OwnParts(scenario, { maps, totals: suspects });
  const samples = groups.map((repeats) => samplesByField(repeats, (trial) => scalarsOf(changed, trial)));
  const changesOf = (field: Field, orders = samples): readonly string[] =>
    orders.flatMap((some) => (some.get(field) ?? []).flatMap(({ text }) => text.split('\n')));
  const repeatable = [...suspects].filter(
    (field) => !samples.some((some) => varies(some.get(field) ?? [])) && changesOf(field).every(isChange),
  );
  const moving = repeatable.filter((field) => changesOf(field).some((change) => change !== NO_CHANGE));

  const withoutRacers = samples.filter((_, at) => orderOf(groups[at]![0]!)!.length === 0);
  const isState = (field: Field): boolean => {
    // A clock of whole seconds often stands still for a whole trial.
    if (!moving.includes(field)) return repeatable.includes(field) && !clocks.has(field);
    if (withoutRacers.length === 0) return false;
    return (
      (hasWriteAfterBaseline(scenario, field) && !clocks.has(field)) ||
      changesOf(field, withoutRacers).every((one) => one === NO_CHANGE)
    );
  };
  return {
    totals: new Set([...varying].filter((field) => !suspects.has(field) || isState(field))),
    hasGuessed: moving.length > 0 && withoutRacers.length === 0,
  };
}

/** Returns whether a write other than the racers lies between a field and its baseline. */
const hasWriteAfterBaseline = ({ steps, racers }: Scenario, { step }: Field): boolean =>
  steps.some(({ isRead }, at) => at > steps[step]!.baseline! && at < step && !isRead && !racers.includes(at));

const dateOf = ({ exchanges }: Trial): number =>
  exchanges.find((exchange) => exchange?.reply)?.reply!.date ?? NaN;
