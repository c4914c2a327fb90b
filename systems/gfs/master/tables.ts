/**
 * The master's durable tables (GFS paper §2.6): the chunks of each file and the version in force for each chunk. Only
 * log records change the tables, so replaying the log rebuilds them. Replica locations are not stored; chunkservers
 * report them.
 */
import type { Json } from '../../contract.ts';
import { isCount, isList, isObject, isText } from '../../../history/json.ts';
import type { ClientId, Handle, Version } from '../messages.ts';

/** A client's latest namespace request and its outcome, kept so that a retry gets the same response. */
export type LastResponse = readonly [client: ClientId, seq: number, outcome: string];

export type MetadataChange =
  | readonly ['start']
  | readonly ['create', path: string]
  /** Moves the file to the trash. Its chunks are released later. */
  | readonly ['delete', path: string, at: number]
  | readonly ['rename', path: string, to: string]
  /** Creates a file that shares the same chunks. A shared chunk is copied on the first write. */
  | readonly ['snapshot', path: string, to: string]
  | readonly ['allocate', path: string, index: number, handle: Handle]
  /** The version may be sent to replicas, but is not in force yet. */
  | readonly ['raise', handle: Handle, version: Version]
  | readonly ['in-force', handle: Handle, version: Version]
  /** Replaces a shared chunk with the file's own copy. */
  | readonly ['own', path: string, index: number, shared: Handle, handle: Handle]
  /** Discards a copy that was never attached to a file. */
  | readonly ['abandon', handle: Handle]
  | readonly ['purge', count: number]
  | readonly ['answer'];

export interface LogRecord {
  readonly change: MetadataChange;
  readonly by?: LastResponse;
}

interface ChunkRow {
  /** The current version; replicas with an earlier one are stale. 0 means that the chunk was never written. */
  inForce: Version;
  /** The highest version that may have been sent to a replica. */
  raised: Version;
  /** The number of files that reference the chunk, including files in the trash. */
  referenceCount: number;
}

type ChunkHandles = readonly (Handle | null)[];

/** The number of clients kept for deduplication. The least recently active one is evicted. */
const MAX_REMEMBERED_CLIENTS = 10_000;

export class MetadataTables {
  /** The number of times the master has started. */
  epoch = 0;
  nextHandle: Handle = 1;
  readonly files = new Map<string, ChunkHandles>();
  readonly chunks = new Map<Handle, ChunkRow>();
  trash: { readonly at: number; readonly chunks: ChunkHandles }[] = [];
  readonly lastResponseByClient = new Map<ClientId, readonly [seq: number, outcome: string]>();

