/** The client-facing half of the coordinator: accepts jobs, and responds with their results once those are durable. */
import type { Json, RequestId } from '../contract.ts';
import { CorruptFile } from '../kit/json-records.ts';
import { decode } from './files.ts';
import type { JobState } from './job-state.ts';
import type { Ledger } from './ledger.ts';
import type { MarkingEnv } from './marks.ts';
import type { OutputStore } from './output-store.ts';
import type { Registry } from './registry.ts';
import { parseRequest, type Request, type Response, type Result } from './requests.ts';
import type { Settings } from './settings.ts';

/** The limit on requests waiting for one job. The oldest request is dropped. */
const MAX_WAITING_REQUESTS = 1000;

interface WaitingRequest {
  readonly request: RequestId;
  readonly withText: boolean;
}

export class ClientRequests {
  readonly #env: MarkingEnv;
  readonly #settings: Settings;
  readonly #registry: Registry;
  readonly #ledger: Ledger;
  readonly #store: OutputStore;
  /** Pending requests by job number. */
  readonly #waitingRequests = new Map<number, WaitingRequest[]>();

  constructor(env: MarkingEnv, settings: Settings, registry: Registry, ledger: Ledger, store: OutputStore) {
    this.#env = env;
    this.#settings = settings;
    this.#registry = registry;
    this.#ledger = ledger;
    this.#store = store;
  }

  handle(id: RequestId, body: Json, isServing: boolean): void {
    const request = parseRequest(body, this.#settings.module);
    if (typeof request === 'string') this.#reply(id, { refused: 'bad-request', why: request });
    else if (!isServing) this.#reply(id, { refused: 'starting' });
    else if (request.f === 'run') this.#run(id, request);
    else this.#replyWithOutput(id, request.key);
  }

  /** Responds to the requests that are waiting for `job`. */
  jobEnded(job: JobState): void {
    const waiting = this.#waitingRequests.get(job.number) ?? [];
    this.#waitingRequests.delete(job.number);
    for (const { request, withText } of waiting) this.#replyWhenDone(request, job, withText);
  }

  #run(id: RequestId, { key, spec }: Extract<Request, { f: 'run' }>): void {
    const existing = this.#registry.byId(key);
    if (existing !== undefined) {
      this.#env.reached('job-known');
      if (JSON.stringify(existing.spec.json) === JSON.stringify(spec.json))
        this.#replyWhenDone(id, existing, false);
      else this.#reply(id, { refused: 'job-differs', why: `a different job already has the ID ${key}` });
      return;
    }
    if (this.#registry.size >= this.#settings.maxJobs) {
      this.#reply(id, { refused: 'too-many-jobs', why: `there are ${this.#settings.maxJobs} jobs` });
      return;
    }
    const number = this.#registry.nextNumber();
    this.#ledger.append({ type: 'accepted', job: number, id: key, spec: spec.json });
    this.#env.reached('job-accepted');
    this.#replyWhenDone(id, this.#registry.byNumber(number)!, false);
  }

  #replyWithOutput(id: RequestId, key: string): void {
    const job = this.#registry.byId(key);
    if (job === undefined) this.#reply(id, { ok: null });
    else this.#replyWhenDone(id, job, true);
  }

  /** Replies with the job's result once the job has ended and its log records are durable. */
  #replyWhenDone(request: RequestId, job: JobState, withText: boolean): void {
    if (job.isOver) {
      this.#ledger.whenDurable(() => this.#reply(request, { ok: this.#resultOf(job, withText) }));
      return;
    }
    const waiting = this.#waitingRequests.get(job.number) ?? [];
    waiting.push({ request, withText });
    if (waiting.length > MAX_WAITING_REQUESTS) waiting.shift();
    this.#waitingRequests.set(job.number, waiting);
  }

  #resultOf(job: JobState, withText: boolean): Result {
    if (job.failure !== undefined) return { failed: job.failure };
    const { parts, counters } = job;
    const size = parts.reduce((sum, { length }) => sum + length, 0);
    return {
      counters,
      parts: parts.map(({ partition, length, crc }) => {
        if (!withText || size > this.#settings.inlineOutput) return { partition, length, crc };
        return { partition, length, crc, text: this.#textOf(job, partition) };
      }),
    };
  }

  #textOf(job: JobState, partition: number): string {
    try {
      return decode(this.#store.read(job.number, partition));
    } catch (error) {
      if (!(error instanceof CorruptFile)) throw error;
      this.#env.halt(error.message);
      return '';
    }
  }

  #reply(request: RequestId, response: Response): void {
    this.#env.reply(request, response);
  }
}
