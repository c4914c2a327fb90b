/** The debug registers. */
import { peekUser, pokeUser } from './ptrace.ts';
import type { Watch } from '../architecture.ts';

/** Indices in `struct user`. */
const FIRST_ADDRESS = 106;
const STATUS = 112;
const CONTROL = 113;
const DEBUG_REGISTERS = 4;
const LENGTH_BITS: Readonly<Record<number, number>> = { 1: 0, 2: 1, 4: 3, 8: 2 };

export function setWatches(tid: number, watches: readonly Watch[]): void {
  let control = 0;
  pokeUser(tid, CONTROL, 0);
  watches.slice(0, DEBUG_REGISTERS).forEach(({ address, length, includesReads }, slot) => {
    pokeUser(tid, FIRST_ADDRESS + slot, address);
    control |=
      (1 << (2 * slot)) | (((LENGTH_BITS[length]! << 2) | (includesReads ? 3 : 1)) << (16 + 4 * slot));
  });
  pokeUser(tid, CONTROL, control >>> 0);
  pokeUser(tid, STATUS, 0);
}

export function takeWatchHits<Range extends Watch>(tid: number, watches: readonly Range[]): Range[] {
  const status = peekUser(tid, STATUS);
  pokeUser(tid, STATUS, 0);
  return watches.filter((_, slot) => slot < DEBUG_REGISTERS && (status & (1 << slot)) !== 0);
}
