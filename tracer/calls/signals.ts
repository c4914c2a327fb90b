/** Sending signals and waiting for them. */
import { syscallNumber } from '../client/syscall-names.ts';
import { errno, POLLIN, signals, sys } from '../kernel/libc.ts';
import { totalLength, readLong, type Vectors } from '../kernel/memory.ts';
import type { Descriptor } from '../world/descriptors.ts';
import { prepareRobustLocks } from '../world/robust-locks.ts';
import {
  readSignalMasks,
  signalBit,
  SignalDescriptor,
  onSignalSent,
  updateSignalDescriptors,
} from '../world/signals.ts';
import { PASS_THROUGH, type Outcome, type Process, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import {
  interruptedResult,
  quietHandler,
  stepHandler,
  waitUntilReady,
  type HandlerTable,
} from './handler.ts';
import { signalMaskArgument, signalMaskAt } from './poll.ts';
import { DESCRIPTOR_FLAGS, EVENTFD } from './timers.ts';

const SIGTIMEDWAIT = syscallNumber('rt_sigtimedwait');
/** These calls take the signal as their third argument, and the others as their second. */
const THREAD_GROUP_CALLS = ['tgkill', 'rt_tgsigqueueinfo'].map(syscallNumber);
const SIGINFO_SIZE = 128;
const ALL_PROCESSES_PID = -1;
const SA_NOCLDSTOP = 1;
const SI_SIGIO = -5;
const SI_TIMER = -2;
const SI_KERNEL = 0x80;

export const signalCalls: HandlerTable = {
  kill: stepHandler((thread, world) => {
    const pid = thread.intArg(0);
    const signal = thread.intArg(1);
    // The tracer must not get the signal. It is the parent of the first process, and part of `kill(-1)`.
    if (signal !== 0 && (pid === ALL_PROCESSES_PID || pid === process.pid))
      return world.refusals.refuse(thread, errno.EPERM);
    const all = [...world.threads.processes.values()];
    const group = pid === 0 ? sys.getpgid(thread.process.pid) : -pid;
    const targetProcess =
      pid > 0 ? (world.threads.processes.get(pid) ?? world.threads.find(pid)?.process) : undefined;
    return send(
      thread,
      world,
      signal,
      all.filter((candidate) =>
        pid > 0 ? candidate === targetProcess : sys.getpgid(candidate.pid) === group,
      ),
    );
  }),
  // The seccomp filter stops this call only if it sets the action of SIGCHLD.
  rt_sigaction: quietHandler((thread, { jobs }) => {
    const flags = readLong(thread.memory.load(thread.arg(1), 16), 8);
    if ((flags & SA_NOCLDSTOP) === 0) jobs.noChildStopProcesses.delete(thread.process);
    else jobs.noChildStopProcesses.add(thread.process);
    return PASS_THROUGH;
  }),
  rt_sigqueueinfo: stepHandler((thread, world) => sendToProcess(thread, world, thread.intArg(0))),
  pidfd_send_signal: stepHandler((thread, world) => {
    // The descriptor may also be that of the process's folder in `/proc`.
    const target = thread.descriptor(0);
    return sendToProcess(thread, world, Number(target?.info('Pid') ?? target?.path.replace('/proc/', '')));
  }),
  tkill: stepHandler((thread, world) => sendToThread(thread, world, thread.intArg(0), thread.intArg(1))),
  'tgkill rt_tgsigqueueinfo': stepHandler((thread, world) =>
    world.threads.find(thread.intArg(1))?.process.pid === thread.intArg(0)
      ? sendToThread(thread, world, thread.intArg(1), thread.intArg(2))
      : checkTarget(thread),
  ),
  pause: stepHandler(function* (): Task {
    yield {};
    return PASS_THROUGH;
  }),
  rt_sigsuspend: stepHandler(function* (thread): Task {
    if (thread.arg(0) !== 0) yield { blockedSignals: signalMaskAt(thread, signalMaskArgument(thread, 0)) };
    return PASS_THROUGH;
  }),
  rt_sigtimedwait: stepHandler(function* (thread, { clock, jobs }) {
    if (thread.arg(0) === 0 || thread.arg(3) !== 8) return PASS_THROUGH;
    const deadline =
      thread.arg(2) === 0 ? Infinity : clock.deadlineAfter(thread.memory.readDuration(thread.arg(2)));
    // Check for a pending signal even if no process sent one, because the kernel raises some itself, such as SIGPIPE.
    thread.mayHaveSignal = true;
    const wait = {
      deadline,
      awaitedSignals: signalMaskAt(thread, thread.arg(0)) ?? 0n,
      failsAfterStop: true,
    };
    if ((yield wait) !== 'signal') return -errno.EAGAIN;
    const result = thread.execute({ 2: clock.zeroTimeoutAddress });
    if (result > 0 && thread.arg(1) !== 0) {
      const info = thread.memory.load(thread.arg(1), SIGINFO_SIZE);
      jobs.rewriteSignalInfo(thread.process, info);
      thread.memory.store(thread.arg(1), info);
    }
    updateSignalDescriptors(thread.process);
    return result === -errno.EAGAIN ? -errno.EINTR : result;
  }),
  signalfd: quietHandler((thread) => openSignalDescriptor(thread, 0)),
  signalfd4: quietHandler((thread) => openSignalDescriptor(thread, thread.intArg(3))),
};

function sendToProcess(thread: Thread, world: World, pid: number): Outcome | Task {
  const target = world.threads.processes.get(pid);
  return send(thread, world, thread.intArg(1), target === undefined ? [] : [target]);
}

function sendToThread(thread: Thread, world: World, tid: number, signal: number): Outcome | Task {
  const target = world.threads.find(tid);
  return send(thread, world, signal, target === undefined ? [] : [target.process], target);
}

function send(
  thread: Thread,
  world: World,
  signal: number,
  targets: readonly Process[],
  only?: Thread,
): Outcome | Task {
  const { threads, jobs } = world;
  if (signal === 0) return PASS_THROUGH;
  if (targets.length === 0) return checkTarget(thread);
  if (signal === signals.SIGKILL) {
    for (const target of targets) if (target !== thread.process) threads.kill(target);
    if (!targets.includes(thread.process)) return 0;
    prepareRobustLocks(thread.process.threads);
    return PASS_THROUGH;
  }
  const receivers = targets.flatMap(({ threads: [first] }) => only ?? first ?? []);
  // The kernel gets SIGCONT and the stop signals only if a program wants to see them.
  const stopped = receivers.filter((receiver) => jobs.isStoppedBy(receiver, signal));
  const isUnseen =
    signal === signals.SIGCONT ? !receivers.some(observesSigcont) : stopped.length === receivers.length;
  const result = isUnseen ? 0 : thread.execute();
  if (result < 0) return result;
  for (const target of targets) {
    if (signal === signals.SIGCONT) jobs.resume(target);
    if (!isUnseen) onSignalSent(target, only);
  }
  if (isUnseen) for (const receiver of stopped) jobs.stop(receiver.process, signal);
  return thread.process.isStopped ? waitUntilContinued(world) : result;
}

/** Runs the call without its signal. The target has ended, does not exist, or is not part of the run. */
function checkTarget(thread: Thread): number {
  return thread.execute(THREAD_GROUP_CALLS.includes(thread.syscall) ? { 2: 0 } : { 1: 0 });
}

function observesSigcont(thread: Thread): boolean {
  const { caught, blocked } = readSignalMasks(thread);
  return ((caught | blocked) & signalBit(signals.SIGCONT)) !== 0n;
}

/** The wait cannot end while the process is stopped. */
function* waitUntilContinued({ clock }: World): Task {
  yield { deadline: clock.now, ignoresSignals: true };
  return 0;
}

function openSignalDescriptor(thread: Thread, flags: number): number {
  const { process } = thread;
  if (thread.arg(2) !== 8 || (flags & ~DESCRIPTOR_FLAGS) !== 0) return -errno.EINVAL;
  const mask = signalMaskAt(thread, thread.arg(1));
  if (mask === undefined) return -errno.EFAULT;
  let fd = thread.intArg(0);
  if (fd === -1) {
    fd = thread.execute({ 0: 0, 1: flags }, EVENTFD);
    if (fd < 0) return fd;
    process.descriptors.attach(fd, new SignalDescriptor(mask));
  }
  const descriptor = process.descriptors.get(fd);
  if (descriptor === undefined) return -errno.EBADF;
  const { substitute } = descriptor;
  if (!(substitute instanceof SignalDescriptor)) return -errno.EINVAL;
  substitute.mask = mask;
  updateSignalDescriptors(process);
  return fd;
}

/** Reads from a signal descriptor as many `signalfd_siginfo` as are pending and fit. */
export function* readSignals(
  thread: Thread,
  { clock, jobs }: World,
  descriptor: Descriptor,
  vectors: Vectors,
): Task {
  const { memory, process } = thread;
  if (totalLength(vectors) < SIGINFO_SIZE) return -errno.EINVAL;
  updateSignalDescriptors(process);
  if (descriptor.isBlocking && (yield* waitUntilReady({ descriptors: [[descriptor, POLLIN]] })) === 'signal')
    return interruptedResult(thread);
  const mask = Buffer.alloc(8);
  mask.writeBigUInt64LE((descriptor.substitute as SignalDescriptor).mask);
  const records: Buffer[] = [];
  while ((records.length + 1) * SIGINFO_SIZE <= totalLength(vectors)) {
    const address = clock.placeInSharedPage(Buffer.alloc(SIGINFO_SIZE), mask.length);
    if (
      thread.execute(
        { 0: clock.placeInSharedPage(mask), 1: address, 2: clock.zeroTimeoutAddress, 3: 8 },
        SIGTIMEDWAIT,
      ) < 0
    )
      break;
    const info = memory.load(address, SIGINFO_SIZE);
    jobs.rewriteSignalInfo(process, info);
    records.push(toSignalfdInfo(info));
  }
  updateSignalDescriptors(process);
  return records.length === 0 ? -errno.EAGAIN : memory.scatter(vectors, Buffer.concat(records));
}

/** Converts a `siginfo_t` to a `signalfd_siginfo`. */
function toSignalfdInfo(info: Buffer): Buffer {
  const record = Buffer.alloc(SIGINFO_SIZE);
  const signal = info.readInt32LE();
  const code = info.readInt32LE(8);
  const isSpecific = code > 0 && code < SI_KERNEL;
  info.copy(record, 0, 0, 12); // number, error and code
  if (code === SI_TIMER) {
    info.copy(record, 24, 16, 20); // timer id
    info.copy(record, 32, 20, 24); // overruns
  } else if (code === SI_SIGIO || (isSpecific && signal !== signals.SIGCHLD)) {
    info.copy(record, 28, 16, 20); // events
    info.copy(record, 20, 24, 28); // descriptor
    return record;
  } else info.copy(record, 12, 16, 24); // sender's process and user
  if (isSpecific) info.copy(record, 40, 24, 28); // exit status
  if (code < 0) info.copy(record, 44, 24, 28); // value as an integer
  if (code < 0) info.copy(record, 48, 24, 32); // value as a pointer
  return record;
}
