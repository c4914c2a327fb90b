/**
 * Host for external programs, on any backend (`backend.ts`). Faults are injected from outside, by signalling all
 * processes of a node and by having the backend manipulate the links between nodes.
 */
import { describeCaveat, type Caveat } from '../../../../checkers/caveats.ts';
import {
  type ActionValues,
  type AddressChange,
  NothingToDo,
  type CutMode,
  type DataLoss,
  type DiskCounters,
  type DiskFault,
  type ShutdownResult,
  type Link,
  type LinkCounters,
  type Losses,
  type MemberChange,
  type DamageOptions,
  type NodeState,
  type Shape,
  type Skew,
} from '../../../../nemesis/host.ts';
import { errorText } from '../../../../nemesis/holds.ts';
import type { FileTraces } from '../../../../nemesis/moments/file-trace.ts';
import type { ClientEnv, Json, NodeId } from '../../../../systems/contract.ts';
import { isFileMoment, type HeldNode, type Moment } from '../../../../nemesis/moments/moment.ts';
import type { Address, Command, ProgramEnv, RunOn } from '../../../../systems/program.ts';
import { topologyOf, type Topology } from '../../topology.ts';
import type { Host, HostStatus } from '../../host.ts';
import { startOrCleanUp } from '../../start-host.ts';
import { rethrowAsSetupError } from '../../prepare.ts';
import { MissingFunctionError, SetupError } from '../../../../platform/node/setup-error.ts';
import { uniformRandom } from '../../../../platform/os/random.ts';
import { setTimer } from '../../../../platform/os/timer.ts';
import type { SettleScope } from '../../../../platform/disk/command-writes.ts';
import type { FlippedBit } from '../../../../platform/disk/flip.ts';
import type { Backend, NodeDisk } from './backend.ts';
import { createNodes } from './create-nodes.ts';
import type { ProgramHostOptions } from './host-options.ts';
import { refusalCaveats } from './loopback.ts';
import { Marks } from './marks.ts';
import { beginMemberChange } from './member-change.ts';
import { holdFirstNodeAtMoment } from './moments.ts';
import { NodeContainers } from './node-containers.ts';
import { NodeStatuses } from './node-statuses.ts';
import type { ProgramNode } from './program-node.ts';
import { Readiness } from './readiness.ts';
import type { Release } from './release.ts';
import { Restarts } from './restarts.ts';
import { SetupServers } from './setup-servers.ts';
import { startCluster } from './start-cluster.ts';
import type { SendKind } from '../../../../nemesis/moments/sends.ts';
import type { Operator } from '../../../../nemesis/procedures/operator.ts';
import { Scripts } from '../scripts/scripts.ts';
import { Supervisor } from './supervisor.ts';
import type { RequestLogContents } from '../../../../nemesis/moments/requests.ts';

/** Starts every node and resolves when the system is ready. Stops everything before rejecting. */
export async function startProgramHost(backend: Backend, options: ProgramHostOptions): Promise<Host> {
  return startOrCleanUp(new ProgramHost(backend, options));
}

class ProgramHost implements Host {
  readonly nodes: readonly NodeId[];
  readonly groups: Topology['groups'];
  readonly standIns: Topology['standIns'];
  readonly mayBypassLinks: true | undefined;
  readonly #backend: Backend;
  readonly #options: ProgramHostOptions;
  readonly #nodes = new Map<NodeId, ProgramNode>();
  readonly #disks = new Map<NodeId, NodeDisk>();
  readonly #containers: NodeContainers;
  readonly #marks: Marks;
  readonly #statuses: NodeStatuses;
  readonly #stopController = new AbortController();
  readonly #signal: AbortSignal;
  readonly #setupServers: SetupServers | undefined;
  readonly #readiness: Readiness;
  readonly #supervisor: Supervisor;
  readonly #restarts: Restarts;
  #scripts: Scripts | undefined;
  /** The nodes that a step has stopped, until their next start. */
  readonly #stoppedNodes = new Set<NodeId>();
  readonly operator: Operator = {
    beginStep: (node, command) => this.#node(node).steps.begin(command),
    isStopped: (id) => this.#resolveNodeAndProcess(id).node.steps.isStopped,
    setStopped: (node, isStopped) => {
      this.#node(node).steps.isStopped = isStopped;
      if (!isStopped) return;
      this.#stoppedNodes.add(node);
      this.#supervisor.noteChange(node);
      this.#statuses.disconnect(node);
      this.#options.onStopped?.(node);
    },
    addressOf: (node) => this.#node(node).description.address,
    runScript: (script, tools) => this.#scripts!.run(script, tools),
  };
  #isUp = false;
  readonly #topology: Topology;
  #upgrades: ReadonlyMap<string, Release> = new Map();
  /** Each entry is a node and the folder of a release that it was upgraded to. */
  readonly #upgradedNodes = new Set<string>();

