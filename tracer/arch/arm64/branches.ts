/** Decodes how control leaves an instruction. */
import type { ControlFlow } from '../architecture.ts';
import { field, hasBit, matches, signedField, type Pattern } from './encoding.ts';

/** `b` and `bl`. */
const DIRECT: Pattern = [0x7c000000, 0x14000000];
const ON_FLAGS: Pattern = [0xff000000, 0x54000000];
/** `cbz` and `cbnz`. */
export const ON_ZERO: Pattern = [0x7e000000, 0x34000000];
/** `tbz` and `tbnz`. */
const ON_BIT: Pattern = [0x7e000000, 0x36000000];
/** `br`, `blr` and `ret`, also with authentication. */
const INDIRECT: Pattern = [0xfe000000, 0xd6000000];
const INDIRECT_FLOWS: readonly ControlFlow[] = ['jump', 'call'];
/** `svc`, `brk` and `hlt`. */
const EXCEPTION: Pattern = [0xff000000, 0xd4000000];
const SYSTEM_CALL: Pattern = [0xffe0001f, 0xd4000001];
const UNDEFINED: Pattern = [0xffff0000, 0];

export const entersKernel = (word: number): boolean => matches(word, EXCEPTION) || matches(word, UNDEFINED);

export function controlFlowOf(word: number): ControlFlow {
  if (matches(word, DIRECT)) return hasBit(word, 31) ? 'call' : 'jump';
  if (matches(word, INDIRECT)) return INDIRECT_FLOWS[field(word, 21, 3)] ?? 'stop';
  if (branchDistance(word) !== undefined) return 'branch';
  return entersKernel(word) && !matches(word, SYSTEM_CALL) ? 'stop' : 'next';
}

/** Returns the distance to the target of a direct call, branch or jump, in instructions. */
export function branchDistance(word: number): number | undefined {
  if (matches(word, DIRECT)) return signedField(word, 0, 26);
  if (matches(word, ON_FLAGS) || matches(word, ON_ZERO)) return signedField(word, 5, 19);
  return matches(word, ON_BIT) ? signedField(word, 5, 14) : undefined;
}
