/** Serializes a resolved plan to YAML that parses back to the same plan. Used for `plan.yaml` in run folders. */
import { isDeepStrictEqual } from 'node:util';
import { Document, isCollection, isMap, isSeq, visit } from 'yaml';
import { z } from 'zod';
import type { Goals } from '../../checkers/run/goals.ts';
import { isSimulator } from '../hosts/registry.ts';
import { HEALTHY_SETTINGS } from '../hosts/javascript/sim/settings.ts';
import { systemPathFor } from '../hosts/system-path.ts';
import { hasImages } from './system/fields/container-fields.ts';
import { toWrittenExploration } from './exploration.ts';
import { entryToFields } from './schema/fault-fields.ts';
import { serializeHolds } from './schema/holds-field.ts';
import type { Plan } from './plan.ts';
import { faultToScheduleEntry } from './schema/schedule-fields.ts';
import { planSchema, type SchemaValidPlan } from './schema/schema.ts';
import { mapStartupFaults } from './schema/startup-field.ts';
import { formatDuration } from './fields/units.ts';

/** Fields that are written in flow style, on one line. */
const FLOW_STYLE_FIELDS = [
  'scenarios',
  'bugs',
  'ops',
  'checks',
  'require',
  'seeds',
  'latency',
  'fsync',
  'network',
  'names',
  'burst',
  'inherit',
];

