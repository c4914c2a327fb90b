import { describeLostWrites, parseLosses } from '../../../checkers/run/data-losses.ts';
import type { FaultEvidence } from './definition.ts';
import { defineNodeFault } from './node-fault.ts';

/** Describes the kind of crash and the data that was lost, on hosts that record this. */
export function crashEvidence(evidence: FaultEvidence): string {
  const losses = parseLosses(evidence);
  if (losses.length === 0) return '';
  if (losses.every(({ loses }) => loses === 'nothing')) return ' (process kill: unsynced data was kept)';
  return ` (power loss: undid ${losses.map((loss) => `${describeLostWrites(loss)} on ${loss.node}`).join('; ')})`;
}

export const crash = defineNodeFault('crash', {
  verb: 'crash',
  mayBeInstant: true,
  evidence: crashEvidence,
  menuLabel: 'crash: kill, restart when healed',
});
