/**
 * x86-64 machine code that replaces a process's `clock_gettime`, `gettimeofday` and `time`. It makes the system call
 * and skews the result. Monotonic clocks are unchanged.
 *
 * The code is preceded by its data, in 64-bit words: the offset of the active skew (8 or 32), then two skews. Each has
 * an offset (ns), a start time (ns since 1970) and a drift (rate - 1, in units of 2^-32).
 */
import type { Architecture } from '../architecture.ts';

const MACHINE_CODE_HEX = [
  // The routine `shown` converts the true time in rax (ns since 1970) to the skewed time, in rax.
  '4c8d05c1ffffff', // lea r8, [rip + data]
  '498b08', // mov rcx, [r8]; offset of the active skew
  '4901c8', // add r8, rcx
  '4989c1', // mov r9, rax
  '492b4008', // sub rax, [r8 + 8]; since
  '49f76810', // imul qword ptr [r8 + 16]; rate - 1, in 2^-32
  '480facd020', // shrd rax, rdx, 32
  '4c01c8', // add rax, r9
  '490300', // add rax, [r8]; offset
  'c3', // ret
  // The routine `split` divides the ns in rax into seconds (rax) and remaining ns (rdx).
  '31d2', // xor edx, edx
  'b900ca9a3b', // mov ecx, 1000000000
  '48f7f1', // div rcx
  'c3', // ret
  // clock_gettime:
  'b8e4000000', // mov eax, 228
  '0f05', // syscall
  '85c0', // test eax, eax
  '7509', // jnz 1f
  '85ff', // test edi, edi; CLOCK_REALTIME
  '7406', // jz 2f
  '83ff05', // cmp edi, 5; CLOCK_REALTIME_COARSE
  '7401', // je 2f
  'c3', // 1: ret
  '48690600ca9a3b', // 2: imul rax, [rsi], 1000000000
  '48034608', // add rax, [rsi + 8]
  'e8acffffff', // call shown
  'e8cbffffff', // call split
  '488906', // mov [rsi], rax
  '48895608', // mov [rsi + 8], rdx
  '31c0', // xor eax, eax
  'c3', // ret
  // gettimeofday:
  'b860000000', // mov eax, 96
  '0f05', // syscall
  '85c0', // test eax, eax
  '7537', // jnz 1f
  '4885ff', // test rdi, rdi
  '7432', // jz 1f
  '48690700ca9a3b', // imul rax, [rdi], 1000000000
  '48694f08e8030000', // imul rcx, [rdi + 8], 1000
  '4801c8', // add rax, rcx
  'e876ffffff', // call shown
  'e895ffffff', // call split
  '488907', // mov [rdi], rax
  '4889d0', // mov rax, rdx
  '31d2', // xor edx, edx
  'b9e8030000', // mov ecx, 1000
  '48f7f1', // div rcx
  '48894708', // mov [rdi + 8], rax
  '31c0', // xor eax, eax
  'c3', // 1: ret
  // time:
  '57', // push rdi
  '4883ec10', // sub rsp, 16
  '31ff', // xor edi, edi
  '4889e6', // mov rsi, rsp
  'b8e4000000', // mov eax, 228
  '0f05', // syscall
  '4869042400ca9a3b', // imul rax, [rsp], 1000000000
  '4803442408', // add rax, [rsp + 8]
  'e837ffffff', // call shown
  'e856ffffff', // call split
  '4883c410', // add rsp, 16
  '5f', // pop rdi
  '4885ff', // test rdi, rdi
  '7403', // jz 1f
  '488907', // mov [rdi], rax
  'c3', // 1: ret
];

const DATA_SIZE = 7 * 8;

export const skewedClock: Architecture['skewedClock'] = {
  code: Buffer.concat([Buffer.alloc(DATA_SIZE), Buffer.from(MACHINE_CODE_HEX.join(''), 'hex')]),
  entryOffsets: { __vdso_clock_gettime: 103, __vdso_gettimeofday: 155, __vdso_time: 222 },
  jump(from, to) {
    const jump = Buffer.from('e900000000', 'hex');
    jump.writeInt32LE(to - (from + jump.length), 1);
    return jump;
  },
};