/** `folder` is the destination directory; module paths are made relative to it. */
export function stringifyPlan(plan: Plan, folder?: string): string {
  const { durations, described, extension, layout, launches: _, ...givenFields } = plan.system;
  const relocatePath = (path: string): string => (folder === undefined ? path : systemPathFor(path, folder));
  const { compose } = described ?? extension ?? {};
  const system = {
    ...givenFields,
    name: relocatePath(givenFields.name),
    ...(givenFields.program !== undefined && { program: relocatePath(givenFields.program) }),
    ...(givenFields.bin !== undefined && { bin: relocatePath(givenFields.bin) }),
    ...(extension && { ...extension, folder: relocatePath(extension.folder) }),
    ...(described && { ...described, name: givenFields.name, folder: relocatePath(described.folder) }),
    ...(compose !== undefined && { compose: [compose].flat().map(relocatePath) }),
  };
  const withPlacedRelease = <Entry extends { readonly fault: string }>(entry: Entry): Entry =>
    entry.fault === 'upgrade' && 'to' in entry ? { ...entry, to: relocatePath(String(entry.to)) } : entry;
  const options = Object.fromEntries(
    Object.entries(system.options).map(([name, value]) => [
      name,
      typeof value === 'number' && durations.includes(name) ? formatDuration(value) : value,
    ]),
  );
  const { name, own, ops, rate, burst, operations, ...workload } = plan.workload;
  // The key order here is the order in the output.
  const written: SchemaValidPlan = {
    name: plan.name,
    ...(plan.scenarios && { scenarios: plan.scenarios }),
    system: { ...system, bugs: [...system.bugs], options },
    host: plan.host,
    sim: plan.sim,
    ...(plan.network && { network: plan.network }),
    workload: workload.requests
      ? { requests: workload.requests, rate, opTimeout: workload.opTimeout }
      : {
          ...(own ? { model: own.model, functions: { ...own.functions } } : { name: relocatePath(name) }),
          ...workload,
          ...(operations
            ? { operations: [...operations] }
            : { rate, ...(burst && { burst }), ops: { ...ops } }),
        },
    nemesis: plan.nemesis.map(entryToFields).map(withPlacedRelease),
    ...(plan.schedule !== undefined && {
      schedule: plan.schedule.map(faultToScheduleEntry).map(withPlacedRelease),
    }),
    ...(plan.startup && { startup: mapStartupFaults(plan.startup, entryToFields) }),
    time: plan.time,
    ...(plan.settle !== undefined && { settle: plan.settle }),
    seed: plan.seed,
    seeds: { ...plan.seeds },
    ...(plan.branches?.[0] && { branches: [...plan.branches] }),
    checks: [...plan.checks],
    ...(plan.checkTimeout !== undefined && { checkTimeout: plan.checkTimeout }),
    ...(plan.isolation !== undefined && { isolation: plan.isolation }),
    ...(plan.calm !== undefined && { calm: plan.calm }),
    ...(plan.calmPeriods !== undefined && { calmPeriods: [...plan.calmPeriods] }),
    ...(plan.traceStatus !== undefined && { traceStatus: plan.traceStatus }),
    ...(plan.fromCopy !== undefined && { fromCopy: plan.fromCopy }),
    ...(plan.cpus !== undefined && { cpus: plan.cpus }),
    ...(plan.date !== undefined && { date: plan.date }),
    ...(plan.maxSteps !== undefined && { maxSteps: plan.maxSteps }),
    ...(plan.holds !== undefined && { holds: serializeHolds(plan.holds) }),
    ...(plan.inherit !== undefined && { inherit: [...plan.inherit] }),
    ...(plan.unsyncedStartup !== undefined && { unsyncedStartup: plan.unsyncedStartup }),
    ...(plan.traceSends !== undefined && { traceSends: plan.traceSends }),
    ...(plan.traceFiles !== undefined && { traceFiles: plan.traceFiles }),
    ...(plan.durableAfter !== undefined && { durableAfter: plan.durableAfter }),
    ...(plan.staleness !== undefined && { staleness: plan.staleness }),
    ...(plan.delivery !== undefined && { delivery: plan.delivery }),
    ...(plan.guard !== undefined && { guard: plan.guard }),
    ...(plan.logPattern !== undefined && { logPattern: plan.logPattern }),
    require: {
      okOps: plan.require.okOps,
      ...(plan.require.faults && { faults: plan.require.faults }),
      ...(plan.require.marks && { marks: [...plan.require.marks] }),
      ...(plan.require.comparisons !== undefined && { comparisons: plan.require.comparisons }),
      ...goalsOf(plan),
    },
    expect: plan.expect === 'invalid' && plan.expectedFindings ? [...plan.expectedFindings] : plan.expect,
    ...(plan.onUnknown && { onUnknown: plan.onUnknown }),
    onViolation: plan.onViolation,
    ...(plan.explore && { explore: toWrittenExploration(plan.explore, durations) }),
  };
  const doc = new Document(z.encode(planSchema, written), { aliasDuplicateObjects: false });
  // Omit fields that have no effect. Also omit the generated `system.name` of a program that has `system.at` or
  // images: the name would be read back as a reference to a built-in system.
  if (described?.at !== undefined || hasImages(described)) doc.deleteIn(['system', 'name']);
  if (layout?.kinds !== undefined) doc.deleteIn(['system', 'nodes']);
  if (Object.keys(plan.seeds).length === 0) doc.delete('seeds');
  if (!isSimulator(plan.host) && isDeepStrictEqual(plan.sim, HEALTHY_SETTINGS)) doc.delete('sim');
  if (plan.schedule !== undefined) doc.delete('nemesis');
  visit(doc, {
    Pair: (_, { key, value }) => {
      if (!isCollection(value)) return;
      if (FLOW_STYLE_FIELDS.includes(String(key))) value.flow = true;
      // Write each list or range in these sections on one line.
      if (['explore', 'functions'].includes(String(key)) && isMap(value))
        for (const field of value.items) if (isCollection(field.value)) field.value.flow = true;
    },
    Map: (_, map, ancestors) => {
      if (isSeq(ancestors.at(-1))) map.flow = true;
    },
  });
  if (plan.story !== undefined && plan.require.marks?.length) doc.commentBefore = ` ${plan.story}`;
  return doc.toString({ lineWidth: 0 });
}

function goalsOf({ require: { messagesPerOp, stable, availability } }: Plan): Goals {
  return {
    ...(messagesPerOp !== undefined && { messagesPerOp }),
    ...(stable && { stable }),
    ...(availability !== undefined && { availability }),
  };
}
