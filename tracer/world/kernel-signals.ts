/**
 * Notices the signals that the kernel raises because of another process's call: those of terminals, and SIGIO. Looking
 * for them is slow, so only processes that can get one are examined after each step.
 */
import { readdirSync } from 'node:fs';
import { readLinkTarget } from './descriptors.ts';
import { readSignalMasks, onSignalSent } from './signals.ts';
import type { Group, Process } from './thread.ts';
import type { Threads } from './threads.ts';

export class KernelSignals {
  /** The processes that have asked for signals about a descriptor. */
  readonly ioSignalOwners = new Set<Process>();
  /** The groups in which a process has opened a terminal. */
  readonly terminalUsers = new Set<Group>();
  readonly #threads: Threads;
  readonly #noticedSignals = new WeakMap<Process, bigint>();

  constructor(threads: Threads) {
    this.#threads = threads;
  }

  check(): void {
    if (this.ioSignalOwners.size === 0 && this.terminalUsers.size === 0) return;
    for (const owner of this.ioSignalOwners) if (owner.threads.size === 0) this.ioSignalOwners.delete(owner);
    for (const process of this.#threads.processes.values()) {
      const [thread] = process.threads;
      if (
        thread === undefined ||
        !(this.ioSignalOwners.has(process) || this.terminalUsers.has(process.group))
      )
        continue;
      const { pending, blocked } = readSignalMasks(thread);
      // A blocked signal stays pending, and must not make its process urgent at every step.
      if ((pending & ~(blocked & (this.#noticedSignals.get(process) ?? 0n))) !== 0n && !process.isStopped)
        onSignalSent(process);
      this.#noticedSignals.set(process, pending);
    }
  }

  /**
   * Call after a write to a terminal. The kernel passes the bytes to the other side in the background, and polling that
   * side waits for it. The second round waits for the echo.
   */
  flushTerminals(group: Group): void {
    const terminals = [...this.#threads.processes.values()]
      .filter((process) => process.group === group)
      .flatMap(({ memory: { tid }, descriptors }) =>
        readdirSync(`/proc/${tid}/fd`)
          .filter((fd) => /\/dev\/(ptmx|pts\/|tty)/.test(readLinkTarget(`/proc/${tid}/fd/${fd}`)))
          .flatMap((fd) => descriptors.get(Number(fd)) ?? []),
      );
    for (const terminal of [...terminals, ...terminals]) terminal.isReady();
  }
}
