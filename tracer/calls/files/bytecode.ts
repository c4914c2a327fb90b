/**
 * Keeps Python's bytecode files valid. Each holds the real modification time of its source, whereas Python sees the virtual
 * one, and would compile every module again. So the tracer translates the time when Python reads the file.
 */
import { basename } from 'node:path';
import { readLinkTarget } from '../../world/descriptors.ts';
import type { Thread } from '../../world/thread.ts';
import type { World } from '../../world/world.ts';

/** The header of PEP 552. Without flags, the file is checked by its time. */
const HEADER = { lineEnd: 2, flags: 4, modified: 8, size: 16 } as const;
const CR_LF = 0x0d0a;

const threadsBeforeHeader = new WeakSet<Thread>();

/** Call when a thread opens a file for reading. */
export function noteBytecodeFile(thread: Thread, path: string): void {
  if (path.endsWith('.pyc') && /^(python|pypy)/.test(basename(readLinkTarget(`/proc/${thread.tid}/exe`))))
    threadsBeforeHeader.add(thread);
}

/** Serves a `read` if it is the first one after the thread has opened a bytecode file. */
export function readBytecodeHeader(thread: Thread, { fileStatus }: World): number | undefined {
  if (!threadsBeforeHeader.delete(thread) || thread.descriptor(0)?.kind !== 'file') return undefined;
  const length = thread.execute();
  if (length < HEADER.size) return length;
  const header = thread.memory.readStruct(thread.arg(1), HEADER.size);
  if (header.readUInt16BE(HEADER.lineEnd) !== CR_LF || header.readUInt32LE(HEADER.flags) !== 0) return length;
  const modified = fileStatus.shownSecondsOf(header.readUInt32LE(HEADER.modified));
  header.writeUInt32LE(modified >>> 0, HEADER.modified);
  thread.memory.write(thread.arg(1), header);
  return length;
}
