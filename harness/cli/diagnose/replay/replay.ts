/**
 * Implements `faultline replay`. Runs on a deterministic host are reproduced exactly and verified. On other hosts, the
 * plan and seed are rerun with the faults at their recorded times.
 */
import { relative } from 'node:path';
import type { RecordedFault } from '../../../../nemesis/index.ts';
import { readSummary } from '../../../../tracer/index.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { hosts, isSimulator } from '../../../hosts/registry.ts';
import { runPlan } from '../../../run/plan/run.ts';
import { isCommandFolder } from '../../../run/command/saved-command.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { addRunFolderTracking } from '../../failure.ts';
import { plainPrinter } from '../../../views/terminal/plain.ts';
import {
  chosenFinding,
  openCommandSeed,
  openPlanRun,
  type OpenedPlan,
  type OpenOptions,
} from '../../shared/recording.ts';
import { humanOutput, printError, stdout } from '../../output.ts';
import { comparisonResultLines } from '../../../views/terminal/change-lines.ts';
import { replaySeed } from './replay-command.ts';
import { comparePlanReplay, replayExactly, type ExactReplayOptions } from './replay-exact.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { replayInLockstep } from './replay-lockstep.ts';
import { nearbyRunsForPlan, replayNearby, nearbyRunsForSeed } from './replay-nearby.ts';
import { replayTimes } from './replay-times.ts';
import { exitCodeForVerdict } from '../../verdict-exit.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';

export interface ReplayCliOptions extends VerboseOptions, OpenOptions {
  readonly out: string;
  readonly json?: boolean;
  readonly times?: number;
  readonly nearby?: number;
}

export async function replay(path: string, options: ReplayCliOptions): Promise<ExitCode> {
  const isSeed = isCommandFolder(path);
  const ofPlans = (['host', 'bin', 'times', 'lockstep'] as const).find((name) => options[name] !== undefined);
  if (isSeed && ofPlans !== undefined) {
    printError(`--${ofPlans} does not apply to a seed of exec; to try other schedules, use --nearby`);
    return EXIT.usage;
  }
  const opened = await (isSeed ? openCommandSeed(path) : openPlanRun(path, options));
  if (opened === undefined) return EXIT.usage;
  const write = humanOutput(options.json).line;
  const interrupt = listenForInterruption(write);
  const { signal } = interrupt;
  const { out, verbose, nearby, bin } = options;
  const folder = relative(process.cwd(), 'run' in opened ? opened.run.path : opened.folder) || '.';
  const words = [folder, ...(bin === undefined ? [] : ['--bin', bin])];
  const shared = { out, json: options.json === true, signal, write, verbose, replayArguments: words };
  try {
    if (nearby === undefined)
      return await ('run' in opened ? replayPlan(opened, options, shared) : replaySeed(opened, shared));
    const finding = chosenFinding(path, opened.findings);
    if (finding === undefined) return EXIT.usage;
    const nearbyRuns =
      'run' in opened ? nearbyRunsForPlan(opened, finding) : nearbyRunsForSeed(opened, finding);
    return await replayNearby(nearbyRuns, nearby, shared);
  } catch (error) {
    if (error === signal.reason) return EXIT.interrupted;
    throw error;
  } finally {
    interrupt.dispose();
  }
}

function replayPlan(
  openedPlan: OpenedPlan,
  { host, bin, times }: ReplayCliOptions,
  shared: ExactReplayOptions,
): Promise<ExitCode> {
  const { run, plan } = openedPlan;
  // A plan's own `schedule` is already exact. Generated faults are taken from the recording.
  const schedule = plan.schedule === undefined ? openedPlan.schedule : undefined;
  const isSameRun =
    host === undefined && bin === undefined && (isSimulator(plan.host) || times === undefined);
  const isExact = hosts[plan.host].isDeterministic || readSummary(run.path) !== undefined;
  if (isExact && isSameRun && (times ?? 1) > 1)
    shared.write('a simulation repeats exactly, so it is replayed once; --times needs another --host');
  if (isExact && isSameRun) return replayExactly(openedPlan, shared);
  if (resolveExecutionMode(plan).ordersMessages && times === undefined)
    return replayInLockstep(run, plan, shared);
  if (host !== undefined || times !== undefined)
    return replayTimes(run, plan, { ...shared, schedule, times: times ?? 1 });
  return replayOnce(openedPlan, schedule, shared);
}

async function replayOnce(
  openedPlan: OpenedPlan,
  schedule: readonly RecordedFault[] | undefined,
  { out, json, signal, write, verbose, replayArguments }: ExactReplayOptions,
): Promise<ExitCode> {
  const outcome = await runPlan(openedPlan.plan, {
    resultsFolder: out,
    signal,
    onEvent: addRunFolderTracking(plainPrinter(write, { verbose })),
    ...(schedule && { schedule }),
    reproduce: (folder) => [`faultline replay ${shellWord(relative(process.cwd(), folder) || '.')}`],
  });
  const aftermath = comparePlanReplay(openedPlan, outcome);
  if (json) stdout.json({ ...outcome, ...aftermath });
  if (signal.aborted) return EXIT.interrupted;
  if (aftermath.changed.length > 0)
    for (const line of comparisonResultLines(aftermath, [], replayArguments)) write(line);
  return exitCodeForVerdict(outcome.verdict);
}
