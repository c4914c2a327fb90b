/**
 * The primary's end of the logging channel to one follower. First sends the state as of one log position, in chunks,
 * while the primary keeps serving. Then streams the log from that position without waiting for acknowledgements. Lost
 * messages are resent at a heartbeat.
 */
import type { NodeId } from '../contract.ts';
import type { Bugs } from './bugs.ts';
import type { MarkingEnv } from './marks.ts';
import type { Ack, StateAck } from './messages.ts';
import type { FailoverBackup } from './output.ts';
import type { Settings } from './settings.ts';
import type { Store } from './store.ts';

/** Maximum number of unacknowledged entries, in multiples of `maxBatch`. */
const WINDOW_BATCHES = 32;
/** Approximate limit on the characters of keys and values in one message. */
const MAX_BATCH_SIZE = 524_288;
/** Multiplier for `lagBound` during a state transfer. */
const TRANSFER_LAG_FACTOR = 8;

export class BackupFeed implements FailoverBackup {
  readonly followerId: NodeId;
  /**
   * `syncing` at first; `asked` once the primary has asked the arbiter to let this follower take over on failure; then
   * `armed` once the arbiter has agreed.
   */
  stage: 'syncing' | 'asked' | 'armed' = 'syncing';
  readonly #env: MarkingEnv;
  readonly #store: Store;
  readonly #settings: Settings;
  readonly #bugs: Bugs;
  readonly #epoch: number;
  /** The state transfer in progress. Undefined once the log is streaming. */
  #stateTransfer: { readonly transfer: number; readonly text: string; offset: number } | undefined;
  /** The log position of the transferred state. */
  #position: number;
  /** Log positions: the end of the log when streaming began, the next to send, and the last received. */
  #catchUpPosition = 0;
  #nextPosition = 0;
  #receivedPosition = 0;
  #durablePosition = 0;
  /** Whether the follower has received new data since the last heartbeat. */
  #hasProgressed = false;
  #quietTicks = 0;

  /** `transfer` must be unique within the epoch. */
  constructor(
    to: NodeId,
    epoch: number,
    transfer: number,
    env: MarkingEnv,
    { store, settings, bugs }: { readonly store: Store; readonly settings: Settings; readonly bugs: Bugs },
  ) {
    this.followerId = to;
    this.#epoch = epoch;
    this.#env = env;
    this.#store = store;
    this.#settings = settings;
    this.#bugs = bugs;
    this.#position = store.log.lastIndex;
    this.#stateTransfer = { transfer, text: JSON.stringify(store.machine.dump()), offset: 0 };
    env.reached('transfer-begun');
    this.#sendState();
  }

  /** The last log position that is durable on the follower. */
  get acknowledgedPosition(): number {
    return this.#durablePosition;
  }

  /** Whether the follower has the state and is receiving the log. */
  get isStreaming(): boolean {
    return this.#stateTransfer === undefined;
  }

  /** Whether the follower has synced all entries that existed when streaming began. */
  get isCaughtUp(): boolean {
    return this.isStreaming && this.#durablePosition >= this.#catchUpPosition;
  }

  /** The first log position that the follower may still need. */
  get firstNeededPosition(): number {
    return (this.isStreaming ? this.#durablePosition : this.#position) + 1;
  }

  /** Flow control: whether the follower is so far behind that the primary must wait. */
  get isLagging(): boolean {
    const { lagBound } = this.#settings;
    const lag = this.#store.log.lastIndex + 1 - this.firstNeededPosition;
    return lag >= (this.isStreaming ? lagBound : lagBound * TRANSFER_LAG_FACTOR);
  }

  /** Time in ms since the follower's last message, measured in heartbeats. */
  get silenceMs(): number {
    return this.#quietTicks * this.#settings.heartbeat;
  }

  /** Sends new log entries, up to the window limit. */
  push(): void {
    const { log } = this.#store;
    if (!this.isStreaming) return;
    const { maxBatch } = this.#settings;
    const end = Math.min(log.lastIndex, this.#receivedPosition + WINDOW_BATCHES * maxBatch);
    while (this.#nextPosition <= end) {
      const entries = log.slice(
        this.#nextPosition,
        Math.min(maxBatch, end - this.#nextPosition + 1),
        MAX_BATCH_SIZE,
      );
      this.#send(entries);
      this.#nextPosition += entries.length;
    }
  }

  tick(): void {
    this.#quietTicks++;
    if (!this.isStreaming) {
      if (!this.#hasProgressed) this.#sendState();
    } else {
      if (!this.#hasProgressed && this.#receivedPosition < this.#nextPosition - 1) {
        this.#env.reached('batch-repeated');
        this.#nextPosition = this.#receivedPosition + 1;
      }
      const next = this.#nextPosition;
      this.push();
      if (this.#nextPosition === next) this.#send([]);
    }
    this.#hasProgressed = false;
  }

  onAck({ received, durable }: Ack): void {
    this.#quietTicks = 0;
    if (!this.isStreaming) return;
    if (received > this.#receivedPosition) this.#hasProgressed = true;
    this.#durablePosition = Math.max(this.#durablePosition, durable);
    // `received` can decrease if the follower restarted and lost unsynced entries, or if this ack was delayed.
    this.#receivedPosition = Math.max(received, this.#durablePosition);
    this.push();
  }

  onStateAck({ transfer, received, installed }: StateAck): void {
    const state = this.#stateTransfer;
    if (state?.transfer !== transfer) return;
    this.#quietTicks = 0;
    if (installed) this.#startStreaming();
    else if (received > state.offset) {
      this.#hasProgressed = true;
      state.offset = received;
      if (received < state.text.length) this.#sendState();
    } else state.offset = received;
  }

  /** Starts streaming the log from the position of the installed state. */
  #startStreaming(): void {
    this.#stateTransfer = undefined;
    this.#catchUpPosition = this.#store.log.lastIndex;
    this.#nextPosition = this.#position + 1;
    this.#receivedPosition = this.#position;
    this.push();
  }

  #sendState(): void {
    const state = this.#stateTransfer;
    const epoch = this.#epoch;
    if (state === undefined) return;
    const { transfer, text, offset } = state;
    const data = text.slice(offset, offset + this.#settings.transferChunk);
    const isLast = offset + data.length >= text.length;
    if (isLast && this.#bugs.has('state-transfer-loses-tail')) this.#position = this.#store.log.lastIndex;
    const at = this.#position;
    this.#env.send(this.followerId, { type: 'state', epoch, transfer, at, size: text.length, offset, data });
  }

  #send(entries: ReturnType<Store['log']['slice']>): void {
    const armed = this.stage === 'armed';
    this.#env.send(this.followerId, {
      type: 'log',
      epoch: this.#epoch,
      from: this.#nextPosition,
      entries,
      armed,
    });
  }
}
