/**
 * A *lane* runs the faults of one plan entry, one at a time, and records each step. `nemesis.ts` describes the records.
 */
import type { Json, NodeId } from '../systems/contract.ts';
import type { Clients } from './clients.ts';
import { restrictToCandidates, owningNodeId } from './among.ts';
import type { Branching } from './branching.ts';
import type { CalmGate } from './calm-gate.ts';
import type { Clock } from './clock.ts';
import type { Timing } from './entry.ts';
import type { ActiveFault } from './fault.ts';
import {
  resolveFaultEffect,
  faults,
  parametersOf,
  startFault,
  type Effect,
  type NemesisEntry,
} from './faults/index.ts';
import type { ProcedureEffect } from './faults/procedure.ts';
import { linkText } from './grudge.ts';
import { errorText, type Holds } from './holds.ts';
import { hasSomeNodeLinks } from './link-sets.ts';
import { MarkQueue } from './mark-queue.ts';
import { heldPointText, type HeldNode, type Moment } from './moments/moment.ts';
import {
  describeUnreachedMoment,
  releaseIfUnresponsive,
  waitForNodeAtMoment,
  type MomentSources,
} from './moments/waiting.ts';
import { randomDuration, createRandom, subSeed, type Random } from './random.ts';
import type { LaneName, RecordedFault } from './recorded.ts';
import { timeSlots } from './schedule.ts';
import { resolveRoles, rolesIn } from './roles.ts';
import type { Skipped } from '../history/skipped.ts';

/** Node.js can fire a timer up to this many ms early, which must not move an action to before a branch. */
const TIMER_TOLERANCE_MS = 2;

/** A history entry recorded by the nemesis. */
export interface NemesisRecord {
  readonly process: string;
  readonly type: 'invoke' | 'ok' | 'info';
  readonly f: string;
  readonly value?: Json;
  readonly error?: string;
}

/** One run of a procedure, as its lane sees it. */
export interface LaneProcedureRun {
  /** Why the procedure did not finish, as a predicate such as `threw TypeError: … (failover.mjs:3)`. */
  readonly failure: string | undefined;
  /** Why it has given up, in its own words. */
  readonly refusal: string | undefined;
  readonly hasCompleted: boolean;
  /** The number of its actions and faults. */
  readonly partCount: number;
  /** Resolves when the procedure has ended or was abandoned, and all its faults are undone. */
  perform(): Promise<void>;
}

/** `procedures/` implements this with further lanes. */
export interface ProcedureTurns {
  /** The number of other faults that have begun and are not healed yet. */
  otherFaultCount: number;
  /** Calls `perform` with a new run when it is the effect's turn, or returns why there is none. */
  takeTurn(
    effect: ProcedureEffect,
    lane: string,
    context: LaneContext,
    perform: (run: LaneProcedureRun) => Promise<void>,
  ): Promise<Skipped | undefined>;
}

export interface LaneContext extends MomentSources {
  readonly holds: Holds;
  readonly clients: Clients;
  readonly clock: Clock;
  /** The run's length in ms. */
  readonly time: number;
  readonly signal: AbortSignal;
  readonly leaderRole?: string;
  readonly branching?: Branching | undefined;
  readonly calm?: CalmGate | undefined;
  /** Undefined in the lanes of a procedure's own faults. */
  readonly procedures: ProcedureTurns | undefined;
  readonly record: (entry: NemesisRecord) => void;
  readonly onFault: (fault: RecordedFault) => void;
}

/** A node that has reached the fault's trigger point (a moment, such as a particular file operation). */
interface ReachedMoment {
  readonly moment: Moment;
  readonly heldNode: HeldNode;
  /**
   * When the wait for the moment began. Undefined if the node continued before the fault started; a replay must then
   * start the fault by time.
   */
  readonly waitStartTime: number | undefined;
}

interface Injection {
  /** The duration of the fault in ms. */
  readonly duration: number;
  readonly seed: number;
  /** The number of earlier faults of the lane. */
  readonly count: number;
  readonly trigger?: NodeId;
  readonly reachedMoment?: ReachedMoment;
  /** Ends the fault early. */
  readonly healSignal?: AbortSignal | undefined;
  /** The fault also applies to a target that another fault keeps paused or down. */
  readonly ignoresStates?: boolean;
}

