/**
 * Runs an experiment on a started host: applies load, injects faults, heals them and performs the final reads. The
 * experiment only records the history; the judge checks the history afterwards.
 *
 * The timeline is the only clock used, so the same experiment runs on child processes and in a simulation.
 */
import { createBranching } from '../../../nemesis/branching.ts';
import {
  assignLanes,
  CalmGate,
  runNemesis,
  runSchedule,
  type BrokenLink,
  type ManualFaults,
  type RecordedFault,
} from '../../../nemesis/index.ts';
import type { NemesisContext } from '../../../nemesis/nemesis.ts';
import { Occurrences } from '../../../nemesis/moments/occurrences.ts';
import { isProgram } from '../../../systems/program.ts';
import type { Entry } from '../../../history/recorder.ts';
import type { Host, HostEvent } from '../../hosts/host.ts';
import type { Plan } from '../../plan/index.ts';
import { watchForEarlyEnd } from './early-end.ts';
import type { RunEvent } from './events.ts';
import type { CutOff } from './executor.ts';
import { runCalmPeriods, runWithheldLoad } from './load/calm-periods.ts';
import { recordUnreadyNodes, runCalmPeriod, runFinalOperations, untilAborted } from './load/final-phase.ts';
import { nodesNeededByClients } from './load/needed-nodes.ts';
import type { LiveControl, RunHandle } from './live.ts';
import type { Load } from './load/load.ts';
import { makeLoad, type RunContext } from './load/make-load.ts';
import { PerSecondStats } from './load/per-second-stats.ts';
import { restartAgain } from './second-restart.ts';
import { deriveStreamSeed } from './seeds.ts';
import { watchSteps } from './step-limit.ts';
import {
  needsFrequentPolls,
  POLL_INTERVAL_MS,
  pollStatuses,
  shouldRecordStatuses,
  recordStatuses,
  TRACE_EVERY_MS,
  type PolledNode,
} from './recorders/statuses.ts';
import type { Excuse } from '../../../checkers/omissions.ts';
import { excusesOf } from '../../../checkers/run/fault-excuses.ts';
import { FaultLog } from '../../../checkers/run/faults.ts';
import { actionOf } from '../../../checkers/run/membership.ts';
import { statusHider } from '../../plan/secrets/status-secrets.ts';
import { isObject } from '../../../history/json.ts';
import { isServicePlan } from '../../plan/system/service.ts';

export interface ExperimentOptions {
  /** Ends the experiment early. Faults are healed, and the final reads are skipped. */
  readonly signal: AbortSignal;
  /** If undefined, no events are emitted and no per-second statistics are collected. */
  readonly onEvent: ((event: RunEvent) => void) | undefined;
  /** Faults recorded in another run, replayed instead of the plan's faults. */
  readonly schedule?: readonly RecordedFault[] | undefined;
  /** For a live observer such as the dashboard: more events, and control of the run. */
  readonly liveControl?: LiveControl | undefined;
  readonly cutOff?: CutOff | undefined;
  /** Called if a client or the workload throws, and must abort `signal`. Without this callback the error propagates. */
  readonly onFailure?: ((error: unknown) => void) | undefined;
}

interface EventReporter {
  readonly onEvent: (event: RunEvent) => void;
}

const doNothing = (): void => {};

/** Converts a host event about a node that ended by itself to a history entry. */
export function hostEventToEntry(event: HostEvent): Entry {
  const { node, state, reason, ending, isRestarting, isUnready, wasServing } = event;
  const value = {
    ...(isRestarting !== undefined && { restarting: isRestarting }),
    ...(isUnready && { unready: true }),
    ...(wasServing && { serving: true }),
    ...(ending && { ending }),
  };
  const entry = { process: 'host', type: 'info', f: `node.${state}`, node, error: reason } as const;
  return Object.keys(value).length === 0 ? entry : { ...entry, value };
}

