/** The client-facing half of the coordinator: accepts jobs, and responds with their results once those are durable. */
import type { Json, RequestId } from '../contract.ts';
import { CorruptFile } from '../kit/json-records.ts';
import { decode } from './files.ts';
import type { JobState } from './job-state.ts';
import type { WriteAheadLog } from './ledger.ts';
import type { MarkingEnv } from './marks.ts';
import type { OutputStore } from './output-store.ts';
import type { JobRegistry } from './registry.ts';
import { parseRequest, type Request, type Response, type Result } from './requests.ts';
import type { Settings } from './settings.ts';

/** The limit on requests waiting for one job. The oldest request is dropped. */
const MAX_WAITING_REQUESTS = 1000;

interface WaitingRequest {
  readonly request: RequestId;
  readonly wantsOutputText: boolean;
}

export class ClientRequests {
  readonly #env: MarkingEnv;
  readonly #settings: Settings;
  readonly #jobRegistry: JobRegistry;
  readonly #writeAheadLog: WriteAheadLog;
  readonly #outputStore: OutputStore;
  /** Pending requests by job number. */
  readonly #waitingRequests = new Map<number, WaitingRequest[]>();

  constructor(
    env: MarkingEnv,
    settings: Settings,
    registry: JobRegistry,
    ledger: WriteAheadLog,
    store: OutputStore,
  ) {
    this.#env = env;
    this.#settings = settings;
    this.#jobRegistry = registry;
    this.#writeAheadLog = ledger;
    this.#outputStore = store;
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
    for (const { request, wantsOutputText } of waiting) this.#replyWhenDone(request, job, wantsOutputText);
  }

  #run(id: RequestId, { key, spec }: Extract<Request, { f: 'run' }>): void {
    const existing = this.#jobRegistry.byId(key);
    if (existing !== undefined) {
      this.#env.reached('job-known');
      if (JSON.stringify(existing.spec.json) === JSON.stringify(spec.json))
        this.#replyWhenDone(id, existing, false);
      else this.#reply(id, { refused: 'job-differs', why: `a different job already has the ID ${key}` });
      return;
    }
    if (this.#jobRegistry.size >= this.#settings.maxJobs) {
      this.#reply(id, { refused: 'too-many-jobs', why: `there are ${this.#settings.maxJobs} jobs` });
      return;
    }
    const number = this.#jobRegistry.nextNumber();
    this.#writeAheadLog.append({ type: 'accepted', job: number, id: key, spec: spec.json });
    this.#env.reached('job-accepted');
    this.#replyWhenDone(id, this.#jobRegistry.byNumber(number)!, false);
  }

  #replyWithOutput(id: RequestId, key: string): void {
    const job = this.#jobRegistry.byId(key);
    if (job === undefined) this.#reply(id, { ok: null });
    else this.#replyWhenDone(id, job, true);
  }

  /** Replies with the job's result once the job has ended and its log records are durable. */
  #replyWhenDone(request: RequestId, job: JobState, wantsOutputText: boolean): void {
    if (job.isOver) {
      this.#writeAheadLog.whenDurable(() =>
        this.#reply(request, { ok: this.#buildJobResult(job, wantsOutputText) }),
      );
      return;
    }
    const waiting = this.#waitingRequests.get(job.number) ?? [];
    waiting.push({ request, wantsOutputText });
    if (waiting.length > MAX_WAITING_REQUESTS) waiting.shift();
    this.#waitingRequests.set(job.number, waiting);
  }

  #buildJobResult(job: JobState, withText: boolean): Result {
    if (job.failure !== undefined) return { failed: job.failure };
    const { publishedPartitions, counters } = job;
    const size = publishedPartitions.reduce((sum, { length }) => sum + length, 0);
    return {
      counters,
      parts: publishedPartitions.map(({ partition, length, crc }) => {
        if (!withText || size > this.#settings.inlineOutput) return { partition, length, crc };
        return { partition, length, crc, text: this.#readPartitionText(job, partition) };
      }),
    };
  }

  #readPartitionText(job: JobState, partition: number): string {
    try {
      return decode(this.#outputStore.read(job.number, partition));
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
