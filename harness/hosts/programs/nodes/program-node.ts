/** One node of an external program: starts its processes, and applies faults to them. */
import { setTimeout as sleep } from 'node:timers/promises';
import { isOrderlyExit } from '../../../../checkers/run/crashes/exits.ts';
import type { DataLoss, DiskFault, ShutdownResult, Losses, NodeState } from '../../../../nemesis/host.ts';
import type { NodeId } from '../../../../systems/contract.ts';
import type { Command, NodeProgram, ProgramNode as Described } from '../../../../systems/program.ts';
import type { NodeContainer } from '../containers/node-container.ts';
import type { HostEvent } from '../../host.ts';
import { NodeLifecycle, type NodeEnd } from '../../node-lifecycle.ts';
import type { ProcessEnd } from '../../process-end.ts';
import { ProgramSetupError, type SetupError } from '../../../../platform/node/setup-error.ts';
import { isScriptBusy } from '../../../../platform/os/start-scripts.ts';
import { logExcerpt } from '../../../../platform/text/log-excerpt.ts';
import { ClockAndDisk } from './clock-and-disk.ts';
import { localMachine, type NodeProcess } from './machine.ts';
import {
  changedNodeFiles,
  commandInNode,
  runInNode,
  writeNodeFiles,
  type CommandPlace,
} from './node-commands.ts';
import { proxiedPortHint } from './hints.ts';
import { hintsForNode, migrateNode, setUpNode, type SetupOptions } from './node-setup.ts';
import { ProcessSet, type ProcessFaultStates } from './process-set.ts';
import type { ProgramProcessOptions } from './program-process.ts';
import type { Release } from './release.ts';
import type { NodeDisk, NodeSandbox } from './backend.ts';
import type { SdkOutput } from './sdk-output.ts';
import { belongsToStep, STEP_VARIABLE, StepStops } from './step-stops.ts';
import type { NodeProcesses } from './node-processes.ts';
import { Processes } from '../../../../platform/os/processes.ts';
import { SupervisedProcess, type RestartPolicy } from './supervised-process.ts';

/** Timeout of a graceful shutdown, in ms. Matches the usual default for containers. */
const SHUTDOWN_TIMEOUT_MS = 10_000;
/** Time to wait for a program to exit after a disk failure, in ms. */
const HALT_TIMEOUT_MS = 1000;
/** A program that ends within this many ms of its start has failed to start, even if a weak readiness check passed. */
const STARTUP_PERIOD_MS = 2000;
/** The processes of a server that was stopped are gone within this many ms. */
const STRAY_WAIT_MS = 100;

export interface ProgramNodeOptions extends CommandPlace, SetupOptions {
  readonly program: NodeProgram;
  readonly description: Omit<Described, 'restarted' | 'pathOf' | 'version'>;
  /** The release of the first start. */
  readonly release: Release;
  /** Disk mounted over the data folder, in runs with disk faults. */
  readonly disk: NodeDisk | undefined;
  readonly sdkOutput: SdkOutput;
  /** Resolves when the node may start. */
  readonly awaitTurn?: (() => Promise<void>) | undefined;
  /** `incarnation` is undefined if no status should be read from the line. */
  readonly onLine: (line: string, incarnation: number | undefined, age?: number) => void;
  /** The patterns of the lines that `onLine` must get at once. Undefined if that holds for all. */
  readonly urgentLines: readonly string[];
  /** Called when the program ends without the host asking it to. */
  readonly onEnd: (event: HostEvent) => void;
  /** Called when a step of a procedure has ended the program. */
  readonly onStop?: (() => void) | undefined;
  readonly onOverwrite?: ((file: string) => void) | undefined;
  /** Called before each start of a process. Returns undefined if every exit is final. */
  readonly supervise: (node: ProgramNode) => RestartPolicy | undefined;
}

interface SpawnOptions extends Pick<ProgramProcessOptions, 'incarnation' | 'output' | 'onEnd'> {
  readonly sandbox: NodeSandbox;
}

