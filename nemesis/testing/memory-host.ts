/**
 * An in-memory host for tests. It tracks cut links and node states, and rejects changes that are invalid in the current
 * state. Every link carries one byte per ms, and every running node syncs its disk once per ms. Each change takes 1 ms
 * and can be made to fail.
 */
import type { NodeId, NodeStatus } from '../../systems/contract.ts';
import {
  CLIENTS,
  type CutMode,
  type DiskCounters,
  type DiskFault,
  type ShutdownResult,
  type Link,
  type LinkCounters,
  type NemesisHost,
  type NodeState,
  type Shape,
  type Skew,
} from '../host.ts';
import type { VirtualClock } from './virtual-clock.ts';

type HostChange =
  | 'cut'
  | 'heal'
  | 'shape'
  | 'counters'
  | 'pause'
  | 'resume'
  | 'crash'
  | 'shutdown'
  | 'restart'
  | 'skew'
  | 'clock-error'
  | 'trouble'
  | 'disk-counters'
  | 'flip';

interface LinkState {
  cutMode: CutMode | undefined;
  /** Start time of the current cut, in ms. */
  cutSince: number;
  cutDurationMs: number;
  shape: Shape | null;
  /** When the current packet fault started, in ms, or undefined if none is active. */
  packetFaultSince: number | undefined;
  /** The total duration of the packet faults that have ended. */
  packetFaultDurationMs: number;
}

interface DiskState {
  activeFault: DiskFault | null;
  /** The time up to which the counters have been updated. */
  countedUntil: number;
  counters: DiskCounters;
  isDamaged: boolean;
}

export class MemoryHost implements NemesisHost {
  readonly nodes: readonly NodeId[];
  /** Log of all changes, such as `12 crash n1`. */
  readonly log: string[] = [];
  /** How many more times to reject a change, keyed by `crash` or `crash n1`, for example. */
  readonly failingChanges = new Map<string, number>();
  /** Changes that never settle. */
  readonly hangingChanges = new Set<string>();
  /** If true, cut links still deliver bytes. */
  leaksCutLinks = false;
  /** If true, paused nodes still respond. */
  answersWhilePaused = false;
  /** If true, clock, disk and packet faults have no effect. */
  ignoresFaults = false;
  /** If true, nodes keep running despite a failing disk or corrupt data. */
  survivesDiskFaults = false;
  /** If true, nodes ignore a graceful shutdown and have to be killed. */
  ignoresShutdown = false;
  /** If true, nodes do not use their disks. */
  hasIdleDisks = false;
  /** Nodes that have stored nothing. */
  readonly nodesWithoutData = new Set<NodeId>();
  leader: NodeId | undefined;
  term = 1;
  readonly #clock: VirtualClock;
  readonly #states = new Map<NodeId, NodeState>();
  readonly #links = new Map<string, LinkState>();
  readonly #skews = new Map<NodeId, Skew & { readonly startTime: number }>();
  readonly #disks = new Map<NodeId, DiskState>();
  readonly #listeners = new Map<string, Set<(node: NodeId) => void>>();

