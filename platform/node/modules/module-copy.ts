/** One evaluation of a module graph. A *copy* has fresh variables in every module that is not shared, as a new process would. */
import { isBuiltin, type ImportAttributes } from 'node:module';
import { dirname, isAbsolute, resolve as resolvePath } from 'node:path';
import { fileURLToPath } from 'node:url';
import { formatPath } from '../../text/paths.ts';
import { CommonJs, type CommonJsModule, type Loader } from './common-js.ts';
import { importResolver, requireResolver, type CompiledModule, type ModuleScope } from './compile.ts';
import { ModuleHooks, type HookList, type Request } from './hooks.ts';
import { requireNatively, type ModuleGraph, type ModuleKind } from './module-graph.ts';
import {
  callableNamespace,
  commonJsNamespace,
  fixExports,
  urlOf,
  withCheckedNames,
  type Exports,
} from './namespaces.ts';
import { packageNameOf } from './packages.ts';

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
  /** Ends the work at something that a copy cannot do. */
  refuse(apiName: string, remedy: string): never;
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
  /** The code that has run as the module. A hook of `require` may have run none. */
  compiled?: CompiledModule;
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
  refuse(apiName) {
    throw new Error(`a copy cannot use ${apiName}`);
  },
};

export class ModuleCopy {
  readonly #graph: ModuleGraph;
  readonly #context: CopyContext;
  readonly #instances = new Map<string, Instance>();
  /** The built-in modules as ES modules import them, by their namespaces that follow every change. */
  readonly #fixedNamespaces = new Map<Exports, Exports>();
  readonly #standIns = new Map<string, Instance | undefined>();
  /** The module hooks through which each module was imported. */
  readonly #linkedWith = new Map<string, HookList>();
  readonly #commonJs: CommonJs;
  readonly #hooks: ModuleHooks;
  #main: string | undefined;
  #hasEsbuild = false;

