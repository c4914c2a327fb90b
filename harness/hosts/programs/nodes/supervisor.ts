/**
 * Many services connect to their database first, and exit if that fails. So a node that exits before it is ready, while a node that it
 * needs is *away*, is started again when that node is back. A node is away while it is not running, not ready, or cut off from the other.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import { isFatalSignal } from '../../../../checkers/run/crashes/exits.ts';
import type { Link } from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Program } from '../../../../systems/program.ts';
import type { ProgramNode } from './program-node.ts';
import type { RestartPolicy } from './supervised-process.ts';

/** A running node that is not known to be ready is away for at most this many ms, because `ready` may hold only for a first start. */
const MAX_UNREADY_MS = 30_000;
/** Without a readiness check, a node is ready once it has run for this many ms with everything that it needs. */
const ASSUMED_START_MS = 500;
const PROBE_INTERVAL_MS = 250;

export type SupervisedNode = Pick<
  ProgramNode,
  'id' | 'kind' | 'program' | 'state' | 'isReady' | 'hasHeldProcess'
>;

export interface SupervisorOptions {
  readonly kinds: NonNullable<Program['kinds']>;
  readonly jobs: NonNullable<Program['jobs']>;
  readonly nodes: () => readonly SupervisedNode[];
  /** Runs the node's readiness check once, which updates `isReady`. */
  readonly probe: (node: NodeId) => Promise<unknown>;
  readonly onWaiting: (node: NodeId, reason: string) => void;
  readonly onRestarted: (node: NodeId) => void;
  readonly signal: AbortSignal;
}

/** One start of a node's process. */
interface Attempt {
  readonly startedAt: number;
  /** Whether a needed node was away before this one was ready, and whether one was afterwards. */
  wasHindered: boolean;
  wasInterrupted: boolean;
  isReady: boolean;
  isWaiting: boolean;
  /** Since when nothing that the node needs has been away. */
  unhinderedSince: number | undefined;
}

export class Supervisor {
  readonly #options: SupervisorOptions;
  readonly #cutLinks = new Set<string>();
  readonly #attempts = new Map<NodeId, Attempt>();
  /** When the host last started a node, or healed a fault. */
  #lastChange = 0;
  /** When the whole system was first ready. */
  #upSince = -Infinity;

  constructor(options: SupervisorOptions) {
    this.#options = options;
  }

