/** One incarnation of a node that consists of several processes, which faults can also hit one by one. */
import { definePerRunState } from '../../../../systems/programs/kit/run-state.ts';
import type { ShutdownResult } from '../../../../nemesis/host.ts';
import { ProcessTree } from '../../../../platform/os/process-tree.ts';
import { Processes } from '../../../../platform/os/processes.ts';
import type { ProcessEnd } from '../../process-end.ts';
import type { NodeSandbox } from './backend.ts';
import type { NodeProcesses } from './node-processes.ts';
import type { NodeProcess } from './machine.ts';

const PROCESS_MARKER_VARIABLE = 'FAULTLINE_PROCESS';
/** A mark is unique without being random, because random bytes would depend on the earlier runs of this process. */
const markerCounter = definePerRunState(() => ({ count: 0 }));

/** The processes that a fault has killed or paused individually. They stay that way even if the whole node restarts. */
export type ProcessFaultStates = Map<string, 'down' | 'paused'>;

export interface ProcessSetOptions {
  readonly names: readonly string[];
  readonly sandbox: NodeSandbox;
  readonly holds: ProcessFaultStates;
  /** Starts one process in `sandbox`, which covers only that process and its descendants. */
  readonly spawn: (
    name: string,
    sandbox: NodeSandbox,
    onEnd: (end: ProcessEnd | undefined) => void,
  ) => NodeProcess;
  /** Called once when all processes are gone. If one process ends by itself, the node ends with that reason. */
  readonly onEnd: (end: ProcessEnd | undefined) => void;
}

export class ProcessSet {
  readonly gone: Promise<void>;
  readonly #options: ProcessSetOptions;
  readonly #members = new Map<string, { readonly process: NodeProcess; readonly tree: NodeProcesses }>();
  #resolveGone = (): void => undefined;
  #isPaused = false;
  #endPromise: Promise<void> | undefined;

  constructor(options: ProcessSetOptions) {
    this.#options = options;
    this.gone = new Promise((resolve) => (this.#resolveGone = resolve));
    for (const name of options.names) if (options.holds.get(name) !== 'down') this.start(name);
  }

  get recentOutput(): readonly string[] {
    return [...this.#members.values()].toReversed().flatMap(({ process }) => process.recentOutput);
  }

  readOutputBatch(): void {
    for (const { process } of this.#members.values()) process.readOutputBatch?.();
  }

  /**
   * Returns the combined state of the node's processes, ignoring those that a fault has killed or paused individually.
   */
  observe(): 'running' | 'stopped' | 'ended' {
    const free = [...this.#members].filter(([name]) => !this.#options.holds.has(name));
    const states = free.map(([, { process }]) => process.observe());
    if (this.#endPromise !== undefined || states.includes('ended')) return 'ended';
    if (states.length === 0) return this.#isPaused ? 'stopped' : 'running';
    return states.includes('running') ? 'running' : 'stopped';
  }

  member(name: string): NodeProcess | undefined {
    return this.#members.get(name)?.process;
  }

  start(name: string): void {
    if (this.#endPromise !== undefined) return;
    const { sandbox, spawn } = this.#options;
    const processSandbox: NodeSandbox = {
      ...sandbox,
      ...(sandbox.namedProcess?.(name) ?? this.#localSandbox()),
    };
    const process = spawn(name, processSandbox, (end) => {
      this.#members.delete(name);
      if (end === undefined) return;
      void this.#finish({
        reason: `process ${name}: ${end.reason}`,
        ending: { ...end.ending, process: name },
      });
    });
    this.#members.set(name, { process, tree: processSandbox.processes });
  }

  /** Pauses or resumes a process, as the node's state and the process's own hold require. */
  async applyPauseState(name: string): Promise<void> {
    const isPaused = this.#isPaused || this.#options.holds.get(name) === 'paused';
    await (isPaused ? this.member(name)?.pause() : this.member(name)?.resume());
  }

  pause(): Promise<void> {
    this.#isPaused = true;
    return this.#options.sandbox.processes.stop();
  }

  async resume(): Promise<void> {
    this.#isPaused = false;
    const { sandbox, holds } = this.#options;
    if (sandbox.namedProcess !== undefined)
      return void (await Promise.all([...this.#members.keys()].map((name) => this.applyPauseState(name))));
    const heldPids = [...this.#members].flatMap(([name, { tree }]) => (holds.has(name) ? tree.list() : []));
    if (heldPids.length === 0) return sandbox.processes.resume();
    return this.#processSubset(() =>
      sandbox.processes.list().filter((pid) => !heldPids.includes(pid)),
    ).resume();
  }

  kill(): Promise<void> {
    return this.#finish(undefined);
  }

  /** Shuts all processes down at the same time. */
  async end(signal: NodeJS.Signals, limit: number): Promise<ShutdownResult> {
    const members = [...this.#members];
    const endings = await Promise.all(members.map(([, { process }]) => process.end(signal, limit)));
    await this.kill();
    return {
      how: endings.map(({ how }, index) => `${members[index]![0]}: ${how}`).join('; '),
      isKilled: endings.some(({ isKilled }) => isKilled),
    };
  }

  #finish(end: ProcessEnd | undefined): Promise<void> {
    const { sandbox, onEnd } = this.#options;
    const finish = async (): Promise<void> => {
      await Promise.all([...this.#members.values()].map(({ process }) => process.kill()));
      await sandbox.processes.kill();
      onEnd(end);
      this.#resolveGone();
    };
    return (this.#endPromise ??= finish());
  }

  /** Returns what confines signals to one new process and its descendants. */
  #localSandbox(): Pick<NodeSandbox, 'processes' | 'env' | 'onSpawned'> {
    const { sandbox } = this.#options;
    const mark = `${process.pid}-${process.hrtime.bigint()}-${++markerCounter().count}`;
    const descendants = new ProcessTree(`${PROCESS_MARKER_VARIABLE}=${mark}`);
    const mains: number[] = [];
    return {
      processes: this.#processSubset(() => descendants.list(mains.splice(0))),
      env: { ...sandbox.env, [PROCESS_MARKER_VARIABLE]: mark },
      onSpawned: (pid) => {
        mains.push(pid);
        sandbox.onSpawned(pid);
      },
    };
  }

  #processSubset(find: () => readonly number[]): NodeProcesses {
    return this.#options.sandbox.processSubset?.(find) ?? new Processes(find);
  }
}
