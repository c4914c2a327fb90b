/**
 * Parses the YAML of a plan and maps fields back to source positions.
 *
 * The result is plain data: tags outside the core schema are rejected, and aliases, length and nesting are limited.
 */
import {
  Composer,
  Lexer,
  Parser,
  YAMLParseError,
  isAlias,
  isMap,
  isScalar,
  isSeq,
  visit,
  type Alias,
  type CST,
  type Document,
  type Node,
  type ParsedNode,
  type YAMLError,
} from 'yaml';
import { toExactData } from './wide-integers.ts';
import { findLookAlike, diagnoseLookAlikes } from './look-alikes.ts';
import { inBackticks, type Path, type SourceRange, type SyntaxDiagnostic } from './fields/diagnostic.ts';

/** The maximum length of a plan, enough to list about 15,000 operations. */
export const MAX_CHARS = 2 ** 20;
/** The maximum number of fields in a mapping, because the parser's duplicate-key check takes quadratic time. */
const MAX_FIELDS = 1000;
const MAX_ALIASES = 100;
const MAX_DEPTH = 50;

export interface YamlSource {
  readonly file: string;
  readonly text: string;
  readonly doc: Document;
}

interface YamlParseResult {
  readonly doc?: Document;
  readonly mistakes: readonly SyntaxDiagnostic[];
}

/** The most recent texts with their results. Loading a plan asks for it and its bases several times. */
const parseCache = new Map<string, YamlParseResult>();
const MAX_CACHED_SOURCES = 16;

/** Returns the syntax errors, and the document if it is usable. The caller may change the document. */
export function parseYaml(text: string): YamlParseResult {
  const parsed = parseCache.get(text) ?? parseYamlUncached(text);
  parseCache.delete(text);
  parseCache.set(text, parsed);
  if (parseCache.size > MAX_CACHED_SOURCES) parseCache.delete(parseCache.keys().next().value!);
  return parsed.doc === undefined ? parsed : { ...parsed, doc: parsed.doc.clone() };
}

function parseYamlUncached(text: string): YamlParseResult {
  const emptyRange = { start: 0, end: 0 };
  if (text.length > MAX_CHARS) {
    const message = `a plan has at most ${MAX_CHARS} characters, this has ${text.length}`;
    return { mistakes: [{ ...emptyRange, message }] };
  }
  const tokens = tokensOf(text);
  const { depth, fields } = measureDepthAndFields(tokens ?? []);
  if (tokens === undefined || depth > MAX_DEPTH)
    return { mistakes: [{ ...emptyRange, message: `nested more than ${MAX_DEPTH} levels deep` }] };
  if (fields > MAX_FIELDS)
    return { mistakes: [{ ...emptyRange, message: `a mapping of more than ${MAX_FIELDS} fields` }] };
  const doc = documentOf(tokens, text.length);
  const mistakes = [...doc.errors, ...doc.warnings].map((error) => syntaxDiagnostic(error, text));
  // After any error other than a duplicate key, the parsed document may not be what the author intended.
  const broken = [...doc.errors, ...doc.warnings].some(({ code }) => code !== 'DUPLICATE_KEY');
  const cause = broken ? findLookAlike(text) : undefined;
  if (broken) return { mistakes: cause === undefined ? mistakes : [cause] };
  const others = diagnoseLookAlikes(doc, text);
  return others.length > 0 ? { mistakes: others } : { doc, mistakes };
}

/** Converts the document to plain data or returns errors. Aliases can make the data shared or cyclic. `path` is the place of the document in a plan. */
export function documentToPlainData(
  doc: Document,
  path: Path = [],
): { readonly data: unknown } | { readonly mistakes: readonly SyntaxDiagnostic[] } {
  const aliases: Alias[] = [];
  visit(doc as Document<ParsedNode>, { Alias: (_, alias) => void aliases.push(alias) });
  const tooMany = (alias: Alias | undefined): SyntaxDiagnostic => ({
    ...(sourceRangeOf(alias) ?? { start: 0, end: 0 }),
    message: `aliases expand to more than ${MAX_ALIASES} nodes`,
    hint: 'replace the aliases with their values',
  });
  if (aliases.length > MAX_ALIASES) return { mistakes: [tooMany(aliases[MAX_ALIASES])] };
  const dangling = aliases.filter((alias) => alias.resolve(doc) === undefined);
  if (dangling.length > 0) {
    const message = 'this alias has no anchor before it';
    return {
      mistakes: dangling.map((alias) => ({ ...(sourceRangeOf(alias) ?? { start: 0, end: 0 }), message })),
    };
  }
  try {
    return { data: toExactData(doc, path, MAX_ALIASES) };
  } catch (error) {
    // The YAML library throws a ReferenceError at its own alias limit, which also counts nested aliases.
    if (error instanceof ReferenceError) return { mistakes: [tooMany(aliases[0])] };
    throw error;
  }
}

/**
 * Returns the source range of a field's name or value, or of its parent if the field is missing. Returns undefined if
 * the field was set by a command-line option.
 */
