/**
 * Runs seeds whose nodes are processes, several side by side. The folder of a valid run is removed at once; any other
 * folder is named in the outcome.
 */
import { rmSync } from 'node:fs';
import pLimit from 'p-limit';
import { enableTracerReuse } from '../../../tracer/index.ts';
import type { Plan } from '../../plan/index.ts';
import type { RunEvent } from '../../run/plan/events.ts';
import { PhaseClock } from '../../run/plan/phases.ts';
import { createCoverageTrialRunner } from '../../run/plan/trial/covering.ts';
import { MissingFunctionError, ProgramSetupError } from '../../../platform/node/setup-error.ts';
import { userErrorText } from '../../../platform/node/user-error.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { createNewInputFilter, inputDigestsOf } from '../../store/inputs.ts';
import { withFallback } from './fallback.ts';
import { withReducedPlanRetry } from './omissions.ts';
import { withStallRetry } from './stalls.ts';
import { withBreakpointFallback } from './noticed-breakpoints.ts';
import { folderOf } from '../../run/subject.ts';
import { outcomeOf, type SeedOutcome } from '../outcome.ts';
import type { SeedRunnerPool } from './threads.ts';

export interface ProcessesOptions {
  /** Number of runs at a time. */
  readonly jobs: number;
  /** Timeout per seed in ms of wall time, excluding the time that the seed waits to start. Each round begins it anew. */
  readonly limit: number;
  /** The real-time host to use if the plan's host cannot run a seed. */
  readonly fallback?: Plan['host'] | undefined;
  /** Aborted when the user ends the campaign. A seed that is then cut short still counts if it has a finding. */
  readonly interruption?: AbortSignal;
  /** Called with what the user should know before a seed has ended. */
  readonly onNote?: (line: string) => void;
  /** Where run folders go. */
  readonly resultsFolder: string;
  /** Returns the commands that reproduce the run in `folder`. */
  readonly reproduce: (folder: string) => readonly string[];
}

export interface SeedProcessPool extends SeedRunnerPool {
  /** Says how far a running seed of a list has come, because one may take minutes. */
  status(): string | undefined;
}

export function createSeedProcessPool(options: ProcessesOptions): SeedProcessPool {
  const { jobs, limit, fallback, interruption, resultsFolder, reproduce } = options;
  const whenFree = pLimit(jobs);
  const running = new Map<AbortController, Promise<SeedOutcome>>();
  const closeTracers = enableTracerReuse();
  const covering = createCoverageTrialRunner();
  const newInputs = createNewInputFilter();
  const failingFunctions = new Set<string>();
  /** What each running seed of a list is doing, oldest first. */
  const stages = new Map<number, string>();
  let firstSeed: number | undefined;
  let isClosed = false;
  const discard = (outcome: SeedOutcome): void => removeFolder(folderOf(outcome));
  const runStarted = withReducedPlanRetry(withBreakpointFallback(runLimited, discard), discard);
  const runOnHost = withStallRetry(runStarted, discard);
  const runSeed = fallback === undefined ? runOnHost : withFallback(runOnHost, fallback, discard);
  return {
    run: (plan, signal) => whenFree(runSeed, plan, signal),
    status: () => [...stages.values()][0],
    async close() {
      isClosed = true;
      for (const stop of running.keys()) stop.abort();
      await Promise.all(running.values());
      await closeTracers();
    },
  };

  async function runLimited(plan: Plan, signal: AbortSignal): Promise<SeedOutcome> {
    if (signal.aborted || isClosed) return { kind: 'aborted' };
    const stop = new AbortController();
    const abort = (): void => stop.abort();
    const timer = setTimeout(abort, limit);
    signal.addEventListener('abort', abort, { once: true });
    const run = runOnce(plan, stop.signal, () => timer.refresh());
    running.set(stop, run);
    const outcome = await run;
    running.delete(stop);
    clearTimeout(timer);
    signal.removeEventListener('abort', abort);
    if (!stop.signal.aborted) return outcome;
    const isCancelled = signal.aborted || isClosed;
    // A seed that timed out or was interrupted may have shown a finding before.
    const keepsFindings = !isCancelled || interruption?.aborted === true;
    if (keepsFindings && outcome.kind === 'judged' && outcome.findings.length > 0) return outcome;
    removeFolder(folderOf(outcome));
    return isCancelled ? { kind: 'aborted' } : { kind: 'hung', limit };
  }

  function follow({ seed }: Plan, event: RunEvent): void {
    if (event.kind === 'scenario') stages.set(seed, `seed ${seed}: ${event.stage}`);
    if (event.kind === 'scenarios') {
      firstSeed ??= seed;
      stages.set(seed, `seed ${seed}: sending the list in order`);
    }
    if (event.kind !== 'notice') return;

    // Every seed of a list has the same notices, such as its expected duration.
    const { failing, text } = event;
    if (failing === undefined ? seed === firstSeed : !failingFunctions.has(failing))
      options.onNote?.(`seed ${seed}: ${printableLine(text)}`);
    if (failing !== undefined) failingFunctions.add(failing);
  }

  /** Runs one seed. Never rejects: an error becomes part of the outcome. */
  async function runOnce(plan: Plan, signal: AbortSignal, onRound: () => void): Promise<SeedOutcome> {
    let folder: string | undefined;
    const keepFolder = { resultsFolder, reproduce, onFolder: (path: string) => void (folder = path) };
    const phases = new PhaseClock();
    const onEvent = (event: RunEvent): void => {
      if (event.kind === 'phase') phases.enter(event.phase, event.steps);
      else if (event.kind === 'copied') phases.preparationSteps = event.steps;
      else if (event.kind === 'round') onRound();
      else follow(plan, event);
    };
    const outcome = await covering(plan, { signal, keepFolder, onEvent })
      .then((run): SeedOutcome => {
        const result = outcomeOf(run, plan.time, phases);
        if (result.kind !== 'judged' || folder === undefined) return result;
        return { ...result, inputs: newInputs(inputDigestsOf(folder)) };
      })
      .catch(crashOutcome);
    stages.delete(plan.seed);
    if (outcome.kind !== 'judged' || outcome.verdict !== 'valid')
      return { ...outcome, ...(folder && { folder }) };
    removeFolder(folder);
    return outcome;
  }
}

function removeFolder(folder: string | undefined): void {
  if (folder !== undefined) rmSync(folder, { recursive: true, force: true, maxRetries: 3 });
}

function crashOutcome(error: unknown): SeedOutcome {
  if (error instanceof MissingFunctionError)
    return { kind: 'crashed', error: error.message, isUsers: true, lacksFunction: true };
  if (error instanceof ProgramSetupError)
    return { kind: 'crashed', error: error.message, isUsers: true, isOwnExit: true };
  const text = userErrorText(error);
  if (text !== undefined) return { kind: 'crashed', error: text, isUsers: true };
  return { kind: 'crashed', error: error instanceof Error ? (error.stack ?? error.message) : String(error) };
}
