import type { Json } from '../../../systems/contract.ts';

/** Returns the member at a path of names and list indexes, or undefined if there is none. */
export function memberAt(json: Json, path: readonly string[]): Json | undefined {
  return path.reduce<Json | undefined>(
    (at, name) =>
      typeof at === 'object' && at !== null && Object.hasOwn(at, name)
        ? (at as { readonly [name: string]: Json })[name]
        : undefined,
    json,
  );
}
