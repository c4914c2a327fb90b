/**
 * Runs a script of the bundle from a V8 code cache, which takes a fraction of the time of loading modules. The cache
 * fits one version of V8 and one installation path, so it is created on first use, in the user's cache folder.
 */
import { bundledFile } from './built.ts';

const fs = process.getBuiltinModule('node:fs');
const { dirname, join } = process.getBuiltinModule('node:path');

/** The body of a script in `dist/bundled/` is one function of this type; see `build/check-script.js`. */
type ScriptBody = (
  exports: object,
  require: (builtin: string) => unknown,
  scriptUrl: string,
  importModule: (path: string) => Promise<unknown>,
) => void;

interface ScriptImports {
  readonly modules: { readonly [path: string]: () => Promise<unknown> };
}

export interface PrecompiledScript<Exports> {
  readonly exports: Exports;
  /** Stores the bytecode of all functions that have run so far, unless the script was loaded from a cache. */
  storeCache(): void;
}

/** The number of caches that are kept, for as many installations and versions of Node.js. */
const MAX_CACHES = 16;

/** Returns undefined if the script is missing or out of date. */
export function loadPrecompiled<Exports>(name: string): PrecompiledScript<Exports> | undefined {
  const url = bundledFile(`${name}.script.js`);
  if (url === undefined) return undefined;
  const filename = process.getBuiltinModule('node:url').fileURLToPath(url);
  const source = fs.readFileSync(filename, 'latin1');
  // V8 compares only the length of the source. The script's first line holds a digest of the rest.
  const header = Buffer.from(`${source.slice(0, source.indexOf('\n'))} ${filename}\n`);
  const cache = cacheFile(filename);
  const cachedData = cache === undefined ? undefined : readCache(cache, header);
  const script = new (process.getBuiltinModule('node:vm').Script)(source, { filename, cachedData });
  const importModule = async (path: string): Promise<unknown> =>
    ((await import(new URL(`${name}.imports.js`, url).href)) as ScriptImports).modules[path]!();
  const exports = {};
  (script.runInThisContext() as ScriptBody)(exports, lazyBuiltin, url.href, importModule);
  return {
    exports: exports as Exports,
    storeCache() {
      if (cache !== undefined && script.cachedDataRejected !== false)
        writeCache(cache, Buffer.concat([header, script.createCachedData()]));
    },
  };
}

function cacheFile(script: string): string | undefined {
  const { XDG_CACHE_HOME, LOCALAPPDATA, HOME } = process.env;
  const base = XDG_CACHE_HOME || LOCALAPPDATA || (HOME && join(HOME, '.cache'));
  if (!base) return undefined;
  // `node:crypto` is slow to load. The header tells paths with the same hash apart.
  const hash = [...script].reduce((sum, char) => (Math.imul(sum, 31) + char.charCodeAt(0)) >>> 0, 0);
  return join(base, 'faultline', 'code', `${hash.toString(16)}-${process.arch}-${process.versions.v8}`);
}

function readCache(file: string, header: Buffer): Buffer | undefined {
  try {
    // Bytecode runs unchecked, so another user's is not loaded.
    const { uid } = fs.statSync(file);
    if (uid !== (process.getuid?.() ?? uid)) return undefined;
    const bytes = fs.readFileSync(file);
    return header.equals(bytes.subarray(0, header.length)) ? bytes.subarray(header.length) : undefined;
  } catch {
    return undefined;
  }
}

function writeCache(file: string, bytes: Buffer): void {
  const folder = dirname(file);
  const partial = `${file}.${process.pid}`;
  try {
    fs.mkdirSync(folder, { recursive: true, mode: 0o700 });
    fs.writeFileSync(partial, bytes, { flush: true });
    fs.renameSync(partial, file);
    const newestFirst = fs
      .readdirSync(folder)
      .map((name) => ({ path: join(folder, name), time: fs.statSync(join(folder, name)).mtimeMs }))
      .sort((a, b) => b.time - a.time);
    for (const { path } of newestFirst.slice(MAX_CACHES)) fs.rmSync(path, { force: true });
  } catch {
    // The cache only saves time, and a home folder may be read-only or full.
  }
}

/** Built-in modules that are slow to load, and that libraries require although few commands use them. */
const LAZY_BUILTINS = /^(?:node:)?(?:child_process|zlib|readline|crypto|net)$/;

function lazyBuiltin(name: string): unknown {
  const load = (): Record<PropertyKey, unknown> =>
    process.getBuiltinModule(name) as Record<PropertyKey, unknown>;
  return LAZY_BUILTINS.test(name) ? new Proxy({}, { get: (_, member) => load()[member] }) : load();
}
