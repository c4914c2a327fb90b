/**
 * The shared part of the fuzzers for key-value systems: one simulated run with random clients and faults, derived from
 * a seed. Each system adds its own faults and invariants. Findings are returned rather than thrown, because tests of
 * seeded bugs expect findings.
 */
import { createRandomDraw } from '../../harness/hosts/javascript/sim/draws.ts';
import { CLIENTS, type Link } from '../../nemesis/host.ts';
import type { Client, Completion, Invocation, NodeId } from '../contract.ts';
import type { Cluster, ClusterOptions } from './cluster.ts';
import { isLinearizable, type ObservedOperation } from './linearizable.ts';

export interface FuzzResult {
  /** Descriptions of the violated invariants. */
  readonly violations: readonly string[];
  /** Keys whose history is not linearizable. */
  readonly nonLinearizableKeys: readonly string[];
  /** True if reads and writes succeeded in time after all faults were healed. */
  readonly isLive: boolean;
  readonly halted: readonly string[];
  readonly marks: { readonly [mark: string]: number };
  readonly history: readonly ObservedOperation[];
  readonly log: readonly string[];
  readonly completedCount: number;
}

/** Checks invariants by inspecting all nodes of a cluster. */
export interface InvariantMonitor {
  readonly violations: readonly string[];
  /** Called after every event. */
  check(): void;
  /** Called once, at the end of the run. */
  compare?(): void;
}

/** The workload and fault settings of a fuzz run. */
export interface FuzzSettings {
  readonly seed: string;
  readonly clients: number;
  /** The relative weight of each operation. */
  readonly operationWeights: { readonly [f: string]: number };
  /** The relative weight of each fault. */
  readonly faultWeights: object;
  /** The delay before the first fault. */
  readonly firstFaultDelayMs: number;
  /** The delay between faults is random, from a tenth of this to all of it. */
  readonly maxFaultIntervalMs: number;
  /** The maximum delay between a completion and the client's next operation, in ms. */
  readonly maxThinkTimeMs: number;
  /** A crashed node restarts after 20 ms plus a random delay of up to this many ms. */
  readonly maxDowntimeMs: number;
  /** The time that the system gets to recover after all faults are healed, in ms. */
  readonly recovery: number;
}

/** The duration of the phase with faults, in ms. */
const FAULT_PHASE_MS = 3000;
const KEYS = ['x', 'y'];

/** Random choices from one seeded stream. */
export class RandomChoices {
  readonly next: () => number;

  constructor(seed: string) {
    const draw = createRandomDraw(0, seed, undefined);
    this.next = () => draw('fuzz');
  }

  pick<T>(choices: readonly T[]): T {
    return choices[Math.floor(this.next() * choices.length)]!;
  }

  pickWeighted(weights: object): string {
    const entries = Object.entries(weights) as [string, number][];
    let at = this.next() * entries.reduce((sum, [, weight]) => sum + weight, 0);
    for (const [name, weight] of entries) if ((at -= weight) < 0) return name;
    return entries[0]![0];
  }
}

export abstract class Fuzz {
  protected readonly random: RandomChoices;
  protected readonly cluster: Cluster;
  protected readonly settings: FuzzSettings;
  /** True once the phase with faults is over. Only the final operations run after that. */
  protected isFaultPhaseOver = false;
  readonly #monitor: InvariantMonitor;
  readonly #history: (ObservedOperation & { completion: Completion | undefined; completedAt: number })[] = [];
  readonly #log: string[] = [];
  /** A counter that orders all invocations and completions. */
  #logicalTime = 0;
  #valueCount = 0;

  constructor(
    rules: FuzzSettings,
    make: (draws: RandomChoices, hooks: Pick<ClusterOptions, 'onLog' | 'onMark'>) => Cluster,
    watch: (cluster: Cluster) => InvariantMonitor,
  ) {
    this.settings = rules;
    this.random = new RandomChoices(rules.seed);
    this.cluster = make(this.random, {
      onLog: (node, event, data) => this.logLine(`${node} ${event} ${JSON.stringify(data)}`),
      onMark: (node, mark) => this.onMark(node, mark),
    });
    this.#monitor = watch(this.cluster);
  }

