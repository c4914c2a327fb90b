/** What sets a service apart from a database: it has no roles, and may have built-in dependencies and rules on its settled state. */
import { DEPENDENCIES, type Dependency } from '../../../systems/programs/dependencies.ts';
import { lookup, ownProperty } from '../fields/diagnostic.ts';
import { statusHasField, statusSettingsOf } from './chosen-invariants.ts';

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

/** Returns whether the plan describes programs whose idle time is cheap. The heartbeats of a cluster make an idle minute cost as much as several runs. */
export function isServicePlan({
  system: { described, nodes },
}: {
  readonly system: { readonly described?: unknown; readonly nodes?: number };
}): boolean {
  if (described === undefined || ownProperty(described, 'protocol') !== undefined) return false;
  if (hasNoOwnReplicas(described)) return true;

  const reportsProgress = statusSettingsOf(described).some(
    (status) => statusHasField(status, 'term') || statusHasField(status, 'commit'),
  );
  return !reportsProgress && (nodes === 1 || hasSeveralKinds(described));
}

const hasSeveralKinds = (system: unknown): boolean =>
  Object.keys(ownProperty(system, 'kinds') ?? {}).length > 1;

/** A status may be only a health check, if the data is in a built-in server. */
const hasNoOwnReplicas = (system: unknown): boolean =>
  statusSettingsOf(system).length === 0 || dependencyKindsOf(system).length > 0;

/** Returns the built-in servers that answer SQL. */
export function sqlKindsOf(system: unknown): readonly string[] {
  const kinds = ownProperty(system, 'kinds');
  return dependencyKindsOf(system).filter(
    (name) => dependencyOf(ownProperty(kinds, name))?.query !== undefined,
  );
}

/** Returns whether the plan describes a service and other kinds of node, which it sends requests to. */
export function callsOtherKinds(plan: Parameters<typeof isServicePlan>[0]): boolean {
  return (
    isServicePlan(plan) && hasSeveralKinds(plan.system.described) && hasNoOwnReplicas(plan.system.described)
  );
}

/** Returns whether the plan describes a service of one node or of several kinds. Equal nodes without a database are a cluster. */
export function mayRedeliver(plan: Parameters<typeof isServicePlan>[0]): boolean {
  return isServicePlan(plan) && (plan.system.nodes === 1 || hasSeveralKinds(plan.system.described));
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
