/**
 * Computes the files that a stop leaves.
 *
 * Changes to names and sizes are kept up to the cut. Each page has the last of its versions that was not lost. An append
 * grows the file only as far as its pages have reached the disk, and only if it precedes the cut. A resize or a hole that
 * is undone takes the later writes to its file with it.
 */
import { PAGE_BYTES } from '../pages.ts';
import { addDigests, createContents, digestOf, erasePages, type Contents, type Page } from './contents.ts';
import type { DiskHistory, FileChange, PageVersion } from './disk-history.ts';
import {
  ROOT_NODE,
  type LoggedNode,
  type LostWrites,
  type Name,
  type NodeAttributes,
  type NodeId,
  type Stop,
} from './operations.ts';
import { countWhile } from '../../node/collections.ts';

export interface StateFile extends Pick<LoggedNode, 'kind' | 'target'> {
  readonly node: NodeId;
  readonly contents: Contents;
  readonly attributes: NodeAttributes;
}

/** The files that the log knows, by absolute path. A folder precedes its entries. */
export type DiskState = ReadonlyMap<string, StateFile>;

interface FileOnDisk {
  readonly pages: Map<number, Page>;
  readonly size: number;
  /** The size that it has if all pages before the cut arrive. */
  readonly journaledSize: number;
  readonly attributes: NodeAttributes;
  readonly modified: number | undefined;
}

/** Most states share most files, and most changes of the others, so a state need not go through the whole log. */
interface FileCache {
  /** The file after equal numbers of changes, with nothing lost. */
  readonly checkpoints: FileOnDisk[];
  last?: { readonly count: number; readonly file: StateFile };
}

const MIN_CHECKPOINT_INTERVAL = 4;
const MAX_CHECKPOINTS = 32;

const caches = new WeakMap<LoggedNode, FileCache>();
const fileDigests = new WeakMap<StateFile, { readonly path: string; readonly digest: number }>();

export function isUndone(
  { commits }: DiskHistory,
  { moment, cut = moment, isByFolder }: Stop,
  index: number,
): boolean {
  return index >= cut && !(isByFolder === true && commits.btrfs[index]! <= moment);
}

/** Returns a test for the versions that do not reach the disk. */
export function lossTest({ moment, endPage = Infinity, lost = [] }: Stop): (version: PageVersion) => boolean {
  const isSinglePage = ({ firstPage, lastPage }: LostWrites): boolean =>
    firstPage !== undefined && firstPage === lastPage;
  const wide = lost.filter((writes) => !isSinglePage(writes));
  const byPage = new Map<number | undefined, LostWrites[]>();
  for (const writes of lost.filter(isSinglePage)) {
    byPage.getOrInsert(writes.firstPage, []).push(writes);
  }
  return (version) => {
    const { operation, number, durableAt } = version;
    if (operation === moment - 1 && number >= endPage) return true;
    if (durableAt <= moment) return false;
    const selects = ({
      from,
      node = version.node,
      firstPage = 0,
      lastPage = Infinity,
    }: LostWrites): boolean =>
      operation >= from && node === version.node && firstPage <= number && number <= lastPage;
    return wide.some(selects) || byPage.get(number)?.some(selects) === true;
  };
}

/** If `undoesName` is given, it decides which creations, removals and renames are undone, in place of `stop`. */
export function stateAt(
  history: DiskHistory,
  stop: Stop,
  undoesName = (index: number): boolean => isUndone(history, stop, index),
): DiskState {
  const folders = foldersAt(history, stop, undoesName);
  const isLost = lossTest(stop);
  const state = new Map<string, StateFile>();
  const addEntries = (folder: NodeId, path: string): void => {
    for (const [name, node] of folders.get(folder) ?? []) {
      state.set(`${path}/${name}`, fileAt(history, node, stop, isLost));
      if (folders.has(node)) addEntries(node, `${path}/${name}`);
    }
  };
  addEntries(ROOT_NODE, '');
  return state;
}

/** Covers the names, contents and modes. */
export function digestOfState(state: DiskState): number {
  let sum = 0;
  for (const [path, file] of state) {
    if (fileDigests.get(file)?.path !== path)
      fileDigests.set(file, { path, digest: digestOf(path, identityOf(file)) });
    sum = addDigests(sum, fileDigests.get(file)!.digest);
  }
  return sum;
}

export const identityOf = ({ kind, attributes, contents, target }: StateFile): string =>
  `${kind} ${attributes.mode} ${target ?? contents.digest}`;

