/**
 * Reduces one partition by merging the sorted map outputs key by key. The values of a key are passed in map order, so
 * the output does not depend on where or when the maps ran.
 */
import type { Json } from '../../contract.ts';
import type { Job } from './job.ts';

interface SortedRun {
  readonly lines: readonly string[];
  nextIndex: number;
  key: string;
  value: Json;
}

export class ReduceRun {
  keys = 0;
  outputLines = 0;
  readonly #job: Job;
  /** The inputs that still have pairs, in map order. */
  #runs: SortedRun[];
  readonly #output: string[] = [];

  /** `files` holds the content of the partition's intermediate files, in map order. */
  constructor(job: Job, files: readonly string[]) {
    this.#job = job;
    this.#runs = files.flatMap((text) => {
      const run: SortedRun = { lines: text.split('\n'), nextIndex: 0, key: '', value: null };
      return advanceRun(run) ? [run] : [];
    });
  }

  /** Reduces up to `count` more keys. Returns false if no keys remain. */
  advance(count: number): boolean {
    for (let left = count; left > 0 && this.#runs.length > 0; left--) this.#reduceNext();
    return this.#runs.length > 0;
  }

  /** The content of the partition's output file. */
  get text(): string {
    return this.#output.join('');
  }

  #reduceNext(): void {
    let key = this.#runs[0]!.key;
    for (const run of this.#runs) if (run.key < key) key = run.key;
    const values: Json[] = [];
    let ended = false;
    for (const run of this.#runs) {
      while (run.key === key && run.nextIndex >= 0) {
        values.push(run.value);
        if (!advanceRun(run)) ended = true;
      }
    }
    if (ended) this.#runs = this.#runs.filter(({ nextIndex }) => nextIndex >= 0);
    this.keys++;
    this.#job.reduce(key, values, (text) => {
      this.outputLines++;
      this.#output.push(outputLine(key, text));
    });
  }
}

function outputLine(key: string, text: string): string {
  return `${key}\t${text}\n`;
}

/** Advances to the next pair. At the end of the input, sets `next` to -1 and returns false. */
function advanceRun(run: SortedRun): boolean {
  const line = run.lines[run.nextIndex];
  if (line === undefined || line === '') {
    run.nextIndex = -1;
    return false;
  }
  run.nextIndex++;
  const [key, value] = JSON.parse(line) as [string, Json];
  run.key = key;
  run.value = value;
  return true;
}
