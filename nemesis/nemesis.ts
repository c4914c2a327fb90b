/**
 * The nemesis: injects the faults of a plan into a running system, records each fault in the history, and heals
 * all faults at the end.
 *
 * Each entry of the plan is a lane with a process of its own, `nemesis-0`, `nemesis-1`, …, so faults of
 * several lanes overlap; manual faults use the lane `nemesis-hand`. A lane records:
 *
 *     invoke partition.start  {shape, direction, mode, for}      the requested parameters
 *     ok     partition.start  {about, targets, links}            active (links: partitions only;
 *                                                                mayHalt: nodes that are allowed to halt)
 *     invoke partition.stop
 *     ok     partition.stop   {observed, evidence}               undone; whether it took effect (idle:
 *                                                                there was nothing to affect)
 *
 * A fault that could not be aimed (no leader, the node is down) is `ok` with `{skipped: why}` and has
 * no stop. A failed step is `info` with an `error`; a failed start is undone and has no stop either.
 * However the run ends, the process `nemesis` records `heal`: `ok` with `{settled: true}`, or `info` with the
 * errors of the changes that could not be undone.
 */
import type { Json, NodeId } from '../systems/contract.ts';
import { bounded } from './bounded.ts';
import { tellingLinks, type BrokenLink } from './broken-links.ts';
import type { Clock } from './clock.ts';
import type { Active } from './fault.ts';
import { aim, parametersOf, start, type NemesisEntry, type Effect } from './faults.ts';
import { linkText } from './grudge.ts';
import { HAND, HandQueue, type Hand } from './hand.ts';
import { errorText, Holds } from './holds.ts';
import type { NemesisHost } from './host.ts';
import { lengthOf, stream } from './random.ts';
import type { LaneName, RecordedFault } from './recorded.ts';
import { slots } from './schedule.ts';

/** A history entry recorded by the nemesis. */
export interface NemesisRecord {
  readonly process: string;
  readonly type: 'invoke' | 'ok' | 'info';
  readonly f: string;
  readonly value?: Json;
  readonly error?: string;
}

export interface Setting {
  readonly host: NemesisHost;
  /** The run's length, ms; everything is healed by then. */
  readonly time: number;
  readonly clock: Clock;
  readonly record: (entry: NemesisRecord) => void;
  /** Ends all lanes early and heals their faults. */
  readonly signal: AbortSignal;
  /** The `NodeStatus.role` of a leader. Defaults to `leader`. */
  readonly leaderRole?: string;
  /** Called with all cut or shaped links whenever they change. */
  readonly onLinks?: ((links: readonly BrokenLink[]) => void) | undefined;
  /** Receives the interface for manual faults. Not called if a replayed schedule already has manual faults. */
  readonly onHand?: ((hand: Hand) => void) | undefined;
}

export interface NemesisOptions extends Setting {
  readonly entries: readonly NemesisEntry[];
  readonly seed: number;
}

export interface ReplayOptions extends Setting {
  readonly schedule: readonly RecordedFault[];
}

/**
 * Runs all lanes until the run's time is over or `signal` aborts, then heals everything. Resolves with the faults that
 * were injected. Rejects only after healing, and only if `record` or the clock throws.
 */
export function runNemesis({ entries, seed, ...setting }: NemesisOptions): Promise<readonly RecordedFault[]> {
  return withLanes(setting, (nemesis) =>
    entries.map(async (entry, index) => {
      const times = stream(seed, index, 'times');
      const lane = nemesis.lane(index);
      let count = 0;
      const once = (duration: number, trigger: NodeId | undefined): Promise<void> =>
        lane.aimed(entry, duration, trigger, seed, count++);
      if (entry.timing.kind !== 'mark') {
        for (const { at, until } of slots(entry.timing, setting.time, times)) {
          await lane.sleepUntil(at);
          if (lane.over) return;
          await once(until - at, undefined);
        }
        return;
      }
      const { mark, every, after = 0 } = entry.timing;
      for (;;) {
        const node = await lane.reached(mark);
        if (node === undefined) break;
        if (after > 0) await lane.sleepUntil(setting.clock.now() + after);
        await once(lengthOf(entry.timing.for, times), node);
        await lane.sleepUntil(setting.clock.now() + lengthOf(every, times));
        if (lane.over) break;
      }
      if (count === 0) lane.skipped(entry, `no node reached ${mark}`);
    }),
  );
}

