/** Gathers the facts of a violation of linearizability: its proof in words, the faults, and what the nodes said about their roles. */
import { violationDetailsOf } from '../../../checkers/details.ts';
import { heldEventsOf } from '../../../checkers/linearizable/held-events.ts';
import {
  objectKeyOf,
  type KeyDetails,
  type LinearizableDetails,
} from '../../../checkers/linearizable/details.ts';
import { FaultLog } from '../../../checkers/run/faults.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import { getOwnProperty } from '../../../history/json.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import type { Explanation } from '../../store/verdict.ts';
import { periodOf, sceneOf, type Fact, type Facts, type Leader } from '../story/facts.ts';
import { narrate } from '../story/narrator.ts';
import { explainReason } from './objects/index.ts';
import { displayValue } from './value.ts';

export interface ExplainerOptions {
  /** The `NodeStatus.role` of a leader. */
  readonly leaderRole?: string;
  /** How the user can give an initial value: with `--init`, which is the default, with the option `init`, or not at all. */
  readonly init?: 'flag' | 'option' | 'none';
}

/** The age up to which a node's status is still current, in ns. */
const MAX_STATUS_AGE_NS = 1e9;

/** Takes the ops of the history in order, and ignores those of clients. */
export class Explainer {
  readonly #details: LinearizableDetails;
  readonly #key: KeyDetails;
  readonly #options: ExplainerOptions;
  readonly #endTime: number;
  readonly #faults = new FaultLog();
  /** The last status of each node before the violation. */
  readonly #statuses = new Map<string, Leader & { readonly time: number; readonly role: string }>();

  private constructor(details: LinearizableDetails, key: KeyDetails, options: ExplainerOptions) {
    const { operations, blocked } = key.counterexample!;
    const { invoked, completed } = operations.find(({ invoke }) => invoke === blocked)!;
    this.#details = details;
    this.#key = key;
    this.#options = options;
    this.#endTime = completed ?? invoked;
  }

  /** Returns undefined unless the first key of `linearizable` has a counterexample with its reason. */
  static forChecks(checks: readonly CheckResult[], options: ExplainerOptions = {}): Explainer | undefined {
    const details = violationDetailsOf(checks, 'linearizable');
    const key = details?.keys?.[0];
    return key?.counterexample?.reason == null ? undefined : new Explainer(details!, key, options);
  }

  push(op: Op): void {
    if (isClientOp(op)) return;
    if (op.process !== 'host' || op.f !== 'node.status') return void this.#faults.push(op);

    const { node = '', time, value } = op;
    const role = getOwnProperty(value, 'role');
    const term = getOwnProperty(value, 'term');
    if (time <= this.#endTime && typeof role === 'string' && typeof term === 'number')
      this.#statuses.set(node, { node, time, role, term });
  }

  /** Pushes the faults that the checker still holds, if that is enough. Returns false if the caller must push the ops. */
  pushHeldEvents(): boolean {
    const events =
      this.#options.leaderRole === undefined ? heldEventsOf(this.#key.counterexample!) : undefined;
    for (const op of events ?? []) this.push(op);
    return events !== undefined;
  }

  finish(): Explanation {
    return narrate(this.facts());
  }

  facts(): Facts {
    const proof = this.#key.counterexample!;
    const { blocked, operations } = proof;
    const reason = proof.reason!;
    const key = objectKeyOf(this.#key, this.#details) ?? '';
    const finding = explainReason(this.#details.model, proof, reason, key && `key ${displayValue(key)}: `);

    const { complete, node } = operations.find(({ invoke }) => invoke === blocked)!;
    const spans = operations.map((one) => ({
      from: one.invoke,
      until: Math.min(one.complete ?? one.invoke, complete ?? blocked),
      node: one.node,
    }));
    const scene = sceneOf(this.#faults.faults, spans, reason.pattern.startsWith('lost'));
    const leaders = this.#twoLeaders(scene.nodes);
    const { init = 'flag' } = this.#options;
    const advice = reason.claims.flatMap((claim): Fact[] =>
      claim.is === 'may be initial' && init !== 'none'
        ? [{ kind: 'initial value', value: claim.value, init }]
        : [],
    );
    return {
      finding: leaders ? { ...finding, pattern: `split brain: ${reason.pattern}` } : finding,
      period: { from: periodOf(operations).from, endTime: this.#endTime },
      scene: { ...scene, answeredBy: node ?? undefined },
      events: leaders ? [leaders, ...advice] : advice,
    };
  }

  /** Finds one of `nodes` that claimed to lead, while another node claimed it for a later term. */
  #twoLeaders(nodes: readonly string[]): Fact | undefined {
    const [current, ...older] = [...this.#statuses.values()]
      .filter(
        ({ role, time }) => role === this.#options.leaderRole && this.#endTime - time <= MAX_STATUS_AGE_NS,
      )
      .sort((a, b) => b.term - a.term);
    const stale = older.find(({ node, term }) => nodes.includes(node) && term < current!.term);
    return stale && { kind: 'two leaders', time: stale.time, role: stale.role, stale, current: current! };
  }
}
