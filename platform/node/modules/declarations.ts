/** Finds what a name in a TypeScript file refers to, following imports into other files and their declarations. */
import { existsSync, readFileSync } from 'node:fs';
import { dirname, resolve as resolvePath } from 'node:path';
import type * as Swc from '@swc/wasm';
import { loadSwc } from './typescript.ts';

export interface Found {
  /** Undefined if the name is imported from something that exists only for the type checker, and that could not be read. */
  readonly declaration?: Swc.TsTypeAliasDeclaration | Swc.TsEnumDeclaration | Swc.TsInterfaceDeclaration;
  readonly file: string;
  /** Whether the name also means something at run time. */
  readonly isValue: boolean;
}

/** Returns the file that an import names, or throws. */
export type Resolve = (specifier: string, importer: string) => string;

export class Declarations {
  /** The imports that name no module, each with its importer. */
  readonly missingImports: (readonly [specifier: string, importer: string])[] = [];
  readonly #modules = new Map<string, Swc.Module | undefined>();
  readonly #resolve: Resolve;

  constructor(resolve: Resolve) {
    this.#resolve = resolve;
  }

  /** The files that have been read or given. */
  get files(): readonly string[] {
    return [...this.#modules.keys()];
  }

  /** Returns undefined after a syntax error, which the translation reports. A semicolon before the text marks where positions begin. */
  parse(file: string, source: string): Swc.Module | undefined {
    try {
      const options = { syntax: 'typescript', decorators: true, tsx: file.endsWith('x') } as const;
      this.#modules.set(file, loadSwc().parseSync(`;${source.replace(/^#!/, '//')}`, options));
    } catch {
      this.#modules.set(file, undefined);
    }
    return this.#modules.get(file);
  }

  /** Returns the file that an import would load, if there is one. */
  moduleOf(specifier: string, importer: string): string | undefined {
    try {
      return this.#resolve(specifier, importer);
    } catch {
      this.missingImports.push([specifier, importer]);
      return undefined;
    }
  }

  /** Returns undefined for a class, a global, and a name whose declaration cannot be found. */
  find(name: string, file: string, seen = new Set<string>()): Found | undefined {
    if (seen.has(`${name} ${file}`)) return undefined;
    seen.add(`${name} ${file}`);
    const body = this.#modules.get(file)?.body ?? [];

    const declarations = body.map((item) => (item.type === 'ExportDeclaration' ? item.declaration : item));
    const kinds = declarations.filter((one) => declaredNames(one).includes(name));
    if (kinds.some(({ type }) => type === 'ClassDeclaration')) return undefined;
    const declaration = kinds.find(({ type }) => TYPE_DECLARATION.test(type)) as Found['declaration'];
    const isValue = kinds.some(({ type }) => !/^Ts(TypeAlias|Interface)/.test(type));
    if (kinds.length > 0) return declaration && { declaration, file, isValue };

    for (const item of body) {
      const original = originalName(item, name);
      if (original === undefined) continue;
      const specifier = (item as { source?: Swc.StringLiteral | null }).source?.value;
      if (specifier === undefined) return this.find(original, file, seen);

      const module = this.moduleOf(specifier, file);
      const typed = this.#read(module === undefined ? declarationFilesOf(specifier, file) : [module]);
      const found = typed === undefined ? undefined : this.find(original, typed, seen);
      if (item.type === 'ImportDeclaration' && module === undefined)
        return { file, ...found, isValue: false };
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** Parses the first of the files that exists. For JavaScript, that is its declaration file. */
  #read(candidates: readonly string[]): string | undefined {
    const file = candidates
      .map((one) => one.replace(/\.([cm]?)js$/, '.d.$1ts'))
      .find((one) => /tsx?$/.test(one) && existsSync(one));
    if (file !== undefined && !this.#modules.has(file)) this.parse(file, readFileSync(file, 'utf8'));
    return file;
  }
}

const TYPE_DECLARATION = /^Ts(TypeAlias|Enum|Interface)Declaration$/;

function declarationFilesOf(specifier: string, importer: string): readonly string[] {
  const path = resolvePath(dirname(importer), specifier);
  return specifier.startsWith('.')
    ? [`${path}.d.ts`, `${path}/index.d.ts`, ...(/js$/.test(path) ? [path] : [])]
    : [];
}

function declaredNames(item: Swc.ModuleItem): readonly unknown[] {
  if (item.type === 'VariableDeclaration') return item.declarations.map(({ id }) => Reflect.get(id, 'value'));
  const { id, identifier = id } = item as Partial<Record<'id' | 'identifier', Swc.Identifier>>;
  return [identifier?.value];
}

/** Returns what `name` is called in the module from which `item` imports or exports it, if it does. */
function originalName(item: Swc.ModuleItem, name: string): string | undefined {
  if (item.type === 'ExportAllDeclaration') return name;
  if (item.type !== 'ImportDeclaration' && item.type !== 'ExportNamedDeclaration') return undefined;

  for (const one of item.specifiers) {
    if (one.type === 'ImportSpecifier' && one.local.value === name) return (one.imported ?? one.local).value;
    if (/^Import(Default|Namespace)/.test(one.type) && (one as Swc.ImportSpecifier).local.value === name)
      return 'default';
    if (one.type === 'ExportSpecifier' && one.exported?.value === name) return one.orig.value;
    if (
      one.type === 'ExportSpecifier' &&
      !one.exported &&
      one.orig.value === name &&
      'source' in item &&
      item.source
    )
      return name;
  }
  return undefined;
}
