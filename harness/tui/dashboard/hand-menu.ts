/** Builds the menu of manual faults: fault types, each with a list of targets. */
import { faultDefinitions } from '../../faults/index.ts';
import type { HandKind, Offer } from '../../faults/by-hand.ts';

export function handMenu(offer: Offer): readonly HandKind[] {
  return Object.values(faultDefinitions).flatMap((face) => face.byHand(offer));
}
