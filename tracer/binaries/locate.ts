/** Names the function and the source line of an address in a binary, as far as the file tells. */
import { spawnSync } from 'node:child_process';
import { computeBinaryId } from './binary.ts';
import { createCallerUnwinder, type StackCopy } from './callers.ts';
import { separateDebugFile } from './debug-file.ts';
import { ElfFile, findRangeIndex } from './elf.ts';
import { isStandardName, plainName } from './function-names.ts';
import { listFunctions, isGoFunction } from './functions.ts';
import { isStandard, packageOf } from './go-names.ts';
import { GoTable, type SourcePosition } from './go-table.ts';
import { findLambdaName } from './itanium-names.ts';
import { lineRows, type LineRow } from './line-table.ts';

export type Location = Partial<SourcePosition>;

/** Programs that read DWARF, also from separate debug files. One comes with every C, C++ and Rust linker. */
const LINE_READERS = ['addr2line', 'llvm-addr2line'];
/** Sources of the standard libraries of C, C++ and Rust. */
export const LIBRARY_SOURCE =
  /^\/usr\/(?:include|lib)\/|\/include\/c\+\+\/|^\/rustc\/|^\/usr\/src\/rustc-|\/rustlib\/src\//;
/** Functions of a C library that is linked statically and has debug information, with paths of any form. */
const C_LIBRARY_FUNCTION = /^(?:__|_IO_|_int_|pthread_|sem_)/;
/** The name of the unit that GCC creates for link-time optimization. */
const LTO_UNIT = /(?:^|\/)<artificial>$/;

/**
 * Returns one location for each address. They are empty if the file is no longer the binary `id`. With the `stacks` of
 * threads at these addresses, code of the standard library is located at its call in the program's own code.
 */
export function resolveSourceLocations(
  path: string,
  id: string,
  addresses: readonly number[],
  stacks: readonly (StackCopy | undefined)[] = [],
): Location[] {
  const locations = ElfFile.read(path, (file) => {
    if (computeBinaryId(file) !== id) return undefined;
    const goTable = GoTable.fromElf(file);
    const functions = listFunctions(file, goTable);
    const owners = addresses.map((address) => functions[findRangeIndex(functions, address)]);
    const callersOf = stacks.length === 0 ? undefined : createCallerUnwinder(file);
    const native = addresses.map((address, index): readonly number[] => {
      if (owners[index] && isGoFunction(owners[index])) return [];
      return [address, ...((stacks[index] && callersOf!(address, stacks[index])) ?? [])];
    });
    const lines = debugPositions(separateDebugFile(file, path) ?? path, [...new Set(native.flat())]);
    const positionsAt = (address: number): readonly SourcePosition[] =>
      withLambdaName(lines.get(address) ?? [], functions[findRangeIndex(functions, address)]?.name);
    return addresses.map((address, index): Location => {
      const func = owners[index];
      // Of the functions that were inlined into each other, the innermost of the program's own tells the most.
      if (goTable !== undefined && func !== undefined && isGoFunction(func)) {
        const positions = goTable.positionsAt(func, address);
        const userPosition = positions.find((position) => !isStandard(packageOf(position.function)));
        return userPosition ?? positions.at(-1) ?? { function: func.name };
      }
      const positions = positionsAt(address);
      const chain = native[index]!.flatMap(positionsAt);
      const position = chain.find(isOwnPosition) ?? positions.at(-1);
      return position ?? (func?.name === undefined ? {} : { function: plainName(func.name) });
    });
  });
  return locations ?? addresses.map(() => ({}));
}

export const isOwnPosition = ({ file, function: name }: SourcePosition): boolean =>
  !LIBRARY_SOURCE.test(file) && !C_LIBRARY_FUNCTION.test(name);

/** Returns the position of each address, followed by the calls through which it was inlined. */
export function debugPositions(
  path: string,
  addresses: readonly number[],
): ReadonlyMap<number, readonly SourcePosition[]> {
  const positions = new Map<number, SourcePosition[]>();
  for (const reader of addresses.length === 0 ? [] : LINE_READERS) {
    const { status, stdout } = spawnSync(reader, ['-a', '-f', '-i', '-e', path], {
      input: addresses.map((address) => `0x${address.toString(16)}\n`).join(''),
      encoding: 'utf8',
      maxBuffer: Infinity,
    });
    if (status !== 0) continue;
    for (const block of stdout.split(/^(?=0x[\da-f]+$)/m)) {
      // Without a line, the name is only that of the nearest symbol, which may be another function's.
      const frames = [
        ...block.matchAll(/^(?!\?\?$)(.+)\n(?!\?\?:)(.+):([1-9]\d*)(?: \(discriminator \d+\))?$/gm),
      ];
      positions.set(
        parseInt(block, 16),
        frames.map(([, name, file, line]) => ({
          function: plainName(name!),
          file: file!,
          line: Number(line),
        })),
      );
    }
    break;
  }
  correctLtoFiles(path, positions);
  return positions;
}

/** Some releases of `addr2line` give the name of the unit instead of the first file of its line table. */
function correctLtoFiles(path: string, positions: ReadonlyMap<number, SourcePosition[]>): void {
  let rows: readonly LineRow[] | undefined;
  for (const [address, frames] of positions) {
    if (frames[0] === undefined || !LTO_UNIT.test(frames[0].file)) continue;
    rows ??= ElfFile.read(path, lineRows) ?? [];
    frames[0] = {
      ...frames[0],
      file: rows.findLast((row) => row.address <= address)?.file || frames[0].file,
    };
  }
}

/**
 * Debug information has no qualified name for a lambda, so `addr2line` gives `operator()`, or the symbol of the template
 * into which it was inlined, such as `std::thread`'s. `symbol` names it, if it is the outermost of the program's own frames.
 */
export function withLambdaName(positions: readonly SourcePosition[], symbol = ''): readonly SourcePosition[] {
  const index = positions.findLastIndex(({ file }) => !LIBRARY_SOURCE.test(file));
  const outermost = positions[index];
  if (outermost === undefined || (outermost.function !== 'operator()' && !isStandardName(outermost.function)))
    return positions;
  const owner = plainName(symbol);
  const name = isStandardName(owner)
    ? findLambdaName(symbol)
    : owner.endsWith('{lambda}')
      ? owner
      : undefined;
  return name === undefined ? positions : positions.with(index, { ...outermost, function: name });
}
