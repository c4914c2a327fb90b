/** Validates the faults of `startup`. */
import { isFileMoment, isHarnessMoment } from '../../../nemesis/moments/moment.ts';
import { rawOperationOf } from '../faults/moment-fields.ts';
import type { Catalogue, SystemEntry } from '../fields/catalogue.ts';
import {
  formatAlternatives,
  ownProperty,
  inBackticks,
  type Diagnostic,
  type Path,
} from '../fields/diagnostic.ts';
import { formatDuration } from '../fields/units.ts';
import { STARTUP_PHASES } from '../../hosts/host.ts';
import { isSimulator, runsPrograms } from '../../hosts/registry.ts';
import { correctedFaultName } from '../shape.ts';
import { STARTUP_FAULTS, STARTUP_MS } from '../schema/startup-field.ts';
import { checkEntries, nemesisContextOf } from './nemesis.ts';

export function checkStartup(
  data: unknown,
  system: SystemEntry | undefined,
  catalogue: Catalogue,
): Diagnostic[] {
  const startup = ownProperty(data, 'startup');
  if (startup === undefined) return [];
  const setting = nemesisContextOf(data, system, catalogue);
  if (!runsPrograms(setting.host) && !(setting.isProgram && isSimulator(setting.host))) {
    const message = `host ${inBackticks(setting.host)} cannot inject faults before the workload begins`;
    return [{ path: ['startup'], at: 'name', message, hint: 'use `nemesis` with `after: 0s`' }];
  }
  return STARTUP_PHASES.flatMap((phase) => {
    const entries = ownProperty(startup, phase);
    if (!Array.isArray(entries)) return [];
    return [
      ...entries.flatMap((entry: unknown, index) => checkStartupFault(['startup', phase, index], entry)),
      ...checkEntries(['startup', phase], entries, setting, () => formatDuration(STARTUP_MS)),
    ];
  });
}

function checkStartupFault(path: Path, entry: unknown): Diagnostic[] {
  const fault = correctedFaultName(entry);
  if (fault !== undefined && !STARTUP_FAULTS.some((knownFault) => knownFault === fault)) {
    const message = `${inBackticks(fault)} cannot be injected before the workload begins`;
    return [{ path: [...path, 'fault'], at: 'value', message, expected: formatAlternatives(STARTUP_FAULTS) }];
  }
  const moment = { operation: rawOperationOf(ownProperty(entry, 'on')) };
  if (!isFileMoment(moment) && !isHarnessMoment(moment) && moment.operation !== 'enter') return [];
  const message = 'before the workload begins, a fault can wait only for a mark or a network moment';
  return [{ path: [...path, 'on'], at: 'value', message, hint: 'for example, on: { after: connect }' }];
}
