/** Selects the default host for a system and tests whether a host can run it. */
import type { Catalogue, SystemEntry } from './fields/catalogue.ts';
import { ownProperty } from './fields/diagnostic.ts';
import type { SystemKind } from '../hosts/definition.ts';
import { findHost, HOST_NAMES, hosts as definitions, type HostName } from '../hosts/registry.ts';
import { threadHoldingHost, needsHoldingHost } from './schema/holds-field.ts';

type SystemHostTraits =
  | Pick<SystemEntry, 'isProgram' | 'hasPorts' | 'protocol' | 'isRunning' | 'hasMachines' | 'hasImages'>
  | undefined;

export function classifySystem(system: SystemHostTraits): SystemKind {
  if (system?.isRunning === true) return 'running';
  if (system?.protocol !== undefined) return 'maelstrom';
  return system?.isProgram === true ? 'programs' : 'modules';
}

/** Returns the default host. If no host can run the system, returns the preferred one, so that its error is reported. */
export function defaultHost(system: SystemHostTraits, hosts: Catalogue['hosts']): HostName {
  const candidates = HOST_NAMES.filter((name) => definitions[name].runs === classifySystem(system));
  return candidates.find((name) => hosts[name]?.available && canRunOnHost(system, name)) ?? candidates[0]!;
}

/** Returns the plan's unvalidated `host` field, or the default host. */
export function planHostOrDefault(
  data: unknown,
  system: SystemHostTraits,
  hosts: Catalogue['hosts'],
): unknown {
  const needsTracer = needsHoldingHost(data) || ownProperty(data, 'cpus') !== undefined;
  return (
    ownProperty(data, 'host') ??
    (needsTracer && canRunOnHost(system, threadHoldingHost) ? threadHoldingHost : defaultHost(system, hosts))
  );
}

export function canRunOnHost(system: SystemHostTraits, name: string): boolean {
  const host = findHost(name);
  if ((host?.needsMachines === true) !== (system?.hasMachines === true)) return false;
  if (system?.hasImages === true && host?.runsImages !== true) return false;
  return host?.runs === classifySystem(system) && (host.needsPorts !== true || system?.hasPorts === true);
}
