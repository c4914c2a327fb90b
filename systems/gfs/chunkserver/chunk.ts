/**
 * One replica of a chunk: the committed content, the uncommitted mutations in serial order (the tail), and each
 * client's latest mutation. All of it is also written to the chunk's file.
 *
 * Relaxed mode has no tail: mutations are applied on arrival, as in the GFS paper.
 */
import type { Disk, Json } from '../../contract.ts';
import { isCount, isList, isObject } from '../../../history/json.ts';
import { crc32 } from '../../kit/crc32.ts';
import { areBytesEqual } from '../bytes.ts';
import {
  isSession,
  type ClientId,
  type Handle,
  type Mutation,
  type Session,
  type Version,
} from '../messages.ts';
import { BLOCK_SIZE, ChunkFile, type FilePiece } from './chunk-file.ts';

/** The number of client sessions kept per chunk. The least recently active one is evicted. */
const MAX_SESSIONS = 10_000;

/**
 * The commit position is written to the file after this many bytes of mutations. Otherwise a restarted replica would
 * treat the whole file as its tail, which would not fit in one message.
 */
const COMMIT_FLUSH_BYTES = 1_048_576;

export interface ChunkOptions {
  readonly size: number;
  readonly isStronglyConsistent: boolean;
  readonly compactAfter: number;
  readonly onCompacted: () => void;
}

export class Chunk {
  readonly handle: Handle;
  readonly file: ChunkFile;
  readonly #options: ChunkOptions;
  version: Version = 0;
  /** True while the replica is waiting to receive its content from the primary. */
  isAwaitingContent = false;
  isDamaged = false;
  /** The latest version for which this replica received the primary's `begin` message. */
  lastBeginVersion: Version = 0;
  /**
   * The version for which this replica may become primary. Set if the replica was raised to that version since its last
   * restart and has not given up the lease.
   */
  leaseEligibleVersion: Version | undefined;
  commit = 0;
  tail: Mutation[] = [];
  #buffer: Uint8Array = new Uint8Array(0);
  #committedLength = 0;
  #sessions = new Map<ClientId, readonly [seq: number, offset: number]>();
  #cachedChecksum: { readonly commit: number; readonly length: number; readonly hash: number } | undefined;

  constructor(disk: Disk, handle: Handle, options: ChunkOptions) {
    this.handle = handle;
    this.#options = options;
    this.file = new ChunkFile(disk, handle);
  }

  get lastSerial(): number {
    return this.tail.reduce((last, [serial]) => Math.max(last, serial), this.commit);
  }

  /** The length of the committed content, in bytes. */
  get length(): number {
    return this.#committedLength;
  }

