/** Converts between the plan fields of a fault and a `NemesisEntry` with all defaults applied. */
import type { NemesisEntry } from '../../../nemesis/faults/index.ts';
import { definitionOf, type PlanFaultEntry } from '../faults/index.ts';
import { toTimingFields, timingOf } from '../validate/timing.ts';

export function fieldsToEntry(entry: PlanFaultEntry): NemesisEntry {
  const { among } = entry;
  return {
    ...definitionOf(entry.fault).toEntry(entry, timingOf(entry)),
    ...(among !== undefined && { among: [among].flat() }),
  };
}

export function entryToFields({ among, ...entry }: NemesisEntry): PlanFaultEntry {
  return {
    ...definitionOf(entry.fault).toPlanFields(entry),
    ...(among && { among }),
    ...toTimingFields(entry.timing),
  } as PlanFaultEntry;
}
