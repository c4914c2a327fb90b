/** `faultline shrink` for a plan or its run. */
import { existsSync } from 'node:fs';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { statusLine } from '../../../../platform/text/status-line.ts';
import { formatMilliseconds, formatWithCommas, plural } from '../../../../platform/text/text.ts';
import type { ExplorationListener } from '../../../campaign/plans/exploration.ts';
import { hostPhrase, shrinkFirstFailing } from '../../../diagnose/shrink/first-failing.ts';
import { recordedTarget } from '../../../diagnose/shrink/recorded-target.ts';
import type { Progress } from '../../../diagnose/shrink/search.ts';
import { FINDING_SHRINK_LIMITS } from '../../../diagnose/shrink/limits.ts';
import { shrinkToScript } from '../../../diagnose/shrink/sql-script.ts';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { runsPrograms } from '../../../hosts/registry.ts';
import { tooLongToShrink } from '../../../judge/needs.ts';
import { findPlans, type Overrides, type Plan } from '../../../plan/index.ts';
import { selectTrialRunner } from '../../../run/plan/trial/index.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { interruptedLine, shrinkLines } from '../../../views/terminal/shrink-report.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { loadOnBestHost, withLockstepMessages, type HostedPlan } from '../../options/load-on-host.ts';
import { overridesOf } from '../../options/overrides.ts';
import { loadPlans } from '../../options/plan-files.ts';
import { printError, stderr, stdout } from '../../output.ts';
import { planOfDatabase } from '../../run/sql/database.ts';
import { confirmConnection } from '../consent.ts';
import { interruptibly } from '../../interruption.ts';
import { DEFAULT_BUDGET_MS, DEFAULT_CONFIRMATIONS, type ShrinkCliOptions } from './options.ts';

/** The interval in ms between progress lines when there is no terminal. */
const LOG_EVERY_MS = 5000;

export async function shrinkPlanOrRun(
  path: string,
  run: RunFolder | undefined,
  budget: number | undefined,
  options: ShrinkCliOptions,
): Promise<ExitCode> {
  const file = run?.plan ?? findPlans([path], [])[0]!;
  if (!existsSync(file)) throw new SetupError(`${path} is neither a run folder nor a plan`);
  const { signature, ops } = recordedTarget(run, options.finding);
  const scripted = run && (await shrinkSql(run, signature, budget ?? DEFAULT_BUDGET_MS.program, options));
  if (scripted !== undefined) return scripted;
  const tooLong = tooLongToShrink(ops);
  if (tooLong !== undefined) throw new SetupError(`${path}: ${tooLong}`);
  const overrides = overridesOf(options);
  const hosted = await loadOnBestHost(file, overrides);
  const plans = hosted && (await plansToTry(hosted, overrides, run !== undefined));
  if (hosted === undefined || plans === undefined) return EXIT.usage;
  const { plan, catalogue, whyRealTime } = hosted;
  if (run !== undefined) await confirmConnection(plan, options.yes);
  if (whyRealTime !== undefined) stderr.line(`shrinking in real time, because ${whyRealTime}`);
  const status = statusLine(stderr, { logEveryMs: LOG_EVERY_MS });
  const isProgram = runsPrograms(plan.host) || resolveExecutionMode(plan).isTraced;
  return interruptibly(async (signal) => {
    const result = await shrinkFirstFailing(plans, {
      signature,
      original: run?.path,
      catalogue,
      out: options.out,
      jobs: options.jobs,
      budget: budget ?? DEFAULT_BUDGET_MS[isProgram ? 'program' : 'usual'],
      confirmations: options.confirm ?? DEFAULT_CONFIRMATIONS,
      signal,
      onProgress: (progress) => status.show((elapsed) => progressText(progress, elapsed)),
      write(line) {
        status.clear();
        stderr.line(line);
      },
    }).finally(status.clear);
    if (result === undefined) {
      signal.throwIfAborted();
      printError(
        `${file} does not fail ${plans.map(hostPhrase).join(' or ')} with seed ${plan.seed}; other seeds may: faultline explore ${shellWord(file)}`,
      );
      return EXIT.unknown;
    }
    const { folder, report, verdict } = result;
    if (options.json) stdout.json({ folder, report, verdict });
    else
      stdout.lines(
        verdict.interrupted ? [interruptedLine(folder)] : shrinkLines(result, result.plan, options),
      );
    return EXIT.met;
  });
}

