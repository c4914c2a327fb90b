/** Runs tests as WebAssembly in worker threads, in virtual time. Works on every operating system. */
import { createHash } from 'node:crypto';
import { builtModule } from '../../../../platform/node/built.ts';
import { assertionFindings } from '../../command/assertion-findings.ts';
import { threadPool } from '../../../../platform/node/thread-pool.ts';
import {
  testListingArguments,
  parseTestList,
  testArguments,
  type GoEngine,
  type EngineOptions,
} from '../engine.ts';
import type { GoPackage } from '../go-package.ts';
import { testResult } from '../test-result.ts';
import { GoTestError } from '../toolchain.ts';
import { compileTests } from './compile.ts';
import type { InstanceResult, InstanceTask } from './instance-worker.ts';

const WORKER_HEAP_BYTES = 2 ** 30;
const WATCH_INTERVAL_MS = 100;
/** The virtual-time scheduler triggers garbage collection itself. `GOMEMLIMIT` is a fallback for one huge step. */
const RUNTIME_ENV = { GOGC: 'off', GOMEMLIMIT: '2GiB', GOMAXPROCS: '1' };

/**
 * Matches the course's throughput tests, such as TestSpeed4A and TestMemPutManyClients, whose RPCs are not throttled.
 */
const THROUGHPUT_TEST = /Speed|Mem(?![a-z])|Memory/;

type TestInvocation = Pick<InstanceTask, 'args' | 'seed' | 'throttles' | 'stopAt'>;

interface Outcome extends InstanceResult {
  readonly steps: number;
  readonly isHung: boolean;
}

export async function wasmEngine(goPackage: GoPackage, options: EngineOptions): Promise<GoEngine> {
  const binary = await compileTests(goPackage, options.scratch);
  const module = await WebAssembly.compile(binary);
  const pool = threadPool(builtModule(import.meta.url, 'instance-worker'), options.jobs, WORKER_HEAP_BYTES);
  const env = { ...process.env, ...RUNTIME_ENV };
  let running = 0;

  /** Aborts the returned signal once a single step has used up the limit. */
  function watch(steps: Float64Array): { readonly signal: AbortSignal; stop(): void } {
    const controller = new AbortController();
    let last = { step: 0, cpu: process.cpuUsage() };
    let stuckMs = 0;
    const timer = setInterval(() => {
      // Node.js reports CPU time only per process, so divide it among the running tests. Wall time would report false
      // hangs on a busy machine.
      const { user, system } = process.cpuUsage(last.cpu);
      const shareMs = Math.min((user + system) / 1000 / running, WATCH_INTERVAL_MS);
      stuckMs = steps[0] === last.step && last.step > 0 ? stuckMs + shareMs : 0;
      last = { step: steps[0]!, cpu: process.cpuUsage() };
      if (stuckMs >= options.settings.limit) controller.abort();
    }, WATCH_INTERVAL_MS);
    return { signal: controller.signal, stop: () => clearInterval(timer) };
  }

  async function execute(invocation: TestInvocation, signal?: AbortSignal): Promise<Outcome> {
    const steps = new Float64Array(new SharedArrayBuffer(8));
    const task: InstanceTask = { ...invocation, module, env, folder: goPackage.folder, steps };
    const watchdog = watch(steps);
    running++;
    try {
      const combinedSignal = AbortSignal.any(signal ? [signal, watchdog.signal] : [watchdog.signal]);
      const result = (await pool.run(task, { signal: combinedSignal })) as InstanceResult;
      return { ...result, steps: steps[0]!, isHung: steps[0] === invocation.stopAt };
    } catch (error) {
      if (signal?.aborted || !watchdog.signal.aborted) throw error;
    } finally {
      running--;
      watchdog.stop();
    }
    // Terminating the thread lost its output. The same seed reproduces the output, up to the step that never ended.
    return execute({ ...invocation, stopAt: steps[0]! }, signal);
  }

  try {
    const listing = await execute(
      { args: testListingArguments(options), seed: '', throttles: false },
      goPackage.context.signal,
    );
    if (listing.exitCode !== 0) throw new GoTestError(`cannot list the tests:\n${listing.output.trim()}`);
    return {
      name: 'wasm',
      build: createHash('sha256').update(binary).digest('hex'),
      tests: parseTestList(listing.output),
      async run({ test, seed }, signal) {
        const args = testArguments(test, options);
        const outcome = await execute(
          { args, seed: `${test} ${seed}`, throttles: !THROUGHPUT_TEST.test(test) },
          signal,
        );
        const { exitCode, isHung, output, virtualNs, steps, files } = outcome;
        const status = isHung ? 'hung' : exitCode === 0 ? 'exited' : 'failed';
        const assertions = assertionFindings(outcome.assertions.split('\n'));
        return {
          test,
          seed,
          ...testResult(test, { status, output, assertions }),
          output,
          virtualMs: virtualNs / 1e6,
          schedule: `${steps}:${virtualNs}`,
          files,
        };
      },
      close: () => pool.destroy(),
    };
  } catch (error) {
    await pool.destroy();
    throw error;
  }
}