/** Runs the experiment. Resolves with the faults that were injected. */
export async function runExperiment(
  plan: Plan,
  context: RunContext,
  options: ExperimentOptions,
): Promise<readonly RecordedFault[]> {
  const earlyEnd = watchForEarlyEnd(plan, context, options, {
    endLoad: () => endEarly(),
    abort: () => overrun.abort(),
  });
  const stage = earlyEnd === undefined ? context : { ...context, history: earlyEnd.history };
  const { host, timeline, history } = stage;
  const { liveControl, onEvent = doNothing } = options;
  const limit = host.steps?.() === undefined ? undefined : plan.maxSteps;
  const overrun = new AbortController();
  const mayEndEarly = limit !== undefined || earlyEnd !== undefined;
  const signal = mayEndEarly ? AbortSignal.any([options.signal, overrun.signal]) : options.signal;
  const ms = (): number => timeline.now();
  const seconds = options.onEvent && new PerSecondStats();
  const replies = new Occurrences(() => timeline.markSettled());
  let firstSuccessMs: number | undefined;
  const { load, writes, succeededFunctions, countSuccessfulWrites } = makeLoad(
    plan,
    stage,
    seconds,
    replies,
    () => {
      firstSuccessMs = ms();
      onEvent({ kind: 'first-op', ms: firstSuccessMs });
    },
    options.onFailure,
  );
  const needed = nodesNeededByClients(plan, stage.system);
  if (needed !== undefined) history.record({ process: 'host', type: 'info', f: 'needed', value: needed });
  const start = ms();
  const isRecorded = shouldRecordStatuses(plan) || liveControl !== undefined;
  const interval = needsFrequentPolls(plan) || liveControl ? POLL_INTERVAL_MS : TRACE_EVERY_MS;
  const endController = new AbortController();
  const hide = liveControl && statusHider(plan.system);
  const onPolled =
    hide &&
    ((look: PolledNode) =>
      onEvent({ kind: 'look', look: { ...look, status: look.status && hide(look.status) }, ms: ms() }));
  const asking = isRecorded
    ? pollStatuses(stage, { intervalMs: interval, onPolled }, AbortSignal.any([signal, endController.signal]))
    : Promise.resolve();
  asking.catch(() => undefined); // awaited below; avoids an unhandled rejection until then
  // Aborted at the step limit, in a hopeless run, or when the user ends the run from the dashboard.
  const earlyEndController = new AbortController();
  const stopSignal =
    liveControl || mayEndEarly ? AbortSignal.any([signal, earlyEndController.signal]) : signal;
  const endEarly = (): void => {
    if (earlyEndController.signal.aborted || !load.isRunning) return;
    history.record({ process: 'runner', type: 'info', f: 'ended-early' });
    onEvent({ kind: 'ending', ms: ms() });
    earlyEndController.abort();
  };
  const stopWatching =
    limit === undefined
      ? doNothing
      : watchSteps({
          limit,
          steps: () => host.steps!()!,
          timeline,
          history,
          freeStepsPerMs: () => (!load.isRunning && isServicePlan(plan) ? limit / plan.time : 0),
          onLimit: endEarly,
          onOverrun: () => overrun.abort(),
        });
  const faultLog = new FaultLog();
  const excuses = (): readonly Excuse[] => excusesOf(faultLog.faults, plan.settle);
  let manualFaults: ManualFaults | undefined;
  try {
    seconds?.start(timeline, (second) => onEvent({ kind: 'second', second, ms: ms() }));
    load.start();
    const gate =
      plan.calmPeriods?.length && plan.calm !== 'none' && isProgram(stage.system)
        ? new CalmGate()
        : undefined;
    const breaking = injectFaults(
      plan,
      { ...stage, faultLog },
      { ...options, onEvent, signal: stopSignal },
      { replies, clients: load.holds, calm: gate },
      (controls) => (manualFaults = controls),
    );
    liveControl?.onHandle({
      ...createRunHandle(stage, load, () => manualFaults, earlyEndController.signal, onEvent),
      end: endEarly,
    });
    const timeUp = timeline.sleepUntil(start + plan.time, stopSignal);
    // A write during the last restart would repair the node before the idle period.
    const loadEnd = plan.calm === 'idle' ? timeUp.then(() => void load.pause()) : timeUp;
    const pace = (): number => firstSuccessMs ?? ms();
    const calming =
      gate &&
      runCalmPeriods(plan, { ...stage, gate, load, start, timeUp, pace, countSuccessfulWrites, excuses });
    const [happened, , unfinishedCalm] = await Promise.all([breaking, loadEnd, calming]);
    if (host.hasExitedInRestart !== undefined && haveAllNodesEnded(host))
      await restartAgain(host, happened, history);
    // Final reads are skipped if all nodes have ended, except in a simulation, where waiting is free and shows that the
    // system is stuck.
    if (!signal.aborted && (timeline.isVirtual || !haveAllNodesEnded(host))) {
      await untilAborted(load.drain(), signal, timeline);
      host.stopBackgroundFaults?.();
      if (host.hasExitedInRestart !== undefined)
        await untilAborted(restartAgain(host, happened, history), signal, timeline);
      const traffic = host.traffic?.();
      if (traffic !== undefined)
        history.record({ process: 'host', type: 'info', f: 'traffic', value: traffic });
      const phase = { ...stage, load, writes, succeededFunctions, faults: happened, excuses, signal };
      // A run that has ended early has few steps left, or nothing more to show.
      const calmKinds = earlyEndController.signal.aborted ? [] : [plan.calm, unfinishedCalm?.kind];
      const hasFinding =
        calmKinds.includes('idle') && (await runCalmPeriod(plan, 'idle', phase, firstSuccessMs));
      if (hasFinding && unfinishedCalm && plan.onViolation === 'continue')
        await runWithheldLoad(unfinishedCalm, phase);
      history.record({ process: 'runner', type: 'info', f: 'final-reads' });
      onEvent({ kind: 'final-reads', ms: ms() });
      let hasStatuses = false;
      const { hasWrite, stuckEntry } = await runFinalOperations(plan, phase, async (isStuck) => {
        // Record the interruption: a final read that was still being retried does not prove data loss.
        if (signal.aborted) history.record({ process: 'runner', type: 'info', f: 'interrupted' });
        endController.abort('over');
        await asking;
        hasStatuses = isStuck;
        // If nothing succeeded, the statuses help to say why.
        const isUnserved = succeededFunctions.size === 0 && isProgram(stage.system);
        if (!signal.aborted && (isRecorded || isStuck || isUnserved)) await recordStatuses(stage);
      });
      if (stuckEntry !== undefined) host.dumpNodes?.();
      if (stuckEntry !== undefined && !hasStatuses) await recordStatuses(stage);
      if (stuckEntry !== undefined) history.record(stuckEntry);
      else if (calmKinds.includes('loaded') && hasWrite)
        await runCalmPeriod(plan, 'loaded', phase, firstSuccessMs);
      if (isProgram(stage.system) && stuckEntry === undefined && !signal.aborted)
        await recordUnreadyNodes(phase);
    }
    return happened;
  } finally {
    stopWatching();
    earlyEnd?.close();
    endController.abort('over');
    seconds?.stop();
    load.close();
    await asking.catch(() => undefined);
  }
}

