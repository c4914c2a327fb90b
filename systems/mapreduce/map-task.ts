/**
 * A map task on a worker. Intermediate files are not synced, because they can be regenerated and are usually read
 * within seconds. Data lost in a crash is detected by the lengths and checksums that the coordinator records.
 */
import { bucketFile, encode, checksumOf } from './files.ts';
import { MapRun } from './jobs/map-run.ts';
import type { JobSpec } from './jobs/spec.ts';
import type { TaskName } from './messages.ts';
import { runJobCode, RepeatingMessage, type RunningTask, type TaskContext } from './running-task.ts';

export class MapTask implements RunningTask {
  readonly attempt: number;
  readonly name: TaskName;
  readonly #context: TaskContext;
  readonly #spec: JobSpec;
  readonly #readFile: (file: string) => string | undefined;
  readonly #report: RepeatingMessage;
  #run: MapRun | undefined;
  #isReported = false;

  constructor(
    context: TaskContext,
    { attempt, name, spec }: { attempt: number; name: TaskName; spec: JobSpec },
    read: (file: string) => string | undefined,
  ) {
    this.#context = context;
    this.attempt = attempt;
    this.name = name;
    this.#spec = spec;
    this.#readFile = read;
    this.#report = new RepeatingMessage(context.env);
  }

  work(): boolean {
    if (this.#isReported) return false;
    const { name } = this;
    const spec = this.#spec;
    const place = this.#context;
    const step = runJobCode(() => {
      this.#run ??= new MapRun(spec.job, name.task, spec.textOf(name.task, this.#readFile));
      return this.#run.advance(place.settings.slice);
    });
    if ('why' in step) this.#fail(step.why);
    else if (step.value) return true;
    else this.#complete(this.#run!);
    return false;
  }

  retry(): void {
    this.#report.resendIfDue();
  }

  onMessage(): boolean {
    return false;
  }

  #complete(run: MapRun): void {
    const { name, attempt } = this;
    const place = this.#context;
    const spec = this.#spec;
    const { reducers } = spec;
    const texts = runJobCode(() => run.buckets(reducers, (key) => place.partition(key, reducers)));
    if ('why' in texts) {
      this.#fail(texts.why);
      return;
    }
    const buckets = texts.value.map((text, partition) => {
      const bytes = encode(text);
      const sum = checksumOf(bytes);
      if (sum.length > 0) place.env.disk.append(bucketFile(name.job, name.task, attempt, partition), bytes);
      return sum;
    });
    const { lines, pairs } = run;
    this.#sendReport({ type: 'mapped', attempt, task: name, buckets, lines, pairs });
  }

  #fail(reason: string): void {
    this.#sendReport({ type: 'failed', attempt: this.attempt, job: this.name.job, why: reason });
  }

  #sendReport(message: Parameters<RepeatingMessage['send']>[1]): void {
    this.#isReported = true;
    this.#report.send(this.#context.coordinator, message);
  }
}
