/**
 * Tracks every change that faults make to the system, so that the faults of several lanes (plan entries) can overlap. A
 * lane *holds* a node, link, clock or disk until its fault ends:
 *
 *     lane 0   pause n1   ├──────────────┤
 *     lane 1   crash n1          ├───────────────┤
 *     n1       up         paused │ down          │ up       never resumed or restarted in between
 *
 *  - a link is cut while any lane cuts it, in the mode of the lane that has cut it longest, unless one has `forget`;
 *  - shapes, skews and disk faults of several lanes are combined by `composition.ts`;
 *  - a node is down while any lane holds it down, else paused while any lane holds it paused, else up.
 *
 * A node that exited on its own is a finding about the system and is not restarted. Halting is legitimate in two cases:
 * a node that halts while its disk fails is restarted when the disk recovers, and a node that halts on corrupt data has
 * lost its disk and stays down.
 *
 * Each change is tracked until it is undone, so `releaseAll` leaves nothing behind.
 */
import type { NodeId } from '../systems/contract.ts';
import type { Clock } from './clock.ts';
import {
  combineShapes,
  combineSkews,
  combineDiskFaults,
  clockErrorAt,
  type TimestampedSkew,
} from './composition.ts';
import type { CutMode, DiskFault, Endpoint, Link, NemesisHost, Shape, Skew } from './host.ts';
import { linkKey } from './link-table.ts';
import { errorText, SharedHolds, releaseAfterError, type ReleaseHold } from './shared-holds.ts';

export type { ReleaseHold };
export { errorText };

/** The state that all holds on a node together require. */
export type RequiredState = 'up' | 'paused' | 'down';

/** A function that stops a node, such as a crash or a graceful shutdown. */
export type StopNode = (node: NodeId) => Promise<unknown>;

interface NodeHold {
  readonly nodes: readonly NodeId[];
  readonly wantedState: 'paused' | 'down';
  /** Brings the node down. If several lanes hold the node down, the first lane's function is used. */
  readonly end: StopNode;
}

/** Number of attempts to undo all faults before the remaining errors are reported. */
const MAX_HEAL_ATTEMPTS = 3;

export class Holds {
  readonly #host: NemesisHost;
  readonly #clock: Clock;
  readonly #cuts: SharedHolds<Link, CutMode>;
  readonly #shapes: SharedHolds<Link, Shape>;
  readonly #skews: SharedHolds<NodeId, TimestampedSkew>;
  readonly #diskFaults: SharedHolds<NodeId, DiskFault>;
  readonly #lookupFailures: SharedHolds<NodeId, true>;
  readonly #nodes = new Set<NodeHold>();
  /** Nodes that a fault paused or crashed and that are not restored yet. Excludes nodes that ended by themselves. */
  readonly #touchedNodes = new Set<NodeId>();
  /** Number of unreleased `fail` or `full` holds on each node's disk. */
  readonly #diskFailureHoldCounts = new Map<NodeId, number>();
  /** Nodes that had not ended when their disk began to fail. If such a node halts, the nemesis must restart it. */
  readonly #nodesToRestartOnHalt = new Set<NodeId>();
  readonly #corruptedNodes = new Set<NodeId>();
  readonly #damagedNodes = new Set<NodeId>();
  /** Nodes whose restart is waiting for them to become ready. */
  readonly #restartingNodes = new Set<NodeId>();
  /** Nodes that are suspended at a fault's trigger point (a moment). */
  readonly atMoment = new Set<NodeId>();
  /** The node that a `rejoin` has begun to remove, until it is a member again. */
  changingMember: NodeId | undefined;
  /** The latest operation on each node, used to serialize operations. */
  readonly #lastOperation = new Map<NodeId, Promise<unknown>>();

