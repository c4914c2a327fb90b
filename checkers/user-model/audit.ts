/**
 * Withholds a verdict that rests on a defective user model. The result becomes `unknown` if the model throws,
 * modifies the state it is given, or rejects results with something other than `ILLEGAL`, such as `false`.
 * The last two are found by stepping the model through a sample of the history, with real and with forged results.
 */
import { inspect } from 'node:util';
import { ILLEGAL, type Model } from 'porcupine-ts';
import type { Json, Op } from '../../history/op.ts';
import { OperationReader, type Input, type Output } from '../linearizable/operations.ts';
import { Pairing } from '../pairing.ts';
import type { Checker, CheckResult } from '../types.ts';
import { MissingRejections } from './missing-rejections.ts';
import { describeOperation, isUserModel, ModelError, type UserModel } from './user-model.ts';
import { EqualAdvice } from './equal-advice.ts';

/** Operations sampled for each function. */
const SAMPLE_SIZE = 50;
/** A slow model gets a smaller sample: as much as fits in this share of the timeout. */
const PROBE_TIME_SHARE = 0.25;

interface SampledOperation {
  readonly input: Input;
  readonly output: Output;
}

/** Returns `checker` itself for a built-in model. */
export function wrapWithModelAudit(
  name: string,
  model: Model | undefined,
  checker: Checker,
  timeout = Infinity,
): Checker {
  return isUserModel(model) ? new ModelAuditChecker(name, model, checker, timeout) : checker;
}

class ModelAuditChecker implements Checker {
  readonly #name: string;
  readonly #model: UserModel;
  readonly #checker: Checker;
  readonly #timeout: number;
  readonly #equalAdvice: EqualAdvice;
  readonly #reader: OperationReader;
  readonly #pairing = new Pairing();
  readonly #samples: SampledOperation[] = [];
  readonly #sampleCounts = new Map<string, number>();
  readonly #missingRejections: MissingRejections | undefined;
  #error: ModelError | undefined;
  #isMalformed = false;

  constructor(name: string, model: Model & UserModel, checker: Checker, timeout: number) {
    this.#timeout = timeout;
    this.#equalAdvice = new EqualAdvice(model.source);
    this.#name = name;
    this.#model = model;
    this.#checker = checker;
    this.#reader = new OperationReader(model);
    try {
      this.#missingRejections = new MissingRejections(model.init());
      model.onStep = (state, input, output, next) => {
        this.#missingRejections!.observe(state, input, output, next);
        this.#equalAdvice.observeStep(state);
      };
    } catch {
      // The search calls `init` again, and reports the exception.
    }
    model.takeError();
  }

  push(op: Op): void {
    if (this.#error) return;
    if (op.type === 'invoke') this.#equalAdvice.countOperation();
    try {
      this.#checker.push(op);
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
      this.#error = error;
      return;
    }
    if (this.#isMalformed) return;
    try {
      this.#sampleOperation(op);
    } catch {
      this.#isMalformed = true; // The wrapped checker reports a malformed history.
    }
  }

  async finish(): Promise<CheckResult> {
    let result: CheckResult | undefined;
    try {
      if (this.#error === undefined) result = await this.#checker.finish();
    } catch (error) {
      if (!(error instanceof ModelError)) throw error;
    }
    const error = this.#error ?? this.#model.takeError();
    // A verdict that the search reached despite an exception, such as one in describeState(), still holds.
    if (result === undefined || (error !== undefined && result.verdict === 'unknown'))
      return this.#unknownResult(error!.message);
    if (result.verdict === 'unknown') {
      const advice = this.#equalAdvice.text;
      return advice === undefined ? result : { ...result, summary: `${result.summary}; ${advice}` };
    }
    const subject = `step() of your model "${this.#model.source.name}"`;
    const { mutationExample, hasRejected, hasForged, substitute } = probeModel(
      this.#model,
      this.#samples,
      performance.now() + PROBE_TIME_SHARE * this.#timeout,
    );
    if (mutationExample !== undefined)
      return this.#unknownResult(
        `${subject} modified its state for ${mutationExample}; return a new state instead`,
      );
    if (result.verdict === 'invalid') return result;
    if (substitute !== undefined && !hasRejected) {
      return this.#unknownResult(
        `${subject} never rejects a result: it returned ${substitute}; return ILLEGAL (import { ILLEGAL } from 'faultline') to reject one`,
      );
    }
    const missing = this.#missingRejections?.description;
    if (missing !== undefined)
      return this.#unknownResult(
        `${subject} returned ${missing}; return the next state, or ILLEGAL (import { ILLEGAL } from 'faultline') to reject a result`,
      );
    return hasForged && !hasRejected
      ? { ...result, warnings: [`${subject} also accepts made-up results`] }
      : result;
  }

