/**
 * Coverage other than marks: fault families, pairs of overlapping faults, and plan values. Each item includes the
 * command-line options that produce it, so that a gap can be covered with one command.
 */
import type { RecordedFault } from '../../../nemesis/index.ts';
import type { OptionValue } from '../../../systems/contract.ts';
import { formatDuration, type Choice, type Plan } from '../../plan/index.ts';
import { formatRate } from '../../plan/fields/units.ts';
import { isRange, roundToThreeDigits } from '../../plan/faults/draw.ts';
import type { SearchSpace } from '../space/space.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';

export interface CoveredItem {
  readonly kind: 'fault' | 'faults' | 'value';
  /** Display name, such as `crash`, `crash with disk` or `keys 2 to 12`. */
  readonly name: string;
  readonly seeds: number;
  /** Options of `faultline explore` that produce this case. */
  readonly reach: string;
}

/** Returns the sorted, distinct names of faults (`crash`) and of overlapping pairs (`crash+disk`). */
export function faultsAndOverlaps(schedule: readonly RecordedFault[]): readonly string[] {
  const found = new Set<string>(schedule.map(({ effect }) => effect.fault));
  for (const [at, one] of schedule.entries())
    for (const other of schedule.slice(at + 1))
      if (one.effect.fault !== other.effect.fault && one.at < other.until && other.at < one.until)
        found.add([one.effect.fault, other.effect.fault].sort().join('+'));
  return [...found].sort();
}

/** Pairs of faults come last, because they are many and each matters little. */
export function unreachedCases(items: readonly CoveredItem[]): readonly CoveredItem[] {
  return items
    .filter(({ seeds }) => seeds === 0)
    .sort((a, b) => Number(a.kind === 'faults') - Number(b.kind === 'faults'));
}

interface ValueBucket {
  readonly name: string;
  readonly reach: string;
  readonly matches: (plan: Plan, variants: readonly string[]) => boolean;
}

/** Number of buckets per range. Buckets are equal on a log scale, which matches how values are generated. */
const BUCKETS_PER_RANGE = 3;

export class VariationCoverage {
  readonly #faults = new Map<string, Omit<CoveredItem, 'seeds'> & { seeds: number }>();
  readonly #values: readonly (ValueBucket & { seeds: number })[];

  constructor(space: SearchSpace) {
    this.#values = [...bucketsOf(space), ...variantsOf(space)].map((part) => ({ ...part, seeds: 0 }));
    const families = [
      ...(space.faults?.families ?? new Set(space.base.nemesis.map(({ fault }) => fault))),
    ].sort();
    for (const family of families)
      this.#faults.set(family, {
        kind: 'fault',
        name: family,
        seeds: 0,
        reach: `--set explore.faults=${family}`,
      });
    for (const [at, one] of families.entries())
      for (const other of families.slice(at + 1))
        this.#faults.set(`${one}+${other}`, {
          kind: 'faults',
          name: `${one} with ${other}`,
          seeds: 0,
          reach: `--set 'explore.faults=[${one},${other}]' --set explore.lanes=6`,
        });
  }

  add(plan: Plan, faults: readonly string[], variants: readonly string[] = []): void {
    for (const part of this.#values) if (part.matches(plan, variants)) part.seeds++;
    for (const fault of faults) {
      const met = this.#faults.get(fault);
      if (met !== undefined) met.seeds++;
    }
  }

  /** Returns the names of the plan values and variants that a seed has. */
  valuesOf(plan: Plan, variants: readonly string[] = []): readonly string[] {
    const values = this.#values.filter((part) => part.matches(plan, variants)).map(({ name }) => name);
    return [...values, ...variants.map((variant) => `variant ${variant}`)];
  }

  /** All coverage items, rarest first. */
  get items(): readonly CoveredItem[] {
    const values = this.#values.map(({ name, seeds, reach }): CoveredItem => ({
      kind: 'value',
      name,
      seeds,
      reach,
    }));
    return [...this.#faults.values(), ...values].sort((a, b) => a.seeds - b.seeds);
  }
}

