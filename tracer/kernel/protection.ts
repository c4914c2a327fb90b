import { readFileSync } from 'node:fs';

const MAPPING = { read: /^([\da-f]+)-([\da-f]+) (?:r|.w)/gm, write: /^([\da-f]+)-([\da-f]+) .w/gm } as const;

/** Returns how many bytes from `address` on the thread itself may read or write. */
export function accessibleBytes(tid: number, address: number, access: keyof typeof MAPPING): number {
  let limit = address;
  for (const [, start, end] of readFileSync(`/proc/${tid}/maps`, 'latin1').matchAll(MAPPING[access])) {
    if (parseInt(start!, 16) > limit) break;
    limit = Math.max(limit, parseInt(end!, 16));
  }
  return limit - address;
}
