/**
 * The keys and ids of System V IPC objects, and the names of POSIX message queues. Programs see their own numbering, and
 * reach only the objects that their machine has created since it started.
 */
import { randomBytes, randomInt } from 'node:crypto';
import { appendFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { IPC_FILE } from '../client/protocol.ts';
import { sys } from '../kernel/libc.ts';
import { readLinkTarget } from './descriptors.ts';
import type { Group, Thread } from './thread.ts';

/** The letter by which `ipcrm` knows shared memory, semaphores and message queues. */
export type IpcKind = 'm' | 's' | 'q';

const IPC_RMID = 0;
const REMOVERS: Readonly<Record<IpcKind, (id: number) => number>> = {
  m: (id) => sys.shmctl(id, IPC_RMID, 0),
  s: (id) => sys.semctl(id, 0, IPC_RMID, 0),
  q: (id) => sys.msgctl(id, IPC_RMID, 0),
};

interface IpcObject {
  readonly kind: IpcKind;
  readonly realId: number;
  readonly key: number;
  readonly scope: string;
  readonly isForeign: boolean;
}

const scopeOf = ({ index, restarts }: Group): string => `${index}-${restarts}`;

export class IpcNames {
  readonly #file: string;
  readonly #prefix = `faultline-${randomBytes(8).toString('hex')}`;
  readonly #realKeys = new Map<string, number>();
  /** The index is the id that programs see. */
  readonly #objects: IpcObject[] = [];
  readonly #queueNames = new Set<string>();

  /** `folder` is the run's private folder. */
  constructor(folder: string) {
    this.#file = join(folder, IPC_FILE);
  }

  realKey(group: Group, key: number): number {
    const name = `${scopeOf(group)} ${key}`;
    return this.#realKeys.getOrInsertComputed(name, () => randomInt(1, 2 ** 31));
  }

  /** Call when a program has created or looked up an object. Returns the id that it gets. */
  add({ tid, process: { group } }: Thread, kind: IpcKind, realId: number, key: number): number {
    // In a namespace that a program has made, the id means another object than it does to the tracer.
    const isForeign = readLinkTarget(`/proc/${tid}/ns/ipc`) !== readLinkTarget('/proc/thread-self/ns/ipc');
    const scope = scopeOf(group);
    const known = this.#objects.findIndex(
      (one) => one.kind === kind && one.realId === realId && one.scope === scope,
    );
    if (known >= 0) return known;
    if (!isForeign) appendFileSync(this.#file, `-${kind} ${realId}\n`);
    return this.#objects.push({ kind, realId, key, scope, isForeign }) - 1;
  }

  find(group: Group, kind: IpcKind, id: number): IpcObject | undefined {
    const object = this.#objects[id];
    return object?.kind === kind && object.scope === scopeOf(group) ? object : undefined;
  }

  realQueueName(group: Group, name: string): string {
    const real = `${this.#prefix}-${scopeOf(group)}-${name}`;
    this.#queueNames.add(real);
    return real;
  }

  /** Call at the end of the run. Without an IPC namespace, the objects would outlast it. */
  removeAll(): void {
    for (const { kind, realId, isForeign } of this.#objects) if (!isForeign) REMOVERS[kind](realId);
    for (const name of this.#queueNames) sys.mqUnlink(name);
    if (this.#objects.length > 0) rmSync(this.#file, { force: true });
  }
}
