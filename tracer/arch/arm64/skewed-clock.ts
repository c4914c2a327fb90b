/**
 * Replaces a process's `clock_gettime` and `gettimeofday`. It makes the system call and skews the result. The data before
 * the code is that of `x86-64/skewed-clock.ts`.
 */
import type { Architecture } from '../architecture.ts';
import { encode, field, INSTRUCTION_BYTES, joinFunctions, LANDING_PAD } from './encoding.ts';

const DATA_SIZE = 7 * 8;
const BRANCH = 0x14000000;

const FUNCTIONS = {
  // Skews the time at x3, whose fraction is in units of x4 ns.
  skew: [
    0x10fffe45, // adr x5, skew - DATA_SIZE
    0xf94000a9, // ldr x9, [x5]; the offset of the active skew
    0x8b0900a5, // add x5, x5, x9
    0xd2994009, // mov x9, 0xca00
    0xf2a77349, // movk x9, 0x3b9a, lsl 16; 1000000000
    0xa9402c6a, // ldp x10, x11, [x3]
    0x9b047d6b, // mul x11, x11, x4
    0x9b092d4a, // madd x10, x10, x9, x11
    0xa940b0ab, // ldp x11, x12, [x5, 8]; since, and rate - 1 in 2^-32
    0xcb0b014b, // sub x11, x10, x11
    0x9b4c7d6d, // smulh x13, x11, x12
    0x9b0c7d6b, // mul x11, x11, x12
    0x93cb81ab, // extr x11, x13, x11, 32
    0x8b0b014a, // add x10, x10, x11
    0xf94000ab, // ldr x11, [x5]; offset
    0x8b0b014a, // add x10, x10, x11
    0x9ac9094b, // udiv x11, x10, x9
    0x9b09a96a, // msub x10, x11, x9, x10
    0x9ac4094a, // udiv x10, x10, x4
    0xa900286b, // stp x11, x10, [x3]
    0xd65f03c0, // ret
  ],
  __kernel_clock_gettime: [
    0x2a0003e2, // mov w2, w0
    0xaa0103e3, // mov x3, x1
    0xd2800024, // mov x4, 1
    0xd2800e28, // mov x8, 113
    0xd4000001, // svc 0
    0x35000080, // cbnz w0, 1f
    0x34fffca2, // cbz w2, skew; CLOCK_REALTIME
    0x7100145f, // cmp w2, 5; CLOCK_REALTIME_COARSE
    0x54fffc60, // b.eq skew
    0xd65f03c0, // 1: ret
  ],
  __kernel_gettimeofday: [
    0xaa0003e3, // mov x3, x0
    0xd2807d04, // mov x4, 1000
    0xd2801528, // mov x8, 169
    0xd4000001, // svc 0
    0x35000040, // cbnz w0, 1f
    0xb5fffb83, // cbnz x3, skew
    0xd65f03c0, // 1: ret
  ],
};
const { code, offsets } = joinFunctions(FUNCTIONS, DATA_SIZE);

export const skewedClock: Architecture['skewedClock'] = {
  code: Buffer.concat([Buffer.alloc(DATA_SIZE), code]),
  entryOffsets: offsets,
  jump: (from, to) => encode([LANDING_PAD, BRANCH | field(to - from - INSTRUCTION_BYTES, 2, 26)]),
};
