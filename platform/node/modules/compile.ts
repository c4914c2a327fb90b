/**
 * Compiles a user's JavaScript or TypeScript file into a function that evaluates it, and resolves its imports.
 * jiti does the translation. It keeps every statement on its line, so stack traces need no source map.
 */
import { mkdirSync, readFileSync, statSync } from 'node:fs';
import { createRequire, isBuiltin } from 'node:module';
import { relative } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { runInThisContext, Script } from 'node:vm';
import type * as JitiPackage from 'jiti';
import { builtModule } from '../built.ts';
import { cacheFolder } from '../cache-folder.ts';

/** What the code of a module refers to, besides globals. The names that begin with `jiti` are those in jiti's output. */
export interface ModuleScope {
  readonly exports: object;
  readonly module: { exports: unknown };
  readonly require: unknown;
  readonly __filename: string;
  readonly __dirname: string;
  readonly __importMeta: object;
  /** Performs a static import without waiting. */
  readonly __importNow: (specifier: string) => unknown;
  readonly jitiImport: (specifier: string) => Promise<unknown>;
  readonly jitiESMResolve: (specifier: string) => string;
}

export interface CompiledModule {
  readonly file: string;
  readonly staticImports: readonly string[];
  /** The dynamic imports and `require` calls whose argument is a string literal. */
  readonly lazyImports: readonly string[];
  /** Undefined if the module has a top-level `await`. */
  readonly evaluate: ((scope: ModuleScope) => void) | undefined;
  readonly evaluateAsync: (scope: ModuleScope) => Promise<void>;
  /** Returns the path of a file, or the name of a built-in module. Throws if there is no such module. */
  readonly resolve: (specifier: string) => string;
}

const TYPESCRIPT_FILE = /\.[cm]?tsx?$/;

const PARAMETERS =
  '{ exports, module, require, __filename, __dirname, __importMeta, __importNow, jitiImport, jitiESMResolve }';
const STATIC_IMPORT = /\bawait jitiImport\(("[^"]+")\)/g;
const LAZY_IMPORT = /(?:=> jitiImport|\brequire)\(\s*(["'])([^"']+)\1\s*\)/g;
const SYNTAX_ERROR = /^exports\.__JITI_ERROR__ = (.*)/;

const scriptTexts = new Map<string, string>();

/** Returns the text that V8 has compiled for a file, to which the offsets of its coverage refer. */
export function compiledTextOf(file: string): string | undefined {
  return scriptTexts.get(file);
}

/** Throws a `SyntaxError` that names the line. */
export function compileModule(file: string): CompiledModule {
  const jiti = createJiti(file);
  const code = translate(file, jiti);
  const syncCode = code.replaceAll(STATIC_IMPORT, '__importNow($1)');

  // An `await` is a syntax error in a static block, whereas a function would take `await (x)` for a call.
  const awaits = /\bawait\b/.test(syncCode) && !isScript(`(class { static { ${syncCode}\n} })`);
  const compile = <Run>(keyword: string, body: string): Run => {
    // The inner function lets the module declare a name such as `require` itself.
    const text = `((${PARAMETERS}) => (${keyword} function () { ${body}\n}).call(exports))`;
    scriptTexts.set(file, text);
    return runInThisContext(text, { filename: pathToFileURL(file).href }) as Run;
  };
  let evaluateAsync: CompiledModule['evaluateAsync'] | undefined;

  const resolved = new Map<string, string>();
  return {
    file,
    staticImports: [...code.matchAll(STATIC_IMPORT)].map(([, text]) => JSON.parse(text!) as string),
    lazyImports: [...code.matchAll(LAZY_IMPORT)].map(([, , specifier]) => specifier!),
    evaluate: awaits ? undefined : compile<NonNullable<CompiledModule['evaluate']>>('', syncCode),
    evaluateAsync: (scope) =>
      (evaluateAsync ??= compile<CompiledModule['evaluateAsync']>('async', code))(scope),
    resolve(specifier) {
      if (!resolved.has(specifier)) resolved.set(specifier, resolveImport(specifier, file, jiti));
      return resolved.get(specifier)!;
    },
  };
}

function createJiti(file: string): JitiPackage.Jiti {
  const jiti = createRequire(import.meta.url)('jiti') as typeof JitiPackage;
  return jiti.createJiti(file, { fsCache: usableCacheFolder() ?? false, tsconfigPaths: true });
}

/** Translating takes half a second in each process, because it loads Babel. The folder is private, since it holds the user's code. */
function usableCacheFolder(): string | undefined {
  const folder = cacheFolder('modules');
  try {
    if (folder !== undefined) mkdirSync(folder, { recursive: true, mode: 0o700 });
    return folder;
  } catch {
    return undefined;
  }
}

function translate(file: string, jiti: JitiPackage.Jiti): string {
  const source = readFileSync(file, 'utf8').replace(/^\uFEFF/, '');
  if (file.endsWith('.json')) return `module.exports = JSON.parse(${JSON.stringify(source)});`;

  // CommonJS needs no translation, which would also make it strict.
  const isCommonJs = /\.c?js$/.test(file) && !/\bimport\(/.test(source) && isScript(source);
  if (isCommonJs) return source.replace(/^#!/, '//');

  const code = jiti.transform({ source, filename: file, ts: TYPESCRIPT_FILE.test(file), async: true });
  const error = SYNTAX_ERROR.exec(code)?.[1];
  if (error !== undefined) {
    const { message, line } = JSON.parse(error) as { message: string; line: number };
    throw new SyntaxError(`${message.trim()} (${relative(process.cwd(), file)}:${line})`);
  }

  // jiti replaces only the common members of `import.meta`.
  const hasImportMeta = code.includes('import.meta') && !isScript(`(async () => { ${code}\n})`);
  return hasImportMeta ? code.replaceAll('import.meta', '__importMeta') : code;
}

function isScript(text: string): boolean {
  try {
    new Script(text);
    return true;
  } catch {
    return false;
  }
}

function resolveImport(specifier: string, importer: string, jiti: JitiPackage.Jiti): string {
  if (isBuiltin(specifier)) return specifier;

  const url = jiti.esmResolve(specifier, { try: true });
  if (url?.startsWith('file:') === false) return url;
  if (url !== undefined && statSync(fileURLToPath(url), { throwIfNoEntry: false })?.isFile())
    return fileURLToPath(url);

  // A project may use a Faultline that is installed globally.
  if (specifier === 'faultline')
    return fileURLToPath(builtModule(import.meta.url, '../../../harness/assert/index'));
  const message = `Cannot find module '${specifier}', which ${relative(process.cwd(), importer)} imports`;
  throw Object.assign(new Error(message), { code: 'ERR_MODULE_NOT_FOUND' });
}
