/**
 * Tracks a process tree without a PID namespace: known processes, their descendants, and any process with a marker in
 * its environment. Both are needed: a daemon loses its parent but keeps the marker, and a program that overwrites its
 * environment to set a title keeps its parent.
 */
import { readFileSync } from 'node:fs';
import { processTable } from './process-table.ts';

export class ProcessTree {
  readonly #environmentMark: string | undefined;
  /** Maps each PID to its start time, to detect PID reuse. */
  readonly #members = new Map<number, string>();

  /** `mark` is an environment entry, `NAME=value`. Omit it if parent links are sufficient. */
  constructor(mark?: string) {
    this.#environmentMark = mark;
  }

  /** Returns the PIDs of the current members, including zombies. */
  list(knownPids: readonly number[] = []): readonly number[] {
    const table = processTable();
    for (const [pid, started] of this.#members) {
      if (table.get(pid)?.startTime !== started) this.#members.delete(pid);
    }
    const isMarked = (pid: number): boolean =>
      this.#environmentMark !== undefined &&
      !this.#members.has(pid) &&
      environmentOf(pid).includes(this.#environmentMark);
    const found = [...this.#members.keys(), ...knownPids, ...[...table.keys()].filter(isMarked)];
    const children = new Map<number, number[]>();
    for (const [pid, { parent }] of table) children.getOrInsert(parent, []).push(pid);
    this.#members.clear();
    for (const pid of found) {
      const entry = table.get(pid);
      if (entry === undefined || this.#members.has(pid)) continue;
      this.#members.set(pid, entry.startTime);
      found.push(...(children.get(pid) ?? []));
    }
    return [...this.#members.keys()];
  }
}

function environmentOf(pid: number): readonly string[] {
  try {
    return readFileSync(`/proc/${pid}/environ`, 'latin1').split('\0');
  } catch {
    return []; // the process has exited, or belongs to another user
  }
}
