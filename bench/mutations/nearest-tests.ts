/** Finds the quick tests that can reach a source file, by following imports backwards. */
import { posix } from 'node:path';

const IMPORT = /^(?:import|export) (?!type )[^;']*?from '(\.[^']*)'|\bimport\('(\.[^']*)'\)/gm;

/** `sources` has the text of each file. The result lists a file's tests, those with the fewest imports and folders between first. */
export function nearestTests(sources: ReadonlyMap<string, string>): (file: string) => readonly string[] {
  const importers = new Map<string, string[]>();
  for (const [file, text] of sources)
    for (const [, name, lazyName] of text.matchAll(IMPORT)) {
      const imported = posix.join(posix.dirname(file), name ?? lazyName!);
      importers.getOrInsert(imported, []).push(file);
    }
  return (file) => {
    const steps = new Map([[file, 0]]);
    for (const [reached, count] of steps)
      for (const importer of importers.get(reached) ?? [])
        if (!steps.has(importer)) steps.set(importer, count + 1);
    const distance = (test: string): number =>
      steps.get(test)! +
      posix
        .relative(posix.dirname(file), posix.dirname(test))
        .split('/')
        .filter((part) => part === '..').length;
    return [...steps.keys()]
      .filter((path) => path.endsWith('.test.ts') && !sources.get(path)!.includes('@module-tag deep'))
      .sort((a, b) => distance(a) - distance(b));
  };
}