function foldersAt(
  history: DiskHistory,
  stop: Stop,
  undoesName: (index: number) => boolean,
): ReadonlyMap<NodeId, ReadonlyMap<string, NodeId>> {
  const folders = new Map<NodeId, Map<string, NodeId>>();
  const bind = ({ folder, name }: Name, node: NodeId | undefined): void => {
    if (!folders.has(folder)) folders.set(folder, new Map());
    if (node === undefined) folders.get(folder)!.delete(name);
    else folders.get(folder)!.set(name, node);
  };
  for (const [name, node] of history.log.names) bind(name, node);
  for (const index of history.nameChanges) {
    if (index >= stop.moment) break;
    const operation = history.operations[index]!;
    if (!('at' in operation) || undoesName(index)) continue;
    if (operation.kind === 'rename') {
      bind(operation.at, operation.isExchange ? operation.replaced : undefined);
      bind(operation.to, operation.node);
    } else bind(operation.at, operation.kind === 'link' ? operation.node : undefined);
  }
  return folders;
}

export function fileAt(history: DiskHistory, node: NodeId, stop: Stop, isLost = lossTest(stop)): StateFile {
  const { moment, cut = moment, lost = [] } = stop;
  const { changes } = history.files[node]!;
  const logged = history.log.nodes[node]!;
  const cache = caches.getOrInsertComputed(logged, () => ({ checkpoints: [initialFile(history, node)] }));
  const count = countWhile(changes, ({ index }) => index < moment);
  let intact = countWhile(
    changes,
    ({ index, allDurableAt }) =>
      index < Math.min(cut, moment - 1) && (lost.length === 0 || allDurableAt <= moment),
  );
  const isIntact = ({ index, versions }: FileChange): boolean =>
    !isUndone(history, stop, index) && !versions.some(isLost);
  while (intact < count && isIntact(changes[intact]!)) intact++;
  if (intact === count && cache.last?.count === count) return cache.last.file;

  const { checkpoints } = cache;
  const interval = Math.max(MIN_CHECKPOINT_INTERVAL, Math.ceil(changes.length / MAX_CHECKPOINTS));
  const nearest = Math.floor(intact / interval);
  const applyFrom = (checkpoint: number, end: number): FileOnDisk =>
    applyChanges(history, checkpoints[checkpoint]!, changes.slice(checkpoint * interval, end), stop, isLost);
  while (checkpoints.length <= nearest)
    checkpoints.push(applyFrom(checkpoints.length - 1, checkpoints.length * interval));
  const { pages, size, attributes, modified } = applyFrom(nearest, count);
  const { mode, user, group } = attributes;
  const { kind, target } = logged;
  const file = {
    node,
    kind,
    target,
    contents: createContents(size, pages),
    attributes: { mode, user, group, modified },
  };
  if (intact === count) cache.last = { count, file };
  return file;
}

/** Returns what a stop leaves of a file's changes before operation `end`. Unlike `fileAt`, it keeps nothing for later calls. */
export function contentsBefore(
  history: DiskHistory,
  node: NodeId,
  stop: Stop,
  end = stop.moment,
  isLost = lossTest(stop),
): Contents {
  const changes = history.files[node]!.changes.filter(({ index }) => index < end);
  const { size, pages } = applyChanges(history, initialFile(history, node), changes, stop, isLost);
  return createContents(size, pages);
}

function initialFile({ log, files }: DiskHistory, node: NodeId): FileOnDisk {
  const logged = log.nodes[node]!;
  const { size, modified } = logged;
  return {
    pages: new Map(files[node]!.initial.pages),
    size,
    journaledSize: size,
    attributes: logged,
    modified,
  };
}

function applyChanges(
  history: DiskHistory,
  start: FileOnDisk,
  changes: readonly FileChange[],
  stop: Stop,
  isLost: (version: PageVersion) => boolean,
): FileOnDisk {
  const pages = new Map(start.pages);
  let { size, journaledSize, attributes, modified } = start;
  for (const { index, sizeBefore, sizeAfter, versions } of changes) {
    const operation = history.operations[index]!;
    const isKept = !isUndone(history, stop, index);
    if (operation.kind === 'attributes') {
      if (isKept) attributes = operation.attributes;
      if (isKept) modified = attributes.modified ?? modified;
      continue;
    }
    if (!isKept && operation.kind !== 'write') break;
    if (isKept) {
      journaledSize = sizeAfter;
      modified = undefined;
    }
    if (operation.kind === 'hole') erasePages(pages, operation.range);
    if (operation.kind === 'resize') size = sizeAfter;
    if (sizeAfter < sizeBefore) erasePages(pages, { from: sizeAfter, to: Infinity });
    for (const version of versions) {
      if (!isLost(version)) pages.set(version.number, version.page);
      else if (stop.keepsSizes !== true || (version.droppedAt ?? Infinity) > stop.moment) continue;
      if (version.number * PAGE_BYTES < journaledSize)
        size = Math.max(size, Math.min(version.end, journaledSize));
    }
  }
  return { pages, size, journaledSize, attributes, modified };
}
