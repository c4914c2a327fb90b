/** Creates what lasts through all phases of an experiment: its clients, its polls of statuses, and the ways to stop it. */
import { excusesOf } from '../../../../checkers/run/fault-excuses.ts';
import { FaultLog } from '../../../../checkers/run/faults.ts';
import type { Recorder } from '../../../../history/recorder.ts';
import type { RecordedFault } from '../../../../nemesis/index.ts';
import { Occurrences } from '../../../../nemesis/moments/occurrences.ts';
import type { Plan } from '../../../plan/index.ts';
import { ServingNodes } from '../convergence/serving-nodes.ts';
import type { RunEvent } from '../events.ts';
import type { CutOff } from '../executor.ts';
import type { LiveControl } from '../live.ts';
import type { FinalPhase } from '../load/final-context.ts';
import { makeLoad, type LoadContext, type RunContext } from '../load/make-load.ts';
import { nodesNeededByClients } from '../load/needed-nodes.ts';
import { PerSecondStats } from '../load/per-second-stats.ts';
import {
  needsFrequentPolls,
  POLL_INTERVAL_MS,
  pollStatuses,
  shouldRecordStatuses,
  TRACE_EVERY_MS,
  type PolledNode,
} from '../recorders/statuses.ts';
import { watchOutages } from '../recorders/outage-watch.ts';
import { recordStalls } from '../recorders/stalls.ts';
import type { PhaseClock } from '../phases.ts';
import type { ProcedureFunctions } from './procedures.ts';
import { Stops } from './stops.ts';

export interface ExperimentOptions {
  /** Ends the experiment early. Faults are healed, and the final reads are skipped. */
  readonly signal: AbortSignal;
  /** If undefined, no events are emitted and no per-second statistics are collected. */
  readonly onEvent: ((event: RunEvent) => void) | undefined;
  readonly onPhase?: PhaseClock['enter'] | undefined;
  /** Faults recorded in another run, replayed instead of the plan's faults. */
  readonly schedule?: readonly RecordedFault[] | undefined;
  /** For a live observer such as the dashboard: more events, and control of the run. */
  readonly liveControl?: LiveControl | undefined;
  readonly cutOff?: CutOff | undefined;
  readonly procedures?: ProcedureFunctions | undefined;
  /** Called if a client or the workload throws, and must abort `signal`. Without this callback the error propagates. */
  readonly onFailure?: ((error: unknown) => void) | undefined;
}

export interface Experiment extends Pick<ExperimentOptions, 'schedule' | 'liveControl' | 'procedures'> {
  readonly plan: Plan;
  readonly stage: RunContext;
  readonly clients: ReturnType<typeof makeLoad>;
  /** The successful writes, after which a fault can be timed. */
  readonly replies: Occurrences;
  readonly statuses: StatusPolls;
  readonly stops: Stops;
  readonly faultLog: FaultLog;
  readonly finalContext: Pick<FinalPhase, 'servingNodes' | 'excuses'>;
  /** When the experiment began on the timeline, in ms. */
  readonly start: number;
  readonly onEvent: (event: RunEvent) => void;
  /** When the first operation succeeded, which tells how fast the system is. */
  firstSuccessMs(): number | undefined;
  /** Starts the load of a round, which is given as a plan of its own. Returns the time from which it counts. */
  beginRound(round: Plan, nth: number): number;
  /**
   * Keeps the load of a round running until writes succeed again, if the plan limits outages. The round's end only reads at first, so an
   * outage that outlasted the round would go unmeasured. Resolves with false if an outage has exceeded the limit.
   */
  awaitService(): Promise<boolean>;
  /** Called when no further round follows. */
  endRounds(): void;
  tearDown(): Promise<void>;
}

interface OutageWatch extends Pick<Experiment, 'awaitService'> {
  readonly push: ReturnType<typeof watchOutages>;
}

/** An outage that begins with a heal must have time to exceed the limit. */
const LIMITS_PER_WAIT = 1.25;

interface StatusPolls {
  readonly areRecorded: boolean;
  /** Resolves when the last poll has ended, and rejects if a poll has failed. */
  stop(): Promise<void>;
}

