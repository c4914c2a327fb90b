/**
 * Instructions whose results differ between two runs. `rdtsc` and `cpuid` fault, and those of `unrepeatable.ts` are replaced
 * by traps. Generated code gets no traps, so `cpuid` also denies that the processor has them.
 */
import { loadMachineCodeFunction, signals } from '../../kernel/libc.ts';
import type { EmulationSources, StoppedThread } from '../architecture.ts';
import { REGISTERS, REGISTERS_BY_NUMBER } from './registers.ts';
import { MAX_TRAP_BYTES, parseTrap } from './unrepeatable.ts';

/** A random instruction reports success in the carry flag, and clears the other arithmetic flags. */
const CARRY_FLAG = 1;
const ARITHMETIC_FLAGS = 0x8d5;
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
const OUTPUT_REGISTERS = [REGISTERS.rax, REGISTERS.rbx, REGISTERS.rcx, REGISTERS.rdx];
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

export function emulate(thread: StoppedThread, signal: number, sources: EmulationSources): boolean {
  if (signal === signals.SIGTRAP) return emulateTrapped(thread, sources);
  return signal === signals.SIGSEGV && emulateFaulted(thread, sources);
}

function emulateTrapped(thread: StoppedThread, sources: EmulationSources): boolean {
  thread.loadRegisters();
  const address = thread.register(REGISTERS.rip) - 1;
  const trapped = parseTrap(thread.memory.read(address, MAX_TRAP_BYTES));
  if (trapped === undefined) return false;
  const { length, register, size } = trapped;
  const destination = REGISTERS_BY_NUMBER[register]!;
  if (size === undefined) thread.setRegister(destination, sources.cpu());
  else {
    // Only a result of 16 bits leaves the rest of its register unchanged.
    if (size > 2) thread.setRegister(destination, 0);
    thread.setRegisterBytes(destination, sources.randomBytes(size));
    thread.setRegister(
      REGISTERS.flags,
      (thread.registerLow32(REGISTERS.flags) & ~ARITHMETIC_FLAGS) | CARRY_FLAG,
    );
  }
  thread.setRegister(REGISTERS.rip, address + length);
  thread.storeRegisters();
  return true;
}

function emulateFaulted(thread: StoppedThread, sources: EmulationSources): boolean {
  thread.loadRegisters();
  const rip = thread.register(REGISTERS.rip);
  const code = thread.memory.read(rip, 3).toString('hex');
  const isRdtscp = code === '0f01f9';
  if (code.startsWith('0fa2')) identifyProcessor(thread);
  else if (code.startsWith('0f31') || isRdtscp) {
    const cycles = sources.now() * 2;
    thread.setRegister(REGISTERS.rax, cycles >>> 0);
    thread.setRegister(REGISTERS.rdx, Math.floor(cycles / 2 ** 32));
    if (isRdtscp) thread.setRegister(REGISTERS.rcx, sources.cpu());
  } else return false;
  thread.setRegister(REGISTERS.rip, rip + (isRdtscp ? 3 : 2));
  thread.storeRegisters();
  return true;
}

function identifyProcessor(thread: StoppedThread): void {
  runCpuid ??= loadMachineCodeFunction(Buffer.from(CPUID_CODE, 'hex'));
  const leaf = thread.registerLow32(REGISTERS.rax);
  const subleaf = thread.registerLow32(REGISTERS.rcx);
  const key = `${leaf} ${subleaf}`;
  const values = cpuidCache.get(key) ?? new Int32Array(4);
  if (!cpuidCache.has(key)) runCpuid(leaf, subleaf, values);
  if (cpuidCache.size < MAX_CPUID_CACHE_ENTRIES) cpuidCache.set(key, values);
  OUTPUT_REGISTERS.forEach((register, index) =>
    thread.setRegister(register, (values[index]! & ~(HIDDEN_CPUID_BITS[leaf]?.[index] ?? 0)) >>> 0),
  );
}
