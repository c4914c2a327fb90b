/** Builds the `CodeMap` of a binary. */
import { crc32 } from 'node:zlib';
import type { Instruction } from '../../arch/architecture.ts';
import type { Binary } from '../../binaries/binary.ts';
import { findBasicBlocks } from '../../binaries/blocks.ts';
import { separateDebugFile } from '../../binaries/debug-file.ts';
import { ElfFile, type FunctionRange, type Range } from '../../binaries/elf.ts';
import { listFunctions, isGoFunction } from '../../binaries/functions.ts';
import { isStandard as isStandardPackage, packageOf } from '../../binaries/go-names.ts';
import { GoTable } from '../../binaries/go-table.ts';
import { decodeFunctionInstructions } from '../../binaries/instructions.ts';
import { lineRows, type LineRow } from '../../binaries/line-table.ts';
import { LIBRARY_SOURCE } from '../../binaries/locate.ts';
import { cachedBytes, cachedDigest, siteCacheFolder } from '../../binaries/site-cache.ts';
import { entryInstructionOf, SITE_FLAGS } from '../../binaries/sites.ts';
import { packCodeMap, type CodeMap, type MappedFunction } from './code-map.ts';
import { nameFunctions } from './named-functions.ts';

const DEPENDENCY_SOURCE = /\/(?:\.cargo\/(?:registry|git)|deps|vendor|third[_-]party)\//;

/** Returns the packed map in base64, or undefined if the file cannot be read. */
export function readPackedMap(path: string, binary: Binary): string | undefined {
  return ElfFile.read(path, (file) => {
    const read = (debug: ElfFile): string => {
      const table = binary.isGo ? undefined : debug.section('.debug_line');
      const lines =
        table && cachedDigest(siteCacheFolder(), debug.fd, 'lines', () => String(checksumOfLines(debug)));
      const name = `${binary.id}-${lines ?? 0}.code`;
      const make = (): Buffer => packCodeMap(codeMapOf(file, binary, table ? lineRows(debug) : []));
      return cachedBytes(siteCacheFolder(), name, make, file.fd).toString('base64');
    };
    const debugFile = separateDebugFile(file, path);
    return (debugFile && ElfFile.read(debugFile, read)) ?? read(file);
  });
}

/** A build in another folder, or after an edit that only moves lines, has the same id but other source positions. */
function checksumOfLines(file: ElfFile): number {
  return file.sections
    .filter(({ name }) => /^\.debug_(?:line|line_str|str)$/.test(name))
    .reduce((checksum, section) => crc32(file.bytesOf(section), checksum), 0);
}

function codeMapOf(file: ElfFile, binary: Binary, nativeRows: readonly LineRow[]): CodeMap {
  const goTable = GoTable.fromElf(file);
  const all = listFunctions(file, goTable);
  const names = nameFunctions(file, goTable, all);
  const isStandard = createStandardSourcePredicate(goTable);
  const files = new Map<string, number>();
  const indexOf = (path: string): number => files.get(path) ?? files.set(path, files.size).size - 1;
  const blocksByStart = new Map<number | undefined, readonly number[]>(
    all.map((func, index) => [
      func.start,
      names[index]!.origin === 'toolchain' ? [] : blockAddresses(binary, func),
    ]),
  );
  const functions = all.flatMap((func, index): MappedFunction[] => {
    const { name, origin } = names[index]!;
    const blocks = blocksByStart.get(func.start)!;
    if (blocks.length === 0) return [];
    const instructions = decodeFunctionInstructions(file, func) ?? [];
    const callees = new Set(
      instructions.map(({ target, operand }) => blocksByStart.get(target ?? operand)?.[0]),
    );
    const isGo = goTable !== undefined && isGoFunction(func);
    const rows = isGo
      ? withoutMovedCopies(goTable.lineRows(func), instructions)
      : rowsInRange(nativeRows, func);
    const home = rows.find(({ line }) => line > 0)?.file;
    if (home !== undefined && isStandard(home)) return [];
    const linesIn = (block: Range): number[] => {
      const found = rowsInRange(rows, block).filter((row) => row.line > 0 && !isStandard(row.file));
      return [...new Map(found.map((row) => [`${row.line} ${row.file}`, row])).values()].flatMap((row) => [
        indexOf(row.file),
        row.line,
      ]);
    };
    return [
      {
        name,
        package: isGo ? packageOf(func.name) : (home ?? /^<?((?:\w+::)?\w+)::/.exec(name ?? '')?.[1]),
        isOwn: origin === 'own' && (isGo || !DEPENDENCY_SOURCE.test(home ?? '')),
        blocks,
        callees: [...callees].flatMap((callee) => callee ?? []),
        lines: home === undefined ? undefined : blockRanges(instructions, func).map(linesIn),
      },
    ];
  });
  return { functions, files: [...files.keys()] };
}

