/** The interface between the seed loop and the two ways of running a test: WebAssembly and `faultline exec`. */

export interface TestCase {
  /** A top-level test function. */
  readonly test: string;
  readonly seed: number;
}

export interface TestRun extends TestCase {
  /** `hung` means that a goroutine used up the CPU time limit without blocking. */
  readonly status: 'passed' | 'failed' | 'hung';
  /** Interleaved stdout and stderr. */
  readonly output: string;
  readonly virtualMs: number;
  /** A fingerprint of the run's goroutine schedule. Undefined if the engine cannot compute one. */
  readonly schedule?: string;
  /** The files that a failed test wrote, by name, such as the course's visualization of a history. */
  readonly files: ReadonlyMap<string, Uint8Array>;
}

export interface Engine {
  readonly name: 'wasm' | 'exec';
  /** A hash of the compiled tests, which changes when the code does. */
  readonly build: string;
  /** The top-level tests that match the pattern, in source order. */
  readonly tests: readonly string[];
  /** Runs one test in a fresh instance of the program. Rejects if `signal` aborts. */
  run(testCase: TestCase, signal: AbortSignal): Promise<TestRun>;
  close(): Promise<void>;
}

export interface EngineOptions {
  /** The pattern that selects tests, as in `go test -run`. */
  readonly pattern: string;
  readonly jobs: number;
  /** Virtual time limit of one test. */
  readonly timeoutMs: number;
  /** CPU time for which a goroutine may run without blocking. */
  readonly limitMs: number;
  /** A temporary directory that outlives the engine. */
  readonly scratch: string;
}

/** Splits a `-run` pattern into the part for top-level tests and the rest, which is empty or starts with a slash. */
export function splitPattern(pattern: string): readonly [string, string] {
  const [top = ''] = /^(?:\\.|\[[^\]]*\]|\([^)]*\)|[^/])*/.exec(pattern) ?? [];
  return [top, pattern.slice(top.length)];
}

export const listArguments = ({ pattern }: EngineOptions): string[] => [
  `-test.list=${splitPattern(pattern)[0] || '.'}`,
];

export const listedTests = (output: string): string[] =>
  output.match(/^(Test|Example|Fuzz)[\p{L}\p{N}_]*$/gmu) ?? [];

export function testArguments(test: string, { pattern, timeoutMs }: EngineOptions): string[] {
  return [`-test.run=^${test}$${splitPattern(pattern)[1]}`, '-test.v', `-test.timeout=${timeoutMs}ms`];
}
