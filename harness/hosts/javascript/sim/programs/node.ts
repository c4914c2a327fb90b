/** One node of a simulated program, as the code that starts and watches programs on every host sees it. */
import { inspect } from 'node:util';
import type { NodeState } from '../../../../../nemesis/host.ts';
import { ProgramSetupError } from '../../../../../platform/node/setup-error.ts';
import { logExcerpt } from '../../../../../platform/text/log-excerpt.ts';
import type { NodeProgram, ProgramNode } from '../../../../../systems/program.ts';
import { exited, withOutput, type ProcessEnd } from '../../../process-end.ts';
import { envFileHint, localhostHint, workingDirectoryHint } from '../../../programs/nodes/hints.ts';
import { awaitNextStart, type RestartPolicy } from '../../../programs/nodes/supervised-process.ts';
import type { WatchedNode } from '../../../programs/nodes/watched-node.ts';
import { ProcessExit } from '../guard.ts';
import type { SimNode } from '../node.ts';
import { launchOf, type Launch } from './process.ts';

const RECENT_LINES = 50;

export interface SimProgramNodeOptions {
  readonly program: NodeProgram;
  readonly description: Omit<ProgramNode, 'restarted'>;
  readonly machine: SimNode;
  /** The folder of the plan. */
  readonly folder: string;
  readonly supervise: (node: SimProgramNode) => RestartPolicy | undefined;
  readonly onLine: (line: string) => void;
}

export class SimProgramNode implements WatchedNode {
  readonly id: string;
  readonly kind: string | undefined;
  readonly program: NodeProgram;
  readonly machine: SimNode;
  readonly hasHeldProcess = false;
  readonly recentOutput: string[] = [];
  isReady = false;
  hasLoggedReady = false;
  startCount = 0;
  /** Set once a fault has damaged the node's files, after which it may refuse to run. */
  isDamaged = false;
  /** Why the node has ended by itself. */
  reason: string | undefined;
  launch: Launch | undefined;
  /** What the plan's `files` wrote at the previous start. */
  givenFiles: Launch['files'] = {};
  policy: RestartPolicy | undefined;
  readonly #options: SimProgramNodeOptions;
  readonly #readyPattern: RegExp | undefined;
  /** Present while a supervisor is about to start the process again. The node counts as running then. */
  #waiting: { isPaused: boolean } | undefined;
  #exitCount = 0;
  #failuresAtStart = 0;
  #partialLine = '';

  constructor(options: SimProgramNodeOptions) {
    const { program, description, machine } = options;
    this.id = description.id;
    this.kind = description.kind;
    this.program = program;
    this.machine = machine;
    this.#options = options;
    this.#readyPattern = program.says === undefined ? undefined : new RegExp(program.says);
  }

  get hasStarted(): boolean {
    return this.startCount > 0;
  }

  get description(): ProgramNode {
    return { ...this.#options.description, restarted: this.hasStarted };
  }

  get state(): NodeState {
    if (this.#waiting !== undefined) return this.#waiting.isPaused ? 'paused' : 'up';
    const { state, volume } = this.machine;
    const mayHalt = this.isDamaged || volume.counters.failed > this.#failuresAtStart;
    return state === 'exited' && mayHalt ? 'halted' : state;
  }

  get incarnation(): number | undefined {
    return this.machine.isDown ? undefined : this.machine.generation;
  }

  get outputExcerpt(): string {
    return logExcerpt(`nodes/${this.id}/output.log`, this.recentOutput);
  }

  /** A plan with `setup` or `migrate` is not simulated. */
  async setUp(): Promise<void> {}
  async migrate(): Promise<void> {}
  readOutputBatch(): void {}

  /** Must run on the machine of the probes, whose clock the supervisor reads. */
  async start(): Promise<void> {
    this.#exitCount = 0;
    this.#startProcess();
    this.policy = this.#options.supervise(this);
  }

  /** Call when `policy` has asked for another start. Returns the work that makes it, for the machine of the probes. */
  awaitRestart(): () => Promise<void> {
    const waiting = (this.#waiting = { isPaused: false });
    const isOver = (): boolean => this.#waiting !== waiting;
    return async () => {
      await awaitNextStart(this.policy!, this.#exitCount++, isOver, () => waiting.isPaused);
      if (isOver()) return;

      this.#startProcess();
      this.policy!.onStarted();
    };
  }

  /** Returns false if the node has a process that must be paused or resumed. */
  setPausedWhileWaiting(isPaused: boolean): boolean {
    if (this.#waiting !== undefined) this.#waiting.isPaused = isPaused;
    return this.#waiting !== undefined;
  }

  /** Call when a fault ends the node. */
  noteKilled(): void {
    this.#waiting = this.reason = undefined;
    this.#partialLine = '';
  }

  addOutput(text: string): void {
    const lines = (this.#partialLine + text).split(/\r?\n/);
    this.#partialLine = lines.pop()!;
    for (const line of lines) {
      if (this.recentOutput.push(line) > RECENT_LINES) this.recentOutput.shift();
      this.hasLoggedReady ||= this.#readyPattern!.test(line);
      this.#options.onLine(line);
    }
  }

  /** Prints what Node.js would print at this end of the process, and describes it. */
  endOf(error: unknown): ProcessEnd {
    if (this.#partialLine !== '') this.addOutput('\n');
    if (error instanceof ProcessExit) return withOutput(exited(error.code, error.signal), this.recentOutput);

    this.addOutput(`${inspect(error)}\n\nNode.js ${process.version}\n`);
    return withOutput(exited(1, null), this.recentOutput);
  }

  hintsFor(errors: string): readonly string[] {
    // npm runs a script in the folder of its package, even without `cwd`.
    const startsEmpty =
      this.program.lacksWorkingDirectory === true && this.launch?.packageFolder === undefined;
    return [
      ...(startsEmpty ? workingDirectoryHint(errors) : []),
      ...(this.kind === undefined ? [] : localhostHint(errors)),
      ...(startsEmpty && this.program.missesEnvFile === true ? envFileHint(errors) : []),
    ];
  }

  setupError(message: string): ProgramSetupError {
    return new ProgramSetupError([message, ...this.hintsFor(message)].join('\n') + this.outputExcerpt);
  }

  #startProcess(): void {
    this.givenFiles = this.launch?.files ?? {};
    this.launch = launchOf(this.program, this.description, this.#options.folder);
    this.machine.volume.homes = [this.launch.data, this.launch.cwd, this.#options.folder];
    this.#failuresAtStart = this.machine.volume.counters.failed;
    this.#waiting = this.reason = undefined;
    this.recentOutput.length = 0;
    this.isReady = false;
    this.hasLoggedReady = this.#readyPattern === undefined;
    this.startCount++;
    this.machine.start();
  }
}