  /** The length of the content including the tail. */
  get end(): number {
    return this.tail.reduce(
      (end, mutation) => Math.max(end, this.#mutationEndOffset(mutation)),
      this.#committedLength,
    );
  }

  get tailBytes(): number {
    return this.tail.reduce((total, [, , , , , data]) => total + (data?.length ?? 0), 0);
  }

  read(offset: number, length: number): Uint8Array {
    return this.#buffer.subarray(offset, Math.min(this.#committedLength, offset + length));
  }

  /** Returns whether the mutation with this serial number is committed or in the tail. */
  hasMutation(serial: number): boolean {
    return serial <= this.commit || this.tail.some((mutation) => mutation[0] === serial);
  }

  /** Returns the content with the uncommitted tail applied. */
  contentWithTail(): Uint8Array {
    const visibleContent = new Uint8Array(this.end);
    visibleContent.set(this.read(0, this.length));
    for (const [, , offset, , , data] of this.tail) if (data !== null) visibleContent.set(data, offset);
    return visibleContent;
  }

  /**
   * Returns the client's latest mutation, including uncommitted ones: its sequence number, offset and serial number.
   */
  lastMutationOf(
    client: ClientId,
  ): { readonly seq: number; readonly offset: number; readonly serial: number } | undefined {
    for (let at = this.tail.length - 1; at >= 0; at--) {
      const [serial, kind, offset, mutationClient, seq] = this.tail[at]!;
      if (mutationClient === client && kind !== 'pad') return { seq, offset, serial };
    }
    const session = this.#sessions.get(client);
    return session && { seq: session[0], offset: session[1], serial: this.commit };
  }

  get mayHaveEvictedSessions(): boolean {
    return this.#sessions.size >= MAX_SESSIONS;
  }

  get sessionList(): readonly Session[] {
    return [...this.#sessions].map(([client, [seq, offset]]) => [client, seq, offset]);
  }

  /** The CRC-32 of the committed content, or 0 if the content is too large to hash cheaply. */
  get hash(): number {
    if (this.#committedLength > BLOCK_SIZE) return 0;
    if (
      this.#cachedChecksum?.commit !== this.commit ||
      this.#cachedChecksum.length !== this.#committedLength
    ) {
      const hash = crc32(this.#buffer, 0, this.#committedLength);
      this.#cachedChecksum = { commit: this.commit, length: this.#committedLength, hash };
    }
    return this.#cachedChecksum.hash;
  }

  /** Loads the chunk from disk at startup. Returns undefined if the file has no usable data. */
  recover(verify: boolean): { readonly torn: number } | { readonly damagedAt: number } | undefined {
    const found = this.file.read(verify);
    if (found.state === 'damaged') {
      this.isDamaged = true;
      return { damagedAt: found.offset };
    }
    if (found.pieces.length === 0) return undefined;
    for (const piece of found.pieces) {
      if (!this.#replayPiece(piece)) {
        this.isDamaged = true;
        return { damagedAt: 0 };
      }
    }
    return { torn: found.torn };
  }

  /** Raises the replica to a new version. */
  raiseVersion(version: Version, learning: boolean): void {
    this.version = version;
    this.isAwaitingContent = learning;
    this.file.append({ version, learning });
  }

  /**
   * Replaces the content and the tail in one atomic write. The tail may contain mutations that an earlier version
   * acknowledged, so a replica must never exist without it.
   */
  replaceContent(
    version: Version,
    content: Uint8Array,
    commit: number,
    sessions: readonly Session[],
    tail: readonly Mutation[],
  ): void {
    this.version = version;
    this.isAwaitingContent = false;
    this.lastBeginVersion = version;
    this.commit = commit;
    this.tail = tail.filter(([serial]) => serial > commit);
    this.#buffer = content;
    this.#committedLength = content.length;
    this.#sessions = new Map(sessions.map(([client, seq, offset]) => [client, [seq, offset]]));
    this.#rewriteFile();
  }

  /**
   * Handles the `begin` message of a new primary. In strong mode, adopts the primary's tail after `commit`; in relaxed
   * mode, continues from `last` + 1. Matching tail entries are kept in place: they may be committed, and a crash
   * between truncating and rewriting them would lose them.
   */
  beginVersion(version: Version, commit: number, last: number, tail: readonly Mutation[]): void {
    this.lastBeginVersion = version;
    if (!this.#options.isStronglyConsistent) {
      this.commit = last;
      this.file.append({ begun: version, keep: last });
      return;
    }
    this.commitTo(commit);
    const uncommitted = tail.filter(([serial]) => serial > this.commit);
    let matchingLength = 0;
    while (
      matchingLength < uncommitted.length &&
      matchingLength < this.tail.length &&
      isSameMutation(uncommitted[matchingLength]!, this.tail[matchingLength]!)
    )
      matchingLength++;
    const keep = matchingLength > 0 ? uncommitted[matchingLength - 1]![0] : this.commit;
    this.tail = this.tail.slice(0, matchingLength);
    this.file.append({ begun: version, keep });
    for (const mutation of uncommitted.slice(matchingLength)) this.prepare(mutation);
  }

  /** Adds the next mutation to the tail, or applies it directly in relaxed mode. */
  prepare(mutation: Mutation): void {
    const [serial, kind, offset, client, seq, data] = mutation;
    this.#bytesSinceCommit += data?.length ?? 0;
    const isLong = this.#options.isStronglyConsistent && this.#bytesSinceCommit >= COMMIT_FLUSH_BYTES;
    if (isLong) this.#bytesSinceCommit = 0;
    const op = [serial, kind, offset, client, seq];
    this.file.append({ op, ...(isLong && { commit: this.commit }) }, data ?? EMPTY_BYTES);
    this.#queueOrApply(mutation);
    this.#compactIfLong();
  }

  /** Applies the tail up to `serial`, which all replicas have acknowledged. */
  commitTo(serial: number): void {
    let count = 0;
    while (count < this.tail.length && this.tail[count]![0] <= serial) this.#apply(this.tail[count++]!);
    if (count > 0) this.tail = this.tail.slice(count);
  }

  /** The bytes of mutations written since the commit position was last recorded in the file. */
  #bytesSinceCommit = 0;

  #queueOrApply(mutation: Mutation): void {
    if (this.#options.isStronglyConsistent) this.tail.push(mutation);
    else this.#apply(mutation);
  }

  #apply(mutation: Mutation): void {
    const [serial, kind, offset, client, seq, data] = mutation;
    const end = this.#mutationEndOffset(mutation);
    this.#reserve(end);
    if (data !== null) this.#buffer.set(data, offset);
    this.#committedLength = Math.max(this.#committedLength, end);
    this.commit = Math.max(this.commit, serial);
    this.#cachedChecksum = undefined;
    if (kind === 'pad') return;
    this.#sessions.delete(client);
    this.#sessions.set(client, [seq, offset]);
    if (this.#sessions.size > MAX_SESSIONS) this.#sessions.delete(this.#sessions.keys().next().value!);
  }

  #mutationEndOffset([, kind, offset, , , data]: Mutation): number {
    return kind === 'pad' ? this.#options.size : offset + (data?.length ?? 0);
  }

  #reserve(length: number): void {
    if (this.#buffer.length >= length) return;
    const larger = new Uint8Array(Math.min(this.#options.size, Math.max(length, this.#buffer.length * 2)));
    larger.set(this.#buffer.subarray(0, this.#committedLength));
    this.#buffer = larger;
  }

  #compactIfLong(): void {
    if (this.file.appendedBytes > this.#options.compactAfter + this.#committedLength) {
      this.#rewriteFile();
      this.#options.onCompacted();
    }
  }

  #rewriteFile(): void {
    const { version, isAwaitingContent, lastBeginVersion: begunVersion, commit } = this;
    const length = this.#committedLength;
    const pieces: FilePiece[] = [
      {
        head: {
          base: {
            version,
            learning: isAwaitingContent,
            begun: begunVersion,
            commit,
            length,
            sessions: this.sessionList,
          },
        },
        bytes: EMPTY_BYTES,
      },
    ];
    for (let at = 0; at < length; at += BLOCK_SIZE) {
      pieces.push({ head: { block: at }, bytes: this.#buffer.slice(at, Math.min(length, at + BLOCK_SIZE)) });
    }
    for (const [serial, kind, offset, client, seq, data] of this.tail) {
      pieces.push({
        head: { op: [serial, kind, offset, client, seq] },
        bytes: data ?? EMPTY_BYTES,
      });
    }
    this.#bytesSinceCommit = 0;
    this.file.rewrite(pieces);
  }

  #replayPiece({ head, bytes }: FilePiece): boolean {
    const { base, block, op, commit, version, learning, begun, keep } = head;
    if (isObject(base)) {
      if (!isCount(base.version) || !isCount(base.begun) || !isCount(base.commit) || !isCount(base.length))
        return false;
      if (base.length > this.#options.size || !isList(base.sessions) || !base.sessions.every(isSession))
        return false;
      this.version = base.version;
      this.isAwaitingContent = base.learning === true;
      this.lastBeginVersion = base.begun;
      this.commit = base.commit;
      this.#reserve(base.length);
      this.#committedLength = base.length;
      for (const session of base.sessions) this.#replaySession(session);
      return true;
    }
    if (isCount(block)) {
      if (block + bytes.length > this.#committedLength) return false;
      this.#buffer.set(bytes, block);
      return true;
    }
    if (isList(op)) {
      const [serial, kind, offset, client, seq] = op;
      if (!isCount(serial) || !isCount(offset) || !isCount(client) || !isCount(seq)) return false;
      if (kind !== 'write' && kind !== 'append' && kind !== 'pad') return false;
      const data = kind === 'pad' ? null : bytes;
      if (offset + bytes.length > this.#options.size) return false;
      this.#queueOrApply([serial, kind, offset, client, seq, data]);
      if (isCount(commit)) this.commitTo(commit);
      return true;
    }
    if (isCount(begun) && isCount(keep)) {
      this.lastBeginVersion = begun;
      if (this.#options.isStronglyConsistent) this.tail = this.tail.filter(([serial]) => serial <= keep);
      else this.commit = keep;
      return true;
    }
    if (!isCount(version)) return false;
    this.version = version;
    this.isAwaitingContent = learning === true;
    return true;
  }

  #replaySession(session: Json): void {
    if (!isList(session)) return;
    const [client, seq, offset] = session;
    if (isCount(client) && isCount(seq) && isCount(offset)) this.#sessions.set(client, [seq, offset]);
  }
}

function isSameMutation(a: Mutation, b: Mutation): boolean {
  return a.every((part, at) => {
    const other = b[at];
    return part instanceof Uint8Array
      ? other instanceof Uint8Array && areBytesEqual(part, other)
      : part === other;
  });
}

const EMPTY_BYTES = new Uint8Array(0);
