/**
 * The nemesis: injects the faults of a plan into a running system, records each fault in the history, and heals
 * all faults at the end.
 *
 * Each entry of the plan is a lane with a process of its own, `nemesis-0`, `nemesis-1`, …, so faults of
 * several lanes overlap; manual faults use `nemesis-hand`, `nemesis-hand2`, …. A lane records:
 *
 *     invoke partition.start  {shape, direction, mode, for}      the requested parameters
 *     ok     partition.start  {about, targets, links}            active (links: partitions only;
 *                                                                impaired: the links of `delay` or `packet`, if only some;
 *                                                                mayHalt: nodes that are allowed to halt)
 *     invoke partition.stop
 *     ok     partition.stop   {observed, evidence}               undone; whether it took effect (idle:
 *                                                                there was nothing to affect)
 *
 * The actions and faults of a procedure have the processes `nemesis-0.1`, `nemesis-0.2`, …, and `procedure` in each value.
 * The `evidence` of its own stop says why it `gaveUp`, or that it was `abandoned` with the run, and lists the nodes that stay `stopped`. Each line that a script prints is an
 * `info` of `procedure.output`.
 *
 * A fault that could not be aimed (no leader, the node is down) is `ok` with `{skipped: why}` and has
 * no stop. A failed step is `info` with an `error`; a failed start is undone and has no stop either.
 * However the run ends, the process `nemesis` records `heal`: `ok` with `{settled: true}`, or `info` with the
 * errors of the changes that could not be undone.
 */
import { withChangeTimeouts } from './change-timeouts.ts';
import type { Branching } from './branching.ts';
import { reportBrokenLinks, type BrokenLink } from './broken-links.ts';
import type { CalmGate } from './calm-gate.ts';
import type { Clients } from './clients.ts';
import type { Clock } from './clock.ts';
import type { NemesisEntry } from './faults/index.ts';
import {
  distributeFaults,
  isManualLane,
  MANUAL_LANES,
  ManualFaultQueue,
  type ManualFaults,
} from './manual.ts';
import { Holds } from './holds.ts';
import type { NemesisHost } from './host.ts';
import { Lane, type NemesisRecord } from './lane.ts';
import { Occurrences } from './moments/occurrences.ts';
import { Procedures } from './procedures/procedures.ts';
import { StepMoments } from './procedures/step-moments.ts';
import type { ProcedureSupport } from './procedures/support.ts';
import type { LaneName, RecordedFault } from './recorded.ts';

export interface NemesisContext {
  readonly host: NemesisHost;
  readonly clients: Clients;
  /** The run's length, ms; everything is healed by then. */
  readonly time: number;
  readonly clock: Clock;
  readonly branching?: Branching | undefined;
  /** Present if the run has calm periods. */
  readonly calm?: CalmGate | undefined;
  readonly record: (entry: NemesisRecord) => void;
  /** Ends all lanes early and heals their faults. */
  readonly signal: AbortSignal;
  /** The `NodeStatus.role` of a leader. Defaults to `leader`. */
  readonly leaderRole?: string;
  /** Present if the plan has procedures. */
  readonly procedures?: ProcedureSupport | undefined;
  /** The source of the moment `after: reply`. */
  readonly replies?: Occurrences | undefined;
  /** Called with all cut or shaped links whenever they change. */
  readonly onLinks?: ((links: readonly BrokenLink[]) => void) | undefined;
  /** Receives the interface for manual faults. Not called if a replayed schedule already has manual faults. */
  readonly onManualFaults?: ((manualFaults: ManualFaults) => void) | undefined;
}

export interface NemesisOptions extends NemesisContext {
  readonly entries: readonly NemesisEntry[];
  readonly seed: number;
  /** The number of the first entry's lane. Defaults to 0, and does not affect which faults are drawn. */
  readonly firstLane?: number;
}

export interface ReplayOptions extends NemesisContext {
  readonly schedule: readonly RecordedFault[];
}

/**
 * Runs all lanes until the run's time is over or `signal` aborts, then heals everything. Resolves with the faults that
 * were injected. Rejects only after healing, and only if `record` or the clock throws.
 */
export function runNemesis({
  entries,
  seed,
  firstLane = 0,
  ...setting
}: NemesisOptions): Promise<readonly RecordedFault[]> {
  return runLanesThenHeal(setting, (nemesis) =>
    entries.map((entry, index) =>
      nemesis.lane(firstLane + index, entry.timing.until, index).runEntry(entry, seed),
    ),
  );
}

/** Replays a recorded schedule with the same times, nodes and links. */
export function runSchedule({ schedule, ...setting }: ReplayOptions): Promise<readonly RecordedFault[]> {
  const lanes = new Map<LaneName, RecordedFault[]>();
  for (const fault of [...schedule].sort((a, b) => a.at - b.at)) {
    lanes.getOrInsert(fault.lane, []).push(fault);
  }
  const { onManualFaults, ...rest } = setting;
  return runLanesThenHeal(
    { ...rest, ...(![...lanes.keys()].some(isManualLane) && { onManualFaults }) },
    (nemesis) => [...lanes].map(([index, faults]) => nemesis.lane(index).replay(faults)),
  );
}

