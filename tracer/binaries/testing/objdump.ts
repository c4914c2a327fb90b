/** Compares the decoder with `objdump`. */
import { spawn } from 'node:child_process';
import { createInterface } from 'node:readline';
import { ElfFile } from '../elf.ts';
import { listFunctions } from '../functions.ts';
import { GoTable } from '../go-table.ts';
import { decodeFunctionInstructions } from '../instructions.ts';

export interface Comparison {
  readonly functions: number;
  /** The functions that the decoder refuses. */
  readonly refusedFunctionCount: number;
  readonly instructions: number;
  /** The instructions with the EVEX prefix of AVX-512. */
  readonly evex: number;
  /** The addresses, in accepted functions, at which only one of the two sees the start of an instruction. */
  readonly differences: readonly string[];
}

export async function compareWithObjdump(path: string): Promise<Comparison> {
  const referenceStarts = await objdumpStarts(path);
  return ElfFile.read(path, (file) => {
    const functions = listFunctions(file, GoTable.fromElf(file));
    const result = {
      functions: functions.length,
      refusedFunctionCount: 0,
      instructions: 0,
      evex: 0,
      differences: [] as string[],
    };
    for (const func of functions) {
      const decodedStarts = new Set(decodeFunctionInstructions(file, func)?.map(({ address }) => address));
      const code = file.bytesAt(func.start);
      if (decodedStarts.size === 0) result.refusedFunctionCount++;
      result.instructions += decodedStarts.size;
      for (let address = func.start; decodedStarts.size > 0 && address < func.end; address++) {
        if (decodedStarts.has(address) && code[address - func.start] === 0x62) result.evex++;
        // objdump shows `fwait` and the instruction after it as one.
        const followsWait = code[address - func.start - 1] === 0x9b && decodedStarts.has(address - 1);
        if (decodedStarts.has(address) !== (referenceStarts[address] === 1) && !followsWait)
          result.differences.push(address.toString(16));
      }
    }
    return result;
  })!;
}

/** Returns an array that holds 1 at the address of each instruction. */
async function objdumpStarts(path: string): Promise<Uint8Array> {
  const starts = new Uint8Array(ElfFile.read(path, ({ segments }) => segments.at(-1)!.end)!);
  const objdump = spawn('objdump', ['-d', '-z', '-w', '--no-show-raw-insn', path], {
    stdio: ['ignore', 'pipe', 'inherit'],
  });
  for await (const line of createInterface({ input: objdump.stdout })) {
    const address = /^ *([\da-f]+):\t/.exec(line)?.[1];
    if (address !== undefined) starts[parseInt(address, 16)] = 1;
  }
  return starts;
}
