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
  #current: Value;
  /** Change counter. `#savedVersion` is the version on disk, and `#pendingWrite` is the version being written. */
  #version = 0;
  #savedVersion = 0;
  #pendingWrite: { readonly token: DiskToken; readonly version: number } | undefined;
  readonly #waiting: { readonly version: number; readonly then: () => void }[] = [];

  constructor(disk: Disk, file: string, isValue: (json: Json | undefined) => json is Value, initial: Value) {
    this.#disk = disk;
    this.#file = file;
    this.#isValidValue = isValue;
    this.#current = initial;
  }

  get value(): Value {
    return this.#current;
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
    this.#current = json;
    return true;
  }

  set(value: Value): void {
    this.#current = value;
    this.#version++;
    this.#write();
  }

  /** Whether all changes so far are durable. */
  get isSaved(): boolean {
    return this.#savedVersion === this.#version;
  }

  /** Calls `then` once all changes so far are durable: immediately, or from a later call to `onDiskCompletion`. */
  whenSaved(then: () => void): void {
    if (this.isSaved) then();
    else this.#waiting.push({ version: this.#version, then });
  }

  /** Handles a disk completion. Returns whether the token belongs to this file. */
  onDiskCompletion(token: DiskToken): boolean {
    if (this.#pendingWrite?.token !== token) return false;
    this.#savedVersion = this.#pendingWrite.version;
    this.#pendingWrite = undefined;
    if (this.#savedVersion < this.#version) this.#write();
    while (this.#waiting.length > 0 && this.#waiting[0]!.version <= this.#savedVersion)
      this.#waiting.shift()!.then();
    return true;
  }

  #write(): void {
    if (this.#pendingWrite !== undefined) return;
    this.#pendingWrite = {
      token: this.#disk.replace(this.#file, encodeJson(this.#current)),
      version: this.#version,
    };
  }
}
