/** Runs tests that start processes, natively under the lockstep tracer, as `faultline exec` does. Linux only. */
import { createHash } from 'node:crypto';
import { createReadStream } from 'node:fs';
import { relative } from 'node:path';
import type { TracerEnd } from '../../../../tracer/index.ts';
import { readAssertionFindings } from '../../command/assertion-findings.ts';
import { describeEnd } from '../../command/command-findings.ts';
import type { TestCase } from '../../command/engine.ts';
import { explainHolds } from '../../command/explain-holds.ts';
import { shouldHoldThreads } from '../../command/hold-settings.ts';
import { createTracedRuns, type TracedRun } from '../../command/traced-runs.ts';
import {
  testListingArguments,
  parseTestList,
  testArguments,
  type GoEngine,
  type EngineOptions,
} from '../engine.ts';
import type { GoPackage } from '../go-package.ts';
import { OutputBuffer } from '../output-buffer.ts';
import { testResult, type ProcessOutcome } from '../test-result.ts';
import { GoTestError } from '../toolchain.ts';
import { stageTests } from './stage.ts';

/**
 * A shell script that gives each run its own tree of the built tests, in the sandbox's private `/tmp`. Sources and large
 * programs are symbolic links. Data files are copies, because tests may change them or look for regular files. The tree
 * is named `src`, because the test framework of the MIT 6.5840 labs locates its programs through a folder of that name.
 */
const RUN_SCRIPT = [
  'tree=/tmp/faultline-go-test/src',
  'mkdir /tmp/faultline-go-test',
  'cp -rs "$1" $tree',
  'cd "$1"',
  'find . -type f ! -name "*.go" ! -name "*.so" -size -2048k -exec cp -p --parents --remove-destination -t $tree {} +',
  'cd "$tree/$2"',
  'shift 2',
  'exec "$@"',
].join(' && ');
/** Added to the tracer's timeout, so that Go's own timeout, which prints all goroutines, fires first. */
const TIMEOUT_MARGIN_MS = 10_000;

export async function execEngine(goPackage: GoPackage, options: EngineOptions): Promise<GoEngine> {
  const { scratch, settings } = options;
  const { root, testBinary, build } = await stageTests(goPackage, scratch);
  const command = [
    'sh',
    '-c',
    RUN_SCRIPT,
    'go-test',
    root,
    relative(goPackage.root, goPackage.folder),
    testBinary,
  ];

  const timeout = settings.timeout + TIMEOUT_MARGIN_MS;
  const runs = createTracedRuns({ ...settings, timeout }, { parent: scratch, cwd: scratch });
  const execute = (args: readonly string[], seed: number, signal: AbortSignal | undefined) =>
    runs.run([...command, ...args], seed, signal, readRunOutput);

  async function listTests(): Promise<readonly string[]> {
    const argv = [...command, ...testListingArguments(options)];
    const { end, output } = await runs.runWithHolds(
      argv,
      1,
      undefined,
      goPackage.context.signal,
      readRunOutput,
    );
    if (end.kind === 'unsupported')
      throw new GoTestError(`these tests cannot run in virtual time: ${end.reason}`);
    if (tracerEndToStatus(end) !== 'exited')
      throw new GoTestError(`cannot list the tests:\n${output.trim()}`);
    return parseTestList(output);
  }

  return {
    name: 'exec',
    build,
    tests: await listTests().catch((error: unknown) =>
      runs.close().then(() => Promise.reject(error as Error)),
    ),
    async run({ test, seed }, signal) {
      const { end, virtualMs, assertions, ...run } = await execute(
        testArguments(test, options),
        tracerSeed({ test, seed }),
        signal,
      );
      const common = { test, seed, virtualMs, files: new Map() };
      if (end.kind === 'unsupported' && !SPIN_MESSAGE.test(end.reason)) {
        const findings = assertions.map((finding) => ({ ...finding, test }));
        return { ...common, status: 'unknown', reason: end.reason, output: run.output, findings, skips: [] };
      }
      const output =
        run.output + (end.kind === 'exited' ? '' : `\nfatal error: ${describeEnd(end, timeout)}\n`);
      return {
        ...common,
        output,
        ...testResult(test, { status: tracerEndToStatus(end), output, assertions }),
      };
    },
    ...(shouldHoldThreads(settings) && {
      holds: {
        notes: runs.notes,
        explain: (testCase, explainOptions) =>
          explainHolds(
            runs,
            [...command, ...testArguments(testCase.test, options)],
            tracerSeed(testCase),
            explainOptions,
          ),
      },
    }),
    close: runs.close,
  };
}

async function readRunOutput(run: TracedRun) {
  const output = new OutputBuffer();
  for await (const chunk of createReadStream(run.outputFile)) output.append(chunk as Buffer);
  return { ...run, output: output.toString(), assertions: readAssertionFindings(run.folder) };
}

function tracerSeed({ test, seed }: TestCase): number {
  return createHash('sha256').update(`${test} ${seed}`).digest().readUInt32LE();
}

function tracerEndToStatus(end: TracerEnd): ProcessOutcome['status'] {
  if (end.kind === 'unsupported') return 'hung';
  return end.kind === 'exited' && end.code === 0 ? 'exited' : 'failed';
}

const SPIN_MESSAGE = / spins: /;
