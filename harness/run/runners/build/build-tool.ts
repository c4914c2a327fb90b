/** The interface of a tool that compiles test programs and then starts them, such as `go test`. */

export type Variables = Readonly<Record<string, string>>;

/** A problem with the tests or the tool. The message includes the tool's output. */
export class BuildError extends Error {
  override readonly name = 'BuildError';
}

/** A start of a program by the tool, as the recorder saw it. */
export interface RecordedProgram {
  /** The recorder's name for this start, which it has in `$id`. */
  readonly id: string;
  /** The program's file name, and where its contents are now. */
  readonly name: string;
  readonly file: string;
  /** Whether `file` is where the tool keeps the program, rather than a copy of a temporary file. */
  readonly isKept: boolean;
  readonly cwd: string;
  readonly args: readonly string[];
  /** The variables that the tool added to the inherited ones, or changed. */
  readonly variables: Variables;
}

/** What the output of a program must show: the results of Go tests or of Rust tests, or nothing for a doc test. */
export type ProgramKind = 'go test' | 'cargo test' | 'nextest' | 'doc test';

export interface TestProgram extends Omit<RecordedProgram, 'id'> {
  /** Absent for `go run` and `cargo run`. */
  readonly kind?: ProgramKind;
  /** Names the program in the output. Defaults to `name`. */
  readonly title?: string;
  /** The arguments without the `-test.v` that Faultline has added, if the user gave none. */
  readonly quietArgs?: readonly string[];
  /** Whether the program passes by failing. */
  readonly mustFail?: boolean;
  /** A variable in which the program expects its own path. */
  readonly pathVariable?: string;
  /** Identifies a program whose file differs between builds of the same sources. Defaults to the file's hash. */
  readonly identity?: string;
}

export interface FinishedBuild {
  /** A leading `env` with its assignments. */
  readonly prefix: readonly string[];
  readonly argv: readonly string[];
  readonly exitCode: number | undefined;
  /** Without colors. */
  readonly output: string;
  readonly programs: readonly RecordedProgram[];
}

/** A folder of this machine, and the path that it had on the machine that recorded a run. */
export interface MovedFolder {
  readonly real: string;
  readonly shown: string;
}

export interface MovedBuild extends Pick<FinishedBuild, 'prefix' | 'argv'> {
  readonly cwd: string;
  readonly project: MovedFolder;
  /** The private folder of the recorded build, at its place on this machine. */
  readonly home: string;
  /** The recorded result of `roots`. */
  readonly roots: Variables;
  /** An empty folder that lasts as long as the build. */
  readonly scratch: string;
}

export interface Remapping {
  readonly argv: readonly string[];
  readonly variables: Variables;
  /** Returns the path that a product would have in an ordinary build. */
  ordinaryPath(path: string): string;
  /** The folders besides the project that have moved. */
  readonly roots: readonly MovedFolder[];
}

export interface BuildTool {
  matches(argv: readonly string[]): boolean;
  /** Returns the command that makes the tool start `sh recorder` with each program and its arguments. */
  withRecorder(argv: readonly string[], recorder: string): readonly string[];
  /**
   * The recorder's shell commands, which get the program and its arguments. `record` saves the start, and `keep` then
   * saves a program that the tool will delete.
   */
  readonly recorder: string;
  /** Returns what each seed runs, or undefined if the build failed. */
  testPrograms(build: FinishedBuild): readonly TestProgram[] | undefined;
  /**
   * Returns a folder among the tool's own files for builds that may hold inherited values in any form, or undefined if a
   * search for the values finds all that they hold.
   */
  privateFolder(build: FinishedBuild): string | undefined;
  /** Returns the folders outside the project whose paths a program holds, by name. */
  roots?(command: Pick<FinishedBuild, 'prefix' | 'argv'>, cwd: string): Variables;
  /** Returns how to build a recorded program again with the paths that it had, or undefined if nothing has moved. */
  remap(moved: MovedBuild): Remapping | undefined;
}
