/** Numbers the files of a view for the log of operations. A file keeps its number when it is copied or renamed. */
import { closeSync, openSync } from 'node:fs';
import { parse } from 'node:path';
import { addDigests, createPage } from '../../../../platform/disk/log/contents.ts';
import {
  ROOT_NODE,
  type LoggedNode,
  type Name,
  type NodeId,
} from '../../../../platform/disk/log/operations.ts';
import { countWhile } from '../../../../platform/node/collections.ts';
import { bytesOf, type BytePath } from '../../../client/files/protocol.ts';
import type { FileLogRecord } from '../../../client/settings/crashes.ts';
import type { FileView } from '../../../view/file-view.ts';
import { joinPath, type Entry, type Folder } from '../../../view/folder.ts';
import { namesIn } from '../../../view/listing.ts';
import { linkTargetOf, statusOf, type Status } from '../../../view/native.ts';
import type { Place } from '../../../view/tree.ts';
import type { Descriptor } from '../../descriptors.ts';
import { chunksOf, pagesOf } from './chunks.ts';

/** Shared memory is on no disk. The others are what Python, Java and Node.js keep for themselves. */
const UNLOGGED_PATH = /^\/dev\/shm\/|\/(__pycache__|hsperfdata_[^/]*|node-compile-cache)(\/|$)/;
const LOGGED_KINDS = ['file', 'folder', 'link'] as const;

interface KnownNode {
  readonly status: Status;
  readonly isOriginal: boolean;
  readonly target: string | undefined;
  /** The name that it got last. */
  place: Place;
  /** A file that was only synced need not be saved. */
  isNeeded: boolean;
}

export const pathOfPlace = ({ folder, name }: Place): BytePath => joinPath(folder.path, name);
export const isLoggedPlace = (place: Place): boolean =>
  !place.folder.isDirect && !UNLOGGED_PATH.test(pathOfPlace(place));
const loggedKindOf = ({ kind }: Status) => LOGGED_KINDS.find((logged) => logged === kind);

export class LoggedNodes {
  readonly #view: FileView;
  readonly #nodes: KnownNode[] = [];
  readonly #byIdentity = new Map<string, NodeId>();
  readonly #byDescriptor = new WeakMap<Descriptor, NodeId | undefined>();
  readonly #initialNames: (readonly [Name, NodeId])[] = [];
  readonly #knownNames = new Set<string>();
  /** For each operation, how many files the run had opened for reading by then. */
  readonly #readCounts: number[] = [];

  constructor(view: FileView) {
    const { root } = view.tree;
    this.#view = view;
    this.#add(root.status, { folder: root, name: '' }, true);
  }

  pathOf(node: NodeId): BytePath {
    return pathOfPlace(this.#nodes[node]!.place);
  }

  nameOf({ folder, name }: Place): Name {
    return { folder: this.#ofFolder(folder), name };
  }

  /** Call before a call changes the entry. Returns undefined if it is missing or not logged. */
  ofEntry(entry: Entry): NodeId | undefined {
    const { status, subfolder } = entry;
    if (subfolder?.isDirect === true || status === undefined) return undefined;
    // The path has led through a link in `/proc`.
    if (entry.folder.isDirect) return this.#ofOpenFile(status);
    if (!isLoggedPlace(entry) || loggedKindOf(status) === undefined) return undefined;
    return subfolder === undefined ? this.#ofExisting(status, entry) : this.#ofFolder(subfolder);
  }

  ofDescriptor(descriptor: Descriptor | undefined): NodeId | undefined {
    if (descriptor?.kind !== 'file' && descriptor?.kind !== 'folder') return undefined;
    if (!this.#byDescriptor.has(descriptor)) {
      const link = `/proc/self/fd/${descriptor.fd}`;
      const file = this.#view.fileBehind(link);
      this.#byDescriptor.set(
        descriptor,
        typeof file === 'object' ? this.ofEntry(file) : this.#ofOpenFile(statusOf(link, true)!),
      );
    }
    return this.#byDescriptor.get(descriptor);
  }

  /** Returns undefined for a kind of file that is not logged. */
  onCreate(status: Status | undefined, place: Place): NodeId | undefined {
    return status && loggedKindOf(status) && this.#add(status, place, false);
  }

  /** Call when the run has given a node a name. */
  onNamed(node: NodeId, place: Place): Name {
    const name = this.nameOf(place);
    this.#nodes[node]!.place = place;
    this.#knownNames.add(keyOf(name));
    return name;
  }

  onOperation(): void {
    this.#readCounts.push(this.#view.copies.read.size);
  }

  need(node: NodeId | undefined): void {
    if (node !== undefined) this.#nodes[node]!.isNeeded = true;
  }

  /** Call before a folder moves, because a state must then hold everything in it. */
  needTree(folder: Folder | undefined): void {
    if (folder?.original === undefined || folder.isDirect) return;
    for (const name of namesIn(this.#view.tree, folder)) {
      const entry = this.#view.tree.lookUp(folder, name);
      this.need(this.ofEntry(entry));
      this.needTree(entry.subfolder);
    }
  }

  /** Call after the run. `save` appends bytes to the log's data, and returns their offset. */
  describe(save: (bytes: Buffer) => number): Pick<FileLogRecord, 'nodes' | 'names' | 'digests'> {
    const present = this.#presentFiles();
    this.#addPossibleCopies([
      ...present.values(),
      ...this.#nodes.filter(({ isNeeded }) => isNeeded).map(({ status }) => status),
    ]);
    const { read } = this.#view.copies;
    const readMoments = new Map(
      [...read].map((key, order) => [key, countWhile(this.#readCounts, (count) => count <= order)]),
    );
    const isNamedAfterSource = this.#sourceTest();
    const nodes = this.#nodes.map(({ status, isOriginal, isNeeded, target, place }): LoggedNode => {
      const { mode, user, group, key, source } = status;
      const node = { kind: loggedKindOf(status)!, mode, user, group, target, size: 0, extents: [] };
      if (!isOriginal) return { ...node, isNamedAfterSource: isNamedAfterSource(place.name) || undefined };
      if (!isNeeded || node.kind !== 'file') return node;
      // A replay needs the old contents, even if the command only removed them.
      read.add(key);
      const extents = withFile(source, (file) =>
        Array.from(chunksOf(file), ([offset, bytes]) => ({
          offset,
          length: bytes.length,
          data: save(bytes),
        })),
      );
      return {
        ...node,
        size: status.size,
        extents,
        readAt: readMoments.get(key),
        modified: secondsOf(status),
      };
    });
    return {
      nodes,
      names: this.#initialNames.filter(
        ([, node]) => this.#nodes[node]!.isNeeded || nodes[node]!.kind === 'folder',
      ),
      digests: [...present]
        .filter(([, { mode }]) => (mode & 0o400) !== 0)
        .map(([node, status]) => [node, digestOfFile(status)]),
    };
  }

