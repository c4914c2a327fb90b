/** What the runs in virtual time have in common: their options, their recorder, and the driving of the experiment. */
import { chosenInvariants } from '../../../checkers/invariants/choices.ts';
import { onlineChecks } from '../../../checkers/online-checks.ts';
import type { FoundViolation } from '../../../checkers/linearizable/online.ts';
import type { RecordedFault } from '../../../nemesis/index.ts';
import type { Json, NodeId } from '../../../systems/contract.ts';
import type { Recorder } from '../../../history/recorder.ts';
import type { TraceListener } from '../../hosts/javascript/sim/draws.ts';
import type { SimHost } from '../../hosts/javascript/sim/index.ts';
import type { FateListener, SimOptions } from '../../hosts/javascript/sim/options.ts';
import { type Plan } from '../../plan/index.ts';
import type { Escape } from '../../hosts/javascript/sim/guard.ts';
import type { RunEvent } from './events.ts';
import { runExperiment } from './experiment/index.ts';
import type { ProcedureFunctions } from './experiment/procedures.ts';
import type { RunContext } from './load/make-load.ts';
import { longestDuration } from './load/final-limits.ts';
import { watchRequiredMarks } from './recorders/reached.ts';
import type { PhaseClock } from './phases.ts';
import { deriveStreamSeed } from './seeds.ts';
import { OnlineRecorder } from './recorders/online-recorder.ts';
import type { ProgramTraces } from './trial/traces.ts';

/** Slack after the longest possible run, ms of virtual time; past it the simulation counts as hung. */
const MARGIN_MS = 300_000;

export interface SimulationOptions extends Pick<SimOptions, 'onMark' | 'onChange' | 'probe' | 'discardsLog'> {
  /** `runSimulation` sets these two itself. */
  readonly procedures?: ProcedureFunctions;
  readonly procedureEscapes?: ReadonlySet<Escape>;
  /** Creates the recorder. `now` returns ns since the start. */
  readonly recorder: (now: () => number) => Recorder;
  /** Whether to check the history as it grows. The first violation ends the run if the plan says so. */
  readonly checksOnline: boolean;
  /** Ends the simulation early. */
  readonly signal: AbortSignal;
  /** If undefined, no events are emitted. */
  readonly onEvent: ((event: RunEvent) => void) | undefined;
  readonly onPhase?: PhaseClock['enter'] | undefined;
  readonly schedule?: readonly RecordedFault[] | undefined;
  readonly onLog?: (node: NodeId, ms: number, event: string, data: { readonly [key: string]: Json }) => void;
  readonly onFate?: FateListener;
  readonly trace?: TraceListener | undefined;
  /** Called after the run with the host in its final state. */
  readonly onEnd?: (host: SimHost) => void;
}

/** Result of a simulation, in addition to the history. */
export interface SimulationEnding {
  readonly schedule: readonly RecordedFault[];
  /** How often each mark was reached. */
  readonly marks: { readonly [mark: string]: number };
  /** Elapsed virtual time in ms. `events` is the number of simulation events in that time. */
  readonly virtual: number;
  readonly events: number;
  readonly messages?: readonly string[] | undefined;
  /** The size of all data that the nodes have sent to each other. */
  readonly sentBytes?: number | undefined;
  readonly traces?: Omit<ProgramTraces, 'output'> | undefined;
  /** The violation that an online check found, if any. */
  readonly onlineViolation: FoundViolation | undefined;
}

/** Returns the options of the host that do not depend on the kind of system. `now` returns its time in ms. */
export function simOptionsOf(
  plan: Plan,
  { probe, discardsLog, onLog, onFate, onMark, trace }: SimulationOptions,
  now: () => number,
): Omit<SimOptions, 'system' | 'nodes' | 'onEvent'> {
  return {
    config: { bugs: plan.system.bugs, options: plan.system.options },
    settings: plan.sim,
    seeds: {
      network: deriveStreamSeed(plan, 'network', 'network'),
      disks: deriveStreamSeed(plan, 'disks', 'disks'),
      nodes: deriveStreamSeed(plan, 'nodes', 'nodes'),
    },
    branches: plan.branches,
    probe,
    discardsLog,
    ...(onLog && { onLog: (node, event, data) => onLog(node, now(), event, data) }),
    ...(onFate && { onFate }),
    ...(onMark && { onMark }),
    ...(trace && { trace }),
  };
}

/** State of online checking. `signal` also aborts at the first violation if the plan says to stop. */
export interface OnlineCheckState {
  readonly signal: AbortSignal;
  readonly onlineViolation: () => FoundViolation | undefined;
}

/** Creates the recorder for a run in virtual time, with online checks if they are enabled. */
export function createCheckedRecorder(
  plan: Plan,
  { system, workload, timeline }: Omit<RunContext, 'host' | 'history'>,
  options: Pick<SimulationOptions, 'recorder' | 'checksOnline' | 'signal' | 'onEvent'>,
): OnlineCheckState & { readonly history: Recorder } {
  const stop = new AbortController();
  const signal = AbortSignal.any([options.signal, stop.signal]);
  const recorder = options.recorder(() => Math.round(timeline.now() * 1e6));
  let foundViolation: FoundViolation | undefined;
  const { model } = workload;
  const invariants = chosenInvariants(system.invariants, plan.system.invariants);
  const checks = options.checksOnline
    ? onlineChecks({ checks: plan.checks, model, invariants, isolation: plan.isolation })
    : undefined;
  const history = checks
    ? new OnlineRecorder(recorder, checks, (violation) => {
        foundViolation = violation;
        const stops = plan.onViolation === 'stop';
        options.onEvent?.({ kind: 'violation', violation, ms: timeline.now(), stops });
        if (stops) stop.abort();
      })
    : recorder;
  return { signal, onlineViolation: () => foundViolation, history };
}

/** Runs the experiment on a started host while `driveSimulation` advances virtual time. */
export async function runInVirtualTime(
  plan: Plan,
  stage: RunContext,
  {
    onEvent,
    onPhase,
    schedule,
    procedures,
  }: Pick<SimulationOptions, 'onEvent' | 'onPhase' | 'schedule' | 'procedures'>,
  { signal, onlineViolation }: OnlineCheckState,
  drive: <T>(limit: number, work: Promise<T>) => Promise<T>,
): Promise<Pick<SimulationEnding, 'schedule' | 'virtual' | 'onlineViolation'>> {
  const { host, timeline, history } = stage;
  const endController = new AbortController();
  watchRequiredMarks(
    plan.require.marks ?? [],
    host,
    history,
    AbortSignal.any([signal, endController.signal]),
  );
  onEvent?.({ kind: 'up', ms: timeline.now() });
  const limit = longestDuration(plan) + MARGIN_MS;
  try {
    const happened = await drive(
      limit,
      runExperiment(plan, stage, { signal, onEvent, onPhase, schedule, procedures }),
    );
    return { schedule: happened, virtual: timeline.now(), onlineViolation: onlineViolation() };
  } finally {
    // Node.js retains a derived signal while it has a listener, so waiting for an unreached mark would leak the run.
    endController.abort('over');
  }
}
