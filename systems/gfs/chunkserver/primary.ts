/**
 * The primary of one version of a chunk. It orders mutations and decides when they are committed.
 *
 * **Lease rule.** The primary orders mutations, and in strong mode serves reads, only while its lease is valid on its
 * own clock. It counts the lease from when it sent the heartbeat that the master answered, which is before the master
 * starts counting, and subtracts a margin for clock drift.
 *
 * **Begin.** In strong mode, the primary first sends its tail: mutations that may or may not be committed. All replicas
 * adopt the tail before anything new is ordered or read. Anything that an earlier primary acknowledged or served was on
 * all replicas, so the new primary has it too.
 *
 * **Commit rule.** A mutation is committed, and acknowledged to the client, once every replica of the version has it on
 * disk. An unresponsive replica is never skipped; the master removes it in a new version.
 */
import type { NodeId, RequestId } from '../../contract.ts';
import type { Bugs } from '../bugs.ts';
import type { MarkingEnv } from '../marks.ts';
import {
  toWireMessage,
  type MessageFromPrimary,
  type Grant,
  type Mutation,
  type MessageToPrimary,
  type Version,
} from '../messages.ts';
import { MAX_MUTATIONS_PER_REQUEST, MAX_PIECE_BYTES, type Response } from '../requests.ts';
import type { Settings } from '../settings.ts';
import type { Chunk } from './chunk.ts';

/** The approximate limit on content or mutation bytes per message. */
const MESSAGE_SIZE = 262_144;

/**
 * The limit on uncommitted mutation bytes. A secondary's tail can be twice this size, because it learns of commits
 * late, and a new primary must fit its whole tail in one message.
 */
const MAX_TAIL_BYTES = MAX_MUTATIONS_PER_REQUEST * MAX_PIECE_BYTES;

/** The primary's view of another replica. */
interface Follower {
  readonly id: NodeId;
  readonly learner: boolean;
  /** The bytes transferred so far to a learner that is still receiving the content. */
  installedBytes: number | undefined;
  hasBegun: boolean;
  /** The highest serial number that the replica has on disk. */
  ackedSerial: number;
  /** When the primary started waiting for a response, if it is waiting. */
  waitingSince: number | undefined;
}

interface PendingResponse {
  readonly serial: number;
  readonly request: RequestId;
  readonly response: Response;
  readonly waitingSince: number;
}

export class ChunkPrimary {
  readonly version: Version;
  readonly members: readonly NodeId[];
  readonly learners: readonly NodeId[];
  readonly #env: MarkingEnv;
  readonly #settings: Settings;
  readonly #bugs: Bugs;
  readonly #chunk: Chunk;
  readonly #followers: readonly Follower[];
  #leaseExpiry: number;
  /** The last serial number at the time this primary began. It serves only after that mutation is committed. */
  readonly #inheritedSerial: number;
  #ownDurableSerial = 0;
  #pendingResponses: PendingResponse[] = [];
  #announcedCommit: number;
  #wasReady = false;
  /** Each client's newest request and attempt, used to reject delayed older ones. */
  readonly #newestRequestByClient = new Map<number, readonly [seq: number, attempt: number]>();

  constructor(env: MarkingEnv, settings: Settings, bugs: Bugs, chunk: Chunk, grant: Grant, expires: number) {
    const [, version, members, learners] = grant;
    this.#env = env;
    this.#settings = settings;
    this.#bugs = bugs;
    this.#chunk = chunk;
    this.version = version;
    this.members = members;
    this.learners = learners;
    this.#leaseExpiry = expires;
    this.#inheritedSerial = chunk.lastSerial;
    this.#announcedCommit = chunk.commit;
    this.#followers = [...members, ...learners].flatMap((id) =>
      id === env.id ? [] : [this.#followerOf(id)],
    );
    if (chunk.tail.length > 0) env.reached('tail-taken-over');
    chunk.beginVersion(version, chunk.commit, chunk.lastSerial, chunk.tail);
    this.#trackOwnDurability();
    this.#resend();
  }