  run(): FuzzResult {
    const { cluster, settings } = this;
    cluster.start();
    this.onStarted();
    for (let worker = 0; worker < settings.clients; worker++) this.#runClient(cluster.client());
    this.schedule(settings.firstFaultDelayMs, () => this.#injectFault());
    this.advance(FAULT_PHASE_MS);
    this.isFaultPhaseOver = true;
    this.healEverything();
    this.advance(settings.recovery);
    const isLive = this.finalRounds();
    this.#monitor.compare?.();
    const nonLinearizableKeys = KEYS.filter(
      (key) => !isLinearizable(this.#history.filter(({ invocation }) => invocation.key === key)),
    );
    return {
      violations: this.#monitor.violations,
      nonLinearizableKeys,
      isLive,
      halted: cluster.nodes.flatMap((id) => cluster.haltReason(id) ?? []),
      marks: cluster.marks,
      history: this.#history,
      log: this.#log,
      completedCount: this.#history.filter(({ completion }) => completion?.type === 'ok').length,
    };
  }

  /** Injects the named system-specific fault. Returns false for a common fault, which this class then injects. */
  protected abstract injectFault(name: string, active: NodeId): boolean;
  /** The role of the node that serves clients, such as `leader`. Faults prefer that node. */
  protected abstract readonly activeRole: string;
  /** Runs the final reads and writes across several failovers. Returns whether all required operations succeeded. */
  protected abstract finalRounds(): boolean;

  protected onStarted(): void {}
  protected onMark(_node: NodeId, _mark: string): void {}

  #runClient(client: Client): void {
    if (this.isFaultPhaseOver) return;
    this.#invoke(client, this.#drawInvocation(), 150 + this.random.next() * 600, (completion) => {
      // A client is closed after an `info` outcome, so continue with a new client.
      const next = completion.type === 'info' ? this.cluster.client() : client;
      this.schedule(this.random.next() * this.settings.maxThinkTimeMs, () => this.#runClient(next));
    });
  }

