/** What sets a service apart from a database: it has no roles, and may have built-in dependencies and rules on its settled state. */
import { DEPENDENCIES, type Dependency } from '../../../systems/programs/dependencies.ts';
import { lookup, ownProperty } from '../fields/diagnostic.ts';
import { statusSettingsOf } from './chosen-invariants.ts';

/** Returns the built-in server that a kind names. Here and below, the plan's sections may be parsed or raw. */
export function dependencyOf(kind: unknown): Dependency | undefined {
  return lookup<Dependency>(DEPENDENCIES, ownProperty(kind, 'name'));
}

/** Returns the names of the kinds that are built-in servers. */
export function dependencyKindsOf(system: unknown): readonly string[] {
  return Object.entries(ownProperty(system, 'kinds') ?? {}).flatMap(([name, kind]) =>
    ownProperty(kind, 'name') === undefined ? [] : name,
  );
}

/** Returns whether the plan describes programs that report no status. */
export function isServicePlan({
  system: { described },
}: {
  readonly system: { readonly described?: unknown };
}): boolean {
  return (
    described !== undefined &&
    ownProperty(described, 'protocol') === undefined &&
    statusSettingsOf(described).length === 0
  );
}

/** Returns the built-in servers that answer SQL. */
export function sqlKindsOf(system: unknown): readonly string[] {
  const kinds = ownProperty(system, 'kinds');
  return dependencyKindsOf(system).filter(
    (name) => dependencyOf(ownProperty(kinds, name))?.query !== undefined,
  );
}

/** Returns whether the plan describes a service and other kinds of node, which it sends requests to. */
export function callsOtherKinds(plan: Parameters<typeof isServicePlan>[0]): boolean {
  return isServicePlan(plan) && Object.keys(ownProperty(plan.system.described, 'kinds') ?? {}).length > 1;
}

/**
 * Returns whether the plan describes a service that may do work in the background and deliver it again. Several equal nodes
 * without a database are a cluster instead, whose heartbeats make each idle minute cost as much as several runs.
 */
export function mayRedeliver(
  plan: Parameters<typeof isServicePlan>[0] & { readonly system: { readonly nodes: number } },
): boolean {
  return callsOtherKinds(plan) || (isServicePlan(plan) && plan.system.nodes === 1);
}

/** Returns the names of the kinds that imitate an outside API. */
export function standInKindsOf(system: unknown): readonly string[] {
  return Object.entries(ownProperty(system, 'kinds') ?? {}).flatMap(([name, kind]) =>
    ownProperty(kind, 'standIn') === true ? name : [],
  );
}

/** Returns the kinds that `kind` starts after if it has no `after`. A stand-in with its own `after` may wait for the service. */
export function defaultPrerequisitesOf(system: unknown, kind: string): readonly string[] {
  const standIns = standInKindsOf(system);
  const waitsForNothing = (name: string): boolean =>
    ownProperty(ownProperty(ownProperty(system, 'kinds'), name), 'after') === undefined;
  const others = standIns.includes(kind) ? [] : standIns.filter(waitsForNothing);
  return [...new Set([...dependencyKindsOf(system), ...others])];
}
