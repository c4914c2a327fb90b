/** Explains the violation of any checker that has no counterexample of linearizability. */
import { operationsOfProof } from '../../../../checkers/proofs.ts';
import type { ProofForm } from '../../../../checkers/traits.ts';
import { traitsOfCheck } from '../../../../checkers/catalogue.ts';
import { faultSentences, stopKindOf, type ProofSpan } from '../../../../checkers/run/fault-sentences.ts';
import { FaultLog, wasActive } from '../../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { isClientOp, type Op, type ProcessId } from '../../../../history/op.ts';
import { observedOperationOf, type ObservedOperation } from '../operation.ts';
import { periodOf, WHOLE_RUN, type ProofPeriod } from '../power-losses.ts';
import type { ViolationText } from '../phrases.ts';
import { bankExplainer } from './bank.ts';
import { ruleViolationExplainer } from './breaches.ts';
import { citedOperationsExplainer } from './cited.ts';
import { elementsExplainer } from './collections.ts';
import { calmExplainer, catchUpExplainer, replicasExplainer } from './convergence.ts';
import { counterExplainer, finalSumExplainer } from './counters.ts';
import { crashExplainer } from './crashes.ts';
import { invariantsExplainer } from './invariants.ts';
import { outageExplainer } from './outage.ts';
import { lostAppends } from './loss.ts';
import { drawsCheckExplainer, sequentialExplainer } from './orders.ts';
import { echoExplainer, ticksCheckExplainer, uniqueIdsExplainer } from './responses.ts';
import { stallExplainer, unservingExplainer } from './stalls.ts';
import type { CheckExplanation, ViolationExplainer } from './topic.ts';
import { settledStateExplainer, unappliedWriteExplainer } from './settling.ts';
import { isStillProgressing, type Waited } from '../../../../checkers/run/waited.ts';
import { sessionExplainer } from './sessions.ts';

type ExplainerFactory = (check: CheckResult) => ViolationExplainer;

const EXPLAINER_BY_PROOF: { readonly [Form in ProofForm]?: ExplainerFactory | readonly ExplainerFactory[] } =
  {
    breaches: ruleViolationExplainer,
    elements: elementsExplainer,
    conflict: sequentialExplainer,
    sessions: sessionExplainer,
    'lost appends': lostAppends,
    'wrong total': bankExplainer,
    bounds: counterExplainer,
    'wrong sums': finalSumExplainer,
    'earlier time': ticksCheckExplainer,
    'repeated id': uniqueIdsExplainer,
    'wrong echo': echoExplainer,
    'wrong token': drawsCheckExplainer,
    statuses: invariantsExplainer,
    rows: settledStateExplainer,
    differences: replicasExplainer,
    stall: [unappliedWriteExplainer, catchUpExplainer, calmExplainer, unservingExplainer, stallExplainer],
    outage: outageExplainer,
    exits: crashExplainer,
  };

/** A read can show these long after the fault, and on any node. */
const LASTING_PATTERNS = ['impossible count', 'duplicate element'];

const LOST_UPDATE_HINT =
  'No fault was injected, and the first lost add overlapped one whose element was kept. If each reads the set and writes it back, one overwrites the other.';