export class Lane {
  readonly #name: LaneName;
  /** Seeds the lane's random choices. Unlike the name, it does not depend on how many lanes other phases have. */
  readonly #streamName: LaneName;
  readonly #context: LaneContext;
  /** Derived from the nemesis's signal, because Node.js warns if one signal has many listeners. */
  readonly #signal: AbortSignal;

  constructor(name: LaneName, context: LaneContext, streamName = name) {
    this.#name = name;
    this.#streamName = streamName;
    this.#context = context;
    this.#signal = AbortSignal.any([context.signal]);
  }

  /** Injects the faults of `entry` until the run is over. */
  runEntry(entry: NemesisEntry, seed: number): Promise<void> {
    const { timing } = entry;
    const times = this.#randomStream(seed, 'times');
    return timing.kind === 'mark' || timing.kind === 'moment'
      ? this.#runOnTrigger(entry, timing, seed, times)
      : this.#runTimeSlots(entry, timeSlots(timing, this.#context.time, times), seed);
  }

  /** Repeats recorded faults on the same nodes and links, at the same times or moments. */
  async replay(recorded: readonly RecordedFault[]): Promise<void> {
    for (const { at, until, on: moment, effect } of recorded) {
      await this.#sleepUntil(at);
      if (this.#isOver) return;
      const f = `${effect.fault}.start`;
      if (moment === undefined) {
        this.#record('invoke', f, { replay: effect.about, until });
        await this.#runScheduled(effect, (_, waited) => until + waited);
        continue;
      }
      const heldNode = await waitForNodeAtMoment(
        moment,
        this.#context,
        this.#signal,
        faults[effect.fault].prolongsWait,
      );
      if (heldNode === undefined)
        return this.#recordSkipped(
          f,
          { replay: effect.about },
          await describeUnreachedMoment(moment, this.#context),
        );
      if (!this.#allowsFaults) return heldNode.release();
      const reachedMoment = { moment, heldNode, waitStartTime: at };
      try {
        this.#record('invoke', f, {
          replay: effect.about,
          trigger: heldNode.node,
          moment: formatReachedMoment(reachedMoment),
        });
        await this.#runScheduled(effect, (now) => now + until - at, reachedMoment);
      } finally {
        await heldNode.release();
      }
    }
  }

  /** Injects a fault that names its nodes or links, and heals it. */
  injectEffect(
    effect: Effect,
    { duration, healSignal }: Pick<Injection, 'duration' | 'healSignal'>,
  ): Promise<void> {
    const values = effect.fault === 'do' && { run: effect.run, values: effect.values ?? {} };
    this.#record('invoke', `${effect.fault}.start`, values || { replay: effect.about });
    return this.#runScheduled(effect, (now) => now + duration, undefined, healSignal);
  }