  constructor(host: NemesisHost, clock: Clock) {
    this.#host = host;
    this.#clock = clock;
    this.#cuts = new SharedHolds<Link, CutMode>({
      key: linkKey,
      combine: (modes) => (modes.includes('forget') ? 'forget' : modes[0]!),
      apply: (links, mode) => host.cut(links, mode),
      clear: (links) => host.heal(links),
    });
    this.#shapes = new SharedHolds<Link, Shape>({
      key: linkKey,
      combine: combineShapes,
      apply: (links, shape) => host.shape(links, shape),
      clear: (links) => host.shape(links, null),
    });
    this.#skews = new SharedHolds<NodeId, TimestampedSkew>({
      key: (node) => node,
      combine: (skews) => combineSkews(skews, clock.now()),
      apply: (nodes, { offset, rate }) => forEachNode(nodes, (node) => this.#setSkew(node, { offset, rate })),
      clear: (nodes) => forEachNode(nodes, (node) => this.#setSkew(node, null)),
    });
    this.#diskFaults = new SharedHolds<NodeId, DiskFault>({
      key: (node) => node,
      combine: combineDiskFaults,
      apply: (nodes, diskFault) => forEachNode(nodes, (node) => this.#setDiskFault(node, diskFault)),
      clear: (nodes) => forEachNode(nodes, (node) => this.#setDiskFault(node, null)),
    });
    this.#lookupFailures = new SharedHolds<NodeId, true>({
      key: (node) => node,
      combine: () => true,
      apply: async (nodes) => nodes.forEach((node) => host.failLookups!(node, true)),
      clear: async (nodes) => nodes.forEach((node) => host.failLookups!(node, false)),
    });
  }

  /** `cutLinks`, `shape`, `skew`, `injectDiskFault` and `holdNodes` resolve when the fault is active, and undo it before rejecting. */
  cutLinks(links: readonly Link[], mode: CutMode): Promise<ReleaseHold> {
    return this.#cuts.acquire(links, mode);
  }

  shape(links: readonly Link[], shape: Shape): Promise<ReleaseHold> {
    return this.#shapes.acquire(links, shape);
  }

  failLookups(nodes: readonly NodeId[]): Promise<ReleaseHold> {
    return this.#lookupFailures.acquire(nodes, true);
  }

  async skew(skewed: readonly { readonly node: NodeId; readonly skew: Skew }[]): Promise<ReleaseHold> {
    const startTime = this.#clock.now();
    const releases: ReleaseHold[] = [];
    // A hold that fails to release stays in `releases`, so the next call retries it.
    const release: ReleaseHold = async () => {
      for (let last = releases.at(-1); last !== undefined; last = releases.at(-1)) {
        await last();
        releases.pop();
      }
    };
    try {
      for (const { node, skew } of skewed)
        releases.push(await this.#skews.acquire([node], { ...skew, startTime }));
    } catch (error) {
      await releaseAfterError(release, error);
      throw error;
    }
    return release;
  }

  async injectDiskFault(nodes: readonly NodeId[], diskFault: DiskFault): Promise<ReleaseHold> {
    if (diskFault.kind === 'slow') return this.#diskFaults.acquire(nodes, diskFault);
    for (const node of nodes) {
      this.#diskFailureHoldCounts.set(node, (this.#diskFailureHoldCounts.get(node) ?? 0) + 1);
      if (!isEnded(this.#host, node)) this.#nodesToRestartOnHalt.add(node);
    }
    let well = false;
    const recover: ReleaseHold = () => {
      for (const node of well ? [] : nodes)
        this.#diskFailureHoldCounts.set(node, (this.#diskFailureHoldCounts.get(node) ?? 1) - 1);
      well = true;
      return this.#reconcileAll(nodes);
    };
    let release: ReleaseHold;
    try {
      release = await this.#diskFaults.acquire(nodes, diskFault);
    } catch (error) {
      await releaseAfterError(recover, error);
      throw error;
    }
    return async () => {
      await release();
      await recover();
    };
  }

  /** Keeps nodes paused or down until released. `end` brings a running node down and defaults to a crash. */
  async holdNodes(
    nodes: readonly NodeId[],
    requiredState: 'paused' | 'down',
    end: StopNode = (node) => this.#host.crash(node),
  ): Promise<ReleaseHold> {
    const nodeHold: NodeHold = { nodes, wantedState: requiredState, end };
    this.#nodes.add(nodeHold);
    const release: ReleaseHold = () => {
      this.#nodes.delete(nodeHold);
      return this.#reconcileAll(nodes);
    };
    // A node that is suspended at a moment during its restart can never become ready, so stop the node without waiting
    // for the restart.
    const stuck = nodes.filter(
      (node) => requiredState === 'down' && this.atMoment.has(node) && this.#restartingNodes.has(node),
    );
    try {
      if (stuck.length > 0) await forEachNode(stuck, async (node) => void (await end(node)));
      await this.#reconcileAll(nodes);
    } catch (error) {
      await releaseAfterError(release, error);
      throw error;
    }
    return release;
  }

  /** Starts or stops a server for a procedure. Unlike a hold, a stop outlasts `releaseAll`. A node that a fault holds down starts after it. */
  async setRunning(node: NodeId, isRunning: boolean): Promise<void> {
    const host = this.#host;
    if (host.operator!.isStopped(node) !== isRunning) return;
    if (isEnded(host, node)) throw new Error(`${node} has exited unexpectedly`);
    if (isRunning) {
      host.operator!.setStopped(node, false);
      this.#touchedNodes.add(node);
      return this.#reconcileAll([node]);
    }
    const release = await this.holdNodes([node], 'down', () => host.shutdown!(node));
    host.operator!.setStopped(node, true);
    await release();
  }

  /** Returns whether the link between two ends is cut in either direction. */
  isCut(one: Endpoint, other: Endpoint): boolean {
    const links = [
      { from: one, to: other },
      { from: other, to: one },
    ];
    return links.some((link) => this.#cuts.lastAppliedTo(link) !== undefined);
  }

  /** Returns the state that the faults of all lanes currently require of a node. */
  requiredStateOf(node: NodeId): RequiredState {
    if (this.#host.operator?.isStopped(node) === true) return 'down';
    let wantedState: RequiredState = 'up';
    for (const hold of this.#nodes) {
      if (!hold.nodes.includes(node)) continue;
      if (hold.wantedState === 'down') return 'down';
      wantedState = 'paused';
    }
    return wantedState;
  }

  /** Runs the callback `observe`, and delays all clock changes until it has finished. */
  whileClocksStay<T>(observe: () => Promise<T>): Promise<T> {
    return this.#skews.withChangesBlocked(observe);
  }

  /** Returns how many ms ahead of the true time a node's clock should be now, given the applied skew. */
  clockError(node: NodeId): number {
    const skew = this.#skews.lastAppliedTo(node);
    return skew === undefined ? 0 : clockErrorAt(skew, this.#clock.now());
  }

  /** Marks a node's data as possibly corrupt. Returns false, without marking, if that would exceed `maxNodes` nodes. */
  markCorrupt(node: NodeId, maxNodes: number): boolean {
    if (!this.#corruptedNodes.has(node) && this.#corruptedNodes.size >= maxNodes) return false;
    this.#corruptedNodes.add(node);
    return true;
  }

  /** Nodes whose data may have been corrupted in this run. */
  get corruptedNodes(): ReadonlySet<NodeId> {
    return this.#corruptedNodes;
  }

  /** Marks a node's data as permanently corrupt, so that the node is allowed to halt. */
  markDamaged(node: NodeId): void {
    this.#damagedNodes.add(node);
  }

  /** Returns whether a fault currently allows the node to halt. */
  mayHalt(node: NodeId): boolean {
    return this.#damagedNodes.has(node) || (this.#diskFailureHoldCounts.get(node) ?? 0) > 0;
  }

  /** Undoes the faults of all lanes. Resolves with the errors of any steps that failed. Never rejects. */
  async releaseAll(): Promise<readonly string[]> {
    this.#nodes.clear();
    const steps = [
      () => this.#cuts.releaseAll(),
      () => this.#shapes.releaseAll(),
      () => this.#skews.releaseAll(),
      () => this.#lookupFailures.releaseAll(),
      async () => {
        await this.#diskFaults.releaseAll();
        this.#diskFailureHoldCounts.clear();
      },
      () => this.#reconcileAll([...new Set([...this.#touchedNodes, ...this.#nodesToRestartOnHalt])]),
    ];
    let errors: string[] = [];
    for (let attempt = 0; attempt < MAX_HEAL_ATTEMPTS; attempt++) {
      errors = [];
      for (const step of steps) {
        try {
          await step();
        } catch (error) {
          errors.push(errorText(error));
        }
      }
      if (errors.length === 0) break;
    }
    return errors;
  }

  /** Brings the nodes to their required states concurrently. Rejects only after all nodes were tried. */
  #reconcileAll(nodes: readonly NodeId[]): Promise<void> {
    return forEachNode(nodes, (node) => {
      const turn = (this.#lastOperation.get(node) ?? Promise.resolve()).then(() => this.#reconcile(node));
      this.#lastOperation.set(
        node,
        turn.catch(() => undefined),
      );
      return turn;
    });
  }

  async #reconcile(node: NodeId): Promise<void> {
    try {
      await this.#changeState(node);
    } catch (error) {
      // A node that may halt can do so at any time, even while being started or stopped. That is not an error.
      if (this.#host.state(node) !== 'halted' || !this.mayHalt(node)) throw error;
    }
  }

  async #changeState(node: NodeId): Promise<void> {
    const host = this.#host;
    const requiredState = this.requiredStateOf(node);
    const state = host.state(node);
    if (state === 'halted' && this.mayHalt(node)) return;
    const isOurs = state === 'halted' && this.#nodesToRestartOnHalt.has(node);
    if ((state === 'halted' && !isOurs) || state === 'exited') {
      this.#touchedNodes.delete(node);
      this.#nodesToRestartOnHalt.delete(node);
      if (requiredState !== 'up') throw new Error(`${node} has exited unexpectedly (${state})`);
      return;
    }
    if (!isOurs && !this.mayHalt(node)) this.#nodesToRestartOnHalt.delete(node);
    if (requiredState === 'down') {
      this.#touchedNodes.add(node);
      const hold = [...this.#nodes].find(
        ({ nodes, wantedState }) => wantedState === 'down' && nodes.includes(node),
      );
      if (state !== 'down' && state !== 'halted') await hold?.end(node);
      return;
    }
    if (isOurs || (state === 'down' && this.#touchedNodes.has(node))) {
      this.#restartingNodes.add(node);
      try {
        await host.restart(node);
      } finally {
        this.#restartingNodes.delete(node);
      }
    }
    if (isOurs) this.#nodesToRestartOnHalt.delete(node);
    // Another lane stopped the node at a moment during the restart.
    if (this.requiredStateOf(node) === 'down' && host.state(node) === 'down') return;
    if (requiredState === 'paused') {
      this.#touchedNodes.add(node);
      if (state !== 'paused') await host.pause(node);
      return;
    }
    if (state === 'paused' && this.#touchedNodes.has(node)) await host.resume(node);
    this.#touchedNodes.delete(node);
  }

  async #setSkew(node: NodeId, skew: Skew | null): Promise<void> {
    if (this.#host.skew === undefined) throw new Error('this host cannot set clocks');
    await this.#host.skew(node, skew);
  }

  async #setDiskFault(node: NodeId, diskFault: DiskFault | null): Promise<void> {
    if (this.#host.trouble === undefined) throw new Error('this host does not support disk faults');
    await this.#host.trouble(node, diskFault);
  }
}

function isEnded(host: NemesisHost, node: NodeId): boolean {
  const state = host.state(node);
  return state === 'halted' || state === 'exited';
}

/** Calls `make` for all nodes concurrently. Waits for all calls, then rejects with every error if any failed. */
async function forEachNode(nodes: readonly NodeId[], make: (node: NodeId) => Promise<void>): Promise<void> {
  const failures = (await Promise.allSettled(nodes.map(make))).filter(
    (result) => result.status === 'rejected',
  );
  if (failures.length === 0) return;
  throw new Error(failures.map(({ reason }) => errorText(reason)).join('; '), { cause: failures[0]!.reason });
}
