/** What a stand-in can get from the node's copy of the modules. */
export interface Modules {
  /** Loads the real file, if that is an addon. */
  loadAddon(): unknown;
  load(file: string): Promise<unknown>;
  /** Gives `work` simulated files even if no node has called it, as when an invariant has. */
  withOwnFiles<T>(work: () => T): T;
}
