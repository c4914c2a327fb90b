/** Reads imports and declarations from Go source that is formatted as gofmt does. */

export interface GoImport {
  readonly path: string;
  /** The identifier by which the file refers to the package. */
  readonly name: string;
  /** The import as written, such as `crand "crypto/rand"`. */
  readonly text: string;
}

const COMMENT_OR_LITERAL = /\/\/.*|\/\*[^]*?\*\/|"(?:\\.|[^"\\\n])*"|`[^`]*`|'(?:\\.|[^'\\\n])+'/g;
const IMPORT_PATTERN = /^import\s*(?:\([^)]*\)|.*)/gm;

export function withoutComments(source: string): string {
  return source.replace(COMMENT_OR_LITERAL, (match) => (match.startsWith('/') ? '' : match));
}

export function importsOf(source: string): readonly GoImport[] {
  const blocks = withoutComments(source).match(IMPORT_PATTERN) ?? [];
  const specs = blocks.flatMap((block) => [
    ...block.slice('import'.length).matchAll(/(?:([\w.]+) +)?"([^"]+)"/g),
  ]);
  // Since 2025, the course's directories have the suffix `1`: package `raft` is in `raft1`.
  return specs.map(([text, alias, path = '']) => ({
    path,
    text,
    name: alias ?? /(\w+?)1?$/.exec(path)?.[1] ?? path,
  }));
}

/** Returns the source with each import path replaced. Line numbers do not change. */
export function mapImports(source: string, replace: (path: string) => string): string {
  const start = source.search(/^package /m);
  const length = source.slice(start).search(/^(func|type|var|const)\b/m);
  const end = length < 0 ? source.length : start + length;
  const header = source.slice(start, end).replace(/"([^"\n]+)"/g, (_, path: string) => `"${replace(path)}"`);
  return source.slice(0, start) + header + source.slice(end);
}

/**
 * Returns a file with only the top-level declarations of the given names, the methods of those that are types, and the
 * imports that they use. Returns undefined if the source declares none of the names.
 */
export function extractDeclarations(source: string, names: ReadonlySet<string>): string | undefined {
  const [header = '', ...declarations] = withoutComments(source).split(/^(?=(?:func|type|var|const)\b)/m);
  const keptDeclarations = declarations.filter((declaration) =>
    declaredNames(declaration).some((name) => names.has(name)),
  );
  if (keptDeclarations.length === 0) return undefined;
  const body = keptDeclarations.map((declaration) => declaration.trim()).join('\n\n');
  const imports = importsOf(source).filter(({ name }) => new RegExp(`(?<![\\w.])${name}\\.`).test(body));
  const lines = [/^package \w+/m.exec(header)?.[0], ...imports.map(({ text }) => `import ${text}`), body];
  return `${lines.join('\n\n')}\n`;
}

/** A method counts as a declaration of its receiver's type. */
function declaredNames(declaration: string): readonly string[] {
  if (/^(type|var|const) *\(/.test(declaration)) return declaration.match(/(?<=^\s+)\w+/gm) ?? [];
  const name = /^(?:func \((?:\w+ )?\*?|\w+ )(\w+)/.exec(declaration)?.[1];
  return name === undefined ? [] : [name];
}
