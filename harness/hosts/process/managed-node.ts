/** Manages one node across restarts: its state and the operations that change it. Changes to a node are serialised. */
import type { DiskCounters, DiskTrouble, NodeState, Skew } from '../../../nemesis/host.ts';
import type { NodeId } from '../../../systems/contract.ts';
import type { Address } from '../../../systems/program.ts';
import type { NodeConditions, FromNode, NodeConfig, Watch } from './control.ts';
import { machineTime } from './machine-clock.ts';
import { flipBit, type Flipped } from '../os/flip-bit.ts';
import { NodeProcess } from './node-process.ts';
import type { NodeEnd } from './node-process.ts';
import type { Supervisor } from '../os/supervisor.ts';

export interface ManagedNodeOptions {
  readonly config: Omit<NodeConfig, 'incarnation'>;
  readonly secret: string;
  readonly supervisor: Supervisor;
  /** Returns the addresses that this node uses to reach its peers. */
  readonly peers: () => { readonly [id: NodeId]: Address };
  readonly watches: () => readonly Watch[];
  /** Sends the node's address to the proxy (null if down). Settles once the change is in effect. */
  readonly publish: (address: Address | null) => Promise<unknown>;
  readonly onReached: (watch: number) => void;
  readonly onStranger: () => void;
  readonly onEnd: (end: NodeEnd) => void;
}

const NONE: DiskCounters = { syncs: 0, slowed: 0, failed: 0 };

type Reported = Extract<FromNode, { kind: 'status' }>;

export class ManagedNode {
  readonly id: NodeId;
  readonly #options: ManagedNodeOptions;
  #process: NodeProcess | undefined;
  /** 'up' or 'paused' while a process exists; otherwise how the last process ended. */
  #state: NodeState = 'down';
  #incarnation = 0;
  #changes: Promise<unknown> = Promise.resolve();
  #stopped = false;
  #lastQuestion = 0;
  /** Callbacks waiting for the pending status request. Only one request is sent while any are waiting. */
  readonly #asking = new Set<(reported: Reported | undefined) => void>();
  #conditions: NodeConditions = { skew: null, trouble: null };
  #lastConditions = 0;
  /** True if the conditions changed while the process was paused and it has not resumed since. */
  #conditionsPending = false;
  /** Callbacks waiting for the latest conditions to take effect. */
  readonly #waitingForConditions = new Set<() => void>();
  /** Latest disk counters of the current process; `#diskBefore` sums those of earlier processes. */
  #disk: DiskCounters = NONE;
  #diskBefore: DiskCounters = NONE;

  constructor(options: ManagedNodeOptions) {
    this.id = options.config.id;
    this.#options = options;
  }

