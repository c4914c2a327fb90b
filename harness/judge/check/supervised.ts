/**
 * Checks histories in a worker thread, and terminates the thread at `--timeout` or `--memory`. A linearizability search
 * stops by itself just before a limit, but reading, sorting, explaining and other checkers may not. The worker reports
 * partial results, so a verdict that was reached before the limit is kept.
 */
import { getHeapStatistics, setFlagsFromString } from 'node:v8';
import type { Worker } from 'node:worker_threads';
import { resolveHistoryPath } from '../../../history/find.ts';
import { isStream, openInputCopy } from '../../../history/read-once.ts';
import { builtModule } from '../../../platform/node/built.ts';
import { AmbiguousHistoryError } from '../interpret/operations/ambiguous-history-error.ts';
import type { Progress } from '../check-progress.ts';
import { buildInterruptedReport, type InterruptedCheck } from './cut-short.ts';
import type { HistoryChecks } from './local.ts';
import type { PartialReport, CheckTask, WorkerMessage, WorkerSetup } from './protocol.ts';
import type { Report } from './report.ts';

const MB = 2 ** 20;
/** The grace period after the deadline in which the worker can still report, in ms and as a share of the timeout. */
const GRACE_MS = 600;
const GRACE_SHARE = 0.05;
const MAX_START_MS = 1000;
const POLL_MS = 5;
/** The memory that the check may always use on top of what Node.js itself needs, however small `--memory` is. */
const MIN_CHECK_MEMORY_BYTES = 24 * MB;

export interface SupervisedCheckOptions extends WorkerSetup {
  /** The worker's heap limit in MB. Defaults to that of the main thread. */
  readonly heap: number | undefined;
  readonly progress: Progress;
  readonly onPartial: (history: string, partial: PartialReport) => void;
}

export class SupervisedChecks implements HistoryChecks {
  readonly #options: SupervisedCheckOptions;
  #worker: Worker | undefined;
  #isFirstTask = true;
  /** The limit of resident memory. Set when the first worker has started. */
  #memoryLimit: number | undefined;

  constructor(options: SupervisedCheckOptions) {
    this.#options = options;
  }

  async close(): Promise<void> {
    await this.#worker?.terminate();
    this.#worker = undefined;
  }

  async check(path: string): Promise<Report> {
    const { checkRequest } = this.#options;
    const history = resolveHistoryPath(path);
    const worker = (this.#worker ??= await this.#start());
    // The startup time of the process counts towards the first history's timeout, so that the command ends in time.
    const elapsedMs = this.#isFirstTask
      ? Math.min(performance.now(), MAX_START_MS, checkRequest.timeout / 4)
      : 0;
    this.#isFirstTask = false;
    const deadline = checkRequest.isTimeoutDefault
      ? undefined
      : performance.now() + checkRequest.timeout - elapsedMs;
    const abort = new AbortController();
    const checkProgress: CheckProgress = { partialReport: undefined, bytes: 0, lastRead: 0 };
    const work = async (): Promise<Report> => {
      const copy = isStream(history)
        ? { path: history, fd: await openInputCopy(history, abort.signal) }
        : undefined;
      const timeLeft = deadline && deadline - performance.now();
      worker.postMessage({ path, copy, timeLeft, memory: this.#memoryLimit } satisfies CheckTask);
      return this.#awaitResult(worker, history, checkProgress);
    };
    try {
      const outcome = await Promise.race([
        work(),
        this.#awaitLimit(deadline ?? Infinity, checkProgress, abort.signal),
      ]);
      if (typeof outcome !== 'string') return outcome;
      await this.close();
      return buildInterruptedReport(history, { limit: outcome, ...checkProgress }, checkRequest);
    } catch (error) {
      if ((error as NodeJS.ErrnoException).code !== 'ERR_WORKER_OUT_OF_MEMORY') throw error;
      await this.close();
      return buildInterruptedReport(history, { limit: 'heap', ...checkProgress }, checkRequest);
    } finally {
      abort.abort();
      worker.removeAllListeners('message').removeAllListeners('error');
    }
  }

  async #start(): Promise<Worker> {
    const { checkRequest, needsAllKeys, heap = getHeapStatistics().heap_size_limit / MB } = this.#options;
    const memory = checkRequest.isMemoryDefault ? undefined : checkRequest.memory;
    const { Worker } = process.getBuiltinModule('node:worker_threads');
    const worker = new Worker(builtModule(import.meta.url, 'check-thread'), {
      workerData: { checkRequest, needsAllKeys } satisfies WorkerSetup,
      resourceLimits: {
        // Keep V8's own heap limit far above the user's limit, because V8 may abort the whole process when it reaches
        // its own.
        maxOldGenerationSizeMb: Math.ceil(Math.max(heap, (3 * (memory ?? 0)) / MB)),
        maxYoungGenerationSizeMb: Math.ceil(Math.min(48, Math.max(6, (memory ?? Infinity) / MB / 16))),
      },
    });
    await new Promise((resolve, reject) => worker.once('message', resolve).once('error', reject));
    if (memory !== undefined) {
      this.#memoryLimit ??= Math.max(memory, process.memoryUsage.rss() + MIN_CHECK_MEMORY_BYTES);
      // Restrain heap growth: by default the heap may grow to four times its live size between collections.
      setFlagsFromString('--heap-growing-percent=25');
    }
    return worker;
  }

  /** Resolves with the worker's result, and keeps `checkProgress` up to date until then. */
  #awaitResult(worker: Worker, history: string, checkProgress: CheckProgress): Promise<Report> {
    const { progress, onPartial } = this.#options;
    return new Promise((resolve, reject) => {
      worker.on('error', reject).on('message', (message: WorkerMessage) => {
        if (message.kind === 'read') checkProgress.lastRead = performance.now();
        if (message.kind === 'read') progress.read(history, (checkProgress.bytes = message.bytes));
        else if (message.kind === 'checked')
          progress.reportDecidedKeys(history, message.decided, message.keys);
        else if (message.kind === 'partial')
          onPartial(history, (checkProgress.partialReport = message.partial));
        else if (message.kind === 'refused') reject(new AmbiguousHistoryError(message.message));
        else if (message.kind === 'done') resolve(message.report);
      });
    });
  }

  /** Resolves when a limit is reached. */
  #awaitLimit(
    deadline: number,
    checkProgress: CheckProgress,
    signal: AbortSignal,
  ): Promise<InterruptedCheck['limit']> {
    const end = deadline + Math.max(GRACE_MS, GRACE_SHARE * this.#options.checkRequest.timeout);
    const memory = this.#memoryLimit;
    return new Promise((resolve) => {
      const poll = (): void => {
        // Skip the grace period if the worker is still reading a large file, because no result will arrive in time.
        const isReading =
          checkProgress.lastRead > deadline &&
          checkProgress.bytes > MB &&
          checkProgress.partialReport?.judged === undefined;
        if (isReading || performance.now() > end) resolve('timeout');
        else if (memory !== undefined && process.memoryUsage.rss() > memory) resolve('memory');
      };
      const timer = setInterval(poll, memory === undefined ? 10 * POLL_MS : POLL_MS);
      signal.addEventListener('abort', () => clearInterval(timer));
    });
  }
}

interface CheckProgress {
  partialReport: InterruptedCheck['partialReport'];
  bytes: number;
  /** When the worker last reported that it was reading. */
  lastRead: number;
}
