/** Connects to a system that is already running. Starts and stops nothing, except through the plan's fault commands. */
import { randomBytes } from 'node:crypto';
import { lookup } from 'node:dns/promises';
import { setTimeout as sleep } from 'node:timers/promises';
import { errorText } from '../../../../nemesis/holds.ts';
import {
  type ActionValues,
  CLIENTS,
  type Link,
  type NodeState,
  type PastPoint,
} from '../../../../nemesis/host.ts';
import type { ClientEnv, Json, NodeId } from '../../../../systems/contract.ts';
import type { ProgramEnv, RunOn } from '../../../../systems/program.ts';
import { withTimeout } from '../../../../systems/programs/wire/within.ts';
import type { Topology } from '../../topology.ts';
import { withAbsoluteFiles } from '../../../../platform/os/executables.ts';
import type { HostStatus, Host } from '../../host.ts';
import { MarkWaiters } from '../../mark-waiters.ts';
import { uniformRandom } from '../../../../platform/os/random.ts';
import { setTimer } from '../../../../platform/os/timer.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { runCommand } from '../../../../platform/sandbox/run-command.ts';
import { createAddressResolver } from './access.ts';
import { CommandFaults } from './command-faults.ts';
import type { AttachOptions } from '../../definition.ts';
import type { COMMAND_FAULTS } from '../../settings/attach.ts';

/** Timeouts in ms. A node that does not answer within `SILENCE_TIMEOUT_MS` counts as silent. */
const READY_TIMEOUT_MS = 5000;
const SILENCE_TIMEOUT_MS = 1500;
const COMMAND_TIMEOUT_MS = 5000;
const POLL_INTERVAL_MS = 250;

/** Resolves when every node answers and the plan's preparation is done. */
export async function attachToServers(options: AttachOptions): Promise<Host> {
  const host = new AttachedHost(options);
  await host.start();
  return host;
}

class AttachedHost implements Host {
  readonly nodes: readonly NodeId[];
  readonly groups: Topology['groups'];
  readonly confirmsCuts = true;
  readonly #options: AttachOptions;
  /** The prefix of this run's keys. Its characters are valid in a key, an SQL identifier and a URL's path segment. */
  readonly #prefix = `faultline_${randomBytes(5).toString('hex')}_`;
  readonly #resolveAddress: ProgramEnv['reach'];
  readonly #faults: CommandFaults;
  /** The IP addresses of each node's host. */
  readonly #addresses = new Map<NodeId, readonly string[]>();
  /** The output of a running system is not visible, so no mark is ever reached. */
  readonly #marks = new MarkWaiters();
  #isAttached = false;
  /** Counts the times that each node may have restarted. */
  readonly #incarnations = new Map<NodeId, number>();

  constructor(options: AttachOptions) {
    this.nodes = options.nodes;
    this.groups = options.topology.groups;
    this.#options = options;
    const access = createAddressResolver(options.settings);
    this.#resolveAddress = (node, port) => access(node, options.portOf?.(node, port) ?? port);
    this.#faults = new CommandFaults(options.position ?? (() => ({ index: 0, time: 0 })));
  }