/**
 * Go's table does not mark statements. The compiler may load a register long before its use, and gives the load the line of
 * that use. So a row of mere copies does not show that its line has run, unless the line has no other instructions.
 */
function withoutMovedCopies(
  rows: readonly LineRow[],
  instructions: readonly Instruction[],
): readonly LineRow[] {
  const computingRows = new Set(
    instructions
      .filter(({ isCopy, isPadding, flow }) => !isCopy && !isPadding && flow !== 'jump')
      .map(({ address }) => rowsInRange(rows, { start: address, end: address + 1 })[0]),
  );
  const keyOf = (row: LineRow | undefined): string => `${row?.line} ${row?.file}`;
  const computingLines = new Set([...computingRows].map(keyOf));
  return rows.map((row, index) =>
    index === 0 || computingRows.has(row) || !computingLines.has(keyOf(row)) ? row : { ...row, line: 0 },
  );
}

function blockAddresses(binary: Binary, { start, end }: Range): number[] {
  const { addresses, flags } = binary.sites;
  const found: number[] = [];
  for (let site = binary.firstSiteFrom(start); (addresses[site] ?? end) < end; site++)
    if ((flags[site]! & SITE_FLAGS.block) !== 0) found.push(addresses[site]!);
  return found;
}

/** Sites do not tell where a block ends, and code that belongs to no block, such as an exception handler, may follow. */
function blockRanges(instructions: readonly Instruction[], func: FunctionRange): Range[] {
  return findBasicBlocks(instructions, entryInstructionOf(func, instructions)).map(({ first, end }) => ({
    start: instructions[first]!.address,
    end: instructions[end]?.address ?? func.end,
  }));
}

/** Returns the rows that apply to a range, including one that starts before it. */
function rowsInRange(rows: readonly LineRow[], { start, end }: Range): readonly LineRow[] {
  const firstFrom = (address: number): number => {
    let low = 0;
    let high = rows.length;
    while (low < high) {
      const middle = (low + high) >>> 1;
      if (rows[middle]!.address < address) low = middle + 1;
      else high = middle;
    }
    return low;
  };
  const first = firstFrom(start);
  return rows.slice(rows[first]?.address === start ? first : Math.max(0, first - 1), firstFrom(end));
}

function createStandardSourcePredicate(goTable: GoTable | undefined): (path: string) => boolean {
  const main = goTable?.functions.find(({ name }) => name === 'runtime.main');
  const root =
    main &&
    goTable!
      .positionsAt(main, main.start)
      .at(-1)
      ?.file.replace(/runtime\/\w+\.go$/, '');
  // After `go build -trimpath`, the paths of the standard library start with its packages.
  const isGoStandard = (path: string): boolean =>
    root === '' ? isStandardPackage(path) : path.startsWith(root!);
  return (path) =>
    root === undefined ? LIBRARY_SOURCE.test(path) : path === '<autogenerated>' || isGoStandard(path);
}
