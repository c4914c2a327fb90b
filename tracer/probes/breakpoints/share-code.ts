/**
 * Makes a server run its executable's code from a memory file that the tracer has mapped too. Setting a breakpoint is
 * then a store, instead of two system calls and a copy of the page.
 */
import { closeSync, openSync, readFileSync } from 'node:fs';
import { arch } from '../../arch/index.ts';
import { isLauncher } from '../../client/launchers.ts';
import { syscallNumber } from '../../client/syscall-names.ts';
import { CALL_CODE_ADDRESS } from '../../kernel/clock-page.ts';
import { nameCodeFile } from '../../kernel/file-names.ts';
import { errno, sys } from '../../kernel/libc.ts';
import { executableOf } from '../../kernel/maps.ts';
import { encodeLongs } from '../../kernel/memory.ts';
import { SharedCode } from '../../kernel/shared-code.ts';
import type { Clock } from '../../world/clock.ts';
import type { Thread } from '../../world/thread.ts';
import { isBuildTool, isRuntimeLibrary } from '../holds/scope.ts';

const CODE_MAPPING = /^([\da-f]+)-([\da-f]+) r-xp ([\da-f]+) (\S+ \d+ +(\/.*))$/gm;
/** A smaller program gets few breakpoints, and a larger one would take too much memory on every node. */
const MIN_BYTES = 512 * 1024;
const MAX_BYTES = 128 * 1024 * 1024;
const READ_WRITE = 3;
const READ_EXECUTE = 5;
const MAP_SHARED_POPULATE = 0x8001;
const MAP_PRIVATE_FIXED = 0x12;

/** Call after `exec`, before the code is changed. Does nothing if the machine refuses a step. */
export function shareCode(thread: Thread, clock: Clock): void {
  if (!arch.hasCoherentCode || arch.inProcess === undefined) return;
  const { tid, memory } = thread;
  const instruction = CALL_CODE_ADDRESS + arch.inProcess.callEnd - arch.syscallInstruction.length;
  const inject = (name: string, ...args: number[]): number =>
    thread.inject(instruction, syscallNumber(name), args);
  const executable = executableOf(tid);
  if (isLauncher(executable) || isBuildTool(executable) || isRuntimeLibrary(executable)) return;
  const mapping = [...readFileSync(`/proc/${tid}/maps`, 'utf8').matchAll(CODE_MAPPING)].find(
    (match) => match[5] === executable,
  );
  const [start = 0, end = 0, offset = 0] = mapping?.slice(1, 4).map((hex) => parseInt(hex, 16)) ?? [];
  const length = end - start;
  if (length < MIN_BYTES || length > MAX_BYTES) return;

  const name = clock.placeInSharedPage(Buffer.from(`${nameCodeFile(mapping![4]!)}\0`));
  const fd = inject('memfd_create', name, 0);
  if (fd < 0) return;
  const shared = copyCode(`/proc/${tid}/exe`, `/proc/${tid}/fd/${fd}`, start, length, offset);
  // A private mapping shows the tracer's stores until the process writes to a page itself.
  if (shared && inject('mmap', start, length, READ_EXECUTE, MAP_PRIVATE_FIXED, fd, offset) === start)
    memory.code.shared = shared;
  else shared?.close();
  inject('close', fd);
}

function copyCode(
  from: string,
  to: string,
  start: number,
  length: number,
  offset: number,
): SharedCode | undefined {
  const opened: number[] = [];
  try {
    opened.push(openSync(from, 'r'));
    opened.push(openSync(to, 'r+'));
    const [source, target] = opened as [number, number];
    sys.lseek(target, offset, 0);
    // The watchdog's signal cuts a long copy short.
    for (let done = 0; done < length;) {
      const copied = sys.sendfile(target, source, encodeLongs(offset + done), length - done);
      if (copied > 0) done += copied;
      else if (copied !== -errno.EINTR) return undefined;
    }
    const address = sys.mmap(0, length, READ_WRITE, MAP_SHARED_POPULATE, target, offset);
    return address < 0 ? undefined : new SharedCode(start, length, address);
  } catch (error) {
    // The process belongs to another user.
    if (error instanceof Error && 'syscall' in error) return undefined;
    throw error;
  } finally {
    for (const fd of opened) closeSync(fd);
  }
}
