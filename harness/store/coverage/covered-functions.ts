/** Combines the code map of a binary with the blocks that have run. */
import { unpackCodeMap, type MappedFunction } from '../../../tracer/index.ts';
import { nearnessToFaultCode } from './nearness.ts';
import type { ReachedBinary } from './reached-code.ts';

/** All copies of one function, such as the instances of a template. */
export interface CoveredFunction extends Pick<MappedFunction, 'name' | 'package' | 'isOwn'> {
  readonly position: { readonly file: string; readonly line: number } | undefined;
  blocks: number;
  reachedBlocks: number;
  /** Also true if only a copy that was inlined into another function has run. */
  isEntered: boolean;
  /** How close it is to the code that ran only under faults, or 0. */
  nearness: number;
}

/** By file and line: whether the line has run. */
export type CoveredLines = Map<string, Map<number, boolean>>;

export interface CoveredBinary {
  readonly path: string;
  readonly functions: readonly CoveredFunction[];
  readonly lines: CoveredLines;
}

/** An inlined copy is recognized by one of the function's first lines, of which the optimizer may have removed some. */
const INLINE_MATCH_LINE_COUNT = 3;

/** Returns undefined if the binary has no map. */
export function coveredBinary(binary: ReachedBinary): CoveredBinary | undefined {
  const { path, map, blocks } = binary;
  if (map === undefined) return undefined;
  const { functions, files, hasInlinedCode = true } = unpackCodeMap(map);
  const lines = files.map(() => new Map<number, boolean>());
  for (const func of functions) {
    func.lines?.forEach((pairs, block) => {
      const isReached = blocks.has(func.blocks[block]!);
      for (let at = 0; at < pairs.length; at += 2) {
        const inFile = lines[pairs[at]!]!;
        inFile.set(pairs[at + 1]!, isReached || inFile.get(pairs[at + 1]!) === true);
      }
    });
  }
  const merged = new Map<string, CoveredFunction>();
  const nearness = nearnessToFaultCode(functions, binary);
  for (const [index, func] of functions.entries()) {
    const [file, line] = func.lines?.[0] ?? [];
    const name = func.name?.replace(/\[.*\]/, '');
    const position = file === undefined ? undefined : { file: files[file]!, line: line! };
    const key = name === undefined ? String(func.blocks[0]) : `${func.package} ${name}`;
    const empty = { blocks: 0, reachedBlocks: 0, isEntered: false, nearness: 0 };
    const covered = merged.getOrInsertComputed(key, () => ({
      name,
      package: func.package,
      isOwn: func.isOwn,
      position,
      ...empty,
    }));
    const reached = func.blocks.filter((address) => blocks.has(address)).length;
    covered.blocks += func.blocks.length;
    covered.reachedBlocks += reached;
    covered.nearness = Math.max(covered.nearness, nearness[index]!);
    covered.isEntered ||=
      reached > 0 ||
      (hasInlinedCode && firstLinesOf(func).some((first) => lines[file!]!.get(first) === true));
  }
  return {
    path,
    functions: [...merged.values()],
    lines: new Map(files.map((file, index) => [file, lines[index]!])),
  };
}

function firstLinesOf({ lines = [] }: MappedFunction): number[] {
  const [file, first = 0] = lines[0] ?? [];
  const ownLines = new Set<number>();
  for (const pairs of lines)
    for (let at = 0; at < pairs.length; at += 2)
      if (pairs[at] === file && pairs[at + 1]! >= first) ownLines.add(pairs[at + 1]!);
  return [...ownLines].sort((one, other) => one - other).slice(0, INLINE_MATCH_LINE_COUNT);
}
