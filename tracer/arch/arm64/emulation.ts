/** Carries out the instructions of `unrepeatable.ts` for a thread, and the exclusive stores of one that is being stepped. */
import { CallError, signals } from '../../kernel/libc.ts';
import type { EmulationSources, StoppedThread } from '../architecture.ts';
import {
  field,
  hasBit,
  INSTRUCTION_BYTES,
  matches,
  rd,
  rm,
  rn,
  rt2,
  wordAt,
  type Pattern,
} from './encoding.ts';
import { REGISTERS, ZERO_REGISTER } from './registers.ts';
import { decodeTransfer, transferBytes } from './transfers.ts';
import { RANDOM_TRAP, READ_COUNTER } from './unrepeatable.ts';

/** 25 MHz. Go's runtime rounds its usual spin wait down to no tick at this rate, so the wait costs only one stop. */
const NS_PER_TICK = 40;
const READ_FREQUENCY: Pattern = [0xffffffe0, 0xd53be000];

export function emulate(thread: StoppedThread, signal: number, sources: EmulationSources): boolean {
  if (signal !== signals.SIGSEGV && signal !== signals.SIGTRAP) return false;
  thread.loadRegisters();
  const word = nextWord(thread);
  if (signal === signals.SIGSEGV && matches(word, READ_COUNTER)) {
    const ns = matches(word, READ_FREQUENCY) ? 1e9 : sources.now();
    if (rd(word) !== ZERO_REGISTER) thread.setRegister(rd(word), Math.floor(ns / NS_PER_TICK));
  } else if (signal === signals.SIGTRAP && matches(word, RANDOM_TRAP)) {
    if (rn(word) !== ZERO_REGISTER) thread.setRegisterBytes(rn(word), sources.randomBytes(8));
    // Success clears the four condition flags, which are the highest bits.
    thread.setRegister(REGISTERS.state, field(thread.registerLow32(REGISTERS.state), 0, 28));
  } else return false;
  finishInstruction(thread);
  return true;
}

/**
 * An exclusive store always fails after a single step, so its loop would seem to spin. If the load was part of the same series
 * of steps, no other thread has run since, and the store may succeed.
 */
export function createStepEmulator(thread: StoppedThread): () => boolean {
  let loadedAddress: number | undefined;
  return () => {
    const word = nextWord(thread);
    const transfer = decodeTransfer(word);
    if (transfer?.isExclusive !== true) return false;
    const address = thread.register(rn(word));
    const succeeds = transfer.isWrite && address === loadedAddress;
    loadedAddress = transfer.isWrite ? undefined : address;
    return succeeds && storeExclusive(thread, word, address);
  };
}

function storeExclusive(thread: StoppedThread, word: number, address: number): boolean {
  const size = transferBytes(word);
  const sources = hasBit(word, 21) ? [rd(word), rt2(word)] : [rd(word)];
  const values = sources.map((source) =>
    source === ZERO_REGISTER ? Buffer.alloc(size) : thread.registerBytes(source).subarray(0, size),
  );
  try {
    thread.memory.store(address, Buffer.concat(values));
  } catch (error) {
    if (error instanceof CallError) return false;
    throw error;
  }
  if (rm(word) !== ZERO_REGISTER) thread.setRegister(rm(word), 0);
  finishInstruction(thread);
  return true;
}

function nextWord(thread: StoppedThread): number {
  return wordAt(thread.memory.read(thread.register(REGISTERS.pc), INSTRUCTION_BYTES));
}

function finishInstruction(thread: StoppedThread): void {
  thread.setRegister(REGISTERS.pc, thread.register(REGISTERS.pc) + INSTRUCTION_BYTES);
  thread.storeRegisters();
}
