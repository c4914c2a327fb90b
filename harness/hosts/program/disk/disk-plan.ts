/** Decides from a run's faults what its disks must be able to do. */
import type { Effect, NemesisEntry } from '../../../../nemesis/faults.ts';

export interface DiskPlan {
  /** Whether data folders get a FUSE disk. */
  readonly areMounted: boolean;
  readonly logsNames: boolean;
  /** A plan with `disk` or `flip` faults and no `power-loss` gets a power loss with each crash. */
  readonly isCrashPowerLoss: boolean;
}

export function diskPlanOf(faults: readonly (Effect | NemesisEntry)[]): DiskPlan {
  const hasDiskFaults = faults.some(({ fault }) => fault === 'disk' || fault === 'flip');
  const losses = faults.flatMap((each) => (each.fault === 'power-loss' ? [each.loses] : []));
  return {
    areMounted: hasDiskFaults || losses.length > 0,
    logsNames: losses.includes('names') || losses.includes('folders'),
    isCrashPowerLoss: hasDiskFaults && losses.length === 0,
  };
}
