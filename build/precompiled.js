/** Lists the chunks that `faultline check` runs from a code cache; see `platform/node/precompiled.ts`. */
import { createHash } from 'node:crypto';
import { isBuiltin } from 'node:module';
import { join } from 'node:path';
import { Script } from 'node:vm';
import { Visitor, parseSync } from 'rolldown/utils';
import { chunkAsScript } from '../dist/platform/node/chunk-script.js';
import { DIST } from './paths.js';

/** The entry points and lazily imported modules that a check loads, whatever its input. */
export const CHECK_MODULES = [
  'cli/start',
  'cli/program',
  'cli/options/interpretation-names',
  'cli/examine/check/command',
  'cli/examine/check/check',
  'judge/check/serve',
].map((name) => join(DIST, 'harness', `${name}.js`));

/** Returns the content of `precompiled.json`. Throws if a chunk would behave differently as a script. */
export function precompiledManifest(output) {
  const scripts = new Map();
  const add = (chunk, importers) => {
    const { fileName, code, imports } = chunk;
    if (importers.includes(chunk)) throw new Error(`${fileName} is part of an import cycle`);
    if (scripts.has(fileName)) return;
    if (chunk.moduleIds?.some((id) => /node_modules[\\/]zod[\\/]/.test(id)))
      throw new Error(
        `faultline check must not import zod, which is slow to load; see ${importers.at(-1).fileName}`,
      );
    try {
      scripts.set(fileName, verifiedScript(code));
    } catch (cause) {
      throw new Error(`faultline check loads ${fileName}, which cannot run as a script`, { cause });
    }
    for (const other of output) if (imports.includes(other.fileName)) add(other, [...importers, chunk]);
  };
  for (const id of CHECK_MODULES) {
    const chunks = output.filter((chunk) => chunk.facadeModuleId === id || chunk.moduleIds?.includes(id));
    if (chunks.length === 0) throw new Error(`${id} is not in the bundle; update CHECK_MODULES`);
    for (const chunk of chunks) add(chunk, []);
  }
  // The loader defines the format of the cache.
  const loader = output.find(({ fileName }) => fileName === 'precompiled.js').code;
  const digest = createHash('sha256')
    .update(JSON.stringify([loader, ...scripts]))
    .digest('hex');
  return { digest, chunks: [...scripts.keys()] };
}

/** Converts a chunk, and compares the changes with its syntax tree. */
function verifiedScript(code) {
  const replaced = [];
  const script = chunkAsScript(code, (offset) => replaced.push(offset));
  // Rejects top-level `await`, and other forms of `import` and `export`.
  new Script(script);

  const { program } = parseSync('chunk.mjs', code);
  const expected = [];
  const exported = new Set();
  const assigned = new Set();
  new Visitor({
    ImportDeclaration({ start, source: { value }, specifiers }) {
      expected.push(start);
      const isNamed = specifiers.every(({ type }) => type === 'ImportSpecifier');
      if (!isBuiltin(value) && !(value.startsWith('./') && isNamed))
        throw new Error(`${value} must be imported lazily`);
    },
    ExportNamedDeclaration({ start, specifiers }) {
      expected.push(start);
      if (start !== program.body.at(-1).start) throw new Error('the exports must come last');
      for (const { local } of specifiers) exported.add(local.name);
    },
    ImportExpression: ({ start }) => expected.push(start),
    MetaProperty: ({ start, meta }) => meta.name === 'import' && expected.push(start),
    AssignmentExpression: ({ left }) => assigned.add(left.name),
    UpdateExpression: ({ argument }) => assigned.add(argument.name),
  }).visit(program);
  if (String(replaced) !== String(expected)) throw new Error('a string or comment resembles module syntax');

  // A script exports values, so its importers would miss a later assignment.
  const variable = program.body
    .flatMap(({ kind, declarations }) => (kind === 'let' || kind === 'var' ? declarations : []))
    .find(({ id }) => exported.has(id.name) && assigned.has(id.name));
  if (variable !== undefined) throw new Error(`the export ${variable.id.name} is reassigned`);
  return script;
}
