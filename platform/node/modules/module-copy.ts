/** One evaluation of a module graph. A *copy* has fresh variables in every module that is not shared, as a new process would. */
import Module, { createRequire, isBuiltin } from 'node:module';
import { dirname, isAbsolute, resolve as resolvePath } from 'node:path';
import { fileURLToPath } from 'node:url';
import { formatPath } from '../../text/paths.ts';
import { requireResolver, type CompiledModule, type ModuleScope } from './compile.ts';
import type { ModuleGraph } from './module-graph.ts';
import {
  callableNamespace,
  commonJsNamespace,
  fixExports,
  urlOf,
  withCheckedNames,
  type Exports,
} from './namespaces.ts';

/** Lets a simulation give a copy its own globals, and tell the copy's code from the work of loading it. */
export interface CopyContext {
  readonly global: object;
  readonly process: object;
  /** The file that is the main module, if the copy is a program. */
  readonly main?: string | undefined;
  /** Runs work that reads files, and that only the first copy needs. */
  load<T>(work: () => T): T;
  /** Runs Node.js's loader, and with it the top level of a shared module. */
  loadShared<T>(target: string, work: () => T): T;
  /** Returns what the copy gets in place of a built-in module, if anything. */
  builtIn?(name: string): object | undefined;
  /** Returns the exports that the copy gets in place of a file's, if any. */
  standIn?(file: string): unknown;
  /** Returns the text of a JSON file, if the copy sees another than the real one. */
  changedText?(file: string): string | undefined;
  /** Called before the copy gets a shared module. */
  onShared?(target: string): void;
  /** Called before the top level of each module that is copied. */
  onCopied?(compiled: CompiledModule): void;
  /** Runs the top level of a file that has no `await` there. */
  evaluate(file: string, run: () => void): void;
}

interface Instance {
  readonly module: { exports: unknown; loaded: boolean };
  namespace?: Exports;
  /** Settles when a top level with `await` has ended. */
  evaluation?: Promise<void>;
}

const PLAIN_CONTEXT: CopyContext = {
  global: globalThis,
  process,
  load: (work) => work(),
  loadShared: (_, work) => work(),
  evaluate: (_, run) => run(),
};

export class ModuleCopy {
  readonly #graph: ModuleGraph;
  readonly #context: CopyContext;
  readonly #instances = new Map<string, Instance>();
  /** The built-in modules as ES modules import them, by their namespaces that follow every change. */
  readonly #fixedNamespaces = new Map<Exports, Exports>();
  readonly #standIns = new Map<string, Instance | undefined>();

  constructor(graph: ModuleGraph, context: CopyContext = PLAIN_CONTEXT) {
    this.#graph = graph;
    this.#context = context;
  }

  /** Throws if it reaches a file with a top-level `await` that `load` has not evaluated. */
  importNow(target: string = this.#graph.root): Exports {
    const standIn = this.#standIn(target);
    if (standIn !== undefined) return (standIn.namespace ??= commonJsNamespace(standIn.module.exports));

    const kind = this.#graph.kindOf(target);
    if (kind === 'shared') return this.#loadShared(target, () => this.#graph.sharedModule(target));

    const instance = this.#evaluate(target);
    const exports = instance.module.exports as Exports | undefined;
    const mayBeTranslated = kind === 'own' || !this.#graph.compile(target).isCommonJs;
    if (mayBeTranslated && exports?.['__esModule'] === true) return exports;
    return instance.module.loaded
      ? (instance.namespace ??= commonJsNamespace(exports))
      : commonJsNamespace(exports);
  }

  /** `importers` are the files that wait for this one, and for which it therefore must not wait. */
  async load(target: string = this.#graph.root, importers: readonly string[] = []): Promise<Exports> {
    // A simulation cannot wait for real input, and has loaded its shared modules in advance.
    if (this.#context === PLAIN_CONTEXT) await this.#graph.load(target);

    if (
      !this.#instances.has(target) &&
      this.#context.load(() => this.#graph.awaitingFiles(target)).length > 0
    ) {
      const compiled = this.#graph.compile(target);
      const scope = this.#instantiate(compiled, [...importers, target]);
      const instance = this.#instances.get(target)!;
      instance.evaluation = compiled.evaluateAsync(scope).then(() => void (instance.module.loaded = true));
    }
    if (!importers.includes(target)) await this.#instances.get(target)?.evaluation;
    return this.importNow(target);
  }

  #loadShared<T>(target: string, load: () => T): T {
    this.#context.onShared?.(target);
    return this.#context.loadShared(target, load);
  }

