/**
 * Journal of seed outcomes: `campaign.jsonl` in the exploration's folder, with one line appended per finished seed. An
 * exploration is deterministic given the same outcomes, so a killed one resumes by replaying its journal. An overnight
 * campaign writes gigabytes, so the journal is read in chunks as seeds are requested.
 */
import { appendFileSync, existsSync, readFileSync, readdirSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { setImmediate } from 'node:timers/promises';
import { z } from 'zod';
import { readChunksSync } from '../../../history/chunks.ts';
import { isSafeFile, replaceFile } from '../../store/run-files.ts';
import type { SeedRunner } from '../explore.ts';
import type { SeedOutcome } from '../outcome.ts';

const JOURNAL_FILE = 'campaign.jsonl';

const journalHeaderSchema = z.object({
  id: z.string(),
  faultline: z.string(),
  /** A digest of the plan's text, without its seed. */
  plan: z.string(),
  /** A digest of the files of the user's own system. */
  module: z.string().optional(),
  seed: z.number(),
  shard: z.string().optional(),
  steer: z.boolean(),
  /** The choices of `--variant`. */
  variants: z.string().optional(),
  host: z.string(),
});

export type JournalHeader = z.infer<typeof journalHeaderSchema>;

/** `elapsed` is the campaign's wall time so far in ms, summed across resumes. */
type JournalEntry = readonly [seed: number, outcome: SeedOutcome, elapsed?: number];

export class Journal {
  readonly folder: string;
  readonly head: JournalHeader;
  /** Number of seeds in the journal when it was opened. */
  readonly size: number;
  /** Wall ms that those seeds took. */
  readonly elapsedMs: number;
  readonly #unreadEntries: Iterator<JournalEntry>;
  /** Outcomes read but not yet requested. Lines are in completion order, not seed order. */
  readonly #bufferedOutcomes = new Map<number, SeedOutcome>();

  private constructor(folder: string, head: JournalHeader, size: number, elapsed: number) {
    this.folder = folder;
    this.head = head;
    this.size = size;
    this.elapsedMs = elapsed;
    this.#unreadEntries = readJournalEntries(join(folder, JOURNAL_FILE), size);
  }

  static begin(folder: string, head: JournalHeader): Journal {
    replaceFile(join(folder, JOURNAL_FILE), `${JSON.stringify(head)}\n`);
    return new Journal(folder, head, 0, 0);
  }

  /** Opens the newest unfinished journal under `parent`. Returns undefined if there is none. */
  static openUnfinished(parent: string): Journal | undefined {
    if (!existsSync(parent)) return undefined;
    const folders = readdirSync(parent)
      .filter((name) => name.startsWith('explored-'))
      .sort()
      .reverse()
      .map((name) => join(parent, name));
    const folder = folders.find(
      (path) => isSafeFile(parent, join(path, JOURNAL_FILE)) && !isCampaignFinished(path),
    );
    return folder === undefined ? undefined : Journal.#read(folder);
  }

  /** Wraps `runner` to replay each journaled outcome once, and to append new outcomes as they arrive. */
  wrapRunner(runner: SeedRunner, now: () => number = () => performance.now()): SeedRunner {
    const begin = now() - this.elapsedMs;
    return {
      run: async (plan, signal) => {
        const recordedOutcome = this.#takeOutcome(plan.seed);
        // Yield to the event loop, so that Ctrl-C and Redis are handled while a long journal is replayed.
        if (recordedOutcome !== undefined) return setImmediate(recordedOutcome);
        const outcome = await runner.run(plan, signal);
        const entry: JournalEntry = [plan.seed, outcome, Math.round(now() - begin)];
        if (outcome.kind !== 'aborted')
          appendFileSync(join(this.folder, JOURNAL_FILE), `${JSON.stringify(entry)}\n`);
        return outcome;
      },
    };
  }

  #takeOutcome(seed: number): SeedOutcome | undefined {
    while (!this.#bufferedOutcomes.has(seed)) {
      const next = this.#unreadEntries.next();
      if (next.done) return undefined;
      this.#bufferedOutcomes.set(next.value[0], next.value[1]);
    }
    const outcome = this.#bufferedOutcomes.get(seed);
    this.#bufferedOutcomes.delete(seed);
    return outcome;
  }

  static #read(folder: string): Journal | undefined {
    const file = join(folder, JOURNAL_FILE);
    let first: string | undefined;
    let last = '';
    let lines = 0;
    let bytes = 0;
    for (const line of readCompleteLines(file)) {
      first ??= line;
      last = line;
      lines++;
      bytes += Buffer.byteLength(line) + 1;
    }
    // Drop a partial last line left by a kill. Its seed runs again.
    if (bytes < statSync(file).size) truncateSync(file, bytes);
    const head = journalHeaderSchema.safeParse(first ? JSON.parse(first) : undefined);
    if (!head.success) return undefined;
    const elapsed = lines > 1 ? (JSON.parse(last) as JournalEntry)[2] : undefined;
    return new Journal(folder, head.data, lines - 1, elapsed ?? 0);
  }
}

/** Yields the first `count` entries after the header, ignoring those appended since. */
function* readJournalEntries(file: string, count: number): Generator<JournalEntry> {
  let index = 0;
  for (const line of readCompleteLines(file)) {
    if (index > 0) yield JSON.parse(line) as JournalEntry;
    if (index++ === count) return;
  }
}

function* readCompleteLines(file: string): Generator<string> {
  const decoder = new StringDecoder();
  let rest = '';
  for (const chunk of readChunksSync(file)) {
    const lines = (rest + decoder.write(chunk)).split('\n');
    rest = lines.pop()!;
    yield* lines;
  }
}

function isCampaignFinished(folder: string): boolean {
  const report = join(folder, 'report.json');
  if (!isSafeFile(folder, report)) return false;
  return (JSON.parse(readFileSync(report, 'utf8')) as { interrupted?: boolean }).interrupted !== true;
}
