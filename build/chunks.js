/**
 * Assigns modules to chunks. A bundler makes one chunk for each set of entry points that share modules, which gives
 * hundreds of tiny files, and Node.js loads a file more slowly than it parses a few kilobytes. Here a small chunk joins
 * a chunk that a superset of its entry points load, provided that those entry points already load all that it imports.
 * Imports therefore still lead only to larger sets, so chunks form no cycle and modules run after their imports.
 */
import { basename, extname } from 'node:path';

/** Chunks with less source code than this, in characters, are merged if possible. */
const SMALL = 16_000;

/**
 * Returns a plugin that computes the chunks, and the option `codeSplitting` that applies them. The modules `leanRoots`
 * must load quickly, so their chunks take in no module that none of them imports.
 */
export function mergedChunks(leanRoots) {
  let names;
  return {
    plugin: {
      name: 'merged-chunks',
      buildEnd(error) {
        if (error === undefined) names = chunkNames(moduleGraph(this), leanRoots);
      },
      generateBundle: (_, bundle) => removeFacades(bundle),
    },
    codeSplitting: {
      includeDependenciesRecursively: false,
      groups: [{ debugName: 'merged', name: (id) => names.get(id) }],
    },
  };
}

/** Returns the modules by ID. `loadedBy` is the set of entry points, static or dynamic, that load a module, as bits. */
function moduleGraph(context) {
  const modules = new Map();
  for (const id of [...context.getModuleIds()].sort()) {
    const { importedIds, isEntry, dynamicImporters, code } = context.getModuleInfo(id);
    const isDynamic = dynamicImporters.length > 0;
    modules.set(id, { id, imports: importedIds, isEntry, isDynamic, size: code?.length, loadedBy: 0n });
  }
  const mark = (module, bit) => {
    if (module === undefined || (module.loadedBy & bit) !== 0n) return;
    module.loadedBy |= bit;
    for (const id of module.imports) mark(modules.get(id), bit);
  };
  const entries = [...modules.values()].filter(({ isEntry, isDynamic }) => isEntry || isDynamic);
  for (const [index, entry] of entries.entries()) {
    entry.bit = 1n << BigInt(index);
    mark(entry, entry.bit);
  }
  return modules;
}

function chunkNames(modules, leanRoots) {
  const lean = leanRoots.reduce((set, id) => set | (modules.get(id)?.bit ?? 0n), 0n);
  const isLean = (set) => (set & lean) !== 0n;
  const chunks = new Map();
  for (const module of modules.values()) {
    // External modules have no code.
    if (module.size === undefined) continue;
    if (!chunks.has(module.loadedBy)) chunks.set(module.loadedBy, []);
    chunks.get(module.loadedBy).push(module);
  }
  // Entry points run when they are loaded, so their chunks must stay as they are.
  for (const [set, members] of chunks) if (members.some(({ isEntry }) => isEntry)) chunks.delete(set);
  const sets = [...chunks.keys()].sort((a, b) => count(b) - count(a));
  // Largest sets first, so that the imports of a chunk have their final place.
  for (const set of sets) {
    const members = chunks.get(set);
    if (members.reduce((sum, { size }) => sum + size, 0) >= SMALL) continue;
    // Packages may do costly work when they load.
    if (members.some(({ id }) => id.includes('node_modules'))) continue;
    const limit = members
      .flatMap(({ imports }) => imports.flatMap((id) => modules.get(id) ?? []))
      .filter((imported) => !members.includes(imported))
      .reduce((common, { loadedBy }) => common & loadedBy, -1n);
    const target = sets.findLast(
      (other) =>
        other !== set &&
        chunks.has(other) &&
        (other & set) === set &&
        (other & limit) === other &&
        isLean(other) === isLean(set),
    );
    if (target === undefined) continue;
    for (const module of members) module.loadedBy = target;
    chunks.get(target).push(...members);
    chunks.delete(set);
  }
  const names = new Map();
  const taken = new Map();
  for (const members of chunks.values()) {
    const { id } =
      members.find(({ isDynamic }) => isDynamic) ?? members.reduce((a, b) => (b.size > a.size ? b : a));
    const stem = basename(id, extname(id));
    taken.set(stem, (taken.get(stem) ?? 0) + 1);
    for (const module of members) names.set(module.id, `${stem}.${taken.get(stem)}`);
  }
  return names;
}

/** The bundler gives a lazily imported module a file that only re-exports from its chunk. Import that chunk instead. */
function removeFacades(bundle) {
  const chunks = Object.values(bundle).filter(({ type }) => type === 'chunk');
  const targets = new Map();
  for (const { fileName, code, isEntry } of chunks) {
    const target = /^export \{ [\w$]+(?:, [\w$]+)* \} from ("[^"]+");\s*$/.exec(code)?.[1];
    if (isEntry || target === undefined) continue;
    targets.set(`"./${fileName}"`, target);
  }
  for (const chunk of chunks) {
    const code = chunk.code.replaceAll(/(?<=\bimport\()"[^"]+"/g, (path) => targets.get(path) ?? path);
    if (targets.has(`"./${chunk.fileName}"`)) Reflect.deleteProperty(bundle, chunk.fileName);
    else if (code !== chunk.code) chunk.code = code;
  }
}

const count = (set) => set.toString(2).replaceAll('0', '').length;
