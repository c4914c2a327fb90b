/**
 * Explains a violation, using the checker's result and the history.
 *
 * Each sentence follows from the recorded operations on the violated object. Claims are checked against all of those
 * operations, not just the few in the counterexample. `checks/` covers checkers other than linearizability.
 */
import { StatusInterval } from './checks/status-interval.ts';
import { detailsOf, violationDetailsOf } from '../../../checkers/details.ts';
import type { KeyDetails, LinearizableDetails } from '../../../checkers/linearizable/linearizable.ts';
import { firstStopBetween } from '../../../checkers/run/fault-sentences.ts';
import { isStillProgressing, waitSentence, type Waited } from '../../../checkers/run/waited.ts';
import { explanationOf } from '../../../checkers/transactions/explain.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import type { Json, Op } from '../../../history/op.ts';
import { readTranslatedOps, type TranslatedReadOptions } from '../interpret/operations/read-translated.ts';
import { tryParseJson } from '../../../history/json.ts';
import { observedOperationOf, type ObservedOperation } from './operation.ts';
import { CheckExplainer } from './checks/index.ts';
import { Excerpt } from './excerpt.ts';
import { explainFailedRestart } from './failed-restart.ts';
import { LostElementExplainer } from './lost/index.ts';
import { LostUpdates } from './lost/updates.ts';
import { familyOf, formatNodeAndTime } from './families.ts';
import {
  periodOf,
  powerLossSentences,
  undidDataDuring,
  WHOLE_RUN,
  type ProofPeriod,
} from './power-losses.ts';
import type { ViolationText } from './phrases.ts';
import { ViolationContext } from './violation-context.ts';
import { faultContextOf } from './surroundings.ts';
import { displayValue } from './value.ts';
import { serviceAccount } from './service/index.ts';
import { alwaysThrowingSentences } from './thrown.ts';
import { attemptSentences } from './attempts.ts';
import { explainRace } from './races.ts';

export interface Explanation {
  /**
   * The kind of violation, such as `stale read` or `lost write`. Prefixed with `split brain` if there were also two
   * leaders.
   */
  readonly pattern: string;
  readonly sentences: readonly string[];
  /** Lines that follow the sentences, in a font of fixed width and without wrapping. */
  readonly figure?: readonly string[] | undefined;
  /** For each cited operation of a user's simulated system: its lines in brief, and those of `sentences` that are about them. */
  readonly sources?:
    | readonly {
        readonly op: number;
        readonly lines: readonly string[];
        readonly sentences: readonly string[];
      }[]
    | undefined;
}

export interface ExplainOptions {
  /** The `NodeStatus.role` of a leader. */
  readonly leaderRole?: string;
  readonly interruptions?: readonly KillSentence[];
}

/** A sentence about the call in which a fault killed a simulated node at `time`, in ns. */
export interface KillSentence {
  readonly time: number;
  readonly sentence: string;
}

const GENERAL_EXPLANATION: ViolationText = {
  pattern: 'no order explains it',
  sentences: ['No order of the operations that respects real time produces this result.'],
};

/** The model whose registers form one object, regardless of an op's key. */
const KEYLESS_MODEL = 'multi-register';

/** Explains a linearizability violation in a second pass over the history. */
export class Explainer {
  /** After `finish`: the pattern that earlier releases gave to this violation, if it was another. */
  formerPattern: string | undefined;
  readonly #violationContext: ViolationContext;
  readonly #details: LinearizableDetails;
  readonly #key: KeyDetails;
  readonly #options: ExplainOptions;

  private constructor(details: LinearizableDetails, key: KeyDetails, options: ExplainOptions) {
    this.#details = details;
    this.#key = key;
    this.#violationContext = new ViolationContext(objectKeyOf(key, details));
    this.#options = options;
  }

  /** Returns undefined if there is no linearizability counterexample. */
  static forChecks(checks: readonly CheckResult[], options: ExplainOptions = {}): Explainer | undefined {
    return Explainer.forFirstKey(violationDetailsOf(checks, 'linearizable'), options);
  }

  /** Returns the explainer of the first key in `details`, if that key has a counterexample. */
  static forFirstKey(
    details: LinearizableDetails | undefined,
    options: ExplainOptions = {},
  ): Explainer | undefined {
    const key = details?.keys?.[0];
    return key?.counterexample == null ? undefined : new Explainer(details!, key, options);
  }

