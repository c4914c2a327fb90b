/**
 * Locates the built JavaScript of a module. Child processes and worker threads always start from the build, even if
 * their parent runs from TypeScript source in a test.
 *
 * Frequently started programs are also bundled into a few files each (`bundle.js`), because Node.js takes three times
 * as long to load their modules individually.
 */
// Use `require`: an `import` of a built-in module evaluates all its lazy exports, which costs every command several
// milliseconds.
const { existsSync, readFileSync, statSync, writeFileSync } = process.getBuiltinModule('node:fs');
const { fileURLToPath } = process.getBuiltinModule('node:url');

const root = new URL(import.meta.url.endsWith('.js') ? '../../' : '../', import.meta.url);
const dist = new URL('dist/', root);

/** `name` is a module's path relative to the folder of `beside`, which is the caller's `import.meta.url`. */
export function builtModule(beside: string, name: string, extension = '.js'): URL {
  const bundle = new URL(`bundled/${name.split('/').at(-1)}${extension}`, dist);
  if (isCurrent(bundle)) return bundle;
  if (beside.endsWith('.js')) return new URL(`./${name}${extension}`, beside);
  const place = beside.slice(root.href.length);
  return new URL(`./${name}${extension}`, new URL(place, dist));
}

/** The body of a script in `dist/bundled/` is one function of this type. */
type ScriptBody = (
  exports: object,
  require: (builtin: string) => unknown,
  scriptUrl: string,
  importModule: (url: string) => Promise<unknown>,
) => void;

export interface Precompiled<Exports> {
  readonly exports: Exports;
  /** Stores the bytecode of all functions that have run so far, for later processes. */
  storeCache(): void;
}

/**
 * Runs a script that `bundle.js` has made. With its V8 code cache, the script loads in a fraction of the time of a
 * module. Returns undefined if the script is missing or out of date.
 */
export function precompiled<Exports>(name: string): Precompiled<Exports> | undefined {
  const url = new URL(`bundled/${name}.script.js`, dist);
  if (!isCurrent(url)) return undefined;
  const filename = fileURLToPath(url);
  const cache = `${filename}.${process.arch}-${process.versions.v8}.cache`;
  const cachedData = existsSync(cache) ? readFileSync(cache) : undefined;
  const { Script } = process.getBuiltinModule('node:vm');
  const script = new Script(readFileSync(filename, 'latin1'), { filename, cachedData });
  const exports = {};
  (script.runInThisContext() as ScriptBody)(exports, lazyBuiltin, url.href, (module) => import(module));
  return { exports: exports as Exports, storeCache: () => writeFileSync(cache, script.createCachedData()) };
}

/** Built-in modules that are slow to load, and that libraries require although few commands use them. */
const RARE = /^(?:node:)?(?:child_process|zlib|readline|crypto|net)$/;

function lazyBuiltin(name: string): unknown {
  const load = (): Record<PropertyKey, unknown> =>
    process.getBuiltinModule(name) as Record<PropertyKey, unknown>;
  return RARE.test(name) ? new Proxy({}, { get: (_, member) => load()[member] }) : load();
}

/** Returns whether the bundle exists and is no older than any `.tsbuildinfo`. Published packages lack those files. */
function isCurrent(bundle: URL): boolean {
  const made = changed(bundle);
  if (made === undefined) return false;
  const notes = ['.tsbuildinfo', '../checkers/porcupine/dist/.tsbuildinfo'];
  return notes.every((note) => made >= (changed(new URL(note, dist)) ?? 0));
}

function changed(file: URL): number | undefined {
  return statSync(fileURLToPath(file), { throwIfNoEntry: false })?.mtimeMs;
}
