/** Decides whether a verdict rests on a defective custom model: see `rejections.ts` and `mutation.ts`. */
import { Budget, isOutOfBudget, withCurrentBudget } from '../budget.ts';
import type { Model, Verdict } from '../model.ts';
import { singleStateModelOf, subjectOf } from './members.ts';
import { findHiddenChange, findVisibleChange } from './mutation.ts';
import { Rejections } from './rejections.ts';
import { Sampler, type Sample } from './samples.ts';
import { MissingOutputs } from './missing-outputs.ts';

/** Each test of a slow model ends after this share of the timeout, or after this time. */
const TIME_SHARE = 0.08;
const MAX_MS = 1000;
/** An invalid verdict is audited with this many operations, because a change may be in a branch that is rarely taken. */
const MAX_OPERATIONS = 50_000;

export class ModelAudit<S, I, O> {
  /** The first exception of `step` for an output of undefined. */
  errorOfUnknownOutput: string | undefined;
  readonly #observesSearch: boolean;
  readonly #model: Model<unknown, I, O>;
  readonly #sampler = new Sampler<I, O>();
  readonly #operations: Sample<I, O>[] = [];
  readonly #maxOperations: number;
  readonly #missingOutputs: MissingOutputs<I, O>;
  #missingOutput: string | undefined;
  #auditedSamples = 0;
  #rejections: Rejections<I, O> | undefined;

  constructor(model: Model<S, I, O>, { keepsOperations = true } = {}) {
    const single = singleStateModelOf(model);
    this.#model = single ?? (model as Model<unknown, I, O>);
    this.#missingOutputs = new MissingOutputs(this.#model);
    this.#observesSearch = single === undefined;
    this.#maxOperations = keepsOperations ? MAX_OPERATIONS : 0;
    try {
      this.#rejections = new Rejections(this.#model);
    } catch {
      // The search calls `init` again, and reports the exception.
    }
  }

  /** Takes each call of `step` that the search makes. */
  observe(state: S, input: I, output: O | undefined, next: unknown): void {
    if (this.#observesSearch) this.#rejections?.observe(state, input, output, next);
  }

  /** Takes the operations of the history, in the order of their completions. */
  add(sample: Sample<I, O>, hasReturned = false): void {
    if (hasReturned) this.#missingOutputs.add(sample);
    this.#sampler.add(sample);
    if (this.#operations.length < this.#maxOperations) this.#operations.push(sample);
  }

  /** Tests the model, and returns a message with the correction if `verdict` cannot be trusted. */
  findDefect(verdict: Verdict, timeout = Infinity): string | undefined {
    const rejections = this.#rejections;
    if (rejections === undefined) return undefined;
    const { samples } = this.#sampler;
    this.#auditedSamples = samples.length;
    const ms = Math.min(TIME_SHARE * timeout, MAX_MS);

    const defect =
      within(ms, () => findVisibleChange(this.#model, samples)) ??
      (verdict === 'valid'
        ? undefined
        : within(ms, () => findVisibleChange(this.#model, this.#operations))) ??
      within(ms, () => findHiddenChange(this.#model, samples)) ??
      within(ms, () => void rejections.probe(samples)) ??
      // A rejection that is taken for a state only allows more orders, so an invalid verdict holds.
      (verdict === 'invalid' && !rejections.lacksReturn ? undefined : rejections.defect);
    return defect && `${subjectOf(this.#model, 'step')} ${defect}`;
  }

  /** After `findDefect`: returns why a pass would not cover the results. Later operations can change the answer. */
  findUnjudgedResults(timeout = Infinity): string | undefined {
    if (this.#missingOutputs.hasNewSamples)
      this.#missingOutput = within(Math.min(TIME_SHARE * timeout, MAX_MS), () => this.#missingOutputs.find());

    const gap = this.acceptsMadeUpResults
      ? 'also accepts made-up results, so it checks nothing; return ILLEGAL for a wrong result'
      : this.#missingOutput;
    return gap && `${subjectOf(this.#model, 'step')} ${gap}`;
  }

  get unknownOutputDefect(): string | undefined {
    return (
      this.errorOfUnknownOutput &&
      `${subjectOf(this.#model, 'step')} threw for an output of undefined (${this.errorOfUnknownOutput}); return the next state then, because the search also tries operations without their outputs`
    );
  }

  /** Whether `findDefect` has anything to go by that it did not have the last time. */
  get hasNewEvidence(): boolean {
    return this.#sampler.samples.length > this.#auditedSamples || this.#rejections?.defect !== undefined;
  }

  /** Whether the model rejected nothing in `findDefect`, although it was given wrong results. */
  get acceptsMadeUpResults(): boolean {
    return this.#rejections?.acceptsMadeUpResults === true;
  }

  /** The same for one function. */
  acceptsMadeUpResultsOf(f: string): boolean {
    return this.#rejections?.acceptsMadeUpResultsOf(f) === true;
  }
}

/** Returns undefined if the time runs out. */
function within<T>(timeout: number, task: () => T): T | undefined {
  try {
    return withCurrentBudget(new Budget({ timeout }), task);
  } catch (error) {
    if (isOutOfBudget(error)) return undefined;
    throw error;
  }
}