function haveAllNodesEnded(host: Host): boolean {
  return host.nodes.every((node) => ['halted', 'exited'].includes(host.state(node)));
}

/** Injects the faults of the plan or of a recorded schedule. Resolves when all faults are healed. */
function injectFaults(
  plan: Plan,
  { system, host, timeline, history, faultLog }: RunContext & { readonly faultLog: FaultLog },
  {
    signal,
    onEvent,
    liveControl,
    schedule = plan.schedule && assignLanes(plan.schedule),
  }: ExperimentOptions & EventReporter,
  { replies, clients, calm }: Pick<NemesisContext, 'replies' | 'clients' | 'calm'>,
  onManualFaults: (manualFaults: ManualFaults) => void,
): Promise<readonly RecordedFault[]> {
  const start = timeline.now();
  const setting = {
    host,
    replies,
    clients,
    calm,
    leaderRole: system.leaderRole,
    time: plan.time,
    branching: createBranching(plan.branches, () => timeline.now()),
    clock: {
      now: () => timeline.now() - start,
      sleepUntil: (ms: number, signal: AbortSignal) => timeline.sleepUntil(start + ms, signal),
    },
    record: (entry: Entry) => {
      const op = history.record(withDeclaredChange(entry, plan));
      faultLog.push(op);
      onEvent({ kind: 'fault', op });
      if (liveControl === undefined || op.type === 'invoke') return;
      const states = host.nodes.map((node) => ({ node, state: host.state(node) }));
      onEvent({ kind: 'states', states, ms: timeline.now() });
    },
    signal,
    ...(liveControl && {
      onManualFaults,
      onLinks: (links: readonly BrokenLink[]) => onEvent({ kind: 'links', links, ms: timeline.now() }),
    }),
  };
  return schedule
    ? runSchedule({ schedule, ...setting })
    : runNemesis({ entries: plan.nemesis, seed: deriveStreamSeed(plan, 'faults', 'nemesis'), ...setting });
}

/** Records with the start of an action whether it changes the members, if the plan says so. */
function withDeclaredChange(entry: Entry, { system }: Plan): Entry {
  const { f, type, value } = entry;
  if (f !== 'do.start' || type !== 'invoke' || !isObject(value)) return entry;
  const changesMembers = (system.described ?? system.extension)?.changesMembers?.[actionOf(value)];
  return typeof changesMembers === 'boolean' ? { ...entry, value: { ...value, changesMembers } } : entry;
}

/** Creates the dashboard's control handle. Commands that take effect are recorded in the history. */
function createRunHandle(
  { timeline, history }: RunContext,
  load: Load,
  manualFaults: () => ManualFaults | undefined,
  earlyEndSignal: AbortSignal,
  onEvent: EventReporter['onEvent'],
): Omit<RunHandle, 'end'> {
  const note = (f: string): void => void history.record({ process: 'runner', type: 'info', f });
  const reportPaused = (paused: boolean): void => onEvent({ kind: 'workload', paused, ms: timeline.now() });
  return {
    pauseWorkload() {
      if (!load.pause()) return;
      note('workload.paused');
      reportPaused(true);
    },
    resumeWorkload() {
      // Record before resuming, so that no operation appears to be invoked during the pause.
      if (!load.isPaused) return;
      note('workload.resumed');
      load.resume();
      reportPaused(false);
    },
    startFault: (entry) => !earlyEndSignal.aborted && (manualFaults()?.start(entry) ?? false),
    healFault: () => manualFaults()?.heal(),
  };
}