export function locateField(doc: Document, path: Path, at: 'name' | 'value'): SourceRange | undefined {
  let node: unknown = doc.contents;
  let place = sourceRangeOf(node);
  for (const [depth, step] of path.entries()) {
    if (isAlias(node)) node = node.resolve(doc);
    let name: unknown;
    if (isMap(node)) {
      const pair = node.items.findLast(({ key }) => yamlKeyName(key) === String(step));
      if (pair === undefined) return place;
      name = pair.key;
      node = pair.value;
    } else {
      const item: unknown = isSeq(node) ? node.items[Number(step)] : undefined;
      if (item === undefined) return place;
      name = node = item;
    }
    const last = depth === path.length - 1;
    const value = node === null ? sourceRangeOf(name) : sourceRangeOf(node);
    if (last) return at === 'value' ? value : sourceRangeOf(name);
    if (value === undefined) return undefined;
    place = sourceRangeOf(name);
  }
  return place;
}

/** Converts a source range to a 1-based line and column, the line's text and the length to underline. */
export function toLineAndColumn(text: string, { start, end }: SourceRange) {
  const from = start === 0 ? 0 : text.lastIndexOf('\n', start - 1) + 1;
  const line = text.slice(0, from).split('\n').length;
  const to = text.indexOf('\n', from);
  const excerpt = text.slice(from, to < 0 ? undefined : to).replace(/\r$/, '');
  const before = Math.min(start - from, excerpt.length);
  return {
    line,
    column: before + 1,
    excerpt: { text: excerpt, length: Math.max(1, Math.min(end - start, excerpt.length - before)) },
  };
}

function syntaxDiagnostic({ code, message, pos: [start, end] }: YAMLError, text: string): SyntaxDiagnostic {
  const place = { start, end };
  switch (code) {
    case 'DUPLICATE_KEY':
      return {
        ...place,
        message: `${inBackticks(text.slice(start).split(/[\s:,}]/, 1)[0]!)} is given twice`,
        hint: 'keep one of them',
      };
    case 'MULTIPLE_DOCS':
      return {
        ...place,
        message: 'a second document starts here; a file holds one plan',
        hint: 'move it to a separate file',
      };
    case 'TAG_RESOLVE_FAILED':
      return {
        ...place,
        message: `tags are not allowed in a plan: ${inBackticks(text.slice(start, end))}`,
        hint: 'remove the tag',
      };
    case 'TAB_AS_INDENT':
      return { ...place, message: 'tab used for indentation', hint: 'indent YAML with spaces' };
    case 'BLOCK_AS_IMPLICIT_KEY':
    case 'BAD_SCALAR_START':
      return {
        ...place,
        message: `invalid YAML: ${message}`,
        hint: 'quote strings that contain special characters',
      };
    default:
      return { ...place, message: `invalid YAML: ${message}` };
  }
}

function sourceRangeOf(node: unknown): SourceRange | undefined {
  const range = (node as Partial<Node> | null)?.range;
  return range ? { start: range[0], end: range[1] } : undefined;
}

/** Returns the key as `toJS` would convert it. */
function yamlKeyName(key: unknown): string | undefined {
  if (key === null) return '';
  // Fields set by a command-line option have plain string keys.
  if (typeof key === 'string') return key;
  return isScalar(key) ? String(key.value ?? '') : undefined;
}

/** Runs the parser's first stage. Returns undefined as soon as the text is certainly nested too deeply. */
function tokensOf(text: string): readonly CST.Token[] | undefined {
  const parser = new Parser();
  const tokens: CST.Token[] = [];
  for (const lexeme of new Lexer().lex(text)) {
    tokens.push(...parser.next(lexeme));
    if (parser.stack.length > 2 * MAX_DEPTH) return undefined;
  }
  return [...tokens, ...parser.end()];
}

/** Runs the second stage, as `parseDocument` would. */
function documentOf(tokens: readonly CST.Token[], length: number): Document {
  const composer = new Composer({ version: '1.2', schema: 'core', prettyErrors: false, logLevel: 'error' });
  const [doc, second] = composer.compose(tokens, true, length);
  if (second !== undefined)
    doc!.errors.push(
      new YAMLParseError([second.range[0], second.range[1]], 'MULTIPLE_DOCS', 'several documents'),
    );
  return doc!;
}

/**
 * Measures the nesting depth and the largest mapping using the parser's first stage, which is iterative. The second
 * stage is recursive, and near the stack limit V8 may abort the process instead of throwing.
 */
function measureDepthAndFields(tokens: readonly CST.Token[]): {
  readonly depth: number;
  readonly fields: number;
} {
  let depth = 0;
  let fields = 0;
  const open: [CST.Token, number][] = tokens.map((token) => [token, 0]);
  for (let next = open.pop(); next !== undefined; next = open.pop()) {
    const [token, level] = next;
    depth = Math.max(depth, level);
    if (token.type === 'document' && token.value) open.push([token.value, level]);
    if (!('items' in token)) continue;
    const isMapping =
      token.type === 'block-map' || (token.type === 'flow-collection' && token.start.source === '{');
    if (isMapping) fields = Math.max(fields, token.items.length);
    for (const { key, value } of token.items) {
      if (key) open.push([key, level + 1]);
      if (value) open.push([value, level + 1]);
    }
  }
  return { depth, fields };
}
