/**
 * Checks that the output of every job equals that of a sequential run byte for byte, with each partition present once
 * and each task counted once. Every result of a job must match, because outputs never change, and a completed job must
 * never disappear.
 *
 * Functions: `run` and `run-module` take the job and return its result; `output` returns the result, or null if there
 * is no such job; `sequential` takes the job and returns the expected result. Keys are jobs. `details`:
 * `MapReduceDetails`.
 */
import type { Json, Op } from '../../history/op.ts';
import { CHANCE, DEFECT, TOO_FEW_OPERATIONS, valid, type Conclusion } from '../conclusion.ts';
import { describeDifference, parseResult, type Result } from './mapreduce-result.ts';
import { MalformedOpError, PerObjectChecker, type Judgement, type ObjectJudge } from '../objects/objects.ts';
import { plural } from '../../history/wording.ts';

export const MAPREDUCE_FUNCTIONS = ['run', 'run-module', 'output', 'sequential'] as const;

export type MapReduceDetails = {
  /** The numbers of successful runs and output reads of this job. */
  readonly runs: number;
  readonly outputs: number;
  /** The job, or null if none was submitted. */
  readonly job: Json;
  /** Each violation, with the indices of the completions that show it. */
  readonly violations: readonly { readonly what: string; readonly ops: readonly number[] }[];
};

export function createMapReduceOutputChecker(): PerObjectChecker {
  return new PerObjectChecker({
    name: 'mapreduce-output',
    functions: MAPREDUCE_FUNCTIONS,
    judge: () => new JobJudge(),
  });
}

/** One response to a `run` or `output` of the job. */
interface JobResponse {
  readonly answeredBy: 'run' | 'output';
  /** Null if there is no such job. */
  readonly result: Result | null;
  readonly invocationIndex: number;
  readonly completionIndex: number;
}

class JobJudge implements ObjectJudge<MapReduceDetails> {
  readonly #responses: JobResponse[] = [];
  /** The jobs submitted under this key and their expected results, keyed by the job's JSON. */
  readonly #submittedJobs = new Map<string, Json>();
  readonly #expectedResults = new Map<string, Result>();
  /** The index of the first invocation of a run, followed by the counts of refused runs and of all runs. */
  #firstRun = Infinity;
  #refusedCount = 0;
  #runCount = 0;

  onInvocation({ f, index, value }: Op): void {
    if (f === 'output' || f === 'sequential') return;
    this.#runCount++;
    this.#firstRun = Math.min(this.#firstRun, index);
    this.#submittedJobs.set(JSON.stringify(value), value ?? null);
  }

  onCompletion(invocation: Op, completion: Op): void {
    const { f } = invocation;
    if (completion.type === 'fail' && f !== 'output' && f !== 'sequential') this.#refusedCount++;
    if (completion.type !== 'ok') return;
    const { value } = completion;
    const result = f === 'output' && value === null ? null : parseResult(value);
    if (result === undefined) throw new MalformedOpError(completion, 'expected the result of a job');
    if (f === 'sequential') {
      if (result !== null) this.#expectedResults.set(JSON.stringify(invocation.value), result);
      return;
    }
    const answeredBy = f === 'output' ? 'output' : 'run';
    this.#responses.push({
      answeredBy,
      result,
      invocationIndex: invocation.index,
      completionIndex: completion.index,
    });
  }

  finish(finalReads: number | undefined): Judgement<MapReduceDetails> {
    const byKind = {
      'phantom output': this.#findUnsubmittedOutputs(),
      'lost output': this.#findLostOutputs(),
      'wrong output': this.#findWrongResults(),
    };
    const violations = Object.values(byKind).flat();
    const results = this.#responses.filter(({ result }) => result !== null);
    const [job] = this.#submittedJobs.values();
    const details: MapReduceDetails = {
      runs: results.filter(({ answeredBy }) => answeredBy === 'run').length,
      outputs: this.#responses.filter(({ answeredBy }) => answeredBy === 'output').length,
      job: job ?? null,
      violations,
    };
    const anomalies = Object.entries(byKind).flatMap(([kind, [first]]) =>
      first === undefined ? [] : [{ kind, summary: `${first.what} (op ${first.ops.join(', ')})` }],
    );
    if (anomalies[0]) return { verdict: 'invalid', summary: anomalies[0].summary, anomalies, details };
    const unknown = (conclusion: Conclusion, summary: string): Judgement<MapReduceDetails> => ({
      ...conclusion,
      summary,
      details,
    });
    if (this.#submittedJobs.size > 1) return unknown(DEFECT, 'several jobs were submitted with one ID');
    const unproven = [...this.#submittedJobs.keys()].some(
      (submittedJob) => !this.#expectedResults.has(submittedJob),
    );
    if (unproven && results.length > 0) return unknown(CHANCE, 'the result of the sequential run is unknown');
    const wasRead = this.#responses.some(
      ({ answeredBy, invocationIndex }) => answeredBy === 'output' && invocationIndex > (finalReads ?? 0),
    );
    if (details.runs > 0 && !wasRead)
      return unknown(TOO_FEW_OPERATIONS, 'the output was not read after the last run');
    if (results.length === 0) return { ...valid(0), summary: 'never completed', details };
    const summary = `${plural(details.runs, 'run')} and ${plural(details.outputs, 'output read')}, all equal to the sequential run`;
    return { ...valid(results.length), summary, details };
  }

  /** Finds outputs of a job that was not yet submitted, or whose submissions all definitely failed. */
  #findUnsubmittedOutputs(): MapReduceDetails['violations'] {
    const isRefused = this.#refusedCount === this.#runCount;
    return this.#responses.flatMap(({ answeredBy, result, completionIndex }) => {
      if (answeredBy === 'run' || result === null || (completionIndex > this.#firstRun && !isRefused))
        return [];
      const description =
        completionIndex > this.#firstRun
          ? 'has an output, although every submission was rejected'
          : 'had an output before it was submitted';
      return [{ what: description, ops: [completionIndex] }];
    });
  }

  /** Finds reads that miss a job after it had completed. */
  #findLostOutputs(): MapReduceDetails['violations'] {
    const firstWithResult = this.#responses.find(({ result }) => result !== null);
    if (firstWithResult === undefined) return [];
    return this.#responses.flatMap(({ result, invocationIndex, completionIndex }) => {
      if (result !== null || invocationIndex < firstWithResult.completionIndex) return [];
      return [
        { what: 'is missing after it completed', ops: [firstWithResult.completionIndex, completionIndex] },
      ];
    });
  }

  #findWrongResults(): MapReduceDetails['violations'] {
    const [expected] = [...this.#submittedJobs.keys()].map((job) => this.#expectedResults.get(job));
    if (expected === undefined || this.#submittedJobs.size > 1) return [];
    // Report outputs first, because they include the text and give a better message.
    const responses = [...this.#responses].sort(
      (a, b) => Number(a.answeredBy === 'run') - Number(b.answeredBy === 'run'),
    );
    return responses.flatMap(({ answeredBy, result, completionIndex }) => {
      const description = result === null ? undefined : describeDifference(result, expected);
      return description === undefined
        ? []
        : [{ what: `${answeredBy}: ${description}`, ops: [completionIndex] }];
    });
  }
}
