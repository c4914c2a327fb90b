/** The `Recording` for a seed that ran under the tracer: one of `exec`, or a native test of `go-test`. */
import { readFileSync } from 'node:fs';
import { dirname, join, resolve } from 'node:path';
import {
  HOLDS_FILE,
  STEPS_FILE,
  checksumUntil,
  compareRuns,
  readCoverage,
  readHolds,
  readOrder,
  unwindDumps,
  type TracerSummary,
  Scratch,
} from '../../../tracer/index.ts';
import { holdOptionsOf } from '../../run/command/hold-settings.ts';
import { keepSeed, type SavedCommand } from '../../run/command/saved-command.ts';
import { digestOfSources } from '../../run/command/sources.ts';
import {
  createTracedRuns,
  type TracedRun,
  type TracedRuns,
  type TracedRunOptions,
} from '../../run/command/traced-runs.ts';
import { withFault } from '../../run/crash/with-fault.ts';
import { stageTests } from '../../run/go/exec/stage.ts';
import { openPackage } from '../../run/go/go-package.ts';
import { judgeTracedSeed, type StoredSeed } from '../../run/stored-seed.ts';
import { inputsChangedBetween, inputsChangedOnDisk } from '../../store/inputs.ts';
import { recordHolderOf } from '../../migrations/seeds.ts';
import type { WhyEvent } from '../../store/why.ts';
import { endOfTimeline } from './cut-off.ts';
import { enteredFunctions } from './entered-functions.ts';
import { eventsBetween } from './events.ts';
import type { Experiment, RecordedRerun, Rerun } from './recording.ts';
import { RerunContext } from './rerun-context.ts';
import {
  seedOutcome,
  SEED_HOLDS,
  keptRerun,
  rerunFolderOf,
  resultsFolderOf,
  type SeedCase,
  type SeedRecording,
} from './seed-recording.ts';
import { prepareCommand, selectedCommand } from '../../run/command/command-engine.ts';
import { restoreBuild, shareBuild, type Substitute } from '../../run/runners/build/restore-build.ts';
import { locateProject } from '../../store/project.ts';
import { readSurroundings } from '../../store/surroundings.ts';

