/**
 * Brings `dist/` up to date without the compiler: strips the types from each source file that is newer than its output.
 * This takes milliseconds for an edit, where `tsc -b` takes seconds to check the types.
 */
import { existsSync, mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { BUNDLED, DIST, ROOT } from './paths.js';

export const SOURCE_FOLDERS = [
  'history',
  'platform',
  'tracer',
  'harness',
  'systems',
  'checkers',
  'nemesis',
  'workloads',
  'bench',
];

/** Returns the compiled file of a source file. Both paths are relative to the repository. */
export function outputOf(source) {
  const file = source.startsWith('checkers/porcupine/')
    ? source.replace('/src/', '/dist/')
    : `dist/${source}`;
  return file.replace(/tsx?$/, 'js');
}

/** Lists the files in a folder and below it whose path matches `pattern`. */
function filesIn(folder, pattern) {
  if (!existsSync(join(ROOT, folder))) return [];
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (!entry.isDirectory()) return pattern.test(path) ? [path] : [];
    return entry.name === 'dist' || entry.name === 'node_modules' ? [] : filesIn(path, pattern);
  });
}

export const typeScriptFiles = (folder) => filesIn(folder, /(?<!\.d)\.c?tsx?$/);

/** Lists the compiled files whose source was deleted or renamed. Only compiled files have a source map. */
function outputsWithoutSource(sources) {
  const expected = new Set(sources.map(outputOf));
  return [...SOURCE_FOLDERS, 'checkers/porcupine/src']
    .flatMap((folder) => filesIn(outputOf(`${folder}/`).slice(0, -1), /js\.map$/))
    .map((map) => map.replace(/\.map$/, ''))
    .filter((output) => !expected.has(output));
}

/** Uses the source's `ctime`, which unlike its `mtime` also advances when an older copy is moved over it. */
function isNewerThanOutput(source) {
  const output = statSync(join(ROOT, outputOf(source)), { throwIfNoEntry: false });
  return output === undefined || statSync(join(ROOT, source)).ctimeMs > output.mtimeMs;
}

function removeOutput(output) {
  for (const file of [output, `${output}.map`]) rmSync(join(ROOT, file), { force: true });
}

async function transpile(file) {
  const { transformSync } = await import('rolldown/utils');
  const output = join(ROOT, outputOf(file));
  const { code, map, errors } = transformSync(join(ROOT, file), readFileSync(join(ROOT, file), 'utf8'), {
    sourcemap: true,
    tsconfig: join(ROOT, 'tsconfig.base.json'),
    typescript: { onlyRemoveTypeImports: true, rewriteImportExtensions: 'rewrite' },
    jsx: { runtime: 'automatic' },
  });
  if (errors.length > 0) throw new Error(errors[0].message);
  if (code.includes('@oxc-project/runtime'))
    throw new Error(
      `${file} needs the transpiler's runtime; a tagged template must not contain a script's end tag`,
    );

  mkdirSync(dirname(output), { recursive: true });
  writeFileSync(`${output}.map`, JSON.stringify(map));
  writeFileSync(output, `${code}//# sourceMappingURL=${basename(output)}.map\n`);
}

/** If a file has changed, this also removes the bundle, so that commands run from the compiled modules. */
export async function transpileChanged() {
  const sources = SOURCE_FOLDERS.flatMap(typeScriptFiles);
  const changed = sources.filter((file) => !/\.test\.tsx?$/.test(file) && isNewerThanOutput(file));
  const leftovers = outputsWithoutSource(sources);
  if (changed.length === 0 && leftovers.length === 0) return;

  rmSync(BUNDLED, { recursive: true, force: true });
  if ([...changed, ...leftovers].some((file) => file.includes('harness/views/page/')))
    rmSync(join(DIST, 'harness/views/html/page.min.js'), { force: true });
  leftovers.forEach(removeOutput);

  // Watch mode goes on after a syntax error, so no file may keep its old output.
  const errors = [];
  for (const file of changed)
    await transpile(file).catch((error) => {
      removeOutput(outputOf(file));
      errors.push(error);
    });
  if (errors.length > 0) throw errors[0];
}
