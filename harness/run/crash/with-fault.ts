/** Gives the reruns of a recording its fault. Each run's folder gets a `CrashRecord`, by which it is then judged. */
import type { HoldOptions, ToolOptions } from '../../../tracer/index.ts';
import type { Finding } from '../../judge/findings/finding.ts';
import { saveCrash, type CrashRecord } from '../../store/crash.ts';
import { holdOptionsOf } from '../command/hold-settings.ts';
import type { TracedRun, TracedRuns } from '../command/traced-runs.ts';
import { examineFault } from './examine.ts';
import { Undecided } from './logged-run.ts';
import { locateFault } from './recorded-fault.ts';
import { cpuLimitOf, CrashRunner, type CrashCommand } from './runner.ts';
import { Trials } from './trials.ts';

interface FaultRerun {
  readonly recorded: CrashRecord;
  readonly command: CrashCommand;
  /** The CPU time of the recorded run. */
  readonly cpuMs: number;
  readonly explains: boolean;
  /** Asks for the smallest fault with this finding. */
  readonly reducesFor: Finding | undefined;
}

/** The timeline and the debugger look only at the command. */
const needsVerdict = (tools: ToolOptions | undefined): boolean =>
  (tools?.timeline ?? tools?.debugSocket ?? tools?.cores) === undefined;

export function withFault(runs: TracedRuns, rerun: FaultRerun): TracedRuns {
  const { recorded, command } = rerun;
  const settings = { ...command.settings, ...(recorded.check !== undefined && { check: recorded.check }) };
  const { error } = recorded.fault;
  const runWithHolds: TracedRuns['runWithHolds'] = (argv, seed, holds, signal, use, variation) => {
    const runner = new CrashRunner(runs, { ...command, argv, settings }, signal);
    const isJudged = needsVerdict(variation?.tools);
    const judgeAndUse = async (traced: TracedRun) => {
      if (isJudged) saveCrash(traced.folder, await judge(runner, seed, holds, rerun));
      return use(traced);
    };
    return runner
      .withFolder((folder) =>
        runs.runWithHolds(argv, seed, holds, signal, judgeAndUse, {
          cpuLimit: error && isJudged ? cpuLimitOf(settings, rerun.cpuMs) : undefined,
          ...variation,
          tools: { ...variation?.tools, fileLog: { folder, error } },
        }),
      )
      .finally(() => runner.close());
  };
  return {
    ...runs,
    runWithHolds,
    run: (argv, seed, signal, use) => runWithHolds(argv, seed, holdOptionsOf(settings), signal, use),
  };
}

async function judge(
  runner: CrashRunner,
  seed: number,
  holds: HoldOptions | undefined,
  { recorded, explains, reducesFor }: FaultRerun,
): Promise<CrashRecord> {
  const { findings, isReduced } = recorded;
  try {
    const trials = new Trials(runner, seed, holds, await runner.runCommand(seed, holds, {}));
    await trials.verifyCheck();
    const fault = await locateFault(trials, recorded);
    const reduction = reducesFor ? 'wanted' : isReduced ? 'done' : 'none';
    return await examineFault(trials, fault, { finding: reducesFor ?? findings[0], reduction, explains });
  } catch (error) {
    if (!(error instanceof Undecided)) throw error;
    return { ...recorded, status: 'unknown', reason: error.message, findings: [], explanation: undefined };
  }
}
