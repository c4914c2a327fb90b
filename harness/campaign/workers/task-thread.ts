/** A worker thread that runs the exports of one module as tasks, one at a time, and that can be ended in any state. */
import { Worker } from 'node:worker_threads';
import { builtModule } from '../../../platform/node/built.ts';
import { sampleWorkerStack, type CodeFrame } from '../../../platform/node/busy-stack.ts';

/** Large enough that most objects of a seed are dead at the next collection, which copies the live ones. */
const YOUNG_GENERATION_MB = 192;

export type ThreadRequest = { readonly task: string; readonly input: unknown } | 'abort';
export type ThreadAnswer =
  | { readonly result: unknown }
  | { readonly error: object }
  | { readonly isProgress: true }
  | { readonly isAdvancing: true };

/** The second argument of a task. */
export interface TaskContext {
  readonly signal: AbortSignal;
  /** Restarts the task's time limit. */
  readonly onProgress: () => void;
  /** Says that virtual time has advanced. The task's time limit still holds. */
  readonly onAdvance: () => void;
}

export interface TaskOptions {
  /** In ms of wall time. */
  readonly limit: number;
  /** Ends the thread. */
  readonly signal: AbortSignal;
  /** Asks the task to end. */
  readonly interruption?: AbortSignal;
}

export type TaskEnd<Result> =
  | { readonly kind: 'done'; readonly result: Result }
  | { readonly kind: 'failed'; readonly error: unknown }
  | { readonly kind: 'hung'; readonly stack: readonly CodeFrame[]; readonly isAdvancing: boolean }
  | { readonly kind: 'aborted' };

export const isOutOfMemory = (error: unknown): boolean =>
  (error as NodeJS.ErrnoException | undefined)?.code === 'ERR_WORKER_OUT_OF_MEMORY';

export class TaskThread {
  readonly #worker: Worker;
  #hasEnded = false;
  #advancedAt = -Infinity;
  #onAnswer: (answer: ThreadAnswer) => void = () => undefined;
  #onFailure: (error: unknown) => void = () => undefined;

  /** `memory` is the heap limit in bytes. */
  constructor(module: URL, memory: number) {
    this.#worker = new Worker(builtModule(import.meta.url, 'thread-main'), {
      workerData: module.href,
      execArgv: [],
      resourceLimits: {
        maxOldGenerationSizeMb: Math.ceil(memory / 2 ** 20),
        maxYoungGenerationSizeMb: YOUNG_GENERATION_MB,
      },
    });
    const fail = (error: unknown): void => {
      this.#hasEnded = true;
      this.#onFailure(error);
    };
    this.#worker
      .on('message', (answer: ThreadAnswer) => this.#onAnswer(answer))
      .on('error', fail)
      .on('exit', (code) => fail(new Error(`the thread exited with code ${code}`)))
      .unref();
  }

  get hasEnded(): boolean {
    return this.#hasEnded;
  }

  async run<Result>(task: string, input: unknown, options: TaskOptions): Promise<TaskEnd<Result>> {
    const { limit, signal, interruption } = options;
    if (signal.aborted) return { kind: 'aborted' };

    let settle: (end: TaskEnd<Result>) => void;
    const ending = new Promise<TaskEnd<Result>>((resolve) => (settle = resolve));
    const abort = (): void => settle({ kind: 'aborted' });
    const interrupt = (): void => this.#worker.postMessage('abort' satisfies ThreadRequest);
    const timer = setTimeout(() => {
      this.#onAnswer = () => undefined;
      if (this.hasAdvancedWithin(limit / 4)) settle({ kind: 'hung', stack: [], isAdvancing: true });
      else void this.sampleStack().then((stack) => settle({ kind: 'hung', stack, isAdvancing: false }));
    }, limit);

    this.#onFailure = (error) => settle({ kind: 'failed', error });
    this.#onAnswer = (answer) => {
      if ('isProgress' in answer) timer.refresh();
      else if ('isAdvancing' in answer) this.#advancedAt = performance.now();
      else if ('error' in answer) settle({ kind: 'failed', error: Object.assign(new Error(), answer.error) });
      else settle({ kind: 'done', result: answer.result as Result });
    };
    signal.addEventListener('abort', abort);
    interruption?.addEventListener('abort', interrupt);
    this.#worker.ref();
    this.#worker.postMessage({ task, input } satisfies ThreadRequest);
    if (interruption?.aborted === true) interrupt();

    const end = await ending;
    clearTimeout(timer);
    signal.removeEventListener('abort', abort);
    interruption?.removeEventListener('abort', interrupt);
    if (end.kind === 'hung' || end.kind === 'aborted') await this.end();
    else this.#worker.unref();
    return end;
  }

  /** A simulation whose time advances is only slow, and whatever code it is in is not at fault. */
  hasAdvancedWithin(ms: number): boolean {
    return performance.now() - this.#advancedAt < ms;
  }

  /** Returns the user's code that the thread is running. Never rejects. */
  sampleStack(): Promise<readonly CodeFrame[]> {
    return sampleWorkerStack(this.#worker.threadId).catch(() => []);
  }

  async end(): Promise<void> {
    this.#hasEnded = true;
    await this.#worker.terminate();
  }
}
