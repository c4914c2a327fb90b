/** Tells which faults an unvalidated plan needs of its host, and removes the others from a built-in swarm. */
import { dirname, join, resolve } from 'node:path';
import { isFileMoment } from '../../nemesis/moments/moment.ts';
import { joinWithAnd } from '../../history/wording.ts';
import { shippedPlans } from './catalogue/bug-plans.ts';
import { rawOperationOf } from './faults/moment-fields.ts';
import { faultDefinitions } from './faults/index.ts';
import type { HostEntry } from './fields/catalogue.ts';
import { ownProperty } from './fields/diagnostic.ts';

/** Only a host with this fault manages the nodes' disks. */
const DISK_FAULT = 'power-loss';
/** Forms of a fault that only some hosts have. They count as faults when a host is chosen. */
const FORGETTING = 'a partition with `mode: forget`';
const ON_ONE_PORT = 'a fault with `port`';
/** A variant sets a field by its path, such as `explore.faults`. */
const FAULT_LIST = /(?:^|\.)faults$/;

export function neededFaults(data: unknown): readonly string[] {
  const usesDisks = ['traceFiles', 'fromCopy'].some((field) => ownProperty(data, field) === true);
  const sections = ['nemesis', 'schedule', 'startup', 'explore'].map((field) => ownProperty(data, field));
  return [...new Set([...faultsIn(sections), ...(usesDisks ? [DISK_FAULT] : [])])];
}

export function lackedFaults(faults: readonly string[], host: HostEntry | undefined): readonly string[] {
  if (host?.available !== true) return [];
  const offered = [
    ...host.faults,
    host.modes.includes('forget') && FORGETTING,
    host.tellsPortsApart && ON_ONE_PORT,
  ];
  return faults.filter((fault) => !offered.includes(fault));
}

/** Such as `cannot inject disk and flip here, because /dev/fuse cannot be opened`. */
export function lackText(faults: readonly string[], host: HostEntry | undefined): string {
  const reasons = new Set(faults.flatMap((fault) => (host?.available && host.lacks?.[fault]) || []));
  return `cannot inject ${joinWithAnd(faults)}${reasons.size === 0 ? '' : ` here, because ${joinWithAnd([...reasons])}`}`;
}

export function isBuiltInSwarm(file: string): boolean {
  const plans = shippedPlans();
  return plans !== undefined && dirname(resolve(file)) === join(plans, 'explore');
}

/** Removes what `host` cannot inject from the lists that seeds draw from. A variant that depends on it stays invalid. */
export function withoutLackedFaults(data: unknown, host: HostEntry | undefined): unknown {
  const explore = ownProperty(data, 'explore');
  const isPossible = (item: unknown): boolean =>
    lackedFaults(typeof item === 'string' ? [item] : faultsIn(item), host).length === 0;
  const lists = ['faults', 'nemesis'].flatMap((field) => {
    const list = ownProperty(explore, field);
    return Array.isArray(list) ? [[field, list.filter(isPossible)] as const] : [];
  });
  if (lists.length === 0) return data;
  return { ...(data as object), explore: { ...(explore as object), ...Object.fromEntries(lists) } };
}

/** With YAML's aliases, a value may contain itself. */
function faultsIn(value: unknown, seen = new Set<object>()): string[] {
  if (typeof value !== 'object' || value === null || seen.has(value)) return [];
  seen.add(value);
  const isFault = (name: unknown): name is string =>
    typeof name === 'string' && Object.hasOwn(faultDefinitions, name);
  return Object.entries(value).flatMap(([key, inner]: [string, unknown]) => {
    if (key === 'fault' || FAULT_LIST.test(key))
      return [inner].flat().flatMap((name) => (name === 'forget' ? FORGETTING : isFault(name) ? name : []));
    if (key === 'mode' && inner === 'forget') return [FORGETTING];
    if (key === 'port' && 'fault' in value) return [ON_ONE_PORT];
    if (key === 'on') return isFileMoment({ operation: rawOperationOf(inner) }) ? [DISK_FAULT] : [];
    return faultsIn(inner, seen);
  });
}
