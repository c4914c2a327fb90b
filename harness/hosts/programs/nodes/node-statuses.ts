/** Obtains the statuses of a program's nodes, by request or from their output. */
import { errorText } from '../../../../nemesis/holds.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { PrintedStatus, ProgramEnv, RunOn } from '../../../../systems/program.ts';
import { withTimeout } from '../../../../systems/programs/wire/within.ts';
import type { HostStatus } from '../../host.ts';
import type { ProgramHostOptions } from './host-options.ts';
import { LeaderNumbers } from './leader-numbers.ts';
import { PrintedStatuses } from './printed-statuses.ts';
import type { ProgramNode } from './program-node.ts';

interface Cluster {
  readonly node: (id: NodeId) => ProgramNode;
  readonly createEnv: () => ProgramEnv;
  readonly runOn: RunOn;
}

export class NodeStatuses {
  readonly #options: ProgramHostOptions;
  readonly #cluster: Cluster;
  readonly #printed = new PrintedStatuses((node, status) =>
    this.#options.onStatus?.(node, { ...status, ...this.#outputPosition(node) }),
  );
  readonly #leaderNumbers = new LeaderNumbers();
  readonly #lineCounts = new Map<NodeId, number>();
  /** Pending status requests. A node gets no new request until the previous one settles. */
  readonly #pending = new Map<NodeId, Promise<HostStatus | undefined>>();
  #isUp = false;
  #hasReadStatus = false;
  #lastError: string | undefined;

  constructor(options: ProgramHostOptions, cluster: Cluster) {
    [this.#options, this.#cluster] = [options, cluster];
  }

  /** The latest error of a request to a running node, if no request has ever succeeded. */
  get problem(): string | undefined {
    return this.#hasReadStatus ? undefined : this.#lastError;
  }

  /** Call when the cluster is up. */
  start(): void {
    this.#isUp = true;
    this.#printed.start();
  }

  countLine(id: NodeId): void {
    this.#lineCounts.set(id, (this.#lineCounts.get(id) ?? 0) + 1);
  }

  addPrintedLine(id: NodeId, line: string, incarnation: number, env: ProgramEnv): void {
    const status = this.#cluster.node(id).program.statusIn?.(line, env, id);
    if (status !== undefined) this.#printed.add(id, this.#unambiguous(id, status, true), incarnation);
  }

  /** `node` must be running. */
  request(node: ProgramNode, timeout: number): HostStatus | undefined | Promise<HostStatus | undefined> {
    const { incarnation } = node;
    if (node.program.status === undefined && node.program.statusIn !== undefined)
      return this.#printed.currentStatus(node.id, incarnation);
    // A node kind without a status request answers at once, so that a search for the leader does not wait for it.
    if (node.program.status === undefined && node.kind !== undefined)
      return { role: node.kind, leader: null };
    let question = this.#pending.get(node.id);
    if (question === undefined) {
      question = Promise.resolve(
        node.program.status?.(this.#cluster.createEnv(), node.id, this.#cluster.runOn),
      )
        .then((status) => {
          if (status === undefined) return undefined;
          this.#hasReadStatus = true;
          // Count the lines that the node printed before it responded.
          void node.recentOutput;
          return {
            ...this.#unambiguous(node.id, status, false),
            ...(incarnation !== undefined && node.incarnation === incarnation && { incarnation }),
            ...this.#outputPosition(node.id),
          };
        })
        .catch((error: unknown) => {
          if (this.#isUp && node.state === 'up') this.#lastError = errorText(error);
          return undefined;
        })
        .finally(() => this.#pending.delete(node.id));
      this.#pending.set(node.id, question);
    }
    return withTimeout(timeout, question);
  }

  #outputPosition(id: NodeId): Pick<HostStatus, 'lines'> {
    this.#cluster.node(id).readOutputBatch();
    const lines = this.#lineCounts.get(id);
    return lines === undefined ? {} : { lines };
  }

  /** Ends the run if the plan's `status` can be read in two ways. */
  #unambiguous<Status extends PrintedStatus>(
    id: NodeId,
    status: Status,
    isPrinted: boolean,
  ): Omit<Status, 'leaderNumber'> {
    const { leaderNumber, ...rest } = status;
    // Until the cluster is up, each node may lead a cluster of its own.
    if (leaderNumber === undefined || !this.#isUp) return rest;
    const replicas = this.#options.nodes.filter(
      (other) => this.#cluster.node(other).kind === this.#cluster.node(id).kind,
    );
    const problem = this.#leaderNumbers.problemWith(id, status, replicas, isPrinted);
    if (problem !== undefined) this.#options.onSetupError?.(new SetupError(problem));
    return rest;
  }
}