  #invoke(
    client: Client,
    invocation: Invocation,
    timeout: number,
    callback: (completion: Completion) => void,
  ): void {
    const observed = {
      invocation,
      invokedAt: this.#logicalTime++,
      completion: undefined as Completion | undefined,
      completedAt: Infinity,
    };
    this.#history.push(observed);
    client.invoke(invocation, timeout, (completion) => {
      if (observed.completion !== undefined) throw new Error('a client called done twice');
      observed.completion = completion;
      observed.completedAt = this.#logicalTime++;
      this.logLine(`client ${JSON.stringify(invocation)} ${JSON.stringify(completion)}`);
      callback(completion);
    });
  }

  #drawInvocation(): Invocation {
    const f = this.random.pickWeighted(this.settings.operationWeights);
    const key = this.random.pick(KEYS);
    const fresh = `${++this.#valueCount},`;
    switch (f) {
      case 'put':
      case 'append':
        return { f, key, value: fresh };
      case 'cas':
        return { f, key, value: [this.#guessValue(key), fresh] };
      // `draw` uses a separate key, because clients cannot know in advance which value it writes.
      case 'draw':
        return { f, key: 'drawn' };
      default:
        return { f, key };
    }
  }

  /** Returns an expected value for a cas: the value of one of the key's last two puts. */
  #guessValue(key: string): string {
    const written = this.#history.filter(
      ({ invocation }) => invocation.f === 'put' && invocation.key === key,
    );
    const guesses = written.slice(-2).map(({ invocation }) => String(invocation.value));
    return guesses.length > 0 ? this.random.pick(guesses) : 'none';
  }

  #injectFault(): void {
    const { cluster, random, settings } = this;
    if (cluster.queue.now >= FAULT_PHASE_MS) return;
    const name = random.pickWeighted(settings.faultWeights);
    this.logLine(`trouble: ${name}`);
    const active = this.nodeWithRole(this.activeRole);
    if (!this.injectFault(name, active)) this.#injectCommonFault(name, active);
    this.schedule((0.1 + random.next() * 0.9) * settings.maxFaultIntervalMs, () => this.#injectFault());
  }

  #injectCommonFault(name: string, active: NodeId): void {
    const { cluster, random } = this;
    switch (name) {
      case 'split':
        this.isolateNodes(cluster.nodes.filter(() => random.next() < 0.5));
        break;
      case 'cutLinks':
        this.#cutRandomLinks(0.3, ({ from, to }) => from !== CLIENTS && to !== CLIENTS);
        break;
      case 'cutClients':
        // Drop only responses, so that clients retry operations that have already taken effect.
        this.#cutRandomLinks(0.6, ({ to }) => to === CLIENTS);
        break;
      case 'crashOne':
        this.crash(random.pick(cluster.nodes));
        break;
      case 'crashAll':
        for (const id of cluster.nodes) this.crash(id);
        break;
      case 'pause': {
        const paused = random.next() < 0.6 ? active : random.pick(cluster.nodes);
        this.pause(paused);
        this.schedule(50 + random.next() * 600, () => this.resume(paused));
        break;
      }
      case 'heal':
        cluster.healAll();
        break;
      default:
        throw new Error(`no way is known to make the trouble ${name}`);
    }
  }

  /** Returns the node with this role and the highest term or epoch, or a random node if no node has the role. */
  protected nodeWithRole(role: string): NodeId {
    const term = (id: NodeId): number => {
      const status = this.cluster.getNode(id).node?.status();
      return status?.role === role ? status.term : -1;
    };
    return this.cluster.nodes.reduce(
      (latest, id) => (term(id) > term(latest) ? id : latest),
      this.random.pick(this.cluster.nodes),
    );
  }

  protected isolateNodes(isolatedNodes: readonly NodeId[]): void {
    const others = this.cluster.nodes.filter((id) => !isolatedNodes.includes(id));
    this.cluster.partition(isolatedNodes, others);
  }

  /**
   * Cuts a random fraction `share` of the links that match `predicate`. Messages on those links are either dropped, or held
   * and delivered late when the link is healed.
   */
  #cutRandomLinks(share: number, predicate: (link: Link) => boolean): void {
    const mode = this.random.pick(['discard', 'stall'] as const);
    const { network } = this.cluster;
    network.cut(
      network.links.filter((link) => predicate(link) && this.random.next() < share),
      mode,
    );
  }

  protected pause(id: NodeId): void {
    if (this.cluster.state(id) === 'up') this.cluster.getNode(id).pause();
  }

  protected resume(id: NodeId): void {
    if (this.cluster.state(id) === 'paused') this.cluster.getNode(id).resume();
  }

  protected crash(id: NodeId, downFor = 20 + this.random.next() * this.settings.maxDowntimeMs): void {
    const { cluster } = this;
    if (cluster.getNode(id).node === undefined) return;
    cluster.crashNow(id, (pending, nextAppend) => ({
      operations: Math.floor(this.random.next() * (pending + 1)),
      tornBytes: Math.floor(this.random.next() * nextAppend),
    }));
    this.logLine(`${id} crashed`);
    this.schedule(downFor, () => this.#restart(id));
  }

  #restart(id: NodeId): void {
    if (this.cluster.state(id) !== 'down') return;
    this.logLine(`${id} restarted`);
    this.cluster.getNode(id).start();
  }

  protected healEverything(): void {
    const { cluster } = this;
    cluster.healAll();
    cluster.stopBackgroundFaults();
    for (const id of cluster.nodes) {
      this.resume(id);
      this.#restart(id);
    }
    this.logLine('all is healed');
  }

  /** Reads and writes each key. Returns whether all operations succeeded. */
  protected finalRound(): boolean {
    let open = KEYS.length;
    let allSucceeded = true;
    for (const key of KEYS) {
      const client = this.cluster.client();
      this.#invoke(client, { f: 'get', key }, 2000, (read) => {
        this.#invoke(client, { f: 'append', key, value: `${++this.#valueCount},` }, 2000, (appended) => {
          allSucceeded &&= read.type === 'ok' && appended.type === 'ok';
          open--;
        });
      });
    }
    const end = this.cluster.queue.now + 4000;
    while (open > 0 && this.cluster.queue.now < end) this.advance(50);
    return allSucceeded && open === 0;
  }

  protected advance(duration: number): void {
    const { queue } = this.cluster;
    const end = queue.now + duration;
    while (queue.step(end)) this.#monitor.check();
    queue.run(end - queue.now);
  }

  protected schedule(delay: number, happen: () => void): void {
    this.cluster.queue.scheduleAfter(delay, 'fuzz', happen);
  }

  protected logLine(line: string): void {
    this.#log.push(`${this.cluster.queue.now.toFixed(1)} ${line}`);
  }
}
