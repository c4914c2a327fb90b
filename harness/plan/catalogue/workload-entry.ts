/** Builds the catalogue entry against which a plan's `workload` section is validated. */
import { models } from 'porcupine-ts';
import { z } from 'zod';
import { objectTypeOf } from '../../../workloads/object-type.ts';
import { ownWorkload, defaultFunctions, type OwnWorkload } from '../../../workloads/own.ts';
import { generatesLoad, type Workload, type WorkloadTraits } from '../../../workloads/types.ts';
import type { Catalogue, WorkloadEntry } from '../fields/catalogue.ts';
import { lookup, ownProperty } from '../fields/diagnostic.ts';
import type { PlanWorkload } from '../plan.ts';
import { customFunctionsSchema } from '../schema/own-fields.ts';

export function workloadEntryOf(workload: WorkloadTraits): WorkloadEntry {
  return {
    ...workload,
    object: objectTypeOf(workload),
    hasModel: workload.model !== undefined,
    finalReads: generatesLoad(workload) ? finalReadsOf(workload) : [],
    operationsWithArgument: generatesLoad(workload) ? operationsTakingArgument(workload) : [],
  };
}

/** Returns the workload defined in a raw `workload` section, or undefined if there is no valid definition. */
export function inlineWorkloadOf(workload: unknown): OwnWorkload | undefined {
  const model = ownProperty(workload, 'model');
  const rawFunctions = ownProperty(workload, 'functions');
  if (typeof model !== 'string' || lookup(models, model) === undefined) return undefined;
  if (rawFunctions === undefined) return { model, functions: defaultFunctions(model) };
  const read = z.safeParse(customFunctionsSchema, rawFunctions);
  if (!read.success) return undefined;
  const knownFunctions = Object.entries(read.data).filter(([f]) =>
    Object.hasOwn(models[model]!.functions, f),
  );
  return knownFunctions.length === 0 ? undefined : { model, functions: Object.fromEntries(knownFunctions) };
}

export function planWorkloadEntry({ name, own }: PlanWorkload, { workloads }: Catalogue): WorkloadEntry {
  return own === undefined ? workloads[name]! : workloadEntryOf(ownWorkload(own));
}

/** Finds the final-read operations by asking a fresh generator; their names do not depend on the run. */
function finalReadsOf({ generator, functions }: Workload): readonly string[] {
  const final = generator({ keys: 1, ops: functions }, { int: () => 0 }).final();
  return [...new Set(final.map(({ f }) => f))];
}

/** Finds the operations for which the generator produces an argument, such as writes. */
function operationsTakingArgument({ generator, functions }: Workload): readonly string[] {
  return Object.keys(functions).filter((name) => {
    const { f, value } = generator({ keys: 1, ops: { [name]: 1 } }, { int: () => 0 }).next(0);
    return f === name && value !== undefined;
  });
}
