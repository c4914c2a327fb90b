/** Answers a debugger's questions about stopped threads. Nothing here changes them. */
import { closeSync, fstatSync, readFileSync, readSync } from 'node:fs';
import { arch } from '../../arch/index.ts';
import type { DebugQueries, Stretch } from '../../client/debug-protocol.ts';
import { syscallName } from '../../client/syscall-names.ts';
import { isCode, mappingsOf, openInRoot } from '../../kernel/maps.ts';
import { floatRegisters, generalRegisters, signalInfo } from '../../kernel/registers.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';
import type { Programs } from './programs.ts';

const BREAKPOINT = arch.breakpoint.instruction;
/** The debugger knows one process id for all debugged processes. */
const PROC_FILE_PATTERN = /^\/proc\/(?:self|\d+)(?:\/task\/\d+)?\/(auxv|maps|smaps|cmdline|stat|status)$/;

export function createQueries(
  { threads, breakpoints }: World,
  programs: Programs,
  previousOf: (thread: Thread) => Stretch | undefined,
): DebugQueries {
  const ifAlive =
    <Args extends unknown[], Answer>(query: (thread: Thread, ...args: Args) => Answer | undefined) =>
    (tid: number, ...args: Args): Answer | null => {
      const thread = threads.findById(tid);
      return (thread && query(thread, ...args)) ?? null;
    };
  return {
    threads: () =>
      programs.threads.map((thread) => ({
        pid: thread.process.id,
        tid: thread.id,
        thread: thread.number,
        name: readFileSync(`/proc/${thread.tid}/comm`, 'utf8').trim(),
        call:
          thread.task !== undefined && thread.wait !== undefined ? syscallName(thread.syscall) : undefined,
        previous: previousOf(thread),
      })),
    registers: ifAlive(({ tid }) => {
      const general = generalRegisters(tid);
      return general && Buffer.concat([general, floatRegisters(tid)!]).toString('base64');
    }),
    signalInfo: ifAlive(({ tid }) => signalInfo(tid)?.toString('base64')),
    memory: ifAlive(({ memory, process }, address: number, length: number) => {
      const bytes = memory.read(address, length);
      for (let at = -1; (at = bytes.indexOf(BREAKPOINT, at + 1)) >= 0;)
        bytes.set(breakpoints.originalBytes(process, address + at) ?? BREAKPOINT, at);
      return bytes.toString('base64');
    }),
    code: ifAlive(({ tid }) => mappingsOf(tid).filter(isCode)),
    file: ifAlive(({ tid }, path: string, offset: number, length: number) =>
      readFile(tid, path, offset, length),
    ),
  };
}

function readFile(
  tid: number,
  path: string,
  offset: number,
  length: number,
): ReturnType<DebugQueries['file']> {
  const procFile = PROC_FILE_PATTERN.exec(path)?.[1];
  if (procFile !== undefined) {
    const bytes = readFileSync(`/proc/${tid}/${procFile}`);
    return { id: path, size: bytes.length, bytes: bytes.toString('base64', offset, offset + length) };
  }
  const fd = openInRoot(tid, path);
  if (fd < 0) return null;
  try {
    const status = fstatSync(fd);
    const bytes = Buffer.alloc(length);
    if (!status.isFile()) return null;
    const read = readSync(fd, bytes, 0, length, offset);
    return { id: `${status.dev} ${status.ino}`, size: status.size, bytes: bytes.toString('base64', 0, read) };
  } finally {
    closeSync(fd);
  }
}
