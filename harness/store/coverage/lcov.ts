/** Writes coverage in the tracefile format of LCOV. A count is 1 or 0, because a breakpoint is hit only once. */
import type { CoveredBinary, CoveredFunction, CoveredLines } from './covered-functions.ts';

/** Returns undefined if no binary has line information. */
export function formatLcov(binaries: readonly CoveredBinary[]): string | undefined {
  const lines: CoveredLines = new Map();
  const functions = new Map<string, Map<string, CoveredFunction>>();
  for (const binary of binaries) {
    for (const [file, fileLines] of binary.lines) {
      const merged = lines.get(file);
      if (merged === undefined) lines.set(file, new Map(fileLines));
      else
        for (const [line, isReached] of fileLines) merged.set(line, isReached || merged.get(line) === true);
    }
    for (const func of binary.functions) {
      if (func.position === undefined || func.name === undefined) continue;
      const inFile = functions.getOrInsertComputed(
        func.position.file,
        () => new Map<string, CoveredFunction>(),
      );
      // LCOV 1 ends a name at a comma.
      const name = func.name.replaceAll(/[,\n]/g, ';');
      if (inFile.get(name)?.isEntered !== true) inFile.set(name, func);
    }
  }
  const files = [...lines.keys()].filter((file) => !file.includes('\n')).sort();
  const records = files.map((file) =>
    formatFileRecord(file, [...(functions.get(file) ?? [])], [...lines.get(file)!]),
  );
  return records.length === 0 ? undefined : records.join('');
}

function formatFileRecord(
  file: string,
  functions: readonly (readonly [name: string, func: CoveredFunction])[],
  lines: readonly (readonly [line: number, isReached: boolean])[],
): string {
  return [
    'TN:',
    `SF:${file}`,
    ...functions.map(([name, { position }]) => `FN:${position!.line},${name}`),
    ...functions.map(([name, { isEntered }]) => `FNDA:${Number(isEntered)},${name}`),
    `FNF:${functions.length}`,
    `FNH:${functions.filter(([, { isEntered }]) => isEntered).length}`,
    ...lines.toSorted(([one], [other]) => one - other).map(([line, ran]) => `DA:${line},${Number(ran)}`),
    `LF:${lines.length}`,
    `LH:${lines.filter(([, ran]) => ran).length}`,
    'end_of_record\n',
  ].join('\n');
}