  async start(): Promise<void> {
    const { system, topology, options, onAttached } = this.#options;
    try {
      await Promise.all(this.nodes.map((node) => this.#waitUntilAnswering(node)));
      for (const node of this.nodes) {
        const found = await lookup(this.#resolveAddress(node, 0).host, { all: true }).catch(() => []);
        this.#addresses.set(
          node,
          found.map(({ address }) => address),
        );
      }
      this.#isAttached = true;
      onAttached?.(this.#prefix);
      await system.program.prepare?.(
        { ...this.#programEnv(0), nodes: topology.clientNodes },
        this.#runNodeCommand,
        options,
      );
    } catch (error) {
      await this.#cleanUp();
      throw new SetupError(errorText(error));
    }
  }

  clientEnv(seed: number, client = 0): ClientEnv {
    const nodes = this.#options.topology.clientNodes;
    return { ...this.#programEnv(seed), nodes, home: nodes[client % nodes.length]! };
  }

  cut(links: readonly Link[]): Promise<void> {
    return this.#waitForAll(
      links.map(({ from, to }) => this.#beginFault('partition', describeCut({ from, to }), { from, to })),
    );
  }

  heal(links: readonly Link[]): Promise<void> {
    return this.#waitForAll(links.map((link) => this.#faults.end(describeCut(link))));
  }

  pause(node: NodeId): Promise<void> {
    return this.#waitForAll([this.#beginFault('pause', `the pause of ${node}`, { node })]);
  }

  resume(node: NodeId): Promise<void> {
    return this.#waitForAll([this.#faults.end(`the pause of ${node}`)]);
  }

  async crash(node: NodeId): Promise<void> {
    // Resume the node first: a crash is verified by the node not answering, and a paused node does not answer either.
    await this.resume(node);
    this.#mayRestart(node);
    await this.#waitForAll([this.#beginFault('crash', `the crash of ${node}`, { node })]);
  }

  restart(node: NodeId): Promise<void> {
    this.#mayRestart(node);
    return this.#waitForAll([this.#faults.end(`the crash of ${node}`)]);
  }

  onsetOf(fault: string, parts: readonly (NodeId | Link)[]): PastPoint | undefined {
    return this.#faults.onsetOf(
      parts.map((part) => (typeof part === 'string' ? `the ${fault} of ${part}` : describeCut(part))),
    );
  }

  state(node: NodeId): NodeState {
    if (this.#faults.isActive(`the crash of ${node}`)) return 'down';
    return this.#faults.isActive(`the pause of ${node}`) ? 'paused' : 'up';
  }

  async status(node: NodeId, timeout = 500): Promise<HostStatus | undefined> {
    const incarnation = this.#incarnations.get(node) ?? 0;
    const statusPromise = this.#options.system.program.status?.(
      this.#programEnv(0),
      node,
      this.#runNodeCommand,
    );
    const status =
      statusPromise &&
      (await withTimeout(
        timeout,
        statusPromise.catch(() => undefined),
      ));
    if (status === undefined) return void this.#mayRestart(node);
    const isSameStart = incarnation === (this.#incarnations.get(node) ?? 0) && this.state(node) === 'up';
    return {
      ...status,
      ...(isSameStart && { incarnation }),
    };
  }

  #mayRestart(node: NodeId): void {
    this.#incarnations.set(node, (this.#incarnations.get(node) ?? 0) + 1);
  }

  async act(node: NodeId, name: string, values?: ActionValues): Promise<Json> {
    const action = this.#options.system.program.actions?.[name];
    if (action === undefined) throw new Error(`this system has no action ${JSON.stringify(name)}`);
    this.#mayRestart(node);
    const answer = await action.run(this.#programEnv(0), node, this.#runNodeCommand, values);
    this.#mayRestart(node);
    return answer;
  }

  shape(): Promise<never> {
    return Promise.reject(new Error('host attached cannot shape links'));
  }

  counters(): Promise<never> {
    return Promise.reject(new Error('host attached cannot count traffic'));
  }

  reached(mark: string, signal: AbortSignal): Promise<NodeId | undefined> {
    return this.#marks.waitForMark(mark, signal);
  }

  async stop(): Promise<void> {
    this.#marks.close();
    // Undo the faults first, because a paused server cannot clean up.
    await this.#faults.close().finally(() => this.#cleanUp());
  }

  async #cleanUp(): Promise<void> {
    const { system, options, onNotice } = this.#options;
    if (!this.#isAttached) return;
    const left = (await system.program.cleanUp?.(this.#programEnv(0), options)) ?? [];
    for (const text of left) onNotice?.(text);
  }

  /** Returns why the node does not answer, or undefined if it does. */
  async #whyNotAnswering(node: NodeId, timeout: number): Promise<string | undefined> {
    const { status, ready } = this.#options.system.program;
    const ask = async (): Promise<string> => {
      if (status && (await status(this.#programEnv(0), node, this.#runNodeCommand)) === undefined)
        return 'it reports no status';
      return (await ready?.(this.#programEnv(0), [node], this.#runNodeCommand)) === false
        ? 'it is not ready'
        : '';
    };
    const problem =
      (await withTimeout(timeout, ask().catch(errorText))) ?? `no response within ${timeout} ms`;
    return problem === '' ? undefined : problem;
  }

  async #waitUntilAnswering(node: NodeId): Promise<void> {
    const { system, settings, signal } = this.#options;
    const deadline = performance.now() + (system.program.within ?? READY_TIMEOUT_MS);
    for (;;) {
      const problem = await this.#whyNotAnswering(node, READY_TIMEOUT_MS);
      if (problem === undefined) return;
      if (performance.now() > deadline)
        throw new Error(`cannot use ${node} at ${settings.at?.[node]}: ${problem}`);
      await sleep(POLL_INTERVAL_MS, undefined, { signal });
    }
  }

  /** `ends` has the node of the fault, or both ends of its link. */
  async #beginFault(
    fault: (typeof COMMAND_FAULTS)[number],
    name: string,
    ends: { node: NodeId } | Omit<Link, 'port'>,
  ): Promise<void> {
    const { faults, folder } = this.#options.settings;
    const commands = faults?.[fault];
    if (commands === undefined) throw new Error(`the plan has no \`system.faults.${fault}\``);
    const hostOf = (end: string): string => (end === CLIENTS ? end : this.#resolveAddress(end, 0).host);
    const values: Record<string, string> =
      'node' in ends
        ? { node: ends.node, host: hostOf(ends.node), folder }
        : { ...ends, fromHost: hostOf(ends.from), toHost: hostOf(ends.to), folder };
    const filled = (words: readonly string[]): readonly string[] =>
      withAbsoluteFiles(words, folder).map((word) =>
        word.replaceAll(/\{\{(\w+)\}\}|\{(\w+)\}/g, (all, literal?: string, key = '') =>
          literal === undefined ? (values[key] ?? all) : `{${literal}}`,
        ),
      );
    const seen = commands.seen && filled(commands.seen);
    await this.#faults.begin({
      name,
      start: filled(commands.start),
      stop: filled(commands.stop),
      cwd: folder,
      symptom: seen ? `\`${seen.join(' ')}\` exits with 0` : `${values['node']} does not answer`,
      isInEffect: seen
        ? () =>
            this.#runNodeCommand('', { argv: seen }).then(
              () => true,
              () => false,
            )
        : async () => (await this.#whyNotAnswering(values['node']!, SILENCE_TIMEOUT_MS)) !== undefined,
    });
  }

  /** Waits for all changes, and rejects with the first error. */
  async #waitForAll(changes: readonly Promise<void>[]): Promise<void> {
    const failed = (await Promise.allSettled(changes)).find((change) => change.status === 'rejected');
    if (failed !== undefined) throw new Error(errorText(failed.reason));
  }

  /** Commands run on this machine, in the plan's folder. */
  readonly #runNodeCommand: RunOn = (_node, { argv, env = {} }) =>
    runCommand(argv, {
      cwd: this.#options.settings.folder,
      env,
      timeout: COMMAND_TIMEOUT_MS,
      isTethered: true,
    });

  #programEnv(seed: number): ProgramEnv {
    const draw = uniformRandom(seed);
    const { nodes, options, settings } = this.#options;
    const addressOf = (node: NodeId): string => this.#resolveAddress(node, 0).host;
    return {
      nodes,
      prefix: this.#prefix,
      now: () => performance.now(),
      after: setTimer,
      random: () => draw(),
      request: () => {
        throw new Error('a program has no such requests: connect to `reach(node, port)`');
      },
      notify: (text) => this.#options.onNotice?.(text),
      reach: this.#resolveAddress,
      isStopped: (node) => this.state(node) === 'down',
      resolved: (node) => this.#addresses.get(node) ?? [],
      describe: (id) => ({
        id,
        nodes,
        options,
        at: (node, port) => `${addressOf(node)}:${port}`,
        address: addressOf(id),
        addressOf,
        pathOf: (name) => name,
        data: settings.folder,
        restarted: false,
      }),
    };
  }
}

function describeCut({ from, to }: Link): string {
  return `the cut from ${from} to ${to}`;
}