export function setUp(plan: Plan, context: LoadContext, options: ExperimentOptions): Experiment {
  const { schedule, liveControl, onFailure, onEvent = () => {} } = options;
  const roundCount = plan.rounds?.length ?? 0;
  let lastRoundStart: number | undefined;
  // The load rests between two rounds.
  const stops = new Stops(
    plan,
    context,
    options,
    () => lastRoundStart === undefined || clients.load.isRunning,
  );
  const servingNodes = new ServingNodes();
  const watch = startOutageWatch(plan, context, stops, liveControl && onEvent, () => lastRoundStart);
  const record: Recorder['record'] = (entry) => {
    const op = stops.history.record(entry);
    servingNodes.push(op);
    watch?.push(op);
    return op;
  };
  const stage = { ...context, history: { record } };
  const { timeline, history } = stage;

  const seconds = options.onEvent && new PerSecondStats();
  const replies = new Occurrences(() => timeline.markSettled());
  let firstSuccessMs: number | undefined;
  const onFirstSuccess = (): void => onEvent({ kind: 'first-op', ms: (firstSuccessMs = timeline.now()) });
  const clients: Experiment['clients'] = makeLoad(plan, stage, seconds, replies, onFirstSuccess, onFailure);

  const needed = nodesNeededByClients(plan, stage.system);
  if (needed !== undefined) history.record({ process: 'host', type: 'info', f: 'needed', value: needed });

  const start = timeline.now();
  const statuses = startStatusPolls(plan, stage, stops.signal, liveControl && onEvent);
  stops.watchSteps();
  const endStallWatch = timeline.isVirtual ? undefined : recordStalls(timeline, history);

  const faultLog = new FaultLog();
  return {
    plan,
    stage,
    clients,
    replies,
    statuses,
    stops,
    faultLog,
    finalContext: { servingNodes, excuses: (wait = plan.settle) => excusesOf(faultLog.faults, wait) },
    start,
    schedule,
    liveControl,
    procedures: options.procedures,
    onEvent,
    firstSuccessMs: () => firstSuccessMs,
    beginRound(round, nth) {
      if (nth === 1)
        seconds?.start(timeline, (second) => onEvent({ kind: 'second', second, ms: timeline.now() }));
      const isLast = nth > roundCount;
      const begin = roundCount === 0 ? start : timeline.now();
      if (isLast) lastRoundStart = begin;
      if (roundCount > 0) {
        history.record({ process: 'runner', type: 'info', f: 'round', value: nth });
        onEvent({ kind: 'round', nth, ms: begin });
      }
      clients.load.start(isLast ? undefined : clients.sourceOf(round));
      return begin;
    },
    awaitService: async () => (await watch?.awaitService()) ?? true,
    endRounds: () => void (lastRoundStart ??= Infinity),
    async tearDown() {
      stops.close();
      endStallWatch?.();
      const stopping = statuses.stop().catch(() => undefined);
      seconds?.stop();
      clients.load.close();
      await stopping;
    },
  };
}

/** Returns undefined if neither a dashboard nor the plan needs to know about outages during the run. */
function startOutageWatch(
  plan: Plan,
  { timeline, system }: LoadContext,
  stops: Stops,
  onLiveEvent: ((event: RunEvent) => void) | undefined,
  lastRoundStart: () => number | undefined,
): OutageWatch | undefined {
  const enoughAfter = timeline.isVirtual ? plan.enoughAfter : undefined;
  const roundLimit = plan.rounds && plan.require.outage;
  if ((enoughAfter ?? roundLimit ?? onLiveEvent) === undefined) return undefined;

  let served: AbortController | undefined;
  let longest = 0;
  const hasRunEnough = (): boolean =>
    timeline.now() >= (lastRoundStart() ?? Infinity) + (enoughAfter ?? Infinity);
  const push = watchOutages(plan, {
    leaderRole: system.leaderRole,
    onLengths(lengths) {
      longest = lengths.longest;
      onLiveEvent?.({ kind: 'outage', ...lengths, ms: timeline.now() });
    },
    isLate: () => served !== undefined || hasRunEnough(),
    onEnough() {
      if (served) return served.abort();
      // A write that began in the wait after an earlier round may complete later, and must not end the run.
      // The end is deferred, because the write that causes it is still being recorded.
      if (hasRunEnough() && !stops.hasEndedEarly()) timeline.setImmediate(stops.endEarly);
    },
  });
  return {
    push,
    async awaitService() {
      if (roundLimit === undefined) return true;
      served = new AbortController();
      const signal = AbortSignal.any([stops.loadSignal, served.signal]);
      await timeline.sleepUntil(timeline.now() + LIMITS_PER_WAIT * roundLimit, signal);
      served = undefined;
      return longest <= roundLimit;
    },
  };
}

/** `onLiveEvent` is present if a dashboard shows the statuses. */
export function startStatusPolls(
  plan: Plan,
  stage: RunContext,
  signal: AbortSignal,
  onLiveEvent: ((event: RunEvent) => void) | undefined,
): StatusPolls {
  if (!shouldRecordStatuses(plan) && onLiveEvent === undefined)
    return { areRecorded: false, stop: async () => {} };

  const intervalMs = needsFrequentPolls(plan) || onLiveEvent ? POLL_INTERVAL_MS : TRACE_EVERY_MS;
  const onPolled =
    onLiveEvent && ((look: PolledNode) => onLiveEvent({ kind: 'look', look, ms: stage.timeline.now() }));

  const end = new AbortController();
  const polling = pollStatuses(stage, { intervalMs, onPolled }, AbortSignal.any([signal, end.signal]));
  // `stop` reports a failure. Until then, it must not be an unhandled rejection.
  polling.catch(() => undefined);
  return { areRecorded: true, stop: () => (end.abort('over'), polling) };
}
