/** Waits until a program's nodes are ready: all of them at the start, or one after a restart. */
import { setTimeout as sleep } from 'node:timers/promises';
import { errorText } from '../../../nemesis/holds.ts';
import type { NodeId } from '../../../systems/contract.ts';
import type { ProgramEnv, ProgramSystem, RunOn } from '../../../systems/program.ts';
import { outputTail } from '../../words/failure-cause.ts';
import { Unprepared } from '../prepare.ts';
import type { ProgramNode } from './program-node.ts';

/** The default timeout at the start, in ms. Setting up RabbitMQ takes a minute on a busy machine. */
const START_TIMEOUT = 120_000;
/** A restarted node may be cut off from its peers, so the run continues without it after this many ms. */
const RESTART_TIMEOUT = 10_000;
/** `ready.within` can raise the timeout of a restart to this, which stays below the nemesis's own timeout. */
const MAX_RESTART_TIMEOUT = 25_000;
const INTERVAL = 50;

export interface ReadinessOptions {
  readonly system: ProgramSystem;
  readonly env: ProgramEnv;
  readonly runOn: RunOn;
  /** Returns whether the node answers a status request within `timeout` ms. */
  readonly hasStatus: (node: NodeId, timeout: number) => Promise<boolean>;
  /** Ends all waiting. */
  readonly signal: AbortSignal;
}

/** Returns why the nodes are not ready, or undefined if they are. */
type Probe = () => Promise<string | undefined>;

export class Readiness {
  readonly #options: ReadinessOptions;

  constructor(options: ReadinessOptions) {
    this.#options = options;
  }

  /** Rejects with `Unprepared` if a node ends or the timeout expires. */
  async atStart(nodes: readonly ProgramNode[]): Promise<void> {
    const { system, signal } = this.#options;
    const timeout = system.program.within ?? START_TIMEOUT;
    const problem = await this.#poll(
      nodes,
      timeout,
      async () => (await this.#ready(nodes)) ?? this.#logged(nodes),
    );
    signal.throwIfAborted();
    const ended = nodes.find(({ reason }) => reason !== undefined);
    if (ended !== undefined) throw new Unprepared(`${ended.id} ended at its start: ${ended.reason}`);
    if (problem === undefined) return;
    const output = nodes.map((node) => `${node.id}: ${outputTail(node.recentOutput) || 'no output'}`);
    throw new Unprepared(
      [`${system.name} did not serve after ${timeout / 1000} s: ${problem}`, ...output].join('\n'),
    );
  }

  /** Resolves when the node is ready, has ended, or has used up the timeout. */
  async afterRestart(node: ProgramNode): Promise<void> {
    const { system, hasStatus } = this.#options;
    const { status, isReadyAfterRestart = false, within = 0 } = system.program;
    const timeout = Math.min(Math.max(within, RESTART_TIMEOUT), MAX_RESTART_TIMEOUT);
    await this.#poll([node], timeout, async () => {
      if (status !== undefined && !(await hasStatus(node.id, timeout))) return 'no status';
      const asksReady = status === undefined || isReadyAfterRestart;
      return (asksReady ? await this.#ready([node]) : undefined) ?? this.#logged([node]);
    });
  }

  /** Returns the last problem, or undefined once `probe` finds none. Does not wait for a probe that hangs. */
  async #poll(nodes: readonly ProgramNode[], timeout: number, probe: Probe): Promise<string | undefined> {
    const deadline = performance.now() + timeout;
    const isOver = (): boolean =>
      this.#options.signal.aborted ||
      performance.now() > deadline ||
      nodes.some(({ reason }) => reason !== undefined);
    let problem: string | undefined = 'the readiness check never returned';
    let pending: Promise<unknown> | undefined;
    while (problem !== undefined && !isOver()) {
      pending ??= probe().then(async (result) => {
        problem = result;
        if (result !== undefined) await sleep(INTERVAL);
        pending = undefined;
      });
      await Promise.race([pending, sleep(INTERVAL)]);
    }
    return problem;
  }

  async #ready(nodes: readonly ProgramNode[]): Promise<string | undefined> {
    const { system, env, runOn } = this.#options;
    const ids = nodes.map(({ id }) => id);
    try {
      return (await system.program.ready(env, ids, runOn)) ? undefined : 'the readiness check returned false';
    } catch (error) {
      return `the last readiness check failed: ${errorText(error)}`;
    }
  }

  #logged(nodes: readonly ProgramNode[]): string | undefined {
    const silent = nodes.filter((node) => !node.hasLoggedReady).map(({ id }) => id);
    if (silent.length === 0) return undefined;
    return `${silent.join(', ')} printed no line that matches /${this.#options.system.program.says}/`;
  }
}