function variantsOf({ allVariants = [] }: SearchSpace): readonly ValueBucket[] {
  return allVariants.map((variant) => ({
    name: `variant ${variant}`,
    reach: `--variant ${shellWord(variant)}`,
    matches: (_, variants) => variants.includes(variant),
  }));
}

type FormatValue = (value: OptionValue) => string;

interface VariedField {
  readonly name: string;
  readonly choice: Choice<OptionValue>;
  readonly valueIn: (plan: Plan) => OptionValue | undefined;
  readonly format?: FormatValue;
  /** Whether generated values are integers. */
  readonly isInteger?: boolean;
}

function bucketsOf(space: SearchSpace): readonly ValueBucket[] {
  const { durations } = space.base.system;
  const duration: FormatValue = (ms) => formatDuration(Number(ms));
  const perSecond: FormatValue = (rate) => formatRate(Number(rate));
  const fields: readonly VariedField[] = [
    { name: 'nodes', choice: space.nodes, valueIn: ({ system }) => system.nodes, isInteger: true },
    { name: 'clients', choice: space.clients, valueIn: ({ workload }) => workload.clients, isInteger: true },
    { name: 'rate', choice: space.rate, valueIn: ({ workload }) => workload.rate, format: perSecond },
    { name: 'keys', choice: space.keys, valueIn: ({ workload }) => workload.keys, isInteger: true },
    {
      name: 'opTimeout',
      choice: space.opTimeout,
      valueIn: ({ workload }) => workload.opTimeout,
      format: duration,
    },
    { name: 'time', choice: space.time, valueIn: ({ time }) => time, format: duration },
    ...(['loss', 'duplicate', 'reorder'] as const).map((name): VariedField => ({
      name: `sim.${name}`,
      choice: space.isProgram ? [space.base.sim[name]] : space.sim[name],
      valueIn: ({ sim }) => sim[name],
    })),
    ...Object.entries(space.options).map(([name, choice]): VariedField => ({
      name: `options.${name}`,
      choice,
      valueIn: ({ system }) => system.options[name],
      isInteger: space.counts.includes(name),
      ...(durations.includes(name) && { format: duration }),
    })),
  ];
  return fields.flatMap((field) =>
    isRange(field.choice) ? rangeBuckets(field, field.choice) : valueBuckets(field, field.choice),
  );
}

function valueBuckets(
  { name, valueIn, format = String }: VariedField,
  choice: readonly OptionValue[],
): readonly ValueBucket[] {
  const all = [...new Set(choice)];
  if (all.length === 1) return []; // every seed has the same value
  return all.map((value) => ({
    name: `${name} ${format(value)}`,
    reach: `--set ${shellWord(`explore.${name}=${format(value)}`)}`,
    matches: (plan) => valueIn(plan) === value,
  }));
}

function rangeBuckets(
  { name, valueIn, format = String, isInteger = false }: VariedField,
  choice: { readonly min: OptionValue; readonly max: OptionValue },
): readonly ValueBucket[] {
  const min = Number(choice.min);
  const max = Number(choice.max);
  // For a range from 0, `magnitude` generates nonzero values from `max / 1000` up.
  const positiveMin = min > 0 ? min : max / 1000;
  if (!(max > positiveMin) || max === Infinity) return [];
  const innerBounds = Array.from(
    { length: BUCKETS_PER_RANGE - 1 },
    (_, at) => positiveMin * (max / positiveMin) ** ((at + 1) / BUCKETS_PER_RANGE),
  );
  const bounds = innerBounds.map((bound) => (isInteger ? Math.round(bound) : roundToThreeDigits(bound)));
  const starts = [min, ...new Set(bounds.filter((bound) => bound > min && bound <= max))];
  return starts.map((from, at) => {
    const next = starts[at + 1];
    const to = next === undefined ? max : isInteger ? next - 1 : next;
    return {
      name: `${name} ${format(from)}${to === from ? '' : ` to ${format(to)}`}`,
      reach:
        to === from
          ? `--set explore.${name}=${format(from)}`
          : `--set 'explore.${name}={min: ${format(from)}, max: ${format(to)}}'`,
      matches: (plan) => {
        const value = Number(valueIn(plan));
        return value >= from && (next === undefined || value < next);
      },
    };
  });
}
