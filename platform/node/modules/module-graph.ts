/**
 * A user's module and all that it imports, compiled once so that it can be evaluated many times (`module-copy.ts`). *Libraries* are the
 * files in `node_modules`. A *shared* module is not copied, but loaded once, by Node.js.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { isAbsolute } from 'node:path';
import { packagePath } from '../built.ts';
import { withRealFiles } from '../real-files.ts';
import { compileModule, type CompiledModule } from './compile.ts';
import { commonJsNamespace, importNatively, type Exports } from './namespaces.ts';
import { findPackage, packageFolderOf, packageNameOf, withDependencies } from './packages.ts';

export type ModuleKind = 'own' | 'library' | 'shared';

const SOURCE_FILE = /\.([cm]?[jt]sx?|json)$/;
/** A project can link to a checkout of Faultline, whose files are then not in `node_modules`. */
const FAULTLINE_FOLDERS = ['dist/', 'checkers/porcupine/dist/'].map(packagePath);

export const isFaultlineFile = (file: string): boolean =>
  FAULTLINE_FOLDERS.some((folder) => file.startsWith(folder)) || packageNameOf(file) === 'faultline';

const requireFile = createRequire(import.meta.url);

/** A built-in module bypasses `require`, whose patches belong to a copy. */
export const requireNatively = (target: string): unknown =>
  isBuiltin(target) ? process.getBuiltinModule(target) : requireFile(target);

export class ModuleGraph {
  readonly root: string;
  /** Whether tsx would load the modules. Set it before the first is compiled. */
  usesTsx = false;
  readonly #copiesLibraries: boolean;
  readonly #sharedFolders = new Set<string>();
  readonly #kinds = new Map<string, ModuleKind>();
  readonly #modules = new Map<string, CompiledModule>();
  readonly #hookedModules = new Map<string, { readonly code: string; readonly compiled: CompiledModule }>();
  readonly #sharedModules = new Map<string, Exports>();
  readonly #awaitingFiles = new Map<string, readonly string[]>();

  constructor(file: string, libraries: 'copied' | 'shared') {
    this.root = realpathSync(file);
    this.#copiesLibraries = libraries === 'copied';
  }

