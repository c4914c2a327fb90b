/**
 * Tracks which nodes have served clients. A node that has served *beside* another needs no special role to do so, and therefore
 * must serve again after the faults. That shows as successes on n1, n2 and n1 again, before the first fault.
 */
import { isClientOp, type Op } from '../../../../history/op.ts';
import type { NodeId } from '../../../../systems/contract.ts';

/** The end of a run with more keys asks about this many, so that it stays short. */
export const MAX_KEYS = 32;

interface Service {
  /** The node's last successful operation. A read takes precedence, because it can be repeated. */
  readonly last: Op;
  readonly isRead: boolean;
}

export class ServingNodes {
  readonly #triedKeys = new Map<string, Set<string>>();
  readonly #servedFunctions = new Set<string>();
  readonly #services = new Map<NodeId, Service>();
  /** The nodes that have served beside another. */
  readonly #servedBeside = new Set<string>();
  /** For each function, the nodes that have served it so far, the latest last. */
  readonly #turns = new Map<string, NodeId[]>();
  readonly #recovered = new Set<NodeId>();

  #isDisturbed = false;
  #isFinal = false;

  /** The functions that have succeeded, each with the first keys on which it has succeeded, thrown or timed out. */
  get keysByFunction(): ReadonlyMap<string, ReadonlySet<string>> {
    return new Map([...this.#servedFunctions].map((f) => [f, this.#triedKeys.get(f)!]));
  }

  push(op: Op): void {
    const { type, node, f, key, failure } = op;
    if (!isClientOp(op)) return this.#pushEvent(op);
    if (type !== 'ok' && failure?.kind !== 'error' && failure?.kind !== 'timeout') return;

    const keys = this.#triedKeys.getOrInsertComputed(f, () => new Set());
    if (key !== undefined && keys.size < MAX_KEYS) keys.add(key);
    if (type !== 'ok') return;

    this.#servedFunctions.add(f);
    if (node === undefined) return;

    const isRead = f === 'get' || f === 'read';
    if (isRead || this.#services.get(node)?.isRead !== true) this.#services.set(node, { last: op, isRead });
    if (this.#isFinal) this.#recovered.add(node);

    const turns = this.#turns.get(f) ?? [];
    if (this.#isDisturbed || turns.at(-1) === node) return;
    if (turns.includes(node))
      for (const peer of turns.slice(turns.indexOf(node))) this.#servedBeside.add(peer);
    this.#turns.set(f, [...turns.filter((other) => other !== node), node]);
  }

  /** Returns undefined if the node has never served a client. */
  serviceOf(node: NodeId): (Service & { readonly needsNoRole: boolean }) | undefined {
    const service = this.#services.get(node);
    return service && { ...service, needsNoRole: this.#servedBeside.has(node) };
  }

  hasAnsweredFinalRead(node: NodeId): boolean {
    return this.#recovered.has(node);
  }

  #pushEvent(op: Op): void {
    this.#isFinal ||= op.f === 'final-reads';

    // A deposed leader may answer for a while after its fault, so only the time before the first fault counts.
    this.#isDisturbed ||= String(op.process).startsWith('nemesis');
  }
}
