/** The pages that the tracer shares with every process: the clock's data, machine code, and `calls/in-process/page.ts`. */

/**
 * The address of the shared pages. Unused in ordinary programs and under sanitizers, and low enough for a 7-byte jump.
 */
export const SHARED_ADDRESS = 0x70000000;
export const SHARED_SIZE = 12_288;
export const CODE_OFFSET = 4096;
export const CALL_CODE_ADDRESS = SHARED_ADDRESS + CODE_OFFSET + 1024;
export const CALL_PAGE_OFFSET = 8192;

/** Byte offsets in the data page. Times are 64-bit counts of ns. */
export const DATA_OFFSETS = {
  now: 0,
  /** Multiplies the duration of each reading. */
  scale: 8,
  /** How many more times the thread may read the clock before it must let other threads run. */
  budget: 16,
  /** The processor of the running thread, in 32 bits. */
  cpu: 32,
  /** How often the clock was read in this step. */
  reads: 24,
  /** Sixteen offsets from `now`, by clock id. */
  offsets: 64,
  /** Sixteen bytes that stay zero, used as an expired timeout. */
  zero: 256,
  /** The 32-bit durations of the first 32 readings in a step. Further readings repeat the first eight. */
  durations: 288,
  /** The message with which a thread passes a descriptor to the tracer. */
  passedDescriptor: 416,
  /** Space for arguments that the tracer substitutes. */
  scratch: 512,
} as const;
