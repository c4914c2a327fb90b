/** Compiles a JavaScript or TypeScript file into a function that evaluates it, and resolves its imports. */
import { readFileSync, statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { runInThisContext, Script } from 'node:vm';
import type * as JitiPackage from 'jiti';
import { builtModule } from '../built.ts';
import { packageFolderOf } from './packages.ts';
import { translate, type Translation } from './translate.ts';
import { pathsMatcherOf, typeScriptSettingsOf, type ImportFormat } from './typescript.ts';

/** What the code of a module refers to, besides globals. The names that begin with `jiti` are those in jiti's output. */
export interface ModuleScope {
  readonly exports: object;
  readonly module: { exports: unknown } | undefined;
  readonly require: unknown;
  readonly globalThis: object;
  readonly global: object;
  readonly process: object;
  readonly __filename: string;
  readonly __dirname: string;
  readonly __importMeta: object;
  /** Performs a static import without waiting. */
  readonly __importNow: (specifier: string) => unknown;
  /** Performs a dynamic import that jiti has not translated: one in a CommonJS file, or one with options. */
  readonly __importLater: (specifier: string, options?: ImportCallOptions) => Promise<unknown>;
  readonly jitiImport: (specifier: string) => Promise<unknown>;
  readonly jitiESMResolve: (specifier: string) => string;
}

export interface CompiledModule extends Pick<
  Translation,
  'usedImports' | 'importAttributes' | 'guessesFields'
> {
  readonly file: string;
  readonly url: string;
  readonly isCommonJs: boolean;
  readonly isTypeScript: boolean;
  readonly format: ImportFormat;
  readonly hasCallableNamespaces: boolean;
  readonly guessesDecorators: boolean;
  /** Whether the code may get at the global object other than through its scope: it is not strict, or it compiles code. */
  readonly mayReachRealGlobal: boolean;
  readonly staticImports: readonly string[];
  /** The dynamic imports and `require` calls whose argument is a string literal. */
  readonly lazyImports: readonly string[];
  /** Undefined if the module has a top-level `await`. */
  readonly evaluate: ((scope: ModuleScope) => void) | undefined;
  readonly evaluateAsync: (scope: ModuleScope) => Promise<void>;
  /** Returns the path of a file, or the name of a built-in module. Throws if there is no such module. */
  readonly resolve: (specifier: string) => string;
  /** The same for `require`, to which a package may offer other files. */
  readonly resolveRequired: (specifier: string) => string;
}

const TYPESCRIPT_FILE = /\.[cm]?tsx?$/;

const PARAMETERS =
  '{ exports, module, require, globalThis, global, process, __filename, __dirname, __importMeta, __importNow, __importLater, jitiImport, jitiESMResolve }';
const STATIC_IMPORT = /\bawait jitiImport\(("[^"]+")\)/g;
const LAZY_IMPORT = /(?:=> jitiImport|__importLater|\brequire)\(\s*(["'])([^"']+)\1\s*[,)]/g;
const DYNAMIC_IMPORT = /(?<![\w$#])import\b(?=\s*\()/g;
/** Coverage and breakpoints find a script by its URL, and the inspector makes another one than `pathToFileURL` of a path with these. */
const UNESCAPED_BY_INSPECTOR = /[[\]|~]/;

const scriptTexts = new Map<string, string>();
let jitiWithoutPaths: JitiPackage.Jiti | undefined;

/** Returns the text that V8 has compiled for a file, to which the offsets of its coverage refer. */
export function compiledTextOf(file: string): string | undefined {
  return scriptTexts.get(file);
}

interface CompileOptions {
  /** The JavaScript that a hook has made of the file. */
  readonly hookedCode?: string;
  /** Unlike Node.js, tsx applies the `paths` of `tsconfig.json` to JavaScript too. */
  readonly usesTsx?: boolean;
}

/** Throws a `SyntaxError` that names the line. */
export function compileModule(
  file: string,
  isLibrary: boolean,
  { hookedCode, usesTsx = false }: CompileOptions = {},
): CompiledModule {
  const url = pathToFileURL(file).href;
  const isTypeScript = TYPESCRIPT_FILE.test(file) && hookedCode === undefined;
  // A library's `tsconfig.json` was for its build, and may extend a file that is not installed. Node.js reads none for JavaScript.
  const jiti = (isTypeScript || usesTsx) && !isLibrary ? createJiti(file, true) : plainJiti(file);
  const source = (hookedCode ?? readFileSync(file, 'utf8')).replace(/^\uFEFF/, '');
  const commonJs = asCommonJs(hookedCode === undefined ? file : `${file}.cjs`, source);
  const settings = isTypeScript ? typeScriptSettingsOf(file, source, !isLibrary) : undefined;
  const resolveFrom = (specifier: string, importer: string): string =>
    resolveImport(specifier, importer, jiti, isLibrary);
  const translation =
    commonJs === undefined ? translate(file, source, jiti, settings, resolveFrom) : undefined;
  const code = commonJs ?? translation!.code;

  // The source may have such a text itself, in a string. As in `asCommonJs`, only code is broken by a reserved word.
  const staticImports: string[] = [];
  const mayQuote = source.includes('jitiImport');
  const syncCode = code.replaceAll(STATIC_IMPORT, (call, specifier: string, at: number) => {
    if (mayQuote && isScript(`(async () => { ${code.slice(0, at)}enum ${code.slice(at)}\n})`)) return call;
    staticImports.push(JSON.parse(specifier) as string);
    return `__importNow(${specifier})`;
  });

  // An `await` is a syntax error in a static block, whereas a function would take `await (x)` for a call.
  const awaits =
    commonJs === undefined && /\bawait\b/.test(syncCode) && !isScript(`(class { static { ${syncCode}\n} })`);
  const runsAsCommonJs = commonJs !== undefined || (settings?.format ?? 'module') !== 'module';
  // As in Node.js, a stack has the path of a CommonJS script, which packages such as `bindings` compare with `__filename`.
  const hasPath = commonJs !== undefined && (isLibrary || !UNESCAPED_BY_INSPECTOR.test(file));
  const compile = <Result>(keyword: string, body: string): ((scope: ModuleScope) => Result) => {
    // The inner function lets the module declare a name such as `require` itself.
    // It is called from outside this text, because stack traces would otherwise show that call as a line of the user's file.
    const text = `((${PARAMETERS}) => (${keyword} function () { ${body}\n}))`;
    if (hookedCode === undefined) scriptTexts.set(file, text);
    const bind = runInThisContext(isLibrary ? text : text + sourceMapComment(url, source), {
      filename: hasPath ? file : url,
    }) as (scope: ModuleScope) => () => Result;
    return (scope) => bind(scope).call(runsAsCommonJs ? scope.exports : undefined);
  };
  let evaluateAsync: CompiledModule['evaluateAsync'] | undefined;

  const resolve = memoized((specifier) => resolveFrom(specifier, file));
  return {
    file,
    url,
    isCommonJs: commonJs !== undefined,
    isTypeScript: settings !== undefined,
    format: settings?.format ?? 'module',
    hasCallableNamespaces: settings?.hasCallableNamespaces === true,
    guessesDecorators: settings?.guessesDecorators === true,
    guessesFields: translation?.guessesFields === true,
    usedImports: isLibrary ? {} : (translation?.usedImports ?? {}),
    importAttributes: translation?.importAttributes ?? {},
    mayReachRealGlobal:
      (commonJs !== undefined && !file.endsWith('.json')) || /\b(Function\(|eval\b)/.test(code),
    staticImports,
    lazyImports: [...code.matchAll(LAZY_IMPORT)].map(([, , specifier]) => specifier!),
    evaluate: awaits ? undefined : compile<undefined>('', syncCode),
    evaluateAsync: (scope) => (evaluateAsync ??= compile<Promise<void>>('async', code))(scope),
    resolve,
    resolveRequired: requireResolver(file, isLibrary ? undefined : resolve),
  };
}

/** Makes a debugger show the file as it was written. Each line maps to itself. */
function sourceMapComment(url: string, source: string): string {
  const mappings = `AAAA${';AACA'.repeat(source.split('\n').length - 1)}`;
  const map = JSON.stringify({ version: 3, sources: [url], sourcesContent: [source], names: [], mappings });
  // Build tools would take the whole word for the source map of this file.
  return `\n//# ${'source'.concat('MappingURL')}=data:application/json;base64,${Buffer.from(map).toString('base64')}`;
}

/** Resolves as Node.js does. `resolveOwn` comes first for the user's files, which may be TypeScript. */
export function requireResolver(file: string, resolveOwn?: Resolver): Resolver {
  return memoized((specifier) => {
    try {
      const target = resolveOwn?.(specifier);
      if (target !== undefined && packageFolderOf(target) === packageFolderOf(file)) return target;
    } catch {
      // Node.js throws the error that callers of `require` expect.
    }
    return createRequire(file).resolve(specifier);
  });
}

/** Resolves as an `import` in a JavaScript file does. */
export const importResolver =
  (file: string): Resolver =>
  (specifier) =>
    resolveImport(specifier, file, plainJiti(file), true);

type Resolver = (specifier: string) => string;

/** Remembers failures too, because libraries look for their optional dependencies at every start. */
function memoized(resolve: Resolver): Resolver {
  const results = new Map<string, string | { readonly error: unknown }>();
  return (specifier) => {
    try {
      if (!results.has(specifier)) results.set(specifier, resolve(specifier));
    } catch (error) {
      results.set(specifier, { error });
    }

    const result = results.get(specifier)!;
    if (typeof result !== 'string') throw result.error;
    return result;
  };
}

const plainJiti = (file: string): JitiPackage.Jiti => (jitiWithoutPaths ??= createJiti(file, false));

function createJiti(file: string, tsconfigPaths: boolean): JitiPackage.Jiti {
  const jiti = createRequire(import.meta.url)('jiti') as typeof JitiPackage;
  return jiti.createJiti(file, { fsCache: false, tsconfigPaths });
}

/** CommonJS needs no translation, which would also make it strict. Returns undefined for other code. */
function asCommonJs(file: string, source: string): string | undefined {
  if (file.endsWith('.json')) return `module.exports = JSON.parse(${JSON.stringify(source)});`;

  const isBody = (text: string): boolean => isScript(`(function () { ${text}\n})`);
  const code = source.replace(/^#!/, '//');
  if (!/\.c?js$/.test(file) || !isBody(code)) return undefined;

  // Another reserved word is a syntax error only in place of a real dynamic import, and not in a string, a comment or a method's name.
  if (code.search(DYNAMIC_IMPORT) < 0 || isBody(code.replaceAll(DYNAMIC_IMPORT, 'enum'))) return code;
  return code.replaceAll(DYNAMIC_IMPORT, (word, at: number) =>
    isBody(`${code.slice(0, at)}enum${code.slice(at + word.length)}`) ? word : '__importLater',
  );
}

function isScript(text: string): boolean {
  try {
    new Script(text);
    return true;
  } catch {
    return false;
  }
}

function resolveImport(
  specifier: string,
  importer: string,
  jiti: JitiPackage.Jiti,
  isLibrary: boolean,
): string {
  if (isBuiltin(specifier)) return specifier;

  const urlOf = (name: string, resolver = jiti): string | undefined =>
    resolver.esmResolve(name, { try: true, parentURL: pathToFileURL(importer) });
  const urlByPaths = (): string | undefined => {
    try {
      // jiti knows only the `paths` of the nearest `tsconfig.json`, and not those of a project that it refers to.
      const mapped = jiti === jitiWithoutPaths ? urlOf(specifier, createJiti(importer, true)) : undefined;
      return (
        mapped ??
        pathsMatcherOf(importer)?.(specifier)
          .map((path) => urlOf(path))
          .find(Boolean)
      );
    } catch {
      // Only JavaScript gets here with a `tsconfig.json` that cannot be read, and does not need it.
      return undefined;
    }
  };
  const url = urlOf(specifier) ?? (isLibrary ? undefined : urlByPaths());
  if (url?.startsWith('file:') === false) return url;
  if (url !== undefined && statSync(fileURLToPath(url), { throwIfNoEntry: false })?.isFile())
    return fileURLToPath(url);

  // A project may use a Faultline that is installed globally.
  if (specifier === 'faultline')
    return fileURLToPath(builtModule(import.meta.url, '../../../harness/assert/index'));
  const message = `Cannot find module '${specifier}', which ${relative(process.cwd(), importer)} imports`;
  throw Object.assign(new Error(message), { code: 'ERR_MODULE_NOT_FOUND' });
}