  constructor(backend: Backend, options: ProgramHostOptions) {
    this.#backend = backend;
    this.mayBypassLinks = backend.mayBypassLinks;
    this.nodes = options.nodes;
    this.#options = options;
    this.#containers = new NodeContainers(options);
    this.#topology = options.topology ?? topologyOf(options.nodes);
    this.groups = this.#topology.groups;
    this.standIns = this.#topology.standIns;
    this.#signal = AbortSignal.any([
      this.#stopController.signal,
      ...(options.signal ? [options.signal] : []),
    ]);
    this.#statuses = new NodeStatuses(options, {
      node: (id) => this.#node(id),
      createEnv: () => this.#programEnv(0, 'harness'),
      runOn: this.#runOnNode,
    });
    this.#setupServers =
      backend.loopbacks &&
      new SetupServers({
        loopbacks: backend.loopbacks,
        isScriptBusy: (node) => this.#node(node).isScriptBusy,
        isRunning: (node) => this.#node(node).state === 'up',
        notify: (text) => options.onNotice?.(text),
      });
    this.#readiness = new Readiness({
      system: options.system,
      env: this.#programEnv(0, 'harness'),
      runOn: this.#runOnNode,
      hasStatus: async (node, timeout) => (await this.status(node, timeout)) !== undefined,
      loopbacks: backend.loopbacks,
      setupServers: this.#setupServers,
      signal: this.#signal,
    });
    const { kinds = {}, jobs = {} } = options.system.program;
    this.#supervisor = new Supervisor({
      kinds,
      jobs,
      nodes: () => [...this.#nodes.values()],
      probe: (node) => this.#readiness.probe(this.#node(node)),
      onStart: (started) => void this.#readiness.started.run(started),
      onWaiting: (node, end, isByPolicy) => options.onWaiting?.(node, end, isByPolicy),
      onRestarted: (node) => options.onRestarted?.(node),
      signal: this.#signal,
    });
    this.#restarts = new Restarts(this.#readiness, this.#supervisor);
    this.#marks = new Marks(options.system.program.shows ?? {});
    for (const mark of options.marks ?? []) {
      void this.#marks.waitForMark(mark, this.#stopController.signal).then((node) => {
        if (node !== undefined) options.onMark?.(mark, node);
      });
    }
  }

  async start(): Promise<void> {
    void this.#backend.whenControlLost?.then((reason) => {
      this.#stopController.abort(new SetupError(reason));
      if (this.#isUp) this.#options.onLost?.(reason);
    });
    const env = this.#programEnv(0, 'harness');
    this.#upgrades = await createNodes(this.#backend, this.#options, this.#topology, {
      onCreated: (node, disk) => {
        this.#nodes.set(node.id, node);
        if (disk !== undefined) this.#disks.set(node.id, disk);
      },
      onLine: (id, line, incarnation, age) => {
        this.#statuses.countLine(id);
        this.#marks.matchLine(line, id);
        if (incarnation === undefined || this.#stopController.signal.aborted) return;
        this.#statuses.addPrintedLine(id, { text: line, incarnation, age }, env);
      },
      supervise: (node) => this.#supervisor.supervise(node),
      onStop: (node) => this.operator.setStopped(node, true),
      // An exit during startup is reported as a startup failure instead.
      onEnd: (event) =>
        this.#isUp && this.#options.onEvent(this.#restarts.annotate(event, this.#node(event.node))),
    });
    const nodes = [...this.#nodes.values()];
    await rethrowAsSetupError(this.#containers.create(this.#backend, nodes));
    await this.#prepareScripts();
    // As in Docker, nothing reaches the localhost of a container. Images rely on that while they initialize a database there.
    const reachable = this.#options.hasPrivateLocalhost
      ? []
      : nodes.filter(({ container }) => container === undefined);
    this.#backend.loopbacks?.open(reachable.map(({ id }) => id));
    const started = startCluster(this.#options, {
      host: this,
      nodes,
      readiness: this.#readiness,
      env,
      clientNodes: this.#topology.clientNodes,
      runOn: this.#runOnNode,
      runJob: async (job) => {
        await this.#containers.runJob(job);
        // A job is part of the plan, and may write into the volume of any node.
        if (this.#options.disks.hasUnsyncedStartup === true) await this.#makeDurable('before-startup');
      },
    });
    await untilAborted(started, this.#signal).catch(async (error: unknown) => {
      if (error instanceof SetupError)
        for (const caveat of await this.#loopbackCaveats()) error.message += `\n${describeCaveat(caveat)}`;
      throw error;
    });
    await this.#makeDurable(this.#options.disks.hasUnsyncedStartup === true ? 'commands' : 'all');
    for (const { function: name, node } of this.#options.moments ?? []) {
      const problem =
        name && this.#backend.functions?.problemWith(name, node === undefined ? this.nodes : [node]);
      if (problem) throw new MissingFunctionError(`on.enter: ${problem}`);
    }
    this.#isUp = true;
    this.#supervisor.noteUp();
    this.#statuses.start();
  }

  async #prepareScripts(): Promise<void> {
    const { scriptPaths: needed, planFolder, aliasesOf } = this.#options;
    if (needed === undefined) return;
    this.#scripts = new Scripts({
      support: this.#backend.containerSupport!(),
      needed,
      planFolder,
      nodes: this.#nodes,
      namesOf: (node) => [node, this.#node(node).description.address, ...(aliasesOf?.(node) ?? [])],
    });
    await this.#scripts.prepare();
  }

  async #loopbackCaveats(): Promise<readonly Caveat[]> {
    return refusalCaveats((await this.#backend.loopbacks?.refusals()) ?? []);
  }

  #makeDurable(scope: SettleScope): Promise<unknown> {
    return Promise.all([...this.#nodes.values()].map(({ clockAndDisk }) => clockAndDisk.makeDurable(scope)));
  }

  /** Spreads clients evenly over the nodes that serve them, because a node without a client would go unchecked. */
  clientEnv(seed: number, client = 0): ClientEnv {
    const nodes = this.#topology.clientNodes;
    return { ...this.#programEnv(seed, 'clients'), nodes, home: nodes[client % nodes.length]! };
  }

  cut(links: readonly Link[], mode: CutMode): Promise<void> {
    this.#supervisor.noteLinks(links, true);
    return this.#backend.cut(links, mode);
  }

  async heal(links: readonly Link[]): Promise<void> {
    await this.#backend.heal(links);
    this.#supervisor.noteLinks(links, false);
  }

  shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    return this.#backend.shape(links, shape);
  }

  counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    return this.#backend.counters(links);
  }

  async pause(id: NodeId): Promise<void> {
    const { node, process } = this.#resolveNodeAndProcess(id);
    this.#supervisor.noteChange(node.id);
    await (process === undefined ? node.pause() : node.pauseProcess(process));
  }

  async resume(id: NodeId): Promise<void> {
    const { node, process } = this.#resolveNodeAndProcess(id);
    await (process === undefined ? node.resume() : node.releaseProcess(process));
    this.#supervisor.noteChange();
  }

  async crash(id: NodeId, keepsWrites = false): Promise<DataLoss> {
    const { node, process } = this.#resolveNodeAndProcess(id);
    this.#supervisor.noteChange(node.id);
    if (process === undefined)
      return this.#options.disks.isCrashPowerLoss && !keepsWrites
        ? this.powerLoss(id, 'unsynced', 0)
        : node.kill();
    await node.endProcess(process, 'kill');
    return { loses: 'nothing', bytes: 0, files: [], names: [] };
  }

  async powerLoss(id: NodeId, loses: Losses, seed: number, isSilent = false): Promise<DataLoss> {
    const node = this.#node(id);
    this.#supervisor.noteChange(node.id);
    const loss = await node.powerLoss(loses, seed, isSilent);
    this.#containers.afterPowerLoss(node);
    return loss;
  }

  shutdown(id: NodeId): Promise<ShutdownResult> {
    const { node, process } = this.#resolveNodeAndProcess(id);
    this.#supervisor.noteChange(node.id);
    this.#statuses.disconnect(node.id);
    return process === undefined ? node.shutdown() : node.endProcess(process, 'shutdown');
  }

  move(node: NodeId): Promise<AddressChange> {
    if (this.#backend.move === undefined) throw new Error('this host cannot move nodes');
    return this.#backend.move(node);
  }

  failLookups(node: NodeId, areFailing: boolean): void {
    this.#backend.nameServer?.failLookups(node, areFailing);
  }

  failedLookups(node: NodeId): number {
    if (this.#backend.nameServer === undefined) throw new Error('the plan has no fault `dns`');
    return this.#backend.nameServer.failedLookups(node);
  }

  upgrade(id: NodeId, to: string): { readonly from: string; readonly to: string } {
    const node = this.#node(id);
    const release = this.#upgrades.get(to);
    if (release === undefined) throw new Error(`the plan has no upgrade to ${to}`);
    const [before, after] = [node.release, release].map(
      ({ version, programs }) => version ?? programs[0]?.version ?? 'unknown',
    );
    node.release = release;
    this.#upgradedNodes.add(`${id} ${to}`);
    return { from: before!, to: after! };
  }

  hasRun(id: NodeId, release: string): boolean {
    return this.#upgradedNodes.has(`${id} ${release}`);
  }

  async restart(id: NodeId): Promise<void> {
    const { node, process } = this.#resolveNodeAndProcess(id);
    if (node.membership === 'abandoned') return;
    await (process === undefined ? node.start() : node.releaseProcess(process));
    if (this.#stoppedNodes.delete(id)) this.#options.onRestarted?.(id);
    if (process !== undefined && node.state === 'halted') return;
    await this.#restarts.awaitReady(node, id);
  }

  async whyStillNotReady(id: NodeId): Promise<string | undefined> {
    if (!this.#restarts.hasLeftUnready(id) || this.state(id) !== 'up') return undefined;
    return this.#readiness.awaitAfterRestart(this.#node(id));
  }

  awaitSteadyNodes(): Promise<void> {
    return this.#supervisor.awaitSteadyNodes();
  }

  hasExitedInRestart(node: NodeId): boolean {
    return this.#restarts.hasFailed(node) && this.state(node) === 'exited';
  }

  async skew(node: NodeId, skew: Skew | null): Promise<void> {
    // Release the nodes that are suspended at a file operation first: setting a clock briefly stops the processes,
    // which is impossible while they wait for the disk.
    await Promise.all([
      this.#node(node).clockAndDisk.setClockSkew(skew),
      this.#disks.get(node)?.releaseHolds(),
    ]);
  }

  clockError(node: NodeId): Promise<number | undefined> {
    return this.#node(node).clockAndDisk.clockError();
  }

  trouble(node: NodeId, diskFault: DiskFault | null): Promise<void> {
    return this.#node(node).setDiskFault(diskFault);
  }

  diskCounters(node: NodeId): Promise<DiskCounters> {
    return this.#node(node).clockAndDisk.diskCounters();
  }

  flip(node: NodeId, relativePosition: number, options?: DamageOptions): Promise<FlippedBit | undefined> {
    return this.#node(node).clockAndDisk.flipBit(relativePosition, options);
  }

  state(id: NodeId): NodeState {
    const { node, process } = this.#resolveNodeAndProcess(id);
    return process === undefined ? node.state : node.processState(process);
  }

  /** Returns the status of a node. If `id` names one running process of a node, returns the status of that node. */
  async status(id: NodeId, timeout = 500): Promise<HostStatus | undefined> {
    const { node } = this.#resolveNodeAndProcess(id);
    if (node.state !== 'up' || (id !== node.id && this.state(id) !== 'up')) return undefined;
    const { incarnation } = node;
    const status = await this.#statuses.request(node, timeout);
    if (status !== undefined) this.#readiness.noteStatus(node, incarnation);
    return status;
  }

  reportPrintedStatuses(): void {
    this.#statuses.catchUp();
  }

  async act(node: NodeId, name: string, values?: ActionValues): Promise<Json> {
    const action = this.#options.system.program.actions?.[name];
    if (action === undefined) throw new Error(`this program has no action ${JSON.stringify(name)}`);
    try {
      return await action.run(this.#programEnv(0, 'harness'), node, this.#runOnNode, values);
    } catch (error) {
      const state = this.state(node);
      // Another fault stopped the node during the action, which says nothing about the action.
      if (state === 'down' || state === 'paused')
        throw new NothingToDo(`${node} is ${state}: ${errorText(error)}`, { cause: error });
      throw error;
    }
  }

  shellCommand(line: string, id: NodeId | undefined): Command {
    const nodes = (id === undefined ? this.#topology.clientNodes : [id]).map((one) => this.#node(one));
    const env = this.#options.system.program.toolVariables?.(
      nodes.map(({ description }) => description),
      line,
    );
    const command = { argv: ['sh', '-c', line], env: { ...nodes[0]!.release.env, ...env } };
    return id === undefined ? command : nodes[0]!.placeCommand({ ...command, env: { ...env } });
  }

  async hasNoData(rule: string): Promise<boolean> {
    const { program } = this.#options.system;
    return (await program.hasNoData?.(rule, this.#programEnv(0, 'harness'), this.#runOnNode)) === true;
  }

  offendingRows(rule: string): Promise<readonly string[]> {
    const env = { ...this.#programEnv(0, 'harness'), nodes: this.#topology.clientNodes };
    return this.#options.system.program.offendingRows!(rule, env, this.#runOnNode);
  }

  beginMemberChange(id: NodeId): MemberChange {
    const node = this.#node(id);
    const steps = this.#options.system.program.membership?.(
      this.#programEnv(0, 'harness'),
      id,
      this.#runOnNode,
    );
    if (steps === undefined) throw new Error('the plan has no `system.membership`');
    return beginMemberChange({
      node,
      peers: [...this.#nodes.values()].filter((other) => other !== node && other.kind === node.kind),
      steps,
      readiness: this.#readiness,
      signal: this.#signal,
    });
  }

  reached(mark: string, signal: AbortSignal): Promise<NodeId | undefined> {
    return this.#marks.waitForMark(mark, signal);
  }

  holdAt(moment: Moment, signal: AbortSignal, isUrgent?: boolean): Promise<HeldNode | undefined> {
    const { functions } = this.#backend;
    const disks = this.#disks;
    if (isFileMoment(moment))
      return holdFirstNodeAtMoment(
        [...disks.keys()],
        (node) => disks.get(node)!.watch(moment, isUrgent),
        moment,
        signal,
      );
    if (functions === undefined) throw new Error('this host cannot stop a single thread');
    return holdFirstNodeAtMoment(
      this.nodes,
      (node) => functions.watch(node, moment, isUrgent),
      moment,
      signal,
    );
  }

  steps(): number | undefined {
    return this.#backend.steps?.();
  }

  logRequests(): RequestLogContents | undefined {
    return this.#backend.logRequests?.();
  }

  dumpNodes(): void {
    this.#backend.dumpNodes?.();
  }

  /** Returns an empty list if no node has connected to another, and undefined if the run does not tell. */
  sendKinds(): readonly SendKind[] | undefined {
    return this.#backend.functions?.sendKinds() ?? undefined;
  }

  async fileTraces(): Promise<FileTraces> {
    const traces = [...this.#disks]
      .filter(([node]) => this.#node(node).program.dependency === undefined && !this.standIns.includes(node))
      .map(async ([node, disk]) => [node, await disk.trace()] as const);
    return Object.fromEntries(await Promise.all(traces));
  }

  async findMovedServer(): Promise<NodeId | undefined> {
    // A server that moves from localhost to the node's address usually ends a setup. After an upgrade, the new release may just listen there.
    return this.#upgradedNodes.size > 0 ? undefined : this.#setupServers?.findMoved(this.#signal);
  }

  async stop(): Promise<void> {
    this.#stopController.abort();
    this.#scripts?.close();
    const { problem } = this.#statuses;
    if (problem !== undefined)
      this.#options.onNotice?.(`no status could be read; check system.status: ${problem}`);
    for (const id of this.nodes) this.#statuses.disconnect(id);
    await Promise.allSettled([...this.#nodes.values()].map((node) => node.stop()));
    if (this.#isUp) for (const caveat of await this.#loopbackCaveats()) this.#options.onCaveat?.(caveat);
    await this.#backend.tearDown().finally(() => this.#containers.removeUserFiles());
  }

  readonly #runOnNode: RunOn = (node, command) => this.#node(node).run(command);

  #programEnv(seed: number, caller: 'clients' | 'harness'): ProgramEnv {
    const draw = uniformRandom(seed, this.#options.branching);
    const { nodes } = this;
    const { withCredentials = (address: Address): Address => address, portOf, aliasesOf } = this.#options;
    return {
      nodes,
      now: () => performance.now(),
      after: setTimer,
      random: (_label) => draw(),
      request: () => {
        throw new Error('a program has no such requests: connect to `reach(node, port)`');
      },
      notify: (text) => this.#options.onNotice?.(text),
      kinds: this.#topology.kinds,
      describe: (node) => this.#node(node).description,
      isStopped: (node) => this.#node(node).isStopped,
      versionOf: (node) => this.#node(node).release.version,
      ...(aliasesOf && { resolved: aliasesOf }),
      reach: (node, port) =>
        withCredentials(this.#addressFor(node, portOf?.(node, port) ?? port, caller), node),
    };
  }

  #addressFor(node: NodeId, port: number, caller: 'clients' | 'harness'): Address {
    const address = this.#backend.addressFor(node, port, caller);
    const isLocal = this.#backend.loopbacks?.serves(node, port) === true;
    if (!this.#isUp && port !== 0) this.#setupServers?.noteProbe(node, port, isLocal);
    // Development servers, such as Django's, refuse a request for any other name.
    return isLocal ? { ...address, authority: `localhost:${port}` } : address;
  }

  /** Splits the ID of a node or of one of its processes. */
  #resolveNodeAndProcess(id: string): { readonly node: ProgramNode; readonly process: string | undefined } {
    const [node = '', process] = id.split('.');
    return { node: this.#node(node), process };
  }

  #node(id: NodeId): ProgramNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`no node is named ${JSON.stringify(id)}`);
    return node;
  }
}

/** Rejects as soon as `signal` fires, without waiting for `work`. */
function untilAborted(work: Promise<void>, signal: AbortSignal): Promise<void> {
  return new Promise((resolve, reject) => {
    work.then(resolve, reject);
    if (signal.aborted) reject(signal.reason);
    signal.addEventListener('abort', () => reject(signal.reason), { once: true });
  });
}
