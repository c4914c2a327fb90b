/**
 * Brings `dist/` up to date without the compiler: strips the types from each source file that is newer than its output.
 * This takes milliseconds for an edit, where `tsc -b` takes seconds to check the types.
 */
import { mkdirSync, readFileSync, readdirSync, rmSync, statSync, writeFileSync } from 'node:fs';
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

const modified = (file) => statSync(join(ROOT, file), { throwIfNoEntry: false })?.mtimeMs ?? 0;

/** Returns the compiled file of a source file. Both paths are relative to the repository. */
export function outputOf(source) {
  const file = source.startsWith('checkers/porcupine/')
    ? source.replace('/src/', '/dist/')
    : `dist/${source}`;
  return file.replace(/tsx?$/, 'js');
}

/** Lists the TypeScript files in a folder and below it. */
export function typeScriptFiles(folder) {
  return readdirSync(join(ROOT, folder), { withFileTypes: true }).flatMap((entry) => {
    const path = `${folder}/${entry.name}`;
    if (!entry.isDirectory()) return /(?<!\.d)\.c?tsx?$/.test(path) ? [path] : [];
    return entry.name === 'dist' || entry.name === 'node_modules' ? [] : typeScriptFiles(path);
  });
}

/** If a file has changed, this also removes the bundle, so that commands run from the compiled modules. */
export async function transpileChanged() {
  const changed = SOURCE_FOLDERS.flatMap(typeScriptFiles).filter(
    (file) => !/\.test\.tsx?$/.test(file) && modified(file) > modified(outputOf(file)),
  );
  if (changed.length === 0) return;

  rmSync(BUNDLED, { recursive: true, force: true });
  if (changed.some((file) => file.startsWith('harness/views/page/')))
    rmSync(join(DIST, 'harness/views/html/page.min.js'), { force: true });

  const { transformSync } = await import('rolldown/utils');
  for (const file of changed) {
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
}
