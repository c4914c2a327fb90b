/** Indices in `user_regs_struct`, where x0 to x30 have their own numbers. `call` is a word that the tracer appends. */
export const REGISTERS = {
  x0: 0,
  x8: 8,
  goroutine: 28,
  fp: 29,
  link: 30,
  sp: 31,
  pc: 32,
  state: 33,
  call: 34,
} as const;

export const REGISTER_BYTES = { general: 272, all: 280, float: 528 } as const;

/** As an operand, this number is the stack pointer in an address, and otherwise a register that is always zero. */
export const ZERO_REGISTER = 31;
