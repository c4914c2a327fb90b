/**
 * Finds results of `step` that were meant as rejections, such as `false` or Porcupine's `[ok, state]`. The search takes
 * them for states, and then passes wrong histories. Any value can also be a real state, so a result counts only with
 * further evidence: the model never returns `ILLEGAL`, or its initial state has another form.
 */
import { builtInOf, isError, isPromise } from '../structures/built-ins.ts';
import { describeOperation, describeState } from '../describe.ts';
import { ILLEGAL, type Model } from '../model.ts';
import { sameContent } from '../structures/content.ts';
import { alterValue, functionOf, isObject, THREW, tryStep, type Sample } from './samples.ts';

type Form = 'undefined' | 'null' | 'boolean' | 'symbol' | 'promise' | 'pair' | 'error';

const IMPORT = "ILLEGAL (import { ILLEGAL } from 'faultline')";

export class Rejections<I, O> {
  readonly #model: Model<unknown, I, O>;
  readonly #initialState: unknown;
  readonly #initialForm: Form | undefined;
  /** The functions for which `step` has returned `ILLEGAL`. */
  readonly #rejectingFunctions = new Set<unknown>();
  /** A result that cannot be a state of this model. */
  #impossibleResult: string | undefined;
  /** By function: a result that is a mistake unless the function also returns `ILLEGAL`. */
  readonly #doubtfulResults = new Map<unknown, string>();
  /** A result that is a mistake unless any function returns `ILLEGAL`. */
  #possibleSubstitute: string | undefined;
  readonly #forgedFunctions = new Set<unknown>();
  /** Whether `step` returned nothing where the model has no such state. */
  lacksReturn = false;

  constructor(model: Model<unknown, I, O>) {
    this.#model = model;
    this.#initialState = model.init();
    this.#initialForm = formOf(this.#initialState);
  }

