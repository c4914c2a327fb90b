/** Sending signals and waiting for them. */
import { readFileSync } from 'node:fs';
import { syscallNumber } from '../../syscall-names.ts';
import type { Descriptor } from '../world/descriptors.ts';
import { errno, POLLIN, signals, sys } from '../kernel/libc.ts';
import { SignalDescriptor, signalSent, updateSignalDescriptors } from '../world/signals.ts';
import { PASS, type Outcome, type Process, type Task, type Thread } from '../world/thread.ts';
import type { World } from '../world/world.ts';
import { quiet, step, untilReady, type Family } from './handler.ts';
import { signalMaskAt } from './poll.ts';
import { EVENTFD } from './timers.ts';

const SIGTIMEDWAIT = syscallNumber('rt_sigtimedwait');
const INFO_SIZE = 128;
const EVERY_PROCESS = -1;

export const signalCalls: Family = {
  kill: step((thread, world) => {
    const [pid, signal] = [thread.int(0), thread.int(1)];
    // Refuse `kill(-1)`, which would also signal the tracer.
    if (pid === EVERY_PROCESS) return -errno.EPERM;
    const all = [...world.threads.processes.values()];
    const group = pid === 0 ? sys.getpgid(thread.process.pid) : -pid;
    const targets = all.filter((each) => (pid > 0 ? each.pid === pid : sys.getpgid(each.pid) === group));
    return send(thread, world, signal, targets);
  }),
  rt_sigqueueinfo: step((thread, world) => sendToProcess(thread, world, thread.int(0))),
  pidfd_send_signal: step((thread, world) => {
    const fd = thread.descriptor(0)?.fd;
    const info = fd === undefined ? '' : readFileSync(`/proc/self/fdinfo/${fd}`, 'latin1');
    return sendToProcess(thread, world, Number(/^Pid:\t(\d+)/m.exec(info)?.[1]));
  }),
  tkill: step((thread, world) => sendToThread(thread, world, thread.int(0), thread.int(1))),
  'tgkill rt_tgsigqueueinfo': step((thread, world) =>
    sendToThread(thread, world, thread.int(1), thread.int(2)),
  ),
  pause: step(function* (): Task {
    yield {};
    return PASS;
  }),
  rt_sigsuspend: step(function* (thread): Task {
    yield { blocked: signalMaskAt(thread, thread.arg(0)) };
    return PASS;
  }),
  rt_sigtimedwait: step(function* (thread, { clock }) {
    const until = thread.arg(2) === 0 ? Infinity : clock.after(thread.memory.duration(thread.arg(2)));
    // Check for a pending signal even if no process sent one, because the kernel raises some itself, such as SIGPIPE.
    thread.mayHaveSignal = true;
    const wakeup = yield { until, awaited: signalMaskAt(thread, thread.arg(0)) ?? 0n };
    return wakeup === 'signal' ? PASS : -errno.EAGAIN;
  }),
  signalfd: quiet((thread) => openSignalDescriptor(thread, 0)),
  signalfd4: quiet((thread) => openSignalDescriptor(thread, thread.int(3))),
};

function sendToProcess(thread: Thread, world: World, pid: number): Outcome {
  const target = world.threads.processes.get(pid);
  return send(thread, world, thread.int(1), target === undefined ? [] : [target]);
}

function sendToThread(thread: Thread, world: World, tid: number, signal: number): Outcome {
  const target = world.threads.find(tid);
  return send(thread, world, signal, target === undefined ? [] : [target.process], target);
}

function send(
  thread: Thread,
  { threads }: World,
  signal: number,
  targets: readonly Process[],
  only?: Thread,
): Outcome {
  if (targets.length === 0 || signal === 0) return PASS;
  if (signal === signals.SIGKILL) {
    for (const target of targets) if (target !== thread.process) threads.kill(target);
    return targets.includes(thread.process) ? PASS : 0;
  }
  // A stopped process is one that the scheduler does not run.
  if (signal === signals.SIGSTOP || signal === signals.SIGCONT) {
    for (const target of targets) target.isStopped = signal === signals.SIGSTOP;
    return 0;
  }
  const result = thread.execute();
  for (const target of targets) signalSent(target, only);
  return result;
}

function openSignalDescriptor(thread: Thread, flags: number): number {
  const { process } = thread;
  const mask = signalMaskAt(thread, thread.arg(1)) ?? 0n;
  let fd = thread.int(0);
  if (fd < 0) {
    fd = thread.execute({ 0: 0, 1: flags }, EVENTFD);
    if (fd < 0) return fd;
    process.descriptors.attach(fd, new SignalDescriptor(mask));
  }
  const substitute = process.descriptors.get(fd)?.substitute;
  if (!(substitute instanceof SignalDescriptor)) return -errno.EINVAL;
  substitute.mask = mask;
  updateSignalDescriptors(process);
  return fd;
}

/** Reads one signal from a signal descriptor into the `signalfd_siginfo` at `address`. */
export function* readSignal(thread: Thread, { clock }: World, descriptor: Descriptor, address: number): Task {
  if (descriptor.isBlocking && (yield* untilReady({ descriptors: [[descriptor, POLLIN]] })) === 'signal')
    return PASS;
  const mask = Buffer.alloc(8);
  mask.writeBigUInt64LE((descriptor.substitute as SignalDescriptor).mask);
  const result = thread.execute({ 0: clock.lend(mask), 1: address, 2: clock.noTimeout, 3: 8 }, SIGTIMEDWAIT);
  updateSignalDescriptors(thread.process);
  if (result < 0) return result;
  const info = thread.memory.struct(address, INFO_SIZE);
  const converted = Buffer.alloc(INFO_SIZE);
  info.copy(converted, 0, 0, 12); // number, error and code
  info.copy(converted, 12, 16, 24); // sender's process and user
  info.copy(converted, 40, 24, 28); // exit status
  info.copy(converted, 44, 24, 28); // value as an integer
  info.copy(converted, 48, 24, 32); // value as a pointer
  thread.memory.write(address, converted);
  return INFO_SIZE;
}
