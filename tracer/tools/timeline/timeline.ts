/** Lists the system calls of a replay, also those that the tracer lets pass, and the times of a command's output. */
import { appendFileSync, readFileSync, statSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { arch } from '../../arch/index.ts';
import type { TimelineOptions } from '../../client/settings/tools.ts';
import { OUTPUT_FILE } from '../../client/protocol.ts';
import { syscallName } from '../../client/syscall-names.ts';
import { TIMELINE_FILE, type EntryDetails, type EntryOrigin } from '../../client/timeline-entry.ts';
import { errno, sys } from '../../kernel/libc.ts';
import { readLong } from '../../kernel/memory.ts';
import { PTRACE_EVENT, isStop, stopEvent, stopSignal, SYSCALL_STOP } from '../../kernel/stops.ts';
import { REGISTER } from '../../kernel/tracee.ts';
import type { BusyThreadHandler, ThreadResumingTool } from '../../schedule/tool.ts';
import { MILLISECOND } from '../../world/clock.ts';
import { signalName } from '../../world/signals.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { captureSyscallArguments } from './arguments.ts';
import { processor } from '../../arch/processor.ts';

const GET_SYSCALL_INFO = 0x420e;
/** Offsets in `ptrace_syscall_info`, its size, and the kind of stop at the exit of a call. */
const SYSCALL_INFO_LAYOUT = { instruction: 8, number: 24, args: 32, size: 88, exit: 2 } as const;
/** The scheduler notices a thread that spins only if the thread runs without stops. */
const MAX_CALLS_IN_STRETCH = 2000;
const BUFFERED_LINES = 1024;
const ERRNO_NAMES = new Map(
  [...Object.entries(errno).reverse(), ['ERESTARTSYS', 512] as const, ['ERESTARTNOHAND', 514] as const].map(
    ([name, code]) => [-code, name],
  ),
);

type CallerIdentity = Omit<EntryOrigin, 'time' | 'step'>;

interface PendingCall {
  readonly caller: CallerIdentity;
  readonly syscall: number;
  /** The address after the `syscall` instruction. */
  readonly instruction: number;
  readonly startTime: number;
  readonly args: (result: number | null) => string[];
}

export class Timeline implements ThreadResumingTool {
  readonly #world: World;
  readonly #folder: string;
  readonly #options: TimelineOptions;
  readonly #tracesNodes: boolean;
  readonly #calls = new Map<Thread, PendingCall>();
  readonly #lines: string[] = [];
  readonly #syscallInfo = Buffer.alloc(SYSCALL_INFO_LAYOUT.size);
  #currentCaller: CallerIdentity | undefined;
  #step = 0;
  #callsInStretch = 0;
  #outputSize = 0;

  constructor(world: World, folder: string, options: TimelineOptions, isForNodes: boolean) {
    this.#world = world;
    this.#folder = folder;
    this.#options = options;
    this.#tracesNodes = isForNodes;
    writeFileSync(join(folder, TIMELINE_FILE), '');
  }

  beginStretch(thread: Thread): void {
    const { tid, number, process } = thread;
    // After a fault has killed the only node, the next step may be much later.
    if (thread.isDriver) return this.#endKilledCalls();
    const program = readFileSync(`/proc/${process.pid}/comm`, 'utf8').trim();
    this.#currentCaller = {
      node: this.#tracesNodes ? process.group.name : undefined,
      program,
      pid: process.id,
      tid: thread.id,
      thread: number,
    };
    this.#callsInStretch = 0;
    this.#step = this.#world.log.steps + 1;
    // The tracer has run the call itself, so the kernel reports no exit.
    if (thread.position === 'after')
      this.#recordReturn(
        thread,
        processor.readRegister(tid, REGISTER.pc),
        processor.readRegister(tid, REGISTER.result),
      );
  }

  resume(thread: Thread, signal: number, mayEnd: boolean, onBusy: BusyThreadHandler): number {
    if (!this.#isThreadIncluded(thread)) return thread.resume(signal, mayEnd, onBusy);
    for (let pending = signal; ; pending = 0) {
      const status = thread.resume(
        pending,
        mayEnd,
        onBusy,
        this.#callsInStretch < MAX_CALLS_IN_STRETCH ? 'syscall' : 'cont',
      );
      if (!isStop(status)) return status;
      if (stopEvent(status) === PTRACE_EVENT.exec) this.#recordReturn(thread, 0, 0);
      if (stopEvent(status) === PTRACE_EVENT.seccomp || stopSignal(status) === SYSCALL_STOP)
        this.#onSyscallStop(thread);
      if (stopSignal(status) !== SYSCALL_STOP) return status;
    }
  }

  onSignal(thread: Thread, signal: number): void {
    if (this.#isThreadIncluded(thread))
      this.#add(this.#currentCaller!, { kind: 'signal', signal: signalName(signal) });
  }

  onStep(): void {
    this.#noteOutput();
    this.#endKilledCalls();
  }

  onEnd(): void {
    this.#noteOutput();
    for (const thread of this.#calls.keys()) this.#recordReturn(thread, 0, null);
    this.#flush();
  }

  #endKilledCalls(): void {
    for (const thread of this.#calls.keys()) if (thread.hasEnded) this.#recordReturn(thread, 0, null);
  }

  #isThreadIncluded({ process: { group } }: Thread): boolean {
    return this.#options.hasCalls && !group.isDriver && this.#options.nodes?.includes(group.name) !== false;
  }

  #onSyscallStop(thread: Thread): void {
    const info = this.#syscallInfo;
    sys.ptraceData(GET_SYSCALL_INFO, thread.tid, SYSCALL_INFO_LAYOUT.size, info);
    const instruction = readLong(info, SYSCALL_INFO_LAYOUT.instruction);
    const number = readLong(info, SYSCALL_INFO_LAYOUT.number);
    if (info[0] === SYSCALL_INFO_LAYOUT.exit) {
      this.#recordReturn(thread, instruction, number);
      if (++this.#callsInStretch === MAX_CALLS_IN_STRETCH)
        this.#add(this.#currentCaller!, { kind: 'omission' });
      return;
    }
    // A call stops the thread twice, and once more each time that the tracer restarts it.
    const call = this.#calls.get(thread);
    if (call?.instruction === instruction && call.syscall === number) return;
    const args = captureSyscallArguments(
      thread,
      this.#world,
      number,
      Buffer.from(info.subarray(SYSCALL_INFO_LAYOUT.args)),
    );
    this.#calls.set(thread, {
      caller: this.#currentCaller!,
      syscall: number,
      instruction,
      startTime: this.#world.clock.now,
      args,
    });
  }

  #recordReturn(thread: Thread, instruction: number, result: number | null): void {
    const call = this.#calls.get(thread);
    const isRestarted = instruction + arch.syscallInstruction.length === call?.instruction;
    if (call === undefined || isRestarted) return;
    this.#calls.delete(thread);
    const { from = 0, until = Infinity } = this.#options;
    const { caller, syscall, startTime, args } = call;
    if (this.#world.clock.now < from * MILLISECOND || this.#world.clock.now > until * MILLISECOND) return;
    const error = ERRNO_NAMES.get(result ?? 0);
    this.#add(caller, {
      kind: 'call',
      call: syscallName(syscall),
      args: args(result),
      result: error ? -1 : result,
      error,
      began: startTime,
    });
  }

  #noteOutput(): void {
    const size = this.#tracesNodes ? 0 : statSync(join(this.#folder, OUTPUT_FILE)).size;
    if (size > this.#outputSize && this.#currentCaller !== undefined)
      this.#add(this.#currentCaller, { kind: 'output', size });
    this.#outputSize = size;
  }

  #add(callerIdentity: CallerIdentity, details: EntryDetails): void {
    const { clock } = this.#world;
    if (
      this.#lines.push(
        `${JSON.stringify({ time: clock.now, step: this.#step, ...callerIdentity, ...details })}\n`,
      ) === BUFFERED_LINES
    )
      this.#flush();
  }

  #flush(): void {
    appendFileSync(join(this.#folder, TIMELINE_FILE), this.#lines.splice(0).join(''));
  }
}