  /** `until` also gets the ms that it took to find the nodes with the fault's roles. */
  #runScheduled(
    effect: Effect,
    until: (now: number, waited: number) => number,
    reachedMoment?: ReachedMoment,
    healSignal?: AbortSignal,
  ): Promise<void> {
    const { host, clock, leaderRole = 'leader' } = this.#context;
    const run = (exact: Effect, waited: number): Promise<void> =>
      this.#runFault(exact, (now) => until(now, waited), {
        healSignal,
        ...(reachedMoment && { reachedMoment }),
      });
    if (rolesIn(effect, host).length === 0) return run(effect, 0);
    const start = clock.now();
    return resolveRoles(effect, {
      host: reachedMoment === undefined ? host : releaseIfUnresponsive(host, reachedMoment.heldNode),
      // The same choice in every lane, so that removing one fault does not move the others.
      random: createRandom(0),
      clock,
      signal: this.#signal,
      trigger: undefined,
      leaderRole,
    }).then(
      (target) =>
        'skipped' in target
          ? this.#record('ok', `${effect.fault}.start`, target)
          : run(target.effect, clock.now() - start),
      (error: unknown) =>
        this.#record('info', `${effect.fault}.start`, { about: effect.about }, errorText(error)),
    );
  }

  /** Chooses the targets of one fault, injects it, and heals it. */
  async inject(entry: NemesisEntry, injection: Injection): Promise<void> {
    const { holds, clients, clock, leaderRole = 'leader' } = this.#context;
    const host = injection.ignoresStates
      ? { ...this.#context.host, state: () => 'up' as const }
      : this.#context.host;
    const { duration, seed, count, trigger, reachedMoment, healSignal } = injection;
    const f = `${entry.fault}.start`;
    const requestedParameters = {
      ...parametersOf(entry),
      ...(duration < Infinity && { for: duration }),
      ...(trigger !== undefined && { trigger }),
      ...(reachedMoment !== undefined && { moment: formatReachedMoment(reachedMoment) }),
    };
    this.#record('invoke', f, requestedParameters);
    let target: Awaited<ReturnType<typeof resolveFaultEffect>>;
    try {
      target = await resolveFaultEffect(entry, {
        host: reachedMoment === undefined ? host : releaseIfUnresponsive(host, reachedMoment.heldNode),
        holds,
        clients,
        random: this.#randomStream(seed, `targets/${count}`),
        clock,
        signal: this.#signal,
        trigger,
        leaderRole,
      });
    } catch (error) {
      this.#record('info', f, requestedParameters, errorText(error));
      return;
    }
    if ('skipped' in target) this.#record('ok', f, target);
    else if (this.#signal.aborted) this.#record('ok', f, { skipped: 'the run was over', code: 'run-over' });
    else if (healSignal?.aborted) this.#record('ok', f, { skipped: 'it was healed before it became active' });
    else await this.#runFault(target.effect, (now) => now + duration, injection);
  }

  async #runTimeSlots(
    entry: NemesisEntry,
    planned: ReturnType<typeof timeSlots>,
    seed: number,
  ): Promise<void> {
    const { clock, branching, calm } = this.#context;
    let count = 0;
    let calmEndTime = 0;
    /** A procedure has no planned length. The slots that it has outlasted are dropped. */
    let busyUntil = 0;
    for (let next = planned.next(); next.done !== true;) {
      const { at, endTime } = next.value;
      // A slot that was drawn before a branch and starts after it is drawn again.
      const branch = clock.now() + (branching?.timeUntilNextBranch ?? Infinity) + TIMER_TOLERANCE_MS;
      await this.#sleepUntil(Math.min(at, branch));
      if (this.#isOver) return;
      for (let isDue = at <= branch && at >= busyUntil; isDue;) {
        if (calm?.periodSignal !== undefined) calmEndTime = await this.#awaitCalmEnd();
        if (calm?.periodSignal !== undefined && count === 0)
          return this.#recordSkipped(`${entry.fault}.start`, parametersOf(entry), {
            skipped: 'a calm period took its time',
          });
        // A calm period only delays a constant fault and the first of any other entry. It drops the others.
        const isConstant = entry.timing.kind === 'always';
        if (this.#isOver || (at < calmEndTime && count > 0 && !isConstant)) break;
        const healSignal = calm?.healSignal;
        await this.inject(entry, { duration: endTime - at, seed, count: count++, healSignal });
        if (entry.fault === 'procedure') busyUntil = clock.now();
        isDue = isConstant && healSignal?.aborted === true;
      }
      next = planned.next(at <= branch ? undefined : branch);
    }
  }

  async #runOnTrigger(
    entry: NemesisEntry,
    timing: Extract<Timing, { kind: 'mark' | 'moment' }>,
    seed: number,
    times: Random,
  ): Promise<void> {
    const { host, clock, time, calm } = this.#context;
    const { every, after = 0 } = timing;
    const isForTrigger = 'target' in entry && entry.target === 'trigger';
    const candidates = restrictToCandidates(host, entry).nodes.map(owningNodeId);
    let count = 0;
    let wasSuppressed = false;
    const marks = timing.kind === 'mark' ? new MarkQueue(host, timing.mark, entry, this.#signal) : undefined;
    do {
      const waitStartTime = after > 0 ? undefined : clock.now();
      let reachedMoment: ReachedMoment | undefined;
      let trigger: NodeId | undefined;
      if (timing.kind === 'mark') trigger = await marks!.next();
      else {
        const heldNode = await waitForNodeAtMoment(
          timing.moment,
          this.#context,
          this.#signal,
          faults[entry.fault].prolongsWait,
        );
        reachedMoment = heldNode && { moment: timing.moment, heldNode, waitStartTime };
        trigger = heldNode?.node;
      }
      if (trigger === undefined) break;
      // If the node that reached the mark or moment is not in `among`, or is a stand-in, release that node and keep waiting.
      if (isForTrigger && host.nodes.includes(trigger) && !candidates.includes(trigger)) {
        await reachedMoment?.heldNode.release();
        continue;
      }
      try {
        if (after > 0) {
          if (reachedMoment) await reachedMoment.heldNode.release();
          await this.#sleepUntil(clock.now() + after);
        }
        if (!this.#allowsFaults) return;
        // An entry that fires only once may never get its trigger again, so it ends the calm period.
        if (every.min >= time) calm?.endPeriod();
        if (calm?.periodSignal !== undefined) {
          await reachedMoment?.heldNode.release();
          wasSuppressed = true;
          await this.#awaitCalmEnd();
          continue;
        }
        const duration = randomDuration(timing.for, times);
        await this.inject(entry, {
          duration,
          seed,
          count: count++,
          trigger,
          healSignal: calm?.healSignal,
          ...(reachedMoment && { reachedMoment }),
        });
      } finally {
        if (reachedMoment) await reachedMoment.heldNode.release();
        marks?.onFaultEnd();
      }
      await this.#sleepUntil(clock.now() + randomDuration(every, times));
    } while (!this.#signal.aborted);
    if (count > 0) return;
    const reason: Skipped = wasSuppressed
      ? { skipped: 'its trigger came only in a calm period' }
      : timing.kind === 'mark'
        ? { skipped: `no node reached ${timing.mark}`, code: 'no-mark' }
        : await describeUnreachedMoment(timing.moment, this.#context);
    this.#recordSkipped(`${entry.fault}.start`, parametersOf(entry), reason);
  }

  /** Starts and stops a fault whose invocation is already recorded. `until` maps the start time to the end time. */
  async #runFault(
    effect: Effect,
    until: (now: number) => number,
    injection: Pick<Injection, 'healSignal' | 'reachedMoment'>,
  ): Promise<void> {
    const { procedures } = this.#context;
    if (procedures === undefined) return this.#startAndStop(effect, until, injection);
    if (effect.fault === 'procedure') return this.#runProcedure(effect, procedures, injection.reachedMoment);
    procedures.otherFaultCount++;
    try {
      await this.#startAndStop(effect, until, injection);
    } finally {
      procedures.otherFaultCount--;
    }
  }

  async #runProcedure(
    effect: ProcedureEffect,
    procedures: ProcedureTurns,
    reachedMoment: ReachedMoment | undefined,
  ): Promise<void> {
    const { host, clock, calm, onFault } = this.#context;
    await reachedMoment?.heldNode.release();
    const skipped = await procedures.takeTurn(effect, `nemesis-${this.#name}`, this.#context, async (run) => {
      calm?.onFaultStart();
      const at = clock.now();
      this.#record('ok', 'procedure.start', { about: effect.about, targets: [] });
      await run.perform();

      this.#record('invoke', 'procedure.stop');
      onFault({ lane: this.#name, at, until: clock.now(), effect });
      calm?.onFaultEnd();
      const { failure, refusal, hasCompleted, partCount } = run;
      const stopped = host.nodes.filter((node) => host.operator?.isStopped(node));
      const evidence = {
        ...(!hasCompleted && (refusal ?? failure) === undefined && { abandoned: true }),
        ...(refusal !== undefined && { gaveUp: refusal }),
        ...(stopped.length > 0 && { stopped }),
      };
      const idle = partCount === 0 && failure === undefined;
      const value = { about: effect.about, observed: partCount > 0, ...(idle && { idle }), evidence };
      this.#record(
        failure === undefined ? 'ok' : 'info',
        'procedure.stop',
        value,
        failure && `the procedure ${effect.about} ${failure}`,
      );
    });
    if (skipped !== undefined) this.#record('ok', 'procedure.start', skipped);
  }

  async #startAndStop(
    effect: Effect,
    until: (now: number) => number,
    { healSignal, reachedMoment }: Pick<Injection, 'healSignal' | 'reachedMoment'>,
  ): Promise<void> {
    const { host, holds, clients, clock, time, calm, onFault } = this.#context;
    calm?.onFaultStart();
    const at = clock.now();
    const duration = Math.max(0, Math.min(until(at), time) - at);
    // A node that another fault is shutting down must finish first, because changes to one node are serialized.
    if (
      reachedMoment &&
      (faults[effect.fault].needsRunningNode || holds.requiredStateOf(reachedMoment.heldNode.node) === 'down')
    )
      await reachedMoment.heldNode.release();
    else if (reachedMoment) holds.atMoment.add(reachedMoment.heldNode.node);
    if (effect.fault === 'do') for (const node of effect.nodes) this.#context.actions.add(node);
    let active: ActiveFault;
    try {
      active = await startFault(effect, {
        host,
        holds,
        clients,
        clock,
        duration,
        heldNode: reachedMoment?.heldNode,
      });
    } catch (error) {
      this.#record('info', `${effect.fault}.start`, { about: effect.about }, errorText(error));
      calm?.onFaultEnd();
      return;
    } finally {
      if (reachedMoment) holds.atMoment.delete(reachedMoment.heldNode.node);
    }
    const onset = host.onsetOf?.(effect.fault, effect.fault === 'partition' ? effect.links : active.targets);
    // An earlier onset belongs to another lane's fault on the same nodes.
    const isLate = onset !== undefined && onset.ageMs < clock.now() - at;
    this.#record('ok', `${effect.fault}.start`, {
      about: effect.about,
      targets: active.targets,
      ...(isLate && { since: onset.position }),
      ...(effect.fault === 'partition' && { links: effect.links.map(linkText) }),
      ...((effect.fault === 'delay' || effect.fault === 'packet') &&
        hasSomeNodeLinks(effect.links, host.nodes) && { impaired: effect.links.map(linkText) }),
      ...(effect.fault === 'disk' && effect.trouble.kind === 'slow' && { syncDelay: effect.trouble.delay }),
      ...(active.mayHalt !== undefined && { mayHalt: active.mayHalt }),
      ...(reachedMoment !== undefined && { moment: formatReachedMoment(reachedMoment) }),
    });
    if (reachedMoment && !faults[effect.fault].prolongsWait) await reachedMoment.heldNode.release();
    const end = Math.min(until(clock.now() - (isLate ? onset.ageMs : 0)), time);
    await clock.sleepUntil(end, healSignal ? AbortSignal.any([this.#signal, healSignal]) : this.#signal);
    const stop = `${effect.fault}.stop`;
    this.#record('invoke', stop);
    const endTime = clock.now();
    let failure: string | undefined;
    try {
      await active.stop();
    } catch (error) {
      failure = errorText(error);
    }
    const period =
      reachedMoment?.waitStartTime === undefined
        ? { at, until: endTime }
        : {
            at: reachedMoment.waitStartTime,
            until: reachedMoment.waitStartTime + duration,
            on: { ...reachedMoment.moment, node: reachedMoment.heldNode.node },
          };
    const fault = { lane: this.#name, ...period, effect };
    onFault(fault);
    calm?.onFaultEnd();
    const { observed, idle, evidence } = active.observe();
    this.#record(
      failure === undefined ? 'ok' : 'info',
      stop,
      { observed, ...(idle && { idle }), evidence },
      failure,
    );
  }

  get #allowsFaults(): boolean {
    return this.#context.branching?.allowsFaults !== false;
  }

  get #isOver(): boolean {
    return this.#signal.aborted || !this.#allowsFaults;
  }

  #randomStream(seed: number, label: string): Random {
    return createRandom(subSeed(seed, `${this.#streamName}/${label}`), this.#context.branching);
  }

  #sleepUntil(ms: number): Promise<void> {
    return this.#context.clock.sleepUntil(ms, this.#signal);
  }

  /** Resolves with the time at which no calm period is on, or the lane is over. */
  async #awaitCalmEnd(): Promise<number> {
    const { clock, calm, time } = this.#context;
    while (calm?.periodSignal !== undefined && !this.#signal.aborted)
      await clock.sleepUntil(clock.now() + time, AbortSignal.any([this.#signal, calm.periodSignal]));
    return clock.now();
  }

  #recordSkipped(f: string, parameters: Json, reason: Skipped): void {
    this.#record('invoke', f, parameters);
    this.#record('ok', f, reason);
  }

  #record(type: NemesisRecord['type'], f: string, value?: Json, error?: string): void {
    this.#context.record({
      process: `nemesis-${this.#name}`,
      type,
      f,
      ...(value !== undefined && { value }),
      ...(error !== undefined && { error }),
    });
  }
}

/** Formats the exact operation: `before sync wal/0.wal on n1`. */
function formatReachedMoment({ moment, heldNode: { node, at } }: ReachedMoment): string {
  return `${heldPointText(moment, at)} on ${node}`;
}
