/** Lists the folders of the view: in the order of their names, so that the order is the same on every file system. */
import type { BytePath } from '../client/files/protocol.ts';
import type { Folder } from './folder.ts';
import { listFolder, statusOf, type ListedEntry } from './native.ts';
import type { Tree } from './tree.ts';

/** A name keeps its position for the whole run, so that a reader misses nothing while it removes files. */
const positionsByFolder = new WeakMap<Folder, { names: BytePath[]; known: Set<BytePath> }>();

/** Returns the names that the folder has now. */
export function namesIn(tree: Tree, folder: Folder): BytePath[] {
  const { copy } = folder;
  const originals = [...originalEntriesOf(tree, folder).keys()].filter((name) => !folder.isInCopy(name));
  return copy === undefined ? originals : [...originals, ...listFolder(tree.shortcuts.shorten(copy)).keys()];
}

/** Returns the name at each position, of which some may be gone. New names are added only if `isFromStart`. */
export function positionsIn(tree: Tree, folder: Folder, isFromStart: boolean): readonly BytePath[] {
  let positions = positionsByFolder.get(folder);
  if (positions !== undefined && !isFromStart) return positions.names;
  positionsByFolder.set(folder, (positions ??= { names: ['.', '..'], known: new Set() }));
  const { names, known } = positions;
  for (const name of namesIn(tree, folder)
    .filter((one) => !known.has(one))
    .sort()) {
    names.push(name);
    known.add(name);
  }
  return names;
}

function originalEntriesOf(tree: Tree, folder: Folder): ReadonlyMap<BytePath, ListedEntry> {
  if (folder.original === undefined) return new Map();
  if (folder.originalEntries !== undefined) return folder.originalEntries;
  const entries = listFolder(tree.shortcuts.shorten(folder.original));
  for (const [name, real] of folder.substitutes) {
    const status = real === undefined ? undefined : statusOf(real);
    if (status === undefined) entries.delete(name);
    else entries.set(name, status);
  }
  const { path } = folder;
  for (const name of entries.keys()) if (!tree.isListed(path, name)) entries.delete(name);
  return (folder.originalEntries = entries);
}
