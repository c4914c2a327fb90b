/**
 * Runs a program whose commands start Node.js in the simulator. Its clients, readiness checks, status requests and supervisor are
 * those of the other hosts for programs, and run on two further machines (`observer.ts`).
 */
import { realpathSync } from 'node:fs';
import {
  type ActionValues,
  CLIENTS,
  NothingToDo,
  type CutMode,
  type DamageOptions,
  type DataLoss,
  type Link,
  type Losses,
  type NodeState,
  type ShutdownResult,
} from '../../../../../nemesis/host.ts';
import { errorText } from '../../../../../nemesis/holds.ts';
import { ProgramSetupError, SetupError } from '../../../../../platform/node/setup-error.ts';
import { placeOf, thrownText } from '../../../../../platform/node/user-error.ts';
import type {
  Client,
  ClientEnv,
  Json,
  Node,
  NodeId,
  NodeStatus,
  System,
} from '../../../../../systems/contract.ts';
import type { Address, ProgramEnv, ProgramSystem, RunOn } from '../../../../../systems/program.ts';
import type { HostOptions, HostStatus } from '../../../host.ts';
import { prepareSystem } from '../../../prepare.ts';
import { changedNodeFiles } from '../../../programs/nodes/node-commands.ts';
import { NodeStatuses } from '../../../programs/nodes/node-statuses.ts';
import { Readiness } from '../../../programs/nodes/readiness.ts';
import { Restarts } from '../../../programs/nodes/restarts.ts';
import { startInOrder } from '../../../programs/nodes/start-order.ts';
import { Supervisor } from '../../../programs/nodes/supervisor.ts';
import type { Topology } from '../../../topology.ts';
import { copiesOf } from '../../user-system.ts';
import { LOSE_ALL_UNSYNCED } from '../disk.ts';
import { deliverSignal } from '../globals/process.ts';
import { currentNode, LOCKSTEP_ADVICE, ProcessExit, runAsHarness, type RunningNode } from '../guard.ts';
import { SimHost } from '../index.ts';
import type { SimOptions } from '../options.ts';
import { PROBES } from '../tcp/connection.ts';
import { describeNode, programOf } from './description.ts';
import { SimProgramNode } from './node.ts';
import { Observer } from './observer.ts';
import { exitIfIdle, startProcess } from './process.ts';

export interface SimProgramOptions
  extends
    Omit<SimOptions, 'system' | 'copier' | 'nodes' | 'onEvent'>,
    Pick<HostOptions, 'onEvent' | 'onWaiting' | 'onRestarted' | 'onOverwrite' | 'onStatus' | 'onNotice'> {
  readonly system: ProgramSystem;
  readonly topology: Topology;
  /** The folder of the plan, from which messages name the project's files. */
  readonly folder: string;
  /** See `DiskPlan`. */
  readonly isCrashPowerLoss: boolean;
  readonly hasUnsyncedStartup: boolean;
  readonly withCredentials: (address: Address, node: NodeId) => Address;
}

const SHUTDOWN_TIMEOUT_MS = 10_000;
const NO_LOSS: DataLoss = { loses: 'nothing', bytes: 0, files: [], names: [] };
const NO_STATUS = {
  role: 'peer',
  leader: null,
  term: 0,
  logEnd: 0,
  commit: 0,
  applied: 0,
} satisfies NodeStatus;

const runOn: RunOn = () =>
  Promise.reject(new SetupError(`host \`sim\` cannot run a further command; ${LOCKSTEP_ADVICE}`));

export class SimProgramHost extends SimHost {
  readonly groups: Topology['groups'];
  readonly standIns: Topology['standIns'];
  /** The system for the experiment, whose clients run in the simulation. */
  readonly system: ProgramSystem;
  readonly #options: SimProgramOptions;
  readonly #nodes = new Map<NodeId, SimProgramNode>();
  readonly #clients = new Observer(this, CLIENTS);
  readonly #probes = new Observer(this, PROBES);
  readonly #stop = new AbortController();
  readonly #statuses: NodeStatuses;
  readonly #readiness: Readiness;
  readonly #supervisor: Supervisor;
  readonly #markPatterns: readonly (readonly [mark: string, pattern: RegExp])[];
  readonly #restarts: Restarts;
  /** The nodes that are shutting down, each with the function that reports its end. */
  readonly #shutdowns = new Map<NodeId, (result: ShutdownResult) => void>();
  #isUp = false;

