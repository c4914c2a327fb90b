/**
 * The last step of the build: bundles the exports, child processes and worker threads together into `dist/bundled/`,
 * which is the code of the package. Does nothing if the compiler has changed no file since the last run.
 */
import { createHash } from 'node:crypto';
import { readdirSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { bundlePage } from './page.js';
import { BUNDLED, ROOT } from './paths.js';
import { fasterInk } from './faster-ink.js';

const MANIFEST = join(BUNDLED, 'precompiled.json');
const INPUTS = [
  'dist/.tsbuildinfo',
  'checkers/porcupine/dist/.tsbuildinfo',
  'package.json',
  'package-lock.json',
  ...readdirSync(import.meta.dirname).map((file) => `build/${file}`),
];
const modified = (file) => statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0;

const commonJsEntry = (
  name,
) => `// The require() of Jest cannot load ES modules, so this uses that of Node.js.
const { createRequire } = require('node:vm').runInThisContext('process').getBuiltinModule('node:module');
module.exports = createRequire(__filename)('./${name}.js');
// Jest also gives each test file its own process.env.
const { explore } = module.exports;
if (explore) explore[Symbol.for('faultline.process')] = process;
`;

async function bundle() {
  const { build } = await import('rolldown');
  const { CHECK_MODULES, precompiledManifest } = await import('./precompiled.js');
  const { mergedChunks } = await import('./chunks.js');
  const { COMMONJS_EXPORTS, entryPoints } = await import('./entries.js');
  const { notices } = await import('./notices.js');
  const { minifyLibraries } = await import('./minify.js');
  const {
    INPUT_OPTIONS,
    OUTPUT_OPTIONS,
    directTracerImports,
    importMeta,
    lazyChildProcess,
    productionReact,
  } = await import('./plugins.js');

  const { plugin, codeSplitting } = mergedChunks(CHECK_MODULES);
  const { output } = await build({
    ...INPUT_OPTIONS,
    input: entryPoints(),
    preserveEntrySignatures: 'allow-extension',
    plugins: [
      directTracerImports(),
      lazyChildProcess,
      fasterInk,
      productionReact,
      importMeta,
      plugin,
      notices,
      minifyLibraries,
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
  const digest = createHash('sha256');
  for (const { type, code, fileName } of output)
    if (type === 'chunk' && !fileName.includes('/')) digest.update(code);
  writeFileSync(join(BUNDLED, 'digest.txt'), digest.digest('hex').slice(0, 8));
  for (const name of COMMONJS_EXPORTS) writeFileSync(join(BUNDLED, `${name}.cjs`), commonJsEntry(name));
  // Written last, because its time stands for the whole build.
  writeFileSync(MANIFEST, JSON.stringify(precompiledManifest(output)));
}

await bundlePage();
if (INPUTS.some((file) => modified(join(ROOT, file)) > modified(MANIFEST))) await bundle();
