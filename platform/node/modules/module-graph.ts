/**
 * A user's module and all that it imports, which can be evaluated many times. Each *copy* has fresh variables in the
 * user's own files, as a new process would. Libraries, which are the files in `node_modules`, are loaded once, by Node.js.
 */
import { realpathSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, isAbsolute, sep } from 'node:path';
import { pathToFileURL } from 'node:url';
import { packagePath } from '../built.ts';
import { compileModule, type CompiledModule, type ModuleScope } from './compile.ts';

export type Exports = { readonly [name: string]: unknown };

type Copies = Map<string, { exports: unknown }>;

const SOURCE_FILE = /\.([cm]?[jt]sx?|json)$/;
/** A project can link to a checkout of Faultline, whose files are then not in `node_modules`. */
const FAULTLINE_FOLDERS = ['dist/', 'checkers/porcupine/dist/'].map(packagePath);

export class ModuleGraph {
  readonly #root: string;
  readonly #modules = new Map<string, CompiledModule>();
  readonly #libraries = new Map<string, Exports>();

  private constructor(root: string) {
    this.#root = root;
  }

  /**
   * Compiles the user's files and imports the libraries. With `includesLazyImports`, a later `import('name')` also needs no
   * input or output.
   */
  static async load(file: string, includesLazyImports: boolean): Promise<ModuleGraph> {
    const graph = new ModuleGraph(realpathSync(file));
    await graph.#load(graph.#root, includesLazyImports);
    return graph;
  }

  /** If true, only `createImporter` works. */
  get hasTopLevelAwait(): boolean {
    return [...this.#modules.values()].some(({ evaluate }) => evaluate === undefined);
  }

  copy(): Exports {
    return asNamespace(this.#evaluate(this.#root, new Map()));
  }

  /** Returns a function that imports files into one new copy. */
  createImporter(): (file: string) => Promise<Exports> {
    const copies: Copies = new Map();
    return async (file) => this.#importInto(realpathSync(file), copies);
  }

  #isOwn(target: string): boolean {
    if (target === this.#root) return true;
    if (!isAbsolute(target) || !SOURCE_FILE.test(target)) return false;
    const isFaultline = FAULTLINE_FOLDERS.some((folder) => target.startsWith(folder));
    return !isFaultline && packageFolderOf(target) === packageFolderOf(this.#root);
  }

  async #load(target: string, includesLazyImports: boolean): Promise<void> {
    if (this.#modules.has(target) || this.#libraries.has(target)) return;
    if (!this.#isOwn(target)) return void this.#libraries.set(target, await importLibrary(target));

    const { staticImports, lazyImports, resolve } = this.#compile(target);
    for (const specifier of staticImports) await this.#load(resolve(specifier), includesLazyImports);
    for (const specifier of includesLazyImports ? lazyImports : []) {
      try {
        await this.#load(resolve(specifier), true);
      } catch {
        // The import may be optional. If it runs, it fails again.
      }
    }
  }

  #compile(file: string): CompiledModule {
    if (!this.#modules.has(file)) this.#modules.set(file, compileModule(file));
    return this.#modules.get(file)!;
  }

  /** A module of a cycle gets the exports that the other has so far. */
  #evaluate(file: string, copies: Copies): unknown {
    if (!copies.has(file)) {
      const compiled = this.#compile(file);
      if (compiled.evaluate === undefined)
        throw new Error(`${file} has a top-level await, so it cannot be required`);
      compiled.evaluate(this.#scopeOf(compiled, copies));
    }
    return copies.get(file)!.exports;
  }

  async #importInto(target: string, copies: Copies): Promise<Exports> {
    // Every copy must take the same number of turns, so a module that is loaded is not awaited.
    if (!this.#modules.has(target) && !this.#libraries.has(target)) await this.#load(target, false);
    if (!this.#isOwn(target)) return this.#libraries.get(target)!;

    const compiled = this.#compile(target);
    if (!copies.has(target) && this.hasTopLevelAwait)
      await compiled.evaluateAsync(this.#scopeOf(compiled, copies));
    return asNamespace(this.#evaluate(target, copies));
  }

  #scopeOf({ file, resolve }: CompiledModule, copies: Copies): ModuleScope {
    const module = { exports: {} };
    copies.set(file, module);

    const url = pathToFileURL(file).href;
    const resolveUrl = (specifier: string): string => urlOf(resolve(specifier));
    const require = (specifier: string): unknown => {
      const target = tryTo(() => resolve(specifier));
      const isOwn = target !== undefined && this.#isOwn(target);
      return isOwn ? this.#evaluate(target, copies) : createRequire(file)(specifier);
    };
    return {
      module,
      exports: module.exports,
      require: Object.assign(require, { resolve: (name: string) => createRequire(file).resolve(name) }),
      __filename: file,
      __dirname: dirname(file),
      __importMeta: { url, filename: file, dirname: dirname(file), main: false, resolve: resolveUrl },
      __importNow: (specifier) => {
        const target = resolve(specifier);
        return this.#libraries.get(target) ?? asNamespace(this.#importNow(target, copies));
      },
      jitiImport: async (specifier) => this.#importInto(resolve(specifier), copies),
      jitiESMResolve: resolveUrl,
    };
  }

  /** A file that was only required has had no chance to import its libraries. */
  #importNow(target: string, copies: Copies): unknown {
    return this.#isOwn(target) ? this.#evaluate(target, copies) : createRequire(this.#root)(target);
  }
}

const urlOf = (target: string): string => (isAbsolute(target) ? pathToFileURL(target).href : target);

/** Returns the folder of the installed package that has the file, or the empty string. */
function packageFolderOf(file: string): string {
  const parts = file.split(sep);
  const at = parts.lastIndexOf('node_modules');
  return at < 0 ? '' : parts.slice(0, at + (parts[at + 1]?.startsWith('@') ? 3 : 2)).join(sep);
}

async function importLibrary(target: string): Promise<Exports> {
  if (/\.(json|node)$/.test(target)) return asNamespace(createRequire(import.meta.url)(target));
  const namespace = (await import(urlOf(target))) as Exports;

  return new Proxy(namespace, {
    get(_, name: string) {
      if (name === '__esModule') return true;
      if (name in namespace || name === 'then') return namespace[name];
      // Node.js does not detect every export of a CommonJS module, but TypeScript lets a file import them all by name.
      return (namespace['default'] as Exports | undefined)?.[name];
    },
  });
}

/** Gives the exports of a CommonJS or JSON file the form in which they are imported. Translated code tests `__esModule` for that form. */
function asNamespace(exports: unknown): Exports {
  if ((exports as Exports | null | undefined)?.['__esModule'] === true) return exports as Exports;
  return Object.defineProperty({ ...(exports as object), default: exports }, '__esModule', { value: true });
}

function tryTo<T>(action: () => T): T | undefined {
  try {
    return action();
  } catch {
    return undefined;
  }
}
