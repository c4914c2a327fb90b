/** Decodes the instructions that load or store at an address in a register. Those of SVE and SME are not recognized. */
import { field, hasBit, matches, signedField, type Pattern } from './encoding.ts';

export interface Transfer {
  /** What is added to the base register Rn: a number of bytes, or the register Rm. */
  readonly offset: number | 'register';
  readonly isWrite: boolean;
  /** A load-acquire is only a read, as it is on x86-64. */
  readonly isAtomic: boolean;
  /** Set for the two halves of an exclusive pair. See `exclusive-loops.ts`. */
  readonly isExclusive: boolean;
  readonly changesBase: boolean;
}

const LOAD_OR_STORE: Pattern = [0x0a000000, 0x08000000];
export const SINGLE_REGISTER: Pattern = [0x3a000000, 0x38000000];
const REGISTER_PAIR: Pattern = [0x3a000000, 0x28000000];
/** Exclusive and ordered accesses, and `cas`. */
const SYNCHRONIZING: Pattern = [0x3f000000, 0x08000000];
/** `ldxp`, `stxp` and `casp`. */
const SYNCHRONIZING_PAIR: Pattern = [0x3fa00000, 0x08200000];
/** `ldapur` and `stlur`. */
const ORDERED_WITH_OFFSET: Pattern = [0x3f200c00, 0x19000000];
const VECTOR_STRUCTURES: Pattern = [0xbe000000, 0x0c000000];
/** How many whole vectors `ld1` to `ld4` and their stores transfer, by opcode. */
const VECTOR_COUNTS: Readonly<Record<number, number>> = { 0: 4, 2: 4, 4: 3, 6: 3, 7: 1, 8: 2, 10: 2 };
/** `ldadd`, `swp` and the like, and `ldapr` among them. */
const ATOMIC_OPERATION: Pattern = [0x3f200c00, 0x38200000];
const LDAPR: Pattern = [0x3ffffc00, 0x38bfc000];
const PREFETCH: Pattern = [0xfec00000, 0xf8800000];
const BIT = { load: 22, vector: 26 } as const;

const plain = (offset: Transfer['offset'], isWrite: boolean, changesBase = false): Transfer => ({
  offset,
  isWrite,
  isAtomic: false,
  isExclusive: false,
  changesBase,
});
const ordered = (offset: number, isWrite: boolean): Transfer => ({
  ...plain(offset, isWrite),
  isAtomic: isWrite,
});

export function decodeTransfer(word: number): Transfer | undefined {
  if (!matches(word, LOAD_OR_STORE)) return undefined;
  if (matches(word, ATOMIC_OPERATION)) return ordered(0, !matches(word, LDAPR));
  if (matches(word, SINGLE_REGISTER)) return decodeSingle(word);
  if (matches(word, REGISTER_PAIR)) return decodePair(word);
  if (matches(word, SYNCHRONIZING)) return decodeSynchronizing(word);
  if (matches(word, ORDERED_WITH_OFFSET)) return ordered(signedField(word, 12, 9), field(word, 22, 2) === 0);
  return matches(word, VECTOR_STRUCTURES) ? plain(0, !hasBit(word, BIT.load), hasBit(word, 23)) : undefined;
}

/** Returns the number of bytes that a load or store of a single register transfers. */
export function transferBytes(word: number): number {
  return hasBit(word, BIT.vector) && hasBit(word, 23) ? 16 : 1 << field(word, 30, 2);
}

/** Returns the number of bytes that any transfer uses. One lane of a vector counts as one byte. */
export function accessBytes(word: number): number {
  if (matches(word, REGISTER_PAIR)) return 2 * pairedRegisterBytes(word);
  if (matches(word, SYNCHRONIZING_PAIR)) return 8 << field(word, 30, 1);
  if (!matches(word, VECTOR_STRUCTURES)) return transferBytes(word);
  return hasBit(word, 24) ? 1 : (VECTOR_COUNTS[field(word, 12, 4)] ?? 1) * (8 << field(word, 30, 1));
}

function pairedRegisterBytes(word: number): number {
  return 4 << (hasBit(word, BIT.vector) ? field(word, 30, 2) : field(word, 31, 1));
}

function decodeSingle(word: number): Transfer | undefined {
  if (matches(word, PREFETCH)) return undefined;
  const isWrite = field(word, BIT.load, hasBit(word, BIT.vector) ? 1 : 2) === 0;
  if (hasBit(word, 24)) return plain(field(word, 10, 12) * transferBytes(word), isWrite);
  const mode = field(word, 10, 2);
  if (hasBit(word, 21)) return mode === 2 ? plain('register', isWrite) : undefined;
  return indexed(mode, signedField(word, 12, 9), isWrite);
}

function decodePair(word: number): Transfer {
  const size = pairedRegisterBytes(word);
  return indexed(field(word, 23, 2), signedField(word, 15, 7) * size, !hasBit(word, BIT.load));
}

/** Mode 1 adds the offset to the base after the access, and mode 3 before it. */
function indexed(mode: number, offset: number, isWrite: boolean): Transfer {
  return plain(mode === 1 ? 0 : offset, isWrite, mode % 2 === 1);
}

function decodeSynchronizing(word: number): Transfer {
  const isCompareAndSwap = hasBit(word, 21) && (hasBit(word, 23) || !hasBit(word, 31));
  const isWrite = isCompareAndSwap || !hasBit(word, BIT.load);
  if (isCompareAndSwap || hasBit(word, 23)) return ordered(0, isWrite);
  return { ...plain(0, isWrite), isAtomic: true, isExclusive: true };
}
