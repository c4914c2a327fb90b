/**
 * Resolves the types that decorator metadata names. `tsc` looks through enums, aliases and nullable types, also in other files,
 * whereas SWC sees one annotation at a time. So such an annotation is replaced, in the source, by the type that it stands for.
 */
import { existsSync, readFileSync } from 'node:fs';
import type * as Swc from '@swc/wasm';
import { loadSwc } from './typescript.ts';

export interface ResolvedTypes {
  readonly source: string;
  /** The other files that were read. */
  readonly dependencies: readonly string[];
}

type Declaration = Swc.TsTypeAliasDeclaration | Swc.TsEnumDeclaration;
interface Found {
  readonly declaration: Declaration;
  readonly file: string;
}

const MAX_DEPTH = 20;
const PRIMITIVES = ['string', 'number', 'boolean', 'bigint', 'symbol'];
const OF_LITERAL: Readonly<Record<string, string>> = {
  StringLiteral: 'string',
  TemplateLiteral: 'string',
  NumericLiteral: 'number',
  BooleanLiteral: 'boolean',
  BigIntLiteral: 'bigint',
};

/** `resolve` returns the file that an import names, or throws. Lines keep their numbers. */
export function resolveMetadataTypes(
  file: string,
  source: string,
  isStrict: boolean,
  resolve: (specifier: string, importer: string) => string,
): ResolvedTypes {
  const modules = new Map([[file, parse(file, source)]]);
  const root = modules.get(file);
  if (root === undefined) return { source, dependencies: [] };

  const imported = (specifier: string, importer: string): string | undefined => {
    try {
      const target = resolve(specifier, importer).replace(/\.([cm]?)js$/, '.d.$1ts');
      if (!modules.has(target) && /tsx?$/.test(target) && existsSync(target))
        modules.set(target, parse(target, readFileSync(target, 'utf8')));
      return modules.has(target) ? target : undefined;
    } catch {
      return undefined;
    }
  };

  function find(name: string, from: string | undefined, seen = new Set<string>()): Found | undefined {
    if (from === undefined || seen.has(`${name} ${from}`)) return undefined;
    seen.add(`${name} ${from}`);
    const body = modules.get(from)?.body ?? [];

    for (const item of body) {
      const declaration = item.type === 'ExportDeclaration' ? item.declaration : item;
      if (declaration.type === 'TsTypeAliasDeclaration' || declaration.type === 'TsEnumDeclaration') {
        if (declaration.id.value === name) return { declaration, file: from };
      } else if (declaration.type === 'ClassDeclaration' && declaration.identifier.value === name)
        return undefined;
    }
    for (const item of body) {
      const original = originalName(item, name);
      if (original === undefined) continue;
      const specifier = (item as { source?: Swc.StringLiteral | null }).source?.value;
      const found = find(original, specifier === undefined ? from : imported(specifier, from), seen);
      if (found !== undefined) return found;
    }
    return undefined;
  }

  const membersOf = (union: Swc.TsUnionType): readonly Swc.TsType[] =>
    union.types.filter(
      (type) => isStrict || type.type !== 'TsKeywordType' || !/^(null|undefined)$/.test(type.kind),
    );

  /** Returns a type that SWC serializes as `tsc` does the given one, or undefined if that is not known. */
  function plainType(type: Swc.TsType, from: string, depth = 0): string | undefined {
    if (depth > MAX_DEPTH) return undefined;
    const inner = (one: Swc.TsType): string | undefined => plainType(one, from, depth + 1);
    switch (type.type) {
      case 'TsKeywordType':
        return PRIMITIVES.includes(type.kind) ? type.kind : undefined;
      case 'TsLiteralType':
        return OF_LITERAL[type.literal.type];
      case 'TsArrayType':
      case 'TsTupleType':
        return 'unknown[]';
      case 'TsFunctionType':
        return 'Function';
      case 'TsParenthesizedType':
        return inner(type.typeAnnotation);
      case 'TsTypeOperator':
        return type.op === 'readonly' ? inner(type.typeAnnotation) : undefined;
      case 'TsUnionType':
        return onlyOf(membersOf(type).map(inner));
      case 'TsIntersectionType':
        return depth === 0 ? undefined : type.types.map(inner).find((one) => PRIMITIVES.includes(one ?? ''));
      case 'TsTypeReference': {
        const { typeName } = type;
        const name = typeName.type === 'Identifier' ? typeName : typeName.left;
        const found = name.type === 'Identifier' ? find(name.value, from) : undefined;
        if (found?.declaration.type === 'TsEnumDeclaration') return typeOfEnum(found.declaration);
        return found && name === typeName
          ? plainType(found.declaration.typeAnnotation, found.file, depth + 1)
          : undefined;
      }
      default:
        return undefined;
    }
  }

  let bytes = Buffer.from(source);
  const rangeOf = ({ span }: Swc.TsType): [number, number] =>
    [span.start, span.end].map((at) => at - root.span.start - 1) as [number, number];
  for (const type of annotationsOfClasses(root).sort((a, b) => b.span.start - a.span.start)) {
    const [only, other] = type.type === 'TsUnionType' ? membersOf(type) : [];
    const text =
      plainType(type, file) ?? (only && !other ? bytes.toString('utf8', ...rangeOf(only)) : undefined);
    if (text === undefined) continue;

    const [start, end] = rangeOf(type);
    const lineCount = (lines: string): number => lines.split('\n').length;
    const breaks = '\n'.repeat(lineCount(bytes.toString('utf8', start, end)) - lineCount(text));
    bytes = Buffer.concat([bytes.subarray(0, start), Buffer.from(breaks + text), bytes.subarray(end)]);
  }
  return { source: bytes.toString(), dependencies: [...modules.keys()].slice(1) };
}

