/**
 * Follows addresses through the registers within a basic block. No instruction holds a whole address: `adrp` computes its page,
 * and a later instruction adds the rest. In case of doubt a register is forgotten, which at worst adds a site at a constant.
 */
import type { AddressBase } from '../architecture.ts';
import { field, hasBit, matches, rd, rn, rt2, signedField, type Pattern } from './encoding.ts';
import { REGISTERS } from './registers.ts';
import { SINGLE_REGISTER, type Transfer } from './transfers.ts';

export interface Place {
  readonly base: AddressBase;
  readonly operand?: number;
}

/** A fixed address, the pointer that is stored at one, or an address in the thread's stack or local storage. */
type Value = number | { readonly slot: number } | 'stack' | 'thread';

const ADR: Pattern = [0x9f000000, 0x10000000];
const ADRP: Pattern = [0x9f000000, 0x90000000];
const ADD_OR_SUBTRACT_CONSTANT: Pattern = [0xbf800000, 0x91000000];
const READ_THREAD_POINTER: Pattern = [0xffffffe0, 0xd53bd040];
const LOAD_POINTER: Pattern = [0xffc00000, 0xf9400000];
/** The unit of `adrp`, whatever the size of the kernel's pages. */
const PAGE_BYTES = 4096;
export const NO_PLACE: Place = { base: 'none' };

export class AddressTracker {
  readonly #values = new Array<Value | undefined>(32);

  forgetAll(): void {
    this.#values.fill(undefined);
  }

  /** Returns the memory that a load or store uses. */
  onTransfer(word: number, transfer: Transfer): Place {
    const place = this.#placeOf(rn(word), transfer.offset);
    if (transfer.isAtomic) this.forgetAll();
    if (transfer.changesBase) this.#values[rn(word)] = undefined;
    if (transfer.isWrite) return place;
    if (!matches(word, SINGLE_REGISTER)) this.#values[rt2(word)] = undefined;
    const slot = matches(word, LOAD_POINTER) ? place.operand : undefined;
    this.#values[rd(word)] = slot === undefined ? undefined : { slot };
    return place;
  }

  /** For `br` and `blr`. Returns the slot from which the target was loaded, as if the instruction read it. */
  onIndirectBranch(word: number): Place {
    const value = this.#valueOf(rn(word));
    return typeof value === 'object' ? { base: 'pc', operand: value.slot } : NO_PLACE;
  }

  /** For any other instruction. Returns the whole address that it computes, if any. */
  onComputation(word: number, pc: number): Place {
    const value = this.#resultOf(word, pc);
    this.#values[rd(word)] = value;
    return typeof value === 'number' && !matches(word, ADRP) ? { base: 'none', operand: value } : NO_PLACE;
  }

  #valueOf(register: number): Value | undefined {
    return register === REGISTERS.sp ? 'stack' : this.#values[register];
  }

  #placeOf(register: number, offset: Transfer['offset']): Place {
    const value = this.#valueOf(register);
    if (typeof value === 'number' && offset !== 'register') return { base: 'pc', operand: value + offset };
    if (value === 'stack') return { base: 'stack' };
    if (value === 'thread') return NO_PLACE;
    if (register === REGISTERS.fp) return { base: 'frame' };
    return { base: register === REGISTERS.goroutine ? 'goroutine' : 'other' };
  }

  #resultOf(word: number, pc: number): Value | undefined {
    const distance = signedField(word, 5, 19) * 4 + field(word, 29, 2);
    if (matches(word, ADR)) return pc + distance;
    if (matches(word, ADRP)) return pc - (pc % PAGE_BYTES) + distance * PAGE_BYTES;
    if (matches(word, READ_THREAD_POINTER)) return 'thread';
    const source = matches(word, ADD_OR_SUBTRACT_CONSTANT) ? this.#valueOf(rn(word)) : undefined;
    if (typeof source !== 'number') return typeof source === 'string' ? source : undefined;
    const constant = field(word, 10, 12) << (hasBit(word, 22) ? 12 : 0);
    return hasBit(word, 30) ? source - constant : source + constant;
  }
}