/** Tries to reduce an SQL run to a script. Returns the exit code, or undefined if the plan must be shrunk instead. */
async function shrinkSql(
  run: RunFolder,
  signature: string | undefined,
  budget: number,
  options: ShrinkCliOptions,
): Promise<ExitCode | undefined> {
  if (options.host !== undefined || options.seed !== undefined) return undefined;
  const loadPlan = async (): Promise<Plan | undefined> => {
    const plan = await planOfDatabase(run.plan, options);
    return plan && confirmConnection(plan, options.yes).then(() => plan);
  };
  const code = await interruptibly(async (signal) => {
    const found = await shrinkToScript(run, { signature, loadPlan, budget, signal, write: stderr.line });
    if (found === undefined) return EXIT.unknown;
    if (options.json) stdout.json({ folder: run.path, file: found.file, script: found.script });
    else stdout.lines(found.lines);
    return EXIT.met;
  });
  return code === EXIT.unknown ? undefined : code;
}

interface FoundSettings extends Pick<ExplorationListener, 'onShrunk'> {
  /** The finding to preserve. */
  readonly signature: string | undefined;
  readonly resultsFolder: string;
  readonly jobs: number;
  readonly triesScript: boolean;
  readonly signal: AbortSignal;
  readonly write: (line: string) => void;
}

/** Shrinks a failing run on processes that `explore` has recorded, on the host that found it. Resolves to false without a result. */
export async function shrinkRecordedFailure(
  folder: string,
  { signature, resultsFolder, signal, write, jobs, triesScript, onShrunk }: FoundSettings,
): Promise<boolean> {
  const { plan: file } = new RunFolder(folder);
  const loaded = await loadPlans([file], {});
  if (loaded === undefined) throw new Error(`the plan of a recorded run is invalid: ${file}`);
  const { catalogue } = loaded;
  const { plan } = loaded.plans[0]!;
  const budget = FINDING_SHRINK_LIMITS.budget[selectTrialRunner(plan).cost];
  write(`shrinking, for at most ${budget / 1000} s …`);
  const script = !triesScript
    ? undefined
    : await shrinkToScript(new RunFolder(folder), {
        signature,
        loadPlan: () => planOfDatabase(file, {}),
        budget,
        signal,
        write,
      });
  for (const line of script?.lines ?? []) write(line);
  if (script !== undefined) return true;
  const { confirmations } = FINDING_SHRINK_LIMITS;
  const result = await shrinkFirstFailing([plan], {
    signature,
    original: folder,
    catalogue,
    out: resultsFolder,
    jobs,
    budget,
    confirmations,
    signal,
    write,
  });
  if (result !== undefined) onShrunk(result, result.plan, plan);
  return result !== undefined;
}

/**
 * Returns the plans to try in order: the deterministic one, then the real-time one if the failure may need real time.
 */
async function plansToTry(
  hostedPlan: HostedPlan,
  overrides: Overrides,
  isRun: boolean,
): Promise<readonly Plan[] | undefined> {
  const { plan, fallback } = hostedPlan;
  if (fallback !== undefined) return [plan, { ...plan, host: fallback }];
  const exact = overrides.host === undefined ? await withLockstepMessages(hostedPlan, overrides) : hostedPlan;
  return exact && (exact !== hostedPlan && isRun ? [exact.plan, plan] : [exact.plan]);
}

function progressText({ passName, noun, size, attemptCount }: Progress, elapsed: number): string {
  const left = `${plural(size.nodes, 'node')}, ${plural(size.faults, 'fault')}, ${plural(size.ops, noun === 'operation' ? 'op' : noun)}`;
  return `${formatMilliseconds(elapsed)}  ${left} · ${formatWithCommas(attemptCount)} tried · ${passName}`;
}