/** Returns undefined after a syntax error, which the translation reports. The semicolon marks where SWC's positions begin. */
function parse(file: string, source: string): Swc.Module | undefined {
  try {
    const options = { syntax: 'typescript', decorators: true, tsx: file.endsWith('x') } as const;
    return loadSwc().parseSync(`;${source.replace(/^#!/, '//')}`, options);
  } catch {
    return undefined;
  }
}

/** Returns what `name` is called in the module from which `item` imports or exports it, if it does. */
function originalName(item: Swc.ModuleItem, name: string): string | undefined {
  if (item.type === 'ExportAllDeclaration') return name;
  if (item.type !== 'ImportDeclaration' && item.type !== 'ExportNamedDeclaration') return undefined;

  for (const one of item.specifiers) {
    if (one.type === 'ImportSpecifier' && one.local.value === name) return (one.imported ?? one.local).value;
    if (one.type === 'ExportSpecifier' && (one.exported ?? one.orig).value === name) return one.orig.value;
  }
  return undefined;
}

const onlyOf = (types: readonly (string | undefined)[]): string | undefined =>
  new Set(types).size === 1 ? types[0] : undefined;

function typeOfEnum({ members }: Swc.TsEnumDeclaration): string {
  const types = members.map(({ init }) => (OF_LITERAL[init?.type ?? ''] === 'string' ? 'string' : 'number'));
  return members.length === 0 ? 'number' : (onlyOf(types) ?? 'object');
}

/** Returns the types of the fields, parameters and results of all classes. */
function annotationsOfClasses(node: unknown, found: Swc.TsType[] = []): Swc.TsType[] {
  if (typeof node !== 'object' || node === null) return found;

  const typeOf = (pattern: object): Swc.TsTypeAnnotation | undefined => {
    const { typeAnnotation, pat, param, left } = pattern as Partial<Record<string, object>>;
    const inner = pat ?? param ?? left;
    return (typeAnnotation as Swc.TsTypeAnnotation | undefined) ?? (inner && typeOf(inner));
  };
  const member = node as Swc.ClassMember;
  const annotations =
    member.type === 'ClassProperty'
      ? [member.typeAnnotation]
      : member.type === 'Constructor'
        ? member.params.map(typeOf)
        : member.type === 'ClassMethod'
          ? [member.function.returnType, ...member.function.params.map(typeOf)]
          : [];
  found.push(...annotations.flatMap((one) => one?.typeAnnotation ?? []));

  for (const child of Object.values(node)) annotationsOfClasses(child, found);
  return found;
}
