/** One incarnation of a node's program, from start to exit: the main process and its descendants. */
import { spawn, type ChildProcess } from 'node:child_process';
import { closeSync, fstatSync, openSync } from 'node:fs';
import { setTimeout as sleep } from 'node:timers/promises';
import type { ShutdownResult } from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Command } from '../../../../systems/program.ts';
import { exited, inBackground, notStarted, withOutput, type ProcessEnd } from '../../process-end.ts';
import { OutputPipe } from '../containers/output-pipe.ts';
import { readProcessState } from '../../../../platform/os/process-table.ts';
import { sandboxEnvironment } from '../../../../platform/sandbox/enter.ts';
import type { NodeProcesses } from './node-processes.ts';
import { OutputLog, type LineListener, type OutputBatches } from '../../../../platform/os/output-log.ts';

export interface ProgramProcessOptions {
  readonly node: NodeId;
  /** Number of earlier starts of the node. */
  readonly incarnation: number;
  readonly command: Command;
  /** Working directory. */
  readonly cwd: string;
  /** Folder for the logs. */
  readonly logs: string;
  /** The file in `logs` that receives the output. Defaults to `output.log`. */
  readonly output?: string | undefined;
  /** A FIFO through which the output reaches that file. */
  readonly fifo?: string | undefined;
  readonly sandbox: { readonly processes: NodeProcesses; onSpawned(pid: number): void };
  readonly onLine: LineListener;
  /** Takes the descriptor of the output file. Returns undefined if each line must be read at once. */
  readonly batchOutput?: (fd: number) => OutputBatches | undefined;
  /** Called once when all processes are gone. `end` is undefined if the host killed or stopped the program. */
  readonly onEnd: (end: ProcessEnd | undefined) => void;
}

export class ProgramProcess {
  /** Resolves when all processes are gone. */
  readonly gone: Promise<void>;
  readonly #child: ChildProcess;
  readonly #output: OutputLog;
  readonly #processes: NodeProcesses;
  /** True if the host killed the program or asked it to stop. */
  #wasEndedByHost = false;
  #ended = false;
  #exitDescription = '';

  constructor(options: ProgramProcessOptions) {
    const { command, cwd, logs, incarnation, sandbox, onLine, onEnd } = options;
    const { processes } = sandbox;
    this.#processes = processes;
    const file = `${logs}/${options.output ?? 'output.log'}`;
    const fd = openSync(file, 'a');
    const batches = options.fifo === undefined ? options.batchOutput?.(fd) : undefined;
    const log = { from: fstatSync(fd).size, log: `${logs}/node.log`, incarnation, batches };
    const pipe = options.fifo === undefined ? undefined : new OutputPipe(options.fifo, file);
    const outputFd = pipe?.writer ?? fd;
    const [program = '', ...args] = command.argv;
    this.#child = spawn(program, args, {
      cwd,
      env: { ...sandboxEnvironment(), ...command.env },
      stdio: ['ignore', outputFd, outputFd],
      detached: true,
    });
    if (this.#child.pid !== undefined) sandbox.onSpawned(this.#child.pid);
    for (const open of new Set([fd, outputFd])) closeSync(open);
    this.#output = new OutputLog(file, log, onLine);
    this.gone = new Promise((resolve) => {
      const ended = async (end: ProcessEnd): Promise<void> => {
        if (this.#ended) return;
        this.#ended = true;
        this.#exitDescription = end.reason;
        const left = this.#wasEndedByHost ? 0 : processes.list().length;
        await processes.kill();
        pipe?.close();
        this.#output.close();
        const seen = end.ending.code === 0 && left > 0 ? inBackground(end) : end;
        onEnd(this.#wasEndedByHost ? undefined : withOutput(seen, this.#output.recentLines));
        resolve();
      };
      this.#child.once('error', (error) => void ended(notStarted(error.message)));
      this.#child.once('exit', (code, signal) => void ended(exited(code, signal)));
    });
  }

  get recentOutput(): readonly string[] {
    this.#output.read();
    return this.#output.recentLines;
  }

  readOutputBatch(): void {
    this.#output.readBatch();
  }

  /** Returns the state of the main process, from `/proc`. */
  observe(): 'running' | 'stopped' | 'ended' {
    const state = this.#ended ? 'X' : readProcessState(this.#child.pid ?? 0);
    if (state === undefined || state === 'Z' || state === 'X') return 'ended';
    const isPaused = this.#processes.isPaused?.() ?? (state === 'T' || state === 't');
    return isPaused ? 'stopped' : 'running';
  }

  pause(): Promise<void> {
    return this.#processes.stop();
  }

  resume(): Promise<void> {
    return this.#processes.resume();
  }

  async kill(): Promise<void> {
    this.#wasEndedByHost = true;
    await this.#processes.kill();
    await this.gone;
  }

  /** Sends `signal` to the main process. Kills all processes after `limit` ms, or those left when it exits. */
  async end(signal: NodeJS.Signals, limit: number): Promise<ShutdownResult> {
    this.#wasEndedByHost = true;
    this.#child.kill(signal);
    await this.#processes.resume(); // resume first, because a stopped process cannot handle the signal
    const timerController = new AbortController();
    const isLate = await Promise.race([
      this.gone.then(() => false),
      sleep(limit, true, timerController).catch(() => true),
    ]);
    timerController.abort();
    if (isLate) await this.kill();
    return { how: this.#exitDescription, isKilled: isLate };
  }
}