  constructor(graph: ModuleGraph, context: CopyContext = PLAIN_CONTEXT) {
    this.#graph = graph;
    this.#context = context;
    this.#main = context.main;
    const syncBuiltinESMExports = (): void =>
      this.#fixedNamespaces.forEach((fixed) => fixExports(fixed, fixed['default'] as object));
    const { register, registerHooks } = (this.#hooks = new ModuleHooks({
      load: context.load,
      refuse: context.refuse,
      isCommonJs: (file) => graph.compile(file).isCommonJs,
      isLoaded: (target) => this.#instances.has(target),
      isNative: (target) => graph.isNative(target),
    }));
    this.#commonJs = new CommonJs(this.#createLoader(), { syncBuiltinESMExports, register, registerHooks });
  }

  /** Throws if it reaches a file with a top-level `await` that `load` has not evaluated. */
  importNow(target: string = this.#graph.root): Exports {
    const standIn = this.#standIn(target);
    if (standIn !== undefined) return (standIn.namespace ??= commonJsNamespace(standIn.module.exports));

    const kind = this.#kindOf(target);
    if (kind === 'shared') return this.#loadShared(target, () => this.#graph.sharedModule(target));

    const instance = this.#evaluate(target);
    const exports = instance.module.exports as Exports | undefined;
    const mayBeTranslated = kind === 'own' || instance.compiled?.isCommonJs === false;
    if (mayBeTranslated && exports?.['__esModule'] === true) return exports;
    return instance.module.loaded
      ? (instance.namespace ??= commonJsNamespace(exports))
      : commonJsNamespace(exports);
  }

  /** `importers` are the files that wait for this one, and for which it therefore must not wait. */
  async load(target: string = this.#linkRoot(), importers: readonly string[] = []): Promise<Exports> {
    // A simulation cannot wait for real input, and has loaded its shared modules in advance.
    if (this.#context === PLAIN_CONTEXT) await this.#graph.load(target);

    if (!this.#instances.has(target) && this.#mayAwait(target)) {
      const compiled = this.#compile(target);
      const instance = this.#instantiate(target);
      const scope = this.#scopeOf(instance.module as CommonJsModule, compiled, [...importers, target]);
      instance.evaluation = compiled.evaluateAsync(scope).then(() => void (instance.module.loaded = true));
    }
    if (!importers.includes(target)) await this.#instances.get(target)?.evaluation;
    return this.importNow(target);
  }

  /** Returns the file that an `import` in `importer` would load. */
  resolveImport(specifier: string, importer: string): string {
    const find = (name: string): string => this.#resolve(name, importer, importResolver(importer));
    return this.#link(this.#hooks.current, { specifier, importer, kind: 'import' }, find, true);
  }

  /** Resolves through the module hooks. `find` resolves without them. */
  #link(
    hooks: HookList,
    request: Omit<Request, 'resolve'>,
    find: (specifier: string) => string,
    loads: boolean,
  ): string {
    if (hooks.length === 0) return find(request.specifier);

    const resolverOf = request.kind === 'import' ? importResolver : requireResolver;
    const resolve = (name: string, importer: string | undefined): string =>
      importer === undefined || importer === request.importer
        ? find(name)
        : this.#resolve(name, importer, resolverOf(importer));
    return this.#hooks.resolve(hooks, { ...request, resolve }, loads);
  }

  #linkRoot(): string {
    const { root } = this.#graph;
    const find = (name: string): string =>
      name === urlOf(root) ? root : this.#resolve(name, root, importResolver(root));
    return this.#link(
      this.#hooks.current,
      { specifier: urlOf(root), importer: undefined, kind: 'import' },
      find,
      true,
    );
  }

  /** A hook can make a module of any file. */
  #kindOf(target: string): ModuleKind {
    const kind = this.#graph.kindOf(target);
    return kind === 'shared' && this.#hooks.code.get(target) !== undefined ? 'library' : kind;
  }

  #compile(file: string, code = this.#hooks.code.get(file)): CompiledModule {
    return this.#context.load(() =>
      code === undefined ? this.#graph.compile(file) : this.#graph.compileHooked(file, code),
    );
  }

  /** The graph does not know what the imports of a module are once hooks have had their say. */
  #mayAwait(target: string): boolean {
    if (this.#hooks.code.has(target))
      return this.#kindOf(target) !== 'shared' && !this.#compile(target).isCommonJs;
    return this.#context.load(() => this.#graph.awaitingFiles(target)).length > 0;
  }

  #loadShared<T>(target: string, load: () => T): T {
    this.#context.onShared?.(target);
    return this.#context.loadShared(target, load);
  }

  /** `parent` is present for `require`. A module of a cycle gets the exports that the other has so far. */
  #evaluate(file: string, parent?: object): Instance {
    const known = this.#instances.get(file) ?? this.#changedJson(file);
    if (known !== undefined) return known;

    this.#hasEsbuild ||= packageNameOf(file) === 'esbuild';
    const instance = this.#instantiate(file, parent);
    const module = instance.module as CommonJsModule;
    try {
      this.#context.evaluate(file, () => {
        const hook = this.#hookOf(file);
        if (hook !== undefined && (parent !== undefined || !this.#translates(file))) hook(module, file);
        else this.#run(module);
      });
    } catch (error) {
      this.#instances.delete(file);
      throw error;
    }

    module.loaded = true;
    (parent as Partial<CommonJsModule> | undefined)?.children?.push(module);
    return instance;
  }

  /** A hook such as esbuild-register needs another thread. The copy translates what that would. */
  #hookOf(file: string): ReturnType<CommonJs['hookOf']> {
    return this.#hasEsbuild && /\.[cm]?[jt]sx?$/.test(file) ? undefined : this.#commonJs.hookOf(file);
  }

  /** An `import` of an ES module or of TypeScript bypasses the hooks of `require`. */
  #translates(file: string): boolean {
    if (!/\.c?js$/.test(file)) return /\.(mjs|json|[cm]?tsx?)$/.test(file);
    return !this.#compile(file).isCommonJs;
  }

  #run(module: CommonJsModule, code?: string): void {
    const file = module.filename;
    const compiled = this.#compile(file, code);
    if (compiled.evaluate === undefined)
      throw new Error(`${file} has a top-level await, so it cannot be required`);
    compiled.evaluate(this.#scopeOf(module, compiled, []));
  }

  /** Returns a module as an importer sees it. The default export of CommonJS depends on the importer's format. */
  #viewFrom(importer: CompiledModule, specifier: string, target: string, given: Exports): Exports {
    const hasFixedExports =
      isBuiltin(target) && importer.format === 'module' && this.#context !== PLAIN_CONTEXT;
    if (hasFixedExports) given = this.#fixedNamespace(given);

    const instance = this.#instances.get(target);
    const compiled = target.endsWith('.json') ? undefined : instance?.compiled;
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

  #instantiate(file: string, parent: object = {}): Instance {
    const resolve = (specifier: string): string =>
      (instance.compiled?.resolveRequired ?? requireResolver(file))(specifier);
    const instance: Instance = {
      module: this.#commonJs.createModule(file, resolve, file === this.#main ? null : parent),
    };
    this.#instances.set(file, instance);
    return instance;
  }

  #scopeOf(module: CommonJsModule, compiled: CompiledModule, importers: readonly string[]): ModuleScope {
    this.#context.onCopied?.(compiled);
    const { file, url, importAttributes } = compiled;
    const { global, process } = this.#context;
    const instance = this.#instances.get(file);
    if (instance?.module === module) instance.compiled = compiled;

    // Node.js links the static imports of an ES module before any of them runs, and so before a hook that they register.
    const linkedWith = this.#linkedWith.get(file) ?? this.#hooks.current;
    const resolve = (given: string, loads = true, attributes?: ImportAttributes): string => {
      const specifier = String(given);
      const isStatic = compiled.format === 'module' && compiled.staticImports.includes(specifier);
      const hooks = isStatic && loads ? linkedWith : this.#hooks.current;
      const find = (name: string): string => this.#resolve(name, file, compiled.resolve);
      const target = this.#link(
        hooks,
        { specifier, importer: file, kind: 'import', attributes },
        find,
        loads,
      );
      if (loads) this.#linkedWith.getOrInsert(target, hooks);
      return target;
    };
    const resolveUrl = (specifier: string): string => {
      const target = resolve(specifier, false);
      return isBuiltin(target) ? target.replace(/^(node:)?/, 'node:') : urlOf(target);
    };
    const importLater = async (
      specifier: string,
      attributes: ImportAttributes | undefined,
      waiting?: readonly string[],
    ): Promise<Exports> => {
      const target = resolve(specifier, true, attributes);
      return this.#viewFrom(compiled, specifier, target, await this.load(target, waiting));
    };

    const folder = dirname(file);
    // Libraries test for these names to find out which kind of module they are.
    const hasCommonJsNames = compiled.isCommonJs || this.#graph.kindOf(file) === 'own';
    return {
      exports: module.exports as object,
      module: hasCommonJsNames ? module : undefined,
      require: hasCommonJsNames ? module.require : undefined,
      globalThis: global,
      global,
      process,
      __filename: file,
      __dirname: folder,
      __importMeta: { url, filename: file, dirname: folder, main: file === this.#main, resolve: resolveUrl },
      __importNow: (specifier) => {
        const target = resolve(specifier, true, importAttributes[specifier]);
        return this.#viewFrom(compiled, specifier, target, this.importNow(target));
      },
      __importLater: async (specifier, options) =>
        importLater(await Promise.resolve(specifier), options?.with),
      jitiImport: (specifier) => importLater(specifier, importAttributes[specifier], importers),
      jitiESMResolve: resolveUrl,
    };
  }

  #require(target: string, parent: object = {}): unknown {
    const isHooked = (): boolean =>
      this.#commonJs.hookOf(target) !== undefined && !this.#graph.isNative(target);
    const isCopied = this.#kindOf(target) !== 'shared' || this.#instances.has(target) || isHooked();
    const instance = this.#standIn(target) ?? (isCopied ? this.#evaluate(target, parent) : undefined);
    if (instance === undefined) return this.#loadShared(target, () => requireNatively(target));

    const { exports } = instance.module;
    return Object.hasOwn(Object(exports) as object, 'module.exports')
      ? (exports as Exports)['module.exports']
      : exports;
  }

  #createLoader(): Loader {
    const instances = this.#instances;
    // `require.cache` and `require.main` do not show ES modules.
    const commonJsModule = (file: string | undefined): CommonJsModule | undefined => {
      const { module, compiled } = instances.get(file!) ?? {};
      const isModule = compiled?.isCommonJs === false && compiled.format === 'module';
      return isModule ? undefined : (module as CommonJsModule | undefined);
    };
    return {
      load: this.#context.load,
      process: this.#context.process as NodeJS.Process,
      resolve: (specifier, importer, resolve) => this.#resolve(specifier, importer, resolve),
      link: (specifier, importer, find, loads) =>
        this.#link(this.#hooks.current, { specifier, importer, kind: 'require' }, find, loads),
      followsPatches: this.#context !== PLAIN_CONTEXT,
      require: (target, parent) => this.#require(target, parent),
      run: (module, code) => this.#run(module, code),
      main: () => commonJsModule(this.#main),
      runMain: (file) => void this.#require((this.#main = file)),
      cache: {
        keys: () => [...instances.keys()].filter(commonJsModule),
        get: commonJsModule,
        set: (file, module) => void instances.set(file, { module }),
        delete: (file) => {
          if (instances.get(file)?.module.loaded === false || file === this.#main) return;
          instances.delete(file);
          this.#hooks.code.delete(file);
        },
      },
    };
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
    return name === 'node:module' ? this.#commonJs.exports : this.#context.builtIn?.(name);
  }
}
