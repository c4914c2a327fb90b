/**
 * The output rule (VM-FT, §2.2): the primary sends no output until the backup has acknowledged the log up to the
 * operation that produced it. Every result that a client has seen is therefore on the backup's disk and survives a
 * failover. `releasablePosition` implements the rule, and no other code releases outputs.
 *
 * The entry must also be on the primary's disk, because the primary may be the only node to recover after both crash.
 * If no backup can take over, only the primary's disk is required.
 *
 * The rule also covers reads, which have log positions like other inputs. A node that acknowledges a read was still a
 * backup at that time, so a primary that was superseded without knowing cannot serve reads.
 */
import type { RequestId } from '../contract.ts';
import type { Outcome } from '../kit/session-protocol.ts';
import type { Bugs } from './bugs.ts';
import type { MarkingEnv } from './marks.ts';
import type { Store } from './store.ts';

/** The backup that can take over, with the last log position that it acknowledged. */
export interface FailoverBackup {
  readonly acknowledgedPosition: number;
}

interface HeldOutput {
  readonly position: number;
  readonly request: RequestId;
  readonly outcome: Outcome;
}

export class OutputQueue {
  /** Set while a backup is allowed, or about to be allowed, to take over. */
  failoverBackup: FailoverBackup | undefined;
  readonly #env: MarkingEnv;
  readonly #store: Store;
  readonly #bugs: Bugs;
  /** Held outputs in log order. Those before `#firstHeldIndex` have been released. */
  #heldOutputs: HeldOutput[] = [];
  #firstHeldIndex = 0;
  #lastReleased = 0;

  constructor(env: MarkingEnv, store: Store, bugs: Bugs) {
    this.#env = env;
    this.#store = store;
    this.#bugs = bugs;
  }

  /** The last log position whose output may be released. */
  get releasablePosition(): number {
    const onOwnDisk = this.#store.log.durableIndex;
    if (this.failoverBackup === undefined || this.#bugs.has('no-output-rule')) return onOwnDisk;
    return Math.min(onOwnDisk, this.failoverBackup.acknowledgedPosition);
  }

  /** The last position whose output may have been seen. */
  get lastReleasedPosition(): number {
    return this.#lastReleased;
  }

  get heldCount(): number {
    return this.#heldOutputs.length - this.#firstHeldIndex;
  }

  /** For the cluster view: the position that the backup has acknowledged, and that of the last reply. */
  get details(): { readonly backupHas: number | null; readonly replied: number } {
    return {
      backupHas: this.failoverBackup?.acknowledgedPosition ?? null,
      replied: this.lastReleasedPosition,
    };
  }

  add(position: number, request: RequestId, outcome: Outcome): void {
    this.#heldOutputs.push({ position, request, outcome });
  }

  /** Sends the outputs that the output rule allows. */
  release(): void {
    const { releasablePosition } = this;
    this.#lastReleased = Math.max(this.#lastReleased, releasablePosition);
    while (
      this.#firstHeldIndex < this.#heldOutputs.length &&
      this.#heldOutputs[this.#firstHeldIndex]!.position <= releasablePosition
    ) {
      const { request, outcome } = this.#heldOutputs[this.#firstHeldIndex++]!;
      this.#env.reply(request, outcome);
    }
    if (
      this.heldCount > 0 &&
      this.#heldOutputs[this.#firstHeldIndex]!.position <= this.#store.log.durableIndex
    ) {
      this.#env.reached('output-held');
    }
    if (this.#firstHeldIndex === this.#heldOutputs.length || this.#firstHeldIndex > 1024) {
      this.#heldOutputs = this.#heldOutputs.slice(this.#firstHeldIndex);
      this.#firstHeldIndex = 0;
    }
  }

  /** Replies `unknown` to all held requests: another node may be primary by now, with or without their entries. */
  abandon(): void {
    if (this.heldCount > 0) this.#env.reached('fate-unknown');
    for (const { request } of this.#heldOutputs.slice(this.#firstHeldIndex)) {
      this.#env.reply(request, { unknown: 'lost-leadership' });
    }
    this.#heldOutputs = [];
    this.#firstHeldIndex = 0;
  }
}
