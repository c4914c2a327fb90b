/** The machine code behind Java's probes, and HotSpot's frames. Offsets in the code are those of `java/probe-memory.ts`. */
import type { JavaMachine } from '../java-machine.ts';
import { REGISTERS } from './registers.ts';

const PASS = [
  'ff0dfa0f0000', // dec dword ptr [budget]
  '7f01', // jg 1f
  'cc', // int3
  '89d2', // 1: mov edx, edx
  '488d05eeffffff', // lea rax, [code]
  '8b949000000100', // mov edx, [rax + targets + rdx * 4]
  '4801d0', // add rax, rdx
  'ffe0', // jmp rax
].join('');

const INSTALL = [
  '575652514150415153', // push rdi, rsi, rdx, rcx, r8, r9, rbx
  '4889fb', // mov rbx, rdi
  '31f631d2', // xor esi, esi; xor edx, edx
  '488d0d4b100000', // lea rcx, [probeClass]
  '448b05cc0f0000', // mov r8d, [probeClassLength]
  '488b07ff5028', // call JNI's DefineClass
  '4885c07424', // test rax, rax; jz 1f
  '4889df4889c6', // mov rdi, rbx; mov rsi, rax
  '488d15c40f0000', // lea rdx, [nativeMethod]
  'b901000000', // mov ecx, 1
  '488b07ff90b8060000', // call JNI's RegisterNatives
  '85c00f9405990f0000', // test eax, eax; setz [isInstalled]
  '4889df', // 1: mov rdi, rbx
  '488b07ff9088000000', // call JNI's ExceptionClear
  '5b41594158595a5e5f', // pop rbx, r9, r8, rcx, rdx, rsi, rdi
  'ff258a0f0000', // jmp [defineClass]
].join('');

/** `endbr64`, or a `push` of a register. */
const FIRST_INSTRUCTION = /^(?:f30f1efa|(?:41)?5[0-7])/;
const { rdi, rsi, rdx, rcx, r8, r9 } = REGISTERS;

export const javaMachine: JavaMachine = {
  architecture: 'x64',
  address: 0x6f00_0000_0000,
  code: Buffer.from(PASS + INSTALL, 'hex'),
  offsets: { budgetTrap: 8, install: PASS.length / 2 },
  returnInstruction: Buffer.of(0xc3),
  functionArgument: (thread, index) =>
    index < 6
      ? thread.register(javaMachine.functionRegisters[index]!)
      : thread.memory.read(thread.register(REGISTERS.rsp) + 8 * (index - 5), 8).readUIntLE(0, 6),
  functionRegisters: [rdi, rsi, rdx, rcx, r8, r9],
  detour(bytes, address) {
    const first = FIRST_INSTRUCTION.exec(bytes.toString('hex'))?.[0];
    if (first === undefined) return undefined;
    const code = Buffer.from(`${first}ff2500000000${'00'.repeat(8)}`, 'hex'); // jmp [rip]
    code.writeBigUInt64LE(BigInt(address + first.length / 2), code.length - 8);
    return code;
  },
  frame: { returnAddress: 8, callerSp: -8, method: -24, bytecode: -64, callWrapper: -48, linkBytes: 16 },
};
