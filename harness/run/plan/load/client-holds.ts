/** Tracks which clients the faults `quiet` and `stall` have suspended, and the results that are withheld meanwhile. */
import type { ClientHold, Clients } from '../../../../nemesis/clients.ts';

interface ActiveClientHold {
  readonly clients: ReadonlySet<number>;
  readonly holdsResults: boolean;
  invokedCount: number;
  delayedResultCount: number;
}

export class ClientHolds implements Clients {
  readonly count: number;
  readonly #holds = new Set<ActiveClientHold>();
  /** By client, the callback that delivers a withheld result. */
  readonly #results = new Map<number, () => void>();
  readonly #onChange: () => void;

  constructor(count: number, onChange: () => void) {
    this.count = count;
    this.#onChange = onChange;
  }

  holdClients(clients: readonly number[], holdsResults: boolean): ClientHold {
    const activeClientHold: ActiveClientHold = {
      clients: new Set(clients),
      holdsResults,
      invokedCount: 0,
      delayedResultCount: 0,
    };
    this.#holds.add(activeClientHold);
    this.#onChange();
    return {
      release: () => {
        this.#holds.delete(activeClientHold);
        const results = [...this.#results];
        this.#results.clear();
        for (const [client, deliver] of results) this.deliverWhenReleased(client, deliver);
        this.#onChange();
        return { invoked: activeClientHold.invokedCount, delayed: activeClientHold.delayedResultCount };
      },
    };
  }

  isHeld(client: number): boolean {
    for (const { clients } of this.#holds) if (clients.has(client)) return true;
    return false;
  }

  /** Whether the client's operation has a result that is being withheld. */
  hasResult(client: number): boolean {
    return this.#results.has(client);
  }

  /** Counts an invocation by a suspended client. Call for every invocation; the counts show whether a fault worked. */
  countInvocation(client: number): void {
    for (const hold of this.#holds) if (hold.clients.has(client)) hold.invokedCount++;
  }

  /** Calls `deliver` immediately, or after the end of the fault that withholds the client's results. */
  deliverWhenReleased(client: number, deliver: () => void): void {
    for (const hold of this.#holds) {
      if (!hold.holdsResults || !hold.clients.has(client)) continue;
      hold.delayedResultCount++;
      this.#results.set(client, deliver);
      return;
    }
    deliver();
  }

  get isEmpty(): boolean {
    return this.#holds.size === 0;
  }
}
