/** Connects the nemesis to an experiment: to its history, its clients and its dashboard. */
import type { Program, ProgramSystem } from '../../../../systems/program.ts';
import { actionOf } from '../../../../checkers/run/membership.ts';
import { isObject } from '../../../../history/json.ts';
import type { Entry } from '../../../../history/recorder.ts';
import { createBranching } from '../../../../nemesis/branching.ts';
import {
  assignLanes,
  runNemesis,
  runSchedule,
  type BrokenLink,
  type CalmGate,
  type ManualFaults,
  type RecordedFault,
} from '../../../../nemesis/index.ts';
import type { Plan } from '../../../plan/index.ts';
import { roundAlone } from '../../../plan/rounds.ts';
import type { RunHandle } from '../live.ts';
import { retryLimit } from '../load/final-limits.ts';
import { deriveStreamSeed } from '../seeds.ts';
import { actionSecretFilter } from '../../../secrets/action-values.ts';
import { withArgumentChecks } from './procedures.ts';
import type { Experiment } from './set-up.ts';

/**
 * Injects the faults of a round, or those that a recorded schedule has for it. `plan` is that round alone, and `earlierRound` its
 * number unless it is the last. Resolves when all faults are healed. `calm` holds them during calm periods.
 */
export function injectFaults(
  experiment: Experiment,
  plan: Plan,
  calm: CalmGate | undefined,
  earlierRound?: number,
): Promise<readonly RecordedFault[]> {
  const {
    stage,
    clients: { load },
    replies,
    stops,
    faultLog,
    liveControl,
    onEvent,
  } = experiment;
  const { system, host, timeline, history } = stage;
  const lastRound = 1 + (experiment.plan.rounds?.length ?? 0);
  const nth = earlierRound ?? lastRound;
  const schedule =
    experiment.schedule?.flatMap(({ round = { nth, at: 0 }, ...fault }) =>
      round.nth === nth ? shifted(fault, -round.at) : [],
    ) ??
    (plan.schedule && assignLanes(plan.schedule));
  let manualFaults: ManualFaults | undefined;

  const hideSecrets = actionSecretFilter((name, secret) => onEvent({ kind: 'secret', name, secret }));
  const start = timeline.now();
  const setting = {
    host,
    replies,
    clients: load.holds,
    calm,
    leaderRole: system.leaderRole,
    time: plan.time,
    branching: createBranching(plan.branches, () => timeline.now()),
    clock: {
      now: () => timeline.now() - start,
      sleepUntil: (ms: number, signal: AbortSignal) => timeline.sleepUntil(start + ms, signal),
    },
    record: (given: Entry) => {
      // Checkers take a successful `heal` for the end of all faults of the run.
      if (earlierRound !== undefined && given.f === 'heal' && given.type !== 'info') return;
      const mayHaveValues = experiment.procedures?.size && given.value !== undefined;
      const entry = mayHaveValues ? { ...given, value: hideSecrets(given.value!) } : given;
      const op = history.record(
        withDeclaredChange(entry, plan, (system as Partial<ProgramSystem>).program?.actions),
      );
      faultLog.push(op);
      onEvent({ kind: 'fault', op });
      if (liveControl === undefined || op.type === 'invoke') return;
      const states = host.nodes.map((node) => ({ node, state: host.state(node) }));
      onEvent({ kind: 'states', states, ms: timeline.now() });
    },
    signal: stops.loadSignal,
    procedures: experiment.procedures && {
      modules: withArgumentChecks(experiment.procedures, experiment.plan, system),
      stallLimit: retryLimit(plan),
      seed: deriveStreamSeed(plan, 'faults', 'procedures'),
      abortSignal: stops.signal,
    },
    ...(liveControl && {
      onManualFaults: (controls: ManualFaults) => void (manualFaults = controls),
      onLinks: (links: readonly BrokenLink[]) => onEvent({ kind: 'links', links, ms: timeline.now() }),
    }),
  };

  const injecting = schedule
    ? runSchedule({ schedule, ...setting })
    : runNemesis({
        entries: plan.nemesis,
        seed: deriveStreamSeed(plan, 'faults', 'nemesis'),
        // The earlier rounds share the lanes after those of the last.
        firstLane: earlierRound === undefined ? 0 : roundAlone(experiment.plan).nemesis.length,
        ...setting,
      });
  liveControl?.onHandle(createRunHandle(experiment, () => manualFaults));
  if (lastRound === 1) return injecting;

  const round = { nth, at: start - experiment.start };
  return injecting.then((faults) => faults.map((fault) => ({ ...shifted(fault, round.at), round })));
}

const shifted = (fault: RecordedFault, ms: number): RecordedFault => ({
  ...fault,
  at: Math.max(0, fault.at + ms),
  until: Math.max(0, fault.until + ms),
});

/** Records with the start of an action whether it changes the members, if the plan or the system says so. */
function withDeclaredChange(entry: Entry, { system }: Plan, actions: Program['actions']): Entry {
  const { f, type, value } = entry;
  if (f !== 'do.start' || type !== 'invoke' || !isObject(value)) return entry;
  const changesMembers =
    (system.described ?? system.extension)?.changesMembers?.[actionOf(value)] ??
    actions?.[actionOf(value)]?.changesMembers;
  return typeof changesMembers === 'boolean' ? { ...entry, value: { ...value, changesMembers } } : entry;
}

/** Creates the dashboard's control handle. Commands that take effect are recorded in the history. */
function createRunHandle(
  { stage: { timeline, history }, clients: { load }, stops, onEvent }: Experiment,
  manualFaults: () => ManualFaults | undefined,
): RunHandle {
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
    startFault: (entry) => !stops.hasEndedEarly() && (manualFaults()?.start(entry) ?? false),
    healFault: () => manualFaults()?.heal(),
    end: stops.endEarly,
  };
}
