/**
 * Host-side handle of one node's disk, a separate process that mounts a file system over the node's folder. Must run in
 * the run's own mount namespace, so that the mount disappears with the run.
 */
import { closeSync, openSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { errorText } from '../../../../nemesis/holds.ts';
import type { DamageOptions, DataLoss, DiskCounters, DiskFault, Losses } from '../../../../nemesis/host.ts';
import type { FileTrace } from '../../../../nemesis/moments/file-trace.ts';
import type { FileOperation, Moment } from '../../../../nemesis/moments/moment.ts';
import { builtModule } from '../../../../platform/node/built.ts';
import { findExecutable } from '../../../../platform/os/executables.ts';
import { HelperProcess } from '../nodes/helper.ts';
import type { DiskCalls } from './control.ts';
import type { SettleScope } from '../../../../platform/disk/command-writes.ts';
import type { FlippedBit } from '../../../../platform/disk/flip.ts';
import { syncFilterCommandPrefix } from '../../../../platform/disk/sync-filter.ts';

const FUSE_DEVICE = '/dev/fuse';

export interface DiskOptions {
  /** Whether a power loss may undo creates, removes and renames. */
  readonly logsNames?: boolean;
  /** The duration of a sync on a healthy disk, in ms. Defaults to 0. */
  readonly syncLatency?: number;
  /** Arguments to put before the command that mounts the disk. */
  readonly commandPrefix?: readonly string[];
}

interface OperationWatch {
  /** Resolves with the file operation that the disk has suspended, or with null if the wait or the disk ends first. */
  readonly whenReached: Promise<FileOperation | null>;
  /** Ends the wait, and resumes the suspended operation. Never rejects. */
  readonly release: () => Promise<void>;
}

export class Disk {
  /** Arguments to put before a program, so that the disk sees its `sync` and `syncfs` calls. */
  readonly wrapper: readonly string[];
  readonly #helper: HelperProcess<DiskCalls>;
  #nextWatch = 0;

  private constructor(helper: HelperProcess<DiskCalls>, folder: string) {
    this.wrapper = syncFilterCommandPrefix(folder, findExecutable('perl', process.env['PATH'] ?? ''));
    this.#helper = helper;
  }

  /** Mounts the disk over `folder`, which remains the backing store. */
  static async mount(
    folder: string,
    { logsNames = false, syncLatency = 0, commandPrefix = [] }: DiskOptions = {},
  ): Promise<Disk> {
    try {
      closeSync(openSync(FUSE_DEVICE, 'r+'));
    } catch (error) {
      const advice = `run as root, or allow access with \`sudo chmod 666 ${FUSE_DEVICE}\`; in a container, add \`--device ${FUSE_DEVICE}\``;
      throw new Error(`power losses and disk faults need ${FUSE_DEVICE} (${errorText(error)}): ${advice}`, {
        cause: error,
      });
    }
    const main = fileURLToPath(builtModule(import.meta.url, 'disk-main'));
    const command = [
      ...commandPrefix,
      process.execPath,
      main,
      folder,
      String(syncLatency),
      ...(logsNames ? ['--log-names'] : []),
    ];
    return new Disk(await HelperProcess.start<DiskCalls>(`the disk at ${folder}`, command), folder);
  }

  /** Sets the disk fault. Resolves when all earlier failures have been returned to the program. */
  async trouble(diskFault: DiskFault | null): Promise<void> {
    await this.#helper.call('trouble', diskFault);
  }

  counters(): Promise<DiskCounters> {
    return this.#helper.call('counters');
  }

  /** Makes data durable. Used after setup, whose programs rarely sync. */
  async settle(scope: SettleScope = 'all'): Promise<void> {
    await this.#helper.call('settle', scope);
  }

  /**
   * Undoes unsynced changes and fails every later request, so that a program being killed exits at once and writes
   * nothing more. Call after sending SIGKILL.
   */
  powerOff(loses: Losses = 'unsynced', seed = 0): Promise<DataLoss> {
    return this.#helper.call('powerOff', loses, seed);
  }

  /**
   * Fails the pending syncs, so that a killed program can exit even if it waits for a slow or suspended disk operation.
   */
  async failWaitingSyncs(): Promise<void> {
    await this.#helper.call('failWaitingSyncs');
  }

  /** Restores power and invalidates the kernel's caches. Call before every start, even without a power loss. */
  async powerOn(): Promise<void> {
    await this.#helper.call('powerOn');
  }

  /** Flips one bit of the stored data. The program must be down, and sees the flipped bit after `powerOn`. */
  flip(relativePosition: number, options: DamageOptions = {}): Promise<FlippedBit | undefined> {
    return this.#helper.call('flip', relativePosition, options);
  }

  /**
   * Waits for a moment (a fault's trigger point, such as a given sync). The disk then suspends that request and all
   * later changes until the wait is released.
   */
  watch(moment: Moment): OperationWatch {
    const id = this.#nextWatch++;
    return {
      whenReached: this.#helper.call('watch', id, moment).catch(() => null),
      release: async () => void (await this.#helper.call('release', id).catch(() => null)),
    };
  }

  /**
   * Resumes all suspended operations. Needed before a pause, because a signal cannot stop a thread that waits for the
   * disk.
   */
  async releaseHolds(): Promise<void> {
    await this.#helper.call('release', null);
  }

  /** Returns the file operations since `settle`. */
  trace(): Promise<FileTrace> {
    return this.#helper.call('trace');
  }

  async stop(): Promise<void> {
    await this.#helper.stop();
  }
}
