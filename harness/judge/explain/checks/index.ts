/** Explains the violation of any checker that has no counterexample of linearizability. */
import { operationsOfProof } from '../../../../checkers/proofs.ts';
import type { ProofForm } from '../../../../checkers/traits.ts';
import { traitsOfCheck } from '../../../../checkers/catalogue.ts';
import { FaultLog, hasForgottenConnections, wasActive } from '../../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { isClientOp, type Op, type ProcessId } from '../../../../history/op.ts';
import { observedOperationOf, type ObservedOperation } from '../../../../checkers/observed.ts';
import type { Explanation } from '../../../store/verdict.ts';
import { periodOf, sceneOf, type Fact, type Facts } from '../../story/facts.ts';
import { isFinal } from '../../story/faults.ts';
import { narrate } from '../../story/narrator.ts';
import { bankExplainer } from './bank.ts';
import { ruleViolationExplainer } from './breaches.ts';
import { citedOperationsExplainer } from './cited.ts';
import { elementsExplainer } from './collections.ts';
import { calmExplainer, catchUpExplainer, replicasExplainer } from './convergence.ts';
import { counterExplainer, finalSumExplainer } from './counters.ts';
import { crashExplainer, failedRestartExplainer } from './crashes.ts';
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
    exits: [failedRestartExplainer, crashExplainer],
  };

/** A read can show these long after the fault, and on any node. */
const LASTING_PATTERNS = ['impossible count', 'duplicate element'];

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
  readonly #isStall: boolean;
  #waited: Waited | undefined;

  constructor(check: CheckResult) {
    const { involved, related } = operationsOfProof(check);
    this.#proof = new Set([...involved, ...related]);
    const { proof } = traitsOfCheck(check.checker);
    this.#isStall = proof === 'stall';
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

  finish(): Explanation {
    return narrate(this.facts());
  }

  facts(): Facts {
    for (const invocation of this.#openOperations.values()) this.#dispatchOperation(invocation, undefined);
    const account = this.#explainers.reduce<CheckExplanation | undefined>(
      (found, { topic, operations }) => found ?? topic.explain(operations.sort((a, b) => a.op - b.op)),
      undefined,
    )!;
    const { pattern, citedOperations, isLoss = false, span, period = periodOf(citedOperations) } = account;
    const { faults } = this.#faults;
    const spans = citedOperations.map(({ op, end, node }) => ({
      from: op,
      until: end === Infinity ? op : end,
      node,
    }));
    const scene = {
      ...sceneOf(faults, spans, isLoss),
      ...(LASTING_PATTERNS.includes(pattern) && { from: 0 }),
      ...span,
    };

    const events: Fact[] =
      this.#isStall && faults.some(hasForgottenConnections) ? [{ kind: 'forgotten' }] : [];
    const waited = isLoss ? this.#waited : undefined;
    if (
      waited !== undefined &&
      !isStillProgressing(waited) &&
      account.wasContended &&
      !faults.some(wasActive)
    )
      events.push({ kind: 'overlap' });
    else if (waited !== undefined && (isStillProgressing(waited) || !(account.wasPresent || isFinal(scene))))
      events.push({ kind: 'waited', ...waited });
    return { finding: account, period, scene, events };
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
}
