/**
 * The last step of the build: bundles the exports, child processes and worker threads together into `dist/bundled/`,
 * which is the code of the package. Does nothing if the compiler has changed no file since the last run.
 */
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundlePage } from './page.js';
import { BUNDLED, ROOT } from './paths.js';

const SCRIPT = join(BUNDLED, 'check.script.js');
const INPUTS = [
  'dist/.tsbuildinfo',
  'checkers/porcupine/dist/.tsbuildinfo',
  'package-lock.json',
  ...readdirSync(import.meta.dirname).map((file) => `build/${file}`),
];
const modified = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

async function bundle() {
  const { build } = await import('rolldown');
  const { bundleCheckScript } = await import('./check-script.js');
  const { mergedChunks } = await import('./chunks.js');
  const { entryPoints } = await import('./entries.js');
  const { isLibrary, minifyModules } = await import('./minify.js');
  const { INPUT_OPTIONS, OUTPUT_OPTIONS, importMeta, licenses, productionReact } =
    await import('./plugins.js');

  const { script, imports } = await bundleCheckScript();
  const scriptImports = {
    name: 'script-imports',
    resolveId: { filter: { id: /^check\.imports$/ }, handler: (id) => id },
    load: { filter: { id: /^check\.imports$/ }, handler: () => imports },
  };
  const { plugin, codeSplitting } = mergedChunks();
  await build({
    ...INPUT_OPTIONS,
    input: { ...entryPoints(), 'check.imports': 'check.imports' },
    preserveEntrySignatures: 'allow-extension',
    plugins: [
      scriptImports,
      productionReact,
      importMeta('import.meta.url'),
      plugin,
      licenses,
      minifyModules(isLibrary),
    ],
    output: {
      ...OUTPUT_OPTIONS,
      dir: BUNDLED,
      cleanDir: true,
      chunkFileNames: '[name].js',
      minifyInternalExports: false,
      codeSplitting,
    },
  });
  // Written last, because its time stands for the whole build.
  writeFileSync(SCRIPT, script);
}

await bundlePage();
if (INPUTS.some((file) => modified(join(ROOT, file)) > modified(SCRIPT))) await bundle();
