/**
 * One run of a procedure. Its *steps* are its actions, and the starts and ends of its faults. Each action or fault runs in a lane of
 * its own below that of the procedure, such as `nemesis-0.1`, and is recorded like any other, with the procedure's name.
 */
import { getOwnProperty, isList, isObject } from '../../history/json.ts';
import type { Json, NodeId } from '../../systems/contract.ts';
import { owningNodeId } from '../among.ts';
import type { Effect } from '../faults/index.ts';
import type { ProcedureEffect } from '../faults/procedure.ts';
import { errorText } from '../holds.ts';
import type { ActionValues } from '../host.ts';
import { Lane, type LaneContext, type LaneProcedureRun, type NemesisRecord } from '../lane.ts';
import type { Random } from '../random.ts';
import type { ProcedureTools } from './contract.ts';
import { runScript } from './script.ts';
import type { FaultRequest, LoadedProcedure } from './support.ts';

/** A call of a tool takes at least this long, or a loop of calls would stop a virtual clock. */
const MIN_CALL_MS = 1;
/** A fault of a procedure needs a finite end, which lies this far beyond that of the run. */
const OVERTIME_MS = 3_600_000;
const RANDOM_RESOLUTION = 2 ** 30;

/** What the tools return once a run is over. A rejection would keep a loop that retries going. */
const never = <T>(): Promise<T> => new Promise(() => {});

interface RunOptions {
  readonly effect: ProcedureEffect;
  readonly procedure: LoadedProcedure | 'script';
  readonly lane: string;
  readonly context: LaneContext;
  readonly random: Random;
}

type ActionEffect = Extract<Effect, { fault: 'do' }>;

/** A fault or an action of the procedure. */
interface Part {
  /** Resolves with the completion of its start. */
  readonly started: Promise<NemesisRecord>;
  /** Resolves with its last record. */
  readonly ended: Promise<NemesisRecord>;
  heal(): void;
}

export class ProcedureRun implements LaneProcedureRun {
  failure: string | undefined;
  refusal: string | undefined;
  hasCompleted = false;
  partCount = 0;
  readonly #options: RunOptions;
  readonly #over = new AbortController();
  /** By the number of their lane. */
  readonly #parts = new Map<number, Part>();
  /** Returns the line of the latest call of a tool, or of a script's latest step. */
  #latestPlace: (() => string) | undefined;
  #openCallCount = 0;
  /** An error of the harness in the lane of a part. */
  #laneFailure: { readonly error: unknown } | undefined;

  constructor(options: RunOptions) {
    this.#options = options;
  }

