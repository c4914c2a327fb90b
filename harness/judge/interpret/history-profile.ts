/** Profiles the operations of a history, as input to its interpretation. */
import { isFaultlineFault } from '../../../checkers/run/faults.ts';
import type { FileFacts } from '../../../history/formats/facts.ts';
import { isList } from '../../../history/json.ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../../history/op.ts';
import { nameOrSynonymNeedsArgument, matchingFunction } from './operations/function-names.ts';
import { stepsOf, type Step } from '../../../history/steps.ts';
import { casTripleToKeyValue, asKeyValuePair, shapeOf, type Shape } from './operations/shapes.ts';
import { VersionFinder, type VersionPlace } from './versions.ts';

/** The shapes of the arguments and results of a function. */
export interface FunctionShapes {
  readonly argumentShapes: ReadonlySet<Shape>;
  /** The shapes of `ok` values that differ from the invocation's value. */
  readonly resultShapes: ReadonlySet<Shape>;
  /** The shapes of the second elements of those values that are pairs. */
  readonly pairedResultShapes?: ReadonlySet<Shape>;
}

export interface HistoryProfile extends Partial<Pick<FileFacts, 'initial' | 'hasOnlyCompletions'>> {
  readonly functions: ReadonlyMap<string, FunctionShapes>;
  /** The functions that returned a number other than their argument. */
  readonly functionsReturningNumbers: ReadonlySet<string>;
  /** Set if the values are `[version, value]`. */
  readonly versions?: VersionPlace | undefined;
  /** Whether any op has a key field. */
  readonly hasKeys: boolean;
  /** Whether values are `[key value]`. `perhaps`: all are pairs, but nothing shows that the first element is a key. */
  readonly keysInValues: 'yes' | 'perhaps' | 'no';
  /** Whether any operation without an argument returned nil. */
  readonly hasNilAnswers: boolean;
  /** Whether any read returned nil or `[key nil]`. */
  readonly hasNilReads: boolean;
  /** Whether any read is recorded as `fail` or `info`. */
  readonly hasUnansweredReads: boolean;
  /** Whether the history has ops of Faultline's own processes. */
  readonly isFaultlineRun: boolean;
  /** Whether it comes from the workload `requests`. */
  readonly hasTrials: boolean;
  /** `single` means that every transaction is one read or one write. */
  readonly transactions: 'none' | 'single' | 'many';
  /** Whether transactions with different keys of their own name the same key in a step. */
  readonly sharesStepKeys: boolean;
  /** Whether any transaction appends to a list. */
  readonly hasAppends: boolean;
  /** Whether any transaction has a step other than read, write or append, unless the history has selects. */
  readonly hasOtherSteps: boolean;
}

type ShapeSets = { readonly [name in keyof FunctionShapes]-?: Set<Shape> };

export class HistoryProfiler {
  readonly #functions = new Map<string, ShapeSets>();
  readonly #openOperations = new Map<ProcessId, Op>();
  readonly #functionsReturningNumbers = new Set<string>();
  readonly #versions = new VersionFinder();
  #hasKeys = false;
  #areAllValuesPairs = true;
  /**
   * Evidence on whether values contain keys. `#hasKeyEvidence`: an invocation looks like `[key nil]` or a keyed cas.
   * `#hasWeakKeyEvidence`: a pair appears as a result or as an unneeded argument. `#hasEmptyInvocation`: an
   * invocation has no value.
   */
  #hasKeyEvidence = false;
  #hasWeakKeyEvidence = false;
  #hasEmptyInvocation = false;
  #transactions: HistoryProfile['transactions'] = 'none';
  #hasAppends = false;
  #hasOtherSteps = false;
  #hasSelects = false;
  #hasNilAnswers = false;
  #hasNilReads = false;
  #hasUnansweredReads = false;
  #isFaultlineRun = false;
  #hasTrials = false;
  /** The number of client ops so far. */
  clientOpCount = 0;
  readonly #mayHaveKeys: boolean;
  /** Whether any value is `[key steps]`. */
  #hasKeyedSteps = false;
  readonly #keyByStepKey = new Map<string, string>();
  #sharesStepKeys = false;

  /** `mayHaveKeys` is false if the user has said that there is one object. */
  constructor(mayHaveKeys = true) {
    this.#mayHaveKeys = mayHaveKeys;
  }

