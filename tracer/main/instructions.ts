/**
 * Instructions whose results differ between two runs. `rdtsc` and `cpuid` fault in traced programs, and the tracer
 * emulates them. `rdrand` and `rdseed` cannot be made to fault, so `cpuid` denies that the processor has them.
 */
import { loadMachineCodeFunction } from '../kernel/libc.ts';
import { REGISTER } from '../kernel/tracee.ts';
import { ARCH_SET_CPUID } from '../kernel/traps.ts';
import type { Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';

const CPUID_CODE = [
  '53', // push rbx
  '4989d0', // mov r8, rdx
  '89f8', // mov eax, edi
  '89f1', // mov ecx, esi
  '0fa2', // cpuid
  '418900', // mov [r8], eax
  '41895804', // mov [r8 + 4], ebx
  '41894808', // mov [r8 + 8], ecx
  '4189500c', // mov [r8 + 12], edx
  '5b', // pop rbx
  'c3', // ret
].join('');
const OUTPUT_REGISTERS = [REGISTER.rax, REGISTER.rbx, REGISTER.rcx, REGISTER.rdx];
/** The bits to clear in eax, ebx, ecx and edx, by leaf: the random instructions, RDPID and the id of the processor. */
const HIDDEN_CPUID_BITS: Readonly<Record<number, readonly number[]>> = {
  0x1: [0, 0xff000000, 1 << 30, 0],
  0x7: [0, 1 << 18, 1 << 22, 0],
  0xb: [0, 0, 0, -1],
  0x1f: [0, 0, 0, -1],
  0x8000001e: [-1, 0xff, 0xff, 0],
};

/** A program may leave any value in the register of a subleaf that it does not use. */
const MAX_CPUID_CACHE_ENTRIES = 4096;

let runCpuid: ReturnType<typeof loadMachineCodeFunction> | undefined;
/** By leaf and subleaf. `cpuid` is slow in a virtual machine, and the tracer stays on one processor. */
const cpuidCache = new Map<string, Int32Array>();

/** Makes `cpuid` fault in a thread and its future children. Has no effect on a processor that cannot do that. */
export function trapCpuid(run: (name: 'arch_prctl', code: number, isEnabled: number) => number): void {
  run('arch_prctl', ARCH_SET_CPUID, 0);
}

/** Call when a thread is stopped for SIGSEGV. Returns false if the cause is not an emulated instruction. */
export function emulateInstruction(thread: Thread, { clock, processors }: World): boolean {
  thread.loadRegisters();
  const rip = thread.register(REGISTER.rip);
  const code = thread.memory.read(rip, 3).toString('hex');
  const isRdtscp = code === '0f01f9';
  if (code.startsWith('0fa2')) identifyProcessor(thread);
  else if (code.startsWith('0f31') || isRdtscp) {
    clock.tick(thread.process.group);
    const cycles = clock.now * 2;
    thread.setRegister(REGISTER.rax, cycles >>> 0);
    thread.setRegister(REGISTER.rdx, Math.floor(cycles / 2 ** 32));
    if (isRdtscp) thread.setRegister(REGISTER.rcx, processors.getCurrentCpu(thread));
  } else return false;
  thread.setRegister(REGISTER.rip, rip + (isRdtscp ? 3 : 2));
  thread.storeRegisters();
  return true;
}

function identifyProcessor(thread: Thread): void {
  runCpuid ??= loadMachineCodeFunction(Buffer.from(CPUID_CODE, 'hex'));
  const [leaf, subleaf] = [thread.registerLow32(REGISTER.rax), thread.registerLow32(REGISTER.rcx)];
  const key = `${leaf} ${subleaf}`;
  const values = cpuidCache.get(key) ?? new Int32Array(4);
  if (!cpuidCache.has(key)) runCpuid(leaf, subleaf, values);
  if (cpuidCache.size < MAX_CPUID_CACHE_ENTRIES) cpuidCache.set(key, values);
  OUTPUT_REGISTERS.forEach((register, index) =>
    thread.setRegister(register, (values[index]! & ~(HIDDEN_CPUID_BITS[leaf]?.[index] ?? 0)) >>> 0),
  );
}
