/** Builds the menu of manual faults: fault types, each with a list of targets. */
import { faultDefinitions } from '../../../plan/faults/index.ts';
import type { ManualFaultKind, ManualFaultContext } from '../../../plan/faults/manual.ts';

export function faultMenu(offer: ManualFaultContext): readonly ManualFaultKind[] {
  // The plan's own procedures come first, where they have a number key.
  const { procedure, ...others } = faultDefinitions;
  return [procedure, ...Object.values(others)].flatMap((definition) => definition.manualFaults(offer));
}
