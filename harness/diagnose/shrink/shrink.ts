/** Shrinks a failing plan to the smallest plan that fails in the same way. */
import { traitsOfCheck } from '../../../checkers/catalogue.ts';
import { abortAfterGrace } from '../../../platform/node/grace.ts';
import { enableTracerReuse } from '../../../tracer/index.ts';
import { resolveExecutionMode } from '../../hosts/execution.ts';
import { revalidate, withStoredWeights } from '../../plan/revalidate.ts';
import { systemEntryOf } from '../../plan/catalogue/system-entry.ts';
import { findingsOf } from '../../judge/findings.ts';
import { signatureOf, withoutCause, type Finding } from '../../judge/findings/finding.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import { MAX_CHARS, stringifyPlan, type Catalogue, type Plan } from '../../plan/index.ts';
import { lateWorkOf } from '../../run/plan/load/final-steps.ts';
import {
  selectTrialRunner,
  type Trial,
  type TrialOptions,
  type TrialRun,
} from '../../run/plan/trial/index.ts';
import { isCutOff } from '../../run/plan/early-end.ts';
import { isCopyWorthwhile } from '../recording/cheaper-plans.ts';
import { cutOffAfter } from '../recording/cut-off.ts';
import { OutOfTimeError, runBefore } from '../recording/deadline.ts';
import type { FailingRun, Pass } from './failing.ts';
import { firstFailure, sameFinding, storedFailure, withExpectedFinding } from './initial-failure.ts';
import { KeptRuns } from './kept-runs.ts';
import { briefPasses, requestListPasses, selectShrinkPasses } from './passes/index.ts';
import { quorumGuard } from './quorum.ts';
import { search, type SearchResult, type Progress } from './search.ts';
import { withOrigins } from '../recording/origins.ts';
import { matchingFinding } from '../recording/same-failure.ts';
import { isServicePlan } from '../../plan/system/service.ts';
import type { Waited } from '../../../checkers/run/waited.ts';
import { detailsOf } from '../../../checkers/details.ts';
import { MISSING_WORK_KINDS } from '../../../checkers/anomalies.ts';
import { experimentOf } from '../../plan/experiment-kind.ts';
import { showsAsMuch } from './passes/request-list.ts';

export interface ShrinkOptions {
  readonly catalogue: Catalogue;
  /** Time limit in ms. */
  readonly budget: number;
  /** Stops shrinking early. The result is the smallest plan so far. */
  readonly signal?: AbortSignal;
  readonly onProgress?: (progress: Progress) => void;
  /** Where to keep the folder of the smallest run on processes. */
  readonly keepFolder?: TrialOptions['keepFolder'];
  /** Gives up if the plan does not show the finding that it expects, instead of shrinking another. */
  readonly isStrict?: boolean;
  /** Defaults to the trial of the plan's host. */
  readonly trial?: Trial;
  /** The most runs at a time, if they are deterministic and on processes. Defaults to 1. */
  readonly jobs?: number | undefined;
  /** A stored run of the plan. It saves the first run, which is the longest, if the first passes succeed. */
  readonly recorded?: TrialRun | undefined;
  /** Lets every try wait for missing elements as long as the plan says. */
  readonly waitsInFull?: boolean;
  /**
   * Ends the shrinking of a simulation at a plan that is short enough to read. If `known` is given, one wrong order of
   * operations may then become any other that it does not list.
   */
  readonly brief?: { readonly known: KnownSignatures | undefined } | undefined;
}

export interface ShrinkResult extends SearchResult {
  readonly start: FailingRun;
  /** The finding of the smallest plan. */
  readonly violation: Finding;
  /** The signature of the finding that was to be shrunk. It differs from that of `violation` if the finding changed. */
  readonly targetSignature: string;
  /** True if the finding has not changed, or only from one wrong order to another. */
  readonly isSameFailure: boolean;
  /** True if the smallest plan starts from a copy of the prepared cluster, and has not failed without. */
  readonly needsCopy?: boolean;
  /** Wall time in ms. */
  readonly elapsedMs: number;
}

