/** Explains the violation of any checker that has no counterexample of linearizability. */
import { faultSentences } from '../../../checkers/run/fault-sentences.ts';
import { FaultLog } from '../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { isClientOp, type Op, type ProcessId } from '../../../history/op.ts';
import { observedOperationOf, type ObservedOperation } from '../operation.ts';
import { periodOf, WHOLE_RUN, type ProofPeriod } from '../power-losses.ts';
import type { ViolationText } from '../phrases.ts';
import { bankTopic } from './bank.ts';
import { breachTopic } from './breaches.ts';
import { citedTopic } from './cited.ts';
import { queueTopic, setTopic } from './collections.ts';
import { counterTopic, finalSumTopic } from './counters.ts';
import { invariantsTopic } from './invariants.ts';
import { lostAppends } from './loss.ts';
import { drawsTopic, sequentialTopic } from './orders.ts';
import { echoTopic, ticksTopic, uniqueIdsTopic } from './responses.ts';
import type { CheckExplanation, Topic } from './topic.ts';

const TOPIC_BY_CHECKER: { readonly [checker: string]: (check: CheckResult) => Topic } = {
  set: setTopic,
  'set-full': setTopic,
  'total-queue': queueTopic,
  durability: lostAppends,
  bank: bankTopic,
  counter: counterTopic,
  'final-sum': finalSumTopic,
  ticks: ticksTopic,
  'unique-ids': uniqueIdsTopic,
  echo: echoTopic,
  sequential: sequentialTopic,
  draws: drawsTopic,
  watch: breachTopic,
  lease: breachTopic,
  invariants: invariantsTopic,
};

/** Takes all ops of the history in order. */
export class CheckExplainer {
  /** Ordered from most to least specific. The last topic always produces an explanation. */
  readonly #topics: readonly { readonly topic: Topic; readonly acts: ObservedOperation[] }[];
  readonly #openOperations = new Map<ProcessId, Op>();
  readonly #faults = new FaultLog();
  /** The time span of the operations that the explanation cites. Set by `finish`. */
  period: ProofPeriod = WHOLE_RUN;

  constructor(check: CheckResult) {
    const specific = TOPIC_BY_CHECKER[check.checker]?.(check);
    this.#topics = [...(specific ? [specific] : []), citedTopic(check)].map((topic) => ({ topic, acts: [] }));
  }

  push(op: Op): void {
    if (!isClientOp(op)) return void this.#faults.push(op);
    if (op.type === 'invoke') return void this.#openOperations.set(op.process, op);
    const invocation = this.#openOperations.get(op.process);
    this.#openOperations.delete(op.process);
    if (invocation !== undefined) this.#offerOperation(invocation, op);
  }

  finish(): ViolationText {
    for (const invocation of this.#openOperations.values()) this.#offerOperation(invocation, undefined);
    const account = this.#topics.reduce<CheckExplanation | undefined>(
      (found, { topic, acts }) => found ?? topic.explain(acts.sort((a, b) => a.op - b.op)),
      undefined,
    )!;
    this.period = periodOf(account.cited);
    return { pattern: account.pattern, sentences: [...account.sentences, ...this.#faultSentences(account)] };
  }

  #offerOperation(invocation: Op, completion: Op | undefined): void {
    const act = observedOperationOf({ invocation, completion });
    for (const { topic, acts } of this.#topics) {
      const kept = topic.retain(act, completion?.index);
      if (kept !== undefined) acts.push(kept);
    }
  }

  #faultSentences({ cited, isLoss = false, span }: CheckExplanation): readonly string[] {
    if (span !== undefined) return faultSentences(this.#faults.faults, { ...span, isLoss });
    if (cited.length === 0) return [];
    return faultSentences(this.#faults.faults, {
      from: cited.reduce((first, { op }) => Math.min(first, op), Infinity),
      completed: cited.reduce((last, { op, end }) => Math.max(last, end === Infinity ? op : end), 0),
      nodes: [...new Set(cited.flatMap(({ node }) => node ?? []))],
      isLoss,
    });
  }
}
