/** The `Recording` for a test of `go-test` that ran as WebAssembly. */
import { existsSync, readFileSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { hashOfFile } from '../../../tracer/index.ts';
import type { SavedGoTest } from '../../run/command/saved-command.ts';
import { digestOfSources } from '../../run/command/sources.ts';
import { openPackage } from '../../run/go/go-package.ts';
import { compileTests } from '../../run/go/wasm/compile.ts';
import { hashOfModule, instanceResult } from '../../run/go/wasm/engine.ts';
import type { PrintedText } from '../../run/go/wasm/instance-worker.ts';
import {
  invocationOf,
  openInstances,
  type InstanceOutcome,
  type Instances,
  type TestInvocation,
} from '../../run/go/wasm/instances.ts';
import { keepInstance, keepModule, moduleNameOf, summaryOf } from '../../run/go/wasm/kept-instance.ts';
import { judgeTest, type StoredSeed } from '../../run/stored-seed.ts';
import { withheldHere } from '../../store/writer/files.ts';
import type { Rerun, RerunComparison } from './recording.ts';
import {
  seedOutcome,
  SEED_HOLDS,
  keptRerun,
  rerunFolderOf,
  resultsFolderOf,
  type SeedCase,
  type SeedRecording,
} from './seed-recording.ts';
import { createScratch } from './scratch.ts';

export interface WasmRecording extends SeedRecording {
  /** Replays the test, with the time of each step and of each line of its output. */
  timedReplay(signal: AbortSignal | undefined): Promise<TimedReplay>;
  /** Replays the test until a step is about to start, and returns the stacks of its goroutines. */
  goroutinesAt(step: number, signal: AbortSignal): Promise<string>;
}

export interface TimedReplay {
  readonly comparison: RerunComparison;
  /** In ns. */
  readonly stepTimes: readonly number[];
  readonly lines: readonly PrintedText[];
}

/** `templates/go-test/scheduler.go` prints this before the stacks. */
const DUMP_HEADING = 'faultline: the goroutines, starting with the one that runs next:\n';

export function wasmSeedRecording(seed: StoredSeed, goTest: SavedGoTest, savedModule: string): WasmRecording {
  const withheld = withheldHere(savedModule);
  const recordedModule = withheld ?? savedModule;
  if (!existsSync(recordedModule) && withheld === undefined)
    throw new SetupError(
      `the test's build, ${recordedModule}, is missing; copy the whole folder of results, not only the seed's`,
    );
  const { argv, cwd, settings } = seed.command;
  const packageFolder = resolve(cwd, goTest.package);
  const recordedCase: SeedCase = { holds: undefined, branches: settings.branches };
  let module = recordedModule;
  let sources = seed.command.sources;
  let instances: Promise<Instances> | undefined;

  async function compile(signal?: AbortSignal): Promise<Buffer> {
    const scratch = createScratch();
    try {
      return await compileTests(await openPackage(packageFolder, scratch.runs, signal), scratch.runs);
    } finally {
      scratch.remove();
    }
  }

  /** A build that was withheld stays on the machine that made it, so any other builds it again. */
  async function readModule(): Promise<Buffer> {
    if (existsSync(module)) return readFileSync(module);
    const binary = await compile();
    if (module.endsWith(moduleNameOf(hashOfModule(binary)))) return binary;
    throw new SetupError(
      `the test's build was kept out of the results, because it may hold a secret, and the one made here differs; use the same version of Go, or copy that machine's build to ${module}`,
    );
  }

  async function execute(
    { branches }: SeedCase,
    tools: Partial<TestInvocation>,
    signal: AbortSignal | undefined,
  ): Promise<InstanceOutcome> {
    instances ??= readModule().then((binary) =>
      openInstances(binary, { folder: packageFolder, jobs: 1, limit: settings.limit }),
    );
    return (await instances).execute({ ...invocationOf(goTest, argv), branches, ...tools }, signal);
  }

  function judge(outcome: InstanceOutcome): Rerun {
    const judgement = judgeTest(instanceResult(goTest.test, outcome, packageFolder));
    return { outcomeOf: (finding) => seedOutcome(judgement, finding), held: [] };
  }

  function compare(outcome: InstanceOutcome): RerunComparison {
    const { steps, hash } = summaryOf(outcome);
    const isExact = hash === seed.hash && steps === seed.steps;
    const changed =
      module === recordedModule
        ? []
        : [
            {
              path: module,
              kind: 'executable' as const,
              recorded: hashOfFile(recordedModule) ?? basename(recordedModule, '.wasm'),
              now: hashOfFile(module)!,
            },
          ];
    return { isExact, schedule: { isExact, steps, hash, difference: null, variables: [] }, changed };
  }

  async function timedReplay(signal: AbortSignal | undefined): Promise<TimedReplay> {
    const outcome = await execute(recordedCase, { recordsTimes: true }, signal);
    return { comparison: compare(outcome), stepTimes: outcome.stepTimes, lines: outcome.printed };
  }

  async function close(): Promise<void> {
    await (await instances?.catch(() => undefined))?.close();
    instances = undefined;
  }

  return {
    kind: 'seed',
    seed,
    folder: seed.folder,
    findings: seed.findings,
    build: seed.command.faultline,
    isDeterministic: true,
    summary: undefined,
    recordedCase,
    holds: SEED_HOLDS,
    failureTime: () => seed.virtualMs,
    changedInputs: () => [],
    async experiment(candidate, { signal }) {
      const outcome = await execute(candidate, { recordsTimes: true }, signal);
      const { stepTimes, virtualNs } = outcome;
      return {
        ...judge(outcome),
        end: virtualNs / 1e6,
        isExact: () => compare(outcome).isExact,
        prefixUntil(at) {
          const last = stepTimes.findLastIndex((time) => time < at * 1e6);
          return `${last} ${stepTimes[last]}`;
        },
      };
    },
    async record(candidate, request) {
      const outcome = await execute(candidate, {}, request.signal);
      const command = {
        ...seed.command,
        ...(sources && { sources }),
        goTest: { ...goTest, module },
        settings: { ...settings, branches: candidate.branches },
      };
      const kept = keepInstance(outcome, rerunFolderOf(seed, candidate, request), command);
      return { ...judge(outcome), ...keptRerun(kept), compare: async () => compare(outcome) };
    },
    examine: () => Promise.reject(new Error('a test that ran as WebAssembly has no tracer')),
    events: async (from, to) =>
      (await timedReplay(undefined)).lines
        .filter(({ time, text }) => time >= from * 1e6 && time <= to * 1e6 && text !== '')
        .map(({ time, text }) => ({ at: time / 1e6, kind: 'log', text })),
    timedReplay,
    async goroutinesAt(step, signal) {
      const { output } = await execute(recordedCase, { dumpAt: step }, signal);
      return output.slice(output.lastIndexOf(DUMP_HEADING) + DUMP_HEADING.length);
    },
    async rebuild(out, signal) {
      sources = digestOfSources(packageFolder);
      const binary = await compile(signal);
      module = keepModule(binary, hashOfModule(binary), resultsFolderOf(seed, out), packageFolder);
      await close();
    },
    useOwnVariables: () => false,
    close,
  };
}
