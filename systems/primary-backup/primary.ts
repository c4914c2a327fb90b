/**
 * The primary's logic: logs each input, executes it, sends it to the backup, and holds its output until the output rule
 * (output.ts) allows it. Without a backup, the primary accepts any willing node and arms the arbiter's flag once that
 * node is in sync.
 *
 * A new backup is in sync once outputs wait for its acknowledgements and it has also acknowledged all outputs released
 * earlier. Every result that clients have seen, or may see while the arbiter request is pending, is then on the
 * backup's disk. Only then may the primary ask the arbiter to arm the flag.
 */
import type { NodeId, RequestId, TimerId } from '../contract.ts';
import type { Bugs } from './bugs.ts';
import { drawNondeterministicValue } from './nondeterminism.ts';
import { BackupFeed } from './feed.ts';
import type { Input } from './input.ts';
import type { MarkingEnv } from './marks.ts';
import type { Ack, StateAck } from './messages.ts';
import { OutputQueue } from './output.ts';
import type { ArbiterRequest } from './arbiter-request.ts';
import type { Settings } from './settings.ts';
import type { Store } from './store.ts';
import type { ArbiterRecord } from './test-and-set.ts';

/** Dependencies shared by the components of a replica. */
export interface ReplicaDependencies {
  readonly env: MarkingEnv;
  readonly settings: Settings;
  readonly bugs: Bugs;
  readonly store: Store;
  readonly arbiterRequest: ArbiterRequest;
  /** All nodes except this one and the arbiter. */
  readonly replicas: readonly NodeId[];
}

export class Primary {
  readonly output: OutputQueue;
  readonly #dependencies: ReplicaDependencies;
  /** Called when the backup may have taken over, or may be about to. */
  readonly #lostBackup: () => void;
  #epoch = 0;
  #feed: BackupFeed | undefined;
  #transfers = 0;
  #timer: TimerId | undefined;
  /** Requests waiting to be logged because the backup is too far behind. */
  #queue: { readonly request: RequestId; readonly input: Input }[] = [];

  constructor(parts: ReplicaDependencies, lostBackup: () => void) {
    this.#dependencies = parts;
    this.#lostBackup = lostBackup;
    this.output = new OutputQueue(parts.env, parts.store, parts.bugs);
  }

  /** Starts serving `epoch` without a backup. No node can take over, so outputs wait only for the local disk. */
  serve(epoch: number): void {
    this.#epoch = epoch;
    this.#feed = undefined;
    this.output.failoverBackup = undefined;
    this.output.release();
    this.#tick();
  }

  /** Stops serving until the arbiter decides. Logged requests stay pending, and queued requests are refused. */
  suspend(): void {
    const { env } = this.#dependencies;
    if (this.#timer !== undefined) env.cancelTimer(this.#timer);
    this.#timer = undefined;
    for (const { request } of this.#queue) env.reply(request, { refused: 'not-leader', leader: null });
    this.#queue = [];
  }

  /** Stops serving after losing the primary role, and abandons the held outputs. */
  end(): void {
    this.suspend();
    this.output.abandon();
  }

  onRequest(request: RequestId, input: Input): void {
    const { env, settings } = this.#dependencies;
    if (this.output.heldCount + this.#queue.length >= settings.maxPending) {
      env.reached('overloaded');
      env.reply(request, { refused: 'overloaded' });
    } else if (this.#queue.length > 0 || this.#feed?.isLagging === true) {
      env.reached('throttled');
      this.#queue.push({ request, input });
    } else {
      this.#logRequest(request, input);
      this.#feed?.push();
    }
  }

  onBackupOffer(from: NodeId, epoch: number): void {
    if (epoch !== this.#epoch || this.#feed !== undefined) return;
    this.#dependencies.env.log('sending state', { to: from, at: this.#dependencies.store.log.lastIndex });
    this.#feed = new BackupFeed(from, epoch, ++this.#transfers, this.#dependencies.env, this.#dependencies);
  }

  onAck(from: NodeId, ack: Ack): void {
    if (ack.epoch !== this.#epoch || from !== this.#feed?.followerId) return;
    this.#feed.onAck(ack);
    this.#advance();
  }

  onStateAck(from: NodeId, ack: StateAck): void {
    if (ack.epoch !== this.#epoch || from !== this.#feed?.followerId) return;
    this.#feed.onStateAck(ack);
    this.#advance();
  }

  /** Handles the arbiter's reply to the request to arm the flag. */
  onFailoverArmed(granted: boolean, record: ArbiterRecord): void {
    if (this.#feed?.stage !== 'asked') return;
    if (granted) {
      this.#feed.stage = 'armed';
      this.#dependencies.env.log('backup registered', record);
      this.#dependencies.env.reached('armed-backup');
    } else {
      // An earlier copy of the request may have been granted, and the backup may have taken over since.
      this.#lostBackup();
    }
  }

  /** Called when more of the local log has become durable. */
  onDurable(): void {
    this.#advance();
  }

  /** Handles a timer. Returns whether it was the heartbeat timer. */
  onTimer(timer: TimerId): boolean {
    if (timer !== this.#timer) return false;
    this.#tick();
    return true;
  }

  /** The first position of the log that another node may still need. */
  get firstNeededPosition(): number {
    return this.#feed?.firstNeededPosition ?? Infinity;
  }

  #logRequest(request: RequestId, input: Input): void {
    const { env, store, bugs } = this.#dependencies;
    const chance = bugs.has('nondeterminism-not-logged') ? null : drawNondeterministicValue(input, env);
    const outcome = store.appendAndExecute([this.#epoch, input, chance]);
    this.output.add(store.log.lastIndex, request, outcome);
  }

  /** Releases outputs, arms the flag and logs queued requests if possible. Called after an ack or a sync. */
  #advance(): void {
    const { output } = this;
    const feed = this.#feed;
    if (feed?.isCaughtUp === true) output.failoverBackup ??= feed;
    output.release();
    if (feed?.stage === 'syncing' && this.#isInSync(feed)) {
      feed.stage = 'asked';
      this.#dependencies.arbiterRequest.request({ type: 'arm', epoch: this.#epoch, backup: feed.followerId });
    }
    while (this.#queue.length > 0 && this.#feed?.isLagging !== true) {
      const { request, input } = this.#queue.shift()!;
      this.#logRequest(request, input);
    }
    feed?.push();
  }

  #isInSync(feed: BackupFeed): boolean {
    if (this.#dependencies.bugs.has('rearm-too-early')) return feed.isStreaming;
    return (
      this.output.failoverBackup === feed && feed.acknowledgedPosition >= this.output.lastReleasedPosition
    );
  }

  #tick(): void {
    const { env, settings, replicas } = this.#dependencies;
    this.#timer = env.setTimer(settings.heartbeat);
    const feed = this.#feed;
    if (feed !== undefined && feed.silenceMs > settings.failureTimeout) {
      if (feed.stage === 'syncing') this.#dropFollower();
      else {
        this.#lostBackup();
        return;
      }
    }
    this.#feed?.tick();
    const wantsBackup = this.#feed === undefined;
    for (const id of replicas) env.send(id, { type: 'presence', epoch: this.#epoch, wanted: wantsBackup });
  }

  /** Drops the follower. Safe only if the arbiter has not been asked to arm the flag for it. */
  #dropFollower(): void {
    this.#dependencies.env.reached('follower-dropped');
    this.#feed = undefined;
    this.output.failoverBackup = undefined;
    this.#advance();
  }
}