export class ProgramNode {
  readonly id: NodeId;
  readonly kind: string | undefined;
  readonly program: NodeProgram;
  /** The release that the next start and all commands use. */
  release: Release;
  /** Set before the first command if the node runs from an image. */
  container: NodeContainer | undefined;
  /** While its membership is `changing`, a node may exit. An `abandoned` one may be no member, and is not restarted. */
  membership: 'member' | 'changing' | 'abandoned' = 'member';
  /** How the node last exited while it was allowed to. */
  expectedExit: string | undefined;
  /** Grows by one each time that the node returns as a new member. */
  life = 1;
  /** Whether a readiness check has passed since a process of the node last started. */
  isReady = false;
  readonly clockAndDisk: ClockAndDisk;
  readonly steps = new StepStops();
  /** Without those of a procedure's steps, which outlive the server. */
  readonly serverProcesses: NodeProcesses;
  readonly #processFaultStates: ProcessFaultStates = new Map();
  /** What `files` wrote before the latest start. */
  #givenFiles: { readonly [path: string]: string } = {};
  readonly #options: ProgramNodeOptions;
  readonly #sdkOutput: SdkOutput;
  readonly #lifecycle: NodeLifecycle<NodeProcess | ProcessSet>;
  #startedAt = 0;
  readonly #readyPattern: RegExp | undefined;
  #hasLoggedReadyLine = false;
  #lastExited: { readonly process: NodeProcess; readonly log: string } | undefined;
  #spawnCount = 0;
  #isShuttingDown = false;
  #wasWiped = false;

