/** Makes the paths in a raw plan absolute, so that the plan can be used from any directory. */
import { own } from '../fields/mistake.ts';
import { absoluteSystem, isSystemPath } from '../hosts/system.ts';
import { hasProgramFields } from './program.ts';

export function isMapping(value: unknown): value is { readonly [field: string]: unknown } {
  return typeof value === 'object' && value !== null && !Array.isArray(value);
}

/** Returns `value` with the given fields replaced, if `value` is a mapping that has them. */
export function changing(value: unknown, changes: { readonly [field: string]: (old: unknown) => unknown }): unknown {
  if (!isMapping(value)) return value;
  const changed = Object.entries(changes).filter(([field]) => own(value, field) !== undefined);
  return { ...value, ...Object.fromEntries(changed.map(([field, change]) => [field, change(value[field])])) };
}

/** Resolves the paths against `folder`, which also becomes the default of `system.folder`. */
export function withAbsolutePaths(data: unknown, folder: string): unknown {
  const system = (old: unknown): unknown => (isMapping(old) && hasProgramFields(old) ? { folder: './', ...old } : old);
  return resolvingPaths(changing(data, { system }), folder);
}

export function resolvingPaths(data: unknown, folder: string): unknown {
  const module = (path: unknown): unknown => (typeof path === 'string' ? absoluteSystem(path, folder) : path);
  // A folder is never looked up by name, so it needs no `./`.
  const directory = (path: unknown): unknown =>
    module(typeof path === 'string' && path !== '' && !isSystemPath(path) ? `./${path}` : path);
  const faults = (entries: unknown): unknown =>
    Array.isArray(entries)
      ? entries.map((entry: unknown) => (own(entry, 'fault') === 'upgrade' ? changing(entry, { to: directory }) : entry))
      : entries;
  return changing(data, {
    system: (system) => changing(system, { name: module, program: module, bin: directory, folder: directory }),
    workload: (workload) => changing(workload, { name: module }),
    nemesis: faults,
    schedule: faults,
    explore: (explore) => changing(explore, { nemesis: faults }),
  });
}
