/** The subject of `faultline go-test`: the tests of one package. */
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { OpenOptions } from '../command/subject.ts';
import { outcomeOfTest, type TestSpec, type TestSubject } from '../command/test-subject.ts';
import { digestOfSources } from '../command/sources.ts';
import { isKept, packageNameOf, type SkippedTest } from './engine.ts';
import { openPackage } from './go-package.ts';
import { KeptFailures, type Recurrence } from './kept-failures.ts';
import { openEngine, type OpenedGoEngine } from './open-engine.ts';
import { GoTestError } from './toolchain.ts';
import { OUTPUT_FILE } from '../../../tracer/index.ts';
import { unlessDiskFull } from '../../store/storage-error.ts';

export interface GoTestDetails {
  readonly skips: readonly SkippedTest[];
  /** Set if the test failed with this seed before the code changed. */
  readonly recurrence?: Recurrence | undefined;
  /** Present with `keepsOutput`. */
  readonly output?: string;
}

export interface GoSubject extends TestSubject<GoTestDetails> {
  readonly engine: OpenedGoEngine;
}

/** Compiles the tests. Rejects with `GoTestError` or `HoldSettingsError`. */
export async function openGoTests(
  spec: Extract<TestSpec, { command: 'go-test' }>,
  { out, jobs, signal, onNote, keepsOutput }: OpenOptions & { readonly keepsOutput?: boolean },
): Promise<GoSubject> {
  const { path, pattern, settings } = spec;
  const scratch = mkdtempSync(join(tmpdir(), 'faultline-go-test-'));
  let opened: OpenedGoEngine | undefined;
  const close = async (): Promise<void> => {
    await opened?.close();
    rmSync(scratch, { recursive: true, force: true });
  };
  try {
    const goPackage = await openPackage(path, scratch, signal);
    onNote(`compiling ${path} with ${goPackage.toolchain.version}`);
    const folder = join(out, 'go-test', packageNameOf(goPackage));
    const sources = digestOfSources(goPackage.folder);
    const engine = (opened = await openEngine(
      goPackage,
      { pattern, jobs, settings, scratch, folder, sources },
      onNote,
    ));
    if (engine.tests.length === 0 && engine.excludedFiles.length === 0)
      throw new GoTestError(
        pattern === '' ? `${path} has no tests` : `no test in ${path} matches ${pattern}`,
      );
    const keptFailures = new KeptFailures(folder, engine.build);
    return {
      spec,
      engine,
      name: path,
      host: engine.name === 'wasm' ? 'wasm' : 'lockstep',
      tests: engine.tests,
      folder,
      sources,
      holdNotes: engine.holds?.notes,
      run: (testCase, runSignal) =>
        outcomeOfTest(engine.run(testCase, runSignal), runSignal, (run) => {
          const details = {
            skips: run.skips,
            recurrence: keptFailures.recurrence(run),
            ...(keepsOutput && { output: run.output }),
          };
          // If the disk is full, the seed's raw folder still has the output.
          const output = isKept(run)
            ? (unlessDiskFull(() => keptFailures.save(run)) ?? (run.folder && join(run.folder, OUTPUT_FILE)))
            : undefined;
          return {
            details,
            ...(run.folder !== undefined && { folder: run.folder }),
            ...(engine.holds && { holdNotes: engine.holds.notes.drain() }),
            ...(output !== undefined && { output }),
          };
        }),
      close,
    };
  } catch (error) {
    await close();
    throw error;
  }
}
