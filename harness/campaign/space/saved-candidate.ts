/**
 * Stores a candidate as what was drawn for it, without the system's own settings. A later campaign applies that to its own
 * plan, and so to the present build of the system.
 */
import { isDeepStrictEqual } from 'node:util';
import { z } from 'zod';
import type { Catalogue, Plan } from '../../plan/index.ts';
import { revalidate } from '../../plan/revalidate.ts';
import type { Candidate } from '../strategy.ts';
import type { SearchSpace } from './space.ts';
import { planForVariation, type Variation } from './variation.ts';

/** The fields in which a mutator may have changed the plan of a variation. None can name a program or a module. */
const CHANGEABLE_FIELDS = [
  'workload',
  'nemesis',
  'startup',
  'rounds',
  'time',
  'require',
  'holds',
  'seeds',
  'branches',
  'traceFiles',
  'traceSends',
  'scenarios',
  'traceStatus',
  'calm',
  'calmPeriods',
  'onViolation',
  'maxSteps',
  'fromCopy',
  'unsyncedStartup',
] as const satisfies readonly (keyof Plan)[];

/** JSON cannot represent an unlimited rate. */
const INFINITY = 'Infinity of a plan';

const savedCandidateSchema = z.object({
  seed: z.int(),
  source: z.number(),
  variants: z.array(z.string()),
  /** The types of fault that the campaign could inject. */
  faults: z.array(z.string()),
  variation: z.looseObject({}),
  /** A field that the plan lacks is null. */
  changes: z.partialRecord(z.enum(CHANGEABLE_FIELDS), z.unknown()),
});

export function saveCandidate({ space, variation, plan }: Candidate): unknown {
  const { nodes, options } = plan.system;
  const ownOptions = Object.fromEntries(Object.keys(variation.options).map((name) => [name, options[name]!]));
  const actual = { ...variation, nodes, options: ownOptions };
  const drawn = planForVariation(space, actual, plan.seed);
  const changed = CHANGEABLE_FIELDS.filter((field) => !isDeepStrictEqual(plan[field], drawn[field]));
  const saved = {
    seed: plan.seed,
    source: space.source ?? plan.seed,
    variants: space.variants ?? [],
    faults: faultTypesOf(space),
    variation: actual,
    changes: Object.fromEntries(changed.map((field) => [field, plan[field] ?? null])),
  };
  return JSON.parse(JSON.stringify(saved, (_, value: unknown) => (value === Infinity ? INFINITY : value)));
}

/** Returns undefined if the plan has changed so that it no longer allows the candidate. */
export function restoreCandidate(
  json: unknown,
  root: SearchSpace,
  catalogue: Catalogue,
): Candidate | undefined {
  try {
    const { seed, source, variants, faults, changes, ...saved } = savedCandidateSchema.parse(
      JSON.parse(JSON.stringify(json), (_, value: unknown) => (value === INFINITY ? Infinity : value)),
    );
    const space = root.configure?.(source) ?? root;
    const variation = saved.variation as unknown as Variation;
    const fields = Object.entries({ ...planForVariation(space, variation, seed), ...changes });
    const changed = Object.fromEntries(fields.filter(([, value]) => value !== null)) as unknown as Plan;
    // `route` and `resend` are promises of the system, which only its present plan can make.
    const { route: _, resend: __, ...drawn } = changed.workload;
    const { name, route, resend } = space.base.workload;
    const plan = {
      ...changed,
      workload: { ...drawn, name, ...(route && { route }), ...(resend !== undefined && { resend }) },
    };
    const removedFaults = faults.filter((fault) => !faultTypesOf(space).includes(fault));
    const isAllowed =
      isDeepStrictEqual(variants, space.variants ?? []) &&
      !plan.nemesis.some(({ fault }) => removedFaults.includes(fault)) &&
      revalidate(plan, catalogue).problem === undefined;
    return isAllowed ? { space, variation, plan } : undefined;
  } catch {
    return undefined; // the variation has another shape
  }
}

function faultTypesOf({ faults, base, keptFaults = [], extraFaults = [] }: SearchSpace): readonly string[] {
  const entries = [...(faults === undefined ? base.nemesis : keptFaults), ...extraFaults];
  return [...new Set([...(faults?.families ?? []), ...entries.map(({ fault }) => fault)])];
}
