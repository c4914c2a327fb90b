/** Finds the catalogue's description of a resolved plan's system. */
import type { Catalogue, SystemEntry } from '../fields/catalogue.ts';
import type { Plan } from '../plan.ts';
import { createSystemEntry } from './program.ts';

export function systemEntryOf({ system }: Plan, { systems }: Catalogue): SystemEntry {
  // As in a plan, `name` is absent from a program's own description and present in an extension.
  const { name, described, extension } = system;
  return createSystemEntry(
    described ? { ...described, name: undefined } : { ...extension, name },
    systems[name],
  )!;
}
