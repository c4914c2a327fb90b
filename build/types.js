/** Bundles the declarations that the package's exports can reach into `dist/types/`. The build must be current. */
import { existsSync, mkdirSync, readFileSync, readdirSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { rollup } from 'rollup';
import { dts } from 'rollup-plugin-dts';
import { COMMONJS_EXPORTS, EXPORTS } from './entries.js';
import { DIST, ROOT } from './paths.js';

const dir = join(DIST, 'types');
const input = Object.fromEntries(
  Object.entries(EXPORTS).map(([name, module]) => [name, join(ROOT, `${module}.d.ts`)]),
);

/** The compiler keeps the extension `.ts` in the imports of declaration files. */
const declarationFiles = {
  name: 'declaration-files',
  resolveId(source, importer) {
    if (source === 'porcupine-ts') return join(ROOT, 'checkers/porcupine/dist/index.d.ts');
    // Types are inferred from schemas. Only that part of zod's declarations is bundled, so users need not install it.
    if (source === 'zod') return join(ROOT, 'node_modules/zod/index.d.ts');
    if (importer === undefined) return source;
    return source.startsWith('.') ? join(importer, '..', source.replace(/\.(tsx?|js)$/, '.d.ts')) : false;
  },
};

const bundle = await rollup({
  input,
  plugins: [declarationFiles, dts({ respectExternal: true })],
  treeshake: { moduleSideEffects: 'no-external' },
  onwarn(warning) {
    // The exports refer to types that are not exported themselves, on purpose.
    if (warning.code === 'UNUSED_EXTERNAL_IMPORT' || warning.message.includes('private shared type')) return;
    throw new Error(warning.message);
  },
});
// An ES module can import CommonJS declarations, but not the other way round, so both share those.
const { output: chunks } = await bundle.generate({
  format: 'es',
  entryFileNames: ({ name }) => `${name}.d.${COMMONJS_EXPORTS.includes(name) ? 'cts' : 'ts'}`,
  chunkFileNames: ({ name }) => `shared-${name.replace(/\.d$/, '')}.d.cts`,
});
const output = [
  ...chunks,
  ...COMMONJS_EXPORTS.map((name) => ({ fileName: `${name}.d.ts`, code: `export * from './${name}.cjs';\n` })),
];

// Only changed files are replaced, because a test may be packing the folder.
mkdirSync(dir, { recursive: true });
for (const { fileName, code } of output) {
  const file = join(dir, fileName);
  if (existsSync(file) && readFileSync(file, 'utf8') === code) continue;
  writeFileSync(join(DIST, fileName), code);
  renameSync(join(DIST, fileName), file);
}
for (const name of readdirSync(dir))
  if (!output.some(({ fileName }) => fileName === name)) rmSync(join(dir, name));
