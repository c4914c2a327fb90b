/** The hosts on which nodes can run. Other code asks a host's definition what it can do, and never compares names. */
import { attached } from './programs/attached/definition.ts';
import type { HostDefinition } from './definition.ts';
import { lockstep } from './programs/lockstep/definition.ts';
import { netns } from './programs/netns/definition.ts';
import { processHost } from './javascript/process/definition.ts';
import { proxies } from './programs/proxies/definition.ts';
import { sim } from './javascript/sim/definition.ts';
import { ssh } from './programs/ssh/definition.ts';
import { stdio } from './stdio/definition.ts';

/** A plan without `host` gets the first host that is available, can run its system and can inject its faults. */
const hostDefinitions = {
  process: processHost,
  sim,
  netns,
  proxies,
  lockstep,
  stdio,
  attached,
  ssh,
};

export type HostName = keyof typeof hostDefinitions;
export const hosts: Readonly<Record<HostName, HostDefinition>> = hostDefinitions;
export const HOST_NAMES = Object.keys(hostDefinitions) as [HostName, ...HostName[]];

/** Returns undefined for a name that this release does not know, as in an unvalidated plan or a stored verdict. */
export function findHost(name: string | undefined): HostDefinition | undefined {
  return name !== undefined && Object.hasOwn(hosts, name) ? hosts[name as HostName] : undefined;
}

export function runsPrograms(name: string): boolean {
  return findHost(name)?.runs === 'programs';
}

export function isVirtual(name: string | undefined): boolean {
  return findHost(name)?.isVirtual === true;
}

/** Returns whether the host is the simulator, which runs nodes without processes. */
export function isSimulator(name: string | undefined): boolean {
  return findHost(name)?.start.kind === 'simulation';
}
