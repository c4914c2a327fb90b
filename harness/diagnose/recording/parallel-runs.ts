/**
 * Lets the searches on a seed, such as a bisection, use several cores. Each asks one question at a time, and the next depends
 * on the answer. While one question runs, the other cores therefore take those that would follow the likelier answer. The
 * search gets the same answers in the same order, so its result does not depend on the number of jobs.
 */
import { mapConcurrently } from './concurrently.ts';

/** A second tracer needs about a second to warm up, which a search of shorter runs than this many ms does not win back. */
const MIN_PARALLEL_RUN_MS = 150;
/** The first run may be slow only because its tracer is new. */
const WARM_UP_RUNS = 2;

type Ask<Question, Answer> = (question: Question) => Promise<Answer>;

export class ParallelRuns {
  readonly #mostJobs: number;
  readonly #now: () => number;
  #shortestMs = Infinity;
  #measuredCount = 0;

  constructor(mostJobs = 1, now = (): number => performance.now()) {
    this.#mostJobs = mostJobs;
    this.#now = now;
  }

  /** How many runs are worth making at a time, judging by those that were measured. */
  get jobs(): number {
    const isSlow = this.#shortestMs >= MIN_PARALLEL_RUN_MS && this.#measuredCount >= WARM_UP_RUNS;
    return isSlow ? this.#mostJobs : 1;
  }

  async measure<Result>(run: () => Promise<Result>): Promise<Result> {
    const start = this.#now();
    const result = await run();
    this.#shortestMs = Math.min(this.#shortestMs, this.#now() - start);
    this.#measuredCount++;
    return result;
  }

  /**
   * Resolves with the result of `search`, whose questions `run` answers. `search` is also called to see what it would ask
   * after `likely` answers, so it must have no other effect. Questions with the same JSON are run once.
   */
  async search<Question, Answer, Result>(
    search: (ask: Ask<Question, Answer>) => Promise<Result>,
    run: Ask<Question, Answer>,
    likely: Answer,
  ): Promise<Result> {
    const answers = new Map<string, Promise<Answer>>();
    const upcoming = async (count: number): Promise<ReadonlyMap<string, Question>> => {
      const open = new Map<string, Question>();
      const guess: Ask<Question, Answer> = async (question) => {
        const key = JSON.stringify(question);
        if (answers.has(key)) return answers.get(key)!;
        if (open.set(key, question).size === count) throw new Error('enough questions');
        return likely;
      };
      await search(guess).catch(() => undefined);
      return open;
    };
    return search(async (question) => {
      const key = JSON.stringify(question);
      if (!answers.has(key)) {
        const { jobs } = this;
        const batch = jobs === 1 ? [[key, question] as const] : [...(await upcoming(jobs))];
        await mapConcurrently(batch, jobs, ([own, one]) => {
          const answer = run(one);
          answers.set(own, answer);
          // An error counts only if the search gets to that question.
          return answer.catch(() => undefined);
        });
      }
      return answers.get(key)!;
    });
  }
}
