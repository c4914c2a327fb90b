/** Indices in `user_regs_struct`. */
export const REGISTERS = {
  r15: 0,
  r14: 1,
  r13: 2,
  r12: 3,
  rbp: 4,
  rbx: 5,
  r11: 6,
  r10: 7,
  r9: 8,
  r8: 9,
  rax: 10,
  rcx: 11,
  rdx: 12,
  rsi: 13,
  rdi: 14,
  originalRax: 15,
  rip: 16,
  cs: 17,
  flags: 18,
  rsp: 19,
  fsBase: 21,
} as const;

const { rax, rcx, rdx, rbx, rsp, rbp, rsi, rdi, r8, r9, r10, r11, r12, r13, r14, r15 } = REGISTERS;
/** By the number with which instructions name a register. */
export const REGISTERS_BY_NUMBER = [
  rax,
  rcx,
  rdx,
  rbx,
  rsp,
  rbp,
  rsi,
  rdi,
  r8,
  r9,
  r10,
  r11,
  r12,
  r13,
  r14,
  r15,
];
export const ARGUMENT_REGISTERS = [rdi, rsi, rdx, r10, r8, r9];