/** Starts the lanes, waits for all of them, and heals everything, however they ended. */
async function runLanesThenHeal(
  setting: NemesisContext,
  startLanes: (nemesis: Nemesis) => readonly Promise<void>[],
): Promise<readonly RecordedFault[]> {
  const nemesis = new Nemesis(setting);
  try {
    const lanes = [...startLanes(nemesis), ...nemesis.startManualLanes()].map((lane) =>
      lane.catch((error: unknown) => {
        nemesis.end();
        throw error;
      }),
    );
    const failed = (await Promise.allSettled(lanes)).find((lane) => lane.status === 'rejected');
    if (failed) throw failed.reason;
  } finally {
    nemesis.end();
    await nemesis.heal();
  }
  return nemesis.recordedFaults();
}

class Nemesis {
  readonly context: NemesisContext;
  readonly host: NemesisHost;
  readonly holds: Holds;
  /** Aborts when the run's time is over, the run is ended early or a lane fails. */
  readonly signal: AbortSignal;
  readonly faults: RecordedFault[] = [];
  readonly #actions = new Occurrences();
  readonly #steps = new StepMoments();
  readonly #procedures: Procedures;
  readonly #stopController = new AbortController();

  constructor(setting: NemesisContext) {
    this.context = setting;
    const host = withChangeTimeouts(setting.host, setting.clock);
    this.host = setting.onLinks ? reportBrokenLinks(host, setting.onLinks) : host;
    this.holds = new Holds(this.host, setting.clock);
    this.signal = AbortSignal.any([setting.signal, this.#stopController.signal]);
    this.#procedures = new Procedures(setting.procedures, this.signal);
    void setting.clock.sleepUntil(setting.time, this.signal).then(() => this.end());
  }

  /** Returns a lane that ends at `until`, or else with the run. */
  lane(name: LaneName, until = Infinity, streamName = name): Lane {
    const { context, host, holds } = this;
    return new Lane(
      name,
      {
        ...context,
        host,
        holds,
        actions: this.#actions,
        steps: this.#steps,
        procedures: this.#procedures,
        time: Math.min(context.time, until),
        signal: until < context.time ? this.#abortSignalAt(until) : this.signal,
        onFault: (fault) => this.faults.push(fault),
      },
      streamName,
    );
  }

  /** Returns a signal that aborts at `time`, or with the run. */
  #abortSignalAt(time: number): AbortSignal {
    const endController = new AbortController();
    void this.context.clock
      .sleepUntil(time, AbortSignal.any([this.signal]))
      .then(() => endController.abort('over'));
    return AbortSignal.any([this.signal, endController.signal]);
  }

  /**
   * Starts the lanes for manual faults, which last until the run ends. Returns no lane if `onManualFaults` is not set.
   */
  startManualLanes(): readonly Promise<void>[] {
    const { onManualFaults } = this.context;
    if (onManualFaults === undefined) return [];
    const queues = MANUAL_LANES.map(() => new ManualFaultQueue());
    onManualFaults(distributeFaults(queues));
    return MANUAL_LANES.map((name, at) => this.#runManualLane(queues[at]!, this.lane(name)));
  }

  async #runManualLane(queue: ManualFaultQueue, lane: Lane): Promise<void> {
    for (let count = 0; ; count++) {
      const manualFault = await queue.waitForFault(AbortSignal.any([this.signal]));
      if (manualFault === undefined) return;
      await lane.inject(manualFault.entry, {
        duration: Infinity,
        seed: 0,
        count,
        healSignal: manualFault.healSignal,
      });
      queue.endActiveFault();
    }
  }

  end(): void {
    this.#stopController.abort('over');
  }

  async heal(): Promise<void> {
    const { record } = this.context;
    const process = 'nemesis';
    let recordFailed: { readonly error: unknown } | undefined;
    try {
      record({ process, type: 'invoke', f: 'heal' });
    } catch (error) {
      // Heal the nodes even if the history cannot be written.
      recordFailed = { error };
    }
    const errors = await this.holds.releaseAll();
    if (recordFailed) throw recordFailed.error;
    if (errors.length === 0) record({ process, type: 'ok', f: 'heal', value: { settled: true } });
    else {
      record({ process, type: 'info', f: 'heal', value: { settled: false }, error: errors.join('; ') });
    }
  }

  recordedFaults(): readonly RecordedFault[] {
    return [...this.faults].sort((a, b) => a.at - b.at || laneSortKey(a.lane) - laneSortKey(b.lane));
  }
}

/** Sort key that puts the manual lanes last. */
function laneSortKey(lane: LaneName): number {
  return typeof lane === 'string' ? Number.MAX_SAFE_INTEGER : lane;
}
