/** The state shared by the parts of a chunkserver: its chunks, its leases and the buffer of pushed data. */
import type { NodeId } from '../../contract.ts';
import type { Bugs } from '../bugs.ts';
import type { MarkingEnv } from '../marks.ts';
import { toWireMessage, type Handle, type ReplicaReport, type Message } from '../messages.ts';
import type { Settings } from '../settings.ts';
import { storedHandles } from './chunk-file.ts';
import { Chunk } from './chunk.ts';
import type { ChunkPrimary } from './primary.ts';
import { PushBuffer } from './push-buffer.ts';

export class ChunkserverState {
  readonly env: MarkingEnv;
  readonly settings: Settings;
  readonly bugs: Bugs;
  readonly chunks = new Map<Handle, Chunk>();
  readonly primaries = new Map<Handle, ChunkPrimary>();
  readonly pushBuffer: PushBuffer;

  constructor(env: MarkingEnv, settings: Settings, bugs: Bugs) {
    this.env = env;
    this.settings = settings;
    this.bugs = bugs;
    this.pushBuffer = new PushBuffer(settings.pushBuffer);
  }

  recover(): void {
    for (const handle of storedHandles(this.env.disk)) {
      const chunk = this.#createChunk(handle);
      const found = chunk.recover(!this.bugs.has('no-checksum'));
      if (found === undefined) chunk.file.remove();
      else this.chunks.set(handle, chunk);
      if (found !== undefined && 'damagedAt' in found) {
        this.env.log('a replica is damaged', { handle, at: found.damagedAt });
        this.env.reached('damage-found');
      } else if (found !== undefined && found.torn > 0) {
        this.env.log('truncated the incomplete end of a chunk', { handle, bytes: found.torn });
        this.env.reached('torn-tail');
      }
    }
    if (this.chunks.size > 0) this.env.reached('recovered');
  }

  /** Creates an empty replica of a chunk, replacing any existing replica. */
  createEmptyReplica(handle: Handle): Chunk {
    this.remove(handle);
    const chunk = this.#createChunk(handle);
    this.chunks.set(handle, chunk);
    return chunk;
  }

  remove(handle: Handle): void {
    this.giveUpLease(handle);
    this.chunks.get(handle)?.file.remove();
    this.chunks.delete(handle);
  }

  /** Gives up the lease and never acts as primary for this version again. */
  giveUpLease(handle: Handle): void {
    const lead = this.primaries.get(handle);
    this.primaries.delete(handle);
    lead?.end();
    const chunk = this.chunks.get(handle);
    if (chunk !== undefined) chunk.leaseEligibleVersion = undefined;
  }

  send(to: NodeId, message: Message): void {
    this.env.send(to, toWireMessage(message));
  }

  get list(): readonly ReplicaReport[] {
    return [...this.chunks.values()].map(({ handle, version, isDamaged, isAwaitingContent }) => [
      handle,
      version,
      isDamaged ? 'damaged' : isAwaitingContent ? 'learning' : 'whole',
    ]);
  }

  #createChunk(handle: Handle): Chunk {
    const { chunkSize: size, isStronglyConsistent, compactAfter } = this.settings;
    const onCompacted = (): void => this.env.reached('compacted');
    return new Chunk(this.env.disk, handle, { size, isStronglyConsistent, compactAfter, onCompacted });
  }
}
