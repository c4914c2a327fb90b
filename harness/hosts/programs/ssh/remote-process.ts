/** One incarnation of a node's program on another machine. The counterpart of `harness/hosts/programs/nodes/program-process.ts`. */
import { appendFileSync, statSync } from 'node:fs';
import { constants } from 'node:os';
import type { ShutdownResult } from '../../../../nemesis/host.ts';
import { withTimeout } from '../../../../systems/programs/wire/within.ts';
import { exited, inBackground, withOutput, type ProcessEnd } from '../../process-end.ts';
import { OutputLog } from '../../../../platform/os/output-log.ts';
import type { NodeProcess } from '../nodes/machine.ts';
import type { ProgramProcessOptions } from '../nodes/program-process.ts';
import type { Agent } from './agent.ts';
import type { RemoteProcesses } from './remote-processes.ts';
import type { FollowedFile } from './transfer.ts';

/** The signals whose numbers are the same on Linux and on every system that the harness runs on. */
const SIGNALS = [
  'SIGHUP',
  'SIGINT',
  'SIGQUIT',
  'SIGILL',
  'SIGABRT',
  'SIGKILL',
  'SIGSEGV',
  'SIGTERM',
] as const;

export interface RemoteProcessOptions extends Pick<
  ProgramProcessOptions,
  'logs' | 'incarnation' | 'onLine' | 'onEnd'
> {
  readonly agent: Agent;
  readonly processes: RemoteProcesses;
  /** Replaces its shell with the program. */
  readonly script: string;
  /** The local copy of the program's output. */
  readonly file: string;
  readonly followedFile: FollowedFile;
}

export class RemoteProcess implements NodeProcess {
  readonly gone: Promise<void>;
  readonly #options: RemoteProcessOptions;
  readonly #output: OutputLog;
  readonly #pid: Promise<number>;
  /** True if the host killed the program or asked it to stop. */
  #wasEndedByHost = false;
  #hasExited = false;
  #exitDescription = '';

  constructor(options: RemoteProcessOptions) {
    const { file, logs, incarnation, onLine, processes, script } = options;
    this.#options = options;
    appendFileSync(file, '');
    this.#output = new OutputLog(
      file,
      { from: statSync(file).size, log: `${logs}/node.log`, incarnation },
      onLine,
    );
    const { pid, status } = processes.start(script);
    this.#pid = pid;
    this.gone = this.#waitForExit(status);
  }

  get recentOutput(): readonly string[] {
    this.#output.read();
    return this.#output.recentLines;
  }

  /** Returns the state that the machine last confirmed. */
  observe(): 'running' | 'stopped' | 'ended' {
    if (this.#hasExited) return 'ended';
    return this.#options.processes.isPaused() ? 'stopped' : 'running';
  }

  pause(): Promise<void> {
    return this.#options.processes.stop();
  }

  resume(): Promise<void> {
    return this.#options.processes.resume();
  }

  async kill(): Promise<void> {
    this.#wasEndedByHost = true;
    await this.#options.processes.kill();
    await this.gone;
  }

  async end(signal: NodeJS.Signals, limit: number): Promise<ShutdownResult> {
    this.#wasEndedByHost = true;
    const pid = await this.#pid;
    if (!this.#hasExited) await this.#options.agent.request(`kill -s ${signal.slice('SIG'.length)} ${pid}`);
    await this.resume(); // a stopped process cannot handle the signal
    const isLate =
      (await withTimeout(
        limit,
        this.gone.then(() => false),
      )) ?? true;
    if (isLate) await this.kill();
    return { how: this.#exitDescription, isKilled: isLate };
  }

  async #waitForExit(exit: Promise<number>): Promise<void> {
    const { agent, processes, followedFile, onEnd } = this.#options;
    let failure: ProcessEnd | undefined;
    try {
      const status = await exit;
      this.#hasExited = true;
      failure = describeStatus(status);
      this.#exitDescription = failure.reason;
      if (status === 0 && !this.#wasEndedByHost && (await processes.count()) > 0)
        failure = inBackground(failure);
      await processes.kill();
      await followedFile.catchUp();
    } catch (error) {
      agent.giveUp((error as Error).message);
    }
    this.#output.close();
    // A machine that has lost the harness kills the program, which is no failure of the program.
    const isFailure = !this.#wasEndedByHost && agent.isConnected;
    onEnd(isFailure ? withOutput(failure!, this.#output.recentLines) : undefined);
  }
}

/** A shell reports a signal as 128 plus its number, but a program can also exit with such a code. */
function describeStatus(status: number): ProcessEnd {
  const signal = SIGNALS.find((name) => constants.signals[name] + 128 === status);
  return signal === undefined
    ? exited(status, null)
    : { reason: `it ended with status ${status} (${signal})`, ending: {} };
}