export function tracedSeedRecording(seed: StoredSeed, summary: TracerSummary): SeedRecording {
  const { folder } = seed;
  const context = new RerunContext(recordHolderOf(folder));
  let { command } = seed;
  let substitutes: readonly Substitute[] | undefined;
  let buildScratch: Scratch | undefined;
  // The recording has no holds if the program noticed them.
  const recordedHolds = summary.holds && holdOptionsOf(command.settings);
  const recordedCase: SeedCase = { holds: recordedHolds, branches: command.settings.branches };
  const loops = summary.holds?.loops;

  function withRuns<Result>(
    { branches, reducesFaultFor }: SeedCase,
    options: Partial<TracedRunOptions>,
    work: (runs: TracedRuns) => Promise<Result>,
  ): Promise<Result> {
    context.keepTracers();
    const place = {
      ...context.replaySettings,
      cwd: command.cwd,
      substitutes,
      parent: options.parent ?? context.scratchFolder,
    };
    const runs = createTracedRuns({ ...command.settings, branches }, { ...options, ...place });
    const fault = seed.crash && {
      recorded: seed.crash,
      command,
      cpuMs: summary.cpuMs,
      explains: options.dumps === true,
      reducesFor: reducesFaultFor,
    };
    return work(fault ? withFault(runs, fault) : runs).finally(runs.close);
  }

  /** Runs a case once, with the loops of the recording. */
  function runCase<Result>(
    runs: TracedRuns,
    { holds }: SeedCase,
    signal: AbortSignal | undefined,
    use: (run: TracedRun) => Result | Promise<Result>,
    variation?: Parameters<TracedRuns['runWithHolds']>[5],
  ): Promise<Result> {
    return runs.runWithHolds(
      command.argv,
      command.seed,
      holds && { loops, ...holds },
      signal,
      use,
      variation,
    );
  }

  function judge(run: TracedRun): Rerun & Pick<StoredSeed, 'status'> {
    const judgement = judgeTracedSeed(command, run);
    return {
      status: judgement.status,
      outcomeOf: (finding) => seedOutcome(judgement, finding),
      held: readHolds(run.folder)?.held ?? [],
    };
  }

  function observe(run: TracedRun, candidate: SeedCase): Experiment {
    const steps = readFileSync(join(run.folder, STEPS_FILE));
    return {
      ...judge(run),
      end: run.virtualMs,
      isExact: () => run.hash === summary.hash && run.steps === summary.steps,
      comparison: candidate === recordedCase ? compareRuns(folder, run.folder) : undefined,
      prefixUntil: (at) => String(checksumUntil(steps, at)),
      functions: enteredFunctions(readCoverage(run.folder)),
    };
  }

  /** The output has no times, but a run that is ended at a time has printed exactly what came before. */
  const outputUntil = (timeout: number): Promise<string> =>
    withRuns(recordedCase, {}, (runs) =>
      runCase(runs, recordedCase, undefined, (run) => readFileSync(run.outputFile, 'utf8'), { timeout }),
    );
  let locatedHolds: Promise<Rerun['held']> | undefined;
  const locateHolds = (): Promise<Rerun['held']> =>
    withRuns(recordedCase, {}, (runs) =>
      runCase(runs, withLocations(recordedCase), undefined, (run) => judge(run).held),
    );

  return {
    kind: 'seed',
    seed,
    folder,
    findings: seed.findings,
    build: command.faultline,
    isDeterministic: true,
    summary,
    recordedCase,
    holds: SEED_HOLDS,
    failureTime: () => summary.virtualMs,
    changedInputs: () => inputsChangedOnDisk(folder),
    experiment: (candidate, { signal, wantsFunctions }) =>
      withRuns(candidate, {}, (runs) =>
        runCase(runs, candidate, signal, (run) => observe(run, candidate), {
          coverage: wantsFunctions === true ? { level: 'functions' } : undefined,
        }),
      ),
    reorder: (candidate, order, signal) =>
      withRuns(candidate, {}, (runs) =>
        runCase(
          runs,
          candidate,
          signal,
          (run) => ({ ...judge(run), ...readOrder(run.folder), isUnknown: run.end.kind === 'unsupported' }),
          {
            tools: { order },
          },
        ),
      ),
    record(candidate, request) {
      const first = rerunFolderOf(seed, candidate, request);
      return withRuns(candidate, { parent: dirname(first), dumps: true }, (runs) => {
        const isListed = candidate.holds?.list !== undefined;
        const settings = {
          ...command.settings,
          branches: candidate.branches,
          ...(isListed && { holdsFrom: HOLDS_FILE }),
        };
        const keep = async (run: TracedRun): Promise<RecordedRerun> => {
          if (request.purpose !== 'nearby') await unwindDumps(run.folder);
          const judged = judge(run);
          const kept = keptRerun(keepSeed(run.folder, first, { ...command, settings }, runs));
          shareBuild(command.argv, folder, kept.folder);
          const schedule = compareRuns(folder, kept.folder);
          const hasSameFindings =
            judged.status === seed.status &&
            seed.findings.every((finding) => judged.outcomeOf(finding) === 'failed');
          const compare = async () => ({
            isExact: schedule?.isExact === true && hasSameFindings,
            schedule,
            changed: inputsChangedBetween(folder, kept.folder),
          });
          return { ...judged, ...kept, compare };
        };
        // A run that may differ from the recording must pass the tests of `exec` against false alarms again.
        const isNewRun =
          request.purpose === 'nearby' ||
          command !== seed.command ||
          (request.purpose === 'replay' && inputsChangedOnDisk(folder).length > 0);
        return isNewRun
          ? runs.run(command.argv, command.seed, request.signal, keep)
          : runCase(runs, withLocations(candidate), request.signal, keep, { tools: { dumps: true } });
      });
    },
    examine: (tools, signal, use) =>
      withRuns(recordedCase, {}, (runs) =>
        runCase(
          runs,
          tools.timeline ? withLocations(recordedCase) : recordedCase,
          signal,
          (run) => use(run.folder),
          // The state after a crash is built from the whole run.
          seed.crash
            ? { tools }
            : { tools, timeout: Math.min(command.settings.timeout, endOfTimeline(tools) ?? Infinity) },
        ),
      ),
    async events(from, to) {
      const before = await outputUntil(from);
      const after = await outputUntil(to);
      const lines = after
        .slice(before.lastIndexOf('\n') + 1)
        .split('\n')
        .filter((text) => text !== '');
      const held = seed.held.length === 0 ? [] : await (locatedHolds ??= locateHolds());
      return [
        ...eventsBetween(0, to, held),
        ...lines.map((text): WhyEvent => ({ at: to, kind: 'log', text })),
      ];
    },
    async restoreBuild(onNote) {
      const holder = recordHolderOf(folder);
      const recorded = readSurroundings(holder)?.project;
      const project = recorded && { shown: recorded.shownAs, real: locateProject(recorded, holder) };
      substitutes = await restoreBuild(
        { ...command, folder, project },
        () => (buildScratch ??= new Scratch()).createStore(),
        onNote,
      );
      return substitutes !== undefined;
    },
    async rebuild(out, signal) {
      command = await rebuiltCommand(seed, resultsFolderOf(seed, out), context.scratchFolder, signal);
    },
    useOwnVariables: () => context.useOwnVariables(),
    close: () => context.close().finally(() => buildScratch?.close()),
  };
}

const withLocations = (of: SeedCase): SeedCase => ({
  ...of,
  holds: of.holds && { ...of.holds, locates: true },
});

async function rebuiltCommand(
  { command }: StoredSeed,
  folder: string,
  scratch: string,
  signal: AbortSignal,
): Promise<SavedCommand> {
  const { argv, builtBy, goTest, cwd } = command;
  if (goTest === undefined)
    return {
      ...command,
      ...selectedCommand(await prepareCommand(builtBy!, folder, signal, cwd), command.settings),
    };
  const sources = digestOfSources(resolve(cwd, goTest.package));
  const built = await stageTests(await openPackage(resolve(cwd, goTest.package), scratch, signal), {
    scratch,
    folder,
  });
  return { ...command, sources, argv: [...built.command, ...argv.slice(built.command.length)] };
}
