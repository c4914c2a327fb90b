/**
 * Converts a plan's `explore` section between its YAML form and `Exploration`. A single value becomes a one-element
 * list, and duration options become milliseconds.
 */
import type { OptionSpec } from '../../systems/contract.ts';
import { convertOptionValue } from './schema/option-value.ts';
import type { Choice, Exploration } from './plan.ts';
import type { SchemaValidExploration } from './schema/schema.ts';
import type { SwarmFields } from './schema/swarm-fields.ts';
import { formatDuration } from './fields/units.ts';

/** The fields whose choices are plain numbers once parsed. */
const NUMBER_FIELDS = ['nodes', 'clients', 'rate', 'keys', 'opTimeout', 'time', 'lanes'] as const;
type NumberField = (typeof NUMBER_FIELDS)[number];
/** The `sim` fields that are per-message probabilities. */
const PROBABILITY_FIELDS = ['loss', 'duplicate', 'reorder'] as const;
type ProbabilityField = (typeof PROBABILITY_FIELDS)[number];

type WrittenChoice<T> = T | T[] | { min: T; max: T };

export function resolveExploration(
  writtenExploration: SchemaValidExploration,
  specs: { readonly [option: string]: OptionSpec },
): Exploration {
  const { options, ops, sim, faults, triggers, finds, realTime, keepGoing, maxUnknown, coverage } =
    writtenExploration;
  const { actions, dense } = writtenExploration;
  return {
    ...convertNumberFields<NumberField, WrittenChoice<number>, Choice<number>>(
      NUMBER_FIELDS,
      writtenExploration,
      resolveChoice,
    ),
    ...(options && {
      options: mapValues(options, (value, name) =>
        resolveChoice(value, (one) => convertOptionValue(one, specs[name]!)),
      ),
    }),
    ...(ops && { ops: mapValues(ops, (value) => resolveChoice(value)) }),
    ...(sim && {
      sim: {
        ...(sim.latency && { latency: sim.latency }),
        ...(sim.fsync && { fsync: sim.fsync }),
        ...convertNumberFields<ProbabilityField, WrittenChoice<number>, Choice<number>>(
          PROBABILITY_FIELDS,
          sim,
          resolveChoice,
        ),
      },
    }),
    ...(faults && { faults }),
    ...(triggers && { triggers }),
    ...(finds && { finds }),
    ...(actions && { actions: [...actions] }),
    ...(dense !== undefined && { dense }),
    ...(realTime && { realTime }),
    ...(keepGoing && { keepGoing }),
    ...(maxUnknown !== undefined && { maxUnknown }),
    ...(coverage !== undefined && { coverage }),
    ...pickSwarmFields(writtenExploration),
  };
}

/** The inverse of `resolveExploration`. `durations` lists the system options that are durations. */
export function toWrittenExploration(
  explore: Exploration,
  durations: readonly string[],
): SchemaValidExploration {
  const { options, ops, sim, faults, triggers, finds, realTime, keepGoing, maxUnknown, coverage } = explore;
  const { actions, dense } = explore;
  return {
    ...convertNumberFields<NumberField, Choice<number>, WrittenChoice<number>>(
      NUMBER_FIELDS,
      explore,
      toWrittenChoice,
    ),
    ...(options && {
      options: mapValues(options, (choice, name) =>
        toWrittenChoice(choice, (one) =>
          typeof one === 'number' && durations.includes(name) ? formatDuration(one) : one,
        ),
      ),
    }),
    ...(ops && { ops: mapValues(ops, (choice) => toWrittenChoice(choice)) }),
    ...(sim && {
      sim: {
        ...(sim.latency && { latency: sim.latency }),
        ...(sim.fsync && { fsync: sim.fsync }),
        ...convertNumberFields<ProbabilityField, Choice<number>, WrittenChoice<number>>(
          PROBABILITY_FIELDS,
          sim,
          toWrittenChoice,
        ),
      },
    }),
    ...(faults && { faults: faults === 'all' ? faults : [...faults] }),
    ...(triggers && { triggers: [...triggers] }),
    ...(finds && { finds: [...finds] }),
    ...(actions && { actions: [...actions] }),
    ...(dense !== undefined && { dense }),
    ...(realTime && { realTime }),
    ...(keepGoing && { keepGoing }),
    ...(maxUnknown !== undefined && { maxUnknown }),
    ...(coverage !== undefined && { coverage }),
    ...pickSwarmFields(explore),
  };
}

function pickSwarmFields({ variants, subsets, nemesis }: SwarmFields): Pick<Exploration, keyof SwarmFields> {
  return { ...(variants && { variants }), ...(subsets && { subsets }), ...(nemesis && { nemesis }) };
}

/** Picks the named fields that are defined and converts each with `to`. */
function convertNumberFields<Name extends string, T, U>(
  names: readonly Name[],
  fields: { readonly [name in Name]?: T | undefined },
  to: (value: T) => U,
): { [name in Name]?: U } {
  const result: { [name in Name]?: U } = {};
  for (const name of names) {
    const value = fields[name];
    if (value !== undefined) result[name] = to(value);
  }
  return result;
}

function mapValues<T, U>(
  fields: { readonly [name: string]: T },
  to: (value: T, name: string) => U,
): { [name: string]: U } {
  return Object.fromEntries(Object.entries(fields).map(([name, value]) => [name, to(value, name)]));
}

function resolveChoice<T>(writtenChoice: WrittenChoice<T>): Choice<T>;
function resolveChoice<T, U>(writtenChoice: WrittenChoice<T>, to: (one: T) => U): Choice<U>;
function resolveChoice<T>(
  writtenChoice: WrittenChoice<T>,
  to: (one: T) => unknown = (one) => one,
): Choice<unknown> {
  if (Array.isArray(writtenChoice)) return writtenChoice.map((one) => to(one));
  if (isRange(writtenChoice)) return { min: to(writtenChoice.min), max: to(writtenChoice.max) };
  return [to(writtenChoice)];
}

function toWrittenChoice<T>(choice: Choice<T>): WrittenChoice<T>;
function toWrittenChoice<T, U>(choice: Choice<T>, to: (one: T) => U): WrittenChoice<U>;
function toWrittenChoice<T>(
  choice: Choice<T>,
  to: (one: T) => unknown = (one) => one,
): WrittenChoice<unknown> {
  if ('min' in choice) return { min: to(choice.min), max: to(choice.max) };
  return choice.length === 1 ? to(choice[0]!) : choice.map((one) => to(one));
}

function isRange<T>(written: T | { min: T; max: T }): written is { min: T; max: T } {
  return typeof written === 'object' && written !== null && 'min' in written;
}
