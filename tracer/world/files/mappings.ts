/** The shared mappings of a process. */
import { readFileSync } from 'node:fs';
import type { Range } from '../../../platform/disk/pages.ts';

/** The part of a file that some addresses map. */
export interface MappedRange extends Range {
  readonly device: number;
  readonly inode: bigint;
}

const SHARED_MAPPING_LINE = /^(\w+)-(\w+) ...s (\w+) (\w+):(\w+) (\d+)/gm;

export function readSharedMappings(tid: number, addresses: Range): readonly MappedRange[] {
  return [...readFileSync(`/proc/${tid}/maps`, 'utf8').matchAll(SHARED_MAPPING_LINE)].flatMap((match) => {
    const [start = 0, end = 0, offset = 0, major = 0, minor = 0] = match
      .slice(1, 6)
      .map((hex) => parseInt(hex, 16));
    const from = Math.max(start, addresses.from);
    const to = Math.min(end, addresses.to);
    const device = (minor >> 8) * 2 ** 20 + (major << 8) + (minor & 0xff);
    return from < to
      ? [{ device, inode: BigInt(match[6]!), from: offset + from - start, to: offset + to - start }]
      : [];
  });
}
