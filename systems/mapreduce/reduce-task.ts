/**
 * A reduce task on a worker. It fetches its partition from every map, merges and reduces the pairs, writes the result
 * to a temporary file in the output store, and requests a commit.
 *
 * A fetched file must match the length and checksum that its map reported. If the file differs or is missing, or its
 * worker does not respond, the attempt ends and the map is rerun.
 */
import type { NodeId } from '../contract.ts';
import {
  bucketFile,
  decode,
  encode,
  matchesChecksum,
  concatenate,
  readTextPiece,
  checksumOf,
} from './files.ts';
import { ReduceRun } from './jobs/reduce-run.ts';
import type { JobSpec } from './jobs/spec.ts';
import type { Message, PieceMessage, MapOutputSource, TaskName } from './messages.ts';
import { runJobCode, RepeatingMessage, type RunningTask, type TaskContext } from './running-task.ts';

type ReduceStage =
  | { readonly at: 'fetching' }
  | { readonly at: 'reducing'; readonly run: ReduceRun }
  | { readonly at: 'writing'; readonly bytes: Uint8Array; readonly run: ReduceRun }
  | { readonly at: 'ended' };

export class ReduceTask implements RunningTask {
  readonly attempt: number;
  readonly name: TaskName;
  readonly #context: TaskContext;
  readonly #spec: JobSpec;
  readonly #sources: readonly MapOutputSource[];
  /** The files fetched so far, in source order. The next source is the one being fetched. */
  readonly #files: string[] = [];
  #pieces: Uint8Array[] = [];
  #offset = 0;
  /** The number of retries since the last piece arrived. */
  /** Undefined while the task waits for its first slice, in which no fetch can time out. */
  #unansweredRetries: number | undefined;
  /** The output size in bytes that the store last reported. */
  #writtenBytes = -1;
  #stage: ReduceStage = { at: 'fetching' };
  readonly #fetchRequest: RepeatingMessage;

  constructor(
    context: TaskContext,
    task: { attempt: number; name: TaskName; spec: JobSpec; sources: readonly MapOutputSource[] },
  ) {
    this.#context = context;
    this.attempt = task.attempt;
    this.name = task.name;
    this.#spec = task.spec;
    this.#sources = task.sources;
    this.#fetchRequest = new RepeatingMessage(context.env);
  }

  work(): boolean {
    const stage = this.#stage;
    const place = this.#context;
    if (stage.at === 'fetching')
      return this.#files.length === 0 && this.#pieces.length === 0 && this.#fetchInputs();
    if (stage.at !== 'reducing') return false;
    const step = runJobCode(() => stage.run.advance(place.settings.slice));
    if ('why' in step) this.#fail(step.why);
    else if (step.value) return true;
    else {
      this.#stage = { at: 'writing', bytes: encode(stage.run.text), run: stage.run };
      this.#write(0);
    }
    return false;
  }

  retry(): void {
    const { fetchTimeout, retry } = this.#context.settings;
    // Do not count the first retry tick, which may come immediately after the request.
    if (
      this.#stage.at === 'fetching' &&
      this.#unansweredRetries !== undefined &&
      this.#unansweredRetries++ * retry >= fetchTimeout
    ) {
      this.#context.env.reached('fetch-timed-out');
      this.#giveUp();
    } else this.#fetchRequest.resendIfDue();
  }

