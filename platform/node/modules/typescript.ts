/** What a project's `tsconfig.json` makes of a TypeScript file. SWC applies those options, which jiti ignores. */
import { readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join, resolve, sep } from 'node:path';
import type * as Swc from '@swc/wasm';
import {
  createFilesMatcher,
  createPathsMatcher,
  getTsconfig,
  parseTsconfig,
  type TsConfigResult,
} from 'get-tsconfig';

/** The options that change what a class does. */
export interface ClassOptions {
  readonly useDefineForClassFields: boolean;
  readonly legacyDecorator: boolean;
  readonly decoratorMetadata: boolean;
  readonly verbatimModuleSyntax: boolean;
}

/** How a file imports CommonJS. It is `open` if that depends on the tool that builds the project. */
export type ImportFormat = 'module' | 'commonjs' | 'open';

export interface TypeScriptSettings {
  readonly classes: ClassOptions;
  readonly format: ImportFormat;
  /** Whether `import * as` gives the value of `module.exports` itself, as it does without `esModuleInterop`. */
  readonly hasCallableNamespaces: boolean;
  /** Present if the project asks for decorator metadata, which depends on `strictNullChecks`. */
  readonly metadata: { readonly isStrict: boolean } | undefined;
  /** Whether the file seems to have decorators, and no `tsconfig.json` says of which kind. */
  readonly guessesDecorators: boolean;
  /** Whether the file has a class whose fields `tsc` would assign and Node.js would define, and either may run it. */
  readonly guessesFields: boolean;
  /** Whether an import loads its module even if the file uses nothing of it. */
  readonly keepsImports: boolean;
}

