/** Buffer of the most recent lines, up to about `limit` characters. */
import type { LineFile } from './line-file.ts';

export class LatestLines {
  readonly #limit: number;
  #olderLines: string[] = [];
  #newerLines: string[] = [];
  #size = 0;

  constructor(limit: number) {
    this.#limit = limit;
  }

  push(line: string): void {
    this.#newerLines.push(line);
    this.#size += line.length + 1;
    if (this.#size < this.#limit / 2) return;
    this.#olderLines = this.#newerLines;
    this.#newerLines = [];
    this.#size = 0;
  }

  /** Writes the buffered lines to `file` and closes the file. */
  write(file: LineFile): void {
    for (const line of this.#olderLines) file.write(line);
    for (const line of this.#newerLines) file.write(line);
    file.close();
  }
}
