/**
 * Runs an experiment on a started host. The experiment only records the history; the judge checks the history afterwards.
 * The timeline is the only clock used, so the same experiment runs on child processes and in a simulation.
 */
import { CalmGate, type RecordedFault } from '../../../../nemesis/index.ts';
import { isProgram } from '../../../../systems/program.ts';
import type { Host } from '../../../hosts/host.ts';
import type { CalmKind, Plan } from '../../../plan/plan.ts';
import { runCalmPeriods, runWithheldLoad } from '../load/calm-periods.ts';
import { runCalmPeriod } from '../load/final-calm.ts';
import { untilAborted, type FinalPhase } from '../load/final-context.ts';
import { recordUnreadyNodes, runFinalOperations, type FinalResult } from '../load/final-phase.ts';
import type { RunContext } from '../load/make-load.ts';
import { watchRoles } from '../load/roles.ts';
import type { Phase } from '../phases.ts';
import { recordStatuses } from '../recorders/statuses.ts';
import { restartAgain } from '../second-restart.ts';
import { injectFaults } from './faults.ts';
import { runRounds } from './rounds.ts';
import { roundAlone } from '../../../plan/rounds.ts';
import { setUp, type Experiment, type ExperimentOptions } from './set-up.ts';
import { askClosingQuestions } from '../load/closing-questions.ts';
import { serversOf, watchServers } from './idle-servers.ts';
import { runTrials } from '../races/index.ts';
import { generatesLoad } from '../../../../workloads/types.ts';

/**
 * Resolves with the faults that were injected. The phases are:
 *
 * 1. Apply the load and the faults of each round, until its time is up and every fault is healed.
 * 2. Quiesce: let the open operations finish, and restart the nodes that a fault has left down.
 * 3. Watch the idle cluster, if the plan asks for that: its nodes must catch up without a write.
 * 4. Perform the final reads and the final write.
 * 5. Watch the cluster under a light load, if the plan asks for that, and note the nodes that never became ready.
 * 6. Ask every node, key and function once more.
 */
export async function runExperiment(
  plan: Plan,
  context: RunContext,
  options: ExperimentOptions,
): Promise<readonly RecordedFault[]> {
  const { workload } = context;
  const enter = (phase: Phase): void => options.onPhase?.(phase, context.host.steps?.());
  if (!generatesLoad(workload)) {
    enter('faults');
    return runTrials(plan, context, options).finally(() => enter('ending'));
  }

  const roles = watchRoles(plan, context);
  if (roles !== undefined) await roles.whenKnown;
  const experiment = setUp(plan, { ...context, workload, roles }, options);
  try {
    const servers = serversOf(plan, context);
    const recordIdleServers = servers.length > 0 ? await watchServers(servers, experiment.stage) : undefined;
    enter('faults');
    const loadEnd = await applyLoadAndFaults(experiment);
    enter('ending');
    if (!hasFinalPhase(experiment)) return loadEnd.faults;

    const ending = await quiesce(experiment, loadEnd);
    if (recordIdleServers && !ending.phase.signal.aborted) await recordIdleServers();
    await watchIdleCluster(experiment, ending);
    const result = await performFinalOperations(experiment, ending);
    if (result.stuckEntry === undefined) await watchLoadedCluster(experiment, ending, result);
    if (result.unserving !== undefined && !experiment.stops.hasEndedEarly())
      await askClosingQuestions(plan, ending.phase, result.unserving);
    return loadEnd.faults;
  } finally {
    roles?.stop();
    await experiment.tearDown();
  }
}

interface LoadEnd {
  readonly faults: readonly RecordedFault[];
  /** A calm period of the plan's `calmPeriods` that was still going on when the time was up. */
  readonly unfinishedCalm: Awaited<ReturnType<typeof runCalmPeriods>> | undefined;
}

interface Ending extends Pick<LoadEnd, 'unfinishedCalm'> {
  readonly phase: FinalPhase;
  /** The kinds of calm period that the run still owes. */
  readonly calmKinds: readonly (CalmKind | 'none' | undefined)[];
}

async function applyLoadAndFaults(experiment: Experiment): Promise<LoadEnd> {
  const { plan, stage } = experiment;
  const { host, history } = stage;
  // Without rounds, the load must start in this tick, or the pinned seeds of simulations would take another course.
  const earlier = plan.rounds?.length ? await runRounds(experiment) : undefined;
  const last =
    earlier?.mayContinue === false ? await skipLastRound(experiment) : await runLastRound(experiment);

  const faults = [...(earlier?.faults ?? []), ...last.faults];
  if (host.hasExitedInRestart !== undefined && haveAllNodesEnded(host))
    await restartAgain(host, faults, history);
  return { ...last, faults };
}

/** The history still gets the heal that ends all faults. */
async function skipLastRound(experiment: Experiment): Promise<LoadEnd> {
  experiment.endRounds();
  const faults = await injectFaults(
    { ...experiment, schedule: undefined, liveControl: undefined },
    { ...experiment.plan, nemesis: [] },
    undefined,
  );
  return { faults, unfinishedCalm: undefined };
}

