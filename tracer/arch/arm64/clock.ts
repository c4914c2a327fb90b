/** Replaces the vDSO's functions. The offsets in it are those of `kernel/clock-page.ts`. It uses no stack. */
import type { Architecture } from '../architecture.ts';
import { encode, joinFunctions, LANDING_PAD } from './encoding.ts';

const { code, offsets } = joinFunctions({
  // Stores the time of clock x2 at x3, as seconds and a fraction in units of x4 ns. Returns 0.
  storeTime: [
    0xd2ae0005, // mov x5, SHARED_ADDRESS
    0xf9400ca9, // ldr x9, [x5, reads]
    0x9100052a, // add x10, x9, 1
    0xf9000caa, // str x10, [x5, reads]
    0xf100813f, // cmp x9, 32
    0x54000043, // b.lo 0f
    0x92400929, // and x9, x9, 7
    0x8b0908a9, // 0: add x9, x5, x9, lsl 2
    0xb9412129, // ldr w9, [x9, durations]
    0xa9402caa, // ldp x10, x11, [x5, now]; and scale
    0x9b0b292a, // madd x10, x9, x11, x10
    0xf90000aa, // str x10, [x5, now]
    0xf94008a9, // ldr x9, [x5, budget]
    0xf1000529, // subs x9, x9, 1
    0xf90008a9, // str x9, [x5, budget]
    0x5400008c, // b.gt 1f
    0xd2800f88, // mov x8, 124; sched_yield
    0xd4000001, // svc 0
    0xf94000aa, // ldr x10, [x5, now]
    0x8b020ca9, // 1: add x9, x5, x2, lsl 3
    0xf9402129, // ldr x9, [x9, offsets]
    0x8b09014a, // add x10, x10, x9
    0xd2994009, // mov x9, 0xca00
    0xf2a77349, // movk x9, 0x3b9a, lsl 16; 1000000000
    0x9ac9094b, // udiv x11, x10, x9
    0x9b09a96a, // msub x10, x11, x9, x10
    0x9ac4094a, // udiv x10, x10, x4
    0xa900286b, // stp x11, x10, [x3]
    0xd2800000, // mov x0, 0
    0xd65f03c0, // ret
  ],
  __kernel_clock_gettime: [
    0x2a0003e2, // mov w2, w0
    0xaa0103e3, // mov x3, x1
    0xd2800024, // mov x4, 1
    0x7100201f, // cmp w0, 8
    0x54fffbc3, // b.lo storeTime
    0xd2800e28, // mov x8, 113; the tracer handles rare and invalid clocks
    0xd4000001, // svc 0
    0xd65f03c0, // ret
  ],
  __kernel_gettimeofday: [
    0xb4000041, // cbz x1, 0f
    0xf900003f, // str xzr, [x1]
    0xd2800002, // 0: mov x2, 0
    0xaa0003e3, // mov x3, x0
    0xd2807d04, // mov x4, 1000
    0xb5fffaa0, // cbnz x0, storeTime
    0xd65f03c0, // ret
  ],
  __kernel_getrandom: [
    0x928004a0, // mov x0, -ENOSYS; the C library then makes the system call
    0xd65f03c0, // ret
  ],
});

const jumpTo = (address: number): Buffer =>
  encode([
    LANDING_PAD,
    0xd2800010 | ((address & 0xffff) << 5), // mov x16, low half
    0xf2a00010 | ((address >>> 16) << 5), // movk x16, high half, lsl 16
    0xd61f0200, // br x16
  ]);

export const clock: Architecture['clock'] = {
  code,
  jumps: (start) => new Map(Object.entries(offsets).map(([name, offset]) => [name, jumpTo(start + offset)])),
};
