/** The hooks that the code of a copy (`module-copy.ts`) registers with `node:module`. */
import { readFileSync } from 'node:fs';
import {
  isBuiltin,
  stripTypeScriptTypes,
  type ImportAttributes,
  type LoadFnOutput,
  type LoadHookContext,
  type RegisterHooksOptions,
  type ResolveFnOutput,
  type ResolveHookContext,
} from 'node:module';
import { extname, isAbsolute } from 'node:path';
import { fileURLToPath } from 'node:url';
import { getCallSites } from 'node:util';
import { urlOf } from './namespaces.ts';
import { withoutWarnings } from './without-warnings.ts';

/** The hooks of these packages only load TypeScript, as a copy does anyway. */
const TYPESCRIPT_LOADER =
  /(^|node_modules\/)(tsx|ts-node|jiti|tsimp|amaro|esbuild-register|ts-blank-space|@swc-node\/register|@oxc-node\/core)(\/|$)/;
const FORMATS: { readonly [extension: string]: string } = { '.json': 'json', '.node': 'addon' };

export type HookList = readonly RegisterHooksOptions[];

/** What the hooks need of their copy. */
export interface HookHost {
  /** Runs work that reads the real files. */
  load<T>(work: () => T): T;
  isCommonJs(file: string): boolean;
  isLoaded(target: string): boolean;
  /** Whether Node.js loads the module, and not the copy. */
  isNative(target: string): boolean;
  refuse(apiName: string, remedy: string): never;
}

/** One `import` or `require`. */
export interface Request {
  readonly specifier: string;
  /** Undefined for the entry. */
  readonly importer: string | undefined;
  readonly kind: 'import' | 'require';
  readonly attributes?: ImportAttributes | undefined;
  /** Resolves without hooks. */
  readonly resolve: (specifier: string, importer: string | undefined) => string;
}

/**
 * Whether a call of `register` or `registerHooks` comes from a loader of TypeScript, or names one in its first argument. `depth` is the
 * number of Faultline's functions between that call and this one.
 */
export function isForTypeScript(given: unknown, depth = 1): boolean {
  const caller = getCallSites(depth + 2, { sourceMap: false }).at(-1)!.scriptName;
  const specifier = typeof given === 'string' || given instanceof URL ? String(given) : '';
  return [specifier, caller.replaceAll('\\', '/')].some((name) => TYPESCRIPT_LOADER.test(name));
}

export class ModuleHooks {
  /** A change makes another list, so a module can keep the one with which it was linked. */
  current: HookList = [];
  /** The JavaScript that hooks have given for each target. Undefined if they have left it as it is. */
  readonly code = new Map<string, string | undefined>();
  readonly #host: HookHost;

  constructor(host: HookHost) {
    this.#host = host;
  }

