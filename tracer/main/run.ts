/** One run: a command or the driver, and its descendants, in a world of their own. */
import { constants, fstatSync, openSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { arch } from '../arch/index.ts';
import { processor } from '../arch/processor.ts';
import { withDeferredCertificates } from '../../platform/sandbox/certificates.ts';
import {
  CALLS_FILE,
  CHANNEL_FD,
  EPOCH,
  KEPT_OUTPUT_BYTES,
  OUTPUT_FILE,
  STEPS_FILE,
  SUMMARY_FILE,
  type TracerEnd,
  type TracerOptions,
  type TracerRequest,
  type TracerStart,
  type TracerSummary,
} from '../client/protocol.ts';
import { stableEnvironment } from '../client/environment.ts';
import { StepLog } from '../client/step-log.ts';
import { CallLog } from './call-log.ts';
import { createControl } from './control.ts';
import { ActivityCounter } from '../probes/activity.ts';
import { Coverage } from '../probes/coverage/coverage.ts';
import { IntervalCoverage } from '../probes/coverage/interval-coverage.ts';
import { Places } from '../probes/order/places.ts';
import { cpuLimitCheck } from './cpu-limit.ts';
import { IdleDriver } from './idle-driver.ts';
import { InputLog } from './input-log.ts';
import { FIRST_PID, isolateRun, linkFixedHomeFolder } from './isolation.ts';
import { useFileNames } from '../kernel/file-names.ts';
import { POLLIN, sys } from '../kernel/libc.ts';
import { ThreadStopWaiter } from '../kernel/stops.ts';
import { startRoot } from './root.ts';
import { GoMonitors } from '../schedule/go-monitor.ts';
import { RandomWalk } from '../schedule/policy.ts';
import { RunQueue } from '../schedule/run-queue.ts';
import { Scheduler } from '../schedule/scheduler.ts';
import { saveSdkOutput, saveTestReport, SDK_VARIABLES } from './sdk-output.ts';
import { attachTools } from './tools.ts';
import { createView, fileNamesOf, locateCommand } from './view.ts';
import { writeReport } from '../view/report.ts';
import { MILLISECOND } from '../world/clock.ts';
import { Descriptor } from '../world/descriptors.ts';
import { MemoryFolders } from '../world/files/memory-folders.ts';
import { UnsupportedError, World } from '../world/world.ts';
import { ERROR_OUTPUT_FLAG, FileLog } from '../world/files/log/file-log.ts';
import { BreakpointTrial } from '../tools/breakpoint-trial.ts';
import { statFields } from '../../platform/os/process-table.ts';
import { OutsideLocks } from './outside-locks.ts';
import { OutputCutter } from '../client/output-cutter.ts';
import { SpaceWatch } from '../view/space-watch.ts';
import { takeMissingDetails } from '../client/details.ts';

/** A reusable driver starts this long before time 0, in ns, because Node.js rejects times before its own start. */
const DRIVER_HEAD_START_NS = 10_000 * MILLISECOND;
const PUNCH_HOLE_KEEP_SIZE = 3;
const punchHole = (fd: number, offset: number, length: number): void =>
  void sys.fallocate(fd, PUNCH_HOLE_KEEP_SIZE, offset, length);
const TOO_MUCH_OUTPUT =
  'the command printed too many test results and error messages to judge them; make it print less';
const DRIVER_GROUP = 'the harness';

export class Run {
  readonly #options: TracerOptions;
  readonly #argv: readonly string[];
  readonly #logsCalls: boolean;
  readonly #driver: IdleDriver | undefined;
  #env = stableEnvironment(process.env);
  readonly #startCpu: number;
  readonly #memoryFolders = new MemoryFolders();
  readonly #inputs: InputLog;
  readonly #stopWaiter: ThreadStopWaiter;
  readonly #world: World;
  readonly #scheduler: Scheduler;
  readonly #stdio: readonly number[];

  /** With `driver`, the run uses that process instead of starting `options.argv`. */
  constructor(start: TracerStart, { options, startedAt, logsCalls }: TracerRequest, driver?: IdleDriver) {
    const { argv, seed, cpus, folder, visiblePaths, isDriver, spinLimit } = options;
    this.#options = options;
    this.#logsCalls = logsCalls;
    this.#driver = driver;
    this.#startCpu = cpuTime(driver);
    // A command's output is always a file, because a program behaves differently on a terminal or a pipe.
    const output = isDriver ? undefined : openSync(join(folder, OUTPUT_FILE), 'a');
    const { fileLog, restart } = options.tools ?? {};
    const errorOutput =
      fileLog &&
      openSync(join(folder, OUTPUT_FILE), constants.O_WRONLY | constants.O_APPEND | ERROR_OUTPUT_FLAG);
    const outputs = output === undefined ? [1, 2, CHANNEL_FD] : [output, errorOutput ?? output];
    this.#stdio = [openSync(restart?.input ?? '/dev/null', 'r'), ...outputs];
    const queue = new RunQueue();
    this.#stopWaiter = new ThreadStopWaiter(spinLimit);
    this.#world = new World({
      seed,
      hasRealRandomness: start.usesRealFiles,
      branches: options.branches,
      cpus,
      startedAt,
      startTime: options.startTime ?? EPOCH,
      referenceTime: options.referenceTime ?? Math.ceil(startedAt / 1000),
      spinLimit,
      queue,
      log: new StepLog(join(folder, STEPS_FILE)),
      ...isolateRun(
        start,
        [...visiblePaths, ...argv, ...Object.values(this.#env)],
        driver === undefined ? (restart?.firstPid ?? FIRST_PID.root) : FIRST_PID.besideDriver,
        options.view !== undefined,
      ),
      externalInodes: new Set(
        outputs.filter((fd) => !fstatSync(fd).isFile()).map((fd) => new Descriptor(fd).inode),
      ),
      stops: this.#stopWaiter,
    });
    if (start.usesRealFiles !== true) this.#env = linkFixedHomeFolder(this.#env, this.#world.folder);
    this.#argv = options.view ? locateCommand(argv, start) : argv;
    this.#world.view = options.view && createView(options.view, options, start, this.#world);
    useFileNames(this.#world.view && fileNamesOf(this.#world.view));
    this.#world.fileLog =
      fileLog &&
      this.#world.view &&
      new FileLog(this.#world, this.#world.view, new Places(this.#world), fileLog, folder);
    if (restart !== undefined) this.#world.clock.now = restart.time * MILLISECOND;
    this.#inputs = new InputLog(startedAt, this.#world.view, options.tools?.userFiles?.project);
    // A command is usually a test, for which more schedules are worth more steps.
    const monitors = isDriver ? new GoMonitors(this.#world.clock) : undefined;
    this.#scheduler = new Scheduler(this.#world, queue, new RandomWalk(this.#world.streams, monitors));
    if (start.usesRealFiles === true) this.#scheduler.observers.push(new OutsideLocks(this.#world.clock));
  }

  /** Runs to the end, kills the remaining programs, and writes the tracer's files. */
  trace(): TracerSummary {
    const world = this.#world;
    const { log, threads, clock } = world;
    const { folder, holds, isDriver, timeout = Infinity } = this.#options;
    const { observers } = this.#scheduler;
    const calls = this.#logsCalls ? new CallLog(join(folder, CALLS_FILE), log, clock) : undefined;
    if (holds !== undefined) observers.push(world.holdThreads(holds, isDriver));
    const covered = this.#options.coverage;
    const coverage = covered?.interval
      ? new IntervalCoverage(clock, covered, covered.interval)
      : covered && new Coverage(clock, covered, isDriver);
    if (coverage !== undefined) world.breakpoints.add(coverage);
    observers.push({
      onStep: ({ thread, tid, syscall }) => log.step(tid, thread.process.group.index, syscall, clock.now),
    });
    const activity = this.#options.measuresActivity === true ? new ActivityCounter(world.jvms) : undefined;
    if (activity !== undefined) world.breakpoints.add(activity);
    const trial = this.#options.tools?.triesBreakpoints === true ? new BreakpointTrial() : undefined;
    if (trial !== undefined) world.breakpoints.add(trial);
    observers.push(this.#inputs, ...(activity ? [activity] : []));
    if (calls !== undefined) observers.push(calls);
    observers.push(...attachTools(world, this.#options));
    this.#scheduler.inProcessCalls.usesDetours = world.tool === undefined && calls === undefined;
    // The check of a crash gets all that the command has printed.
    const cutter =
      isDriver || world.fileLog
        ? undefined
        : new OutputCutter(join(folder, OUTPUT_FILE), KEPT_OUTPUT_BYTES, punchHole);
    if (cutter !== undefined) observers.push(cutter);
    const { view } = this.#options;
    const space = view && !isDriver ? new SpaceWatch([view.store, folder]) : undefined;
    if (space !== undefined) observers.push(space);
    const { cpuLimit } = this.#options;
    const used = (): number => cpuTime(...threads.processes.values()) - this.#startCpu;
    const check = cpuLimit === undefined ? undefined : cpuLimitCheck(cpuLimit, used);
    const end = this.#start() ?? processor.withTraps(() => this.#scheduler.run(timeout * MILLISECOND, check));
    for (const observer of observers.splice(0)) observer.onEnd?.(end);
    this.#killAll(world.isOver);
    const isPassUnproven = cutter?.close() === false && end.kind === 'exited' && end.code === 0;
    log.close();
    calls?.flush();
    this.#inputs.close(folder);
    coverage?.close(folder);
    this.#memoryFolders.writeBack();
    world.fileLog?.close();
    if (world.view !== undefined) writeReport(world.view);
    if (!isDriver) saveSdkOutput(world.folder, folder);
    if (!isDriver) saveTestReport(world.folder, folder);
    const summary: TracerSummary = {
      end: isPassUnproven ? { kind: 'unsupported', reason: TOO_MUCH_OUTPUT } : end,
      steps: log.steps,
      hash: log.hash,
      cpus: world.processors.count,
      holds: world.holds?.close(folder),
      activity: activity?.result(world.processors.count),
      breakpointTrial: trial?.result(world.breakpoints.stepCount),
      fullFolder: space?.fullFolder,
      missingDetails: takeMissingDetails(),
      architecture: arch.name,
      startTime: this.#options.startTime,
      virtualMs: clock.now / MILLISECOND,
      cpuMs: cpuTime(this.#driver) - this.#startCpu,
      groups: [...threads.groups.keys()],
      environment: Object.fromEntries(
        Object.entries(this.#env).map(([name, value]) => [name, crc32(value) & 0xffff]),
      ),
    };
    writeFileSync(join(folder, SUMMARY_FILE), `${JSON.stringify(summary, null, 2)}\n`);
    return summary;
  }

  /** Instead of `trace`: only starts the driver, for later runs. */
  startDriver(): IdleDriver | undefined {
    this.#world.clock.now = -DRIVER_HEAD_START_NS;
    this.#env = withDeferredCertificates(this.#env);
    return this.#start(false) === undefined ? IdleDriver.start(this.#scheduler) : undefined;
  }

  /** After `trace`: returns the driver if it can serve another run. */
  keepDriver(): IdleDriver | undefined {
    return this.#world.isOver && this.#driver?.finishRun(this.#scheduler) === true ? this.#driver : undefined;
  }

  close(keepsDriver: boolean): void {
    this.#killAll(keepsDriver);
    this.#world.ipc.removeAll();
    this.#stopWaiter.close();
    this.#world.clock.close();
  }

  /** Returns the end of the run if it could not start. */
  #start(awaitsPlan = true): TracerEnd | undefined {
    const world = this.#world;
    const argv = this.#argv;
    const { isDriver } = this.#options;
    const group = world.threads.group(isDriver ? DRIVER_GROUP : 'the command', isDriver);
    const channel = { NODE_CHANNEL_FD: '3', NODE_CHANNEL_SERIALIZATION_MODE: 'advanced' };
    try {
      // Otherwise virtual time would pass while the driver waits for the plan.
      if (isDriver && awaitsPlan) while (!new Descriptor(CHANNEL_FD).isReady(POLLIN, -1));
      if (isDriver) world.control = createControl(world, this.#memoryFolders, this.#driver !== undefined);
      if (this.#driver !== undefined) this.#driver.becomeRootProcess(world, group);
      else
        startRoot(world, {
          argv,
          env: { ...this.#env, ...(isDriver ? channel : SDK_VARIABLES) },
          stdio: this.#stdio,
          group,
        });
      return undefined;
    } catch (error) {
      if (error instanceof UnsupportedError)
        return { kind: 'unsupported', reason: `${argv[0]} ${error.message}` };
      return { kind: 'unsupported', reason: `the tracer cannot start on this machine: ${String(error)}` };
    }
  }

  #killAll(sparesRoot: boolean): void {
    const { threads, root } = this.#world;
    for (const left of [...threads.processes.values()]) if (!sparesRoot || left !== root) threads.kill(left);
  }
}

/** Returns the user and system time of the tracer, of `running`, and of their ended descendants, in ms. */
function cpuTime(...running: readonly ({ readonly pid: number } | undefined)[]): number {
  return ['self', ...running.flatMap((process) => process?.pid ?? [])]
    .flatMap((pid) => statFields(`/proc/${pid}/stat`).slice(11, 15))
    .reduce((sum, ticks) => sum + Number(ticks) * 10, 0);
}
