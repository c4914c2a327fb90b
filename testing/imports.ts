/** The graph of imports between the repository's TypeScript files. */
import { readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { ROOT } from '../build/paths.js';
import { SOURCE_FOLDERS, typeScriptFiles } from '../build/transpile.js';

/** The text of each file, by its path in the repository. */
export type Sources = ReadonlyMap<string, string>;

export const isTest = (path: string): boolean => /\.test\.tsx?$/.test(path);

export function readSources(filter: (path: string) => boolean = () => true): Sources {
  const paths: string[] = [...SOURCE_FOLDERS, 'testing'].flatMap(typeScriptFiles).filter(filter);
  return new Map(paths.map((path) => [path, readFileSync(join(ROOT, path), 'utf8')]));
}

/** Lists the files that a file loads at run time, including those that it starts as a thread or a child process. */
function importsOf(path: string, text: string): string[] {
  const code = text.replaceAll(/^(?:import|export) type [^;]*;/gm, '');
  const resolve = (name: string): string => posix.join(posix.dirname(path), name);
  const imported = [...code.matchAll(/(?:from |import\(?\s*)'(\.[^']*)'/g)];
  const started = [...code.matchAll(/builtModule\(\s*import\.meta\.url,\s*'([^']+)'/g)];
  return [
    ...imported.map(([, name]) => resolve(name!)),
    ...started.map(([, name]) => resolve(`${name}.ts`)),
    ...(code.includes("'porcupine-ts'") ? ['checkers/porcupine/src/index.ts'] : []),
  ];
}

/** Returns each file that loads one of `files`, with the number of imports between them. `files` themselves have 0. */
export function importDistances(files: readonly string[], sources: Sources): ReadonlyMap<string, number> {
  const importers = new Map<string, string[]>();
  for (const [path, text] of sources)
    for (const imported of importsOf(path, text)) importers.getOrInsert(imported, []).push(path);

  const distances = new Map(files.map((file) => [file, 0]));
  for (const [path, distance] of distances)
    for (const importer of importers.get(path) ?? [])
      if (!distances.has(importer)) distances.set(importer, distance + 1);
  return distances;
}