  constructor(options: SimProgramOptions) {
    const { system, topology, config } = options;
    // The base class needs these callbacks before `this` exists.
    const self = (): SimProgramHost => this;
    super({
      ...options,
      system: { asynchronous: true } as System,
      copier: {
        copy: (node) => ({ createNode: () => self().#createNode(node) }) as Partial<System> as System,
      },
      nodes: topology.nodes,
      observers: [CLIENTS, PROBES],
      onLog: () => {},
      onChange: undefined,
      onOutput: (id, text) => self().#onOutput(id, text),
      onEvent: ({ node }, error) => self().#onEnd(node, error),
    });
    this.#options = options;
    for (const [kind, nodes] of Object.entries(topology.kinds))
      if (nodes.length === 1) this.tcp.aliases.set(kind.toLowerCase(), nodes[0]!);
    this.groups = topology.groups;
    this.standIns = topology.standIns;
    this.system = {
      ...system,
      createClient: (env, given): Client => this.#clients.createClient(system, env, given),
    };
    this.#markPatterns = Object.entries(system.program.shows ?? {}).map(([mark, pattern]) => [
      mark,
      new RegExp(pattern),
    ]);

    const { notify } = this;
    const { signal } = this.#stop;
    const env = this.#programEnv(0);
    const node = (id: NodeId): SimProgramNode => this.#node(id);
    this.#statuses = new NodeStatuses(
      {
        nodes: topology.nodes,
        onStatus: (...status) => notify(() => options.onStatus?.(...status)),
        onSetupError: (error) =>
          notify(() => {
            throw error;
          }),
      },
      { node, createEnv: () => env, runOn },
    );
    const hasStatus = async (id: NodeId, timeout: number): Promise<boolean> =>
      (await this.#requestStatus(id, timeout)) !== undefined;
    this.#readiness = new Readiness({ system, env, runOn, hasStatus, signal });
    this.#supervisor = new Supervisor({
      kinds: system.program.kinds ?? {},
      jobs: {},
      nodes: () => [...this.#nodes.values()],
      probe: (id) => this.#readiness.probe(node(id)),
      onStart: (started) => void this.#readiness.started.run(started),
      onWaiting: (...wait) => notify(() => options.onWaiting?.(...wait)),
      onRestarted: (id) => notify(() => options.onRestarted?.(id)),
      signal,
    });
    this.#restarts = new Restarts(this.#readiness, this.#supervisor);