  #sampleOperation(op: Op): void {
    const paired = this.#pairing.push(op);
    if (paired?.kind !== 'completed') return;
    const count = this.#sampleCounts.get(op.f) ?? 0;
    if (count >= SAMPLE_SIZE) return;
    const outcome = this.#reader.outcomeOf(paired.invocation, paired.completion);
    if (outcome.kind !== 'known') return;
    this.#sampleCounts.set(op.f, count + 1);
    this.#samples.push({ input: this.#reader.inputOf(paired.invocation), output: outcome.output });
  }

  #unknownResult(summary: string): CheckResult {
    return { checker: this.#name, verdict: 'unknown', summary, details: null };
  }
}

interface AuditFindings {
  /** An operation for which `step` modified its state. */
  mutationExample?: string;
  hasRejected: boolean;
  hasForged: boolean;
  /** A return value that looks like a rejection but is not `ILLEGAL`, with the operation that caused it. */
  substitute?: string;
}

function probeModel(model: UserModel, samples: readonly SampledOperation[], deadline: number): AuditFindings {
  const findings: AuditFindings = { hasRejected: false, hasForged: false };
  const attempt = (state: unknown, input: Input, output: Output | undefined): unknown => {
    const before = serializeState(state);
    let next: unknown;
    try {
      next = model.step(state, input, output);
    } catch {
      return state; // The model may not expect a forged result or this order of operations.
    }
    if (serializeState(state) !== before) findings.mutationExample ??= describeOperation(input, output);
    if (next instanceof Promise) next.catch(() => {});
    if (next !== ILLEGAL) return next;
    findings.hasRejected = true;
    return state;
  };
  let state = model.init();
  for (const { input, output } of samples) {
    const next = attempt(state, input, output);
    const accepted = [next, attempt(state, input, undefined)].map(serializeState);
    for (const forged of forgedOutputs(output, samples)) {
      findings.hasForged = true;
      const other = attempt(state, input, forged);
      if (accepted.some((text) => text !== serializeState(other)))
        findings.substitute ??= `${describeState(other)} for the made-up ${describeOperation(input, forged)}`;
    }
    // Apply the operation twice: a model without results, such as a mutex, can only reject a repeated operation.
    const secondResult = attempt(next, input, output);
    if (typeof secondResult === 'symbol' || secondResult instanceof Promise)
      findings.substitute ??= `${describeState(secondResult)} for ${describeOperation(input, output)}`;
    if (findings.mutationExample !== undefined || performance.now() > deadline) break;
    state = next;
  }
  model.takeError();
  return findings;
}

/** Wrong results for an operation: a value that the history does not contain, and other operations' results. */
function forgedOutputs({ value, ok }: Output, samples: readonly SampledOperation[]): readonly Output[] {
  if (ok !== undefined) return [{ ok: !ok }];
  if (value === undefined) return [];
  const others = samples.filter(({ output }) => output.value !== undefined && output.value !== value);
  const borrowed = [others[0], others.at(-1)].flatMap((other) => other?.output ?? []);
  return [{ value: alterValue(value) }, { value: null }, ...borrowed];
}

function alterValue(value: Json): Json {
  if (typeof value === 'number') return value - 1_000_003;
  if (typeof value === 'boolean') return !value;
  if (value === null || typeof value === 'string') return `${value ?? ''}?`;
  if (Array.isArray(value)) return [...(value as Json[]).map(alterValue), alterValue(value[0] ?? null)];
  return Object.fromEntries(Object.entries(value).map(([key, member]) => [key, alterValue(member)]));
}

function serializeState(state: unknown): string {
  return inspect(state, { depth: 6, maxArrayLength: 1000 });
}

function describeState(state: unknown): string {
  if (state instanceof Promise) return 'a Promise';
  return inspect(state, { depth: 1, breakLength: Infinity, maxArrayLength: 5, maxStringLength: 40 });
}
