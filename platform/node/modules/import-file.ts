/** Imports a user's JavaScript or TypeScript file in the same way on every supported Node.js. */
import { registerHooks } from 'node:module';
import { pathToFileURL } from 'node:url';
import type { Exports } from './namespaces.ts';

/** Node.js reports these before it has evaluated any file. They come from JavaScript that imports TypeScript. */
const TYPESCRIPT_ERRORS = [
  'ERR_UNKNOWN_FILE_EXTENSION',
  'ERR_MODULE_NOT_FOUND',
  'ERR_UNSUPPORTED_TYPESCRIPT_SYNTAX',
];

const translatedFiles = new Map<string, Promise<Exports>>();

/** Node.js evaluates an ES module again if its URL has another query. */
let query = '';
let forgetCount = 0;

/** Makes `importFile` evaluate ES modules anew, with those that they import by relative paths. */
export function forgetImportedFiles(): void {
  translatedFiles.clear();
  query = `?faultline=${++forgetCount}`;
  if (forgetCount > 1) return;
  registerHooks({
    resolve(specifier, context, next) {
      const resolved = next(specifier, context);
      const isOwn = specifier.startsWith('.') && context.parentURL?.endsWith(query) === true;
      return isOwn ? { ...resolved, url: resolved.url + query } : resolved;
    },
  });
}

/** Like `import()`, this evaluates a file once in each thread. */
export async function importFile(file: string): Promise<Exports> {
  if (!/\.[cm]?tsx?$/.test(file) && !translatedFiles.has(file)) {
    try {
      return (await import(pathToFileURL(file).href + query)) as Exports;
    } catch (error) {
      if (!TYPESCRIPT_ERRORS.includes((error as NodeJS.ErrnoException | undefined)?.code ?? '')) throw error;
    }
  }

  return translatedFiles.getOrInsertComputed(file, () => importAgain(file));
}

/** Evaluates a file and the user's files that it imports, even if that has been done before. */
export async function importAgain(file: string): Promise<Exports> {
  const { ModuleGraph } = await import('./module-graph.ts');
  const { ModuleCopy } = await import('./module-copy.ts');
  return new ModuleCopy(new ModuleGraph(file, 'shared')).load();
}

/** Returns the export `name`, or else the default export. */
export function exportOf(module: Exports, name: string): unknown {
  // Node.js gives the exports of a CommonJS module as its default export.
  const fallback = module['default'] as Exports | undefined;
  const exported = module[name] ?? fallback?.[name] ?? fallback?.['default'] ?? fallback;
  if (Object(exported) === exported)
    modulesByExport.set(exported as object, exported === fallback ? [module] : [module, fallback]);
  return exported;
}

const modulesByExport = new WeakMap<object, readonly (Exports | undefined)[]>();

/** Returns whether the module from which `exportOf` took a value also exports `name`. */
export function isExportedBeside(exported: unknown, name: string): boolean {
  return modulesByExport.get(exported as object)?.some((module) => module?.[name] !== undefined) === true;
}
