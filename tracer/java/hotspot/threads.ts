/** Lists the Java threads of a JVM, and the monitors at which they are blocked. */
import type { Frame } from '../../client/stacks/dump.ts';
import type { Process, Thread } from '../../world/thread.ts';
import { unlessMalformed } from '../classes/class-file.ts';
import { readFrames } from './frames.ts';
import { WORD, type HotSpot } from './hotspot.ts';

/** The owner of a monitor that was created while a thread had the object on its stack of locks. */
const ANONYMOUS_OWNER = 1;
const CLASS_NAME = /^[\p{L}[][\p{L}\d_.$;[]*$/u;

export interface JavaThread {
  frames(): Frame[];
  /** Set if the thread waits to enter a monitor that another one has. */
  readonly blockedAt: { readonly owner: Thread; readonly className: string | undefined } | undefined;
}

/** Fields have moved between these two classes. */
const threadField = (name: string): string[] => [`JavaThread::${name}`, `Thread::${name}`];

/** Returns no threads if the JVM has not started or cannot be read. */
export function readJavaThreads(vm: HotSpot, process: Process): ReadonlyMap<Thread, JavaThread> {
  const byId = new Map([...process.threads].map((thread) => [thread.id, thread]));
  const addresses = new Map<Thread, number>();
  unlessMalformed(() => {
    for (const address of listThreads(vm)) {
      const thread = byId.get(vm.int('OSThread::_thread_id', vm.pointer(threadField('_osthread'), address)));
      if (thread !== undefined) addresses.set(thread, address);
    }
  });
  const blockedAt = (address: number): JavaThread['blockedAt'] => {
    const monitor = vm.pointer(threadField('_current_pending_monitor'), address);
    const owner =
      monitor === 0
        ? undefined
        : [...addresses].find(([, other]) => other !== address && owns(vm, other, monitor))?.[0];
    return owner && { owner, className: unlessMalformed(() => classOf(vm, objectOf(vm, monitor))) };
  };
  return new Map(
    [...addresses].map(([thread, address]) => [
      thread,
      { frames: () => readFrames(vm, address), blockedAt: unlessMalformed(() => blockedAt(address)) },
    ]),
  );
}

function listThreads(vm: HotSpot): Iterable<number> {
  if (!vm.has('Threads::_thread_list')) {
    const list = vm.pointer('ThreadsSMRSupport::_java_thread_list');
    return vm.wordsAt(vm.pointer('ThreadsList::_threads', list), vm.int('ThreadsList::_length', list));
  }
  const threads = new Set<number>();
  for (
    let at = vm.pointer('Threads::_thread_list');
    at !== 0 && !threads.has(at);
    at = vm.pointer('JavaThread::_next', at)
  )
    threads.add(at);
  return threads;
}

/** Depending on the version and on how the monitor was taken, it names the thread, its id, a place on its stack, or nothing. */
function owns(vm: HotSpot, thread: number, monitor: number): boolean {
  const owner = vm.pointer('ObjectMonitor::_owner', monitor);
  if (owner === 0) return false;
  if (owner === ANONYMOUS_OWNER) {
    const locks = vm.address('JavaThread::_lock_stack', thread);
    const first = vm.address('LockStack::_base[0]', locks);
    return vm
      .wordsAt(first, (thread + vm.int('LockStack::_top', locks) - first) / WORD)
      .includes(objectOf(vm, monitor));
  }
  if (vm.has('JavaThread::_monitor_owner_id'))
    return owner === vm.pointer('JavaThread::_monitor_owner_id', thread);
  const depth = vm.pointer(threadField('_stack_base'), thread) - owner;
  return owner === thread || (depth > 0 && depth < vm.pointer(threadField('_stack_size'), thread));
}

function objectOf(vm: HotSpot, monitor: number): number {
  const reference = vm.pointer('ObjectMonitor::_object', monitor);
  return vm.int('Abstract_VM_Version::_vm_major_version') >= 16 ? vm.wordAt(reference) : reference;
}

/** Knows only the default layout of objects. */
function classOf(vm: HotSpot, object: number): string | undefined {
  const setting = (name: string): string[] =>
    ['CompressedKlassPointers::', 'CompressedKlassPointers::_narrow_klass.', 'Universe::_narrow_klass.'].map(
      (prefix) => prefix + name,
    );
  const shift = vm.int(setting('_shift'));
  // Compact headers have a larger shift, and the class in another place.
  if (2 ** shift > WORD) return undefined;
  const name = vm.nameOfClass(
    vm.pointer(setting('_base')) +
      (vm.int('oopDesc::_metadata._compressed_klass', object) >>> 0) * 2 ** shift,
  );
  return CLASS_NAME.test(name) ? name : undefined;
}

/** Returns the threads that wait for each other's monitors. */
export function threadsInCycles(threads: ReadonlyMap<Thread, JavaThread>): Thread[] {
  return [...threads.keys()].filter((first) => {
    const seen = new Set<Thread>();
    let thread: Thread | undefined = first;
    for (; thread !== undefined && !seen.has(thread); thread = threads.get(thread)?.blockedAt?.owner)
      seen.add(thread);
    return thread === first;
  });
}
