/**
 * Host for external programs, on any backend (`backend.ts`). Faults are injected from outside, by signalling all
 * processes of a node and by having the backend manipulate the links between nodes.
 */
import { mkdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { errorText } from '../../../nemesis/holds.ts';
import {
  type CutMode,
  type DataLoss,
  type DiskCounters,
  type DiskTrouble,
  type Ending,
  type Link,
  type LinkCounters,
  type Losses,
  type NodeState,
  type Shape,
  type Skew,
} from '../../../nemesis/host.ts';
import type { FileTraces } from '../../../nemesis/moments/file-trace.ts';
import type { HeldNode, Moment } from '../../../nemesis/moments/moment.ts';
import type { ClientEnv, Json, NodeId, ProgramStatus } from '../../../systems/contract.ts';
import type { ProgramEnv, ProgramSystem, RunOn } from '../../../systems/program.ts';
import { within } from '../../../systems/programs/wire/within.ts';
import type { Host, HostOptions } from '../host.ts';
import { Unprepared } from '../prepare.ts';
import { uniform } from '../os/random.ts';
import { setTimer } from '../os/timer.ts';
import type { DiskPlan } from './disk/disk-plan.ts';
import type { Flipped } from './disk/flip.ts';
import type { Backend, NodeDisk } from './backend.ts';
import { Marks } from './marks.ts';
import { holdFirstAt } from './moments.ts';
import { ProgramNode } from './program-node.ts';
import { Readiness } from './readiness.ts';
import { releaseOf } from './release.ts';
import { userFor } from './user.ts';

export interface ProgramHostOptions extends Omit<HostOptions, 'system' | 'bugs'> {
  readonly system: ProgramSystem;
  /** Added to the program's command. */
  readonly args: readonly string[];
  /** Replaces the first executable that the system needs, or else the first word of its command. */
  readonly executable: string | undefined;
  /** The folder in which the system's executables are looked up, instead of PATH. */
  readonly bin?: string | undefined;
  /** Replaces the user that the system names. */
  readonly user?: string | undefined;
  readonly disks: DiskPlan;
}

/** Starts every node and resolves when the system is ready. Stops everything before rejecting. */
export async function startProgramHost(backend: Backend, options: ProgramHostOptions): Promise<Host> {
  const host = new ProgramHost(backend, options);
  try {
    await host.start();
    return host;
  } catch (error) {
    await host.stop();
    throw error;
  }
}

class ProgramHost implements Host {
  readonly nodes: readonly NodeId[];
  readonly #backend: Backend;
  readonly #options: ProgramHostOptions;
  readonly #nodes = new Map<NodeId, ProgramNode>();
  readonly #disks = new Map<NodeId, NodeDisk>();
  readonly #marks: Marks;
  readonly #ended = new AbortController();
  readonly #signal: AbortSignal;
  readonly #readiness: Readiness;
  /** Pending status requests. A node gets no new request until the previous one settles. */
  readonly #asking = new Map<NodeId, Promise<ProgramStatus | undefined>>();
  readonly #restarting = new Set<NodeId>();
  #isUp = false;
  #version: string | undefined;

  constructor(backend: Backend, options: ProgramHostOptions) {
    this.#backend = backend;
    this.nodes = options.nodes;
    this.#options = options;
    this.#signal = AbortSignal.any([this.#ended.signal, ...(options.signal ? [options.signal] : [])]);
    this.#readiness = new Readiness({
      system: options.system,
      env: this.#env(0, 'harness'),
      runOn: this.#runOn,
      hasStatus: async (node, timeout) => (await this.status(node, timeout)) !== undefined,
      signal: this.#signal,
    });
    this.#marks = new Marks(options.system.program.shows ?? {});
    for (const mark of options.marks ?? []) {
      void this.#marks.next(mark, this.#ended.signal).then((node) => {
        if (node !== undefined) options.onMark?.(mark, node);
      });
    }
  }

  async start(): Promise<void> {
    const { system, nodes, directory, executable, args, options, onEvent, disks } = this.#options;
    const { program } = system;
    const release = await releaseOf(program.needs, { bin: this.#options.bin, program: executable });
    this.#version = release.version;
    this.#options.onPrograms?.(release.programs);
    const executables = new Map(release.executables);
    const [user] = await Promise.all([
      userFor(this.#options.user ?? program.user),
      prepared(this.#backend.up()),
    ]);
    for (const id of nodes) {
      const logs = join(directory, id);
      mkdirSync(join(logs, 'data'), { recursive: true });
      const data = await this.#backend.shown(join(logs, 'data'), id);
      await user?.own([data]);
      const disk = disks.areMounted ? await prepared(this.#backend.disk(data, disks, id)) : undefined;
      if (disk !== undefined) this.#disks.set(id, disk);
      const pathOf = (name: string): string => executables.get(name) ?? name;
      const about = {
        id,
        nodes,
        ...this.#backend.addresses(id),
        data,
        options,
        pathOf,
        version: release.version,
      };
      // The name of an executable with a placeholder is known only now.
      if (executable !== undefined && program.needs.length === 0)
        executables.set(program.command({ ...about, restarted: false }).argv[0]!, executable);
      const node = new ProgramNode({
        program,
        about,
        args,
        executables,
        env: release.env,
        place: this.#backend.place(id),
        user,
        disk,
        backingFolder: resolve(logs, 'data'),
        logs,
        onLine: (line) => this.#marks.look(line, id),
        // An exit during startup is reported as a startup failure instead.
        onEnd: (event) =>
          this.#isUp && onEvent(this.#restarting.has(id) ? { ...event, isRestarting: true } : event),
      });
      this.#nodes.set(id, node);
    }
    await untilAborted(this.#startNodes(), this.#signal);
    await Promise.all([...this.#nodes.values()].map(({ clockAndDisk }) => clockAndDisk.settle()));
    this.#isUp = true;
  }

  async #startNodes(): Promise<void> {
    const { system, options } = this.#options;
    const { program } = system;
    const nodes = [...this.#nodes.values()];
    const start = async (node: ProgramNode): Promise<void> => {
      await node.setUp();
      await node.start();
    };
    if (program.inTurn === true) {
      for (const [index, node] of nodes.entries()) {
        await start(node);
        await this.#readiness.atStart(nodes.slice(0, index + 1));
      }
    } else await Promise.all(nodes.map(start));
    await prepared(Promise.resolve(program.settle?.(this.#env(0, 'harness'), this.#runOn, options)));
    await this.#readiness.atStart(nodes);
    await prepared(Promise.resolve(program.prepare?.(this.#env(0, 'harness'), this.#runOn, options)));
  }

  /** Spreads clients evenly over the nodes, because a node without a client would go unchecked. */
  clientEnv(seed: number, client = 0): ClientEnv {
    return { ...this.#env(seed, 'clients'), home: this.nodes[client % this.nodes.length]! };
  }

  cut(links: readonly Link[], mode: CutMode): Promise<void> {
    return this.#backend.cut(links, mode);
  }

  heal(links: readonly Link[]): Promise<void> {
    return this.#backend.heal(links);
  }

  shape(links: readonly Link[], shape: Shape | null): Promise<void> {
    return this.#backend.shape(links, shape);
  }

  counters(links: readonly Link[]): Promise<readonly LinkCounters[]> {
    return this.#backend.counters(links);
  }

  async pause(node: NodeId): Promise<void> {
    await this.#node(node).pause();
  }

  async resume(node: NodeId): Promise<void> {
    await this.#node(node).resume();
  }

  crash(node: NodeId): Promise<DataLoss> {
    return this.#options.disks.isCrashPowerLoss
      ? this.powerLoss(node, 'unsynced', 0)
      : this.#node(node).kill();
  }

  powerLoss(node: NodeId, loses: Losses, seed: number): Promise<DataLoss> {
    return this.#node(node).powerLoss(loses, seed);
  }

  shutdown(node: NodeId): Promise<Ending> {
    return this.#node(node).shutdown();
  }

  async restart(id: NodeId): Promise<void> {
    const node = this.#node(id);
    await node.start();
    this.#restarting.add(id);
    await this.#readiness.afterRestart(node);
    this.#restarting.delete(id);
    if (node.reason !== undefined) throw new Error(`${id} ended when it was started again: ${node.reason}`);
  }

  async skew(node: NodeId, skew: Skew | null): Promise<void> {
    // Setting a clock briefly stops the processes, which is impossible while they are held at a moment.
    await Promise.all([this.#node(node).clockAndDisk.skew(skew), this.#disks.get(node)?.releaseHolds()]);
  }

  clockError(node: NodeId): Promise<number | undefined> {
    return this.#node(node).clockAndDisk.clockError();
  }

  trouble(node: NodeId, trouble: DiskTrouble | null): Promise<void> {
    return this.#node(node).trouble(trouble);
  }

  diskCounters(node: NodeId): Promise<DiskCounters> {
    return this.#node(node).clockAndDisk.diskCounters();
  }

  flip(node: NodeId, where: number): Promise<Flipped | undefined> {
    return this.#node(node).clockAndDisk.flip(where);
  }

  state(node: NodeId): NodeState {
    return this.#node(node).state;
  }

  async status(node: NodeId, timeout = 500): Promise<ProgramStatus | undefined> {
    if (this.state(node) !== 'up') return undefined;
    let question = this.#asking.get(node);
    if (question === undefined) {
      const { program } = this.#options.system;
      question = Promise.resolve(program.status?.(this.#env(0, 'harness'), node, this.#runOn))
        .catch(() => undefined)
        .finally(() => this.#asking.delete(node));
      this.#asking.set(node, question);
    }
    return within(timeout, question);
  }

  async act(node: NodeId, name: string): Promise<Json> {
    const action = this.#options.system.program.actions?.[name];
    if (action === undefined) throw new Error(`this program has no action ${JSON.stringify(name)}`);
    return action.run(this.#env(0, 'harness'), node, this.#runOn);
  }

  reached(mark: string, signal: AbortSignal): Promise<NodeId | undefined> {
    return this.#marks.next(mark, signal);
  }

  holdAt(moment: Moment, signal: AbortSignal): Promise<HeldNode | undefined> {
    return holdFirstAt(this.#disks, moment, signal);
  }

  async fileTraces(): Promise<FileTraces> {
    const traces = [...this.#disks].map(async ([node, disk]) => [node, await disk.trace()] as const);
    return Object.fromEntries(await Promise.all(traces));
  }

  async stop(): Promise<void> {
    this.#ended.abort();
    await Promise.allSettled([...this.#nodes.values()].map((node) => node.stop()));
    await this.#backend.down();
  }

  readonly #runOn: RunOn = (node, command) => this.#node(node).run(command);

  #env(seed: number, by: 'clients' | 'harness'): ProgramEnv {
    const draw = uniform(seed);
    const { nodes } = this;
    return {
      nodes,
      now: () => performance.now(),
      after: setTimer,
      random: (_label) => draw(),
      request: () => {
        throw new Error('a program has no such requests: connect to `reach(node, port)`');
      },
      versionOf: () => this.#version,
      reach: (node, port) => this.#backend.reach(node, port, by),
    };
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

/** Reports a failure as a problem of the plan or the machine, not as an internal error. */
async function prepared<T>(part: Promise<T>): Promise<T> {
  try {
    return await part;
  } catch (error) {
    throw new Unprepared(errorText(error));
  }
}
