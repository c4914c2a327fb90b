/**
 * Runs the plan's `calmPeriods`, which interrupt the faults of a run. Each lasts until the cluster has shown progress, so that
 * no later fault or write can repair it by chance. A period has no verdict of its own: if it lasts until the end of the run, the
 * final phase continues it and judges.
 */
import type { CalmGate } from '../../../../nemesis/index.ts';
import type { CalmKind, Plan } from '../../../plan/plan.ts';
import { awaitProgress } from '../convergence/calm.ts';
import { calmCluster } from './final-calm.ts';
import { untilAborted, type FinalPhase } from './final-context.ts';

const HEAL_POLL_MS = 50;
/** Without a sign of trouble, a leader is watched for at most this share of the run. */
const MAX_WATCH_SHARE = 1 / 8;

export interface CalmPeriodsOptions extends Pick<
  FinalPhase,
  'system' | 'host' | 'load' | 'history' | 'timeline' | 'excuses'
> {
  readonly gate: CalmGate;
  /** The value of `timeline.now()` at the start of the workload, from which a period's `at` counts. */
  readonly start: number;
  /** Returns the time until the first operation succeeded, in ms. */
  readonly pace: () => number;
  readonly countSuccessfulWrites: () => number;
  /** Resolves when the workload and the faults end. */
  readonly timeUp: Promise<void>;
}

interface UnfinishedPeriod {
  readonly kind: CalmKind;
  /** For how long it has paused the workload, in ms. */
  readonly withheldMs: number;
}

/** Resolves with the period that was still going on when the time was up, if any. */
export async function runCalmPeriods(
  plan: Plan,
  options: CalmPeriodsOptions,
): Promise<UnfinishedPeriod | undefined> {
  const { gate, load, history, timeline, start, timeUp } = options;
  const endController = new AbortController();
  const { signal } = endController;
  void timeUp.then(() => endController.abort('over'));
  const note = (f: string, value?: CalmKind): void =>
    void history.record({ process: 'runner', type: 'info', f, value });
  for (const { at, kind } of plan.calmPeriods ?? []) {
    await timeline.sleepUntil(start + at, signal);
    if (signal.aborted) return undefined;
    const began = timeline.now();
    note('calm.began', kind);
    // A pause would shift listed operations, which have their own times.
    const isPaused = kind === 'idle' && plan.workload.operations === undefined && load.pause();
    if (isPaused) note('workload.paused');
    const periodSignal = AbortSignal.any([signal, gate.beginPeriod()]);
    await untilAborted(watchPeriod(plan, kind, options, periodSignal), periodSignal, timeline);
    if (signal.aborted) return { kind, withheldMs: isPaused ? timeline.now() - began : 0 };
    note('calm.ended');
    gate.endPeriod();
    if (!isPaused || !load.isPaused) continue;
    note('workload.resumed');
    load.resume();
  }
  return undefined;
}

/** Runs the part of the workload that an idle period has withheld. Its finding may be known, and must not hide others. */
export async function runWithheldLoad(
  { withheldMs }: UnfinishedPeriod,
  { load, history, timeline, signal }: FinalPhase,
): Promise<void> {
  if (withheldMs === 0) return;
  history.record({ process: 'runner', type: 'info', f: 'workload.resumed' });
  load.reopen();
  await timeline.sleepUntil(timeline.now() + withheldMs, signal);
  await untilAborted(load.drain(), signal, timeline);
}

async function watchPeriod(
  plan: Plan,
  kind: CalmKind,
  options: CalmPeriodsOptions,
  signal: AbortSignal,
): Promise<void> {
  const { gate, timeline, countSuccessfulWrites } = options;
  while (gate.hasActiveFaults && !signal.aborted)
    await timeline.sleepUntil(timeline.now() + HEAL_POLL_MS, signal);
  const cluster = calmCluster(plan, options);
  // An excused node may never make progress, and would keep the faults away for the rest of the run.
  if (cluster === undefined || options.excuses().length > 0) return;
  const writeCount = countSuccessfulWrites();
  await awaitProgress({
    ...cluster,
    pace: options.pace(),
    maxWatch: MAX_WATCH_SHARE * plan.time,
    isServing: () => kind === 'idle' || writeCount === 0 || countSuccessfulWrites() > writeCount,
    timeline,
    signal,
  });
}