  #followerOf(id: NodeId): Follower {
    const learner = this.learners.includes(id);
    const from = this.#chunk.commit;
    const owesSince = this.#env.now();
    return {
      id,
      learner,
      installedBytes: learner ? 0 : undefined,
      hasBegun: false,
      ackedSerial: learner ? from : 0,
      waitingSince: owesSince,
    };
  }

  get grant(): Grant {
    return [this.#chunk.handle, this.version, this.members, this.learners];
  }

  extend(expires: number): void {
    this.#leaseExpiry = Math.max(this.#leaseExpiry, expires);
  }

  /** On this node's clock. */
  get leaseExpiry(): number {
    return this.#leaseExpiry;
  }

  /** Whether the lease is still valid. */
  get hasValidLease(): boolean {
    return this.#env.now() < this.#leaseExpiry || this.#bugs.has('primary-ignores-expiry');
  }

  /** Whether all replicas have acknowledged `begin` and the inherited mutations are committed. */
  get isReady(): boolean {
    return this.#followers.every(({ hasBegun }) => hasBegun) && this.#commitPosition >= this.#inheritedSerial;
  }

  /** Returns whether mutations of this total size fit within the limits on uncommitted work. */
  hasRoomFor(bytes: number): boolean {
    const { tailBytes } = this.#chunk;
    return (
      this.#pendingResponses.length < this.#settings.maxPending &&
      (tailBytes === 0 || tailBytes + bytes <= MAX_TAIL_BYTES)
    );
  }

  /** Records an attempt. Returns false if a later attempt or request from the same client has already arrived. */
  isNewest(client: number, seq: number, attempt: number): boolean {
    const [newestSeq, newestAttempt] = this.#newestRequestByClient.get(client) ?? [0, 0];
    if (seq < newestSeq || (seq === newestSeq && attempt < newestAttempt)) return false;
    this.#newestRequestByClient.delete(client);
    this.#newestRequestByClient.set(client, [seq, attempt]);
    if (this.#newestRequestByClient.size > this.#settings.maxPending * 10)
      this.#newestRequestByClient.delete(this.#newestRequestByClient.keys().next().value!);
    return true;
  }

  /** Assigns the next serial number to a mutation, starts replicating it and returns that number. */
  orderMutation(
    kind: Mutation[1],
    offset: number,
    client: number,
    seq: number,
    data: Uint8Array | null,
  ): number {
    const chunk = this.#chunk;
    const serial = chunk.lastSerial + 1;
    chunk.prepare([serial, kind, offset, client, seq, data]);
    if (!this.#settings.isStronglyConsistent)
      this.#unacknowledgedMutations.push([serial, kind, offset, client, seq, data]);
    this.#trackOwnDurability();
    // Omit the data, which the client already pushed to the secondaries. One that lacks it will ask for it.
    const mutations: Mutation[] = [[serial, kind, offset, client, seq, null]];
    for (const follower of this.#followers) {
      if (!follower.hasBegun) continue;
      follower.waitingSince ??= this.#env.now();
      this.#send(follower.id, this.#prepareMessage(mutations));
    }
    this.#announcedCommit = this.#commitPosition;
    return serial;
  }

  /** Replies to `request` once all mutations up to `serial` are committed. */
  answerWhenCommitted(serial: number, request: RequestId, response: Response): void {
    this.#pendingResponses.push({ serial, request, response, waitingSince: this.#env.now() });
    this.#advanceCommit();
  }

  onAnswer(from: NodeId, message: MessageToPrimary): void {
    const follower = this.#followers.find(({ id }) => id === from);
    if (follower === undefined) return;
    switch (message.type) {
      case 'installed':
        if (follower.installedBytes === undefined) return;
        // Reset the timeout only if the transfer advanced. A new replica that restarted reports a lower offset.
        if (message.offset > follower.installedBytes) follower.waitingSince = this.#env.now();
        follower.installedBytes = message.offset;
        this.#sendInstall(follower);
        return;
      case 'lacks':
        this.#env.reached('data-lacking');
        this.#send(from, this.#prepareMessage(this.#mutationsFrom(message.serial)));
        return;
      case 'prepared':
        if (follower.installedBytes !== undefined) this.#env.reached('learner-installed');
        follower.installedBytes = undefined;
        follower.hasBegun = true;
        if (message.serial > follower.ackedSerial) {
          follower.ackedSerial = message.serial;
          follower.waitingSince = this.#env.now();
        }
        if (follower.ackedSerial >= this.#chunk.lastSerial) follower.waitingSince = undefined;
        this.#advanceCommit();
    }
  }

  /** Resends unacknowledged messages. Returns the replicas that have exceeded the timeout. */
  tick(): readonly NodeId[] {
    this.#resend();
    const now = this.#env.now();
    const { secondaryTimeout, isStronglyConsistent } = this.#settings;
    if (!isStronglyConsistent) {
      // Leave the region inconsistent and let the client retry (GFS paper §3.1).
      const overdueResponses = this.#pendingResponses.filter(
        ({ waitingSince }) => now - waitingSince > secondaryTimeout,
      );
      this.#pendingResponses = this.#pendingResponses.filter((one) => !overdueResponses.includes(one));
      for (const { request } of overdueResponses)
        this.#env.reply(request, { unknown: 'a replica did not answer' });
    }
    return this.#followers.flatMap(({ id, waitingSince: awaitedSince }) =>
      awaitedSince !== undefined && now - awaitedSince > secondaryTimeout ? [id] : [],
    );
  }

  /** Ends the lease and tells waiting clients that their outcome is unknown. */
  end(): void {
    for (const { request } of this.#pendingResponses)
      this.#env.reply(request, { unknown: 'the lease ended' });
    this.#pendingResponses = [];
  }

  /** Unacknowledged mutations kept for resending in relaxed mode, where the chunk has no tail. */
  #unacknowledgedMutations: Mutation[] = [];

  get #commitPosition(): number {
    if (this.#bugs.has('ack-before-secondaries')) return this.#ownDurableSerial;
    return this.#followers.reduce(
      (min, { ackedSerial }) => Math.min(min, ackedSerial),
      this.#ownDurableSerial,
    );
  }

  #trackOwnDurability(): void {
    const { lastSerial } = this.#chunk;
    this.#chunk.file.whenDurable(() => {
      this.#ownDurableSerial = Math.max(this.#ownDurableSerial, lastSerial);
      this.#advanceCommit();
    });
  }

  /** Commits the mutations that all replicas have on disk, and replies to their clients. */
  #advanceCommit(): void {
    const committed = this.#commitPosition;
    if (!this.#followers.every(({ hasBegun }) => hasBegun) && !this.#bugs.has('ack-before-secondaries'))
      return;
    this.#chunk.commitTo(committed);
    if (!this.#wasReady && this.isReady) {
      this.#wasReady = true;
      this.#env.reached('primary');
    }
    const due = this.#pendingResponses.filter(({ serial }) => serial <= committed);
    if (due.length === 0) return;
    this.#pendingResponses = this.#pendingResponses.filter(({ serial }) => serial > committed);
    for (const { request, response } of due) this.#env.reply(request, response);
  }

  #resend(): void {
    const commitPosition = this.#commitPosition;
    this.#unacknowledgedMutations = this.#unacknowledgedMutations.filter(
      ([serial]) => serial > commitPosition,
    );
    for (const follower of this.#followers) {
      if (follower.installedBytes !== undefined) this.#sendInstall(follower);
      else if (!follower.hasBegun) {
        const { handle, commit, tail, lastSerial } = this.#chunk;
        this.#send(follower.id, {
          type: 'begin',
          handle,
          version: this.version,
          commit,
          last: lastSerial,
          tail,
        });
      } else if (follower.ackedSerial < this.#chunk.lastSerial) {
        this.#send(follower.id, this.#prepareMessage(this.#mutationsFrom(follower.ackedSerial + 1)));
      } else if (this.#announcedCommit < commitPosition) this.#send(follower.id, this.#prepareMessage([]));
    }
    this.#announcedCommit = commitPosition;
  }

  #mutationsFrom(serial: number): readonly Mutation[] {
    const mutations: Mutation[] = [];
    let size = 0;
    for (const mutation of this.#settings.isStronglyConsistent
      ? this.#chunk.tail
      : this.#unacknowledgedMutations) {
      if (mutation[0] < serial) continue;
      mutations.push(mutation);
      size += mutation[5]?.length ?? 0;
      if (size > MESSAGE_SIZE) break;
    }
    return mutations;
  }

  #send(to: NodeId, message: MessageFromPrimary): void {
    this.#env.send(to, toWireMessage(message));
  }

  #prepareMessage(mutations: readonly Mutation[]) {
    const { handle } = this.#chunk;
    return {
      type: 'prepare' as const,
      handle,
      version: this.version,
      commit: this.#commitPosition,
      mutations,
    };
  }

  #sendInstall({ id, installedBytes = 0 }: Follower): void {
    const { handle, commit, length, tail, sessionList } = this.#chunk;
    const data = this.#chunk.read(installedBytes, MESSAGE_SIZE);
    const isLast = installedBytes + data.length >= length;
    this.#send(id, {
      type: 'install',
      handle,
      version: this.version,
      commit,
      size: length,
      offset: installedBytes,
      data: data.slice(),
      sessions: installedBytes === 0 ? sessionList : [],
      tail: isLast ? tail : [],
    });
  }
}