  readonly register = (specifier: unknown): void => {
    if (!isForTypeScript(specifier))
      this.#host.refuse(
        'register() of node:module',
        'its hooks run on another thread, so use registerHooks()',
      );
  };

  readonly registerHooks = ({ resolve, load }: RegisterHooksOptions): object => {
    for (const [name, hook] of Object.entries({ resolve, load }))
      if (hook && typeof hook !== 'function')
        throw typeError('ERR_INVALID_ARG_TYPE', `The "hooks.${name}" property must be of type function`);

    const deregister = (): void => void (this.current = this.current.filter((other) => other !== hooks));
    const hooks = Object.freeze({ resolve, load, deregister, [Symbol.dispose]: deregister });
    if (!isForTypeScript(undefined)) this.current = [...this.current, hooks];
    return hooks;
  };

  /** Returns a file, or the name of a built-in module. With `loads`, the hooks also get to supply its code. */
  resolve(
    hooks: HookList,
    { specifier, importer, kind, attributes, resolve }: Request,
    loads: boolean,
  ): string {
    const conditions = ['node', kind, 'module-sync', 'node-addons'];
    const importAttributes = kind === 'import' ? { ...attributes } : undefined;
    const resolved = runChain(
      'resolve',
      hooks.map((one) => one.resolve),
      specifier,
      { parentURL: importer && urlOf(importer), conditions, importAttributes } as ResolveHookContext,
      (name, context): ResolveFnOutput => {
        if (String(context.conditions) !== String(conditions))
          this.#host.refuse('a module hook that changes `conditions`', 'return the URL of the file instead');
        const target = resolve(
          name,
          context.parentURL?.startsWith('file:') ? fileURLToPath(context.parentURL) : importer,
        );
        return { url: urlOfTarget(target) };
      },
    );

    const target = this.#targetOf(resolved.url);
    if (loads && !this.code.has(target) && !this.#host.isLoaded(target)) {
      const context = {
        format: resolved.format,
        conditions,
        importAttributes: resolved.importAttributes ?? importAttributes,
      } as LoadHookContext;
      this.code.set(target, this.#load(hooks, target, context));
    }
    return target;
  }

  #targetOf(url: string): string {
    if (isBuiltin(url)) return url;
    if (/^file:[^?#]*$/.test(url)) return fileURLToPath(url);
    return this.#host.refuse(
      `a module hook that resolves to ${url}`,
      'return a `file:` URL without a query, which need not exist',
    );
  }

  #load(hooks: HookList, target: string, context: LoadHookContext): string | undefined {
    let original: LoadFnOutput | undefined;
    const { format, source } = runChain(
      'load',
      hooks.map((one) => one.load),
      urlOfTarget(target),
      context,
      (url, { format }): LoadFnOutput => {
        const file = this.#targetOf(url);
        if (isBuiltin(file)) return { format: 'builtin' };
        const loaded = this.#host.load(() => ({
          source: readFileSync(file, 'utf8'),
          format: format ?? this.#formatOf(file),
        }));
        if (file === target) original = { source: loaded.source, format: this.#formatOf(file) };
        return loaded;
      },
    );

    const text = typeof source === 'string' || !source ? source : new TextDecoder().decode(source);
    if (typeof text !== 'string' || format === 'addon') return undefined;
    if (text === original?.source && format === original.format) return undefined;
    if (this.#host.isNative(target) || format === 'wasm')
      this.#host.refuse(
        `a module hook that supplies the code of ${target}`,
        'make the hook skip that module',
      );

    if (format === 'json') return `module.exports = JSON.parse(${JSON.stringify(text)});`;
    return format?.endsWith('typescript')
      ? this.#host.load(() => withoutWarnings(() => stripTypeScriptTypes(text)))
      : text;
  }

  #formatOf(file: string): string | undefined {
    const extension = extname(file);
    if (/^\.[cm]?ts$/.test(extension)) return `${extension === '.cts' ? 'commonjs' : 'module'}-typescript`;
    if (!/^\.[cm]?js$/.test(extension)) return FORMATS[extension];
    return this.#host.isCommonJs(file) ? 'commonjs' : 'module';
  }
}

const urlOfTarget = (target: string): string =>
  isAbsolute(target) ? urlOf(target) : isBuiltin(target) ? target.replace(/^(node:)?/, 'node:') : target;

type Step<Context, Result> = (argument: string, context?: Partial<Context>) => Result;

/** As in Node.js, the latest hook runs first, and one that does not call the next must say so. */
function runChain<Context extends object, Result extends { shortCircuit?: boolean | undefined }>(
  name: string,
  hooks: readonly (
    | ((argument: string, context: Context, next: Step<Context, Result>) => Result)
    | undefined
  )[],
  argument: string,
  context: Context,
  last: (argument: string, context: Context) => Result,
): Result {
  let next: Step<Context, Result> = (one, changes) => last(one, Object.assign(context, changes));
  for (const hook of hooks.filter((one) => one !== undefined)) {
    const following = next;
    next = (one, changes) => {
      let hasCalled = false;
      const result = hook(
        one,
        Object.assign(context, changes),
        (...args) => ((hasCalled = true), following(...args)),
      );
      if (hasCalled || result.shortCircuit) return result;
      const message = `Expected true to be returned for the "shortCircuit" from the "${name}" hook`;
      throw typeError('ERR_INVALID_RETURN_PROPERTY_VALUE', message);
    };
  }
  return next(argument);
}

const typeError = (code: string, message: string): Error => Object.assign(new TypeError(message), { code });