  /** Takes a call of `step` with a recorded output. */
  observe(state: unknown, input: I, output: O | undefined, next: unknown): void {
    if (next === ILLEGAL) return void this.#rejectingFunctions.add(functionOf(input));
    if (next === state || next === THREW || this.#impossibleResult !== undefined) return;
    const form = formOf(next);
    if (form === undefined || form === 'null') return;

    const isWrapped = form === 'pair' && Object.values(next as object).includes(state);
    if (form === this.#initialForm && !(isWrapped && isObject(state))) return;
    if (form !== 'undefined' && (contains(input, next) || contains(output, next))) return;

    this.lacksReturn = form === 'undefined';
    const describe = (): string => this.#describe(next, input, output);
    // A model that starts from nothing may go on to any kind of state.
    const hasOtherStates = this.#initialState !== undefined && this.#initialState !== null;
    if (form === 'undefined' || form === 'promise' || (next === false && hasOtherStates))
      this.#impossibleResult = describe();
    else if (form !== 'pair' || !contains(input, Object.values(next as object)[0]))
      this.#possibleSubstitute ??= describe();
  }

  /** Steps the model through the samples, with their real outputs and with made-up ones. */
  probe(samples: readonly Sample<I, O>[]): void {
    const states = new Map<string, unknown>();
    const outputs = new Map(
      samples.flatMap(({ input, output }) => (output === undefined ? [] : [[functionOf(input), output]])),
    );
    const hasConstantOutputs = samples.every(
      ({ input, output }) => output === undefined || sameContent(output, outputs.get(functionOf(input))),
    );
    for (const sample of samples) {
      const { label, input, output } = sample;
      const state = states.has(label) ? states.get(label) : this.#model.init();
      const next = tryStep(this.#model, state, sample);
      this.observe(state, input, output, next);
      if (this.#impossibleResult !== undefined) return;

      const forged = forgedOutputs(output, state, samples) as readonly O[];
      // A model that throws at a made-up result has not accepted it.
      if (forged.length > 0 && tryStep(this.#model, state, { input, output: forged[0] }) !== THREW)
        this.#forgedFunctions.add(functionOf(input));
      this.#compareOutputs(state, input, [output, ...forged]);

      const after = next === ILLEGAL || next === THREW ? state : next;
      states.set(label, after);
      if (this.#rejectingFunctions.has(functionOf(input))) continue;
      // A model without results, such as a mutex, can only reject an operation that is repeated.
      const again = tryStep(this.#model, after, sample);
      this.observe(after, input, output, again);
      if (next === true && again === false) this.#possibleSubstitute ??= this.#describe(again, input, output);
      // Where the history has no results, only a made-up one can show that the model rejects anything.
      this.#compareOutputs(after, input, forged.length > 0 ? forged : [{ value: '?' } as O]);
      if (hasConstantOutputs && this.#judgesInput(state, sample))
        this.#rejectingFunctions.add(functionOf(input));
    }
  }

  /** Describes the mistake and its correction, as the predicate of a sentence about `step`. */
  get defect(): string | undefined {
    const neverRejects = this.#rejectingFunctions.size === 0;
    const result =
      this.#impossibleResult ??
      [...this.#doubtfulResults].find(([f]) => !this.#rejectingFunctions.has(f))?.[1] ??
      (neverRejects ? this.#possibleSubstitute : undefined);
    if (result === undefined) return undefined;
    return `${neverRejects ? 'never rejects a result: it ' : ''}returned ${result}; return only the next state, or ${IMPORT} to reject a result`;
  }

  acceptsMadeUpResultsOf(f: string): boolean {
    return this.#forgedFunctions.has(f) && !this.#rejectingFunctions.has(f);
  }

  get acceptsMadeUpResults(): boolean {
    return this.#forgedFunctions.size > 0 && this.#rejectingFunctions.size === 0;
  }

  /** As in Knossos, an input may carry the value that was read. The model then rejects another value there. */
  #judgesInput(state: unknown, { input, output }: Sample<I, O>): boolean {
    if (!isObject(input)) return false;
    return Object.entries(input).some(([name, value]) => {
      const altered = Object.assign(
        Array.isArray(input) ? [] : (Object.create(Object.getPrototypeOf(input) as object) as object),
        input,
        { [name]: alterValue(value) },
      ) as I;
      return (
        functionOf(altered) === functionOf(input) &&
        tryStep(this.#model, state, { input: altered, output }) === ILLEGAL
      );
    });
  }

  /** A rejection shows as a result that depends on the output. */
  #compareOutputs(state: unknown, input: I, outputs: readonly (O | undefined)[]): void {
    const f = functionOf(input);
    const results = outputs.map((output) => tryStep(this.#model, state, { input, output }));
    if (results.includes(ILLEGAL)) this.#rejectingFunctions.add(f);
    if (outputs.length < 2) return;

    const others = [...results, tryStep(this.#model, state, { input, output: undefined })];
    results.forEach((result, at) => {
      if (result === ILLEGAL || result === THREW || result === state) return;
      const form = formOf(result);
      const isData = contains(outputs[at], result);
      if (form === undefined && (isObject(result) || isData || results.indexOf(result) === at)) return;
      if (others.every((other) => other === THREW || other === ILLEGAL || sameContent(other, result))) return;

      const text = this.#describe(result, input, outputs[at]);
      this.#possibleSubstitute ??= text;
      if (form === undefined || isData || (form === this.#initialForm && form !== 'undefined')) return;
      if (!this.#doubtfulResults.has(f)) this.#doubtfulResults.set(f, text);
    });
  }

  #describe(result: unknown, input: I, output: O | undefined): string {
    const form = formOf(result);
    const text = form === 'promise' ? 'a Promise' : describeState({}, result).slice(0, 60);
    return `${form === 'pair' ? 'the pair ' : ''}${text} for ${describeOperation(this.#model, input, output)}`;
  }
}

/** Returns undefined for a value that does not look like a rejection. */
function formOf(value: unknown): Form | undefined {
  if (value === null) return 'null';
  const type = typeof value;
  if (type === 'undefined' || type === 'boolean' || type === 'symbol') return type;
  if (typeof value === 'string') return value === 'ILLEGAL' || value === 'illegal' ? 'error' : undefined;
  if (!isObject(value)) return undefined;
  if (Array.isArray(value))
    return value.length === 2 && value.some((part) => typeof part === 'boolean') ? 'pair' : undefined;
  if (isPromise(value)) return 'promise';
  if (isError(value)) return 'error';
  return 'state' in value && typeof (value['ok'] ?? value['legal'] ?? value['valid']) === 'boolean'
    ? 'pair'
    : undefined;
}

/** Whether an input or output holds the value, which a model may then store as its state. */
function contains(data: unknown, value: unknown, depth = 0): boolean {
  if (sameContent(data, value)) return true;
  if (!isObject(data) || ArrayBuffer.isView(data) || depth === 3) return false;
  return Object.values(data).some((part) => contains(part, value, depth + 1));
}

/** Other outputs for an operation: values that the history lacks, the state itself, and those of other operations. */
function forgedOutputs(output: unknown, state: unknown, samples: readonly Sample[]): readonly unknown[] {
  const hasResult = (one: unknown): boolean =>
    isObject(one) && builtInOf(one) === 'Object'
      ? Object.values(one).some((member) => member !== undefined)
      : one !== undefined;
  if (!hasResult(output)) return [];

  const isOther = (sample: Sample): boolean =>
    hasResult(sample.output) && !sameContent(sample.output, output);
  const borrowed = [samples.find(isOther), samples.findLast(isOther)].flatMap((other) =>
    other ? [other.output] : [],
  );
  const hasValue = isObject(output) && 'value' in output;
  const mayBeRead = !isObject(state) && typeof state === typeof (hasValue ? output['value'] : output);
  const values = mayBeRead ? [null, state] : [null];
  const replaced = hasValue ? values.map((value) => ({ ...output, value })) : isObject(output) ? [] : values;
  // The harness gives `ok` to a `cas` without a result, also if the model reads only `value`.
  const added = isObject(output) && Object.keys(output).join() === 'ok' ? [{ ...output, value: '?' }] : [];
  return [alterValue(output), ...replaced, ...added, ...borrowed];
}
