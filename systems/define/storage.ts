/**
 * A node's durable keys and values, as a file of changes that is rewritten when most of it is outdated. If the disk fails or
 * the file is damaged, the node halts, because it can no longer know what it has promised.
 */
import type { DiskCompletion, DiskToken, Env, Json, TimerId } from '../contract.ts';
import { decodeText, encodeJson, parseJson } from '../kit/json-records.ts';
import { scanRecords } from '../kit/records.ts';
import { UsageError } from './errors.ts';
import type { Storage } from './types.ts';
import { decodeValue, encodeValue } from './values.ts';

const FILE = 'storage';
const READ_MS = 0.5;
/** In a share of a node's lives, the reads of a share of its keys take longer, up to `mostMs`. So reads can finish out of order. */
const SLOW_READS = { ofLives: 0.5, ofKeys: 0.4, mostMs: 100 };
/** Only the first reads of a series are slow, because a scan of many keys would otherwise take longer than any timeout. */
const MAX_SLOW_IN_SERIES = 4;
/** A read continues a series if it begins this soon after another has ended. */
const SERIES_GAP_MS = 0.1;
/** The file is rewritten when it has grown by this many bytes, and to twice its size. */
const MIN_GROWTH_BYTES = 64 * 1024;

type Change = readonly ['set' | 'append', key: string, value: Json] | readonly ['delete', key: string];

/** Follows each group of changes. Without it, damage to the last change would look like a write that a crash has torn. */
const SEAL = null;

export class DurableStorage {
  readonly #env: Env;
  readonly #values = new Map<string, Json>();
  #size = 0;
  #rewriteAt = MIN_GROWTH_BYTES;
  /** The changes that wait for the running write, with the functions that resolve their promises. */
  #queued: { readonly record: Uint8Array; readonly resolve: () => void }[] = [];
  #writing: { readonly token: DiskToken; readonly resolvers: readonly (() => void)[] } | undefined;

  readonly #reading = new Map<TimerId, () => void>();
  #lastRead = { end: -Infinity, place: 0 };
  #readSeed: number | undefined;
  #slowReadCount = 0;
  /** Until the node has started, none of its handlers can run, so reads need not wait. */
  isServing = false;

  constructor(env: Env) {
    this.#env = env;
  }

  /** Reads the file. Returns false if the node has halted. */
  recover(): boolean {
    const { disk } = this.#env;
    const { records, end, ending } = scanRecords(disk.read(FILE) ?? new Uint8Array());
    if (ending === 'corrupt') {
      this.#env.halt(`the storage is damaged at byte ${end}`);
      return false;
    }

    if (ending === 'torn') disk.truncate(FILE, end);
    for (const { payload } of records) {
      const change = parseJson(decodeText(payload)) as Change | typeof SEAL;
      if (change !== SEAL) this.#apply(change);
    }
    this.#size = end;
    return true;
  }

  readonly api: Storage = {
    get: <Value>(key: string) =>
      this.#later(
        key,
        this.#values.has(checked(key)) ? (decodeValue(this.#values.get(key)!) as Value) : undefined,
      ),
    entries: <Value>() =>
      this.#later(
        '',
        [...this.#values].map(([key, json]) => [key, decodeValue(json)] as [string, Value]),
      ),
    set: (key, value) => this.#write(['set', checked(key), encodeValue(value)]),
    append: (key, element) => this.#write(['append', checked(key), encodeValue(element)]),
    delete: (key) => this.#write(['delete', checked(key)]),
  };

  onDisk({ token, error }: DiskCompletion): void {
    if (error !== undefined) return this.#env.halt(`the storage failed: ${error}`);
    if (token !== this.#writing?.token) return;

    for (const resolve of this.#writing.resolvers) resolve();
    this.#writing = undefined;
    this.#startWrite();
  }

  onTimer(timer: TimerId): void {
    this.#reading.get(timer)?.();
    this.#reading.delete(timer);
  }

  /** Resolves in a later event, as a real store does, so that other handlers can run between a read and the next write. */
  #later<Value>(key: string, value: Value): Promise<Value> {
    if (!this.isServing) return Promise.resolve(value);

    const { end, place: before } = this.#lastRead;
    const place = Math.abs(this.#env.now() - end) < SERIES_GAP_MS ? before + 1 : 1;
    return new Promise((resolve) =>
      this.#reading.set(this.#env.setTimer(place > MAX_SLOW_IN_SERIES ? READ_MS : this.#readMs(key)), () => {
        this.#lastRead = { end: this.#env.now(), place };
        resolve(value);
      }),
    );
  }

  /** Slowness belongs to a key and not to the nth read, so that a failure stays when shrinking removes other operations. */
  #readMs(key: string): number {
    if (this.#env.hasBackgroundFaults?.() === false) return READ_MS;

    const { ofLives, ofKeys, mostMs } = SLOW_READS;
    this.#readSeed ??= this.#env.random('slow reads');
    const slowness = this.#readSeed < ofLives ? fractionOf(`${this.#readSeed} ${key}`) / ofKeys : 1;
    if (slowness >= 1) return READ_MS;

    const longest = READ_MS * (mostMs / READ_MS) ** Math.sqrt(slowness);
    return READ_MS + (longest - READ_MS) * fractionOf(`${this.#readSeed} ${++this.#slowReadCount}`);
  }

  #write(change: Change): Promise<void> {
    const record = encodeJson(change);
    this.#apply(change);
    return new Promise((resolve) => {
      this.#queued.push({ record, resolve });
      this.#startWrite();
    });
  }

  #apply(change: Change): void {
    const [kind, key] = change;
    if (kind === 'delete') return void this.#values.delete(key);
    if (kind === 'set') return void this.#values.set(key, change[2]);

    const list = this.#values.get(key) ?? [];
    if (!Array.isArray(list)) throw new UsageError(`storage.append(): the value of "${key}" is not a list`);
    list.push(change[2]);
    this.#values.set(key, list);
  }

  /** Changes that arrive during a write share the next one, as in a database's group commit. */
  #startWrite(): void {
    if (this.#writing !== undefined || this.#queued.length === 0) return;
    const queued = this.#queued;
    this.#queued = [];

    const isRewrite = this.#size > this.#rewriteAt;
    const records = isRewrite
      ? [...this.#values].map(([key, value]) => encodeJson(['set', key, value]))
      : queued.map(({ record }) => record);
    const bytes = Buffer.concat([...records, encodeJson(SEAL)]);

    const { disk } = this.#env;
    if (!isRewrite) disk.append(FILE, bytes);
    const token = isRewrite ? disk.replace(FILE, bytes) : disk.sync(FILE);
    this.#writing = { token, resolvers: queued.map(({ resolve }) => resolve) };

    this.#size = isRewrite ? bytes.length : this.#size + bytes.length;
    if (isRewrite) this.#rewriteAt = 2 * bytes.length + MIN_GROWTH_BYTES;
  }
}

function checked(key: unknown): string {
  if (typeof key === 'string') return key;
  throw new UsageError(`a key of the storage must be a string, but got ${typeof key}`);
}

/** Hashes a text to a number in [0, 1). */
function fractionOf(text: string): number {
  let hash = 0;
  for (let at = 0; at < text.length; at++) {
    hash = Math.imul(hash ^ text.charCodeAt(at), 0x9e3779b1);
    hash = Math.imul(hash ^ (hash >>> 15), 0x85ebca6b);
    hash ^= hash >>> 13;
  }
  return (hash >>> 0) / 2 ** 32;
}
