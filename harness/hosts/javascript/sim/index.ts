/**
 * The simulated host. Nodes, clients, network and disks run in one thread on a virtual clock, without real processes
 * or sockets, and without changing a real file. A run is fully determined by the seeds and the calls made to the host.
 */
import { createBranching, type Branching } from '../../../../nemesis/branching.ts';
import {
  CLIENTS,
  type AddressChange,
  type CutMode,
  type DamageOptions,
  type DataLoss,
  type DiskCounters,
  type DiskFault,
  type Link,
  type LinkCounters,
  type Losses,
  type NodeState,
  type Shape,
  type ShutdownResult,
  type Skew,
} from '../../../../nemesis/host.ts';
import type { FileTraces } from '../../../../nemesis/moments/file-trace.ts';
import { isFileMoment, type HeldNode, type Moment } from '../../../../nemesis/moments/moment.ts';
import { ANY_REQUEST, MAX_SEND_KINDS, type SendKind } from '../../../../nemesis/moments/sends.ts';
import type { FlippedBit } from '../../../../platform/disk/flip.ts';
import type {
  ClientEnv,
  Json,
  Message,
  Node,
  NodeId,
  NodeStatus,
  OpenRequest,
  System,
} from '../../../../systems/contract.ts';
import { runAction } from '../../act.ts';
import type { Host } from '../../host.ts';
import { ClockSteps } from './clock-steps.ts';
import { LOSE_ALL_UNSYNCED, type CrashSurvival } from './disk.ts';
import { createRandomDraw, type RandomDraw } from './draws.ts';
import { driveSimulation } from './drive.ts';
import { EventQueue } from './event-queue.ts';
import { FileMoments } from './files/moments.ts';
import { ProcessExit, runAsHarness, type Escape, type RunningNode } from './guard.ts';
import { Marks } from './marks.ts';
import { Network, type LinkState } from './network.ts';
import { SimNode } from './node.ts';
import type { SimOptions } from './options.ts';
import { Requests } from './requests.ts';
import { SendWaiters } from '../../send-waiters.ts';
import { CLOSE_MESSAGE, serialise } from './serialise.ts';
import { Tcp } from './tcp/index.ts';
import { ConnectionMoments } from './tcp/moments.ts';
import { VirtualTimeline } from './timeline.ts';
import { Turns } from './turns.ts';

/** Route from one node to another. */
interface Route {
  readonly link: LinkState;
  readonly from: NodeId;
  readonly to: SimNode;
}

const releaseNothing = (): void => {};
const callOnMessage = (node: Node, from: NodeId, message: Message): void => node.onMessage(from, message);
const deliverMessage = (json: Message, { from, to }: Route): void => to.runOnNode(callOnMessage, from, json);

