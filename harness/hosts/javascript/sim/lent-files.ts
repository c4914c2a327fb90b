/**
 * Gives simulated files to the invariants and clients of a system while the harness calls them. A package that they use may be shared,
 * and then has the real built-in modules instead of bound ones (`bound-modules.ts`).
 */
import type { Client, ClientEnv, Invariant } from '../../../../systems/contract.ts';
import type { FileCalls } from './files/calls.ts';
import { leaveLoad } from './loading.ts';
import { runOnFiles } from './outside-files.ts';

/** Runs the code of one side: the system's or the harness's. */
type Side = <T>(work: () => T) => T;

/** A `create` that is no function is left for the validation to report. */
export function invariantOnFiles(files: FileCalls, create: () => Invariant): () => Invariant {
  if (typeof create !== 'function') return create;
  const system: Side = (work) => runOnFiles(files, work);
  return () => across(system(create), system, leaveLoad);
}

export function clientOnFiles(files: FileCalls, env: ClientEnv, create: (env: ClientEnv) => Client): Client {
  const system: Side = (work) => runOnFiles(files, work);
  const client = system(() => create(across(env, leaveLoad, system)));
  return across(client, system, leaveLoad);
}

/** Returns a view of an object whose methods run on the side `owner`. The callbacks that they get run on the side `caller`. */
function across<T>(value: T, owner: Side, caller: Side): T {
  if (Object(value) !== value) return value;

  const on = (side: Side, other: Side, member: unknown, self?: unknown): unknown =>
    typeof member === 'function'
      ? (...args: unknown[]) =>
          side(() => member.call(self, ...args.map((arg) => on(other, side, arg))) as unknown)
      : member;
  // The target is a stand-in, because a proxy could not wrap the methods of a frozen object.
  return new Proxy(Object.create(value as object) as object, {
    get: (_, name) => on(owner, caller, Reflect.get(value as object, name), value),
    ownKeys: () => Reflect.ownKeys(value as object),
    getOwnPropertyDescriptor(_, name) {
      const descriptor = Reflect.getOwnPropertyDescriptor(value as object, name);
      return descriptor && { ...descriptor, configurable: true };
    },
  }) as T;
}
