/** Records where the threads of a stalled run wait. Signatures use that, so it must not depend on gdb. */
import { readFileSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { isLauncher } from '../../client/launchers.ts';
import { WAITING_FILE, type WaitingThread } from '../../client/stacks/traced-crashes.ts';
import { readJavaThreads } from '../../java/hotspot/threads.ts';
import { isProgramFrame } from '../../java/stacks.ts';
import { executableOf } from '../../kernel/maps.ts';
import { StackWalker, type StackFrame } from '../../probes/stack-walker.ts';
import type { Process } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import { waitingGoroutines } from './goroutines.ts';
import { nodeWaits } from './node-waits.ts';
import { pythonStacks } from './python-stacks.ts';
import { rubyStacks } from './ruby-stacks.ts';
import { ownFunctions } from './traced-crashes.ts';
import { noteMissingDetail, readDetail } from '../../client/details.ts';
import { runsGo } from '../../schedule/go-monitor.ts';

/** The native functions of these are the same for every program that they run. */
const INTERPRETER = /^(?:bun|deno|perl|php|beam\.smp|erl_child_setup|ctest)[\d.]*$/;
const NATIVE_LOCK =
  /pthread_(?:mutex_|rwlock_(?:rd|wr))lock|(?:Mutex|RwLock)>?::(?:lock|read|write)_(?:contended|slow)/;
const JAVA_LOCK = /^java\.util\.concurrent\.locks\..*\.lock(?:Interruptibly)?$/;
/** An absolute path differs between machines, and may be that of a temporary file. */
const SCRIPT = /^(?:\.\/)?((?![-/])[\w./-]+\.(?:t|pl|php|(?:ba)?sh|exs|[cm]?[jt]s))$/;
const MAX_FUNCTIONS = 8;
const DETAIL = 'where the program waits, so the signature may match other stalls';

export function writeWaitingThreads(folder: string, processes: readonly Process[], world: World): void {
  const walker = new StackWalker();
  const write = (threadsOf: (process: Process) => readonly WaitingThread[]): boolean | undefined =>
    readDetail(DETAIL, () => {
      const threads = processes
        .flatMap(threadsOf)
        .map((thread) => JSON.stringify({ ...thread, functions: thread.functions.slice(0, MAX_FUNCTIONS) }));
      writeFileSync(join(folder, WAITING_FILE), `[${[...new Set(threads)].join(',\n')}]\n`);
      return true;
    });
  // With the functions of only some processes, a signature would look more specific than it is.
  if (write((process) => waitingThreads(process, world, walker)) !== true) write(waitingScript);
  walker.close();
}

function waitingThreads(process: Process, world: World, walker: StackWalker): readonly WaitingThread[] {
  const vm = world.jvms.hotSpotOf(process);
  if (vm !== undefined && usesVirtualThreads(process))
    noteMissingDetail(DETAIL, 'a virtual thread of Java that waits is on no stack');
  if (vm !== undefined)
    return [...readJavaThreads(vm, process).values()].map(({ frames: readFrames, blockedAt }) => {
      const frames = readFrames();
      return {
        functions: frames.filter(isProgramFrame).flatMap((frame) => frame.function ?? []),
        awaitsLock: blockedAt !== undefined || frames.some((frame) => JAVA_LOCK.test(frame.function ?? '')),
      };
    });
  const executable = executableOf(process.memory.tid);
  const threads = [...process.threads];
  if (/^node(?:js)?[\d.]*$/.test(basename(executable))) return nodeWaits(threads, walker);
  if (/^ruby[\d.]*$/.test(basename(executable))) return rubyStacks(threads);
  if (INTERPRETER.test(basename(executable)) || isLauncher(executable)) return waitingScript(process);
  if (basename(executable).startsWith('python'))
    return pythonStacks(threads).map((functions) => ({ functions, awaitsLock: false }));
  const stacks = threads.map((thread) => walker.walk(thread, false) ?? []);
  if (stacks.flat().some(({ file }) => file.isGo)) return waitingGoroutines(threads[0]!, stacks, walker);
  if (runsGo(threads[0]!)) throw new Error('this release of Go has an unknown layout');
  return stacks.map((frames) => ({ functions: ownFunctions(frames), awaitsLock: frames.some(isNativeLock) }));
}

function waitingScript({ memory }: Process): readonly WaitingThread[] {
  const words = readFileSync(`/proc/${memory.tid}/cmdline`, 'utf8').split('\0');
  const script = words.map((word) => SCRIPT.exec(word)?.[1]).find((name) => name !== undefined);
  return script === undefined ? [] : [{ functions: [], awaitsLock: false, script }];
}

const isNativeLock = ({ file, address }: StackFrame): boolean =>
  NATIVE_LOCK.test(file.symbolAt(address, true).function ?? '');

/** The JVM starts a helper with this name for its first virtual thread. */
const usesVirtualThreads = ({ pid, threads }: Process): boolean =>
  [...threads].some(({ tid }) =>
    readFileSync(`/proc/${pid}/task/${tid}/comm`, 'utf8').startsWith('VirtualThread'),
  );
