/** All processes of one node. `platform/os/processes.ts` implements this with signals. */
export interface NodeProcesses {
  /** Returns the running and paused processes. */
  list(): readonly number[];
  /** Resolves when every thread has stopped. */
  stop(): Promise<void>;
  resume(): Promise<void>;
  /** Resolves when no process is left. */
  kill(): Promise<void>;
  /** Returns whether the node is paused. Defaults to the main process's state in `/proc`. */
  isPaused?(): boolean;
}