  /** Call when the host starts a process. Returns undefined if its node needs no other. */
  supervise(node: SupervisedNode): RestartPolicy | undefined {
    this.noteChange();
    this.#begin(node);
    if (this.#neededBy(node).length === 0) return undefined;
    return {
      allowsExit: (reason) => {
        const { wasHindered, isReady } = this.#update(node);
        return wasHindered && !isReady && !isFatalSignal(reason);
      },
      onExit: (reason) => {
        this.#attempts.get(node.id)!.isWaiting = true;
        this.#options.onWaiting(node.id, reason);
      },
      mayStart: async () => {
        await this.#probeUnready(this.#neededBy(node));
        return !this.#lacksNode(node);
      },
      onStarted: () => {
        this.#begin(node);
        this.#options.onRestarted(node.id);
      },
    };
  }

  /** Returns whether the node had started undisturbed when a node that it needs went away. */
  wasServing(node: NodeId): boolean {
    const attempt = this.#attempts.get(node);
    return attempt?.wasInterrupted === true && !attempt.wasHindered;
  }

  noteUp(): void {
    this.#upSince = performance.now();
  }

  noteLinks(links: readonly Link[], areCut: boolean): void {
    for (const { from, to } of links) this.#cutLinks[areCut ? 'add' : 'delete'](`${from} ${to}`);
    this.noteChange();
  }

  /** Call before a fault stops or pauses the node `leaving`, and without it after a node was resumed. */
  noteChange(leaving?: NodeId): void {
    this.#lastChange = performance.now();
    for (const node of this.#options.nodes()) if (this.#attempts.has(node.id)) this.#update(node, leaving);
  }

  #begin(node: SupervisedNode): void {
    const attempt: Attempt = {
      startedAt: performance.now(),
      wasHindered: this.#neededBy(node).some((other) => this.#mayBeStarting(other)),
      wasInterrupted: false,
      isReady: false,
      isWaiting: false,
      unhinderedSince: undefined,
    };
    this.#attempts.set(node.id, attempt);
    this.#update(node);
    if (this.#neededBy(node).length > 0) void this.#watch(node, attempt);
  }

  /** The host gives up on a restart after some seconds, but the node may become ready at any later time. */
  async #watch(node: SupervisedNode, attempt: Attempt): Promise<void> {
    for (;;) {
      await sleep(PROBE_INTERVAL_MS);
      const isCurrent = this.#attempts.get(node.id) === attempt && !attempt.isWaiting;
      if (this.#options.signal.aborted || !isCurrent || !['up', 'paused'].includes(node.state)) return;
      if (this.#update(node).isReady) return;
      if (attempt.wasHindered) await this.#probeUnready([node, ...this.#neededBy(node)]);
    }
  }

  #update(node: SupervisedNode, leaving?: NodeId): Attempt {
    const attempt = this.#attempts.get(node.id)!;
    const now = performance.now();
    const hasRunLong = now - (attempt.unhinderedSince ?? now) >= ASSUMED_START_MS;
    attempt.isReady ||= node.program.lacksReadyCheck === true ? hasRunLong : node.isReady;
    const isHindered = this.#lacksNode(node) || this.#neededBy(node).some(({ id }) => id === leaving);
    attempt.unhinderedSince = isHindered ? undefined : (attempt.unhinderedSince ?? now);
    attempt[attempt.isReady ? 'wasInterrupted' : 'wasHindered'] ||= isHindered;
    return attempt;
  }

  #probeUnready(nodes: readonly SupervisedNode[]): Promise<unknown> {
    const unready = nodes.filter(({ isReady, state }) => !isReady && state === 'up');
    return Promise.all(unready.map(({ id }) => this.#options.probe(id)));
  }

  #lacksNode(node: SupervisedNode): boolean {
    const needed = this.#neededBy(node);
    return needed.some((other) => {
      if (this.#cutLinks.has(`${node.id} ${other.id}`) || this.#cutLinks.has(`${other.id} ${node.id}`))
        return true;
      // Two nodes that need each other must not both wait.
      if (this.#attempts.get(other.id)?.isWaiting === true) return !this.#neededBy(other).includes(node);
      // A node that has ended does not come back, so its peers must do.
      if (hasEnded(other)) return needed.filter(({ kind }) => kind === other.kind).every(hasEnded);
      if (other.state !== 'up' || other.hasHeldProcess) return true;
      return !other.isReady && performance.now() - this.#lastChange < MAX_UNREADY_MS;
    });
  }

  /** Only another attempt shows whether a node without a readiness check has finished its start. */
  #mayBeStarting({ id, program }: SupervisedNode): boolean {
    const { startedAt = -Infinity } = this.#attempts.get(id) ?? {};
    return (
      program.lacksReadyCheck === true &&
      startedAt > this.#upSince &&
      performance.now() - startedAt < MAX_UNREADY_MS
    );
  }

  #neededBy({ kind = '' }: SupervisedNode): readonly SupervisedNode[] {
    const earlier = this.#kindsBefore(kind);
    const mayNeedAny = earlier.size === 0 && this.#options.kinds[kind]?.isSupervised === true;
    return this.#options
      .nodes()
      .filter(({ kind: other = '' }) =>
        mayNeedAny ? other !== kind && !this.#kindsBefore(other).has(kind) : earlier.has(other),
      );
  }

  #kindsBefore(kind: string): ReadonlySet<string> {
    const { kinds, jobs } = this.#options;
    const names = new Set([kind]);
    for (const name of names) {
      const { after = [], afterStart = [] } = kinds[name] ?? jobs[name] ?? {};
      for (const earlier of [...after, ...afterStart]) names.add(earlier);
    }
    names.delete(kind);
    return names;
  }
}

const hasEnded = ({ state }: SupervisedNode): boolean => state === 'exited' || state === 'halted';