  /** A module of a cycle gets the exports that the other has so far. */
  #evaluate(file: string): Instance {
    const known = this.#instances.get(file) ?? this.#changedJson(file);
    if (known !== undefined) return known;

    try {
      this.#context.evaluate(file, () => {
        const compiled = this.#context.load(() => this.#graph.compile(file));
        if (compiled.evaluate === undefined)
          throw new Error(`${file} has a top-level await, so it cannot be required`);
        compiled.evaluate(this.#instantiate(compiled, []));
      });
    } catch (error) {
      this.#instances.delete(file);
      throw error;
    }

    const instance = this.#instances.get(file)!;
    instance.module.loaded = true;
    return instance;
  }

  /** Returns a module as an importer sees it. The default export of CommonJS depends on the importer's format. */
  #viewFrom(importer: CompiledModule, specifier: string, target: string, given: Exports): Exports {
    const hasFixedExports =
      isBuiltin(target) && importer.format === 'module' && this.#context !== PLAIN_CONTEXT;
    if (hasFixedExports) given = this.#fixedNamespace(given);

    const instance = this.#instances.get(target);
    const compiled =
      instance && isAbsolute(target) && !target.endsWith('.json') ? this.#graph.compile(target) : undefined;
    const exports = (compiled?.isCommonJs === true ? instance!.module.exports : given['default']) as
      | Exports
      | undefined;

    let namespace = given;
    if (compiled?.isCommonJs !== false && exports?.['__esModule'] === true) {
      if (importer.format === 'commonjs') namespace = exports;
      else if (importer.format === 'module' && given === exports) namespace = commonJsNamespace(exports);
    } else if (
      compiled?.isCommonJs !== false &&
      importer.hasCallableNamespaces &&
      typeof exports === 'function'
    )
      namespace = callableNamespace(exports);

    // To code that is compiled to CommonJS, a name that another such module lacks is `undefined`. Its declaration may allow that.
    if (importer.format === 'commonjs' && (compiled?.isCommonJs ?? !isBuiltin(target))) return namespace;

    const names = Object.hasOwn(importer.usedImports, specifier) ? importer.usedImports[specifier]! : [];
    const isComplete = compiled?.isCommonJs === false && instance!.module.loaded && !importer.isTypeScript;
    return withCheckedNames(
      namespace,
      names,
      isComplete,
      (name) => `'${specifier}' has no export named ${name}, which ${formatPath(importer.file)} imports`,
    );
  }

  #fixedNamespace(live: Exports): Exports {
    if (!this.#fixedNamespaces.has(live)) {
      const names = Object.keys(live).map((name) => [
        name,
        { get: () => live[name], enumerable: true, configurable: true },
      ]);
      const fixed = Object.create(live, Object.fromEntries(names)) as Exports;
      fixExports(fixed, live['default'] as object);
      this.#fixedNamespaces.set(live, fixed);
    }
    return this.#fixedNamespaces.get(live)!;
  }

  #changedJson(file: string): Instance | undefined {
    const text = this.#context.changedText?.(file);
    if (text !== undefined)
      this.#instances.set(file, { module: { exports: JSON.parse(text), loaded: true } });
    return this.#instances.get(file);
  }

  /** Like `resolve`, but also finds a file that only this copy has. */
  #resolve(specifier: string, importer: string, resolve: (specifier: string) => string): string {
    try {
      return this.#context.load(() => resolve(specifier));
    } catch (error) {
      const path = specifier.startsWith('file:')
        ? fileURLToPath(specifier)
        : resolvePath(dirname(importer), specifier);
      const isPath = /^(\.|file:)/.test(specifier) || isAbsolute(specifier);
      const found =
        isPath &&
        [path, `${path}.js`, `${path}.json`].find((file) => this.#context.changedText?.(file) !== undefined);
      if (!found) throw error;
      return found;
    }
  }

  #instantiate(compiled: CompiledModule, importers: readonly string[]): ModuleScope {
    this.#context.onCopied?.(compiled);
    const { file, url } = compiled;
    const { global, process, main } = this.#context;
    const resolve = (specifier: string): string => this.#resolve(String(specifier), file, compiled.resolve);
    const resolveUrl = (specifier: string): string => urlOf(resolve(specifier));

    const view = (specifier: string, namespace: Exports): Exports =>
      this.#viewFrom(compiled, specifier, resolve(specifier), namespace);

    const require = this.#createRequire(file, compiled.resolveRequired);
    const folder = dirname(file);
    // A script takes the lack of a parent to mean that it is the main program.
    const module = {
      exports: {},
      id: file === main ? '.' : file,
      filename: file,
      path: folder,
      paths: [],
      parent: file === main ? null : {},
      loaded: false,
      require,
    };
    this.#instances.set(file, { module });

    // Libraries test for these names to find out which kind of module they are.
    const hasCommonJsNames = compiled.isCommonJs || this.#graph.kindOf(file) === 'own';
    return {
      exports: module.exports,
      module: hasCommonJsNames ? module : undefined,
      require: hasCommonJsNames ? require : undefined,
      globalThis: global,
      global,
      process,
      __filename: file,
      __dirname: folder,
      __importMeta: { url, filename: file, dirname: folder, main: file === main, resolve: resolveUrl },
      __importNow: (specifier) => view(specifier, this.importNow(resolve(specifier))),
      __importLater: async (specifier) =>
        view(specifier, await this.load(resolve(await Promise.resolve(specifier)))),
      jitiImport: async (specifier) => view(specifier, await this.load(resolve(specifier), importers)),
      jitiESMResolve: resolveUrl,
    };
  }

  #createRequire(file: string, resolve: (specifier: string) => string): (specifier: string) => unknown {
    const { load, main } = this.#context;
    const require = (specifier: string): unknown => {
      const target = this.#resolve(specifier, file, resolve);
      const instance =
        this.#standIn(target) ??
        (this.#graph.kindOf(target) === 'shared' ? undefined : this.#evaluate(target));
      if (instance === undefined) return this.#loadShared(target, () => requireNatively(target) as unknown);

      const { exports } = instance.module;
      return Object.hasOwn(Object(exports) as object, 'module.exports')
        ? (exports as Exports)['module.exports']
        : exports;
    };
    require.resolve = (name: string, options?: { paths?: string[] }): string =>
      load(() => createRequire(file).resolve(name, options));
    // `delete require.cache[file]` is the usual way to make the next `require` read a file again. The cache supports only that.
    const deleteProperty = (_: object, key: string | symbol): boolean => {
      if (this.#instances.get(String(key))?.module.loaded === true && key !== main)
        this.#instances.delete(String(key));
      return true;
    };
    require.cache = new Proxy({}, { deleteProperty });
    require.extensions = {};

    const mainModule = (): unknown => {
      const compiled = main === undefined ? undefined : this.#graph.compile(main);
      return compiled && (compiled.isCommonJs || compiled.format !== 'module')
        ? this.#instances.get(main!)?.module
        : undefined;
    };
    return Object.defineProperty(require, 'main', { get: mainModule, configurable: true });
  }

  /** Replaces the modules that would lead out of the copy. */
  #standIn(target: string): Instance | undefined {
    if (this.#context === PLAIN_CONTEXT) return undefined;

    const name = isBuiltin(target) ? target.replace(/^(node:)?/, 'node:') : target;
    if (!this.#standIns.has(name)) {
      const exports = isBuiltin(name) ? this.#createBuiltIn(name) : this.#context.standIn?.(name);
      this.#standIns.set(name, exports === undefined ? undefined : { module: { exports, loaded: true } });
    }
    return this.#standIns.get(name);
  }

  #createBuiltIn(name: string): object | undefined {
    if (name === 'node:process') return this.#context.process;
    if (name !== 'node:module') return this.#context.builtIn?.(name);

    const createOwnRequire = (place: string | URL): unknown => {
      const file = String(place).startsWith('file:') ? fileURLToPath(place) : String(place);
      return this.#createRequire(file, requireResolver(file));
    };
    const syncBuiltinESMExports = (): void =>
      this.#fixedNamespaces.forEach((fixed) => fixExports(fixed, fixed['default'] as object));
    const own = { createRequire: createOwnRequire, syncBuiltinESMExports };
    const get = (_: object, key: PropertyKey): unknown =>
      Reflect.get(Object.hasOwn(own, key) ? own : Module, key);
    return new Proxy(Module, { get });
  }
}

const requireNatively = createRequire(import.meta.url);