  /** The files that have been loaded so far. A library's `require` and dynamic imports add to them when they run. */
  get files(): readonly string[] {
    const loaded = [this.#modules, this.#hookedModules, this.#sharedModules].flatMap((all) => [
      ...all.keys(),
    ]);
    return [...new Set(loaded)].filter(isAbsolute);
  }

  /** The user's files that have been loaded with their own lines. An installed compiler such as ts-node, which only starts others, has none. */
  get ownFiles(): readonly string[] {
    const folder = packageFolderOf(this.root);
    const hooked = [...this.#hookedModules.keys()];
    if (folder !== '' && hooked.some((file) => packageFolderOf(file) === '')) return [];
    return [...this.#modules.keys()].filter((file) => this.kindOf(file) === 'own');
  }

  /** Compiles what a file imports, and imports the shared modules, so that evaluating a copy need not wait for them. */
  async load(target: string = this.root, seen = new Set<string>()): Promise<void> {
    if (seen.has(target) || isBuiltin(target)) return;
    seen.add(target);

    const kind = this.kindOf(target);
    if (kind === 'shared') return void this.#sharedModules.set(target, await importNatively(target));

    try {
      const { staticImports, lazyImports, resolve } = this.compile(target);
      for (const specifier of staticImports) await this.load(resolve(specifier), seen);
      for (const specifier of this.#copiesLibraries && kind === 'own' ? lazyImports : []) {
        try {
          await this.load(resolve(specifier), seen);
        } catch {
          // The import may be optional. If it runs, it fails again.
        }
      }
    } catch (error) {
      // A library fails again when it is evaluated, which tells the caller whose error it is.
      if (kind === 'own') throw error;
    }
  }

  /** Returns what a compiled file imports, as it is written there. */
  specifiersOf(file: string): readonly string[] {
    const { staticImports = [], lazyImports = [] } = this.#modules.get(file) ?? {};
    return [...staticImports, ...lazyImports];
  }

  /** Returns the files of libraries that the user's files import, if the root does not import them statically. */
  lazyLibraries(): readonly string[] {
    const importsOf = (file: string, isLazyToo: boolean): readonly string[] => {
      const { staticImports = [], lazyImports = [], resolve } = this.#modules.get(file) ?? {};
      return [...staticImports, ...(isLazyToo ? lazyImports : [])].flatMap((specifier) => {
        try {
          return resolve!(specifier);
        } catch {
          return [];
        }
      });
    };

    const eager = new Set([this.root]);
    for (const file of eager) for (const target of importsOf(file, false)) eager.add(target);
    const imported = this.files.flatMap((file) => (this.kindOf(file) === 'own' ? importsOf(file, true) : []));
    return [...new Set(imported)].filter((file) => !eager.has(file) && this.kindOf(file) === 'library');
  }

  /** Returns the folders of the installed packages with this name. */
  findPackages(name: string): readonly string[] {
    const files = [...this.files, findPackage(name, this.root) ?? ''];
    const folders = files.filter((file) => packageNameOf(file) === name).map(packageFolderOf);
    return [...new Set(folders)].filter((folder) => folder !== '');
  }

  /** Its dependencies are shared too, or their classes would exist twice. */
  async share(packageFolder: string): Promise<void> {
    for (const folder of withDependencies(packageFolder)) this.#sharedFolders.add(folder);
    this.#kinds.clear();
    this.#awaitingFiles.clear();
    await this.load();
  }

  kindOf(target: string): ModuleKind {
    return this.#kinds.getOrInsertComputed(target, () => this.#classify(target));
  }

  compile(file: string): CompiledModule {
    if (!this.#modules.has(file))
      this.#modules.set(
        file,
        withRealFiles(() => compileModule(file, this.kindOf(file) === 'library', { usesTsx: this.usesTsx })),
      );
    return this.#modules.get(file)!;
  }

  /** Compiles the code that a hook has made of a file. Its lines may differ from the file's, so it counts as a library's. */
  compileHooked(file: string, code: string): CompiledModule {
    if (this.#hookedModules.get(file)?.code !== code) {
      const isUnchanged = /\.[cm]?js$/.test(file) && existsSync(file) && code === readFileSync(file, 'utf8');
      const compiled = isUnchanged ? this.compile(file) : compileModule(file, true, { hookedCode: code });
      this.#hookedModules.set(file, { code, compiled });
    }
    return this.#hookedModules.get(file)!.compiled;
  }

  sharedModule(target: string): Exports {
    if (!this.#sharedModules.has(target)) {
      const exports = requireNatively(target) as Exports | undefined;
      const isNamespace = Object.prototype.toString.call(exports) === '[object Module]';
      this.#sharedModules.set(target, isNamespace ? exports! : commonJsNamespace(exports));
    }
    return this.#sharedModules.get(target)!;
  }

  /** Returns the files with a top-level `await` among a file and all that it imports statically. */
  awaitingFiles(file: string = this.root): readonly string[] {
    if (this.#awaitingFiles.has(file)) return this.#awaitingFiles.get(file)!;

    const awaiting: string[] = [];
    const reached = new Set([file]);
    for (const target of reached) {
      if (this.kindOf(target) === 'shared') continue;
      try {
        const { evaluate, staticImports, resolve } = this.compile(target);
        if (evaluate === undefined) awaiting.push(target);
        for (const specifier of staticImports) reached.add(resolve(specifier));
      } catch {
        // Evaluating the file reports the error.
      }
    }
    this.#awaitingFiles.set(file, awaiting);
    return awaiting;
  }

  /** Returns whether Node.js's own loader must load a file, even if the copy has a hook for it. */
  isNative(target: string): boolean {
    return target.endsWith('.node') || !isAbsolute(target) || this.#classifyByPlace(target) === 'shared';
  }

  #classify(target: string): ModuleKind {
    if (target === this.root) return 'own';
    return isAbsolute(target) && SOURCE_FILE.test(target) ? this.#classifyByPlace(target) : 'shared';
  }

  #classifyByPlace(target: string): ModuleKind {
    if (FAULTLINE_FOLDERS.some((folder) => target.startsWith(folder))) return 'shared';

    const folder = packageFolderOf(target);
    if (folder === packageFolderOf(this.root)) return 'own';
    const isShared = this.#sharedFolders.has(folder) || packageNameOf(target) === 'faultline';
    return this.#copiesLibraries && !isShared ? 'library' : 'shared';
  }
}