/** Replays a recorded schedule with the same times, nodes and links. */
export function runSchedule({ schedule, ...setting }: ReplayOptions): Promise<readonly RecordedFault[]> {
  const lanes = new Map<LaneName, RecordedFault[]>();
  for (const fault of [...schedule].sort((a, b) => a.at - b.at)) {
    lanes.set(fault.lane, [...(lanes.get(fault.lane) ?? []), fault]);
  }
  const { onHand, ...rest } = setting;
  return withLanes({ ...rest, ...(!lanes.has(HAND) && { onHand }) }, (nemesis) =>
    [...lanes].map(async ([index, faults]) => {
      const lane = nemesis.lane(index);
      for (const { at, until, effect } of faults) {
        await lane.sleepUntil(at);
        if (lane.over) return;
        await lane.replayed(effect, until);
      }
    }),
  );
}

/** Starts the lanes, waits for all of them, and heals everything, however they ended. */
async function withLanes(
  setting: Setting,
  startLanes: (nemesis: Nemesis) => readonly Promise<void>[],
): Promise<readonly RecordedFault[]> {
  const nemesis = new Nemesis(setting);
  try {
    const lanes = [...startLanes(nemesis), ...nemesis.byHand()].map((lane) =>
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
  return nemesis.happened();
}

class Nemesis {
  readonly setting: Setting;
  readonly host: NemesisHost;
  readonly holds: Holds;
  /** Aborts when the run's time is over, the run is ended early or a lane fails. */
  readonly signal: AbortSignal;
  readonly faults: RecordedFault[] = [];
  readonly #over = new AbortController();

  constructor(setting: Setting) {
    this.setting = setting;
    const host = bounded(setting.host, setting.clock);
    this.host = setting.onLinks ? tellingLinks(host, setting.onLinks) : host;
    this.holds = new Holds(this.host, setting.clock);
    this.signal = AbortSignal.any([setting.signal, this.#over.signal]);
    void setting.clock.sleepUntil(setting.time, this.signal).then(() => this.end());
  }

  lane(name: LaneName): Lane {
    return new Lane(this, name);
  }

  /** Starts the lane for manual faults, which lasts until the run ends. Returns no lane if `onHand` is not set. */
  byHand(): readonly Promise<void>[] {
    const { onHand } = this.setting;
    if (onHand === undefined) return [];
    const queue = new HandQueue();
    onHand(queue);
    return [this.#follow(queue, this.lane(HAND))];
  }

  async #follow(queue: HandQueue, lane: Lane): Promise<void> {
    for (let count = 0; ; count++) {
      const asked = await queue.next(this.signal);
      if (asked === undefined) return;
      await lane.aimed(asked.entry, Infinity, undefined, 0, count, asked.healed);
      queue.done();
    }
  }

  end(): void {
    this.#over.abort('over');
  }

  async heal(): Promise<void> {
    const { record } = this.setting;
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

  happened(): readonly RecordedFault[] {
    return [...this.faults].sort((a, b) => a.at - b.at || orderOf(a.lane) - orderOf(b.lane));
  }
}

/** Sort key that puts the manual lane last. */
function orderOf(lane: LaneName): number {
  return lane === HAND ? Infinity : lane;
}

/** Runs the faults of one plan entry, one at a time. */
class Lane {
  readonly #nemesis: Nemesis;
  readonly #name: LaneName;
  /** Derived from the nemesis's signal, because Node.js warns if one signal has many listeners. */
  readonly #signal: AbortSignal;

  constructor(nemesis: Nemesis, name: LaneName) {
    this.#nemesis = nemesis;
    this.#name = name;
    this.#signal = AbortSignal.any([nemesis.signal]);
  }

  get over(): boolean {
    return this.#signal.aborted;
  }

  sleepUntil(ms: number): Promise<void> {
    return this.#nemesis.setting.clock.sleepUntil(ms, this.#signal);
  }

  reached(mark: string): Promise<NodeId | undefined> {
    return this.#nemesis.host.reached(mark, this.#signal);
  }

  /** Aims and runs an entry's `count`th fault, for `duration` ms or until `healed` aborts. */
  async aimed(
    entry: NemesisEntry,
    duration: number,
    trigger: NodeId | undefined,
    seed: number,
    count: number,
    healed?: AbortSignal,
  ): Promise<void> {
    const { host, holds, setting } = this.#nemesis;
    const f = `${entry.fault}.start`;
    const asked = {
      ...parametersOf(entry),
      ...(duration < Infinity && { for: duration }),
      ...(trigger !== undefined && { trigger }),
    };
    this.#record('invoke', f, asked);
    let target: Awaited<ReturnType<typeof aim>>;
    try {
      target = await aim(entry, {
        host,
        holds,
        random: stream(seed, this.#name, 'targets', count),
        clock: setting.clock,
        signal: this.#signal,
        trigger,
        leaderRole: setting.leaderRole ?? 'leader',
      });
    } catch (error) {
      this.#record('info', f, asked, errorText(error));
      return;
    }
    if ('skipped' in target) this.#record('ok', f, { skipped: target.skipped });
    else if (this.over) this.#record('ok', f, { skipped: 'the run was over' });
    else if (healed?.aborted) this.#record('ok', f, { skipped: 'it was healed before it was on' });
    else await this.#during(target.effect, (now) => now + duration, healed);
  }

  async replayed(effect: Effect, until: number): Promise<void> {
    this.#record('invoke', `${effect.fault}.start`, { replay: effect.about, until });
    await this.#during(effect, () => until);
  }

  skipped(entry: NemesisEntry, why: string): void {
    this.#record('invoke', `${entry.fault}.start`, parametersOf(entry));
    this.#record('ok', `${entry.fault}.start`, { skipped: why });
  }

  /** Starts and stops a fault whose invocation is already recorded. `until` maps the start time to the end time. */
  async #during(effect: Effect, until: (now: number) => number, healed?: AbortSignal): Promise<void> {
    const { host, holds, setting } = this.#nemesis;
    const { clock, time } = setting;
    const at = clock.now();
    const duration = Math.max(0, Math.min(until(at), time) - at);
    let active: Active;
    try {
      active = await start(effect, { host, holds, clock, duration });
    } catch (error) {
      this.#record('info', `${effect.fault}.start`, { about: effect.about }, errorText(error));
      return;
    }
    this.#record('ok', `${effect.fault}.start`, {
      about: effect.about,
      targets: active.targets,
      ...(effect.fault === 'partition' && { links: effect.links.map(linkText) }),
      ...(active.mayHalt !== undefined && { mayHalt: active.mayHalt }),
    });
    const end = Math.min(until(clock.now()), time);
    await clock.sleepUntil(end, healed ? AbortSignal.any([this.#signal, healed]) : this.#signal);
    const stop = `${effect.fault}.stop`;
    this.#record('invoke', stop);
    const over = clock.now();
    let failure: string | undefined;
    try {
      await active.stop();
    } catch (error) {
      failure = errorText(error);
    }
    this.#nemesis.faults.push({ lane: this.#name, at, until: over, effect });
    const { observed, idle, evidence } = active.observe();
    this.#record(
      failure === undefined ? 'ok' : 'info',
      stop,
      { observed, ...(idle && { idle }), evidence },
      failure,
    );
  }

  #record(type: NemesisRecord['type'], f: string, value?: Json, error?: string): void {
    this.#nemesis.setting.record({
      process: `nemesis-${this.#name}`,
      type,
      f,
      ...(value !== undefined && { value }),
      ...(error !== undefined && { error }),
    });
  }
}
