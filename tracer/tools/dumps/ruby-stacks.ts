/**
 * Reads the methods on the stacks of CRuby 3. It needs no symbols: a waiting thread has the address of its execution context
 * on its native stack, and that context starts with a stack and a pointer to the innermost frame in it.
 */
import { basename } from 'node:path';
import type { WaitingThread } from '../../client/stacks/traced-crashes.ts';
import type { Thread } from '../../world/thread.ts';
import { follow, isPointer, stackPointers, WORD_BYTES, type Memory } from './interpreter-memory.ts';

const CONTEXT = { stack: 0, stackWords: 8, frame: 16 } as const;
/** Ruby 3.1 and 3.2 have the larger frames. */
const FRAME_SIZES = [56, 64];
const FRAME_CODE = 16;
const CODE_BODY = 16;
/** The label of a block is that of its method. */
const BODY = { path: 64, label: 72 } as const;
const TYPE_MASK = 0x1f;
const TYPES = { string: 0x05, array: 0x07, internal: 0x1a } as const;
/** Set in a string whose text is elsewhere, and in an array whose elements follow its header. */
const STORAGE_FLAG = 1 << 13;
const SEARCHED_STACK_BYTES = 16_384;
const MAX_FRAMES = 10_000;
const MAX_TEXT_LENGTH = 1000;
const LIBRARY_FILE = /^<internal:|\/lib(?:64)?\/ruby\/|\/gems\/|\/bin\/(?:rspec|rake|bundle)/;

/** Returns the program's own methods for each waiting thread, innermost first. Returns none for an unknown version. */
export function rubyStacks(threads: readonly Thread[]): readonly WaitingThread[] {
  const { memory } = threads[0]!;
  const candidates = new Set(threads.flatMap((thread) => [...stackPointers(thread, SEARCHED_STACK_BYTES)]));
  return [...candidates]
    .map((context) => ({ functions: methodsOf(memory, context), awaitsLock: false }))
    .filter(({ functions }) => functions.length > 0);
}

function methodsOf(memory: Memory, context: number): readonly string[] {
  const stack = follow(memory, context, [CONTEXT.stack]);
  const end = stack + follow(memory, context, [CONTEXT.stackWords]) * WORD_BYTES;
  const innermost = follow(memory, context, [CONTEXT.frame]);
  if (!isPointer(stack) || innermost <= stack || innermost >= end) return [];
  for (const size of FRAME_SIZES) {
    const count = (end - innermost) / size;
    if (!Number.isInteger(count) || count > MAX_FRAMES) continue;
    // The frame of a native method has no code.
    const codes = Array.from({ length: count }, (_, index) =>
      follow(memory, innermost + index * size, [FRAME_CODE]),
    ).filter((code) => code !== 0);
    if (codes.every((code) => (flagsOf(memory, code) & TYPE_MASK) === TYPES.internal))
      return codes.flatMap((code) => ownMethod(memory, follow(memory, code, [CODE_BODY])) ?? []);
  }
  return [];
}

function ownMethod(memory: Memory, body: number): string | undefined {
  const paths = follow(memory, body, [BODY.path]);
  const flags = flagsOf(memory, paths);
  const isArray = (flags & TYPE_MASK) === TYPES.array;
  const path = textOf(memory, follow(memory, paths, !isArray ? [] : flags & STORAGE_FLAG ? [16] : [32, 0]));
  const label = textOf(memory, follow(memory, body, [BODY.label]));
  return path === undefined || label === undefined || LIBRARY_FILE.test(path)
    ? undefined
    : `${basename(path, '.rb')}:${label}`;
}

const flagsOf = (memory: Memory, object: number): number =>
  isPointer(object) ? memory.readStruct(object, 4).readUInt32LE() : 0;

function textOf(memory: Memory, object: number): string | undefined {
  const flags = flagsOf(memory, object);
  if ((flags & TYPE_MASK) !== TYPES.string) return undefined;
  const read = (address: number, length: number): string =>
    memory.read(address, Math.min(length, MAX_TEXT_LENGTH)).toString().split('\0', 1)[0]!;
  const length = follow(memory, object, [16]);
  if (flags & STORAGE_FLAG) return read(follow(memory, object, [24]), length);
  // Before 3.2, an embedded text is in the place of its length.
  const text = read(object + 24, length);
  return Buffer.byteLength(text) === length ? text : read(object + 16, MAX_TEXT_LENGTH);
}