/** Number of real-time runs in which the original plan may show its violation. */
const INITIAL_RUNS = 5;
/** So many passes may rely on a stored run before the plan itself must fail again. */
const TRUSTING_PASSES = 5;

const TRIES_WITHOUT_COPY = 2;

/** The plan does not fail as its stored run did, perhaps because the program has been fixed. */
class StaleRecording extends Error {}
/** The smallest plan loses nothing if its final reads wait as long as the plan says. */
class OnlyLag extends Error {}

/** The workers of a service may look for jobs only every few seconds. In ms. */
const SERVICE_SETTLE_MS = 5000;

/**
 * Preserves the first finding that the plan's `expect` lists, or else the first one that the plan shows. Returns undefined
 * if the plan shows no finding, or its first run is aborted. The shrunk plan is an ordinary
 * standalone plan that normally lists its operations and faults, and expects `invalid`.
 */
export async function shrinkRun(plan: Plan, options: ShrinkOptions): Promise<ShrinkResult | undefined> {
  const { catalogue, budget, onProgress = () => undefined, trial = selectTrialRunner(plan) } = options;
  const signal = options.signal ?? new AbortController().signal;
  const begin = performance.now();
  const elapsed = (): number => performance.now() - begin;
  const system = systemEntryOf(plan, catalogue);
  const keptRuns = new KeptRuns(options.keepFolder);
  const run = (candidate: Plan, settings?: TrialOptions): Promise<TrialRun> =>
    trial.run(withStoredWeights(candidate, catalogue), { signal, ...keptRuns.runOptions, ...settings });
  const isTraced = trial.isDeterministic && trial.cost === 'processes';
  const brief = trial.cost === 'thread' ? options.brief : undefined;
  let result: FailingRun | undefined;
  const closeTracers = enableTracerReuse();
  try {
    const failing = prepareForShrinking(plan, resolveExecutionMode(plan).ordersMessages);
    const [expectedSignature] = plan.expectedFindings ?? [];
    const tries = {
      times: trial.isDeterministic ? 1 : INITIAL_RUNS,
      signal,
      isStrict: options.isStrict === true,
      known: brief?.known,
    };
    const stored = isTraced ? storedFailure(failing, expectedSignature, options.recorded) : undefined;
    const original = stored ?? (await firstFailure(failing, expectedSignature, run, tries));
    if (original === undefined) return undefined;
    const runAside = (candidate: Plan): Promise<TrialRun> => trial.run(candidate, { signal });
    const copied =
      isTraced && (await isCopyWorthwhile(original.plan, original.run, catalogue, runAside))
        ? await firstFailure({ ...original.plan, fromCopy: true }, signatureOf(original.finding), run, {
            ...tries,
            isStrict: true,
          })
        : undefined;
    const first = copied ?? original;
    const { finding } = first;
    const isOutage = traitsOfCheck(finding.checker).proof === 'outage';
    const start = { run: first.run, plan: isOutage ? first.plan : withoutOutageLimit(first.plan) };
    // In real time, the operation that first observes a wrong order varies from run to run.
    const findingIn = (trialRun: TrialRun): Finding | undefined =>
      trial.isDeterministic
        ? sameFinding(trialRun, signatureOf(finding), brief?.known)
        : matchingFinding(trialRun, finding);
    let cutOff: TrialOptions['cutOff'];
    const onFailing = (smaller: FailingRun): void => {
      keptRuns.removeAllBut(smaller);
      if (isTraced && experimentOf(plan).isTimed) cutOff = cutOffAfter(smaller.run, finding);
    };
    onFailing(start);
    const settle = isServicePlan(plan) ? SERVICE_SETTLE_MS + lastProgressOf(start.run) : SETTLE_MS;
    // Work that is done twice may show only after the lease of a job has ended.
    const showsInHaste = async (): Promise<boolean> => {
      if (lateWorkOf(plan) !== 'awaited' || MISSING_WORK_KINDS.includes(withoutCause(finding.kind)))
        return true;
      const hastyRun = await run({ ...start.plan, settle });
      keptRuns.discard(hastyRun);
      return findingIn(hastyRun) !== undefined;
    };
    // A run that fails such a check waits out all of `settle`. A workload's own check may fail for any reason.
    const { awaits } = traitsOfCheck(finding.checker);
    const isHasty =
      isTraced &&
      options.waitsInFull !== true &&
      ((awaits !== undefined && awaits !== 'backlog') || finding.kind === 'write not applied') &&
      (failing.settle ?? Infinity) > settle &&
      (await showsInHaste());
    const tryCandidate = (candidate: Plan, runSignal: AbortSignal): Promise<TrialRun> =>
      run(isHasty ? { ...candidate, settle } : candidate, {
        signal: runSignal,
        cutOff,
        isQuick: brief !== undefined,
      });
    const isList = experimentOf(plan).name === 'list';
    const passes = isList ? requestListPasses(finding, system) : selectShrinkPasses(system, finding, trial);
    const shows = (trialRun: TrialRun): boolean =>
      findingIn(trialRun) !== undefined && (!isList || showsAsMuch(trialRun, start.run, finding.kind));
    const runInTime = async (candidate: Plan, runSignal: AbortSignal): Promise<TrialRun | undefined> => {
      if (trial.cost === 'thread') return tryCandidate(candidate, runSignal);
      if (!isRunnable(candidate, catalogue)) return undefined;
      return runBefore(begin + budget, runSignal, (limited) => tryCandidate(candidate, limited)).catch(
        (error: unknown) => {
          if (error instanceof OutOfTimeError) return undefined;
          throw error;
        },
      );
    };
    const found = await search(start, shows, {
      run: runInTime,
      ...(!isList && {
        accepts: quorumGuard(start, async (faultless) => {
          const probe = await runInTime(faultless, signal);
          if (probe !== undefined) keptRuns.discard(probe);
          return probe;
        }),
      }),
      jobs: isTraced ? (options.jobs ?? 1) : 1,
      passes: first === stored ? passes.toSpliced(TRUSTING_PASSES, 0, confirmationOf(start)) : passes,
      ...(brief && !isList && !isOutage && briefPasses(passes, system, finding)),
      // In real time, a candidate that passed once gets a second run.
      ...(trial.cost === 'processes' && { retriesPerStage: trial.isDeterministic ? [0] : [0, 1] }),
      // A run of a list has many trials already.
      ...(isList && { retriesPerStage: [0] }),
      // Lasting faults leave little to the timing of messages, and each try is long.
      ...(isOutage && { retriesPerStage: [0] }),
      hasTimeLeft: () => elapsed() < budget,
      signal,
      onProgress,
      onFailing,
      onMissed: (missed) => keptRuns.discard(missed),
    });
    if (first === stored && found.smallestRun === start) throw new StaleRecording();
    // A plan that lists thousands of operations may exceed the size limit for plan files. Fall back to the plan with
    // generated operations then.
    result =
      stringifyPlan(found.smallestRun.plan).length > MAX_CHARS
        ? found.smallestGeneratedRun
        : found.smallestRun;
    if (isHasty && result !== start) {
      // Only this run shows that the elements are lost and not late, so it is made even after an interruption.
      const whole = await run(result.plan, { signal: new AbortController().signal });
      result = findingIn(whole) && { ...result, run: whole };
      if (result === undefined) throw new OnlyLag();
    } else if (cutOff !== undefined && isCutOff(result.run.history)) {
      // The result must replay, and a replay has no cut-off.
      const whole = await run(result.plan, { signal: abortAfterGrace(signal) });
      if (findingIn(whole) !== undefined) result = { ...result, run: whole };
    }
    // A plan that starts from nothing is easier to reproduce by hand.
    let needsCopy = false;
    for (
      let draw = 0;
      draw < TRIES_WITHOUT_COPY && result.plan.fromCopy === true && !signal.aborted && elapsed() < budget;
      draw++
    ) {
      const { fromCopy: _, ...rest }: Plan = result.plan;
      const fromNothing: Plan = draw === 0 ? rest : { ...rest, seeds: { ...rest.seeds, network: draw } };
      const whole = await run(fromNothing);
      if (findingIn(whole) !== undefined) result = { plan: fromNothing, run: whole };
      needsCopy = result.run !== whole && copied === undefined && !signal.aborted;
    }
    const { plan: smallest, run: smallestRun } = result;
    const held =
      smallestRun.held &&
      (await withOrigins(smallestRun.held, async (list) => {
        const rerun = await run({ ...smallest, holds: { list, findsOrigins: true } });
        return findingIn(rerun) && rerun.held;
      }));
    const targetSignature = expectedSignature ?? signatureOf(finding);
    const violation = findingIn(smallestRun) ?? finding;
    return {
      ...found,
      smallestRun: {
        plan: withStoredWeights(withExpectedFinding(smallest, violation, findingsOf(smallestRun)), catalogue),
        run: { ...smallestRun, ...(held && { held }) },
      },
      start: copied ? original : start,
      needsCopy,
      violation,
      targetSignature,
      isSameFailure: sameFinding(result.run, targetSignature, brief?.known) !== undefined,
      elapsedMs: elapsed(),
    };
  } catch (error) {
    if (!(error instanceof StaleRecording || error instanceof OnlyLag)) throw error;
    const change = error instanceof OnlyLag ? { waitsInFull: true } : { recorded: undefined };
    return signal.aborted
      ? undefined
      : await shrinkRun(plan, { ...options, ...change, budget: budget - elapsed() });
  } finally {
    await closeTracers();
    keptRuns.removeAllBut(result);
  }
}