  constructor(clock: VirtualClock, count = 5) {
    this.#clock = clock;
    this.nodes = Array.from({ length: count }, (_, index) => `n${index + 1}`);
    for (const node of this.nodes) {
      this.#states.set(node, 'up');
      this.#disks.set(node, {
        activeFault: null,
        countedUntil: 0,
        counters: { syncs: 0, slowed: 0, failed: 0 },
        isDamaged: false,
      });
    }
    const ends = [CLIENTS, ...this.nodes];
    for (const from of ends) {
      for (const to of ends) {
        if (from !== to) {
          this.#links.set(`${from}→${to}`, {
            cutMode: undefined,
            cutSince: 0,
            cutDurationMs: 0,
            shape: null,
            packetFaultSince: undefined,
            packetFaultDurationMs: 0,
          });
        }
      }
    }
    this.leader = this.nodes[0];
  }

  cut(links: readonly Link[], mode: CutMode): Promise<void> {
    return this.#applyChange('cut', `${formatLinks(links)} ${mode}`, () => {
      for (const state of this.#statesOf(links)) {
        if (state.cutMode === undefined) state.cutSince = this.#clock.now();
        state.cutMode = mode;
      }
    });
  }

  heal(links: readonly Link[]): Promise<void> {
    return this.#applyChange('heal', formatLinks(links), () => {
      for (const state of this.#statesOf(links)) {
        if (state.cutMode === undefined) continue;
        state.cutDurationMs += this.#clock.now() - state.cutSince;
        state.cutMode = undefined;
      }
    });
  }

  shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    return this.#applyChange('shape', `${links.length} ${JSON.stringify(shape)}`, () => {
      const now = this.#clock.now();
      for (const state of this.#statesOf(links)) {
        state.shape = shape;
        if (state.packetFaultSince !== undefined) state.packetFaultDurationMs += now - state.packetFaultSince;
        const mangles = (shape?.loss ?? 0) + (shape?.duplicate ?? 0) + (shape?.reorder ?? 0) > 0;
        state.packetFaultSince = mangles ? now : undefined;
      }
    });
  }

  async counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    this.#refuse('counters', '');
    const now = this.#clock.now();
    return this.#statesOf(links).map(
      ({
        cutMode,
        cutSince,
        cutDurationMs: cutFor,
        packetFaultSince: mangledSince,
        packetFaultDurationMs: mangledFor,
      }) => {
        const lost = this.leaksCutLinks ? 0 : cutFor + (cutMode === undefined ? 0 : now - cutSince);
        const mangled = mangledFor + (mangledSince === undefined ? 0 : now - mangledSince);
        return { offered: now, delivered: now - lost, mangled: this.ignoresFaults ? 0 : mangled };
      },
    );
  }

  pause(node: NodeId): Promise<void> {
    return this.#transition('pause', node, ['up'], 'paused');
  }

  resume(node: NodeId): Promise<void> {
    return this.#transition('resume', node, ['paused'], 'up');
  }

  crash(node: NodeId): Promise<void> {
    return this.#transition('crash', node, ['up', 'paused'], 'down');
  }

  async shutdown(node: NodeId): Promise<ShutdownResult> {
    await this.#transition('shutdown', node, ['up', 'paused'], 'down');
    return { how: 'it exited with code 0', isKilled: this.ignoresShutdown };
  }

  restart(node: NodeId): Promise<void> {
    return this.#applyChange('restart', node, () => {
      const state = this.state(node);
      if (state !== 'down' && state !== 'halted') throw new Error(`can't restart ${node}: it is ${state}`);
      this.#countSyncs(node);
      this.#states.set(node, this.#disks.get(node)!.isDamaged && !this.survivesDiskFaults ? 'halted' : 'up');
      if (this.state(node) === 'halted') throw new Error(`${node} failed to start`);
      this.#sync(node);
    });
  }

  skew(node: NodeId, skew: Skew | null): Promise<void> {
    const set = (): void => {
      if (skew === null) this.#skews.delete(node);
      else this.#skews.set(node, { ...skew, startTime: this.#clock.now() });
    };
    return this.#applyChange('skew', node, set, ` ${JSON.stringify(skew)}`);
  }

  async clockError(node: NodeId): Promise<number | undefined> {
    this.#refuse('clock-error', node);
    if (this.state(node) !== 'up') return undefined;
    const skew = this.#skews.get(node);
    if (skew === undefined || this.ignoresFaults) return 0;
    return skew.offset + (skew.rate - 1) * (this.#clock.now() - skew.startTime);
  }

  trouble(node: NodeId, diskFault: DiskFault | null): Promise<void> {
    const set = (): void => {
      this.#countSyncs(node);
      this.#disks.get(node)!.activeFault = diskFault;
      this.#sync(node);
    };
    return this.#applyChange('trouble', node, set, ` ${diskFault?.kind ?? 'none'}`);
  }

  async diskCounters(node: NodeId): Promise<DiskCounters> {
    this.#refuse('disk-counters', node);
    this.#countSyncs(node);
    return this.#disks.get(node)!.counters;
  }

  async flip(node: NodeId, relativePosition: number): Promise<{ file: string; offset: number } | undefined> {
    await this.#applyChange('flip', node, () => {
      const state = this.state(node);
      if (state !== 'down' && state !== 'halted')
        throw new Error(`can't flip a bit of ${node}: it is ${state}`);
    });
    if (this.nodesWithoutData.has(node)) return undefined;
    this.#disks.get(node)!.isDamaged = true;
    return { file: 'log', offset: Math.floor(relativePosition * 1000) };
  }

  state(node: NodeId): NodeState {
    return this.#states.get(node)!;
  }

  async status(node: NodeId, timeout = 500): Promise<NodeStatus | undefined> {
    const state = this.state(node);
    if (state !== 'up' && !(this.answersWhilePaused && state === 'paused')) {
      await this.#clock.sleep(timeout);
      return undefined;
    }
    const leads = node === this.leader;
    return {
      role: leads ? 'leader' : 'follower',
      term: this.term,
      leader: this.leader ?? null,
      logEnd: 0,
      commit: 0,
      applied: 0,
    };
  }

  reached(mark: string, signal: AbortSignal): Promise<NodeId | undefined> {
    return new Promise((resolve) => {
      const listeners = this.#listeners.getOrInsertComputed(mark, () => new Set());
      const end = (node: NodeId | undefined): void => {
        listeners.delete(end);
        signal.removeEventListener('abort', abort);
        resolve(node);
      };
      const abort = (): void => end(undefined);
      listeners.add(end);
      signal.addEventListener('abort', abort);
      if (signal.aborted) abort();
    });
  }

  /** Simulates a node reaching a mark. */
  mark(mark: string, node: NodeId): void {
    for (const listener of [...(this.#listeners.get(mark) ?? [])]) listener(node);
  }

  /** Simulates a node halting by itself. */
  halt(node: NodeId): void {
    this.#states.set(node, 'halted');
  }

  /** Lists the current faults, such as `n1→n2 stall` or `n3 paused`. Empty if everything is healed. */
  activeFaults(): string[] {
    const broken: string[] = [];
    for (const [link, { cutMode, shape }] of this.#links) {
      if (cutMode !== undefined) broken.push(`${link} ${cutMode}`);
      if (shape !== null)
        broken.push(`${link} +${shape.delay}${(shape.loss ?? 0) > 0 ? ` loss ${shape.loss}` : ''}`);
    }
    for (const node of this.#skews.keys()) broken.push(`${node} skewed`);
    for (const [node, { activeFault }] of this.#disks)
      if (activeFault !== null) broken.push(`${node} ${activeFault.kind}`);
    for (const [node, state] of this.#states) {
      // Corrupt data cannot be restored, so a node that halted on it may stay down.
      const isLost = state === 'halted' && this.#disks.get(node)!.isDamaged;
      if (state !== 'up' && !isLost) broken.push(`${node} ${state}`);
    }
    return broken;
  }

  cuts(): string[] {
    return [...this.#links].filter(([, { cutMode }]) => cutMode !== undefined).map(([link]) => link);
  }

  #transition(change: HostChange, node: NodeId, from: readonly NodeState[], to: NodeState): Promise<void> {
    return this.#applyChange(change, node, () => {
      const state = this.state(node);
      if (!from.includes(state)) throw new Error(`can't ${change} ${node}: it is ${state}`);
      this.#countSyncs(node);
      this.#states.set(node, to);
    });
  }

  /** Adds the syncs since the last update. Call this before changing the node's state. */
  #countSyncs(node: NodeId): void {
    const disk = this.#disks.get(node)!;
    const passed =
      this.state(node) === 'up' && !this.hasIdleDisks ? this.#clock.now() - disk.countedUntil : 0;
    disk.countedUntil = this.#clock.now();
    this.#addSyncs(disk, passed);
  }

  /** Simulates one sync after a change. The node halts if its disk fails. */
  #sync(node: NodeId): void {
    const disk = this.#disks.get(node)!;
    if (this.state(node) !== 'up' || this.hasIdleDisks) return;
    this.#addSyncs(disk, 1);
    const fails = disk.activeFault !== null && disk.activeFault.kind !== 'slow' && !this.ignoresFaults;
    if (fails && !this.survivesDiskFaults) this.#states.set(node, 'halted');
  }

  #addSyncs(disk: DiskState, syncs: number): void {
    const { kind } = (this.ignoresFaults ? null : disk.activeFault) ?? {};
    disk.counters = {
      syncs: disk.counters.syncs + syncs,
      slowed: disk.counters.slowed + (kind === 'slow' ? syncs : 0),
      failed: disk.counters.failed + (kind === 'fail' || kind === 'broken' || kind === 'full' ? syncs : 0),
    };
  }

  async #applyChange(change: HostChange, target: string, make: () => void, suffix = ''): Promise<void> {
    await this.#clock.sleep(1);
    this.#refuse(change, target);
    if (this.hangingChanges.has(change)) await new Promise(() => undefined);
    make();
    this.log.push(`${this.#clock.now()} ${change} ${target}${suffix}`);
  }

  #refuse(change: HostChange, target: string): void {
    for (const name of [change, `${change} ${target}`]) {
      const left = this.failingChanges.get(name) ?? 0;
      if (left === 0) continue;
      this.failingChanges.set(name, left - 1);
      throw new Error(`${change} refused`);
    }
  }

  #statesOf(links: readonly Link[]): LinkState[] {
    return links.map(({ from, to }) => {
      const state = this.#links.get(`${from}→${to}`);
      if (state === undefined) throw new Error(`no link ${from}→${to}`);
      return state;
    });
  }
}

function formatLinks(links: readonly Link[]): string {
  return links.map(({ from, to }) => `${from}→${to}`).join(' ');
}
