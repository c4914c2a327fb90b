/**
 * Handles messages from the master and from a chunk's primary on behalf of a chunkserver's replicas.
 *
 * **Versions.** A replica accepts a new version only if it has all data of the current one, and confirms once the
 * version is on disk. It then ignores earlier primaries, which can commit nothing more because they need every replica.
 *
 * **Order.** After the primary's `begin` message (see `primary.ts`), mutations are accepted in serial order and
 * acknowledged once they are on disk.
 */
import type { NodeId } from '../../contract.ts';
import { concatenate } from '../bytes.ts';
import type {
  MessageFromPrimary,
  Handle,
  Mutation,
  RaiseVersionMessage,
  Session,
  Version,
} from '../messages.ts';
import type { Chunk } from './chunk.ts';
import type { ChunkserverState } from './holdings.ts';
import { pushId } from './push-buffer.ts';

/** The chunk content that a new replica (a learner) has received from the primary so far. */
interface PartialInstall {
  readonly version: Version;
  readonly commit: number;
  readonly size: number;
  readonly sessions: readonly Session[];
  readonly pieces: Uint8Array[];
  length: number;
}

export class Replica {
  readonly #serverState: ChunkserverState;
  readonly #pendingInstalls = new Map<Handle, PartialInstall>();

  constructor(holdings: ChunkserverState) {
    this.#serverState = holdings;
  }

  onRaiseVersion(master: NodeId, raise: RaiseVersionMessage): void {
    const { handle, version } = raise;
    const holdings = this.#serverState;
    const chunk = holdings.chunks.get(handle);
    if (chunk !== undefined && chunk.version > version && !chunk.isDamaged) return;
    if (chunk?.version !== version || chunk.isDamaged) {
      if (!this.#raiseVersion(raise, chunk)) {
        this.#confirmVersionRaise(master, raise, false);
        return;
      }
    }
    holdings.chunks.get(handle)?.file.whenDurable(() => this.#confirmVersionRaise(master, raise, true));
  }

  onMessage(from: NodeId, message: MessageFromPrimary): void {
    const chunk = this.#serverState.chunks.get(message.handle);
    if (chunk === undefined || chunk.isDamaged || chunk.version !== message.version) return;
    switch (message.type) {
      case 'begin':
        if (chunk.isAwaitingContent) return;
        // Ignore a duplicate `begin`, which would otherwise undo later mutations.
        if (chunk.lastBeginVersion !== message.version) {
          chunk.beginVersion(message.version, message.commit, message.last, message.tail);
        }
        this.#acknowledge(from, chunk);
        return;
      case 'prepare':
        if (chunk.lastBeginVersion !== message.version) return;
        for (const mutation of message.mutations) this.#acceptMutation(from, chunk, mutation);
        chunk.commitTo(message.commit);
        this.#acknowledge(from, chunk);
        return;
      case 'install':
        if (chunk.isAwaitingContent) this.#installCopy(from, chunk, message);
        else this.#acknowledge(from, chunk);
    }
  }

  /** Raises the replica to the new version. Returns false if it is not eligible. */
  #raiseVersion(
    { handle, version, from, how, source }: RaiseVersionMessage,
    chunk: Chunk | undefined,
  ): boolean {
    const holdings = this.#serverState;
    const isWhole = chunk !== undefined && !chunk.isDamaged && !chunk.isAwaitingContent;
    const isCurrent = isWhole && (chunk.version >= from || holdings.bugs.has('stale-replica-served'));
    if (isCurrent && how !== 'create' && how !== 'copy') {
      holdings.giveUpLease(handle);
      chunk.raiseVersion(version, false);
      chunk.leaseEligibleVersion = version;
      return true;
    }
    switch (how) {
      case 'hold':
        return false;
      case 'create':
      case 'learn': {
        const renewed = holdings.createEmptyReplica(handle);
        renewed.raiseVersion(version, how === 'learn');
        if (how === 'create') renewed.leaseEligibleVersion = version;
        return true;
      }
      case 'copy': {
        const lead = holdings.primaries.get(source);
        const original = holdings.chunks.get(source);
        if (original === undefined || lead === undefined || !lead.hasValidLease || !lead.isReady)
          return false;
        const copy = holdings.createEmptyReplica(handle);
        copy.replaceContent(
          version,
          original.read(0, original.length).slice(),
          original.commit,
          original.sessionList,
          [],
        );
        copy.leaseEligibleVersion = version;
        return true;
      }
    }
  }

  #confirmVersionRaise(master: NodeId, { handle, version }: RaiseVersionMessage, ok: boolean): void {
    const chunk = this.#serverState.chunks.get(handle);
    if (ok && chunk?.version !== version) return;
    const hasContent = ok && chunk?.isAwaitingContent === false;
    this.#serverState.send(master, {
      type: 'raised',
      handle,
      version,
      sentAt: this.#serverState.env.now(),
      ok,
      whole: hasContent,
    });
  }

  #acceptMutation(from: NodeId, chunk: Chunk, mutation: Mutation): void {
    const { bugs, env, pushBuffer } = this.#serverState;
    const [serial, kind, offset, client, seq, data] = mutation;
    const { lastSerial, version, handle } = chunk;
    const isUnordered = bugs.has('secondaries-unordered');
    if (isUnordered ? chunk.hasMutation(serial) : serial <= lastSerial) return;
    if (serial > lastSerial + 1 && !isUnordered) {
      env.reached('gap-refused');
      return;
    }
    const bytes = kind === 'pad' ? null : (data ?? pushBuffer.get(pushId(client, seq)) ?? null);
    if (bytes === null && kind !== 'pad') {
      this.#serverState.send(from, { type: 'lacks', handle, version, serial });
      return;
    }
    chunk.prepare([serial, kind, offset, client, seq, bytes]);
  }

  #acknowledge(primary: NodeId, chunk: Chunk): void {
    const { handle, version, lastSerial } = chunk;
    chunk.file.whenDurable(() => {
      // The version may have changed while waiting for the disk.
      if (chunk.version !== version) return;
      this.#serverState.send(primary, { type: 'prepared', handle, version, serial: lastSerial });
    });
  }

  #installCopy(from: NodeId, chunk: Chunk, message: MessageFromPrimary & { readonly type: 'install' }): void {
    const { handle, version, commit, size, offset, data, sessions, tail } = message;
    let installing = this.#pendingInstalls.get(handle);
    if (installing?.version !== version || installing.commit !== commit || installing.size !== size) {
      if (offset !== 0) {
        this.#serverState.send(from, { type: 'installed', handle, version, offset: 0 });
        return;
      }
      installing = { version, commit, size, sessions, pieces: [], length: 0 };
      this.#pendingInstalls.set(handle, installing);
    }
    if (offset === installing.length) {
      installing.pieces.push(data);
      installing.length += data.length;
    }
    if (installing.length < size) {
      this.#serverState.send(from, { type: 'installed', handle, version, offset: installing.length });
      return;
    }
    this.#pendingInstalls.delete(handle);
    chunk.replaceContent(version, concatenate(installing.pieces).slice(), commit, installing.sessions, tail);
    this.#acknowledge(from, chunk);
  }
}
