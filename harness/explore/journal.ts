/**
 * What became of every seed, a line each, as it is known: `campaign.jsonl` of the exploration's folder. An exploration
 * draws the same whenever it gets the same answers, so one that was killed goes on from its journal as if nothing had been.
 * A night's campaign writes gigabytes, so the journal is read a chunk at a time, as its seeds are asked for.
 * Where a seed failed on real processes, `SEED.run` beside the journal names its run folder.
 */
import { appendFileSync, existsSync, readFileSync, readdirSync, statSync, truncateSync } from 'node:fs';
import { join, relative, resolve } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { setImmediate } from 'node:timers/promises';
import { z } from 'zod';
import { plainChunks } from '../../history/chunks.ts';
import { isSafeFile, replaceFile } from '../store/run-files.ts';
import type { SeedRunner } from './explore.ts';
import type { SeedOutcome } from './outcome.ts';

const FILE = 'campaign.jsonl';

const headSchema = z.object({
  id: z.string(),
  faultline: z.string(),
  /** A digest of the plan's text, without its seed. */
  plan: z.string(),
  /** A digest of the files of the user's own system. */
  module: z.string().optional(),
  seed: z.number(),
  shard: z.string().optional(),
  steer: z.boolean(),
  host: z.enum(['sim', 'process']),
});

export type JournalHead = z.infer<typeof headSchema>;

/** `elapsed`: wall ms that the campaign had run by then, over all its starts. */
type Entry = readonly [seed: number, outcome: SeedOutcome, elapsed?: number];

export class Journal {
  readonly folder: string;
  readonly head: JournalHead;
  /** How many seeds were known when it was opened. */
  readonly size: number;
  /** Wall ms that those seeds took. */
  readonly elapsed: number;
  readonly #unread: Iterator<Entry>;
  /** Read and not yet asked for: lines are in the order in which seeds ended. */
  readonly #ahead = new Map<number, SeedOutcome>();

  private constructor(folder: string, head: JournalHead, size: number, elapsed: number) {
    this.folder = folder;
    this.head = head;
    this.size = size;
    this.elapsed = elapsed;
    this.#unread = entriesOf(join(folder, FILE), size);
  }

  static begin(folder: string, head: JournalHead): Journal {
    replaceFile(join(folder, FILE), `${JSON.stringify(head)}\n`);
    return new Journal(folder, head, 0, 0);
  }

  /** The newest of a plan that did not come to its end; undefined where there is none. */
  static unfinished(parent: string): Journal | undefined {
    if (!existsSync(parent)) return undefined;
    const folders = readdirSync(parent)
      .filter((name) => name.startsWith('explored-'))
      .sort()
      .reverse()
      .map((name) => join(parent, name));
    const folder = folders.find((path) => isSafeFile(parent, join(path, FILE)) && !isOver(path));
    return folder === undefined ? undefined : Journal.#read(folder);
  }

  /** Answers each known seed once, and writes down what is not as soon as it is. */
  recording(runner: SeedRunner, now: () => number = () => performance.now()): SeedRunner {
    const begin = now() - this.elapsed;
    return {
      run: async (plan, signal) => {
        const known = this.#take(plan.seed);
        // Through the event loop, so that Ctrl-C and Redis are heard while a long journal is replayed.
        if (known !== undefined) return setImmediate(known);
        const outcome = await runner.run(plan, signal);
        const entry: Entry = [plan.seed, outcome, Math.round(now() - begin)];
        if (outcome.kind !== 'aborted') appendFileSync(join(this.folder, FILE), `${JSON.stringify(entry)}\n`);
        return outcome;
      },
    };
  }

  /** Notes where a seed's run on real processes is saved: unlike a simulation, it can't be made again. */
  keepRun(seed: number, run: string): void {
    replaceFile(join(this.folder, `${seed}.run`), relative(this.folder, run));
  }

  /** The folder that `keepRun` noted, in this start or an earlier one, if it is still there. */
  keptRun(seed: number): string | undefined {
    const note = join(this.folder, `${seed}.run`);
    const run = isSafeFile(this.folder, note) ? resolve(this.folder, readFileSync(note, 'utf8')) : undefined;
    return run !== undefined && existsSync(run) ? run : undefined;
  }

  #take(seed: number): SeedOutcome | undefined {
    while (!this.#ahead.has(seed)) {
      const next = this.#unread.next();
      if (next.done) return undefined;
      this.#ahead.set(next.value[0], next.value[1]);
    }
    const outcome = this.#ahead.get(seed);
    this.#ahead.delete(seed);
    return outcome;
  }

  static #read(folder: string): Journal | undefined {
    const file = join(folder, FILE);
    let first: string | undefined;
    let last = '';
    let lines = 0;
    let bytes = 0;
    for (const line of wholeLines(file)) {
      first ??= line;
      last = line;
      lines++;
      bytes += Buffer.byteLength(line) + 1;
    }
    // A line that was being written when it was killed is of a seed that is run again.
    if (bytes < statSync(file).size) truncateSync(file, bytes);
    const head = headSchema.safeParse(first ? JSON.parse(first) : undefined);
    if (!head.success) return undefined;
    const elapsed = lines > 1 ? (JSON.parse(last) as Entry)[2] : undefined;
    return new Journal(folder, head.data, lines - 1, elapsed ?? 0);
  }
}

/** The first `count` entries after the head; later ones are being appended. */
function* entriesOf(file: string, count: number): Generator<Entry> {
  let index = 0;
  for (const line of wholeLines(file)) {
    if (index > 0) yield JSON.parse(line) as Entry;
    if (index++ === count) return;
  }
}

function* wholeLines(file: string): Generator<string> {
  const decoder = new StringDecoder();
  let rest = '';
  for (const chunk of plainChunks(file)) {
    const lines = (rest + decoder.write(chunk)).split('\n');
    rest = lines.pop()!;
    yield* lines;
  }
}

function isOver(folder: string): boolean {
  const report = join(folder, 'report.json');
  if (!isSafeFile(folder, report)) return false;
  return (JSON.parse(readFileSync(report, 'utf8')) as { interrupted?: boolean }).interrupted !== true;
}
