/**
 * Collects the context of a violation: all operations on its key, the faults and the nodes' statuses. This takes a
 * second pass over the history, which only invalid runs pay for.
 */
import { getOwnProperty } from '../../../history/json.ts';
import { FaultLog, isFaultlineFault, type Fault } from '../../../checkers/run/faults.ts';
import { isClientOp, type Json, type Op, type ProcessId } from '../../../history/op.ts';
import { observedOperationOf, type ObservedOperation } from './operation.ts';
import { isSameValue } from './value.ts';
import type { Fact } from '../story/facts.ts';

/** Maximum age of a node status that is still considered current, in ns. */
const MAX_STATUS_AGE_NS = 1e9;

/** The role and term that a node reported at `time` (ns). */
interface ReportedRole {
  readonly time: number;
  readonly role: string;
  readonly term: number;
}

export class ViolationContext {
  /** In the order of their invocations. */
  readonly operations: ObservedOperation[] = [];
  /** Index of the `final-reads` entry, after which the runner reads the final state. */
  finalReads: number | undefined;
  /** Whether Faultline recorded the history. */
  isFaultlineRun = false;
  readonly #key: string | undefined;
  readonly #lastIndex: number;
  readonly #openOperations = new Map<ProcessId, { readonly invocation: Op; readonly position: number }>();
  readonly #faults = new FaultLog();
  readonly #reportedRoles = new Map<string, ReportedRole[]>();
  /** The values written to other keys, and those keys. They are rarely searched, so an index would not pay. */
  readonly #otherValues: Json[] = [];
  readonly #otherKeys: string[] = [];

  /** `key` is the violated key: '' if ops have no keys, undefined if all keys form one object. Calls after `lastIndex` are ignored. */
  constructor(key: string | undefined, lastIndex = Infinity) {
    this.#lastIndex = lastIndex;
    this.#key = key;
  }

  push(op: Op): void {
    // A run without faults that stops at its violation has only the nemesis's last op.
    this.isFaultlineRun ||=
      isFaultlineFault(op) || (op.f === 'heal' && getOwnProperty(op.value, 'settled') === true);
    if (isClientOp(op)) this.#recordClientOp(op);
    else if (op.process === 'runner' && op.f === 'final-reads') this.finalReads = op.index;
    else if (op.process === 'host' && op.f === 'node.status') this.#recordRole(op);
    else this.#faults.push(op);
  }

  get faults(): readonly Fault[] {
    return this.#faults.faults;
  }

  /** Finds one of `nodes` that claimed the leader's `role` at `time`, while another node claimed it for a later term. */
  twoLeadersAt(time: number, nodes: readonly string[], role: string | undefined): Fact | undefined {
    const [current, ...older] = [...this.#reportedRoles]
      .flatMap(([node, beliefs]) => {
        const belief = beliefs.findLast((one) => one.time <= time);
        return belief && belief.role === role && time - belief.time <= MAX_STATUS_AGE_NS
          ? { node, ...belief }
          : [];
      })
      .sort((a, b) => b.term - a.term);
    const stale = older.find(({ node, term }) => nodes.includes(node) && term < current!.term);
    return stale && { kind: 'two leaders', time: stale.time, role: stale.role, stale, current: current! };
  }

  /** Returns another key to which `value` was written, if any. */
  otherKeyWithValue(value: Json): string | undefined {
    return this.#otherKeys[this.#otherValues.findIndex((other) => isSameValue(other, value))];
  }

  #recordClientOp(op: Op): void {
    const isOfKey = this.#key === undefined || (op.key ?? '') === this.#key;
    if (op.type === 'invoke') {
      if (op.index > this.#lastIndex) return;
      if (!isOfKey) return this.#recordWrite(op);
      this.#openOperations.set(op.process, { invocation: op, position: this.operations.length });
      this.operations.push(observedOperationOf(op, undefined));
      return;
    }
    if (this.#openOperations.size === 0) return;
    const open = this.#openOperations.get(op.process);
    this.#openOperations.delete(op.process);
    if (open !== undefined) this.operations[open.position] = observedOperationOf(open.invocation, op);
  }

  #recordWrite({ key = '', value }: Op): void {
    const written = Array.isArray(value) ? (value as readonly Json[])[1] : value;
    if (written === undefined || written === null) return;
    this.#otherValues.push(written);
    this.#otherKeys.push(key);
  }

  #recordRole({ node = '', time, value }: Op): void {
    const role = getOwnProperty(value, 'role');
    const term = getOwnProperty(value, 'term');
    if (typeof role !== 'string' || typeof term !== 'number') return;
    const beliefs = this.#reportedRoles.get(node) ?? [];
    beliefs.push({ time, role, term });
    this.#reportedRoles.set(node, beliefs);
  }
}