  /** Applies a record without validating it, because the master logs only valid changes. */
  apply({ change, by }: LogRecord): void {
    if (by !== undefined) this.#rememberResponse(by);
    switch (change[0]) {
      case 'start':
        this.epoch++;
        return;
      case 'create':
        this.files.set(change[1], []);
        return;
      case 'delete':
        this.trash.push({ at: change[2], chunks: this.#chunksOfFile(change[1]) });
        this.files.delete(change[1]);
        return;
      case 'rename': {
        const chunks = this.#chunksOfFile(change[1]);
        this.files.delete(change[1]);
        this.files.set(change[2], chunks);
        return;
      }
      case 'snapshot': {
        const chunks = this.#chunksOfFile(change[1]);
        this.files.set(change[2], chunks);
        for (const handle of chunks) if (handle !== null) this.#chunkRow(handle).referenceCount++;
        return;
      }
      case 'allocate': {
        const [, path, index, handle] = change;
        this.#add(handle);
        this.#setChunk(path, index, handle);
        this.#chunkRow(handle).referenceCount++;
        return;
      }
      case 'raise':
        this.#add(change[1]);
        this.#chunkRow(change[1]).raised = change[2];
        return;
      case 'in-force':
        this.#chunkRow(change[1]).inForce = change[2];
        return;
      case 'own': {
        const [, path, index, shared, handle] = change;
        this.#setChunk(path, index, handle);
        this.#chunkRow(handle).referenceCount++;
        this.#release(shared);
        return;
      }
      case 'abandon':
        this.chunks.delete(change[1]);
        return;
      case 'purge':
        for (const { chunks } of this.trash.splice(0, change[1])) {
          for (const handle of chunks) if (handle !== null) this.#release(handle);
        }
        return;
      case 'answer':
    }
  }

  dump(): Json {
    return {
      epoch: this.epoch,
      nextHandle: this.nextHandle,
      files: [...this.files].map(([path, chunks]) => [path, [...chunks]]),
      chunks: [...this.chunks].map(([handle, { inForce, raised, referenceCount }]) => [
        handle,
        inForce,
        raised,
        referenceCount,
      ]),
      trash: this.trash.map(({ at, chunks }) => [at, [...chunks]]),
      answered: [...this.lastResponseByClient].map(([client, [seq, outcome]]) => [client, seq, outcome]),
    };
  }

  /** Restores the tables from the output of `dump`. Returns false if `json` is malformed. */
  restore(json: Json | undefined): boolean {
    if (!isObject(json) || !isCount(json.epoch) || !isCount(json.nextHandle)) return false;
    const { files, chunks, trash, answered } = json;
    if (![files, chunks, trash, answered].every(isList)) return false;
    this.epoch = json.epoch;
    this.nextHandle = json.nextHandle;
    const rows = (list: Json | undefined): readonly (readonly Json[])[] =>
      isList(list) ? list.filter((row): row is readonly Json[] => isList(row)) : [];
    for (const [path, rawHandles] of rows(files))
      if (typeof path === 'string') this.files.set(path, parseChunkHandles(rawHandles));
    for (const [handle, inForce, raised, referenceCount] of rows(chunks)) {
      if (isCount(handle) && isCount(inForce) && isCount(raised) && isCount(referenceCount)) {
        this.chunks.set(handle, { inForce, raised, referenceCount });
      }
    }
    for (const [at, rawHandles] of rows(trash))
      if (typeof at === 'number') this.trash.push({ at, chunks: parseChunkHandles(rawHandles) });
    for (const [client, seq, outcome] of rows(answered)) {
      if (isCount(client) && isCount(seq) && isText(outcome, 100))
        this.#rememberResponse([client, seq, outcome]);
    }
    return true;
  }

  #chunksOfFile(path: string): ChunkHandles {
    return this.files.get(path) ?? [];
  }

  #chunkRow(handle: Handle): ChunkRow {
    this.#add(handle);
    return this.chunks.get(handle)!;
  }

  #add(handle: Handle): void {
    if (!this.chunks.has(handle)) this.chunks.set(handle, { inForce: 0, raised: 0, referenceCount: 0 });
    this.nextHandle = Math.max(this.nextHandle, handle + 1);
  }

  #setChunk(path: string, index: number, handle: Handle): void {
    const chunks = [...this.#chunksOfFile(path)];
    while (chunks.length < index) chunks.push(null);
    chunks[index] = handle;
    this.files.set(path, chunks);
  }

  #release(handle: Handle): void {
    const row = this.#chunkRow(handle);
    if (--row.referenceCount === 0) this.chunks.delete(handle);
  }

  #rememberResponse([client, seq, outcome]: LastResponse): void {
    this.lastResponseByClient.delete(client);
    this.lastResponseByClient.set(client, [seq, outcome]);
    if (this.lastResponseByClient.size > MAX_REMEMBERED_CLIENTS)
      this.lastResponseByClient.delete(this.lastResponseByClient.keys().next().value!);
  }
}

function parseChunkHandles(json: Json | undefined): ChunkHandles {
  return isList(json) ? json.map((handle) => (isCount(handle) ? handle : null)) : [];
}

/** Parses a log record. Returns undefined if it is malformed. */
export function parseLogRecord(json: Json | undefined): LogRecord | undefined {
  if (!isObject(json) || !isChange(json.change)) return undefined;
  const { change, by } = json;
  if (by === undefined) return { change };
  return isLastResponse(by) ? { change, by } : undefined;
}

function isLastResponse(json: Json): json is LastResponse {
  return isList(json) && json.length === 3 && isCount(json[0]) && isCount(json[1]) && isText(json[2], 100);
}

function isChange(json: Json | undefined): json is MetadataChange {
  if (!isList(json)) return false;
  const [f, a, b, c, d] = json;
  const isPath = (part: Json | undefined): boolean => typeof part === 'string';
  switch (f) {
    case 'start':
    case 'answer':
      return json.length === 1;
    case 'create':
      return isPath(a);
    case 'delete':
      return isPath(a) && typeof b === 'number';
    case 'rename':
    case 'snapshot':
      return isPath(a) && isPath(b);
    case 'allocate':
      return isPath(a) && isCount(b) && isCount(c);
    case 'raise':
    case 'in-force':
      return isCount(a) && isCount(b);
    case 'own':
      return isPath(a) && isCount(b) && isCount(c) && isCount(d);
    case 'abandon':
    case 'purge':
      return isCount(a);
    default:
      return false;
  }
}
