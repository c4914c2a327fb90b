/**
 * Bounds the output of a command. Its start and its end are kept. Of the middle, only its `OutputEvidence` is kept.
 *
 * While the command runs, the middle becomes a hole, so the command sees the same size and offset as without the limit.
 */
import { closeSync, fstatSync, ftruncateSync, openSync, readSync, writeSync } from 'node:fs';
import { OutputEvidence } from './output-evidence.ts';

const STEPS_PER_CHECK = 64;

/** Releases the disk space of a range of the file, and keeps its size. */
type HolePuncher = (fd: number, offset: number, length: number) => void;

export class OutputCutter {
  readonly #fd: number;
  readonly #partBytes: number;
  readonly #punchHole: HolePuncher | undefined;
  readonly #evidence = new OutputEvidence();
  #examinedUntil: number;
  #steps = 0;

  /** `partBytes` limits each of the start, the middle and the end. */
  constructor(file: string, partBytes: number, punchHole?: HolePuncher) {
    this.#punchHole = punchHole;
    this.#fd = openSync(file, 'r+');
    this.#partBytes = partBytes;
    this.#examinedUntil = partBytes;
  }

  /** Call after each step of the running command. */
  onStep(): void {
    if (++this.#steps % STEPS_PER_CHECK === 0) this.#examineMiddle();
  }

  /** Call after all programs have ended. Returns false if lines were lost on which the verdict may depend. */
  close(): boolean {
    const size = this.#examineMiddle();
    if (this.#examinedUntil > this.#partBytes) {
      const notice = `[faultline: ${this.#examinedUntil - this.#partBytes} bytes of output were cut here, except for test results and error messages]`;
      const end = this.#read(this.#examinedUntil, size - this.#examinedUntil);
      ftruncateSync(this.#fd, this.#partBytes);
      writeSync(
        this.#fd,
        [...this.#evidence.lines.toSpliced(1, 0, notice), end].join('\n'),
        this.#partBytes,
        'latin1',
      );
    }
    closeSync(this.#fd);
    return this.#evidence.bytes <= this.#partBytes;
  }

  /** Returns the size of the file. */
  #examineMiddle(): number {
    const { size } = fstatSync(this.#fd);
    const chunkBytes = this.#partBytes / 8;
    // A command that opens `/dev/stdout` again truncates the file.
    if (size < this.#examinedUntil) this.#examinedUntil = this.#partBytes;
    while (size - this.#examinedUntil > this.#partBytes + chunkBytes) {
      const chunk = this.#read(this.#examinedUntil, chunkBytes);
      const lines = chunk.slice(0, chunk.lastIndexOf('\n') + 1 || undefined);
      if (this.#evidence.bytes <= this.#partBytes) this.#evidence.add(lines);
      this.#punchHole?.(this.#fd, this.#examinedUntil, lines.length);
      this.#examinedUntil += lines.length;
    }
    return size;
  }

  #read(from: number, length: number): string {
    const buffer = Buffer.allocUnsafe(length);
    return buffer.toString('latin1', 0, readSync(this.#fd, buffer, 0, length, from));
  }
}
