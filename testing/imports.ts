/** The graph of imports between the repository's TypeScript files. */
import { readdirSync, readFileSync } from 'node:fs';
import { join, posix } from 'node:path';
import { ROOT, relativePath } from '../build/paths.js';

/** The text of each file, by its path in the repository. */
export type Sources = ReadonlyMap<string, string>;

export const isTest = (path: string): boolean => /\.test\.tsx?$/.test(path);

const SOURCE_FOLDERS =
  'history platform tracer harness systems checkers nemesis workloads bench testing'.split(' ');

function typeScriptFiles(folder: string): string[] {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (!entry.isDirectory()) return /(?<!\.d)\.c?tsx?$/.test(path) ? [path] : [];
    return entry.name === 'dist' || entry.name === 'node_modules' ? [] : typeScriptFiles(path);
  });
}

export function readSources(filter: (path: string) => boolean = () => true): Sources {
  const paths = SOURCE_FOLDERS.flatMap(typeScriptFiles).filter(filter);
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

/** Code that locates a built file. */
const USES_BUILD_PATTERN = /\b(builtModule|compiledFile|codeFolder|codeDigest)\(|\bdist[/']/;

/** Returns the tests that can reach a built file. */
export function testsOfBuild(sources: Sources): ReadonlySet<string> {
  const users = [...sources]
    .filter(([path, text]) => path.startsWith('testing/installed/') || USES_BUILD_PATTERN.test(text))
    .map(([path]) => path);
  return new Set(importDistances(users, sources).keys().filter(isTest));
}

/** Tells watch mode which tests an edit affects. Vitest does not see what threads and child processes load. */
export function testsAffectedBy(changed: string): string[] {
  return [...importDistances([relativePath(ROOT, changed)], readSources()).keys()].filter(isTest);
}
