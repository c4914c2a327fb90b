/** Lists the functions of a binary, from Go's table, the unwinding table and the symbols. */
import { findRangeIndex, type ElfFile, type FunctionRange } from './elf.ts';
import { frameRanges } from './frames.ts';
import type { GoFunction, GoTable } from './go-table.ts';

export const isGoFunction = (func: FunctionRange): func is GoFunction => 'record' in func;

/** Returns the functions by address. Leaves out those that overlap, because their true start is uncertain. */
export function listFunctions(file: ElfFile, goTable: GoTable | undefined): FunctionRange[] {
  const goFunctions = goTable?.functions ?? [];
  const symbols = file.symbols();
  const names = new Map(symbols.toReversed().map(({ start, name }) => [start, name]));
  // A symbol can cover several frames, as in code that is written in assembly. The frames are then the functions.
  const framed = withoutOverlaps(
    frameRanges(file).map(({ start, end }) => ({ start, end, name: names.get(start) })),
  );
  const unframed = symbols.filter(({ start }) => findRangeIndex(framed, start) < 0);
  const native = [...framed, ...unframed].filter(({ start }) => findRangeIndex(goFunctions, start) < 0);
  return withoutOverlaps([...goFunctions, ...native]).filter(({ start, end }) => {
    const segment = file.segmentAt(start);
    return segment?.isExecutable === true && !segment.isWritable && end <= segment.start + segment.size;
  });
}

function withoutOverlaps(functions: readonly FunctionRange[]): FunctionRange[] {
  const sorted = functions
    .filter(({ start, end }) => end > start)
    .sort((one, other) => one.start - other.start || one.end - other.end)
    .filter(({ start, end }, index, all) => start !== all[index - 1]?.start || end !== all[index - 1]?.end);
  let covered = 0;
  return sorted.filter(({ start, end }, index) => {
    const isAlone = start >= covered && end <= (sorted[index + 1]?.start ?? Infinity);
    covered = Math.max(covered, end);
    return isAlone;
  });
}
