/** Builds the menu of manual faults: fault types, each with a list of targets. */
import { faultDefinitions } from '../../../plan/faults/index.ts';
import type { ManualFaultKind, ManualFaultContext } from '../../../plan/faults/manual.ts';

export function faultMenu(offer: ManualFaultContext): readonly ManualFaultKind[] {
  return Object.values(faultDefinitions).flatMap((definition) => definition.manualFaults(offer));
}
