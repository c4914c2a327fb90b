/** Builds the menu of manual faults: fault types, each with a list of targets. */
import { faces } from '../../faults/index.ts';
import type { HandKind, Offer } from '../../faults/by-hand.ts';

export function handMenu(offer: Offer): readonly HandKind[] {
  return Object.values(faces).flatMap((face) => face.byHand(offer));
}
