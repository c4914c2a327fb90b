/**
 * A driver between two runs. It keeps its compiled code, which costs more to produce than a short run does. It may
 * serve another run only if nothing of the last one can wake it: it has no timer, no connection and no child.
 */
import { readdirSync, readlinkSync } from 'node:fs';
import { arch } from '../arch/index.ts';
import { processor } from '../arch/processor.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import { mapClock, type InjectCall } from './exec.ts';
import { RUN_NAMESPACES } from './isolation.ts';
import { SHARED_ADDRESS, SHARED_SIZE } from '../kernel/clock-page.ts';
import { throwIfError } from '../kernel/libc.ts';
import { REGISTER } from '../kernel/tracee.ts';
import type { Scheduler } from '../schedule/scheduler.ts';
import type { Group, IdPair, Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';

/** A driver that is still active after this many steps has a periodic timer. */
const MAX_STEPS = 5000;
/** Node.js opens a few descriptors when it first needs them. More than these are a leak. */
const MAX_NEW_DESCRIPTORS = 8;

export class IdleDriver {
  readonly pid: number;
  /** The main thread is first. Each is stopped before the system call in which it waits. */
  readonly #ids: readonly IdPair[];
  readonly #descriptors: readonly string[];

  private constructor({ root, threads }: World) {
    this.pid = root!.pid;
    this.#ids = threads.allThreads.map(({ tid, id }) => [tid, id]);
    this.#descriptors = descriptorsOf(this.pid);
  }

  /** Runs a new driver until it waits for its first plan. Returns undefined if it does not get there. */
  static start(scheduler: Scheduler): IdleDriver | undefined {
    return runUntilIdle(scheduler) ? new IdleDriver(scheduler.world) : undefined;
  }

  /** Lets the driver finish after a run. Returns whether it is as idle as before the run. */
  finishRun(scheduler: Scheduler): boolean {
    if (!runUntilIdle(scheduler)) return false;
    const added = descriptorsOf(this.pid).filter((target) => !this.#descriptors.includes(target));
    return (
      scheduler.world.threads.allThreads.map(({ tid, id }) => [tid, id]).join() === this.#ids.join() &&
      added.length <= MAX_NEW_DESCRIPTORS &&
      !added.some((target) => target.startsWith('socket:'))
    );
  }

  /** Makes the driver the root of `world`. Each of its threads then begins its wait again. */
  becomeRootProcess(world: World, group: Group): void {
    const main = world.threads.addProcess(this.pid, group, undefined, this.#ids[0]![1]);
    world.root = main.process;
    for (const [tid, id] of this.#ids.slice(1)) world.threads.addThread(tid, main.process, id).loadCall();
    main.loadCall();
    joinRun(main, world);
  }
}

function runUntilIdle(scheduler: Scheduler): boolean {
  const { threads } = scheduler.world;
  return (
    processor.withTraps(() => scheduler.runUntilIdle(MAX_STEPS)) &&
    threads.processes.size === 1 &&
    threads.allThreads.every(({ position }) => position === 'before')
  );
}

/** Gives the driver the run's clock, and its main thread the run's namespaces. Other threads only work on files. */
function joinRun(thread: Thread, world: World): void {
  thread.runWithSignalsBlocked(() => {
    thread.execute({ 0: SHARED_ADDRESS, 1: SHARED_SIZE }, syscallNumber('munmap'));
    const instruction = thread.register(REGISTER.pc) - arch.syscallInstruction.length;
    const inject: InjectCall = (name, ...args) => thread.inject(instruction, syscallNumber(name), args);
    if (world.isolation.network) {
      const tracer = throwIfError('pidfd_open', inject('pidfd_open', process.pid, 0));
      throwIfError('setns', inject('setns', tracer, RUN_NAMESPACES));
      inject('close', tracer);
    }
    mapClock(thread, inject, world.clock.file);
  });
  thread.restart();
  thread.position = 'elsewhere';
}

/** Returns what each descriptor of a process refers to. */
function descriptorsOf(pid: number): readonly string[] {
  return readdirSync(`/proc/${pid}/fd`).map((fd) => readlinkSync(`/proc/${pid}/fd/${fd}`));
}