const COMPILERS = ['typescript', '@typescript/native-preview'];
const TARGET_WITHOUT_FIELDS = /^es(3|5|6|201\d|202[01])$/i;
export const DECORATOR = /(?:^|[({,;]|\bexport)[ \t]*@[A-Za-z_$][\w$.]*[\s(]/m;
const PARAMETER_PROPERTY =
  /\bconstructor\s*\((?:[^()]|\([^()]*\))*?\b(private|protected|public|readonly)\s+[\w$]/;
/** Only code with standard decorators uses these. */
const OF_STANDARD_DECORATORS = /DecoratorContext\b|\.addInitializer\(|\baccessor +[#\w]+ *[=:;]/;

/** `hasProject` is false for a library, whose `tsconfig.json` was for its build. */
export function typeScriptSettingsOf(file: string, source: string, hasProject: boolean): TypeScriptSettings {
  const project = hasProject ? projectOf(file) : undefined;
  const options = project?.config.compilerOptions ?? {};
  const isIncluded = project !== undefined && isPartOf(project, file);
  const isDeclared = isIncluded || options.experimentalDecorators !== undefined;
  // A file beside a project has its format too, unless `package.json` says otherwise.
  const hasItsFormat = isIncluded || packageTypeOf(dirname(file)) !== 'module';
  const module = (hasItsFormat && options.module?.toLowerCase()) || '';
  const format = formatOf(file, module);
  // TypeScript 6 changed the defaults of `target`, `strict` and `esModuleInterop`.
  const hasOldDefaults = project === undefined || (typeScriptVersionAt(dirname(project.path)) ?? 5) < 6;
  // Unless `module` implies another, the default target of TypeScript 5 is ES5. Other tools define fields.
  const lacksTarget =
    isIncluded && hasOldDefaults && options.target === undefined && !module.startsWith('node');
  const runner = lacksTarget ? runnerOf(options, format, source) : 'other';
  const target = options.target ?? (runner === 'other' ? 'esnext' : 'es5');
  // Without a declaration, decorators are legacy ones, as they are for jiti alone.
  const legacyDecorator = isDeclared
    ? options.experimentalDecorators === true
    : !OF_STANDARD_DECORATORS.test(source);
  return {
    classes: {
      useDefineForClassFields: options.useDefineForClassFields ?? !TARGET_WITHOUT_FIELDS.test(target),
      legacyDecorator,
      decoratorMetadata: legacyDecorator && (options.emitDecoratorMetadata ?? !isDeclared),
      verbatimModuleSyntax: isIncluded && options.verbatimModuleSyntax === true,
    },
    format,
    hasCallableNamespaces: isIncluded && format !== 'module' && !(options.esModuleInterop ?? !hasOldDefaults),
    metadata:
      legacyDecorator && options.emitDecoratorMetadata === true
        ? { isStrict: options.strictNullChecks ?? options.strict ?? !hasOldDefaults }
        : undefined,
    guessesDecorators: hasProject && !isDeclared && DECORATOR.test(source),
    guessesFields: runner === 'either' && !('useDefineForClassFields' in options) && /\bclass\b/.test(source),
    keepsImports: options.verbatimModuleSyntax === true,
  };
}

/** Tells from a project and a file whether `tsc` compiles the file, or another tool runs it, such as Node.js. */
function runnerOf(
  options: NonNullable<TsConfigResult['config']['compilerOptions']>,
  format: ImportFormat,
  source: string,
): 'tsc' | 'other' | 'either' {
  if (options.noEmit === true) return 'other';
  // Node.js runs neither imports in CommonJS, nor syntax that it would have to rewrite.
  if (format === 'commonjs' || DECORATOR.test(source) || PARAMETER_PROPERTY.test(source)) return 'tsc';
  if (options.erasableSyntaxOnly || options.rewriteRelativeImportExtensions || options.emitDeclarationOnly)
    return 'other';

  const isModule = format === 'module' || /^(es|preserve)/i.test(options.module ?? '');
  return isModule && options.outDir === undefined ? 'other' : 'either';
}

const includes = (project: TsConfigResult, file: string): boolean =>
  createFilesMatcher(project)(file) !== undefined;

/** A project that lists its entry points in `files` also has what they import, which is taken to be all that lies beside them. */
function isPartOf(project: TsConfigResult, file: string): boolean {
  const { files = [], include } = project.config;
  const liesBeside = (entry: string): boolean =>
    file.startsWith(dirname(resolve(dirname(project.path), entry)) + sep);
  return (
    includes(project, file) ||
    (!include?.length && packageTypeOf(dirname(file)) !== 'module' && files.some(liesBeside))
  );
}

/** Returns a function that lists the paths for which a specifier may stand, by the `paths` of the file's project. */
export function pathsMatcherOf(file: string): ((specifier: string) => readonly string[]) | undefined {
  const project = projectOf(file);
  return project?.config.compilerOptions?.paths && (createPathsMatcher(project) ?? undefined);
}

/** The nearest `tsconfig.json` may only refer to the ones that apply. */
function projectOf(file: string): TsConfigResult | undefined {
  const nearest = getTsconfig(dirname(file));
  if (nearest === null) return undefined;

  const referenced = (nearest.config.references ?? []).flatMap(({ path }) => {
    const target = resolve(dirname(nearest.path), path);
    const configFile = target.endsWith('.json') ? target : join(target, 'tsconfig.json');
    try {
      return { path: configFile, config: parseTsconfig(configFile) };
    } catch {
      return [];
    }
  });
  return [nearest, ...referenced].find((one) => includes(one, file)) ?? nearest;
}

function formatOf(file: string, module: string): ImportFormat {
  if (/\.[cm]ts$/.test(file)) return file.endsWith('.cts') ? 'commonjs' : 'module';
  if (module === 'commonjs') return 'commonjs';
  if (packageTypeOf(dirname(file)) === 'module') return 'module';
  return module.startsWith('node') ? 'commonjs' : 'open';
}

/** Returns the major version of the compiler that the project in `folder` has installed, or else of the one that it asks for. */
function typeScriptVersionAt(folder: string): number | undefined {
  const folders = [folder];
  while (dirname(folders.at(-1)!) !== folders.at(-1)) folders.push(dirname(folders.at(-1)!));
  const versions = folders.values().flatMap((one) => {
    const { dependencies, devDependencies } = manifestIn(one) ?? {};
    const asked = { ...dependencies, ...devDependencies };
    return COMPILERS.map((name) => manifestIn(join(one, 'node_modules', name))?.version ?? asked[name]);
  });
  // A range may follow the name of an alias, as in `npm:@typescript/typescript6@^6.0.2`.
  return versions
    .map((version) =>
      /^(latest|next|\*)$/.test(version ?? '')
        ? Infinity
        : Number(/^(?:npm:.+@)?[~^>=v ]*(\d+)/.exec(version ?? '')?.[1]),
    )
    .find((major) => major > 0);
}

interface Manifest {
  readonly type?: unknown;
  readonly version?: string;
  readonly dependencies?: { readonly [name: string]: string };
  readonly devDependencies?: Manifest['dependencies'];
}

function manifestIn(folder: string): Manifest | undefined {
  try {
    return JSON.parse(readFileSync(join(folder, 'package.json'), 'utf8').replace(/^\uFEFF/, '')) as Manifest;
  } catch {
    return undefined;
  }
}

function packageTypeOf(folder: string): unknown {
  const manifest = manifestIn(folder);
  return manifest !== undefined || dirname(folder) === folder
    ? manifest?.type
    : packageTypeOf(dirname(folder));
}

export const loadSwc = (): typeof Swc => createRequire(import.meta.url)('@swc/wasm') as typeof Swc;

/** Returns JavaScript and its source map. Throws a `SyntaxError` whose `line` is that of the source. */
export function stripTypes(
  file: string,
  source: string,
  classes: ClassOptions,
): { readonly code: string; readonly map: string } {
  const swc = loadSwc();
  const transform = (type: 'es6' | 'commonjs'): Swc.Output =>
    swc.transformSync(source, {
      filename: file,
      swcrc: false,
      sourceMaps: true,
      inputSourceMap: false,
      isModule: true,
      module: { type },
      jsc: {
        target: 'es2022',
        experimental: { keepImportAssertions: true },
        parser: { syntax: 'typescript', decorators: true, tsx: file.endsWith('x') },
        transform: {
          ...classes,
          ...(!classes.legacyDecorator && { decoratorVersion: '2023-11' as '2022-03' }),
        },
      },
    });

  try {
    return transform('es6') as Required<Swc.Output>;
  } catch {
    try {
      // Only CommonJS has `import x = require()` and `export =`.
      return transform('commonjs') as Required<Swc.Output>;
    } catch (error) {
      const [, message = String(error), line = 1] = /^\s*x (.+)[^]*?:(\d+):\d+\]/.exec(String(error)) ?? [];
      const marked = /^ *(\d+) \|.*\n *: .*\^/m.exec(String(error))?.[1];
      throw Object.assign(new SyntaxError(message), { line: Number(marked ?? line) });
    }
  }
}