export class SimHost implements Host {
  readonly nodes: readonly NodeId[];
  readonly queue: EventQueue;
  readonly timeline: VirtualTimeline;
  readonly network: Network;
  readonly tcp: Tcp;
  /** How the nodes have reached the real machine. */
  readonly escapes = new Set<Escape>();
  readonly #options: SimOptions;
  readonly #nodes = new Map<NodeId, SimNode>();
  readonly #requests: Requests;
  readonly #marks = new Marks();
  readonly #clockSteps: ClockSteps;
  readonly #crashRandomDraw: RandomDraw;
  readonly #branching: Branching | undefined;
  readonly #turns: Turns | undefined;
  /** Calls the harness when the running code of a node has ended. */
  readonly notify = (call: () => void): void => {
    this.timeline.markSettled();
    if (this.#turns === undefined) call();
    else this.#turns.afterTurn(call);
  };
  readonly #messages = new SendWaiters(this.notify);
  readonly fileMoments = new FileMoments(this.notify);
  /** The types of message that the nodes have sent to each other. */
  readonly messageTypes = new Set<string>();
  #isStopped = false;

  constructor(options: SimOptions) {
    const { system, copier, config, settings, seeds, hasManualTimers } = options;
    const trace = outsideNodes(options.trace);
    const nodes = options.nodes.map(internString);
    this.#options = options;
    this.nodes = nodes;
    this.queue = new EventQueue(trace);
    this.#turns = system.asynchronous === true ? new Turns() : undefined;
    this.timeline = new VirtualTimeline(this.queue);
    this.#clockSteps = new ClockSteps(this.queue);
    const branching = (this.#branching = createBranching(options.branches, () => this.queue.now));
    this.network = new Network(
      this.queue,
      settings,
      allDirectedLinks(nodes),
      seeds.network,
      trace,
      branching,
    );
    this.tcp = new Tcp(nodes, this.queue, this.network, new ConnectionMoments(this.notify));
    const onFate = outsideNodes(options.onFate);
    if (onFate !== undefined) {
      // A probe follows a request into a server on the same node.
      this.tcp.reportsLoopback = options.probe !== undefined;
      this.tcp.onFate = (fate, sent, from, to, message) =>
        onFate(fate === 'ok' && this.getNode(to).isDown ? 'down' : fate, sent, from, to, message);
      this.network.listener = (fate, { from, to }, { message, sent, client = CLIENTS }) => {
        if (message === CLOSE_MESSAGE) return;
        const isDown = fate === 'ok' && to !== CLIENTS && this.getNode(to).isDown;
        const src = from === CLIENTS ? client : from;
        const dest = to === CLIENTS ? client : to;
        onFate(isDown ? 'down' : fate, sent, src, dest, message.json, this.#requests.processes.get(client));
      };
    }
    this.#crashRandomDraw = createRandomDraw(seeds.disks, 'crashes', trace, branching);
    const allWays = new Map(
      [...nodes, ...(options.observers ?? [])].map((id) => [id, new Map<NodeId, Route>()]),
    );
    for (const [id, routes] of allWays) {
      const disk = createRandomDraw(seeds.disks, id, trace, branching);
      const peers = nodes.filter((peer) => peer !== id).sort();
      const { min, max } = settings.fsync;
      const copySystem = (node: RunningNode): System =>
        copier && 'copy' in copier ? copier.copy(node) : system;
      const node = new SimNode(
        {
          id,
          peers,
          config,
          queue: this.queue,
          clockSteps: this.#clockSteps,
          tcp: this.tcp,
          fileMoments: this.fileMoments,
          escapes: this.escapes,
          turns: this.#turns,
          draw: createRandomDraw(seeds.nodes, id, trace, branching),
          drawForGlobals: createRandomDraw(seeds.nodes, `${id} globals`, trace, branching),
          fsync: () => {
            const tail = disk('fsync');
            return min + (max - min) * tail * tail * tail;
          },
          hasSlowFileCalls: settings.slowFileCalls === true,
          send: (_, to, message) => this.#send(routes, to, message),
          reply: (from, request, response) => this.#requests.reply(from, request, response),
          onLog: options.onLog,
          onOutput: options.onOutput,
          ...(nodes.includes(id) && { onChange: options.onChange, probe: options.probe }),
          discardsLog: options.discardsLog,
          onMark: (node, mark) => this.reach(node, mark),
          onEnd: (...end) => this.#onEnded(...end),
          ...(hasManualTimers !== undefined && { hasManualTimers }),
        },
        copySystem,
      );
      this.#nodes.set(id, node);
    }

    const members = new Map(nodes.map((id) => [id, this.getNode(id)]));
    for (const id of nodes) {
      for (const [peer, to] of members) {
        if (peer !== id) allWays.get(id)!.set(peer, { link: this.network.link(id, peer), from: id, to });
      }
    }
    this.#requests = new Requests(this.queue, this.network, members, options.probe);
  }

  /** Must precede `start` if there is a `copier`. */
  async loadCopies(): Promise<void> {
    for (const node of this.nodes) await this.#loadCopy(node);
  }

  /** Starts every node, in order. */
  start(): void {
    for (const node of this.nodes) this.getNode(node).start();
  }

  /** Advances virtual time until `work` settles, up to `limit` ms. */
  runUntilSettled<T>(limit: number, work: Promise<T>): Promise<T> {
    const { queue, timeline } = this;
    return (
      this.#turns?.drive(queue, timeline, limit, work) ??
      driveSimulation(queue, timeline, limit, work, this.escapes)
    );
  }

  /** Number of times each mark was reached by any node, sorted by name. */
  get marks(): { readonly [mark: string]: number } {
    return this.#marks.counts;
  }

  /** Returns a node for inspection. */
  getNode(id: NodeId): SimNode {
    const node = this.#nodes.get(id);
    if (node === undefined) throw new Error(`no node is named ${JSON.stringify(id)}`);
    return node;
  }

  openRequests(id: NodeId): Iterable<OpenRequest> | undefined {
    return this.state(id) === 'up' ? this.getNode(id).node?.openRequests?.() : undefined;
  }

  clientEnv(seed: number, _client?: number, process?: number): ClientEnv {
    return this.#requests.clientEnv(this.createDraw(seed), process);
  }

  protected createDraw(seed: number): RandomDraw {
    return createRandomDraw(seed, 'client', outsideNodes(this.#options.trace), this.#branching);
  }

  protected reach(node: NodeId, mark: string): void {
    this.#options.onMark?.(node, mark);
    this.#marks.notifyReached(mark, node);
  }

  async cut(links: readonly Link[], mode: CutMode): Promise<void> {
    this.network.cut(links, mode);
    this.tcp.onLinksChanged();
    if (mode !== 'reset') return;
    for (const { from, to } of links.filter(({ port }) => port === undefined)) {
      if (from === CLIENTS) this.#requests.reset(to);
      else if (to === CLIENTS) this.#requests.reset(from);
    }
  }

  async heal(links: readonly Link[]): Promise<void> {
    this.network.heal(links);
    this.tcp.onLinksChanged();
  }

  async shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    this.network.shape(links, shape);
  }

  async counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    return this.network.counters(links);
  }

  async pause(node: NodeId): Promise<void> {
    this.getNode(node).pause();
  }

  async resume(node: NodeId): Promise<void> {
    this.getNode(node).resume();
  }

  /** Crashes a node. Half of all crashes lose all unsynced data; the others keep a random prefix. */
  async crash(node: NodeId): Promise<void> {
    this.crashNow(
      node,
      this.#crashRandomDraw(`${node} loses all`) < 0.5 ? LOSE_ALL_UNSYNCED : this.#randomSurvival,
    );
  }

  /** The node's storage loses data as in a crash, and its files as `loses` says. */
  async powerLoss(node: NodeId, loses: Losses, seed: number, isSilent = false): Promise<DataLoss> {
    if (isSilent) this.tcp.silenceSocketsOf(node);
    this.crashNow(node, loses === 'unsynced' ? LOSE_ALL_UNSYNCED : this.#randomSurvival);
    return this.getNode(node).volume.losePower(loses, seed);
  }

  /** The node of a JavaScript system gets no signal. It ends at once, and loses no data. */
  async shutdown(node: NodeId): Promise<ShutdownResult> {
    this.crashNow(node, (pending) => ({ operations: pending, tornBytes: 0 }));
    return { how: 'it was stopped', isKilled: false };
  }

  async move(node: NodeId): Promise<AddressChange> {
    return this.tcp.move(node);
  }

  failLookups(node: NodeId, areFailing: boolean): void {
    this.tcp.failingLookups[areFailing ? 'add' : 'delete'](node);
  }

  failedLookups(node: NodeId): number {
    return this.tcp.failedLookups.get(node) ?? 0;
  }

  crashNow(node: NodeId, survival: CrashSurvival): void {
    this.getNode(node).crash(survival);
    this.#requests.disconnect(node);
  }

  async restart(node: NodeId): Promise<void> {
    const { copier } = this.#options;
    if (copier && 'load' in copier) await this.timeline.standStill(() => this.#loadCopy(node));
    this.getNode(node).start();
  }

  state(node: NodeId): NodeState {
    return this.getNode(node).state;
  }

  async status(node: NodeId): Promise<NodeStatus | undefined> {
    const status = this.getNode(node).status();
    // The rules of consensus compare statuses only within one start of a node.
    if (status?.term && this.#options.copier)
      return JSON.parse(JSON.stringify({ ...status, incarnation: this.getNode(node).generation }));
    if (status?.facts === undefined) return status;
    // Copy the facts, as IPC would, so that a recorded status does not change with the node.
    return { ...status, facts: JSON.parse(JSON.stringify(status.facts)) as Json };
  }

  reached(mark: string, signal: AbortSignal): Promise<NodeId | undefined> {
    return new Promise((resolve) => {
      this.#marks.wait(mark, signal, (node) => {
        this.timeline.markSettled();
        resolve(node);
      });
    });
  }

  /** The node runs on. At a moment on a connection the bytes of its socket wait, and with `after: send` its message is on its way. */
  holdAt(moment: Moment, signal: AbortSignal): Promise<HeldNode | undefined> {
    if (moment.when === 'after' && moment.operation === 'send') return this.#messages.wait(moment, signal);
    if (!isFileMoment(moment)) return this.tcp.moments.wait(moment, signal);

    // Stacks cost time, and only a run that records its messages is explained.
    for (const node of this.nodes)
      this.getNode(node).volume.keepsCallers = this.#options.onFate !== undefined;
    return this.fileMoments.wait(moment, signal);
  }

  async fileTraces(): Promise<FileTraces> {
    return this.fileMoments.traces;
  }

  sendKinds(): readonly SendKind[] | undefined {
    const { sendKinds } = this.tcp.moments;
    return this.#messages.kinds === undefined ? sendKinds : [...(sendKinds ?? []), ...this.#messages.kinds];
  }

  async skew(node: NodeId, skew: Skew | null): Promise<void> {
    this.getNode(node).skew = skew;
  }

  async clockError(node: NodeId): Promise<number | undefined> {
    const simNode = this.getNode(node);
    return simNode.state === 'up' ? simNode.now() - this.queue.now : undefined;
  }

  async trouble(node: NodeId, diskFault: DiskFault | null): Promise<void> {
    this.getNode(node).disk.setFault = this.getNode(node).volume.fault = diskFault ?? undefined;
  }

  async diskCounters(node: NodeId): Promise<DiskCounters> {
    const { disk, volume } = this.getNode(node);
    const sum = (name: keyof DiskCounters): number => disk.counters[name] + volume.counters[name];
    return { syncs: sum('syncs'), slowed: sum('slowed'), failed: sum('failed') };
  }

  async flip(
    node: NodeId,
    relativePosition: number,
    options?: DamageOptions,
  ): Promise<FlippedBit | undefined> {
    const { disk, usedVolume } = this.getNode(node);
    return disk.flipBitAtFraction(relativePosition) ?? usedVolume?.flip(relativePosition, options);
  }

  act(node: NodeId, name: string): Promise<Json> {
    return runAction(this.#options.system, name, this.clientEnv(0), node, () => this.timeline.markSettled());
  }

  alignRequests(): void {
    this.network.alignClients();
  }

  stepClocks(step: number): number {
    this.#clockSteps.setStep(step);
    return this.#clockSteps.lead;
  }

  stopBackgroundFaults(): void {
    this.network.stopBackgroundFaults();
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    this.network.close();
    this.tcp.close();
    for (const node of this.#nodes.values()) node.dispose();
  }

  readonly #randomSurvival: CrashSurvival = (pending, nextAppend) => ({
    operations: Math.floor(this.#crashRandomDraw('operations that survive') * (pending + 1)),
    tornBytes: Math.floor(this.#crashRandomDraw('torn bytes') * nextAppend),
  });

  async #loadCopy(node: NodeId): Promise<void> {
    const { copier } = this.#options;
    if (copier && 'load' in copier) await this.getNode(node).prepare(copier.load);
  }

  #send(routes: ReadonlyMap<NodeId, Route>, to: NodeId, message: Message): void {
    const route = routes.get(to);
    if (route === undefined) throw new Error(`no peer is named ${JSON.stringify(to)}`);
    const serialised = serialise(message);
    this.network.sentBytes += serialised.size;
    this.network.send(route.link, serialised, false, deliverMessage, route);

    const { type, kind } = Object(message) as { type?: unknown; kind?: unknown };
    const name = String(type ?? kind ?? ANY_REQUEST);
    if (this.messageTypes.size < MAX_SEND_KINDS) this.messageTypes.add(name);
    this.#messages.observe(route.from, 'request', () => name, releaseNothing);
  }

  #onEnded(node: NodeId, state: 'halted' | 'exited', reason: string, error?: unknown): void {
    if (this.nodes.includes(node)) this.#requests.disconnect(node);
    const isRequested = error instanceof ProcessExit && error.signal === null;
    if (!this.#isStopped)
      this.#options.onEvent({ node, state, reason, ...(isRequested && { ending: { isRequested } }) }, error);
  }
}

/** A node's draws and sends call these listeners, which write files. */
function outsideNodes<Args extends unknown[]>(
  listener: ((...args: Args) => void) | undefined,
): ((...args: Args) => void) | undefined {
  return listener && ((...args) => runAsHarness(() => listener(...args)));
}

/** Interns a string. V8 compares property names by address, but other strings character by character. */
function internString(text: string): string {
  return Object.keys({ [text]: 0 })[0]!;
}

/** Returns links for every directed pair of nodes, and in both directions between the clients and each node. */
function allDirectedLinks(nodes: readonly NodeId[]): Link[] {
  return nodes.flatMap((from) => [
    { from: CLIENTS, to: from },
    { from, to: CLIENTS },
    ...nodes.flatMap((to) => (to === from ? [] : [{ from, to }])),
  ]);
}
