/**
 * Notices that a command has filled a folder of the run's own, such as its store. Its calls then fail for a reason that a
 * native run would not have. The space is read right after the failed call, because programs often remove a partial file.
 */
import { isFull } from '../../platform/os/free-space.ts';
import { errno } from '../kernel/libc.ts';
import type { Observer } from '../schedule/observer.ts';
import type { Thread } from '../world/thread.ts';

export class SpaceWatch implements Observer {
  fullFolder: string | undefined;
  readonly #folders: readonly string[];

  constructor(folders: readonly string[]) {
    this.#folders = folders;
  }

  onCall({ process }: Thread): void {
    // The error alone proves nothing: it may come from `/dev/full`, or be an injected fault.
    if (process.group.errors.delete(errno.ENOSPC)) this.fullFolder ??= this.#folders.find(isFull);
  }
}
