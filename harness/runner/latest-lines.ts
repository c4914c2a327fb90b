/** Buffer of the most recent lines, up to about `limit` characters. */
import type { LineFile } from './line-file.ts';

export class LatestLines {
  readonly #limit: number;
  #older: string[] = [];
  #newer: string[] = [];
  #size = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  push(line: string): void {
    this.#newer.push(line);
    this.#size += line.length + 1;
    if (this.#size < this.#limit / 2) return;
    this.#older = this.#newer;
    this.#newer = [];
    this.#size = 0;
  }

  /** Writes the buffered lines to `file` and closes the file. */
  write(file: LineFile): void {
    for (const line of this.#older) file.write(line);
    for (const line of this.#newer) file.write(line);
    file.close();
  }
}
