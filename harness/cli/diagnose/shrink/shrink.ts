/** Implements `faultline shrink`: reduces a failing run to a minimal plan with the same violation. */
import { existsSync } from 'node:fs';
import { relative } from 'node:path';
import { resolveExecutionMode } from '../../../hosts/execution.ts';
import { hosts, isSimulator, runsPrograms } from '../../../hosts/registry.ts';
import { defaultHost } from '../../../plan/host-of.ts';
import { findPlans, parseDuration, type Catalogue, type Overrides, type Plan } from '../../../plan/index.ts';
import { systemEntryOf } from '../../../plan/catalogue/system-entry.ts';
import { recordShrunkRun, type RecordedShrink } from '../../../diagnose/shrink/record.ts';
import type { Progress } from '../../../diagnose/shrink/search.ts';
import { FINDING_SHRINK_LIMITS, shrinkRun } from '../../../diagnose/shrink/shrink.ts';
import { selectTrialRunner } from '../../../run/plan/trial/index.ts';
import { findRunFolder, RunFolder } from '../../../store/run-folder.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import type { ShrinkRun as ShrinkFound } from '../../search/explore/executor.ts';
import { listenForInterruption } from '../../interruption.ts';
import { confirmConnection } from '../../shared/consent.ts';
import { loadOnBestHost, withLockstepMessages, type HostedPlan } from '../../options/load-on-host.ts';
import { overridesOf } from '../../options/overrides.ts';
import { loadPlans } from '../../options/plan-files.ts';
import { printError, stderr, stdout } from '../../output.ts';
import { storedFindings } from '../../../judge/findings.ts';
import { tooLongToShrink } from '../../../judge/needs.ts';
import { readVerdict } from '../../../store/read-verdict.ts';
import { addShrunkRun } from '../../../store/shrunk-runs.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { statusLine } from '../../../../platform/text/status-line.ts';
import { isCommandFolder } from '../../../run/command/saved-command.ts';
import { shrinkCommandSeed } from '../../search/exec/shrink-holds.ts';
import { shrinkLines } from '../../../views/terminal/shrink-report.ts';
import { formatWithCommas, formatMilliseconds, plural } from '../../../../platform/text/text.ts';
import type { VerboseOptions } from '../../../views/terminal/verbose.ts';
import { shrinkToScript } from '../../run/sql/reproducer.ts';

export interface ShrinkCliOptions extends VerboseOptions {
  readonly budget?: string;
  /** The signature of the finding to preserve. */
  readonly finding?: string;
  readonly host?: string;
  readonly bin?: string;
  /** How many times to rerun the shrunk plan of an external program in real time, to see how often it fails. */
  readonly confirm: number;
  readonly seed?: string;
  readonly out: string;
  readonly json?: boolean;
  readonly yes?: boolean;
}

/** Default of `--budget` in ms. */
const DEFAULT_BUDGET_MS = { usual: 60_000, program: 300_000 };

/** The interval in ms between progress lines when there is no terminal. */
const PROGRESS_LOG_INTERVAL_MS = 5000;

