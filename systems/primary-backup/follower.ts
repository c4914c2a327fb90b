/**
 * The replication side of a backup or prospective backup. Receives the primary's state, replays the primary's log in
 * order and acknowledges entries once they are on disk. Outputs are discarded.
 */
import type { NodeId } from '../contract.ts';
import type { Bugs } from './bugs.ts';
import type { Entry } from './input.ts';
import { parseJson } from '../kit/json-records.ts';
import type { MarkingEnv } from './marks.ts';
import type { LogBatch, StateChunk } from './messages.ts';
import { isState } from './state-machine.ts';
import type { Store } from './store.ts';

/** Maximum number of buffered out-of-order batches. Further batches are dropped, and the primary resends them. */
const MAX_EARLY_BATCHES = 256;

/** A state transfer in progress. There is at most one. */
interface IncomingTransfer {
  readonly from: NodeId;
  readonly epoch: number;
  readonly transfer: number;
  readonly size: number;
  at: number;
  text: string;
  isInstalling: boolean;
}

export class Follower {
  readonly #env: MarkingEnv;
  readonly #store: Store;
  readonly #bugs: Bugs;
  #primary: NodeId | undefined;
  #incomingTransfer: IncomingTransfer | undefined;
  /** Out-of-order batches by first position. All belong to the store's epoch. */
  #earlyBatches = new Map<number, readonly Entry[]>();

  constructor(env: MarkingEnv, store: Store, bugs: Bugs) {
    this.#env = env;
    this.#store = store;
    this.#bugs = bugs;
  }

  /** Handles a batch of entries, which must belong to this replica's epoch. */
  onBatch(from: NodeId, { from: first, entries }: LogBatch): void {
    this.#primary = from;
    if (first > this.#store.log.lastIndex + 1) this.#bufferEarlyBatch(first, entries);
    else this.#appendEntries(first, entries);
    this.#acknowledge();
  }

  /** Called when more of the log has become durable. */
  onDurable(): void {
    this.#acknowledge();
  }

  onState(from: NodeId, chunk: StateChunk): void {
    const { epoch, transfer, at, size, offset, data } = chunk;
    if (epoch === this.#store.epoch && at <= this.#store.log.lastIndex) {
      // This replica already has the log up to the offered state, from an earlier sync with the same primary.
      this.#env.reached('already-there');
      this.#env.send(from, { type: 'state-ack', epoch, transfer, received: size, installed: true });
      return;
    }
    if (this.#incomingTransfer?.isInstalling === true) return;
    if (
      this.#incomingTransfer?.from !== from ||
      this.#incomingTransfer.epoch !== epoch ||
      this.#incomingTransfer.transfer !== transfer
    )
      this.#incomingTransfer = { from, epoch, transfer, size, at, text: '', isInstalling: false };
    const incoming = this.#incomingTransfer;
    if (offset === incoming.text.length && incoming.text.length + data.length <= size) {
      incoming.text += data;
      incoming.at = at;
    }
    const received = incoming.text.length;
    this.#env.send(from, { type: 'state-ack', epoch, transfer, received, installed: false });
    this.installIncoming();
  }

  /** Starts writing the incoming state to disk if it is complete. */
  installIncoming(): void {
    const incoming = this.#incomingTransfer;
    const store = this.#store;
    if (incoming === undefined || incoming.isInstalling || incoming.text.length < incoming.size) return;
    if (!store.canInstall) return;
    const state = parseJson(incoming.text);
    if (!isState(state)) {
      this.#env.log('received an invalid state', { from: incoming.from });
      this.#incomingTransfer = undefined;
      return;
    }
    incoming.isInstalling = true;
    store.install(incoming.epoch, incoming.at, state);
  }

  /** Called when the received state is durable and loaded. */
  onStateInstalled(): void {
    this.#earlyBatches.clear();
    const incoming = this.#incomingTransfer;
    if (incoming === undefined) return;
    const { from, epoch, transfer, size } = incoming;
    this.#incomingTransfer = undefined;
    this.#env.send(from, { type: 'state-ack', epoch, transfer, received: size, installed: true });
  }

  /** Stops following the primary and discards its buffered batches. */
  stopFollowing(): void {
    this.#earlyBatches.clear();
    this.#primary = undefined;
    if (this.#incomingTransfer?.isInstalling !== true) this.#incomingTransfer = undefined;
  }

  #appendEntries(first: number, entries: readonly Entry[]): void {
    const { log } = this.#store;
    const fresh = entries.slice(log.lastIndex + 1 - first);
    if (fresh.length > 0) this.#store.replay(fresh);
    for (const [from, batch] of [...this.#earlyBatches].sort(([a], [b]) => a - b)) {
      if (from > log.lastIndex + 1) return;
      this.#earlyBatches.delete(from);
      const joined = batch.slice(log.lastIndex + 1 - from);
      if (joined.length > 0) this.#store.replay(joined);
    }
  }

  #bufferEarlyBatch(first: number, entries: readonly Entry[]): void {
    if (entries.length === 0 || this.#earlyBatches.size >= MAX_EARLY_BATCHES) return;
    this.#env.reached('early-batch');
    this.#earlyBatches.set(first, entries);
    if (this.#bugs.has('replay-out-of-order')) this.#store.executeEarly(first, entries);
  }

  #acknowledge(): void {
    const { log, epoch } = this.#store;
    if (this.#primary === undefined) return;
    this.#env.send(this.#primary, {
      type: 'ack',
      epoch,
      received: log.lastIndex,
      durable: Math.min(log.durableIndex, log.lastIndex),
    });
  }
}
