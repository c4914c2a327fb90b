/** Explains the violation of any checker that has no counterexample of linearizability. */
import { operationsOfProof } from '../../../../checkers/proofs.ts';
import type { ProofForm } from '../../../../checkers/traits.ts';
import { traitsOfCheck } from '../../../../checkers/catalogue.ts';
import { FaultLog, hasForgottenConnections } from '../../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../../checkers/types.ts';
import { isClientOp, type Op, type ProcessId } from '../../../../history/op.ts';
import { observedOperationOf, type ObservedOperation } from '../../../../checkers/observed.ts';
import type { Explanation } from '../../../store/verdict.ts';
import { periodOf, sceneOf, type Facts } from '../../story/facts.ts';
import { isFinal } from '../../story/faults.ts';
import { narrate } from '../../story/narrator.ts';
import type { FactCollector } from '../circumstances/collector.ts';
import { elementHints } from '../circumstances/elements.ts';
import { lastStatuses } from '../circumstances/last-statuses.ts';
import { outageCircumstances } from '../circumstances/outage.ts';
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
import type { ViolationExplainer } from './topic.ts';
import { settledStateExplainer, unappliedWriteExplainer } from './settling.ts';
import { isStillProgressing, type Waited } from '../../../../checkers/run/waited.ts';
import { sessionExplainer } from './sessions.ts';

const EXPLAINER_BY_PROOF: {
  readonly [Form in ProofForm]?: ViolationExplainer | readonly ViolationExplainer[];
} = {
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

const COLLECTOR_BY_PROOF: {
  readonly [Form in ProofForm]?: (check: CheckResult) => FactCollector | undefined;
} = {
  elements: elementHints,
  statuses: lastStatuses,
  outage: outageCircumstances,
};

/** A read can show these long after the fault, and on any node. */
const LASTING_PATTERNS = ['impossible count', 'duplicate element'];

/** Takes all ops of the history in order. */
export class CheckExplainer {
  readonly #check: CheckResult;
  readonly #form: ProofForm | undefined;
  readonly #collector: FactCollector | undefined;
  readonly #cited: ObservedOperation[] = [];
  readonly #openOperations = new Map<ProcessId, Op>();
  readonly #proof: ReadonlySet<number>;
  readonly #faults = new FaultLog();
  #waited: Waited | undefined;

  constructor(check: CheckResult) {
    const { involved, related } = operationsOfProof(check);
    this.#proof = new Set([...involved, ...related]);
    this.#check = check;
    this.#form = traitsOfCheck(check.checker).proof;
    this.#collector = this.#form && COLLECTOR_BY_PROOF[this.#form]?.(check);
  }

  push(op: Op): void {
    if (!isClientOp(op)) {
      if (op.process === 'runner' && op.f === 'waited') this.#waited = op.value as Waited;
      this.#collector?.observe?.(op);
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
    const cited = this.#cited.sort((a, b) => a.op - b.op);
    // The last explainer always applies.
    const account = [(this.#form && EXPLAINER_BY_PROOF[this.#form]) ?? [], citedOperationsExplainer]
      .flat()
      .values()
      .map((explain) => explain(this.#check, cited))
      .find(Boolean)!;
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

    const waited = isLoss ? this.#waited : undefined;
    // While a system still makes progress, an overlap need not be why an element is missing.
    const mayBeLate = waited !== undefined && isStillProgressing(waited);
    const events = (this.#collector?.facts(faults) ?? []).filter(
      ({ kind }) => kind !== 'overlap' || (waited !== undefined && !mayBeLate),
    );
    const isForGood = account.wasPresent || isFinal(scene) || events.some(({ kind }) => kind === 'overlap');
    if (waited !== undefined && (mayBeLate || !isForGood)) events.push({ kind: 'waited', ...waited });
    if (this.#form === 'stall' && faults.some(hasForgottenConnections)) events.push({ kind: 'forgotten' });
    return { finding: account, period, scene, events };
  }

  #dispatchOperation(invocation: Op, completion: Op | undefined): void {
    const operation = observedOperationOf(invocation, completion);
    this.#collector?.notice?.(operation);
    if (this.#proof.has(operation.op) || this.#proof.has(completion?.index ?? -1))
      this.#cited.push(operation);
  }
}
