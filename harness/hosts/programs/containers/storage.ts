/**
 * Decides where the volumes and bind mounts of containers are stored. Storage that only one node uses is in that node's
 * data folder, where disk faults reach it. Writable bind mounts get a copy, so that the user's files never change.
 */
import { existsSync, mkdirSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, relative } from 'node:path';
import type { BindMount, Container, Mount, VolumeMount } from '../../../../systems/container.ts';
import { runCommand } from '../../../../platform/sandbox/run-command.ts';
import type { BindCopy } from './bind-copies.ts';
import { isBelow, resolveBelow } from '../../../../platform/sandbox/container/paths.ts';

/** The largest bind mount that is copied, in KiB. */
const MAX_COPY_KIB = 2 ** 20;

/** A node or a job. */
export interface StorageUser {
  readonly name: string;
  readonly container: Container;
  /** The node's data folder. Undefined for a job. */
  readonly data: string | undefined;
}

export interface StorageOptions {
  /** The folder for storage that belongs to no single node. */
  readonly sharedFolder: string;
  /** Folders that are omitted from copies, because they hold the results of runs. */
  readonly results: readonly string[];
  /** Called before a bind mount is copied into a node's data folder. */
  readonly onCopy?: (copy: BindCopy) => void;
}

type StorageMount = Mount & (VolumeMount | BindMount);

interface StorageUse {
  readonly user: StorageUser;
  readonly mount: StorageMount;
}

export interface Storage {
  /** Returns the file or folder to mount. */
  sourceOf(user: StorageUser, mount: Mount): string;
  /** The writable folders that several nodes share, as volume names or paths. */
  readonly sharedFolders: readonly string[];
}

export async function createStorage(
  users: readonly StorageUser[],
  options: StorageOptions,
): Promise<Storage> {
  const uses = users.flatMap((user) =>
    user.container.mounts.flatMap((mount) =>
      mount.type === 'volume' || mount.type === 'bind' ? [{ user, mount }] : [],
    ),
  );
  const groups = new Map<string, StorageUse[]>();
  for (const use of uses) {
    const key = sharedStorageKey(use, uses);
    groups.getOrInsert(key, []).push(use);
  }
  const sources = new Map<StorageUse, string>();
  const sharedFolders: string[] = [];
  for (const [key, group] of groups) {
    const { user, mount } = group[0]!;
    const isWritten = group.some((use) => !use.mount.isReadOnly);
    const nodes = [...new Set(group.flatMap((use) => use.user.data ?? []))];
    let path = key;
    if (mount.type === 'volume' || isWritten || !existsSync(key)) {
      const name = mount.type === 'bind' ? basename(key) : (mount.name ?? basename(mount.target));
      path = unusedPath(join(nodes.length === 1 ? nodes[0]! : options.sharedFolder, 'volumes'), name);
      if (mount.type === 'bind' && nodes.length === 1 && existsSync(key))
        options.onCopy?.({ source: realpathSync(key), copy: path });
      if (mount.type === 'bind') await copyBind(key, path, options.results);
      else await fillVolume(path, group.find((use) => hasImageFiles(use)) ?? { user, mount });
      if (nodes.length > 1 && isWritten && statSync(path).isDirectory())
        sharedFolders.push(mount.type === 'bind' ? key : name);
    }
    for (const use of group)
      sources.set(use, use.mount.type === 'bind' ? join(path, relative(key, use.mount.source)) : path);
  }
  return {
    sourceOf: (user, mount) => sources.get(uses.find((use) => use.user === user && use.mount === mount)!)!,
    sharedFolders,
  };
}

/**
 * Returns a key that is equal for mounts that share their files. For a bind mount it is the path to copy: the outermost
 * enclosing path that a job can write, or else the innermost that a node can write.
 */
function sharedStorageKey({ user, mount }: StorageUse, storageUses: readonly StorageUse[]): string {
  if (mount.type === 'volume') return mount.name ?? `${user.name}:${mount.target}`;
  const writers = storageUses
    .flatMap(({ user: { data }, mount: other }) =>
      other.type === 'bind' && !other.isReadOnly && isBelow(mount.source, other.source)
        ? [{ data, source: other.source }]
        : [],
    )
    .sort((a, b) => a.source.length - b.source.length);
  const outermostJob = writers.find(({ data }) => data === undefined);
  return (outermostJob ?? writers.at(-1))?.source ?? mount.source;
}

function unusedPath(folder: string, name: string): string {
  mkdirSync(folder, { recursive: true });
  let path = join(folder, name);
  for (let n = 2; existsSync(path); n++) path = join(folder, `${name}-${n}`);
  return path;
}

function hasImageFiles({ user, mount }: StorageUse): boolean {
  const folder = resolveBelow(user.container.root, mount.target);
  const isWanted = mount.type === 'volume' && !mount.startsEmpty;
  return isWanted && statSync(folder, { throwIfNoEntry: false })?.isDirectory() === true;
}

/** A new volume receives the image's files at its target, with their owner and mode. */
async function fillVolume(path: string, storageUse: StorageUse): Promise<void> {
  if (!hasImageFiles(storageUse)) return mkdirSync(path, { mode: 0o755 });
  await runCommand([
    'cp',
    '-a',
    '-T',
    resolveBelow(storageUse.user.container.root, storageUse.mount.target),
    path,
  ]);
}

/** A missing source becomes an empty folder, as in Docker. */
async function copyBind(sourcePath: string, path: string, results: readonly string[]): Promise<void> {
  if (!existsSync(sourcePath)) return mkdirSync(path, { mode: 0o755 });
  const source = realpathSync(sourcePath);
  if (statSync(source).isFile()) return void (await runCommand(['cp', '-p', source, path]));
  const omitted = results
    .map((folder) => realpathSync(folder))
    .filter((folder) => isBelow(dirname(folder), source));
  const size = await runCommand(['du', '-sk', ...omitted.map((folder) => `--exclude=${folder}`), source]);
  if (Number.parseInt(size) > MAX_COPY_KIB)
    throw new Error(
      `${sourcePath} is mounted writable, so it must be copied, but it has more than 1 GiB; mount it with \`:ro\`, or use a named volume`,
    );
  mkdirSync(path);
  const excludes = omitted.map((folder) => `--exclude=./${relative(source, folder)}`);
  const script =
    'to=$1; shift; { tar -c -C "$0" --anchored "$@" . || kill $$; } | tar -x -p --numeric-owner -C "$to"';
  await runCommand(['sh', '-c', script, source, path, ...excludes], {
    displayArgv: ['cp', '-a', sourcePath, path],
  });
}
