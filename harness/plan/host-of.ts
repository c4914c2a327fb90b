/** Selects the default host for a system and tests whether a host can run it. */
import type { Catalogue, SystemEntry } from '../fields/catalogue.ts';
import { own } from '../fields/mistake.ts';
import type { HostName } from '../fields/host-names.ts';

type Kind = Pick<SystemEntry, 'isProgram' | 'hasPorts' | 'protocol'> | undefined;

/** The hosts that run external programs, in order of preference. */
const FOR_PROGRAMS = ['netns', 'proxies'] as const satisfies readonly HostName[];

/** Returns the default host. If no host for programs is available, returns `netns` so that its error is reported. */
export function usualHost(system: Kind, hosts: Catalogue['hosts']): HostName {
  if (system?.protocol !== undefined) return 'stdio';
  if (system?.isProgram !== true) return 'process';
  return FOR_PROGRAMS.find((host) => hosts[host].available && runsOn(system, host)) ?? FOR_PROGRAMS[0];
}

/** Returns the plan's unvalidated `host` field, or the default host. */
export function hostOf(data: unknown, system: Kind, hosts: Catalogue['hosts']): unknown {
  return own(data, 'host') ?? usualHost(system, hosts);
}

export function runsPrograms(host: string): boolean {
  return FOR_PROGRAMS.some((name) => name === host);
}

export function runsOn(system: Kind, host: string): boolean {
  if (host === 'stdio' || system?.protocol !== undefined)
    return host === 'stdio' && system?.protocol !== undefined;
  if (host === 'proxies' && system?.hasPorts !== true) return false;
  return runsPrograms(host) === (system?.isProgram === true);
}
