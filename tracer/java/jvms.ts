/** Follows the JVMs of a run. See README.md. */
import { readFileSync } from 'node:fs';
import { basename } from 'node:path';
import { CLIENTS } from '../../nemesis/host.ts';
import { arch, javaMachine } from '../arch/index.ts';
import { syscallNumber } from '../client/syscall-names.ts';
import { signals } from '../kernel/libc.ts';
import { isStop, StalledThreadError, stopEvent, stopSignal } from '../kernel/stops.ts';
import { REGISTER } from '../kernel/tracee.ts';
import type { Breakpoints } from '../probes/breakpoints/breakpoints.ts';
import { MILLISECOND, type Clock } from '../world/clock.ts';
import { readLinkTarget } from '../world/descriptors.ts';
import type { Process, Thread } from '../world/thread.ts';
import { ClassLoading, type Omissions } from './class-loading.ts';
import { ClassSources, type ProgramFiles } from './class-sources.ts';
import { HotSpot } from './hotspot/hotspot.ts';
import { PROBE_CODE, ProbeMemory } from './probe-memory.ts';
import { isServiceThread } from './scope.ts';

const MMAP = syscallNumber('mmap');
const PROT_EXEC = 4;
/** A thread names itself within this many steps. */
const NAMING_STEPS = 24;
/** About the time that the code between two traps of the budget takes without probes. */
const COMPUTING_SLICE = MILLISECOND / 4;
/** A longer loop probably waits for another thread, and is slowed down as a busy loop. */
const FULL_SPEED_SLICES = 200;

/** The parts of the world that JVMs depend on. */
interface JavaWorld extends ProgramFiles {
  readonly clock: Clock;
  readonly breakpoints: Breakpoints;
  readonly holds:
    | {
        readonly loops: {
          endOfBusyWait(thread: Thread, isSpinning: boolean): number | undefined;
          endOfSlowdown(thread: Thread): number | undefined;
        };
      }
    | undefined;
}

interface Jvm {
  readonly hotSpot: HotSpot;
  /** Whether the first thread is that of a launcher, which only waits for Java's main thread. */
  readonly hasLauncher: boolean;
  /** Undefined if the JVM has no sites. */
  readonly hook:
    | { readonly address: number; readonly probes: ProbeMemory; readonly loading: ClassLoading }
    | undefined;
}

/** Returns whether a process has several threads besides the JVM's own. */
export function hasProgramThreads({ threads }: Process): boolean {
  let count = 0;
  for (const thread of threads) if (!thread.isRuntimeService && ++count > 1) return true;
  return false;
}

export class Jvms {
  hasAny = false;
  readonly #omissions: Omissions = { classes: new Set(), reasons: new Set() };
  readonly #world: JavaWorld;
  readonly #spinLimit: number;
  /** By `Process.memoryId`, which changes at `exec`. */
  readonly #jvms = new WeakMap<object, Jvm>();
  /** How often each thread was preempted since its last system call. */
  readonly #slices = new WeakMap<Thread, number>();

  /** A thread may compute for `spinLimit` virtual seconds without a system call. */
  constructor(world: JavaWorld, spinLimit: number) {
    this.#world = world;
    this.#spinLimit = spinLimit * 1000 * MILLISECOND;
  }

  hotSpotOf(process: Process): HotSpot | undefined {
    return process.vforkParent === undefined ? this.#jvms.get(process.memoryId)?.hotSpot : undefined;
  }

  /** Returns whether a process is a JVM that has loaded no class under test, because it is starting or is a build tool. */
  runsOnlyTools(process: Process): boolean {
    return this.hasAny && this.#jvms.get(process.memoryId)?.hook?.loading.hasTestedClasses === false;
  }