  #presentFiles(): ReadonlyMap<NodeId, Status> {
    const files = new Map<NodeId, Status>();
    for (const [node, { place, isNeeded }] of this.#nodes.entries()) {
      const status = isNeeded ? this.#view.find(pathOfPlace(place), false)?.status : undefined;
      if (status?.kind === 'file' && this.#byIdentity.get(this.#identityOf(status)) === node)
        files.set(node, status);
    }
    return files;
  }

  /** Returns a test for the names that equal that of a file which was read, apart from one extension. */
  #sourceTest(): (name: string) => boolean {
    const names = new Set(this.#readFiles().map(({ place }) => place.name));
    const stems = new Set([...names].map((name) => parse(name).name));
    return (name) => names.has(name) || stems.has(name) || names.has(parse(name).name);
  }

  /** A file is not lost while another has its contents, such as the source of `cp`. */
  #addPossibleCopies(files: readonly Status[]): void {
    const sizes = new Set(files.filter(({ kind }) => kind === 'file').map(({ size }) => size));
    for (const { status, place } of this.#readFiles())
      if (sizes.has(status.size) && isLoggedPlace(place)) this.need(this.#ofExisting(status, place));
  }

  /** Returns the files from before the run that it has read, except empty ones. */
  #readFiles(): readonly { readonly status: Status; readonly place: Place }[] {
    return [...this.#view.tree.originals].flatMap(([key, place]) => {
      const status = place.folder.seen.get(place.name);
      return this.#view.copies.read.has(key) && status?.kind === 'file' && status.size > 0
        ? { status, place }
        : [];
    });
  }

  /** The store reuses inodes, but the numbers that the command sees are unique. */
  #identityOf({ key }: Status): string {
    const identity = this.#view.copies.identities.get(key);
    return identity === undefined ? key : `${identity.device}:${identity.number}`;
  }

  #ofOpenFile(status: Status): NodeId | undefined {
    const copy = this.#view.copies.byCopy.get(status.key);
    return (
      this.#byIdentity.get(this.#identityOf(status)) ??
      (copy && isLoggedPlace(copy) ? this.#ofExisting(status, copy) : undefined)
    );
  }

  #ofFolder({ parent, name, status }: Folder): NodeId {
    if (parent === undefined) return ROOT_NODE;
    return (
      this.#byIdentity.get(this.#identityOf(status)) ?? this.#ofExisting(status, { folder: parent, name })
    );
  }

  #ofExisting(status: Status, { folder, name: text }: Place): NodeId {
    const place = { folder, name: text };
    const name = this.nameOf(place);
    const original = this.#view.copies.byCopy.get(status.key)?.original ?? status;
    const node = this.#byIdentity.get(this.#identityOf(status)) ?? this.#add(original, place, true);
    if (!this.#knownNames.has(keyOf(name))) this.#initialNames.push([name, node]);
    this.#knownNames.add(keyOf(name));
    return node;
  }

  #add(status: Status, place: Place, isOriginal: boolean): NodeId {
    const target = status.kind === 'link' ? linkTargetOf(status.source) : undefined;
    this.#byIdentity.set(this.#identityOf(status), this.#nodes.length);
    return this.#nodes.push({ status, place, isOriginal, target, isNeeded: !isOriginal }) - 1;
  }
}

const keyOf = ({ folder, name }: Name): string => `${folder}/${name}`;
export const secondsOf = ({ modified: [seconds, ns] }: Status): number => seconds + ns / 1e9;

function withFile<Result>(path: BytePath, use: (file: number) => Result): Result {
  const file = openSync(bytesOf(path), 'r');
  try {
    return use(file);
  } finally {
    closeSync(file);
  }
}

function digestOfFile({ source, size }: Status): number {
  return withFile(source, (file) => Array.from(pagesOf(file), (page) => createPage(...page).digest)).reduce(
    addDigests,
    size,
  );
}
