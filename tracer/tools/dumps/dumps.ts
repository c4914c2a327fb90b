/** Takes a dump of each process that crashes, deadlocks, spins or stalls. Other runs pay only for the checks here. */
import { mkdirSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { CLIENTS } from '../../../nemesis/host.ts';
import { isLauncher } from '../../client/launchers.ts';
import type { TracerEnd } from '../../client/protocol.ts';
import { DUMPS_FOLDER, writeDumps, type Dump } from '../../client/stacks/dump.ts';
import { syscallName, syscallNumber } from '../../client/syscall-names.ts';
import { executableOf, isCode, mappingsOf } from '../../kernel/maps.ts';
import type { Observer } from '../../schedule/observer.ts';
import { MILLISECOND } from '../../world/clock.ts';
import { CRASH_SIGNALS, readSignalMasks, signalBit, signalName } from '../../world/signals.ts';
import type { Process, Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { withJavaStacks } from '../../java/stacks.ts';
import { copyIfTransient } from './copies.ts';
import { TracedCrashes } from './traced-crashes.ts';
import { writeCore, type CoreCause } from './core-file.ts';
import { writeWaitingThreads } from './waiting-threads.ts';
import { readDetail } from '../../client/details.ts';

const [WRITE, LISTEN, EXIT_GROUP] = ['write', 'listen', 'exit_group'].map(syscallNumber);
const STDERR = 2;
/** How Go, Rust and the sanitizers begin to report a crash. They end the process with an exit code, not with a signal. */
const GO_CRASH_PREFIX = /^(?:panic|fatal error): $/;
const SANITIZER_OR_RUST_PREFIX = /^(?:==\d+==ERROR: \w+Sanitizer|\n?thread '.*panicked at)|^' panicked at /;
const REPORT_LENGTH = 200;
/** A test suite may crash many children on purpose. The first process of a command is not subject to this limit. */
const MAX_CRASHES = 4;
/** The most processes that are dumped for one deadlock or stall. */
const MAX_DUMPED_PROCESSES = 8;

type DumpReason = Pick<Dump, 'cause' | 'event'> & CoreCause;

export class Dumps implements Observer {
  readonly #world: World;
  readonly #folder: string;
  readonly #tracesNodes: boolean;
  readonly #writesCores: boolean;
  readonly #dumps: Dump[] = [];
  readonly #tracedCrashes = new TracedCrashes();
  readonly #serverProcesses = new WeakSet<Process>();
  readonly #reportedProcesses = new WeakSet<Process>();
  /** The thread that last handled a crash signal. A handler often sends the signal again, to the whole process. */
  readonly #crashHandlerThreads = new WeakMap<Process, Thread>();
  #crashCount = 0;

  constructor(world: World, folder: string, isForNodes: boolean, writesCores: boolean) {
    this.#world = world;
    this.#folder = folder;
    this.#tracesNodes = isForNodes;
    this.#writesCores = writesCores;
  }

  onCall(thread: Thread): void {
    const { syscall, process } = thread;
    if (syscall === LISTEN && this.#tracesNodes) this.#serverProcesses.add(process);
    else if (syscall === EXIT_GROUP && thread.intArg(0) !== 0 && this.#serverProcesses.has(process)) {
      if (this.#isUnderTest(process) && this.#crashHandlerThreads.get(process) === thread)
        this.#tracedCrashes.addExit(thread, this.#world.clock.now);
      this.#reportedCrash(thread, `exited with code ${thread.intArg(0) & 0xff}`);
    } else if (syscall === WRITE && thread.intArg(0) === STDERR && !thread.isDriver) {
      const text = thread.memory
        .read(thread.arg(1), Math.min(thread.arg(2), REPORT_LENGTH))
        .toString('latin1');
      const isGoPanic = GO_CRASH_PREFIX.test(text);
      if (isGoPanic || SANITIZER_OR_RUST_PREFIX.test(text))
        this.#reportedCrash(thread, 'reported a crash', { isGoPanic });
    }
  }

  onSignal(thread: Thread, signal: number): void {
    if (!CRASH_SIGNALS.includes(signal)) return;
    const { process } = thread;
    const { caught, ignored } = readSignalMasks(thread);
    if (((caught | ignored) & signalBit(signal)) !== 0n)
      return void this.#crashHandlerThreads.set(process, thread);
    const handler = this.#crashHandlerThreads.get(process);
    const isSentAgain = handler?.hasEnded === false && /kill/.test(syscallName(handler.syscall));
    const culprit = isSentAgain ? handler : thread;
    if (this.#isUnderTest(process)) this.#tracedCrashes.addSignal(culprit, this.#world.clock.now);
    this.#dumpCrash(culprit, `received ${signalName(signal)}`, { signal });
  }

  onStall(thread: Thread, isSpinning: boolean): void {
    const reason: DumpReason = isSpinning
      ? { cause: 'spin', event: 'was spinning' }
      : { cause: 'stall', event: 'was blocked in the kernel' };
    this.#takeDump(thread.process, reason, thread);
  }

  onEnd({ kind }: TracerEnd): void {
    if (kind === 'deadlock') this.#dumpAllProcesses({ cause: 'deadlock', event: 'was deadlocked' });
    else if (kind === 'timeout') this.#dumpAllProcesses({ cause: 'stall', event: 'was still running' });
    if (this.#dumps.length > 0) writeDumps(this.#folder, this.#dumps);
    this.#tracedCrashes.write(this.#folder);
  }

  /** Call when the nodes no longer answer. */
  dumpStalledNodes(): void {
    this.#dumpAllProcesses({ cause: 'stall', event: 'was running while the system was stuck' });
  }

  #reportedCrash(thread: Thread, event: string, cause: CoreCause = {}): void {
    if (!this.#reportedProcesses.has(thread.process)) this.#dumpCrash(thread, event, cause);
    this.#reportedProcesses.add(thread.process);
  }

  #dumpCrash(thread: Thread, event: string, cause: CoreCause): void {
    const { process } = thread;
    if (this.#isUnderTest(process) && (process === this.#world.root || this.#crashCount++ < MAX_CRASHES))
      this.#takeDump(process, { cause: 'crash', event, ...cause }, thread);
  }

  #isUnderTest({ group }: Process): boolean {
    return !group.isDriver && group.name !== CLIENTS;
  }

  /** Takes the first process of each node, then the second, and so on. */
  #dumpAllProcesses(reason: DumpReason): void {
    const all = [...this.#world.threads.processes.values()].filter(
      (process) => this.#isUnderTest(process) && process.group.isDependency !== true,
    );
    const programProcesses = all.filter(
      (process) => !isLauncher(executableOf(process.memory.tid)) && !this.#world.jvms.runsOnlyTools(process),
    );
    const processes = programProcesses.length > 0 ? programProcesses : all;
    writeWaitingThreads(this.#folder, processes, this.#world);
    const rank = (process: Process): number =>
      processes.filter(({ group }) => group === process.group).indexOf(process);
    for (const process of processes
      .toSorted((one, other) => rank(one) - rank(other))
      .slice(0, MAX_DUMPED_PROCESSES))
      this.#takeDump(process, reason);
  }

  #takeDump(process: Process, reason: DumpReason, culprit?: Thread): void {
    readDetail('the stacks of a process', () => {
      const dump = this.#createProcessDump(process, reason, culprit);
      this.#dumps.push(withJavaStacks(dump, this.#world.jvms.hotSpotOf(process), process));
    });
  }

  #createProcessDump(process: Process, reason: DumpReason, culprit: Thread | undefined): Dump {
    const { pid, memory, group } = process;
    const threads = [...process.threads].sort(
      (one, other) => Number(other === culprit) - Number(one === culprit),
    );
    const executable = executableOf(memory.tid);
    const mappings = mappingsOf(memory.tid);
    const code = mappings.filter(isCode).map(({ permissions: _, ...rest }) => rest);
    const node = this.#tracesNodes ? group.name : undefined;
    const name = `${DUMPS_FOLDER}/${node ?? basename(executable)}`;
    const file = `${name}-${this.#dumps.length + 1}.${this.#writesCores ? 'core' : 'stacks'}`;
    const copies = `${name}-files`;
    mkdirSync(join(this.#folder, DUMPS_FOLDER), { recursive: true });
    writeCore(join(this.#folder, file), threads, mappings, reason, this.#writesCores);
    const paths = [executable, ...code.map(({ path }) => path)];
    return {
      cause: reason.cause,
      event: reason.event,
      signal: reason.signal,
      node,
      pid: process.id,
      executable,
      time: this.#world.clock.now / MILLISECOND,
      step: this.#world.log.steps + Number(culprit !== undefined),
      ...(this.#writesCores ? { core: file } : { stackImage: file }),
      copies: copyIfTransient(memory.tid, paths, join(this.#folder, copies)) ? copies : undefined,
      code,
      threads: threads.map((thread) => ({
        tid: thread.id,
        thread: thread.number,
        name: readFileSync(`/proc/${pid}/task/${thread.tid}/comm`, 'utf8').trim(),
        call: thread.task === undefined ? undefined : syscallName(thread.syscall),
        isInvolved: culprit === undefined || thread === culprit,
      })),
    };
  }
}
