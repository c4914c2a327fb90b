/** The code that one run has executed, as the tracer reports it. */
import { readFileSync } from 'node:fs';
import { join } from 'node:path';

export type { CoverageOptions } from '../settings/coverage.ts';

/** The tracer writes a `RunCoverage` to this file, beside its summary. */
export const COVERAGE_FILE = 'coverage.json';

export interface EnteredFunction {
  /** A name that `on: { enter }` accepts, such as `go.etcd.io/etcd/wal.(*WAL).Save`. Absent in a stripped file. */
  readonly name?: string | undefined;
  /** The address of its first block. */
  readonly address: number;
  /** The virtual time of the first entry, in ms. */
  readonly time: number;
  /** The node that entered it first. Absent for a command. */
  readonly node?: string | undefined;
  /** False for a Go function from another module than the program's, and for generated code. */
  readonly isOwn: boolean;
}

export interface BinaryCoverage {
  /** `Binary.id`. */
  readonly id: string;
  /** The path of the executable or library, as the program sees it. */
  readonly path: string;
  /** The addresses of the blocks that ran, in order of their first run. */
  readonly blocks: readonly number[];
  /** The virtual time of each block's first run, in ms. */
  readonly times: readonly number[];
  /** With `CoverageOptions.interval`, how often each block had run before it. */
  readonly earlierRuns?: readonly number[];
  /** In order of first entry. */
  readonly functions: readonly EnteredFunction[];
  /** A packed `CodeMap`, if it was asked for. */
  readonly map?: string | undefined;
}

/** Leaves out what `CoverageOptions.skipped` lists. */
export type RunCoverage = readonly BinaryCoverage[];

/** Returns undefined if `folder` holds no run with coverage. */
export function readCoverage(folder: string): RunCoverage | undefined {
  try {
    return JSON.parse(readFileSync(join(folder, COVERAGE_FILE), 'utf8')) as RunCoverage;
  } catch {
    return undefined;
  }
}
