/** Helpers shared by the set, counter, queue and lock workloads, whose objects are named like keys. */
import type { Json } from '../systems/contract.ts';

export function keyName(n: number): string {
  return `k${n}`;
}

/** Returns the number in a key made by `keyName`, or 0 for any other key. */
export function keyNumber(key: string | undefined): number {
  return Number(/^k(\d+)$/.exec(key ?? '')?.[1] ?? 0);
}

/**
 * Converts a decimal string to an integer, for stores that hold only strings. Anything but the canonical form of a safe
 * integer is returned unchanged, so that the checker reports it as an invalid value.
 */
export function parseIfInteger(value: Json): Json {
  if (typeof value !== 'string') return value;
  const number = Number(value);
  return Number.isSafeInteger(number) && String(number) === value ? number : value;
}