/** Takes all ops of the history in order. */
export class CheckExplainer {
  /** Ordered from most to least specific. The last topic always produces an explanation. */
  readonly #explainers: readonly {
    readonly topic: ViolationExplainer;
    readonly operations: ObservedOperation[];
  }[];
  readonly #openOperations = new Map<ProcessId, Op>();
  readonly #proof: ReadonlySet<number>;
  readonly #faults = new FaultLog();
  #waited: Waited | undefined;
  /** The time span of the operations that the explanation cites. Set by `finish`. */
  period: ProofPeriod = WHOLE_RUN;
  /** How long the run waited for what is missing, if that may only be late. Set by `finish`. */
  waitedForLoss: Waited | undefined;

  constructor(check: CheckResult) {
    const { involved, related } = operationsOfProof(check);
    this.#proof = new Set([...involved, ...related]);
    const { proof } = traitsOfCheck(check.checker);
    const specific = (proof && EXPLAINER_BY_PROOF[proof]) ?? [];
    this.#explainers = [specific, citedOperationsExplainer].flat().map((create) => ({
      topic: create(check),
      operations: [],
    }));
  }

  push(op: Op): void {
    if (!isClientOp(op)) {
      if (op.process === 'runner' && op.f === 'waited') this.#waited = op.value as Waited;
      for (const { topic } of this.#explainers) topic.observe?.(op);
      return void this.#faults.push(op);
    }
    if (op.type === 'invoke') return void this.#openOperations.set(op.process, op);
    const invocation = this.#openOperations.get(op.process);
    this.#openOperations.delete(op.process);
    if (invocation !== undefined) this.#dispatchOperation(invocation, op);
  }

  /** `details` are sentences from another source, which precede those about faults. See `ProofSpan.interrupting` for the second argument. */
  finish(
    details: readonly string[] = [],
    findInterrupting?: (period: ProofPeriod) => ProofSpan['interrupting'],
  ): ViolationText {
    for (const invocation of this.#openOperations.values()) this.#dispatchOperation(invocation, undefined);
    const account = this.#explainers.reduce<CheckExplanation | undefined>(
      (found, { topic, operations }) => found ?? topic.explain(operations.sort((a, b) => a.op - b.op)),
      undefined,
    )!;
    this.period = account.period ?? periodOf(account.citedOperations);
    if (account.isLoss === true) this.period = { ...this.period, earliestStop: this.#earliestStop() };

    const isOverwritten = account.wasContended === true && this.#waitedInCalm();
    if (account.isLoss === true && account.wasPresent !== true && !isOverwritten)
      this.waitedForLoss = this.#waited;
    return {
      pattern: account.pattern,
      sentences: [
        ...account.sentences,
        ...(isOverwritten ? [LOST_UPDATE_HINT] : []),
        ...details,
        ...this.#faultSentences(account, findInterrupting?.(this.period)),
      ],
    };
  }

  /** Whether the run waited without progress, although no fault can have left work to be delivered again. */
  #waitedInCalm(): boolean {
    return (
      this.#waited !== undefined && !isStillProgressing(this.#waited) && !this.#faults.faults.some(wasActive)
    );
  }

  /** A stop takes effect some time after its request, so one that is still in progress can undo a write that began later. */
  #earliestStop(): number {
    const { from } = this.period;
    return this.#faults.faults
      .filter((fault) => wasActive(fault) && stopKindOf(fault) && (fault.endTime ?? Infinity) >= from)
      .reduce((earliest, fault) => Math.min(earliest, fault.from), from);
  }

  #dispatchOperation(invocation: Op, completion: Op | undefined): void {
    const operation = observedOperationOf(invocation, completion);
    const ofProof =
      this.#proof.has(operation.op) || this.#proof.has(completion?.index ?? -1) ? operation : undefined;
    for (const { topic, operations } of this.#explainers) {
      topic.notice?.(operation);
      const retained = topic.retain ? topic.retain(operation, completion?.index) : ofProof;
      if (retained !== undefined) operations.push(retained);
    }
  }

  #faultSentences(
    { pattern, citedOperations, isLoss = false, span }: CheckExplanation,
    interrupting: ProofSpan['interrupting'],
  ): readonly string[] {
    if (span !== undefined) return faultSentences(this.#faults.faults, { ...span, isLoss, interrupting });
    if (citedOperations.length === 0) return [];
    const cited = {
      from: citedOperations.reduce((first, { op }) => Math.min(first, op), Infinity),
      completionIndex: citedOperations.reduce(
        (last, { op, end }) => Math.max(last, end === Infinity ? op : end),
        0,
      ),
      nodes: [...new Set(citedOperations.flatMap(({ node }) => node ?? []))],
      isLoss,
      interrupting,
    };
    const sentences = faultSentences(this.#faults.faults, cited);
    // A service may show the effect of a fault minutes later.
    return (sentences.length === 0 || interrupting !== undefined) && LASTING_PATTERNS.includes(pattern)
      ? faultSentences(this.#faults.faults, { ...cited, from: 0, nodes: [] })
      : sentences;
  }
}
