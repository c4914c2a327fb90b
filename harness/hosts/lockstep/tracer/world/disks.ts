/** Finds the node's disk that a path or descriptor belongs to. Only runs with disk faults or moments have disks. */
import { realpathSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import type { DiskSettings } from '../../protocol.ts';
import { MILLISECOND, type Clock } from './clock.ts';
import { ContainerPaths } from './container-paths.ts';
import type { Descriptor } from './descriptors.ts';
import { TracedDisk, type OpenFile } from './disk.ts';
import type { Threads } from './threads.ts';
import type { Timers } from './timers.ts';

/** A path relative to a disk's folder, which is itself `.`. */
export interface Place {
  readonly disk: TracedDisk;
  readonly file: string;
}

export class Disks {
  readonly containers = new ContainerPaths();
  readonly #clock: Clock;
  readonly #timers: Timers;
  readonly #threads: Threads;
  readonly #disks = new Map<string, TracedDisk>();
  readonly #open = new WeakMap<Descriptor, OpenFile | null>();

  constructor(clock: Clock, timers: Timers, threads: Threads) {
    this.#clock = clock;
    this.#timers = timers;
    this.#threads = threads;
  }

  add(node: string, folder: string, settings: DiskSettings): void {
    const clock = this.#clock;
    const disk = new TracedDisk(realpathSync(folder), settings, this.#threads, {
      now: () => clock.now / MILLISECOND,
      after: (ms, fire) => this.#timers.set(clock.now + Math.round(ms * MILLISECOND), fire),
    });
    this.#disks.set(node, disk);
  }

  find(node: string): TracedDisk | undefined {
    return this.#disks.get(node);
  }

  of(node: string): TracedDisk {
    const disk = this.find(node);
    if (disk === undefined) throw new Error(`${node} has no disk`);
    return disk;
  }

  /** Resolves the symbolic links in all but the last part of `path`, as thread `tid` does, or else the tracer. */
  at(path: string, tid?: number): Place | undefined {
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

  /** Returns undefined for a file that is on no disk, or that was removed before the first call. */
  opened(descriptor: Descriptor): OpenFile | undefined {
    if (this.#disks.size === 0 || (descriptor.kind !== 'file' && descriptor.kind !== 'folder'))
      return undefined;
    const known = this.#open.get(descriptor);
    if (known !== undefined) return known ?? undefined;
    const place = this.at(descriptor.path);
    const file = place?.disk.open(place.file);
    this.#open.set(descriptor, file ?? null);
    descriptor.onClose = () => file?.disk.close(file);
    return file;
  }
}
