/** Writes each history to a file on demand, and deletes the file after use unless `keep` is set. */
import { rmSync } from 'node:fs';
import { join } from 'node:path';
import type { HistorySpec } from './cases.ts';
import { simulate } from './simulate.ts';
import { injectStaleRead } from './stale-read.ts';
import { writeHistory } from './write-history.ts';
import { injectImpossibleRead } from './impossible-read.ts';

export class HistoryFiles {
  readonly #folder: string;
  readonly #keepsFiles: boolean;

  constructor(folder: string, keepsFiles: boolean) {
    this.#folder = folder;
    this.#keepsFiles = keepsFiles;
  }

  /** Calls `use` with the path of the history. */
  async withHistoryFile<T>(file: HistorySpec, use: (path: string) => Promise<T>): Promise<T> {
    const path = join(this.#folder, `${slugOf(file)}.jsonl`);
    let hasWrongRead = false;
    const history = simulate(file.traffic);
    // Each operation has two ops: its invocation and its completion.
    const from = Math.floor((file.wrongReadPosition ?? 0) * file.traffic.operations * 2);
    const inject = file.traffic.values === 'unique' ? injectStaleRead : injectImpossibleRead;
    writeHistory(
      path,
      file.wrongReadPosition === undefined ? history : inject(history, from, () => (hasWrongRead = true)),
    );
    if (file.wrongReadPosition !== undefined && !hasWrongRead)
      throw new Error(`no read of ${path} could be spoilt`);
    try {
      return await use(path);
    } finally {
      if (!this.#keepsFiles) rmSync(path, { force: true });
    }
  }
}

function slugOf({ model, traffic, wrongReadPosition }: HistorySpec): string {
  const { operations, clients, keys, values, unknownOutcomeFraction, weights, seed } = traffic;
  const mix = Object.entries(weights).map(([f, weight]) => `${f}${weight}`);
  const parts = [
    model,
    `${operations}ops`,
    `${clients}c`,
    `${keys}k`,
    values,
    `${unknownOutcomeFraction}u`,
    ...mix,
    seed,
  ];
  return [...parts, ...(wrongReadPosition === undefined ? [] : [`stale${wrongReadPosition}`])].join('-');
}