    for (const id of topology.nodes) {
      const description = describeNode(id, topology, config.options, (one) => this.tcp.addresses.of(one)!);
      const machine = this.getNode(id);
      machine.onChange = () => machine.incarnation && exitIfIdle(machine.incarnation);
      this.#nodes.set(
        id,
        new SimProgramNode({
          program: programOf(system, description),
          description,
          machine,
          folder: options.folder,
          supervise: (one) => this.#supervisor.supervise(one),
          onLine: (line) => this.#onLine(id, line, env),
        }),
      );
    }
  }

  /** Starts the nodes, and resolves when they are ready and `prepare` has run. The simulation must be running meanwhile. */
  async startProgram(
    runPhase: HostOptions['runStartupPhase'] = (_phase, _host, work) => work(),
  ): Promise<void> {
    const { system, config, hasUnsyncedStartup } = this.#options;
    const nodes = [...this.#nodes.values()];
    for (const id of [CLIENTS, PROBES]) this.getNode(id).start();

    await this.#clients.run((machine) =>
      prepareSystem(system, config, (file) =>
        runAsHarness(() => copiesOf(realpathSync(file)))
          .copyForProcess(machine, undefined)
          .load(),
      ),
    );
    await runPhase('forming', this, () =>
      this.#probes.run(async () => {
        await startInOrder(system.program, nodes, this.#readiness, async () => {});
        await this.#readiness.awaitAtStart(nodes);
      }),
    );
    if (system.program.prepare !== undefined)
      await runPhase('preparing', this, () => this.#probes.run(() => this.#prepare(nodes)));

    await this.#probes.run(() => {
      this.#readiness.checkRunning(nodes);
      this.#isUp = true;
      this.#supervisor.noteUp();
      this.#statuses.start();
    });

    this.fileMoments.forgetTraces();
    if (!hasUnsyncedStartup) for (const { machine } of nodes) machine.volume.makeDurable();
  }

  /** Spreads clients evenly over the nodes that serve them, because a node without a client would go unchecked. */
  override clientEnv(seed: number, client = 0): ClientEnv {
    const nodes = this.#options.topology.clientNodes;
    return { ...this.#programEnv(seed), nodes, home: nodes[client % nodes.length]! };
  }

  override state(id: NodeId): NodeState {
    return this.#node(id).state;
  }

  override status(id: NodeId, timeout = 500): Promise<NodeStatus | undefined> {
    return this.#probes.run(() => this.#requestStatus(id, timeout)) as Promise<NodeStatus | undefined>;
  }

  override cut(links: readonly Link[], mode: CutMode): Promise<void> {
    this.#probes.runNow(() => this.#supervisor.noteLinks(links, true));
    return super.cut(links, mode);
  }

  override heal(links: readonly Link[]): Promise<void> {
    this.#probes.runNow(() => this.#supervisor.noteLinks(links, false));
    return super.heal(links);
  }

  override async pause(id: NodeId): Promise<void> {
    this.#noteChange(id);
    if (!this.#node(id).setPausedWhileWaiting(true)) await super.pause(id);
  }

  override async resume(id: NodeId): Promise<void> {
    if (!this.#node(id).setPausedWhileWaiting(false)) await super.resume(id);
    this.#noteChange();
  }

  /** Resolves with a `DataLoss` for the history. The type is `never` only because `SimHost.crash` resolves with nothing. */
  override crash(id: NodeId, keepsWrites = false): Promise<never> {
    const losesPower = this.#options.isCrashPowerLoss && !keepsWrites;
    if (!losesPower) this.#kill(id);
    return (losesPower ? this.powerLoss(id, 'unsynced', 0) : Promise.resolve(NO_LOSS)) as Promise<never>;
  }

  override async powerLoss(id: NodeId, loses: Losses, seed: number, isSilent = false): Promise<DataLoss> {
    if (isSilent) this.tcp.silenceSocketsOf(id);
    this.#kill(id);
    return this.getNode(id).volume.losePower(loses, seed);
  }

  override async shutdown(id: NodeId): Promise<ShutdownResult> {
    const { machine, program } = this.#node(id);
    if (machine.isDown) {
      this.#kill(id);
      return { how: 'it was waiting to be started again', isKilled: false };
    }

    this.#noteChange(id);
    await this.#probes.run(() => this.#statuses.disconnect(id));
    if (machine.state === 'paused') machine.resume();
    machine.runOnNode(() =>
      deliverSignal(machine.incarnation!, (program.stop ?? 'SIGTERM') as NodeJS.Signals),
    );
    return new Promise((resolve) => {
      const cancel = this.timeline.setTimer(machine.isDown ? 0 : SHUTDOWN_TIMEOUT_MS, () => this.#kill(id));
      this.#shutdowns.set(id, (result) => {
        cancel();
        this.#shutdowns.delete(id);
        this.timeline.markSettled();
        resolve(result);
      });
    });
  }

  override async restart(id: NodeId): Promise<void> {
    const node = this.#node(id);
    await this.#probes.run(async () => {
      await node.start();
      await this.#restarts.awaitReady(node, id);
    });
  }

  async whyStillNotReady(id: NodeId): Promise<string | undefined> {
    if (!this.#restarts.hasLeftUnready(id) || this.state(id) !== 'up') return undefined;
    return this.#probes.run(() => this.#readiness.awaitAfterRestart(this.#node(id)));
  }

  awaitSteadyNodes(): Promise<void> {
    return this.#probes.run(() => this.#supervisor.awaitSteadyNodes());
  }

  hasExitedInRestart(id: NodeId): boolean {
    return this.#restarts.hasFailed(id) && this.state(id) === 'exited';
  }

  override async flip(
    id: NodeId,
    relativePosition: number,
    options?: DamageOptions,
  ): ReturnType<SimHost['flip']> {
    const flipped = await super.flip(id, relativePosition, options);
    this.#node(id).isDamaged ||= flipped !== undefined;
    return flipped;
  }

  override async act(id: NodeId, name: string, values?: ActionValues): Promise<Json> {
    const action = this.#options.system.program.actions?.[name];
    if (action === undefined) throw new Error(`this program has no action ${JSON.stringify(name)}`);
    try {
      return await this.#probes.run(() => action.run(this.#programEnv(0), id, runOn, values));
    } catch (error) {
      const state = this.state(id);
      // Another fault stopped the node during the action, which says nothing about the action.
      throw state === 'down' || state === 'paused'
        ? new NothingToDo(`${id} is ${state}`, { cause: error })
        : error;
    }
  }

  offendingRows(rule: string): Promise<readonly string[]> {
    const { system, topology } = this.#options;
    return this.#probes.run(() =>
      system.program.offendingRows!(rule, { ...this.#programEnv(0), nodes: topology.clientNodes }, runOn),
    );
  }

  override stop(): Promise<void> {
    const { problem } = this.#statuses;
    if (problem !== undefined)
      this.#options.onNotice?.(`no status could be read; check system.status: ${problem}`);
    this.#stop.abort();
    return super.stop();
  }

  #prepare(nodes: readonly SimProgramNode[]): Promise<void> {
    const { system, config, topology } = this.#options;
    const env = { ...this.#programEnv(0), nodes: topology.clientNodes };
    const preparing = system.program.prepare!(env, runOn, config.options).catch((error: unknown) => {
      throw new ProgramSetupError(errorText(error));
    });
    return this.#readiness.awaitWhileAlive(preparing, nodes);
  }

  #createNode(node: RunningNode): Node {
    const { launch, givenFiles = {} } = this.#nodes.get(node.id) ?? {};
    const onStart = (): void => {
      if (launch === undefined) return;
      for (const file of changedNodeFiles({ backingFolder: launch.data }, givenFiles))
        this.notify(() => this.#options.onOverwrite?.(file));
      startProcess(node, launch);
    };
    const ignore = (): void => {};
    return {
      onStart,
      onMessage: ignore,
      onTimer: ignore,
      onRequest: ignore,
      onDisk: ignore,
      status: () => NO_STATUS,
    };
  }

  /** It opens a simulated connection, so call it only inside `#probes.run`. */
  async #requestStatus(id: NodeId, timeout: number): Promise<HostStatus | undefined> {
    const node = this.#node(id);
    const { incarnation, state } = node;
    const status = state === 'up' ? await this.#statuses.request(node, timeout) : undefined;
    if (status !== undefined) this.#readiness.noteStatus(node, incarnation);
    return status;
  }

  #kill(id: NodeId): void {
    this.#noteChange(id);
    this.#node(id).noteKilled();
    this.crashNow(id, LOSE_ALL_UNSYNCED);
    this.#shutdowns.get(id)?.({ how: 'it was killed by SIGKILL', isKilled: true });
  }

  #noteChange(leaving?: NodeId): void {
    this.#probes.runNow(() => this.#supervisor.noteChange(leaving));
  }

  #onOutput(id: NodeId, text: string): void {
    if (this.#nodes.has(id)) this.#node(id).addOutput(text);
    else this.#options.onLog?.(CLIENTS, text.trimEnd(), {});
  }

  #onLine(id: NodeId, text: string, env: ProgramEnv): void {
    this.#options.onLog?.(id, text, { incarnation: this.#node(id).startCount });
    this.#statuses.countLine(id);
    for (const [mark, pattern] of this.#markPatterns)
      if (pattern.test(text)) this.notify(() => this.reach(id, mark));

    const { incarnation } = this.#node(id);
    if (incarnation !== undefined)
      this.#statuses.addPrintedLine(id, { text, incarnation, age: undefined }, env);
  }

  #onEnd(id: NodeId, error: unknown): void {
    if (id === PROBES) throw error;
    if (id === CLIENTS) throw clientError(error);

    const node = this.#node(id);
    const end = node.endOf(error);
    const reportShutdown = this.#shutdowns.get(id);
    if (reportShutdown !== undefined) {
      this.crashNow(id, LOSE_ALL_UNSYNCED);
      return reportShutdown({ how: end.reason, isKilled: false });
    }

    const { policy } = node;
    const final = policy === undefined ? end : this.#probes.runNow(() => policy.onExit(end));
    if (final === undefined) return void this.#probes.run(node.awaitRestart());
    node.reason = final.reason;
    // An exit during start-up is reported as a failure to start instead.
    if (!this.#isUp) return;

    // The report of an exit points to the log, which a silent program would otherwise lack.
    if (error instanceof ProcessExit) {
      const place = error.signal === null ? placeOf(error) : undefined;
      const note = `[faultline: the process ended${place === undefined ? '' : ` at ${place}`}]`;
      this.#options.onLog?.(id, note, { incarnation: node.startCount, isNote: true });
    }
    this.#options.onEvent(this.#restarts.annotate({ node: id, state: node.state, ...final }, node));
  }

  #programEnv(seed: number): ProgramEnv {
    const { nodes, kinds } = this.#options.topology;
    return {
      nodes,
      kinds,
      now: () => this.timeline.now(),
      after: (delay, fire) => currentNode()?.schedule(delay, fire) ?? this.timeline.setTimer(delay, fire),
      random: this.createDraw(seed),
      request: () => {
        throw new Error('a program has no such requests: connect to `reach(node, port)`');
      },
      notify: (text) => this.notify(() => this.#options.onNotice?.(text)),
      describe: (id) => this.#node(id).description,
      isStopped: (id) => this.#node(id).machine.isDown || this.#shutdowns.has(id),
      reach: (id, port) => this.#options.withCredentials({ host: this.tcp.addresses.of(id)!, port }, id),
    };
  }

  #node(id: NodeId): SimProgramNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`no node is named ${JSON.stringify(id)}`);
    return node;
  }
}

function clientError(error: unknown): Error {
  if (error instanceof SetupError) return error;
  return new SetupError(
    `the client ${error instanceof ProcessExit ? `ended: ${error.message}` : `threw ${thrownText(error)}`}`,
  );
}