  onMessage(from: NodeId, message: Message): boolean {
    const source = this.#sources[this.#files.length];
    switch (message.type) {
      case 'piece':
      case 'gone':
        if (this.#stage.at !== 'fetching' || source?.worker !== from || source.map !== message.map)
          return false;
        if (source.attempt !== message.attempt) return false;
        return message.type === 'piece' ? this.#onPiece(message) : this.#onFileGone();
      case 'wrote':
        if (from === this.#context.coordinator) this.#write(message.size);
        return false;
      default:
        return false;
    }
  }

  /** Reads local files until it must request a remote one. Returns true if all are fetched and reducing can start. */
  #fetchInputs(): boolean {
    const { env } = this.#context;
    for (;;) {
      const source = this.#sources[this.#files.length];
      if (source === undefined) return this.#reduce();
      this.#pieces = [];
      this.#offset = 0;
      this.#unansweredRetries = 0;
      if (source.length === 0) this.#files.push('');
      else if (source.worker !== env.id) {
        this.#requestPiece(source);
        return false;
      } else {
        const localBucket = env.disk.read(
          bucketFile(this.name.job, source.map, source.attempt, this.name.task),
        );
        if (localBucket === undefined ? !this.#handleMissingFile() : !this.#takeFile(localBucket))
          return false;
      }
    }
  }

  #requestPiece({ worker, map, attempt }: MapOutputSource): void {
    const { job, task: partition } = this.name;
    const { attempt: reader } = this;
    const offset = this.#offset;
    this.#fetchRequest.send(worker, { type: 'fetch', reader, job, map, attempt, partition, offset });
  }

  #onPiece({ offset, text, next, end }: PieceMessage): boolean {
    if (offset !== this.#offset) return false;
    this.#unansweredRetries = 0;
    this.#pieces.push(encode(text));
    this.#offset = next;
    if (end) return this.#takeFile(concatenate(this.#pieces)) && this.#fetchInputs();
    this.#requestPiece(this.#sources[this.#files.length]!);
    return false;
  }

  #onFileGone(): boolean {
    return this.#handleMissingFile() && this.#fetchInputs();
  }

  /** Accepts a fetched file. Gives up and returns false if the length or checksum is wrong. */
  #takeFile(bytes: Uint8Array): boolean {
    const source = this.#sources[this.#files.length]!;
    if (matchesChecksum(bytes, source)) this.#files.push(decode(bytes));
    else if (this.#context.bugs.has('partial-file-read')) {
      const text = decode(bytes);
      this.#files.push(text.slice(0, text.lastIndexOf('\n') + 1));
    } else {
      this.#context.env.reached('output-damaged');
      this.#giveUp();
      return false;
    }
    return true;
  }

  /** Handles a missing intermediate file. Returns false if the attempt gave up. */
  #handleMissingFile(): boolean {
    if (this.#context.bugs.has('lost-map-output-not-rerun')) {
      this.#files.push('');
      return true;
    }
    this.#giveUp();
    return false;
  }

  #reduce(): boolean {
    const run = runJobCode(() => new ReduceRun(this.#spec.job, this.#files));
    if ('why' in run) this.#fail(run.why);
    else this.#stage = { at: 'reducing', run: run.value };
    return 'value' in run;
  }

  /** Continues writing the output from byte `size`, or requests the commit if everything is written. */
  #write(size: number): void {
    const { attempt, name: task } = this;
    const stage = this.#stage;
    const place = this.#context;
    // Ignore duplicate acknowledgements, or each one would start its own chain of writes.
    if (stage.at !== 'writing' || size === this.#writtenBytes) return;
    this.#writtenBytes = size;
    const { bytes, run } = stage;
    if (size < bytes.length) {
      const { text } = readTextPiece(bytes, size, place.settings.chunk);
      this.#fetchRequest.send(place.coordinator, { type: 'write', attempt, task, offset: size, text });
    } else {
      const { keys, outputLines } = run;
      this.#fetchRequest.send(place.coordinator, {
        type: 'reduced',
        attempt,
        task,
        keys,
        out: outputLines,
        ...checksumOf(bytes),
      });
    }
  }

  /** Ends the attempt and reports that the current source file is unavailable. */
  #giveUp(): void {
    const { map, attempt: mapAttempt } = this.#sources[this.#files.length]!;
    const { attempt, name } = this;
    const place = this.#context;
    this.#stage = { at: 'ended' };
    this.#fetchRequest.send(place.coordinator, {
      type: 'fetch-failed',
      attempt,
      job: name.job,
      map,
      mapAttempt,
    });
  }

  #fail(reason: string): void {
    this.#stage = { at: 'ended' };
    const { attempt, name } = this;
    const place = this.#context;
    this.#fetchRequest.send(place.coordinator, { type: 'failed', attempt, job: name.job, why: reason });
  }
}
