/** The CommonJS interface of a copy (`module-copy.ts`): its `module` objects, its `require` functions and its `node:module`. */
import { readFileSync } from 'node:fs';
import Module, { createRequire } from 'node:module';
import { basename, dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { requireResolver } from './compile.ts';

export interface CommonJsModule {
  id: string;
  exports: unknown;
  loaded: boolean;
  readonly filename: string;
  readonly path: string;
  readonly paths: string[];
  readonly parent: object | null;
  readonly children: CommonJsModule[];
  readonly require: (specifier: string) => unknown;
  /** Evaluates code as the module's. A hook of `require.extensions` calls or wraps it. */
  _compile(code: string, file?: string): void;
}

type Resolver = (specifier: string) => string;
type Handler = (module: CommonJsModule, file: string) => void;

/** What the interface needs of its copy. */
export interface Loader {
  /** Runs work that reads the real files. */
  load<T>(work: () => T): T;
  resolve(specifier: string, importer: string, resolve: Resolver): string;
  /** Like `find`, but through the copy's module hooks. With `loads`, the module is about to be required. */
  link(specifier: string, importer: string, find: Resolver, loads: boolean): string;
  require(target: string, parent: CommonJsModule | undefined): unknown;
  /** Evaluates a file as `module`. `code` replaces its text. */
  run(module: CommonJsModule, code?: string): void;
  main(): CommonJsModule | undefined;
  runMain(file: string): void;
  /** The modules that `require.cache` shows. */
  readonly cache: {
    keys(): readonly string[];
    get(file: string): CommonJsModule | undefined;
    set(file: string, module: CommonJsModule): void;
    delete(file: string): void;
  };
  readonly process: NodeJS.Process;
  /** Whether `Module._load` calls `unpatchedRequireOf`. */
  readonly followsPatches: boolean;
}

const { _nodeModulePaths: lookupFoldersOf } = Module as unknown as {
  _nodeModulePaths(folder: string): string[];
};

/** What the `require` of a copy's module does without patches. */
const unpatchedRequires = new WeakMap<object, (specifier: string) => unknown>();

/** `Module._load` must call this for such a parent, or a patch of it would lead out of the copy. */
export const unpatchedRequireOf = (module: object): ((specifier: string) => unknown) | undefined =>
  unpatchedRequires.get(module);

const patchableFunctions = (): readonly unknown[] => [Module.prototype.require, Reflect.get(Module, '_load')];

export class CommonJs {
  readonly #loader: Loader;
  readonly #cache: object;
  readonly #extensions: Record<string, Handler>;
  readonly #prototype: object;
  readonly #unpatched = patchableFunctions();
  /** What `node:module` exports. */
  readonly exports: object;

  /** `members` are further exports of `node:module`. */
  constructor(loader: Loader, members: object) {
    this.#loader = loader;
    this.#cache = viewOf(loader.cache);
    this.#extensions = Object.assign(Object.create(null) as object, {
      '.js': this.#evaluate,
      '.json': this.#evaluate,
      '.node': this.#evaluate,
    });

    const requireFrom = (file: string): NodeJS.Require => this.#createRequire(file, requireResolver(file));
    const requireHere = (): NodeJS.Require => requireFrom(join(loader.process.cwd(), 'preload'));
    const own = {
      ...members,
      createRequire: (place: string | URL) =>
        requireFrom(String(place).startsWith('file:') ? fileURLToPath(place) : String(place)),
      runMain: (file = loader.process.argv[1]!) => loader.runMain(requireHere().resolve(file)),
      _preloadModules: (specifiers?: readonly string[]) => specifiers?.forEach((one) => requireHere()(one)),
      _cache: this.#cache,
      _extensions: this.#extensions,
    };
    this.exports = new Proxy(Module, {
      get: (_, key, self): unknown =>
        key === 'Module' ? self : Reflect.get(Object.hasOwn(own, key) ? own : Module, key),
    });
    this.#prototype = Object.create(Module.prototype, {
      constructor: { value: this.exports, writable: true },
      _compile: { value: compilerOf(loader), writable: true },
    }) as object;
  }

  /** `parent` is null for the main module. A script takes the lack of a parent to mean that it is the main program. */
  createModule(file: string, resolve: Resolver, parent: object | null): CommonJsModule {
    const path = dirname(file);
    const module = Object.create(this.#prototype, {
      parent: { value: parent, writable: true },
    }) as CommonJsModule;
    return Object.assign(module, {
      id: parent === null ? '.' : file,
      path,
      exports: {},
      filename: file,
      loaded: false,
      children: [],
      paths: lookupFoldersOf(path),
      require: this.#createRequire(file, resolve, module),
    });
  }

  /** Returns the handler that the copy's code has registered for a file, if it has. As in Node.js, the longest extension decides. */
  hookOf(file: string): Handler | undefined {
    const parts = basename(file).replace(/^\./, '').split('.');
    const extensions = parts.slice(1).map((_, at) => `.${parts.slice(at + 1).join('.')}`);
    const handler = this.#extensions[extensions.find((one) => one in this.#extensions) ?? '.js'];
    return handler === this.#evaluate ? undefined : handler;
  }

  /** The file is read again only if a hook waits for its text. */
  readonly #evaluate: Handler = (module, file) => {
    if (!Object.hasOwn(module, '_compile') || file.endsWith('.json')) return this.#loader.run(module);
    module._compile(this.#textOf(file), file);
  };

  #textOf(file: string): string {
    return this.#loader.load(() => readFileSync(file, 'utf8'));
  }

  #createRequire(file: string, resolve: Resolver, module?: CommonJsModule): NodeJS.Require {
    const loader = this.#loader;
    const requireUnpatched = (specifier: string): unknown => {
      const find = (name: string): string =>
        this.#findWithSettings(name, (one) => loader.resolve(one, file, resolve), module);
      return loader.require(loader.link(specifier, file, find, true), module);
    };
    const require = (specifier: string): unknown => {
      const isPatched = patchableFunctions().some((now, at) => now !== this.#unpatched[at]);
      if (!isPatched || !loader.followsPatches) return requireUnpatched(specifier);

      const parent = module ?? this.createModule(file, resolve, {});
      unpatchedRequires.set(parent, requireUnpatched);
      return Module.prototype.require.call(parent, specifier);
    };

    require.resolve = Object.assign(
      (specifier: string, options?: { paths?: string[] }): string => {
        const find = (name: string): string => loader.load(() => createRequire(file).resolve(name, options));
        const own = options?.paths ? undefined : module;
        return loader.link(specifier, file, (name) => this.#findWithSettings(name, find, own), false);
      },
      { paths: (specifier: string) => loader.load(() => createRequire(file).resolve.paths(specifier)) },
    );
    require.cache = this.#cache;
    require.extensions = this.#extensions;
    return Object.defineProperty(require, 'main', {
      get: () => loader.main(),
      configurable: true,
    }) as unknown as NodeJS.Require;
  }

  /** Node.js's resolver does not know the extensions that the copy has registered, nor the folders added to `module.paths`. */
  #findWithSettings(specifier: string, find: Resolver, module: CommonJsModule | undefined): string {
    try {
      return find(specifier);
    } catch (error) {
      if (typeof specifier !== 'string') throw error;
      const usual = module && !/^[./]/.test(specifier) ? lookupFoldersOf(module.path) : undefined;
      const folders = usual ? module!.paths.filter((folder) => !usual.includes(folder)) : [];
      const extensions = Object.keys(this.#extensions).filter((one) => !/^\.(js|json|node)$/.test(one));
      const endings = ['', ...extensions, ...extensions.map((one) => `/index${one}`)];

      const names = [specifier, ...folders.map((folder) => join(folder, specifier))];
      for (const name of names.flatMap((one) => endings.map((ending) => one + ending)).slice(1)) {
        try {
          return find(name);
        } catch {
          // The first error names what the code asked for.
        }
      }
      throw error;
    }
  }
}

function compilerOf(loader: Loader): CommonJsModule['_compile'] {
  return function (this: CommonJsModule, code) {
    loader.run(this, code);
  };
}

function viewOf(cache: Loader['cache']): object {
  const get = (_: object, key: string | symbol): unknown => cache.get(String(key));
  return new Proxy(Object.create(null) as object, {
    get,
    has: (target, key) => get(target, key) !== undefined,
    set: (_, key, module: CommonJsModule) => (cache.set(String(key), module), true),
    deleteProperty: (_, key) => (cache.delete(String(key)), true),
    ownKeys: () => cache.keys(),
    getOwnPropertyDescriptor(target, key) {
      const value = get(target, key);
      return value === undefined
        ? undefined
        : { value, writable: true, enumerable: true, configurable: true };
    },
  });
}
