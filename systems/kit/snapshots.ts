/**
 * Snapshots (paper §7): the state up to a log position. A snapshot is stored in one atomically replaced file, and kept
 * in memory as a string that is sent in chunks to followers that need compacted entries.
 */
import type { Disk, DiskToken, Json, NodeId } from '../contract.ts';
import { isCount, isObject } from '../../history/json.ts';
import { CorruptFile, decodeText, parseJson } from './json-records.ts';
import type { Position } from './log.ts';
import { encodeTextRecord, scanRecords } from './records.ts';

const SNAPSHOT_FILE = 'snapshot';

export interface Snapshot {
  readonly position: Position;
  /** The snapshot as JSON: its log position and the state. */
  readonly text: string;
}

/** A chunk at `offset` of the snapshot that ends at `index` and is `size` characters long. */
interface Chunk {
  readonly term: number;
  readonly index: number;
  readonly size: number;
  readonly offset: number;
  readonly data: string;
}

export class Snapshots<State extends Json> {
  readonly #disk: Disk;
  readonly #isValidState: (json: Json | undefined) => json is State;
  #newestSnapshot: Snapshot | undefined;
  #pendingWrite: (PendingSnapshot<State> & { readonly token: DiskToken }) | undefined;
  #incomingSnapshot: PartialSnapshot | undefined;

  constructor(disk: Disk, isState: (json: Json | undefined) => json is State) {
    this.#disk = disk;
    this.#isValidState = isState;
  }

  /** The newest durable snapshot. */
  get latest(): Snapshot | undefined {
    return this.#newestSnapshot;
  }

  get isWriting(): boolean {
    return this.#pendingWrite !== undefined;
  }

  /** Reads the file at startup. Throws `CorruptFile`. */
  recover(): { readonly position: Position; readonly state: State } | undefined {
    const bytes = this.#disk.read(SNAPSHOT_FILE);
    if (bytes === undefined) return undefined;
    const { records, end, ending } = scanRecords(bytes);
    // The file is always replaced atomically, so it cannot have a torn write.
    if (ending !== 'clean' || records.length !== 1)
      throw new CorruptFile(SNAPSHOT_FILE, end, 'damaged record');
    const text = decodeText(records[0]!.payload) ?? '';
    const content = decodeSnapshot(text, this.#isValidState);
    if (content === undefined) throw new CorruptFile(SNAPSHOT_FILE, 0, 'not a snapshot');
    this.#newestSnapshot = { position: content.position, text };
    return content;
  }

  /** Starts writing a snapshot. Must not be called while `isWriting`. */
  write(writtenSnapshot: PendingSnapshot<State>): void {
    this.#pendingWrite = {
      ...writtenSnapshot,
      token: this.#disk.replace(SNAPSHOT_FILE, encodeTextRecord(writtenSnapshot.snapshot.text)),
    };
  }

  /** Handles a disk completion. Returns the snapshot that became durable if the token belongs to this file. */
  onDiskCompletion(token: DiskToken): PendingSnapshot<State> | undefined {
    const pendingWrite = this.#pendingWrite;
    if (pendingWrite?.token !== token) return undefined;
    this.#newestSnapshot = pendingWrite.snapshot;
    this.#pendingWrite = undefined;
    return pendingWrite;
  }

  /**
   * Buffers a chunk from a leader, which sends each chunk after the previous one is acknowledged. A chunk of a
   * different snapshot restarts the buffer, and a chunk at the wrong offset is ignored. Returns the number of
   * characters buffered.
   */
  receive(from: NodeId, chunk: Chunk): number {
    if (this.#incomingSnapshot === undefined || !continuesSnapshot(this.#incomingSnapshot, from, chunk)) {
      this.#incomingSnapshot = { from, term: chunk.term, index: chunk.index, size: chunk.size, text: '' };
    }
    const { text, size } = this.#incomingSnapshot;
    if (chunk.offset === text.length && text.length + chunk.data.length <= size)
      this.#incomingSnapshot.text += chunk.data;
    return this.#incomingSnapshot.text.length;
  }

  /** Starts writing the received snapshot if it is complete. Discards it if it is invalid. */
  writeReceived(): void {
    if (
      this.isWriting ||
      this.#incomingSnapshot === undefined ||
      this.#incomingSnapshot.text.length < this.#incomingSnapshot.size
    )
      return;
    const { text, index } = this.#incomingSnapshot;
    const content = decodeSnapshot(text, this.#isValidState);
    if (content?.position.index === index) {
      this.write({ snapshot: { position: content.position, text }, install: content.state });
    } else this.#incomingSnapshot = undefined;
  }

  /** Discards the received chunks. */
  clearInbox(): void {
    this.#incomingSnapshot = undefined;
  }
}

/** A snapshot being written. `install`, if set, is the state to load once the write completes. */
interface PendingSnapshot<State> {
  readonly snapshot: Snapshot;
  readonly install?: State;
}

/** The part of a leader's snapshot received so far. Only one snapshot is received at a time. */
interface PartialSnapshot {
  readonly from: NodeId;
  readonly term: number;
  readonly index: number;
  readonly size: number;
  text: string;
}

/** Whether `chunk` belongs to the buffered snapshot. Two leaders' snapshots of the same index can differ. */
function continuesSnapshot(inbox: PartialSnapshot, from: NodeId, chunk: Chunk): boolean {
  return (
    inbox.from === from &&
    inbox.term === chunk.term &&
    inbox.index === chunk.index &&
    inbox.size === chunk.size
  );
}

export function encodeSnapshot({ index, term }: Position, state: Json): Snapshot {
  return { position: { index, term }, text: JSON.stringify({ index, term, state }) };
}

function decodeSnapshot<State extends Json>(
  text: string,
  isState: (json: Json | undefined) => json is State,
): { readonly position: Position; readonly state: State } | undefined {
  const json = parseJson(text);
  if (!isObject(json) || !isCount(json.index) || !isCount(json.term) || !isState(json.state))
    return undefined;
  return { position: { index: json.index, term: json.term }, state: json.state };
}
