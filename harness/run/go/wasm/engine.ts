/** Runs tests as WebAssembly in worker threads, in virtual time. Works on every operating system. */
import { createHash } from 'node:crypto';
import { parseAssertions } from '../../command/assertion-findings.ts';
import {
  describeTestCase,
  isKept,
  parseTestList,
  seedFolderOf,
  testArguments,
  testListingArguments,
  type EngineOptions,
  type GoEngine,
  type TestRun,
} from '../engine.ts';
import type { GoPackage } from '../go-package.ts';
import { testResult } from '../test-result.ts';
import { GoTestError } from '../toolchain.ts';
import { compileTests } from './compile.ts';
import { invocationOf, openInstances, type InstanceOutcome } from './instances.ts';
import { keepInstance, keepModule, statusOf } from './kept-instance.ts';

export const hashOfModule = (binary: Buffer): string => createHash('sha256').update(binary).digest('hex');

export function instanceResult(
  test: string,
  outcome: InstanceOutcome,
  folder: string,
): Pick<TestRun, 'status' | 'findings' | 'skips'> {
  const asserted = parseAssertions(outcome.assertions.split('\n'));
  return testResult(test, { status: statusOf(outcome), output: outcome.output, ...asserted }, folder);
}

export async function wasmEngine(goPackage: GoPackage, options: EngineOptions): Promise<GoEngine> {
  const { jobs, settings } = options;
  const binary = await compileTests(goPackage, options.scratch);
  const build = hashOfModule(binary);
  const instances = await openInstances(binary, { folder: goPackage.folder, jobs, limit: settings.limit });
  try {
    const listing = await instances.execute(
      { args: testListingArguments(options), seed: '', throttles: false },
      goPackage.context.signal,
    );
    if (listing.exitCode !== 0) throw new GoTestError(`cannot list the tests:\n${listing.output.trim()}`);
    return {
      name: 'wasm',
      build,
      tests: parseTestList(listing.output),
      async run({ test, seed }, signal) {
        const argv = testArguments(test, options);
        const outcome = await instances.execute(invocationOf({ test, seed }, argv), signal);
        const { output, virtualNs, steps, files } = outcome;
        const run = {
          test,
          seed,
          ...instanceResult(test, outcome, goPackage.folder),
          output,
          virtualMs: virtualNs / 1e6,
          schedule: `${steps}:${virtualNs}`,
          files,
        };
        if (!isKept(run)) return run;
        const { goTest, ...origin } = describeTestCase(run, goPackage, options);
        const module = keepModule(binary, build, options.folder, goPackage.folder);
        const saved = { ...origin, goTest: { ...goTest, module }, argv, seed, settings };
        return { ...run, folder: keepInstance(outcome, seedFolderOf(run, options), saved).path };
      },
      close: instances.close,
    };
  } catch (error) {
    await instances.close();
    throw error;
  }
}
