/**
 * A small value that survives crashes, stored in a file that is always replaced atomically. Use `whenSaved` to delay
 * any message that depends on the value until it is on disk.
 */
import type { Disk, DiskToken, Json } from '../contract.ts';
import { CorruptFile, decodeText, encodeJson, parseJson } from './json-records.ts';
import { scanRecords } from './records.ts';

export class DurableValue<Value extends Json> {
  readonly #disk: Disk;
  readonly #file: string;
  readonly #isValidValue: (json: Json | undefined) => json is Value;
  #currentValue: Value;
  /** Change counter. `#savedVersion` is the version on disk, and `#pendingWrite` is the version being written. */
  #version = 0;
  #savedVersion = 0;
  #pendingWrite: { readonly token: DiskToken; readonly version: number } | undefined;
  readonly #waiters: { readonly version: number; readonly callback: () => void }[] = [];

  constructor(disk: Disk, file: string, isValue: (json: Json | undefined) => json is Value, initial: Value) {
    this.#disk = disk;
    this.#file = file;
    this.#isValidValue = isValue;
    this.#currentValue = initial;
  }

  get value(): Value {
    return this.#currentValue;
  }

  /** Reads the file at startup. Returns false if it does not exist. Throws `CorruptFile`. */
  recover(): boolean {
    const bytes = this.#disk.read(this.#file);
    if (bytes === undefined) return false;
    const { records, ending, end } = scanRecords(bytes);
    // The file is always replaced atomically, so it cannot have a torn write.
    if (ending !== 'clean' || records.length !== 1) throw new CorruptFile(this.#file, end, 'damaged record');
    const json = parseJson(decodeText(records[0]!.payload));
    if (!this.#isValidValue(json)) throw new CorruptFile(this.#file, 0, 'a value of an unexpected type');
    this.#currentValue = json;
    return true;
  }

  set(value: Value): void {
    this.#currentValue = value;
    this.#version++;
    this.#write();
  }

  /** Whether all changes so far are durable. */
  get isSaved(): boolean {
    return this.#savedVersion === this.#version;
  }

  /** Calls `callback` once all changes so far are durable: immediately, or from a later call to `onDiskCompletion`. */
  whenSaved(callback: () => void): void {
    if (this.isSaved) callback();
    else this.#waiters.push({ version: this.#version, callback });
  }

  /** Handles a disk completion. Returns whether the token belongs to this file. */
  onDiskCompletion(token: DiskToken): boolean {
    if (this.#pendingWrite?.token !== token) return false;
    this.#savedVersion = this.#pendingWrite.version;
    this.#pendingWrite = undefined;
    if (this.#savedVersion < this.#version) this.#write();
    while (this.#waiters.length > 0 && this.#waiters[0]!.version <= this.#savedVersion)
      this.#waiters.shift()!.callback();
    return true;
  }

  #write(): void {
    if (this.#pendingWrite !== undefined) return;
    this.#pendingWrite = {
      token: this.#disk.replace(this.#file, encodeJson(this.#currentValue)),
      version: this.#version,
    };
  }
}
