/** What the programs of a command have done that could make it depend on its schedule. Build tools do not count. */
export interface Activity {
  /** Threads after the first of each process. A Go program has one if it starts any goroutine or timer. */
  readonly threads: number;
  /** The threads that Java code has started since the program's first class was loaded, without those of the JVM and of build tools. Absent without Java. */
  readonly javaThreads?: number | undefined;
  readonly processes: number;
  /** System calls that sleep or wait for descriptors or signals. */
  readonly waits: number;
  /** The number of processors, on which the threads of a test runner may depend. */
  readonly cpus: number;
}