  get period(): ProofPeriod {
    return periodOf(this.#key.counterexample!.operations);
  }

  push(op: Op): void {
    this.#violationContext.push(op);
  }

  finish(): Explanation {
    const { blocked, operations } = this.#key.counterexample!;
    const scene = this.#violationContext;
    const proof = new Set(operations.map(({ invoke }) => invoke));
    const acts = scene.operations
      .map(observedOperationOf)
      .map((operation) => ({ ...operation, isInProof: proof.has(operation.op) }));
    const failingOperation = acts.find(({ op }) => op === blocked)!;
    const family = familyOf(this.#details.model);
    const at = formatNodeAndTime(failingOperation);
    const { description } = operations.find(({ invoke }) => invoke === blocked)!;
    const resultText =
      family?.describeResult(failingOperation, at) ??
      `process ${failingOperation.process} got the result ${description}${at}`;
    const objectContext = {
      initialValue: parseInitialState(this.#details.initial),
      isFaultlineRun: scene.isFaultlineRun,
      finalReads: scene.finalReads,
      crashBetween: (write: ObservedOperation, read: ObservedOperation) =>
        firstStopBetween(scene.faults, write.node, write.end, read.end)?.index,
      otherKeyWithValue: (value: Json) => scene.otherKeyWithValue(value),
    };
    const subject = { failingOperation, operations: acts, context: objectContext };
    const first = family?.findExplanation(subject);
    const further = first === undefined ? family?.findFurtherExplanation?.(subject) : undefined;
    const { pattern, sentences } = first ?? further ?? GENERAL_EXPLANATION;
    this.formerPattern = further && GENERAL_EXPLANATION.pattern;
    const key = objectKeyOf(this.#key, this.#details) ?? '';
    const keyPrefix = key === '' ? '' : `key ${displayValue(key)}: `;
    const faultContext = faultContextOf(this.#key.counterexample!, scene, this.#options.leaderRole);
    return {
      pattern: faultContext.isSplitBrain ? `split brain: ${pattern}` : pattern,
      sentences: [
        `${keyPrefix}${resultText} (op ${failingOperation.op}).`,
        ...sentences,
        ...faultContext.sentences,
      ],
    };
  }
}

/**
 * Returns the key as operations name it, or undefined if all keys form one object. The checker may treat elements or ids
 * under one key as separate objects.
 */
export function objectKeyOf(
  { key, counterexample }: KeyDetails,
  { model }: LinearizableDetails,
): string | undefined {
  if (model === KEYLESS_MODEL) return undefined;
  const last = counterexample?.operations.find(({ invoke }) => invoke === counterexample.blocked);
  return last?.key === undefined ? key : (last.key ?? '');
}

/** Parses an initial state as models print it: `null`, `"a"`, `1 left`, `{x:0}`. */
function parseInitialState(state: string | undefined): Json | undefined {
  if (state === undefined) return undefined;
  const jsonState = state.replace(/^(-?\d+) left$/, '$1').replaceAll(/([{,])([^"{},:[\]]+):/g, '$1"$2":');
  return tryParseJson(jsonState);
}

/** Explains the violation, and adds what power losses undid. */
export async function explainFile(
  ...args: Parameters<typeof explainViolation>
): Promise<Explanation | undefined> {
  const found = await explainViolation(...args);
  if (found === undefined) return undefined;
  const [file, checks, , { interruptions = [] } = {}] = args;
  const { pattern, sentences, figure, period = WHOLE_RUN, waited } = found;
  const check = checks.find(({ verdict }) => verdict === 'invalid')!;
  // No wait brings back what a power loss has undone.
  const mayBeLate = waited !== undefined && (isStillProgressing(waited) || !undidDataDuring(checks, period));
  return {
    pattern,
    sentences: [
      ...(check.checker === 'recovery' ? alwaysThrowingSentences(file) : []),
      ...sentences,
      ...attemptSentences(file, check, sentences),
      ...serviceAccount(file, check, period).sentences,
      ...powerLossSentences(checks, period),
      ...(mayBeLate ? [waitSentence(waited)] : []),
      ...interruptions
        .filter(({ time }) => time >= (period.earliestStop ?? 0))
        .map(({ sentence }) => sentence),
    ],
    ...(figure && { figure }),
  };
}

type TimedExplanation = Explanation & { readonly period?: ProofPeriod; readonly waited?: Waited | undefined };

/** Rereads the history with the options that the judge used, and explains the violation. */
async function explainViolation(
  file: string,
  checks: readonly CheckResult[],
  translatedReadOptions: TranslatedReadOptions = {},
  options: ExplainOptions = {},
): Promise<TimedExplanation | undefined> {
  const invalid = checks.filter(({ verdict }) => verdict === 'invalid');
  const check = invalid.find(({ checker }) => checker === 'durability') ?? invalid[0];
  if (check === undefined) return undefined;
  const explainer = Explainer.forChecks(checks, options) ?? LostElementExplainer.forChecks(checks);
  if (explainer === undefined) return explainCheck(file, check, translatedReadOptions);
  const excerpt = Excerpt.forChecks(checks);
  await readTranslatedOps(file, (op) => (excerpt ?? explainer).push(op), translatedReadOptions);
  for (const op of excerpt?.ops() ?? []) explainer.push(op);
  if (explainer instanceof LostElementExplainer) return explainer.finish(file);
  return { ...explainer.finish(), period: explainer.period };
}

async function explainCheck(
  file: string,
  check: CheckResult,
  translatedReadOptions: TranslatedReadOptions,
): Promise<TimedExplanation> {
  if (check.checker === 'transactions') {
    const anomaly = detailsOf([check], 'transactions')!.broken[0]!;
    return { ...explanationOf(anomaly), period: periodOf(anomaly.transactions) };
  }
  const [race] = violationDetailsOf([check], 'races')?.proofs ?? [];
  if (race !== undefined)
    return { ...explainRace(file, race), period: { from: race.from, endTime: race.until } };

  const specific = explainFailedRestart([check]) ?? (await LostUpdates.forChecks([check])?.finish(file));
  if (specific !== undefined) return specific;
  const explainer = new CheckExplainer(check);
  const interval = StatusInterval.forCheck(check);
  const push = (op: Op): void => {
    explainer.push(op);
    interval?.push(op);
  };
  await readTranslatedOps(file, push, translatedReadOptions);
  const text = explainer.finish(
    interval?.sentences(file),
    (period) => serviceAccount(file, check, period).faults,
  );
  return { ...text, period: explainer.period, waited: explainer.waitedForLoss };
}
