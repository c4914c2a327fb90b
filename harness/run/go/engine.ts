/** What the two ways of running a Go test have in common: WebAssembly, and natively under the tracer. */
import { basename, join, relative } from 'node:path';
import type { Engine, RunSettings, SeedFinding, SeedRun, TestCase } from '../command/engine.ts';
import type { HoldNotes } from '../command/hold-notes.ts';
import type { SavedCommand } from '../command/saved-command.ts';
import type { GoPackage } from './go-package.ts';

export interface GoFinding extends SeedFinding {
  /** The test or subtest. */
  readonly test: string;
}

export interface SkippedTest {
  /** The test or subtest. */
  readonly test: string;
  readonly reason: string;
}

export interface TestRun extends SeedRun {
  readonly findings: readonly GoFinding[];
  readonly skips: readonly SkippedTest[];
  /** Interleaved stdout and stderr. */
  readonly output: string;
  /** A fingerprint of the run's goroutine schedule. Undefined if the engine cannot compute one. */
  readonly schedule?: string;
  /** The files that a failed test wrote, by name, such as the course's visualization of a history. */
  readonly files: ReadonlyMap<string, Uint8Array>;
  /** The recording of a run that did not pass. */
  readonly folder?: string;
}

export interface GoEngine extends Engine<TestRun> {
  readonly name: 'wasm' | 'exec';
  /** A hash of the compiled tests, which changes when the code does. */
  readonly build: string;
  /** Defined if the tests run with their threads held. */
  readonly holds?: { readonly notes: HoldNotes };
}

export interface EngineOptions {
  /** The pattern that selects tests, as in `go test -run`. */
  readonly pattern: string;
  readonly jobs: number;
  readonly settings: RunSettings;
  /** A temporary directory that outlives the engine. */
  readonly scratch: string;
  /** Receives the recordings, and the builds that they ran. */
  readonly folder: string;
  /** The digest of the sources before the build. */
  readonly sources: string;
}

/** Returns the name of a package among the results. */
export const packageNameOf = ({ root, folder }: GoPackage): string =>
  relative(root, folder) || basename(folder);

export const isKept = ({ status }: Pick<TestRun, 'status'>): boolean =>
  status !== 'passed' && status !== 'skipped';

export const seedFolderOf = ({ test, seed }: TestCase, { folder }: EngineOptions): string =>
  join(folder, test, `seed-${seed}`);

/** Returns what a recording needs to name a test case, and to build it again. */
export function describeTestCase(
  { test, seed }: TestCase,
  goPackage: GoPackage,
  { pattern, sources }: EngineOptions,
): Required<Pick<SavedCommand, 'cwd' | 'goTest' | 'sources'>> {
  const cwd = process.cwd();
  const place = { package: relative(cwd, goPackage.folder) || '.', name: packageNameOf(goPackage) };
  return { cwd, goTest: { ...place, pattern, test, seed }, sources };
}

/** Splits a `-run` pattern into the part for top-level tests and the rest, which is empty or starts with a slash. */
export function splitPattern(pattern: string): readonly [string, string] {
  const [top = ''] = /^(?:\\.|\[[^\]]*\]|\([^)]*\)|[^/])*/.exec(pattern) ?? [];
  return [top, pattern.slice(top.length)];
}

export const testListingArguments = ({ pattern }: EngineOptions): string[] => [
  `-test.list=${splitPattern(pattern)[0] || '.'}`,
];

export const parseTestList = (output: string): string[] =>
  output.match(/^(Test|Example|Fuzz)[\p{L}\p{N}_]*$/gmu) ?? [];

export function testArguments(
  test: string,
  { pattern, settings }: Pick<EngineOptions, 'pattern' | 'settings'>,
): string[] {
  return [
    `-test.run=^${test}$${splitPattern(pattern)[1]}`,
    '-test.v',
    '-test.paniconexit0',
    `-test.timeout=${settings.timeout}ms`,
  ];
}
