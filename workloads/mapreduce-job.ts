/**
 * The MapReduce workload. Clients submit new jobs, occasionally resubmit one, and read job outputs. Each key is a job,
 * whose input is generated from a seed.
 *
 * The final reads fetch every job's output and also run the job sequentially in the client. The history therefore
 * contains the expected outputs and can be checked without running any job.
 */
import type { Invocation, Json } from '../systems/contract.ts';
import type { Generator, Random, Workload, WorkloadOptions } from './types.ts';

/** The percentage of `run` operations that resubmit an earlier job. */
const RESUBMIT_PERCENT = 20;
const RANDOM_RESOLUTION = 2 ** 30;
const SYLLABLES = ['ka', 'ro', 'mi', 'ten', 'sul', 'vel'];

interface SubmittedJob {
  readonly f: string;
  readonly key: string;
  readonly spec: Json;
}

class JobGenerator implements Generator {
  readonly #options: WorkloadOptions;
  readonly #random: Random;
  readonly #jobs: SubmittedJob[] = [];

  constructor(options: WorkloadOptions, random: Random) {
    this.#options = options;
    this.#random = random;
    const weights = Object.entries(options.ops);
    for (const [f] of weights) {
      if (!Object.hasOwn(mapreduceJob.functions, f))
        throw new RangeError(`this workload has no function ${f}`);
    }
    if (weights.every(([, weight]) => weight <= 0)) throw new RangeError('no function has a weight above 0');
  }

  next(): Invocation {
    const f = this.#drawFunction();
    if (f === 'run' || f === 'run-module') return this.#run(f);
    const existingJob =
      this.#jobs.length === 0 ? undefined : this.#jobs[this.#random.int(this.#jobs.length)]!;
    // No job has been submitted yet, so `output` can only check that a job is absent.
    if (existingJob === undefined) return f === 'output' ? { f, key: 'k1' } : this.#run('run');
    return f === 'output' ? { f, key: existingJob.key } : sequentialInvocation(existingJob);
  }

  listed({ f, key, value }: Invocation): void {
    const isRun = f === 'run' || f === 'run-module';
    if (!isRun || key === undefined || value === undefined) return;
    if (!this.#jobs.some((job) => job.key === key)) this.#jobs.push({ f, key, spec: value });
  }

  final(): readonly Invocation[] {
    return this.#jobs.flatMap((job) => [sequentialInvocation(job), { f: 'output', key: job.key }]);
  }

  /** Consumes the same random numbers regardless of earlier jobs, so that an extra job does not change later jobs. */
  #run(f: 'run' | 'run-module'): Invocation {
    const resubmitDraw = this.#random.int(100);
    const jobDraw = this.#random.int(RANDOM_RESOLUTION);
    const spec = this.#drawSpec(f);
    const existingJobs = this.#jobs.filter((job) => job.f === f);
    const isFull = this.#jobs.length >= this.#options.keys;
    if (existingJobs.length > 0 && (isFull || resubmitDraw < RESUBMIT_PERCENT)) {
      const { key, spec } = existingJobs[jobDraw % existingJobs.length]!;
      return { f, key, value: spec };
    }
    const key = `k${this.#jobs.length + 1}`;
    this.#jobs.push({ f, key, spec });
    return { f, key, value: spec };
  }

  #drawSpec(f: 'run' | 'run-module'): Json {
    const random = this.#random;
    const kinds = ['word-count', 'inverted-index', 'grep'];
    const kind = kinds[random.int(kinds.length)]!;
    const pattern = SYLLABLES[random.int(SYLLABLES.length)]!;
    const input = {
      reducers: 1 + random.int(4),
      splits: 1 + random.int(6),
      seed: random.int(RANDOM_RESOLUTION),
      size: 100 + random.int(900),
    };
    if (f === 'run-module') return { kind: 'module', ...input };
    return kind === 'grep' ? { kind, pattern, ...input } : { kind, ...input };
  }

  #drawFunction(): string {
    const weights = Object.entries(this.#options.ops).filter(([, weight]) => weight > 0);
    const total = weights.reduce((sum, [, weight]) => sum + weight, 0);
    let left = (this.#random.int(RANDOM_RESOLUTION) / RANDOM_RESOLUTION) * total;
    for (const [f, weight] of weights) {
      left -= weight;
      if (left < 0) return f;
    }
    return weights.at(-1)![0];
  }
}

function sequentialInvocation({ key, spec }: SubmittedJob): Invocation {
  return { f: 'sequential', key, value: spec };
}

export const mapreduceJob: Workload = {
  name: 'mapreduce-job',
  about: 'run MapReduce jobs and read their outputs; `run-module` runs your own job module',
  functions: { run: 3, 'run-module': 0, output: 1, sequential: 0 },
  defaultKeys: 50,
  needs: ['run', 'output', 'sequential'],
  words: { 'run-module': 'run' },
  checks: ['mapreduce-output'],
  generator: (options, random) => new JobGenerator(options, random),
  toClient: (invocation) => (invocation.f === 'run-module' ? { ...invocation, f: 'run' } : invocation),
  fromClient: (_invocation, completion) => completion,
};
