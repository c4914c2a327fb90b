/**
 * The journal of a campaign: `campaign.jsonl` in its folder, with a header and one line for each finished case. A campaign
 * is deterministic given the same outcomes, so a killed one resumes by replaying its journal. An overnight campaign writes
 * gigabytes, so the journal is read in chunks as cases are requested.
 */
import { rmSync, statSync, truncateSync } from 'node:fs';
import { join } from 'node:path';
import { StringDecoder } from 'node:string_decoder';
import { setImmediate } from 'node:timers/promises';
import { z } from 'zod';
import { readChunksSync } from '../../../history/chunks.ts';
import type { Judged, Outcome } from '../../run/subject.ts';
import type { InputDigests } from '../../store/inputs.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { tryParseJson } from '../../../history/json.ts';
import { secretsOfResults, type Secrets } from '../../secrets/secrets.ts';
import { appendLines, storeFile } from '../../store/writer/files.ts';
import { hasUnstored, unlessDiskFull } from '../../store/storage-error.ts';

const JOURNAL_FILE = 'campaign.jsonl';

const journalHeaderSchema = z.object({
  id: z.string(),
  faultline: z.string(),
  seed: z.number(),
  /** What else decides the cases and their outcomes, each under a name that can start a sentence. */
  identity: z.record(z.string(), z.string()).default({}),
  /** Steering depends on these two, so a resumed campaign keeps them whatever its `--jobs` and `--known` are. */
  lag: z.number().int().min(1).optional(),
  known: z.array(z.string()).default([]),
  /** Set if the campaign has started from an earlier one. */
  hasEarlier: z.literal(true).optional(),
});

export type JournalHeader = z.infer<typeof journalHeaderSchema>;

/** `elapsed` is the campaign's wall time so far in ms, summed across resumes. */
type JournalEntry = readonly [index: number, outcome: Outcome, elapsed: number];

export class Journal {
  readonly folder: string;
  readonly head: JournalHeader;
  /** The number of outcomes in the journal when it was opened. */
  readonly size: number = 0;
  /** The number of cases up to the last that had an outcome then. */
  readonly caseCount: number = 0;
  /** Wall ms that those cases took. */
  readonly elapsedMs: number = 0;
  /** The files that those cases read. */
  readonly inputs: InputDigests = {};
  /** The same for all cases so far. A file that has had several contents has an empty digest. */
  readonly allInputs = new Map<string, string>();
  readonly #file: string;
  readonly #secrets: Secrets;
  readonly #now: () => number;
  readonly #openedAt: number;
  readonly #unreadEntries: Iterator<JournalEntry>;
  /** Outcomes that were read but not yet requested. Lines are in order of completion. */
  readonly #bufferedOutcomes = new Map<number, Outcome>();
  #hasAppended = false;
  #readCount = 0;

  /** Opens the journal that has `head`. */
  constructor(folder: string, head: JournalHeader, now = () => performance.now()) {
    this.folder = folder;
    this.head = head;
    this.#file = join(folder, JOURNAL_FILE);
    this.#secrets = secretsOfResults(folder);
    let bytes = 0;
    for (const line of readCompleteLines(this.#file)) {
      if (bytes > 0) {
        const entry = tryParseJson(line) as unknown;
        if (!Array.isArray(entry)) break;
        this.size++;
        this.caseCount = Math.max(this.caseCount, entry[0] + 1);
        this.elapsedMs = entry[2];
        Object.assign(this.inputs, entry[1].inputs);
        this.#addInputs(entry[1]);
      }
      bytes += Buffer.byteLength(line) + 1;
    }
    // Drop the end that a kill or a power loss has damaged. Its cases run again.
    if (bytes < statSync(this.#file).size) truncateSync(this.#file, bytes);
    this.#unreadEntries = readEntries(this.#file, this.size);
    this.#now = now;
    this.#openedAt = now();
  }

  static begin(folder: string, head: JournalHeader, now?: () => number): Journal {
    storeFile(join(folder, JOURNAL_FILE), `${JSON.stringify(head)}\n`);
    return new Journal(folder, head, now);
  }

  /** Returns undefined if the folder has no readable journal. */
  static readHeader(folder: string): JournalHeader | undefined {
    const file = join(folder, JOURNAL_FILE);
    const [first] = isSafeFile(folder, file) ? readCompleteLines(file) : [];
    return journalHeaderSchema.safeParse(tryParseJson(first ?? '')).data;
  }

  get isReplaying(): boolean {
    return this.#readCount < this.size;
  }

  get isEmpty(): boolean {
    return this.size === 0 && !this.#hasAppended;
  }

  /** Returns the recorded outcome of a case, or calls `run` and records its outcome. */
  async outcomeAt<Result extends Judged>(
    index: number,
    run: () => Promise<Outcome<Result>>,
    signal: AbortSignal,
  ): Promise<Outcome<Result>> {
    const recorded = this.#takeOutcome(index) as Outcome<Result> | undefined;
    // Yield to the event loop, so that Ctrl-C and Redis are handled while a long journal is replayed.
    if (recorded !== undefined) return setImmediate(recorded);
    const outcome = await run();
    // A run that was cut short may have a verdict, but not that of the whole run.
    if (outcome.kind === 'aborted' || signal.aborted) return outcome;
    const elapsed = Math.round(this.elapsedMs + this.#now() - this.#openedAt);
    // A line that did not fit is cut off, and no other may follow it.
    if (!hasUnstored())
      unlessDiskFull(() =>
        appendLines(this.#file, `${JSON.stringify([index, outcome, elapsed] satisfies JournalEntry)}\n`, {
          secrets: this.#secrets,
        }),
      );
    this.#hasAppended = true;
    this.#addInputs(outcome);
    return outcome;
  }

  remove(): void {
    this.#unreadEntries.return?.();
    rmSync(this.#file, { force: true });
  }

  #addInputs(outcome: Outcome): void {
    for (const [path, digest] of Object.entries((outcome.kind === 'judged' && outcome.inputs) || {}))
      this.allInputs.set(path, (this.allInputs.get(path) ?? digest) === digest ? digest : '');
  }

  #takeOutcome(index: number): Outcome | undefined {
    while (!this.#bufferedOutcomes.has(index)) {
      const next = this.#unreadEntries.next();
      if (next.done) return undefined;
      this.#readCount++;
      this.#bufferedOutcomes.set(next.value[0], next.value[1]);
    }
    const outcome = this.#bufferedOutcomes.get(index);
    this.#bufferedOutcomes.delete(index);
    return outcome;
  }
}

/** Yields the first `count` entries after the header, ignoring those appended since. */
function* readEntries(file: string, count: number): Generator<JournalEntry> {
  let index = 0;
  for (const line of count === 0 ? [] : readCompleteLines(file)) {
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