export async function shrink(path: string, options: ShrinkCliOptions): Promise<ExitCode> {
  const budget = options.budget === undefined ? undefined : parseDuration(options.budget, { positive: true });
  if (budget !== undefined && 'problem' in budget) {
    const hint = budget.hint === undefined ? '' : `; ${budget.hint}`;
    printError(`--budget: ${budget.problem}${hint}`);
    return EXIT.usage;
  }
  if (isCommandFolder(path))
    return shrinkCommandSeed(path, budget?.value ?? DEFAULT_BUDGET_MS.program, options);
  const file = findRunFolder(path)?.plan ?? findPlans([path], [])[0]!;
  if (!existsSync(file)) {
    printError(`${path} is neither a run folder nor a plan`);
    return EXIT.usage;
  }
  const recorded = recordedFindings(path);
  const requestedSignature = options.finding;
  if (requestedSignature !== undefined && recorded.length > 0 && !recorded.includes(requestedSignature)) {
    printError(`--finding: the run has no such finding; it has ${recorded.map(shellWord).join(', ')}`);
    return EXIT.usage;
  }
  const signature = requestedSignature ?? recorded[0];
  const scripted = await shrinkSql(
    findRunFolder(path),
    signature,
    options,
    budget?.value ?? DEFAULT_BUDGET_MS.program,
  );
  if (scripted !== undefined) return scripted;
  const tooLong = tooLongToShrink(countRecordedOperations(path));
  if (tooLong !== undefined) {
    printError(`${path}: ${tooLong}`);
    return EXIT.usage;
  }
  const overrides = overridesOf(options);
  const hosted = await loadOnBestHost(file, overrides);
  const plans = hosted && (await plansToTry(hosted, overrides, findRunFolder(path) !== undefined));
  if (hosted === undefined || plans === undefined) return EXIT.usage;
  const { plan, catalogue, whyRealTime } = hosted;
  if (findRunFolder(path) !== undefined && !(await confirmConnection(plan, options.yes))) return EXIT.usage;
  if (whyRealTime !== undefined) stderr.line(`shrinking in real time, because ${whyRealTime}`);
  const interrupt = listenForInterruption(stderr.line);
  const progress = progressPrinter();
  try {
    const result = await shrinkFirstFailing(plans, {
      signature,
      catalogue,
      out: options.out,
      budget:
        budget?.value ??
        (runsPrograms(plan.host) || resolveExecutionMode(plan).isTraced
          ? DEFAULT_BUDGET_MS.program
          : DEFAULT_BUDGET_MS.usual),
      confirmations: options.confirm,
      signal: interrupt.signal,
      onProgress: progress.show,
      write: (line) => {
        progress.end();
        stderr.line(line);
      },
    });
    progress.end();
    if (result === undefined) {
      if (interrupt.signal.aborted) return EXIT.interrupted;
      printError(
        `${file} does not fail ${plans.map(hostPhrase).join(' or ')} with seed ${plan.seed}; other seeds may: faultline explore ${shellWord(file)}`,
      );
      return EXIT.unknown;
    }
    const { folder, report, verdict } = result;
    const original = findRunFolder(path);
    if (original !== undefined) addShrunkRun(original.path, folder);
    if (options.json) stdout.json({ folder, report, verdict });
    else if (verdict.interrupted) stdout.line(interruptedLine(folder));
    else stdout.lines(shrinkLines(result, result.plan, options));
    return interrupt.signal.aborted ? EXIT.interrupted : EXIT.met;
  } finally {
    interrupt.dispose();
  }
}

/** Tries to reduce an SQL run to a script. Returns the exit code, or undefined if the plan must be shrunk instead. */
async function shrinkSql(
  folder: RunFolder | undefined,
  signature: string | undefined,
  options: ShrinkCliOptions,
  budget: number,
): Promise<ExitCode | undefined> {
  if (folder === undefined || options.host !== undefined || options.seed !== undefined) return undefined;
  if (!mayShrinkToScript(signature)) return undefined;
  const { signal, dispose } = listenForInterruption(stderr.line);
  const found = await shrinkToScript(folder, options, { budget, signal, write: stderr.line }).finally(
    dispose,
  );
  if (found !== undefined && options.json)
    stdout.json({ folder: folder.path, file: found.file, script: found.script });
  else if (found !== undefined) stdout.lines(found.lines);
  return signal.aborted ? EXIT.interrupted : found && EXIT.met;
}

/** Shrinks a failing run that `explore` has recorded, on the host that found the failure. */
export const shrinkRecordedFailure: ShrinkFound = async (
  folder,
  { signature, resultsFolder, signal, write, verbose },
) => {
  const { plan: file } = new RunFolder(folder);
  const loaded = await loadPlans([file], {});
  if (loaded === undefined) throw new Error(`the plan of a recorded run is invalid: ${file}`);
  const { catalogue } = loaded;
  const { plan } = loaded.plans[0]!;
  const budget = FINDING_SHRINK_LIMITS.budget[selectTrialRunner(plan).cost];
  write(`shrinking, for at most ${budget / 1000} s …`);
  const script = mayShrinkToScript(signature)
    ? await shrinkToScript(new RunFolder(folder), { yes: true }, { budget, signal, write })
    : undefined;
  for (const line of script?.lines ?? []) write(line);
  if (script !== undefined) return true;
  const { confirmations } = FINDING_SHRINK_LIMITS;
  const result = await shrinkFirstFailing([plan], {
    signature,
    catalogue,
    out: resultsFolder,
    budget,
    confirmations,
    signal,
    write,
  });
  if (result === undefined) return false;
  addShrunkRun(folder, result.folder);
  if (result.verdict.interrupted) write(interruptedLine(result.folder));
  else for (const line of shrinkLines(result, result.plan, { verbose, expect: plan.expect })) write(line);
  return true;
};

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

