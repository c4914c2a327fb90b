/** Replaces the vDSO's functions. The addresses in it are those of `kernel/clock-page.ts`. */
import type { Architecture } from '../architecture.ts';

const MACHINE_CODE_BY_FUNCTION = {
  // Returns the time of clock r8 as seconds in rax and ns in rdx.
  now: [
    '488b0c2518000070', // mov rcx, [reads]
    '48ff042518000070', // inc qword ptr [reads]
    '4883f920', // cmp rcx, 32
    '7203', // jb 0f
    '83e107', // and ecx, 7
    '8b048d20010070', // 0: mov eax, [durations + rcx * 4]
    '480faf042508000070', // imul rax, [scale]
    '4803042500000070', // add rax, [now]
    '4889042500000070', // mov [now], rax
    '48ff0c2510000070', // dec qword ptr [budget]
    '7f0f', // jg 1f
    'b818000000', // mov eax, 24; sched_yield
    '0f05', // syscall
    '488b042500000070', // mov rax, [now]
    '4a0304c540000070', // 1: add rax, [offsets + r8 * 8]
    '31d2', // xor edx, edx
    'b900ca9a3b', // mov ecx, 1000000000
    '48f7f1', // div rcx
    'c3', // ret
  ],
  __vdso_clock_gettime: [
    '83ff08', // cmp edi, 8
    '7208', // jb 1f
    'b8e4000000', // mov eax, 228; the tracer handles rare and invalid clocks
    '0f05', // syscall
    'c3', // ret
    '4189f8', // 1: mov r8d, edi
    'e886ffffff', // call now
    '488906', // mov [rsi], rax
    '48895608', // mov [rsi + 8], rdx
    '31c0', // xor eax, eax
    'c3', // ret
  ],
  __vdso_gettimeofday: [
    '4885f6', // test rsi, rsi
    '7404', // jz 0f
    '48832600', // and qword ptr [rsi], 0
    '4885ff', // 0: test rdi, rdi
    '741a', // jz 1f
    '4531c0', // xor r8d, r8d
    'e866ffffff', // call now
    '488907', // mov [rdi], rax
    '89d0', // mov eax, edx
    '31d2', // xor edx, edx
    'b9e8030000', // mov ecx, 1000
    'f7f1', // div ecx
    '48894708', // mov [rdi + 8], rax
    '31c0', // 1: xor eax, eax
    'c3', // ret
  ],
  __vdso_time: [
    '4531c0', // xor r8d, r8d
    'e849ffffff', // call now
    '4885ff', // test rdi, rdi
    '7403', // jz 1f
    '488907', // mov [rdi], rax
    'c3', // 1: ret
  ],
  __vdso_getcpu: [
    '8b042520000070', // mov eax, [cpu]
    '4885ff', // test rdi, rdi
    '7402', // jz 1f
    '8907', // mov [rdi], eax
    '31c0', // 1: xor eax, eax
    '4885f6', // test rsi, rsi
    '7402', // jz 2f
    '8906', // mov [rsi], eax
    'c3', // 2: ret
  ],
  __vdso_getrandom: [
    '48c7c0daffffff', // mov rax, -ENOSYS; the C library then makes the system call
    'c3', // ret
  ],
};

export const clock: Architecture['clock'] = {
  code: Buffer.from(Object.values(MACHINE_CODE_BY_FUNCTION).flat().join(''), 'hex'),
  jumps(start) {
    let address = start;
    return new Map(
      Object.entries(MACHINE_CODE_BY_FUNCTION).map(([name, instructions]) => {
        const jump = Buffer.from('b800000000ffe0', 'hex'); // mov eax, address; jmp rax
        jump.writeUInt32LE(address, 1);
        address += instructions.join('').length / 2;
        return [name, jump];
      }),
    );
  },
};
