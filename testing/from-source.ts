/** Prepares a test process, in which Node.js itself loads the TypeScript sources. */
import { enableCompileCache, registerHooks } from 'node:module';
import { join } from 'node:path';

// Otherwise, every process would strip the types of every file again.
enableCompileCache(join(import.meta.dirname, '../node_modules/.cache/tests'));

// The package's own export is its build.
const PORCUPINE = new URL('../checkers/porcupine/src/index.ts', import.meta.url).href;
registerHooks({
  resolve: (name, context, next) => next(name === 'porcupine-ts' ? PORCUPINE : name, context),
});