/** Returns for how many ms the missing work shrank at the end of a run. A shorter wait would take that backlog for the failure. */
function lastProgressOf({ history, checks }: TrialRun): number {
  const ofReads = history.findLast(({ process, f }) => process === 'runner' && f === 'waited')?.value as
    | Waited
    | undefined;
  const { total = 0, idle = 0 } = ofReads ?? detailsOf(checks, 'settled-state')?.waited ?? {};
  return total - idle;
}

const confirmationOf = (stored: FailingRun): Pass => ({
  name: 'the original again',
  async shrink(from, attempt) {
    const confirmed = from === stored ? await attempt(from.plan) : from;
    if (confirmed === undefined) throw new StaleRecording();
    return confirmed;
  },
});

/**
 * Returns whether a candidate is still a valid plan. A program restricts its plans in ways that the passes do not know,
 * such as the nodes that each kind needs.
 */
function isRunnable(plan: Plan, catalogue: Catalogue): boolean {
  return revalidate(plan, catalogue).plan?.system.nodes === plan.system.nodes;
}

/** Maximum time in ms for Maelstrom nodes in lockstep to converge at the end of a run. */
const SETTLE_MS = 1000;

/** Maximum length of a plan name before the suffix `-shrunk` is added, since folder names have a length limit. */
const MAX_NAME_LENGTH = 93;

/** The few operations that another finding needs say nothing about outages. */
function withoutOutageLimit({ require: { outage: _, ...require }, ...plan }: Plan): Plan {
  return { ...plan, require };
}

function prepareForShrinking(plan: Plan, settlesSoon: boolean): Plan {
  const name = /-shrunk$/.test(plan.name) ? plan.name : `${plan.name.slice(0, MAX_NAME_LENGTH)}-shrunk`;
  // Drop `explore`: a plan found by exploration already has concrete values.
  const { explore: _, expectedFindings, ...fixed } = plan;
  const { outage } = plan.require;
  const require = { okOps: 1, ...(outage !== undefined && { outage }) };
  // A run that stops at a stale read cannot tell it from a loss, so a loss would shrink to a known stale read.
  const onViolation = expectedFindings?.[0]?.startsWith('linearizable: lost ') ? plan.onViolation : 'stop';
  const smaller: Plan = { ...fixed, name, expect: 'invalid', onViolation, require };
  return settlesSoon ? { ...smaller, settle: Math.min(plan.settle ?? SETTLE_MS, SETTLE_MS) } : smaller;
}
