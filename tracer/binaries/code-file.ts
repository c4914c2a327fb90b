/** An open executable or library, for unwinding stacks that lead through several files and naming what is on them. */
import { basename, dirname } from 'node:path';
import type { FrameRegisters, Instruction } from '../arch/architecture.ts';
import type { CodeFrame } from '../client/order/protocol.ts';
import { createFrameStepper, type FrameStepper } from './callers.ts';
import { importAt, stubSections } from './data-symbols.ts';
import { separateDebugFile } from './debug-file.ts';
import { findRangeIndex, type ElfFile, type FunctionRange } from './elf.ts';
import { plainName } from './function-names.ts';
import { isGoFunction, listFunctions } from './functions.ts';
import { isStandard, packageOf, testedPackages } from './go-names.ts';
import { GoTable, type SourcePosition } from './go-table.ts';
import { debugPositions, isOwnPosition, withLambdaName } from './locate.ts';
import { isSupportCode } from './native-names.ts';
import { isOutlinedAtomic } from './sites.ts';
import { readDetail } from '../client/details.ts';

/** No instruction is longer, and no stub through which a library is called. */
const MAX_DECODED_BYTES = 24;
/** These only wrap system calls, so their callers tell more. */
const GO_SYSTEM_PACKAGE = /^(?:golang\.org\/x\/sys\/|$)/;
const GENERATED_GO_FUNCTION = /\.gowrap\d+$|-fm$/;

export class CodeFile {
  readonly elf: ElfFile;
  readonly path: string;
  readonly #source: string;
  readonly #goTable: GoTable | undefined;
  readonly #functions: readonly FunctionRange[];
  readonly #stepFrame: FrameStepper;

  /** `path` is the file's name in the program, and `source` one at which other processes can read it. */
  constructor(elf: ElfFile, path: string, source: string) {
    this.elf = elf;
    this.path = path;
    this.#source = source;
    this.#goTable = GoTable.fromElf(elf);
    this.#functions = listFunctions(elf, this.#goTable);
    this.#stepFrame = createFrameStepper(elf);
  }

  get isGo(): boolean {
    return this.#goTable !== undefined;
  }

  /** Takes `pc` as an address in the file, and returns it as the return address in the process. */
  callerOf(registers: FrameRegisters, load: (address: number) => number): FrameRegisters | undefined {
    const { pc, sp, fp, link } = registers;
    const func = this.#functionAt(pc);
    if (func === undefined || !isGoFunction(func)) return this.#stepFrame(registers, load);
    if (/^runtime\.(?:goexit|rt0_go|mstart|mcall|systemstack)/.test(func.name)) return undefined;
    const { goReturnOffset, pushedBytes } = this.elf.arch.stacks;
    for (const [size, end] of this.#goTable!.frameSizes(func)) {
      if (pc - func.start >= end) continue;
      const offset = goReturnOffset(size);
      const returnAddress = offset === undefined ? link : load(sp + offset);
      return returnAddress === undefined ? undefined : { pc: returnAddress, sp: sp + size + pushedBytes, fp };
    }
    return undefined;
  }

  /** Returns the frames of each address, with those of inlined calls. A runtime library is named only by its symbols. */
  framesAt(addresses: readonly number[], isRuntime: boolean): Map<number, CodeFrame[]> {
    return (
      readDetail('source lines', () => this.#readFrames(addresses, isRuntime)) ??
      new Map(addresses.map((address) => [address, []]))
    );
  }

  #readFrames(addresses: readonly number[], isRuntime: boolean): Map<number, CodeFrame[]> {
    const native = addresses.filter((address) => {
      const func = this.#functionAt(address);
      return !isRuntime && (func === undefined || !isGoFunction(func));
    });
    const lines = debugPositions(separateDebugFile(this.elf, this.#source) ?? this.#source, native);
    const isOwnGo = this.#createGoClassifier();
    const framesOf = (at: number): CodeFrame[] => {
      if (stubSections(this.elf).some(({ start, size }) => start <= at && at < start + size)) return [];
      const func = this.#functionAt(at);
      const address = `${basename(this.path)}+0x${at.toString(16)}`;
      const isGo = func !== undefined && isGoFunction(func);
      const positions = isGo
        ? this.#goTable!.positionsAt(func, at)
        : withLambdaName(lines.get(at) ?? [], func?.name);
      if (positions.length > 0)
        return positions.map((position) => ({
          ...position,
          address,
          isOwn: (isGo ? isOwnGo : isOwnPosition)(position),
        }));
      return [{ ...this.symbolAt(at, isRuntime), address }];
    };
    return new Map(addresses.map((address) => [address, framesOf(address)]));
  }

  /** Names native code by the file's own symbols, which gives the same result on every machine. */
  symbolAt(address: number, isRuntime: boolean): Pick<CodeFrame, 'function' | 'isOwn'> {
    const func = this.#functionAt(address);
    const symbol = func?.name;
    const name = symbol && plainName(symbol);
    const isOwn =
      !isRuntime &&
      (func === undefined || !isGoFunction(func)) &&
      name !== '_start' &&
      !isSupportCode(symbol ?? '') &&
      isOwnPosition({ function: name ?? '', file: '', line: 0 });
    return { function: name, isOwn };
  }

  /** Returns the name of the function that the instruction at `address` calls. */
  calleeAt(address: number): string | undefined {
    const { flow, target, operand } = this.#findInstruction(address, () => true) ?? {};
    if (flow !== 'call' && flow !== 'jump') return undefined;
    if (target !== undefined && isOutlinedAtomic(this.elf, target)) return undefined;
    const func = target === undefined ? undefined : this.#functionAt(target);
    const slot = target === undefined ? operand : this.#slotOfStub(target);
    const symbol =
      slot === undefined ? (func?.start === target ? func?.name : undefined) : importAt(this.elf, slot);
    return symbol && plainName(symbol);
  }

  /** A closure of the standard library takes the name of the function into which it is inlined, so files count too. */
  #createGoClassifier(): (position: SourcePosition) => boolean {
    const functions = this.#goTable?.functions ?? [];
    const tested = testedPackages(functions.map(({ name }) => name));
    const main = functions.find(({ name }) => name === 'runtime.main');
    const root =
      main && this.#goTable!.positionsAt(main, main.start)[0]?.file.replace(/runtime\/proc\.go$/, '');
    const isLibrary = (path: string): boolean =>
      !tested.has(path) && (isStandard(path) || GO_SYSTEM_PACKAGE.test(path));
    return ({ function: name, file }) =>
      !GENERATED_GO_FUNCTION.test(name) &&
      !isLibrary(packageOf(name)) &&
      !(root !== undefined && file.startsWith(root) && isLibrary(dirname(file.slice(root.length))));
  }

  #slotOfStub(address: number): number | undefined {
    if (!this.elf.arch.code.isLibraryStub(this.elf.bytesAt(address))) return undefined;
    return this.#findInstruction(address, ({ flow }) => flow === 'jump')?.operand;
  }

  /** Returns the first wanted instruction among the few from `address` on. */
  #findInstruction(
    address: number,
    isWanted: (instruction: Instruction) => boolean,
  ): Instruction | undefined {
    const bytes = this.elf.bytesAt(address);
    for (let size = 1; size <= MAX_DECODED_BYTES; size++) {
      const last = this.elf.arch.code.decode(bytes, address, size, false)?.at(-1);
      if (last !== undefined && isWanted(last)) return last;
    }
    return undefined;
  }

  #functionAt(address: number): FunctionRange | undefined {
    return this.#functions[findRangeIndex(this.#functions, address)];
  }
}