  /** Call before a thread is resumed. Completes the `mmap` of a JVM's code. */
  beforeRun(thread: Thread): void {
    if (thread.syscall !== MMAP || thread.position === 'elsewhere' || (thread.intArg(2) & PROT_EXEC) === 0)
      return;
    const { process } = thread;
    const file = `/proc/${thread.tid}/fd/${thread.intArg(4)}`;
    if (process.group.name === CLIENTS || basename(readLinkTarget(file)) !== 'libjvm.so') return;
    if (javaMachine.architecture !== arch.id) {
      this.#omissions.reasons.add(`Java's sites are not supported on ${arch.name}`);
      return;
    }
    if (thread.position === 'before') thread.finishSyscall(thread.execute());
    const start = thread.result;
    const hotSpot = start > 0 ? HotSpot.mappedAt(thread.memory, file, start, thread.arg(5)) : undefined;
    const hook = hotSpot && this.#hook(thread, hotSpot);
    if (hook === undefined) this.#omissions.reasons.add('it is not a supported build of HotSpot 11 or later');
    if (hotSpot === undefined) return;
    const hasLauncher = readFileSync(`/proc/${thread.tid}/maps`, 'latin1').includes('/libjli.so');
    this.#jvms.set(process.memoryId, { hotSpot, hasLauncher, hook });
    this.hasAny = true;
  }

  /** Call at each stop of a thread. Returns whether it was at one of the traps of `ProbeMemory`. May park the thread. */
  onStop(thread: Thread, status: number): boolean {
    if (!this.hasAny || !isStop(status) || stopEvent(status) !== 0 || stopSignal(status) !== signals.SIGTRAP)
      return false;
    const hook = this.#jvms.get(thread.process.memoryId)?.hook;
    if (hook === undefined || !thread.hasTrapped()) return false;
    thread.loadRegisters();
    const address = thread.register(REGISTER.pc) - arch.breakpoint.advance;
    if (address === hook.address) {
      thread.setRegister(REGISTER.pc, hook.loading.onDefine(thread));
      thread.storeRegisters();
      // The class may be the first of its jar, and may run before the next system call.
      this.#world.breakpoints.beforeRun(thread);
    } else if (address === PROBE_CODE.budgetTrap) {
      hook.probes.renewBudget();
      this.#preempt(thread);
    } else return false;
    return true;
  }

  afterStep(thread: Thread): void {
    if (!this.hasAny || thread.hasEnded) return;
    const jvm = this.#jvms.get(thread.process.memoryId);
    if (jvm === undefined || thread.process.vforkParent !== undefined) thread.isRuntimeService = false;
    else if (thread.number === 1) thread.isRuntimeService = jvm.hasLauncher;
    else if (thread.turnCount <= NAMING_STEPS)
      thread.isRuntimeService = isServiceThread(
        readFileSync(`/proc/${thread.tid}/comm`, 'latin1').slice(0, -1),
      );
  }

  /** Returns a sentence for each reason why Java code had no sites, if there is any. */
  describeOmissions(): string[] | undefined {
    const { classes, reasons } = this.#omissions;
    const lines = [...reasons].map((reason) => `A JVM had no holds or coverage, because ${reason}.`);
    const [first] = [...classes].sort();
    if (first !== undefined) {
      const subject =
        classes.size === 1 ? `1 Java class (${first})` : `${classes.size} Java classes, such as ${first},`;
      lines.push(`${subject} could not be rewritten, and had no holds or coverage.`);
    }
    return lines.length === 0 ? undefined : lines;
  }

  #hook(thread: Thread, hotSpot: HotSpot): Jvm['hook'] {
    const address = hotSpot.symbol('JVM_DefineClassWithSource');
    const probes = ProbeMemory.attach(thread, address);
    if (probes === undefined) return undefined;
    const sources = new ClassSources(thread.process.pid, this.#world);
    const space = this.#world.breakpoints.getAddressSpace(thread.process);
    return {
      address,
      probes,
      loading: new ClassLoading({ hotSpot, probes, sources, space, omissions: this.#omissions }),
    };
  }

  /** Lets others run beside a thread that loops: the one that it may be waiting for, and the JIT compiler. */
  #preempt(thread: Thread): void {
    const { clock, holds } = this.#world;
    const slices = thread.spinningSince === undefined ? 0 : (this.#slices.get(thread) ?? 0) + 1;
    thread.spinningSince ??= clock.now;
    this.#slices.set(thread, slices);
    // Threads share the budget, so others may have spent most of the first one.
    if (slices === 0) return;
    if (slices * COMPUTING_SLICE > this.#spinLimit) throw new StalledThreadError(true);
    const deadline =
      holds?.loops.endOfBusyWait(thread, true) ??
      (slices > FULL_SPEED_SLICES ? holds?.loops.endOfSlowdown(thread) : undefined) ??
      clock.deadlineAfter(COMPUTING_SLICE);
    thread.park({ deadline, ignoresSignals: true }, deadline);
  }
}
