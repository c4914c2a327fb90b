/**
 * One node's disk, seen from the host: a process of its own that mounts a file system over the node's folder.
 * It has to run in a mount namespace of the run's own, with which everything of it ends.
 */
import { closeSync, openSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { errorText } from '../../../../nemesis/holds.ts';
import type { DataLoss, DiskCounters, DiskTrouble, Losses } from '../../../../nemesis/host.ts';
import { builtModule } from '../../../built.ts';
import { findExecutable } from '../../../programs/executables.ts';
import { Helper } from '../helper.ts';
import type { DiskQuestions } from './control.ts';
import type { Flipped } from './flip.ts';
import { syncFilter } from './sync-filter.ts';

const DEVICE = '/dev/fuse';

export interface DiskOptions {
  /** Whether a power loss may undo changes of names. */
  readonly logsNames?: boolean;
  /** Arguments to put before the command that mounts the disk. */
  readonly within?: readonly string[];
}

export class Disk {
  /** Arguments to put before a program, so that the disk sees its `sync` and `syncfs` calls. */
  readonly wrapper: readonly string[];
  readonly #helper: Helper<DiskQuestions>;

  private constructor(helper: Helper<DiskQuestions>, folder: string) {
    this.wrapper = syncFilter(folder, findExecutable('perl', process.env['PATH'] ?? ''));
    this.#helper = helper;
  }

  /** Mounts it over `folder`, which still holds the files. */
  static async mount(folder: string, { logsNames = false, within = [] }: DiskOptions = {}): Promise<Disk> {
    try {
      closeSync(openSync(DEVICE, 'r+'));
    } catch (error) {
      const advice = `run as root, or allow access with \`sudo chmod 666 ${DEVICE}\`; in a container, add \`--device ${DEVICE}\``;
      throw new Error(`power losses and disk faults need ${DEVICE} (${errorText(error)}): ${advice}`, {
        cause: error,
      });
    }
    const main = fileURLToPath(builtModule(import.meta.url, 'disk-main'));
    const command = [...within, process.execPath, main, folder, ...(logsNames ? ['--log-names'] : [])];
    return new Disk(await Helper.start<DiskQuestions>(`the disk at ${folder}`, command), folder);
  }

  /** Resolves when the program was told of every failure before that. */
  async trouble(trouble: DiskTrouble | null): Promise<void> {
    await this.#helper.ask('trouble', trouble);
  }

  counters(): Promise<DiskCounters> {
    return this.#helper.ask('counters', null);
  }

  /** All that is there counts as durable: for the end of a set-up, whose programs sync little. */
  async settle(): Promise<void> {
    await this.#helper.ask('settle', null);
  }

  /**
   * Undoes what was not synced; every request fails from then on, so that a program that is being killed ends at
   * once and leaves nothing. Call it when the program was sent its SIGKILL.
   */
  powerOff(loses: Losses = 'unsynced', seed = 0): Promise<DataLoss> {
    return this.#helper.ask('powerOff', { loses, seed });
  }

  /** Lets a killed program end even if it waits for a slow sync. */
  async failWaitingSyncs(): Promise<void> {
    await this.#helper.ask('failWaitingSyncs', null);
  }

  /** Before the program is started again, also where the power was never off: nothing is left in any cache. */
  async powerOn(): Promise<void> {
    await this.#helper.ask('powerOn', null);
  }

  /** The program must be down; it sees the flipped bit after `powerOn`. */
  async flip(where: number): Promise<Flipped | undefined> {
    return (await this.#helper.ask('flip', where)) ?? undefined;
  }

  async stop(): Promise<void> {
    await this.#helper.stop();
  }
}