  async perform(): Promise<void> {
    const { procedure } = this.#options;
    const { signal } = this.#over;
    if (!signal.aborted) {
      const over = new Promise((resolve) => signal.addEventListener('abort', resolve));
      void (procedure === 'script' ? this.#runScript() : this.#runModule(procedure));
      await over;
    }

    await Promise.all([...this.#parts.values()].map(({ ended }) => ended));
    if (this.#laneFailure) throw this.#laneFailure.error;
  }

  abandon(): void {
    this.#over.abort('over');
  }

  timeOut(limit: number): void {
    const { procedure, effect } = this.#options;
    const isWaiting = this.#openCallCount > 0 || procedure === 'script';
    const wait = isWaiting ? '' : ', and waits for something other than its tools';
    this.#fail(
      `had not ended ${limit / 1000} s after the other faults were healed${wait}`,
      this.#latestPlace?.() ?? (procedure === 'script' ? effect.about : procedure.placeOf(undefined)),
    );
  }

  #fail(predicate: string, place: string): void {
    if (!this.#over.signal.aborted) this.failure = `${predicate} (${place})`;
    this.abandon();
  }

  #finish(refusal: string | undefined): void {
    if (this.#over.signal.aborted) return;
    this.refusal = refusal;
    this.hasCompleted = refusal === undefined;
    this.abandon();
  }

  async #runModule(procedure: LoadedProcedure): Promise<void> {
    try {
      await procedure.run(this.#tools(procedure));
      this.#finish(this.partCount > 0 ? undefined : 'returned before its first step');
    } catch (error) {
      // A bundle has its own copy of the class.
      if (error instanceof Error && error.name === 'Refused')
        return this.#finish(`${error.message} (${procedure.placeOf(error)})`);
      const text = error instanceof Error ? `${error.name}: ${error.message}` : errorText(error);
      this.#fail(`threw ${text}`, procedure.placeOf(error));
    }
  }

  async #runScript(): Promise<void> {
    const { effect, context, random, lane } = this.#options;
    const step = (run: string, node: NodeId | undefined, command: string, act: () => Promise<Json>) => {
      this.#latestPlace = () => run;
      const about = node === undefined ? run : `${run} on ${node}`;
      const target = node ?? context.host.nodes[0]!;
      return this.#runAction({ fault: 'do', about, nodes: [target], run }, command, act);
    };
    const fail = (predicate: string, line: string): void => this.#fail(predicate, line);
    try {
      this.#finish(await runScript(effect, { context, random, lane, step, fail, signal: this.#over.signal }));
    } catch (error) {
      fail(`could not be run: ${errorText(error)}`, effect.about);
    }
  }

  #tools(procedure: LoadedProcedure): ProcedureTools {
    const { context, random } = this.#options;
    const { host, clock } = context;
    return {
      nodes: [...host.nodes],
      random: () => random.int(RANDOM_RESOLUTION) / RANDOM_RESOLUTION,
      status: (node) =>
        this.#call('status', () => {
          this.#checkNode(node);
          return () => host.status(node).catch(() => undefined);
        }),
      sleep: (duration) =>
        this.#call('sleep', () => {
          const end = clock.now() + procedure.parseDuration(duration);
          return () => clock.sleepUntil(end, AbortSignal.any([this.#over.signal]));
        }),
      act: (action, node, values = {}) =>
        this.#call('act', () => {
          if (!isObject(values)) throw new Error('the third argument must be an object');
          procedure.checkAction(action, values);
          this.#checkNode(node);
          return () => this.#act(action, node, values);
        }),
      inject: (fields) =>
        this.#call('inject', () => {
          const request = procedure.parseFault(fields);
          return () => this.#inject(request);
        }),
    };
  }

  /** `prepare` checks the arguments. A wrong one ends the procedure at once, because a `catch` for failed actions would hide it. */
  #call<T>(tool: string, prepare: () => () => Promise<T>): Promise<T> {
    const { clock } = this.#options.context;
    const { signal } = this.#over;
    if (signal.aborted) return never();
    const origin = new Error();
    const place = (this.#latestPlace = () => (this.#options.procedure as LoadedProcedure).placeOf(origin));
    let work: () => Promise<T>;
    try {
      work = prepare();
    } catch (error) {
      this.#fail(`called \`${tool}\` wrongly: ${errorText(error)}`, place());
      return never();
    }

    const start = clock.now();
    this.#openCallCount++;
    const result = Promise.allSettled([work()]).then(async ([settled]) => {
      if (clock.now() < start + MIN_CALL_MS)
        await clock.sleepUntil(start + MIN_CALL_MS, AbortSignal.any([signal]));
      this.#openCallCount--;
      if (signal.aborted) return never<T>();
      if (settled.status === 'fulfilled') return settled.value;
      throw Object.assign(origin, { message: errorText(settled.reason) });
    });
    // The procedure need not wait for a call.
    result.catch(() => undefined);
    return result;
  }

  #checkNode(node: unknown): void {
    const { nodes } = this.#options.context.host;
    if (typeof node !== 'string' || !nodes.includes(owningNodeId(node)))
      throw new Error(`there is no node ${JSON.stringify(node)}; the nodes are ${nodes.join(', ')}`);
  }

  async #act(run: string, node: NodeId, values: ActionValues): Promise<Json> {
    const effect = { fault: 'do', about: `${run} on ${node}`, nodes: [node], run, values } as const;
    const { value, error } = await this.#runAction(effect, run);
    const of = (part: string): Json | undefined =>
      getOwnProperty(getOwnProperty(getOwnProperty(value, 'evidence'), part), node);
    if (getOwnProperty(value, 'observed') === true) return of('answers') ?? null;
    throw new Error(`${effect.about} failed: ${String(error ?? of('errors') ?? of('idle'))}`);
  }

  /** `act` replaces the host's own actions. */
  #runAction(effect: ActionEffect, command: string, act?: () => Promise<Json>): Promise<NemesisRecord> {
    const node = effect.nodes[0]!;
    return this.#step(effect.run, node, () => {
      const end = this.#options.context.host.operator?.beginStep(owningNodeId(node), command);
      const { ended } = this.#begin({ effect, duration: 0 }, act);
      return end === undefined ? ended : ended.finally(end);
    });
  }

  async #inject(request: FaultRequest): Promise<() => Promise<void>> {
    const { fault } = 'entry' in request ? request.entry : request.effect;
    const [first = ''] = this.#options.context.host.nodes;
    let node = namedNodeOf(request) ?? first;
    let part!: Part;
    const { value, error } = await this.#step(fault, node, () => (part = this.#begin(request)).started);
    const problem = error ?? getOwnProperty(value, 'skipped');
    if (problem !== undefined) throw new Error(`${fault} could not be injected: ${String(problem)}`);

    const targets = getOwnProperty(value, 'targets');
    if (isList(targets) && targets.length > 0) node = String(targets[0]);
    const heal = async (): Promise<void> => {
      const isActive = [...this.#parts.values()].includes(part);
      const end = (): Promise<NemesisRecord> => {
        // This is how a module starts a server that one of its actions has stopped.
        if (fault === 'shutdown') this.#options.context.host.operator?.setStopped(owningNodeId(node), false);
        part.heal();
        return part.ended;
      };
      const { error: reason } = await (isActive ? this.#step(`end ${fault}`, node, end) : part.ended);
      if (reason !== undefined) throw new Error(`${fault} could not be healed: ${reason}`);
    };
    return () => this.#call('heal', () => heal);
  }

  async #step<T>(name: string, target: NodeId, work: () => Promise<T>): Promise<T> {
    const { steps } = this.#options.context;
    const node = owningNodeId(target);
    await steps.reach('before', name, node);
    if (this.#over.signal.aborted) return never();
    void steps.reach('during', name, node);
    const result = await work();
    await steps.reach('after', name, node);
    return result;
  }

  #begin(request: FaultRequest, act?: () => Promise<Json>): Part {
    const { effect, lane: parent, context, random } = this.#options;
    let number = 1;
    while (this.#parts.has(number)) number++;

    const healing = new AbortController();
    let last!: NemesisRecord;
    let onStarted!: (record: NemesisRecord) => void;
    const started = new Promise<NemesisRecord>((resolve) => (onStarted = resolve));
    const lane = new Lane(0, {
      ...context,
      ...(act && { host: { ...context.host, act } }),
      time: context.time + OVERTIME_MS,
      signal: this.#over.signal,
      calm: undefined,
      procedures: undefined,
      // A replay runs the procedure again, so its parts are not in the schedule.
      onFault: () => {},
      record(given) {
        const value = {
          ...(isObject(given.value) && given.value),
          procedure: effect.about,
          ...(act && given.type === 'invoke' && { script: true, changesMembers: false }),
          ...(healing.signal.aborted && given.type === 'invoke' && { step: true }),
        };
        context.record((last = { ...given, process: `${parent}.${number}`, value }));
        if (given.type !== 'invoke') onStarted(last);
      },
    });

    const injection = { duration: request.duration, healSignal: healing.signal };
    this.partCount++;
    const running =
      'entry' in request
        ? lane.inject(request.entry, {
            ...injection,
            seed: random.int(RANDOM_RESOLUTION),
            count: 0,
            // Another fault may have stopped the node for now, and the procedure relies on its own.
            ignoresStates: namedNodeOf(request) !== undefined,
          })
        : lane.injectEffect(request.effect, injection);
    const ended = running
      .catch((error: unknown) => {
        this.#laneFailure ??= { error };
        this.abandon();
      })
      .then(() => (this.#parts.delete(number), last));

    const part = { started, ended, heal: () => healing.abort('healed') };
    this.#parts.set(number, part);
    return part;
  }
}

function namedNodeOf(request: FaultRequest): NodeId | undefined {
  if ('effect' in request) return undefined;
  const target = 'target' in request.entry ? request.entry.target : undefined;
  return typeof target === 'object' && 'node' in target ? target.node : undefined;
}
