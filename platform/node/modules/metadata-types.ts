/**
 * Resolves the types that decorator metadata names. `tsc` looks through enums, aliases and nullable types, also in other files,
 * whereas SWC sees one annotation at a time. So such an annotation is replaced, in the source, by the type that it stands for.
 */
import type * as Swc from '@swc/wasm';
import type { Declarations } from './declarations.ts';

const MAX_DEPTH = 20;
const PRIMITIVES = ['string', 'number', 'boolean', 'bigint', 'symbol'];
const OF_LITERAL: Readonly<Record<string, string>> = {
  StringLiteral: 'string',
  TemplateLiteral: 'string',
  NumericLiteral: 'number',
  BooleanLiteral: 'boolean',
  BigIntLiteral: 'bigint',
};

/** Lines keep their numbers. */
export function resolveMetadataTypes(
  file: string,
  source: string,
  isStrict: boolean,
  declarations: Declarations,
): string {
  const root = declarations.parse(file, source);
  if (root === undefined) return source;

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
        let name = typeName;
        while (name.type !== 'Identifier') name = name.left;
        const found = declarations.find(name.value, from);
        if (found?.declaration?.type === 'TsEnumDeclaration') return typeOfEnum(found.declaration);

        const aliased =
          found?.declaration?.type === 'TsTypeAliasDeclaration' && name === typeName
            ? plainType(found.declaration.typeAnnotation, found.file, depth + 1)
            : undefined;
        // SWC would look for a value of that name at run time, and so keep its import.
        return aliased ?? (found?.isValue === false ? 'object' : undefined);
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
  return bytes.toString();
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