/** A script reproduces only the violation of an isolation level. */
function mayShrinkToScript(signature: string | undefined): boolean {
  return signature?.startsWith('transactions: ') ?? true;
}

interface ShrinkSettings {
  /** The finding to preserve. Defaults to the one that the plan expects, or else to its first. */
  readonly signature: string | undefined;
  readonly catalogue: Catalogue;
  readonly out: string;
  readonly budget: number;
  readonly confirmations: number;
  readonly signal: AbortSignal;
  readonly onProgress?: (progress: Progress) => void;
  readonly write: (line: string) => void;
}

async function shrinkFirstFailing(
  plans: readonly Plan[],
  { signature, out, confirmations, write, ...options }: ShrinkSettings,
): Promise<(RecordedShrink & { readonly plan: Plan }) | undefined> {
  const { catalogue, signal } = options;
  for (const [index, plan] of plans.entries()) {
    if (signal.aborted) break;
    if (index > 0)
      write(
        `${signature === undefined ? 'no violation' : 'the finding did not occur'} ${hostPhrase(plans[index - 1]!)}; trying ${hostPhrase(plan)}`,
      );
    const reproduce = (folder: string): readonly string[] => followUpLines(folder, plan, catalogue);
    const shrunk = await shrinkRun(
      signature === undefined ? plan : { ...plan, expectedFindings: [signature] },
      { ...options, isStrict: index < plans.length - 1, keepFolder: { resultsFolder: out, reproduce } },
    );
    if (shrunk === undefined) continue;
    if (runsPrograms(plan.host) && confirmations > 0 && !signal.aborted)
      write(`running the result ${plural(confirmations, 'time')} in real time …`);
    const recorded = await recordShrunkRun(shrunk, {
      resultsFolder: out,
      reproduce,
      signal,
      catalogue,
      confirmations,
    });
    return { ...recorded, plan: shrunk.smallestRun.plan };
  }
  return undefined;
}

function hostPhrase(plan: Plan): string {
  return isSimulator(plan.host)
    ? 'in simulation'
    : resolveExecutionMode(plan).ordersMessages
      ? 'in lockstep'
      : `on ${plan.host}`;
}

function interruptedLine(folder: string): string {
  return `interrupted; to run the smallest plan so far: faultline run ${quoteRelativePath(folder)}/plan.yaml`;
}

function followUpLines(folder: string, plan: Plan, catalogue: Catalogue): readonly string[] {
  const path = quoteRelativePath(folder);
  const real = defaultHost(systemEntryOf(plan, catalogue), catalogue.hosts);
  return [
    `faultline run ${path}/plan.yaml`,
    `faultline replay ${path}`,
    ...(hosts[plan.host].isDeterministic ? [`faultline replay ${path} --host ${real} -n 10`] : []),
  ];
}

function quoteRelativePath(folder: string): string {
  return shellWord(relative(process.cwd(), folder) || '.');
}

/** Prints progress: updated in place on a terminal, otherwise as a line every few seconds. */
function progressPrinter(): { show(progress: Progress): void; end(): void } {
  const status = statusLine(stderr, { logEveryMs: PROGRESS_LOG_INTERVAL_MS });
  return {
    show: ({ passName, size, attemptCount }) =>
      status.show((elapsed) => {
        const left = `${plural(size.nodes, 'node')}, ${plural(size.faults, 'fault')}, ${plural(size.ops, 'op')}`;
        return `${formatMilliseconds(elapsed)}  ${left} · ${formatWithCommas(attemptCount)} tried · ${passName}`;
      }),
    end: status.clear,
  };
}

/** Returns the signatures of the findings of the recorded run at `path`, with the known ones last. */
function recordedFindings(path: string): readonly string[] {
  const run = findRunFolder(path);
  const read = run && readVerdict(run.verdict);
  if (read === undefined || !('verdict' in read)) return [];
  const { findings = storedFindings(read.verdict) } = read.verdict;
  return findings
    .toSorted((a, b) => Number(a.known ?? false) - Number(b.known ?? false))
    .map(({ signature }) => signature);
}

/** Returns the number of operations of the recorded run at `path`, or 0 for a plan. */
function countRecordedOperations(path: string): number {
  const run = findRunFolder(path);
  const read = run && readVerdict(run.verdict);
  return read !== undefined && 'verdict' in read ? read.verdict.ops : 0;
}
