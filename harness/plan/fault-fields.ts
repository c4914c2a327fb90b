/** Converts between the plan fields of a fault and a `NemesisEntry` with all defaults applied. */
import type { NemesisEntry } from '../../nemesis/faults.ts';
import { faceOf, type WrittenEntry } from '../faults/index.ts';
import { fieldsOf, timingOf } from './meaning-timing.ts';

export function fieldsToEntry(entry: WrittenEntry): NemesisEntry {
  return faceOf(entry.fault).toEntry(entry, timingOf(entry));
}

export function entryToFields(entry: NemesisEntry): WrittenEntry {
  return { ...faceOf(entry.fault).toWritten(entry), ...fieldsOf(entry.timing) } as WrittenEntry;
}