  constructor(options: ProgramNodeOptions) {
    this.id = options.description.id;
    this.kind = options.description.kind;
    this.program = options.program;
    this.release = options.release;
    this.#options = options;
    this.#sdkOutput = options.sdkOutput;
    this.#lifecycle = new NodeLifecycle(this.id, {
      onEnd: (end) => this.#onEnded(end),
      endState: () => (this.membership === 'member' && !this.steps.isOpen ? this.#stateAfterExit() : 'down'),
    });
    const { processes } = options.sandbox;
    this.serverProcesses =
      processes instanceof Processes
        ? processes.filter((pid) => !this.steps.hasHadStep || !belongsToStep(pid))
        : processes;
    this.clockAndDisk = new ClockAndDisk({
      disk: options.disk,
      boot: options.boot,
      clock: options.sandbox.clock,
      processes: () => options.sandbox.processes.list(),
      runExclusively: (work) => this.#lifecycle.enqueueChange(work),
    });
    const { says } = options.program;
    this.#readyPattern = says === undefined ? undefined : new RegExp(says);
  }

  get state(): NodeState {
    return this.#lifecycle.state;
  }

  /** Whether the node or one of its processes is down, or on its way there. */
  get isStopped(): boolean {
    const isRunning = this.state === 'up' || this.state === 'paused';
    return !isRunning || this.#lifecycle.isEnding || [...this.#processFaultStates.values()].includes('down');
  }

  /** Changes whenever a process of the node starts. Undefined during a shutdown, when a program may clear its state. */
  get incarnation(): number | undefined {
    return this.#isShuttingDown ? undefined : this.#spawnCount;
  }

  /** Whether the program has logged its readiness line since its last start. True if none is configured. */
  get hasLoggedReady(): boolean {
    return this.#readyPattern === undefined || this.#hasLoggedReadyLine;
  }

  /** Reason for the last exit, if the program ended on its own. */
  get reason(): string | undefined {
    return this.#lifecycle.reason;
  }

  get recentOutput(): readonly string[] {
    return this.#lifecycle.process?.recentOutput ?? [];
  }

  /** Passes the lines that wait in a batch to `onLine`. */
  readOutputBatch(): void {
    this.#lifecycle.process?.readOutputBatch?.();
  }

  /** The information from which the node's next start is built. */
  get description(): Described {
    const { executables, programs } = this.release;
    const { dependency } = this.program;
    const { version } =
      (dependency === undefined
        ? this.release
        : programs.find(({ path }) => path === executables.get(dependency))) ?? {};
    const pathOf = (name: string): string => executables.get(name) ?? name;
    const { description, isRestored = false } = this.#options;
    return {
      ...description,
      pathOf,
      version,
      restarted: isRestored || this.hasStarted,
      ...(this.#wasWiped && { wasWiped: true }),
    };
  }

  get hasStarted(): boolean {
    return this.#lifecycle.startCount > 0;
  }

  get hasHeldProcess(): boolean {
    return this.#processFaultStates.size > 0;
  }

  get isScriptBusy(): boolean {
    const commands = Math.max(1, Object.keys(this.program.processes ?? {}).length);
    return isScriptBusy(this.#options.sandbox.processes.list(), commands);
  }

  async setUp(): Promise<void> {
    await this.#sdkOutput.create(this.#options.user);
    await setUpNode(this, this.#options);
  }

  migrate(): Promise<void> {
    return migrateNode(this, this.#options);
  }

  /** Returns the error for a failure of the node's own commands during the start of the run. */
  setupError(message: string, excerpt = this.outputExcerpt): SetupError {
    return new ProgramSetupError([message, ...this.hintsFor(message)].join('\n') + excerpt);
  }

  /** The last lines of the running program, or else of the process that ended it. */
  get outputExcerpt(): string {
    const exited = this.reason === undefined ? undefined : this.#lastExited;
    return logExcerpt(
      `nodes/${this.id}/${exited?.log ?? 'output.log'}`,
      (exited?.process ?? this).recentOutput,
    );
  }

  hintsFor(errors: string): readonly string[] {
    return hintsForNode(this, this.#options, errors);
  }

  /** Empties the data folder for good, and sets the node up again. The program must be down. */
  async wipe(): Promise<void> {
    await this.clockAndDisk.beforeStart();
    await this.run({
      argv: ['find', `${this.#options.description.data}/`, '-xdev', '-mindepth', '1', '-delete'],
    });
    this.#wasWiped = true;
    await this.program.setup?.(this.description, (command) => this.run(command));
    await this.clockAndDisk.makeDurable('wipe');
  }

  /** Starts the program without waiting for readiness. */
  start(): Promise<void> {
    return this.#lifecycle.enqueueChange(async () => {
      this.#lifecycle.checkStartable();
      const { program, description } = this;
      for (const file of changedNodeFiles(this.#options, this.#givenFiles)) this.#options.onOverwrite?.(file);
      this.#givenFiles = program.files?.(description) ?? {};
      await writeNodeFiles(this.#options, this.#givenFiles);
      await this.clockAndDisk.beforeStart();
      await this.container?.files.mount();
      if (this.#options.hasUnsyncedStartup === true && !this.hasStarted)
        await this.clockAndDisk.makeDurable('before-startup');
      await this.#options.awaitTurn?.();
      this.steps.noteStart();
      this.#hasLoggedReadyLine = false;
      this.#startedAt = performance.now();
      this.#lifecycle.start((incarnation, ended) => {
        const onEnd = (raw: ProcessEnd | undefined): void => {
          if (raw === undefined) return ended(undefined);
          if (this.membership === 'member' && this.steps.isStop(raw.ending)) {
            this.#options.onStop?.();
            return ended(undefined);
          }
          const end = this.#withHint(raw);
          if (this.membership === 'member' || !isOrderlyExit(end.ending))
            return ended({ state: this.#stateAfterExit(), ...end });
          this.expectedExit = end.reason;
          ended(undefined);
        };
        const sandbox = { ...this.#options.sandbox, processes: this.serverProcesses };
        const { processes } = program;
        if (processes === undefined)
          return this.#spawn(program.command!(description), { incarnation, sandbox, onEnd });
        const names = Object.keys(processes);
        const started = new Set<string>();
        return new ProcessSet({
          names,
          sandbox,
          holds: this.#processFaultStates,
          onEnd,
          spawn: (name, processSandbox, onProcessEnd) => {
            const command = processes[name]!(started.has(name) ? this.description : description);
            started.add(name);
            const output = name === names[0] ? undefined : `output.${name}.log`;
            return this.#spawn(command, {
              incarnation,
              output,
              sandbox: processSandbox,
              onEnd: onProcessEnd,
            });
          },
        });
      });
      for (const name of this.#processFaultStates.keys()) await this.#processSet?.applyPauseState(name);
    });
  }

  /** Returns the state of one process. Ignores faults on the whole node, which are held and released separately. */
  processState(name: string): NodeState {
    if (this.state === 'exited') return 'exited';
    const hold = this.#processFaultStates.get(name);
    const observed = this.#processSet?.member(name)?.observe();
    if (hold === undefined) return 'up';
    return observed === undefined ? hold : observed === 'stopped' ? 'paused' : 'up';
  }

  /** Kills or shuts down one process, and keeps it down until `releaseProcess`. */
  endProcess(name: string, how: 'kill' | 'shutdown'): Promise<ShutdownResult> {
    return this.#lifecycle.enqueueChange(async () => {
      this.#processFaultStates.set(name, 'down');
      const process = this.#processSet?.member(name);
      if (process === undefined) return { how: 'the node was down', isKilled: false };
      if (how === 'shutdown') return this.#shutDown(process);
      await process.kill();
      return { how: 'it was killed', isKilled: true };
    });
  }

  /** Pauses one process until `releaseProcess`. */
  pauseProcess(name: string): Promise<void> {
    return this.#lifecycle.enqueueChange(async () => {
      this.#processFaultStates.set(name, 'paused');
      await Promise.all([this.#processSet?.applyPauseState(name), this.#options.disk?.releaseHolds()]);
    });
  }

  /** Restarts or resumes one process, unless the whole node is down or paused. */
  releaseProcess(name: string): Promise<void> {
    return this.#lifecycle.enqueueChange(async () => {
      this.#processFaultStates.delete(name);
      if (this.#processSet !== undefined && this.#processSet.member(name) === undefined) {
        this.#startedAt = performance.now();
        this.#processSet.start(name);
      }
      await this.#processSet?.applyPauseState(name);
    });
  }

  pause(): Promise<void> {
    // Send the signal before releasing the disk, so that a thread suspended in a file operation stops as its system
    // call returns.
    return this.#lifecycle.pause(() => this.#options.disk?.releaseHolds());
  }

  resume(): Promise<void> {
    return this.#lifecycle.resume();
  }

  /** Kills the processes. Unsynced data stays, and a later power loss can still undo it. */
  kill(): Promise<DataLoss> {
    return this.#lifecycle.enqueueChange(async () => {
      await Promise.all([this.#killAll(), this.#options.disk?.failWaitingSyncs()]);
      this.#lifecycle.markDown();
      return { loses: 'nothing', bytes: 0, files: [], names: [] };
    });
  }

  powerLoss(loses: Losses, seed: number, isSilent: boolean): Promise<DataLoss> {
    return this.#lifecycle.enqueueChange(async () => {
      if (isSilent) await this.#options.boot?.silence();
      // Kill and cut the power concurrently, because a process that waits for a slow sync ends only once the power is
      // off.
      const [, loss] = await Promise.all([this.#killAll(), this.clockAndDisk.powerOff(loses, seed)]);
      return loss;
    });
  }

  /** Shuts the program down gracefully. Unsynced data is kept, because the machine stays up. */
  shutdown(): Promise<ShutdownResult> {
    return this.#lifecycle.shutDown((process) => this.#shutDown(process));
  }

  /** Sets the disk fault. When clearing one that caused errors, waits up to `HALT_TIMEOUT_MS` ms for a resulting exit. */
  async setDiskFault(diskFault: DiskFault | null): Promise<void> {
    const wasTold = await this.clockAndDisk.setDiskFault(diskFault);
    if (diskFault !== null || !wasTold) return;
    const timerController = new AbortController();
    await Promise.race([
      this.#lifecycle.process?.gone,
      sleep(HALT_TIMEOUT_MS, undefined, timerController).catch(() => undefined),
    ]);
    timerController.abort();
  }

  /** Stops the node permanently. */
  async stop(): Promise<void> {
    // Stop the disk too, so that the program cannot stay blocked on it.
    await Promise.all([this.#lifecycle.stop(), this.clockAndDisk.stop()]);
    await this.#options.sandbox.processes.kill();
    this.#sdkOutput.removeIfEmpty();
  }

  /** Runs a command to completion in the node's environment and data folder, as the node's user. */
  async run(command: Command): Promise<string> {
    this.#lifecycle.checkNotStopped();
    if (command.files !== undefined) await writeNodeFiles(this.#options, command.files);
    if (!this.steps.isInStep) return runInNode(this, this.#options, command);
    await this.bootIfStopped();
    return runInNode(this, this.#options, this.#asStep(command));
  }

  /** The power returns with the next start of the server, but a procedure may need the disk of a stopped one before that. */
  async bootIfStopped(): Promise<void> {
    if (this.steps.isStopped && this.clockAndDisk.hasLostPower)
      await this.#lifecycle.enqueueChange(() => this.clockAndDisk.beforeStart());
  }

  /** Returns how to run a command of a script on the node. `wrapper` runs before the change of user. */
  stepCommand(command: Command, wrapper: readonly string[]): Command {
    const { sandbox } = this.#options;
    const commandPrefix = [...sandbox.commandPrefix, ...wrapper];
    return commandInNode(
      this,
      { ...this.#options, sandbox: { ...sandbox, commandPrefix } },
      this.#asStep(command),
    );
  }

  /** Call at the end of a step's command. Returns whether it has left processes on a node whose server is stopped. */
  async hasStrayServer(): Promise<boolean> {
    const hasStrays = (): boolean =>
      this.steps.isStopped && this.steps.isOnlyStep && this.#options.sandbox.processes.list().length > 0;
    return hasStrays() && sleep(STRAY_WAIT_MS).then(hasStrays);
  }

  #asStep(command: Command): Command {
    this.steps.noteCommand(command.argv);
    return { ...command, env: { ...command.env, [STEP_VARIABLE]: '1' } };
  }

  /** Also kills the commands of steps. */
  #killAll(): Promise<unknown> {
    const server = this.#lifecycle.kill();
    return this.steps.hasHadStep ? Promise.all([server, this.#options.sandbox.processes.kill()]) : server;
  }

  /** Returns the command that `run` would start. */
  placeCommand(command: Command): Command {
    return { ...commandInNode(this, this.#options, command), cwd: this.description.data };
  }

  async #shutDown(process: Pick<NodeProcess, 'end'>): Promise<ShutdownResult> {
    this.#isShuttingDown = true;
    try {
      return await process.end(this.#stopSignal, SHUTDOWN_TIMEOUT_MS);
    } finally {
      this.#isShuttingDown = false;
    }
  }

  get #stopSignal(): NodeJS.Signals {
    return (this.program.stop ?? 'SIGTERM') as NodeJS.Signals;
  }

  get #processSet(): ProcessSet | undefined {
    const { process } = this.#lifecycle;
    return process instanceof ProcessSet ? process : undefined;
  }

  #spawn(command: Command, options: SpawnOptions): NodeProcess {
    this.isReady = false;
    const policy = this.#options.supervise(this);
    if (policy === undefined) return this.#spawnOnce(command, options);
    const spawn = (onEnd: SpawnOptions['onEnd']): NodeProcess => {
      this.isReady = false;
      this.#hasLoggedReadyLine &&= this.program.processes !== undefined;
      this.#startedAt = performance.now();
      return this.#spawnOnce(command, { ...options, onEnd });
    };
    const onExit: RestartPolicy['onExit'] = (end) =>
      this.membership === 'member' && !this.clockAndDisk.mayHalt && !this.steps.isStop(end.ending)
        ? policy.onExit(end)
        : end;
    return new SupervisedProcess(spawn, { ...policy, onExit }, options.onEnd);
  }

  #spawnOnce(givenCommand: Command, options: SpawnOptions): NodeProcess {
    const { description, logs, disk, onLine, sandbox, urgentLines } = this.#options;
    const { argv, env } = commandInNode(this, { ...this.#options, sandbox: options.sandbox }, givenCommand);
    this.#spawnCount++;
    const process: NodeProcess = (options.sandbox.machine ?? localMachine).spawn({
      ...options,
      onEnd: (end) => {
        if (end !== undefined) this.#lastExited = { process, log: options.output ?? 'output.log' };
        options.onEnd(end);
      },
      fifo: this.container?.outputPipePath(options.output ?? 'output.log'),
      node: this.id,
      command: { argv: [...(disk?.wrapper ?? []), ...argv], env: { ...this.#sdkOutput.nextEnv(), ...env } },
      cwd: givenCommand.cwd ?? description.data,
      logs,
      batchOutput: (fd) => sandbox.batchOutput?.(options.output ?? 'output.log', fd, urgentLines),
      onLine: (line, isCut, age) => {
        this.#hasLoggedReadyLine ||= this.#readyPattern?.test(line) ?? false;
        onLine(line, isCut === true ? undefined : this.incarnation, age);
      },
    });
    return process;
  }

  /** Adds a hint to the reason for an exit that a mistake in the plan may have caused. */
  #withHint(end: ProcessEnd): ProcessEnd {
    const { address, addressOf } = this.description;
    const [hint] = address === addressOf(this.id) ? [] : proxiedPortHint(end.reason);
    if (hint !== undefined) return { ...end, reason: `${end.reason} (${hint})` };

    // A compose file does not mark one-time services.
    if (this.container === undefined || this.kind === undefined || end.ending.code !== 0) return end;
    return {
      reason: `${end.reason} (if this service of a compose file is meant to exit, list it in \`system.jobs\`)`,
      ending: { ...end.ending, problem: 'job' },
    };
  }

  #onEnded(end: NodeEnd): void {
    const isRestarting =
      this.#lifecycle.startCount > 1 && performance.now() - this.#startedAt < STARTUP_PERIOD_MS;
    this.#options.onEnd({ node: this.id, ...end, isRestarting });
  }

  /** Returns the state of a program that ended on its own: 'halted' if a disk fault justifies the exit. */
  #stateAfterExit(): 'halted' | 'exited' {
    return this.clockAndDisk.mayHalt ? 'halted' : 'exited';
  }
}