async function runLastRound(experiment: Experiment): Promise<LoadEnd> {
  const { stage, clients, stops } = experiment;
  const { excuses } = experiment.finalContext;
  const { timeline, system } = stage;
  const { load, countSuccessfulWrites } = clients;
  const plan = roundAlone(experiment.plan);
  const start = experiment.beginRound(plan, 1 + (experiment.plan.rounds?.length ?? 0));

  const hasCalmPeriods = Boolean(plan.calmPeriods?.length) && plan.calm !== 'none' && isProgram(system);
  const gate = hasCalmPeriods ? new CalmGate() : undefined;
  const injecting = injectFaults(experiment, plan, gate);

  const timeUp = timeline.sleepUntil(start + plan.time, stops.loadSignal);
  // A write during the last restart would repair the node before the idle period.
  const loading = plan.calm === 'idle' ? timeUp.then(() => void load.pause()) : timeUp;
  const pace = (): number => experiment.firstSuccessMs() ?? timeline.now();
  const calming =
    gate &&
    runCalmPeriods(plan, { ...stage, gate, load, start, timeUp, pace, countSuccessfulWrites, excuses });
  const [faults, , unfinishedCalm] = await Promise.all([injecting, loading, calming]);
  return { faults, unfinishedCalm };
}

/** If all nodes have ended, final reads would only wait. In a simulation that is free, and shows that the system is stuck. */
function hasFinalPhase({ stage: { host, timeline }, stops }: Experiment): boolean {
  return !stops.signal.aborted && (timeline.isVirtual || !haveAllNodesEnded(host));
}

async function quiesce(experiment: Experiment, { faults, unfinishedCalm }: LoadEnd): Promise<Ending> {
  const { plan, stage, clients, stops } = experiment;
  const { host, timeline, history } = stage;
  const { signal } = stops;

  await untilAborted(clients.load.drain(), signal, timeline);
  host.stopBackgroundFaults?.();
  if (host.hasExitedInRestart !== undefined)
    await untilAborted(restartAgain(host, faults, history), signal, timeline);

  const traffic = host.traffic?.();
  if (traffic !== undefined) history.record({ process: 'host', type: 'info', f: 'traffic', value: traffic });

  // A run that has ended early has few steps left, or nothing more to show.
  const calmKinds = stops.hasEndedEarly() ? [] : [plan.calm, unfinishedCalm?.kind];
  return {
    phase: { ...stage, ...clients, ...experiment.finalContext, faults, signal },
    calmKinds,
    unfinishedCalm,
  };
}

async function watchIdleCluster(
  experiment: Experiment,
  { phase, calmKinds, unfinishedCalm }: Ending,
): Promise<void> {
  if (!calmKinds.includes('idle')) return;

  const { plan } = experiment;
  const hasFinding = await runCalmPeriod(plan, 'idle', phase, experiment.firstSuccessMs());
  if (hasFinding && unfinishedCalm && plan.onViolation === 'continue')
    await runWithheldLoad(unfinishedCalm, phase);
}

async function performFinalOperations(
  { plan, stage, statuses, onEvent }: Experiment,
  { phase }: Ending,
): Promise<FinalResult> {
  const { host, history, timeline, signal, succeededFunctions, system } = phase;
  history.record({ process: 'runner', type: 'info', f: 'final-reads' });
  onEvent({ kind: 'final-reads', ms: timeline.now() });

  let wereReadsStuck = false;
  const result = await runFinalOperations(plan, phase, async (isStuck) => {
    // Record the interruption: a final read that was still being retried does not prove data loss.
    if (signal.aborted) history.record({ process: 'runner', type: 'info', f: 'interrupted' });
    await statuses.stop();
    wereReadsStuck = isStuck;

    // If nothing succeeded, the statuses help to say why.
    const isUnserved = succeededFunctions.size === 0 && isProgram(system);
    if (!signal.aborted && (statuses.areRecorded || isStuck || isUnserved)) await recordStatuses(stage);
  });

  if (result.stuckEntry !== undefined) {
    host.dumpNodes?.();
    if (!wereReadsStuck) await recordStatuses(stage);
    history.record(result.stuckEntry);
  }
  return result;
}

async function watchLoadedCluster(
  experiment: Experiment,
  { phase, calmKinds }: Ending,
  { hasWrite }: FinalResult,
): Promise<void> {
  if (calmKinds.includes('loaded') && hasWrite)
    await runCalmPeriod(experiment.plan, 'loaded', phase, experiment.firstSuccessMs());
  if (isProgram(phase.system) && !phase.signal.aborted) await recordUnreadyNodes(phase);
}

function haveAllNodesEnded(host: Host): boolean {
  return host.nodes.every((node) => ['halted', 'exited'].includes(host.state(node)));
}
