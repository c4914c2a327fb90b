/** Finds the moment `before: send` for the nodes of a JavaScript system, and counts the kinds of send once a fault has waited for one. */
import type { HeldNode, Moment } from '../../nemesis/moments/moment.ts';
import { matchesRequest, type SendKind } from '../../nemesis/moments/sends.ts';
import type { NodeId } from '../../systems/contract.ts';

/** The first words of a request may be data, so further kinds are not counted. */
const MAX_KINDS = 1000;

interface Wait {
  readonly moment: Moment;
  readonly counts: Map<NodeId, number>;
  readonly settle: (held: HeldNode | undefined) => void;
}

export class SendWaiters {
  readonly #notify: (call: () => void) => void;
  readonly #waits = new Set<Wait>();
  #kinds: Map<string, SendKind> | undefined;

  /** `notify` calls the harness when the node's code has ended. */
  constructor(notify: (call: () => void) => void) {
    this.#notify = notify;
  }

  get kinds(): readonly SendKind[] | undefined {
    return this.#kinds && [...this.#kinds.values()];
  }

  wait(moment: Moment, signal: AbortSignal): Promise<HeldNode | undefined> {
    this.#kinds ??= new Map();
    if (signal.aborted) return Promise.resolve(undefined);

    return new Promise((resolve) => {
      const abort = (): void => void (this.#waits.delete(wait) && resolve(undefined));
      const settle: Wait['settle'] = (held) => {
        signal.removeEventListener('abort', abort);
        resolve(held);
      };
      const wait: Wait = { moment, counts: new Map(), settle };
      signal.addEventListener('abort', abort, { once: true });
      this.#waits.add(wait);
    });
  }

  /** Returns true if a fault has waited for this send. `release` is then called when the fault has struck. */
  observe(node: NodeId, side: SendKind['side'], nameOf: () => string, release: () => void): boolean {
    if (this.#kinds === undefined) return false;

    const name = nameOf();
    const key = `${node} ${side} ${name}`;
    const count = (this.#kinds.get(key)?.count ?? 0) + 1;
    if (count > 1 || this.#kinds.size < MAX_KINDS) this.#kinds.set(key, { node, side, name, count });

    for (const wait of this.#waits) {
      const { moment, counts } = wait;
      if (!matches(moment, { node, side, name, count })) continue;
      counts.set(node, (counts.get(node) ?? 0) + 1);
      if (counts.get(node)! < (moment.nth ?? 1)) continue;

      let isReleased = false;
      const releaseOnce = async (): Promise<void> => {
        if (!isReleased) release();
        isReleased = true;
      };
      this.#waits.delete(wait);
      this.#notify(() => wait.settle({ node, release: releaseOnce }));
      return true;
    }
    return false;
  }
}

function matches(moment: Moment, { node, side, name }: SendKind): boolean {
  if ((moment.node ?? node) !== node) return false;
  const pattern = moment[side];
  return pattern === undefined
    ? (moment.request ?? moment.replyTo) === undefined
    : matchesRequest(pattern, name);
}
