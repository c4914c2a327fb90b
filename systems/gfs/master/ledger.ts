/** The master's tables and operation log. A change applies in memory immediately and becomes durable asynchronously. */
import type { Bugs } from '../bugs.ts';
import type { MarkingEnv } from '../marks.ts';
import type { Settings } from '../settings.ts';
import type { DiskToken } from '../../contract.ts';
import { OperationLog } from './operation-log.ts';
import { parseLogRecord, MetadataTables, type LastResponse, type MetadataChange } from './tables.ts';

export class MetadataStore {
  readonly tables = new MetadataTables();
  readonly log: OperationLog;
  readonly #env: MarkingEnv;
  readonly #settings: Settings;
  readonly #bugs: Bugs;

  constructor(env: MarkingEnv, settings: Settings, bugs: Bugs) {
    this.#env = env;
    this.#settings = settings;
    this.#bugs = bugs;
    this.log = new OperationLog(env.disk, {
      forgetsTail: bugs.has('checkpoint-drops-log-tail'),
      answersEarly: bugs.has('master-acks-before-log'),
    });
  }

  /** Rebuilds the tables from disk. Throws `CorruptFile` if the log or checkpoint is damaged. */
  recover(): void {
    const torn = this.log.recover(
      (checkpoint) => this.tables.restore(checkpoint),
      (json) => {
        const record = parseLogRecord(json);
        if (record !== undefined) this.tables.apply(record);
        return record !== undefined;
      },
    );
    if (torn > 0) {
      this.#env.log('truncated the incomplete end of the operation log', { bytes: torn });
      this.#env.reached('torn-tail');
    }
    if (this.log.lastIndex > 0) this.#env.reached('recovered');
  }

  record(change: MetadataChange, lastResponse?: LastResponse): void {
    const record = lastResponse === undefined ? { change } : { change, by: lastResponse };
    const isVersion = change[0] === 'raise' || (change[0] === 'in-force' && this.#versionOf(change[1]) > 0);
    this.tables.apply(record);
    if (isVersion && this.#bugs.has('version-not-persisted')) return;
    this.log.append(
      lastResponse === undefined ? { change: [...change] } : { change: [...change], by: [...lastResponse] },
    );
    if (this.log.recordsSinceCheckpoint >= this.#settings.checkpointEvery && !this.log.isCheckpointing) {
      this.log.checkpoint(this.tables.dump());
    }
  }

  /** Handles a disk completion. Returns false if the token does not belong to the log. */
  onDiskCompletion(token: DiskToken): boolean {
    const completedWrite = this.log.onDiskCompletion(token);
    if (completedWrite === 'checkpoint') this.#env.reached('checkpoint');
    return completedWrite !== undefined;
  }

  #versionOf(handle: number): number {
    return this.tables.chunks.get(handle)?.inForce ?? 0;
  }
}
