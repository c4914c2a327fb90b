/** Runs tests that start processes, natively under the lockstep tracer, as `faultline exec` does. Linux only. */
import { createHash } from 'node:crypto';
import { dirname } from 'node:path';
import { makeFolder } from '../../../../platform/os/make-folder.ts';
import type { TestCase } from '../../command/engine.ts';
import { shouldHoldThreads } from '../../command/hold-settings.ts';
import { keepSeed } from '../../command/saved-command.ts';
import { createTracedRuns } from '../../command/traced-runs.ts';
import {
  describeTestCase,
  isKept,
  parseTestList,
  seedFolderOf,
  testArguments,
  testListingArguments,
  type EngineOptions,
  type GoEngine,
} from '../engine.ts';
import type { GoPackage } from '../go-package.ts';
import { GoTestError } from '../toolchain.ts';
import { nativeTestResult, readTestOutput, tracerEndToStatus } from './result.ts';
import { stageTests } from './stage.ts';

/** Added to the tracer's timeout, so that Go's own timeout, which prints all goroutines, fires first. */
const TIMEOUT_MARGIN_MS = 10_000;

export async function execEngine(goPackage: GoPackage, options: EngineOptions): Promise<GoEngine> {
  const { command, build } = await stageTests(goPackage, options);
  const settings = { ...options.settings, timeout: options.settings.timeout + TIMEOUT_MARGIN_MS };
  const runs = createTracedRuns(settings, { parent: options.folder });

  const listTests = (): Promise<readonly string[]> =>
    runs.runWithHolds(
      [...command, ...testListingArguments(options)],
      1,
      undefined,
      goPackage.context.signal,
      (run) => {
        const { end } = run;
        const output = readTestOutput(run.outputFile);
        if (end.kind === 'unsupported')
          throw new GoTestError(`these tests cannot run in virtual time: ${end.reason}`);
        if (tracerEndToStatus(end) !== 'exited')
          throw new GoTestError(`cannot list the tests:\n${output.trim()}`);
        return parseTestList(output);
      },
    );

  return {
    name: 'exec',
    build,
    tests: await listTests().catch((error: unknown) =>
      runs.close().then(() => Promise.reject(error as Error)),
    ),
    run({ test, seed }, signal) {
      const traced = {
        argv: [...command, ...testArguments(test, options)],
        seed: tracerSeed({ test, seed }),
      };
      return runs.run(traced.argv, traced.seed, signal, (run) => {
        const result = {
          test,
          seed,
          virtualMs: run.virtualMs,
          files: new Map(),
          ...nativeTestResult(test, run, { timeout: settings.timeout, cwd: goPackage.folder }),
        };
        if (!isKept(result)) return result;
        const first = seedFolderOf(result, options);
        makeFolder(dirname(first));
        const saved = { ...describeTestCase(result, goPackage, options), ...traced, settings };
        return { ...result, folder: keepSeed(run.folder, first, saved, runs).path };
      });
    },
    ...(shouldHoldThreads(settings) && { holds: { notes: runs.notes } }),
    close: runs.close,
  };
}

function tracerSeed({ test, seed }: TestCase): number {
  return createHash('sha256').update(`${test} ${seed}`).digest().readUInt32LE();
}
