/**
 * User-defined jobs, cached by module path. A module exports `map(line, split, number, emit)`, `reduce(key, values,
 * emit)` and optionally `combine(one, other)`. Each process that needs the module loads it before startup.
 */
import type { Job } from './job.ts';

const loadedJobs = new Map<string, Job>();

/** Registers a module as a job. Throws if its exports are invalid. */
export function addModule(path: string, module: unknown): void {
  const exported = (name: string): unknown =>
    typeof module === 'object' && module !== null ? (module as Record<string, unknown>)[name] : undefined;
  const map = exported('map');
  const reduce = exported('reduce');
  const combine = exported('combine');
  if (!isMap(map)) throw new Error(`${path} exports no function \`map(line, split, number, emit)\``);
  if (!isReduce(reduce)) throw new Error(`${path} exports no function \`reduce(key, values, emit)\``);
  if (combine !== undefined && !isCombine(combine))
    throw new Error(`${path} exports \`combine\`, but it is not a function \`combine(one, other)\``);
  loadedJobs.set(path, { name: 'module', map, reduce, combine });
}

export function getLoadedJob(path: string): Job | undefined {
  return loadedJobs.get(path);
}

function isMap(value: unknown): value is Job['map'] {
  return typeof value === 'function';
}

function isReduce(value: unknown): value is Job['reduce'] {
  return typeof value === 'function';
}

function isCombine(value: unknown): value is NonNullable<Job['combine']> {
  return typeof value === 'function';
}