  get state(): NodeState {
    if (this.#process === undefined) return this.#state;
    switch (this.#process.observe()) {
      case 'running':
        return 'up';
      case 'stopped':
        return 'paused';
      case 'ended':
        return 'exited'; // the exit event will give the reason shortly
      case undefined:
        return this.#state;
    }
  }

  /** Spawns the process and waits until it listens; the node in it is not started yet. */
  async launch(): Promise<Address> {
    if (this.#stopped) throw new Error('the host was stopped');
    const config = { ...this.#options.config, incarnation: this.#incarnation++ };
    const launched = new NodeProcess({
      config,
      secret: this.#options.secret,
      supervisor: this.#options.supervisor,
      onMessage: (message) => this.#hear(message),
      onEnd: (end) => this.#ended(end),
    });
    this.#process = launched;
    this.#state = 'up';
    return await launched.listening;
  }

  /** Starts the node in a launched process. Resolves when the node accepts connections. */
  async begin(address: Address): Promise<void> {
    const { peers, watches, publish } = this.#options;
    this.#process?.tell({ kind: 'start', peers: peers(), watches: watches(), conditions: this.#conditions });
    await this.#process?.started;
    // Repeat a pending status request, which the node could not answer before it started.
    if (this.#asking.size > 0) this.#ask();
    await publish(address);
  }

  pause(): Promise<void> {
    return this.#change(async () => {
      await this.#running('pause').pause();
      this.#state = 'paused';
    });
  }

  resume(): Promise<void> {
    return this.#change(async () => {
      await this.#running('resume').resume();
      this.#state = 'up';
      if (this.#conditionsPending) await this.#applyConditions();
    });
  }

  skew(skew: Skew | null): Promise<void> {
    return this.#change(() => {
      this.#conditions = { ...this.#conditions, skew: skew && { ...skew, since: machineTime() } };
      return this.#applyConditions();
    });
  }

  trouble(trouble: DiskTrouble | null): Promise<void> {
    return this.#change(() => {
      this.#conditions = { ...this.#conditions, trouble };
      return this.#applyConditions();
    });
  }

  /** Returns disk counters since the start of the run, using the last reported values if the node is silent. */
  async diskCounters(timeout: number): Promise<DiskCounters> {
    await this.report(timeout);
    return sum(this.#diskBefore, this.#disk);
  }

  flip(where: number): Promise<Flipped | undefined> {
    return this.#change(async () => {
      if (this.#process !== undefined) throw new Error(`${this.id} is ${this.state}, so its disk is in use`);
      return flipBit(`${this.#options.config.directory}/data`, where);
    });
  }

  /** Kills the process and waits for its exit. Does nothing if the node has already ended. */
  crash(): Promise<void> {
    return this.#change(async () => {
      const victim = this.#process;
      if (victim === undefined) return;
      victim.kill();
      await victim.gone;
      await this.#options.publish(null);
    });
  }

  restart(): Promise<void> {
    return this.#change(async () => {
      if (this.#process !== undefined)
        throw new Error(`${this.id} is ${this.state}, so it can't be restarted`);
      await this.begin(await this.launch());
    });
  }

  /** Requests the node's status. Returns undefined if there is no answer within `timeout` ms. */
  report(timeout: number): Promise<Reported | undefined> {
    return new Promise((resolve) => {
      if (this.#process === undefined || this.#state === 'paused') {
        resolve(undefined);
        return;
      }
      const answer = (reported: Reported | undefined) => {
        clearTimeout(late);
        this.#asking.delete(answer);
        resolve(reported);
      };
      const late = setTimeout(() => answer(undefined), timeout);
      if (this.#asking.size === 0) this.#ask();
      this.#asking.add(answer);
    });
  }

  #ask(): void {
    this.#process?.tell({ kind: 'status', id: ++this.#lastQuestion });
  }

  watch(kind: 'watch' | 'unwatch', watch: Watch): void {
    this.#process?.tell({ kind, watch });
  }

  /** Kills the process without waiting. Used when the harness exits. */
  kill(): void {
    this.#process?.kill();
  }

  /** Stops the node permanently. Resolves when its process is gone. */
  async stop(): Promise<void> {
    this.#stopped = true;
    this.#process?.kill();
    await this.#process?.gone;
  }

  #running(aim: string): NodeProcess {
    if (this.#process === undefined) throw new Error(`${this.id} is ${this.#state}: nothing to ${aim}`);
    return this.#process;
  }

  /**
   * Sends the conditions to the process and waits until they are in effect or the process ends. A paused process
   * receives them on resume, and a node that is down receives them at its next start.
   */
  async #applyConditions(): Promise<void> {
    const running = this.#process;
    this.#conditionsPending = running !== undefined && this.state === 'paused';
    if (running === undefined || this.#conditionsPending) return;
    const id = ++this.#lastConditions;
    await new Promise<void>((resolve) => {
      const inEffect = (): void => {
        this.#waitingForConditions.delete(inEffect);
        resolve();
      };
      this.#waitingForConditions.add(inEffect);
      running.tell({ kind: 'conditions', id, conditions: this.#conditions });
    });
  }

  #change<T>(make: () => Promise<T>): Promise<T> {
    const change = this.#changes.then(() => {
      if (this.#stopped) throw new Error('the host was stopped');
      return make();
    });
    this.#changes = change.catch(() => undefined);
    return change;
  }

  #hear(message: FromNode): void {
    if (message.kind === 'status' || message.kind === 'disk') this.#disk = message.disk;
    if (message.kind === 'conditioned') {
      if (message.id === this.#lastConditions)
        for (const inEffect of [...this.#waitingForConditions]) inEffect();
    } else if (message.kind === 'status') {
      if (message.id === this.#lastQuestion) for (const answer of [...this.#asking]) answer(message);
    } else if (message.kind === 'stranger') this.#options.onStranger();
    else if (message.kind === 'reached') {
      for (const watch of message.watches) this.#options.onReached(watch);
    }
  }

  #ended(end: NodeEnd | undefined): void {
    this.#process = undefined;
    this.#state = end?.state ?? 'down';
    this.#diskBefore = sum(this.#diskBefore, this.#disk);
    this.#disk = NONE;
    for (const answer of [...this.#asking]) answer(undefined);
    for (const inEffect of [...this.#waitingForConditions]) inEffect();
    if (this.#stopped) return;
    this.#options.publish(null).catch(() => undefined); // a proxy failure is reported elsewhere
    if (end !== undefined) this.#options.onEnd(end);
  }
}

function sum(one: DiskCounters, other: DiskCounters): DiskCounters {
  return {
    syncs: one.syncs + other.syncs,
    slowed: one.slowed + other.slowed,
    failed: one.failed + other.failed,
  };
}
