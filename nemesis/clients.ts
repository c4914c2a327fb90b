/** The interface through which faults act on the workload's clients. The runner implements it for every host. */

export interface Clients {
  readonly count: number;
  /**
   * Keeps these clients, numbered from 0, from invoking operations until the hold is released. If `holdsResults`, they also do
   * not receive the results of their pending operations until then.
   */
  holdClients(clients: readonly number[], holdsResults: boolean): ClientHold;
}

export interface ClientHold {
  /** Returns how many operations the held clients invoked, and how many results they received late. */
  release(): { readonly invoked: number; readonly delayed: number };
}
