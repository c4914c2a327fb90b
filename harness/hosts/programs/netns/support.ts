/** Checks whether host `netns` works on this machine, and which of its faults need more than namespaces. */
import { closeSync, openSync, statSync } from 'node:fs';
import type { Availability, FaultLimit, MachineNeeds } from '../../../../platform/os/availability.ts';
import { findExecutable } from '../../../../platform/os/executables.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import { resolveSandboxRuntime } from '../containers/place.ts';
import { faultsWith } from '../../../../history/fault-traits.ts';

const DISK_FAULTS = faultsWith(({ needs }) => needs === 'disks');
const LINK_FAULTS = faultsWith(({ needs }) => needs === 'packets');

export async function netnsAvailability(needs: MachineNeeds): Promise<Availability> {
  const place = await resolveSandboxRuntime(needs);
  if (place.kind === 'none') return { available: false, why: place.why };
  // A container is started with both devices.
  return { available: true, limits: place.kind === 'container' ? [] : faultLimits() };
}

export function faultLimits(): readonly FaultLimit[] {
  const hasPerl = findExecutable('perl', sandboxEnvironment()['PATH'] ?? '') !== undefined;
  return [
    ...deviceLimit('/dev/fuse', DISK_FAULTS),
    ...(hasPerl
      ? deviceLimit('/dev/net/tun', LINK_FAULTS)
      : [{ faults: LINK_FAULTS, why: 'perl is not installed', hint: 'apt-get install perl-base' }]),
  ];
}

function deviceLimit(device: string, faults: readonly string[]): readonly FaultLimit[] {
  try {
    closeSync(openSync(device, 'r+'));
    if (statSync(device).isCharacterDevice()) return [];
  } catch {
    // The device is missing, or closed to this user.
  }
  const hint = `sudo chmod 666 ${device}, or start the container with --device ${device}`;
  return [{ faults, why: `${device} cannot be opened`, hint }];
}
