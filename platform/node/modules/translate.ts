/**
 * Translates an ES module or a TypeScript file into the body of a function, with jiti. Every statement stays on its line, so stack
 * traces need no source map.
 */
import { createHash, randomUUID } from 'node:crypto';
import { mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { SourceMap, type ImportAttributes, type SourceMapPayload, type SourceMapping } from 'node:module';
import { basename, join } from 'node:path';
import type { Jiti } from 'jiti';
import { formatPath } from '../../text/paths.ts';
import { cacheFolder } from '../cache-folder.ts';
import { Declarations, type Resolve } from './declarations.ts';
import { keepImports } from './kept-imports.ts';
import { resolveMetadataTypes } from './metadata-types.ts';
import { DECORATOR, stripTypes, type TypeScriptSettings } from './typescript.ts';
import { disguiseUsing, keepUsing } from './using.ts';

export interface Translation {
  readonly code: string;
  /** By specifier: the imported names whose values the code uses. */
  readonly usedImports: { readonly [specifier: string]: readonly string[] };
  /** By specifier: the attributes of the static imports that have any. */
  readonly importAttributes: { readonly [specifier: string]: ImportAttributes };
  /** The other files whose types have gone into the code. */
  readonly dependencies: readonly string[];
  /** The imports that were dropped from the code, or not followed, because they named no module. */
  readonly missingImports: Declarations['missingImports'];
  /** Whether a class has a field without a value, and the settings leave open whether that is defined. */
  readonly guessesFields: boolean;
}

/** The parts of Babel's interface that the plugins below use. */
interface SyntaxNode {
  readonly type: string;
  start?: number | null;
  loc?: { readonly start: Position; readonly end: Position } | null;
  readonly [field: string]: unknown;
}
interface Position {
  readonly line: number;
  readonly column: number;
}
interface NodePath {
  readonly node: SyntaxNode;
  readonly parent: SyntaxNode;
  readonly scope: {
    readonly bindings: {
      readonly [name: string]: { readonly path: NodePath; readonly referencePaths: readonly NodePath[] };
    };
  };
}
interface Babel {
  readonly types: {
    traverseFast(root: SyntaxNode, visit: (node: SyntaxNode) => void): void;
    removeComments(node: SyntaxNode): void;
  };
}

/** Raise this when a change here, or an upgrade of jiti or SWC, changes what is produced. */
const CACHE_VERSION = 6;
const SYNTAX_ERROR = /^exports\.__JITI_ERROR__ = (.*)/;
/** Babel calls an anonymous default export `_default`. A getter leaves that name in stack traces, and so in signatures. */
const DEFAULT_NAMING = `
;if (typeof exports.default === 'function' && exports.default.name === '_default') Reflect.defineProperty(exports.default, 'name', { get: () => 'default' });`;
/** jiti differs from `tsc` only in files with one of these words. Others are spared the time that SWC takes to load. */
const NEEDS_SWC = /\b(class|using)\b|\b(namespace|module)\s+[\w$.]+\s*\{/;

/** `settings` is present for TypeScript. Throws a `SyntaxError` that names the line. */
export function translate(
  file: string,
  source: string,
  jiti: Jiti,
  settings: TypeScriptSettings | undefined,
  resolve: Resolve,
): Translation {
  return cached(file, JSON.stringify([CACHE_VERSION, settings, source]), resolve, () => {
    const { classes, metadata } = settings ?? {};
    const fail = (message: string, line: number): never => {
      throw new SyntaxError(`${message.trim()} (${formatPath(file)}:${line})`);
    };

    const declarations = new Declarations(resolve);
    let typed = settings?.keepsImports ? keepImports(file, source, declarations) : source;
    if (metadata && DECORATOR.test(source))
      typed = resolveMetadataTypes(file, typed, metadata.isStrict, declarations);
    const guessesFields = settings?.guessesFields === true && hasBareField(declarations.parse(file, source));

    let stripped;
    try {
      stripped =
        classes && NEEDS_SWC.test(source)
          ? stripTypes(file, disguiseUsing(file, typed, declarations), classes)
          : undefined;
    } catch (error) {
      if (error instanceof SyntaxError) fail(error.message, Reflect.get(error, 'line') as number);
      throw error;
    }

    const map = stripped && new SourceMap(JSON.parse(stripped.map) as SourceMapPayload);
    const usedImports: Record<string, string[]> = {};
    const importAttributes: Record<string, ImportAttributes> = {};
    const { stackTraceLimit, prepareStackTrace } = Error;
    const code = jiti.transform({
      source: stripped?.code ?? typed,
      filename: file,
      ts: classes !== undefined && stripped === undefined,
      async: true,
      babel: {
        plugins: [
          collectImports(usedImports, classes !== undefined),
          keepAttributes(importAttributes),
          renameImportMeta,
          keepUsing,
          ...(map ? [restoreLines(map)] : []),
        ],
      },
    });
    // Babel changes these for good, so the user's stacks would depend on whether the translation was cached.
    Object.assign(Error, { stackTraceLimit, prepareStackTrace });

    const error = SYNTAX_ERROR.exec(code)?.[1];
    if (error === undefined) {
      const { files, missingImports } = declarations;
      const dependencies = files.filter((other) => other !== file);
      const naming = /\b_default\b/.test(code) && !/\b_default\b/.test(source) ? DEFAULT_NAMING : '';
      return {
        code: code + naming,
        usedImports,
        importAttributes,
        dependencies,
        missingImports,
        guessesFields,
      };
    }
    const { message, line, column } = JSON.parse(error) as { message: string } & Position;
    return fail(message, (map && sourceLineOf(map, { line, column })) ?? line);
  });
}

function hasBareField(node: unknown): boolean {
  if (typeof node !== 'object' || node === null) return false;
  const { type, value, declare, isAbstract } = node as Partial<Record<string, unknown>>;
  return (
    (type === 'ClassProperty' && !value && !declare && !isAbstract) || Object.values(node).some(hasBareField)
  );
}

/** A name that is only exported again, tested with `typeof` or used as a type may be missing, because it may be a type. So may one that TypeScript treats as optional. */
function collectImports(found: Record<string, string[]>, isTypeScript: boolean): () => object {
  const isTested = ({ node, parent }: NodePath): boolean =>
    parent['operator'] === 'typeof' ||
    (isTypeScript &&
      /^(Optional|Logical|If|Conditional)/.test(parent.type) &&
      ['callee', 'object', 'left', 'test'].some((part) => parent[part] === node));
  const isUse = ({ parent }: NodePath): boolean =>
    !/^(TS(?!As|NonNull|Satisfies)|Export(Specifier|Named|Default))/.test(parent.type);
  const Program = ({ scope }: NodePath): void => {
    for (const { path, referencePaths } of Object.values(scope.bindings)) {
      if (!/^Import(Default)?Specifier$/.test(path.node.type) || !referencePaths.some(isUse)) continue;
      if (referencePaths.some(isTested)) continue;

      const { name, value = 'default' } = (path.node['imported'] ?? {}) as { name?: string; value?: string };
      (found[(path.parent['source'] as { value: string }).value] ??= []).push(name ?? value);
    }
  };
  return () => ({ visitor: { Program } });
}

/** jiti drops the attributes of an import. Those of a static one go to `found`, and a dynamic one that has options bypasses jiti. */
function keepAttributes(found: Record<string, ImportAttributes>): (babel: Babel) => object {
  type Name = { readonly name?: string; readonly value: string };
  const visit = (node: SyntaxNode): void => {
    const { source, attributes, callee } = node as SyntaxNode & {
      readonly source: Name;
      readonly attributes?: readonly { readonly key: Name; readonly value: Name }[];
      readonly callee?: SyntaxNode;
    };
    if (/^(Import|Export)/.test(node.type) && attributes?.length)
      found[source.value] = Object.fromEntries(
        attributes.map(({ key, value }) => [key.name ?? key.value, value.value]),
      );
    if (callee?.type === 'Import' && (node['arguments'] as unknown[]).length > 1)
      Object.assign(callee, { type: 'Identifier', name: '__importLater' });
  };
  return ({ types }) => ({
    visitor: {},
    pre: ({ ast }: { readonly ast: SyntaxNode }) => types.traverseFast(ast, visit),
  });
}

/** jiti replaces only the common members of `import.meta`. */
function renameImportMeta({ types }: Babel): object {
  const rename = (node: SyntaxNode): void => {
    if (node.type === 'MetaProperty' && (node['meta'] as { name: string }).name === 'import')
      Object.assign(node, { type: 'Identifier', name: '__importMeta' });
  };
  return { visitor: {}, post: ({ ast }: { readonly ast: SyntaxNode }) => types.traverseFast(ast, rename) };
}

function sourceLineOf(map: SourceMap, { line, column }: Position): number | undefined {
  const { generatedLine, originalLine } = map.findEntry(line - 1, column) as Partial<SourceMapping>;
  return generatedLine === line - 1 && originalLine !== undefined ? originalLine + 1 : undefined;
}

/**
 * Moves the code that SWC has printed back to the lines of the source. Babel cannot go back a line, so code that SWC has moved, such
 * as a field's initializer, gets no line: it would push everything after it down.
 */
function restoreLines(map: SourceMap): (babel: Babel) => object {
  return ({ types }) => ({
    visitor: {},
    pre({ ast }: { readonly ast: SyntaxNode }) {
      const placed: { readonly node: SyntaxNode; readonly line: number }[] = [];
      types.traverseFast(ast, (node) => {
        const line =
          node.loc && node.type !== 'Program' && node !== ast ? sourceLineOf(map, node.loc.start) : undefined;
        types.removeComments(node);
        node.loc = null;
        if (line !== undefined) placed.push({ node, line });
      });

      const runs: { readonly line: number; readonly nodes: SyntaxNode[] }[] = [];
      for (const { node, line } of placed.sort((a, b) => a.node.start! - b.node.start!)) {
        if (runs.at(-1)?.line !== line) runs.push({ line, nodes: [] });
        runs.at(-1)!.nodes.push(node);
      }
      for (const { nodes, line } of longestAscent(runs))
        for (const node of nodes) node.loc = { start: { line, column: 0 }, end: { line, column: 0 } };
    },
  });
}

/** Returns the longest subsequence whose lines never fall, by patience sorting. */
function longestAscent<Item extends { readonly line: number }>(items: readonly Item[]): readonly Item[] {
  const ends: Item[] = [];
  const before = new Map<Item, Item | undefined>();
  for (const item of items) {
    const length = ends.findLastIndex(({ line }) => line <= item.line) + 1;
    before.set(item, ends[length - 1]);
    ends[length] = item;
  }

  const ascent: Item[] = [];
  for (let item = ends.at(-1); item !== undefined; item = before.get(item)) ascent.push(item);
  return ascent;
}

/** Translating takes half a second in each process, because it loads Babel. The folder is private, since it holds the user's code. */
function cached(file: string, input: string, resolve: Resolve, compute: () => Translation): Translation {
  const folder = cacheFolder('modules');
  if (folder === undefined) return compute();

  const digestOf = (text: string): string => createHash('sha256').update(text).digest('hex').slice(0, 24);
  const path = join(folder, `${basename(file).slice(0, 60)}.${digestOf(file)}.json`);
  const keyOf = ({ dependencies }: Translation): string =>
    digestOf([input, ...dependencies.map((other) => readFileSync(other, 'utf8'))].join('\0'));
  try {
    const stored = JSON.parse(readFileSync(path, 'utf8')) as Translation & { readonly key: string };
    const isInstalledNow = stored.missingImports.some((one) => new Declarations(resolve).moduleOf(...one));
    if (stored.key === keyOf(stored) && !isInstalledNow) return stored;
  } catch {
    // It has not been translated yet.
  }

  const translation = compute();
  try {
    const temporary = `${path}.${randomUUID()}`;
    mkdirSync(folder, { recursive: true, mode: 0o700 });
    writeFileSync(temporary, JSON.stringify({ key: keyOf(translation), ...translation }));
    renameSync(temporary, path);
  } catch {
    // The cache may be read-only.
  }
  return translation;
}
