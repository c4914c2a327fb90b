/** Finds the node's disk that a path or descriptor belongs to. Only runs with disk faults or moments have disks. */
import { fstatSync, lstatSync, realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { DiskSettings } from '../../client/protocol.ts';
import { MILLISECOND, type Clock } from '../clock.ts';
import { ContainerPaths } from './container-paths.ts';
import type { Descriptor } from '../descriptors.ts';
import { TracedDisk, type OpenFile } from './disk.ts';
import type { Threads } from '../threads.ts';
import type { Timers } from '../timers.ts';

/** A path relative to a disk's folder, which is itself `.`. */
export interface DiskPath {
  readonly disk: TracedDisk;
  readonly file: string;
}

/** How the kernel shows the path of a file from `O_TMPFILE`. */
const UNNAMED_FILE = /\/#\d+ \(deleted\)$/;

export class Disks {
  readonly containers = new ContainerPaths();
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #threads: Threads;
  readonly #disks = new Map<string, TracedDisk>();
  readonly #openFiles = new WeakMap<Descriptor, OpenFile | null>();

  constructor(clock: Clock, timers: Timers, threads: Threads) {
    this.#clock = clock;
    this.#timers = timers;
    this.#threads = threads;
  }

  add(node: string, folder: string, settings: DiskSettings): void {
    const clock = this.#clock;
    const disk = new TracedDisk(realpathSync(folder), settings, this.#threads, {
      now: () => clock.now / MILLISECOND,
      setTimer: (ms, fire) => this.#timers.set(clock.now + Math.round(ms * MILLISECOND), fire),
    });
    this.#disks.set(node, disk);
  }

  find(node: string): TracedDisk | undefined {
    return this.#disks.get(node);
  }

  get(node: string): TracedDisk {
    const disk = this.find(node);
    if (disk === undefined) throw new Error(`${node} has no disk`);
    return disk;
  }

  /** Resolves the symbolic links in all but the last part of `path`, as thread `tid` does, or else the tracer. */
  resolvePath(path: string, tid?: number): DiskPath | undefined {
    if (this.#disks.size === 0) return undefined;
    let real: string;
    try {
      real = this.containers.sourceOf(join(this.containers.realFolder(dirname(path), tid), basename(path)));
    } catch {
      return undefined; // the program's own call will fail too
    }
    for (const disk of this.#disks.values()) {
      if (real === disk.folder) return { disk, file: '.' };
      if (real.startsWith(`${disk.folder}/`)) return { disk, file: real.slice(disk.folder.length + 1) };
    }
    return undefined;
  }

  /** Returns undefined for a file that is on no disk, or that was removed permanently before the first call. */
  openFileOf(descriptor: Descriptor): OpenFile | undefined {
    if (this.#disks.size === 0 || (descriptor.kind !== 'file' && descriptor.kind !== 'folder'))
      return undefined;
    const cached = this.#openFiles.get(descriptor);
    if (cached !== undefined) return cached ?? undefined;
    const file = this.#openDescriptor(descriptor);
    this.#openFiles.set(descriptor, file ?? null);
    descriptor.onClose = () => file?.disk.close(file);
    return file;
  }

  /** Returns undefined unless a power loss can affect the file. Close the result after use. */
  openInode(device: number, inode: bigint): OpenFile | undefined {
    for (const disk of this.#disks.values()) {
      const file = disk.device === device ? disk.openInode(inode) : undefined;
      if (file !== undefined) return file;
    }
    return undefined;
  }

  /** A descriptor's path is only the name by which the file was opened, and that name may be gone. */
  #openDescriptor(descriptor: Descriptor): OpenFile | undefined {
    const stat = fstatSync(descriptor.fd);
    if (![...this.#disks.values()].some(({ device }) => device === stat.dev)) return undefined;
    const { path } = descriptor;
    const place = this.resolvePath(path);
    if (place?.disk.stat(place.file)?.ino === stat.ino) return place.disk.open(place.file);
    if (!stat.isFile()) return undefined;
    const mayHaveName = stat.nlink > 0 || UNNAMED_FILE.test(path);
    // Where nothing can be mounted, all disks share a device.
    const disk = [...this.#disks.values()].find(
      ({ device, folder }) =>
        device === stat.dev && (path.startsWith(`${folder}/`) || lstatSync(dirname(folder)).dev !== device),
    );
    return (
      this.openInode(stat.dev, BigInt(stat.ino)) ??
      (mayHaveName ? disk?.openUnnamed(descriptor.fd) : undefined)
    );
  }
}
