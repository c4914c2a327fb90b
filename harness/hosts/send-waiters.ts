/** Finds the moment `before: send` for the nodes of a JavaScript system, and counts the kinds of send once a fault has waited for one. */
import type { HeldNode, Moment } from '../../nemesis/moments/moment.ts';
import { matchesRequest, type SendKind } from '../../nemesis/moments/sends.ts';
import type { NodeId } from '../../systems/contract.ts';
import { MomentWaiters } from './moment-waiters.ts';

/** The first words of a request may be data, so further kinds are not counted. */
const MAX_KINDS = 1000;

export class SendWaiters {
  readonly #waiters: MomentWaiters;
  #kinds: Map<string, SendKind> | undefined;

  /** `notify` calls the harness when the node's code has ended. */
  constructor(notify: (call: () => void) => void) {
    this.#waiters = new MomentWaiters(notify);
  }

  get kinds(): readonly SendKind[] | undefined {
    return this.#kinds && [...this.#kinds.values()];
  }

  wait(moment: Moment, signal: AbortSignal): Promise<HeldNode | undefined> {
    this.#kinds ??= new Map();
    return this.#waiters.wait(moment, signal);
  }

  /** Returns true if a fault has waited for this send. `release` is then called when the fault has struck. */
  observe(node: NodeId, side: SendKind['side'], nameOf: () => string, release: () => void): boolean {
    if (this.#kinds === undefined) return false;

    const name = nameOf();
    const key = `${node} ${side} ${name}`;
    const count = (this.#kinds.get(key)?.count ?? 0) + 1;
    if (count > 1 || this.#kinds.size < MAX_KINDS) this.#kinds.set(key, { node, side, name, count });

    return this.#waiters.observe(node, (moment) => matches(moment, side, name), release);
  }
}

function matches(moment: Moment, side: SendKind['side'], name: string): boolean {
  const pattern = moment[side];
  return pattern === undefined
    ? (moment.request ?? moment.replyTo) === undefined
    : matchesRequest(pattern, name);
}