  push(op: Op): void {
    if (!isClientOp(op)) {
      this.#isFaultlineRun ||= isFaultlineFault(op);
      this.#hasTrials ||= op.process === 'runner' && op.f === 'trial';
      return;
    }
    this.clientOpCount++;
    this.#hasKeys ||= op.key !== undefined;
    const { type, process } = op;
    const inner = this.#mayHaveKeys ? asKeyValuePair(op.value)?.[1] : undefined;
    const isKeyed = stepsOf(inner) !== undefined;
    this.#hasKeyedSteps ||= isKeyed;
    const value = isKeyed ? inner : op.value;
    const steps = stepsOf(value);
    if (op.key !== undefined && steps !== undefined) this.#noteStepKeys(op.key, steps);
    this.#hasAppends ||= steps?.some((step) => step.f === 'append') ?? false;
    this.#hasOtherSteps ||= steps?.some((step) => step.f === 'other') ?? false;
    this.#hasSelects ||= steps?.some((step) => step.f === 'select') ?? false;
    if (steps !== undefined && this.#transactions !== 'many')
      this.#transactions = steps.length === 1 && ['read', 'write'].includes(steps[0]!.f) ? 'single' : 'many';
    const use = this.#shapesOf(op.f);
    this.#versions.push(op, type === 'invoke' ? value : this.#openOperations.get(process)?.value);
    if (type === 'invoke') {
      this.#openOperations.set(process, isKeyed ? { ...op, value } : op);
      use.argumentShapes.add(shapeOf(value));
      this.#lookForKey(op);
      return;
    }
    const invokedValue = this.#openOperations.get(process)?.value;
    if (type !== 'ok') {
      this.#hasUnansweredReads ||= matchingFunction(op.f, ['read']) !== undefined;
      return;
    }
    this.#hasNilAnswers ||= value === null && (invokedValue ?? null) === null;
    if (!this.#hasNilReads && (asKeyValuePair(value) ?? [null, value])[1] === null)
      this.#hasNilReads = matchingFunction(op.f, ['read']) !== undefined;
    if (isSameValue(invokedValue, value)) return;
    if (typeof (asKeyValuePair(value)?.[1] ?? value) === 'number') this.#functionsReturningNumbers.add(op.f);
    use.resultShapes.add(shapeOf(value));
    const pair = asKeyValuePair(value);
    if (pair !== undefined) {
      use.pairedResultShapes.add(shapeOf(pair[1]));
      this.#hasWeakKeyEvidence = true;
    } else if (value !== undefined && value !== null) this.#areAllValuesPairs = false;
  }

  finish(): HistoryProfile {
    return {
      functions: this.#functions,
      functionsReturningNumbers: this.#functionsReturningNumbers,
      versions: this.#versions.place,
      hasKeys: this.#hasKeys,
      keysInValues: this.#keysInValues(),
      // A single step under a key of its own is no plain read or write.
      transactions: this.#hasKeyedSteps || this.#sharesStepKeys ? 'many' : this.#transactions,
      sharesStepKeys: this.#sharesStepKeys,
      hasAppends: this.#hasAppends,
      hasOtherSteps: this.#hasOtherSteps && !this.#hasSelects,
      hasNilAnswers: this.#hasNilAnswers,
      hasNilReads: this.#hasNilReads,
      hasUnansweredReads: this.#hasUnansweredReads,
      isFaultlineRun: this.#isFaultlineRun,
      hasTrials: this.#hasTrials,
    };
  }

  #noteStepKeys(key: string, steps: readonly Step[]): void {
    for (const step of this.#sharesStepKeys ? [] : steps) {
      const name = JSON.stringify(step.key);
      this.#sharesStepKeys ||= (this.#keyByStepKey.get(name) ?? key) !== key;
      this.#keyByStepKey.set(name, key);
    }
  }

  #keysInValues(): HistoryProfile['keysInValues'] {
    if (this.#hasKeyedSteps) return 'yes';
    if (!this.#areAllValuesPairs || this.#hasKeys || this.#transactions !== 'none') return 'no';
    if (this.#hasKeyEvidence && !this.#hasEmptyInvocation) return 'yes';
    return this.#hasWeakKeyEvidence || this.#hasKeyEvidence ? 'perhaps' : 'no';
  }

  #shapesOf(f: string): ShapeSets {
    let use = this.#functions.get(f);
    if (use === undefined)
      this.#functions.set(
        f,
        (use = { argumentShapes: new Set(), resultShapes: new Set(), pairedResultShapes: new Set() }),
      );
    return use;
  }

  /** A keyed read is invoked with `[key nil]`, and a keyed cas with `[key [expected new]]`. */
  #lookForKey({ f, value }: Op): void {
    const pair = asKeyValuePair(value);
    const isCas = matchingFunction(f, ['cas']) !== undefined;
    if (isCas && casTripleToKeyValue(value) !== undefined) this.#hasKeyEvidence = true;
    else if (pair === undefined) {
      if (value === undefined || value === null) this.#hasEmptyInvocation = true;
      else this.#areAllValuesPairs = false;
    } else if (isCas && !isList(pair[1])) this.#areAllValuesPairs = false;
    else if (isCas || pair[1] === null) this.#hasKeyEvidence = true;
    else if (!nameOrSynonymNeedsArgument(f)) this.#hasWeakKeyEvidence = true;
  }
}

function isSameValue(a: Json | undefined, b: Json | undefined): boolean {
  return (
    a === b || (typeof a === 'object' && typeof b === 'object' && JSON.stringify(a) === JSON.stringify(b))
  );
}
