/** The tracer's mapping of a memory file from which a process runs its executable's code (`probes/breakpoints/share-code.ts`). */
import { memoryView, sys } from './libc.ts';

export class SharedCode {
  /** The address in the process. */
  readonly start: number;
  readonly bytes: Buffer;
  readonly #ownAddress: number;

  constructor(start: number, length: number, ownAddress: number) {
    this.start = start;
    this.bytes = Buffer.from(memoryView(ownAddress, length));
    this.#ownAddress = ownAddress;
  }

  contains(start: number, end: number): boolean {
    return this.start <= start && end <= this.start + this.bytes.length;
  }

  overlaps(start: number, end: number): boolean {
    return this.start < end && start < this.start + this.bytes.length;
  }

  close(): void {
    sys.munmap(this.#ownAddress, this.bytes.length);
  }
}
