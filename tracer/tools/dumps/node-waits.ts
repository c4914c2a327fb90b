/**
 * Finds where a Node.js program waits. An idle event loop has no JavaScript on its stack, so the first of these that has a
 * function of the program counts: the stacks of the threads, the asynchronous functions that are suspended at an `await`, and
 * the callbacks of pending timers. The last two are found by their shape in the heap.
 */
import type { WaitingThread } from '../../client/stacks/traced-crashes.ts';
import { mappingsOf } from '../../kernel/maps.ts';
import { readLong } from '../../kernel/memory.ts';
import type { StackFrame, StackWalker } from '../../probes/stack-walker.ts';
import type { Thread } from '../../world/thread.ts';
import { readWords, WORD_BYTES, type Memory } from './interpreter-memory.ts';
import { FIRST_SPECIAL_TYPE, isObject, V8Functions } from './v8-functions.ts';
import { knownRelease, NODE } from './releases.ts';

/** The indices of words in the object of an asynchronous call. Its `state` is negative unless the call is suspended. */
const CALL = { function: 3, resumeMode: 7, state: 8, words: 11 } as const;
/** In Node.js 26, the object also keeps the two callbacks of its `await`. */
const CALL_SIZES = [CALL.words, CALL.words + 2];
/** The same for a `Timeout`. While it is pending, it is in a ring with other timers and their list. */
const TIMER = { delay: 3, previous: 4, next: 5, callback: 7 } as const;
const NEXT_OF_LIST = 3;
/** A frame has the address of the frame before it, and this many words below that its function. */
const FRAME_FUNCTION = 2;
const SEARCHED_STACK_BYTES = 1 << 15;
/** No object lies in two of V8's pages. */
const PAGE_BYTES = 1 << 18;
const MAX_SEARCHED_BYTES = 2 ** 31;

export function nodeWaits(threads: readonly Thread[], walker: StackWalker): readonly WaitingThread[] {
  const { memory } = threads[0]!;
  knownRelease(NODE, memory.tid);
  const v8 = new V8Functions(memory);
  const stacks = threads
    .map((thread) => functionsOnStack(memory, walker.walk(thread, false) ?? [], v8))
    .filter((names) => names.length > 0);
  const found = stacks.length > 0 ? stacks : functionsInHeap(memory, v8).map((name) => [name]);
  return found.map((functions) => ({ functions, awaitsLock: false }));
}

/** Native frames have uninitialized buffers with the remains of earlier calls, so the search starts where those frames end. */
function functionsOnStack(memory: Memory, native: readonly StackFrame[], v8: V8Functions): readonly string[] {
  const isBuiltin = ({ file, address }: StackFrame): boolean =>
    file.symbolAt(address, true).function?.startsWith('Builtins_') === true;
  const start = (native.find(isBuiltin) ?? native.at(-1))?.sp;
  if (start === undefined) return [];
  const words = readWords(memory, start, SEARCHED_STACK_BYTES);
  return words.flatMap((word, index) => {
    const isFrame = word > start + index * WORD_BYTES && word < start + SEARCHED_STACK_BYTES;
    return (
      (isFrame && isObject(words[index - 1] ?? 0) && v8.ownName(words[index - FRAME_FUNCTION] ?? 0)) || []
    );
  });
}

function functionsInHeap(memory: Memory, v8: V8Functions): readonly string[] {
  const suspended = new Set<number>();
  const callbacks = new Set<number>();
  for (const { start, page } of heapPages(memory))
    for (let at = 0; at + CALL.words * WORD_BYTES <= page.length; at += WORD_BYTES) {
      // Both kinds of object start with three pointers.
      if ((page[at]! & page[at + WORD_BYTES]! & page[at + 2 * WORD_BYTES]! & 1) === 0) continue;
      const word = (index: number): number => readLong(page, at + index * WORD_BYTES);
      if (isSuspendedCall(word, v8)) suspended.add(word(CALL.function));
      else if (isPendingTimer(word, start + at + 1, v8)) callbacks.add(word(TIMER.callback));
    }
  const namesOf = (functions: ReadonlySet<number>): readonly string[] =>
    [...functions].flatMap((one) => v8.ownName(one) ?? []);
  const names = namesOf(suspended);
  return names.length > 0 ? names : namesOf(callbacks);
}

type Words = (index: number) => number;

const isCount = (word: number): boolean => word >= 0 && word % 2 ** 32 === 0;

function isSuspendedCall(word: Words, v8: V8Functions): boolean {
  if (word(1) !== word(2) || !isCount(word(CALL.resumeMode)) || !isCount(word(CALL.state))) return false;
  const shape = isObject(word(CALL.function)) ? v8.shapeOf(word(0)) : undefined;
  return shape !== undefined && CALL_SIZES.includes(shape.words) && shape.type >= FIRST_SPECIAL_TYPE;
}

function isPendingTimer(word: Words, object: number, v8: V8Functions): boolean {
  if (word(2) === word(TIMER.previous) || !isCount(word(TIMER.delay))) return false;
  return (
    [TIMER.previous, TIMER.next, TIMER.callback].every((index) => isObject(word(index))) &&
    [TIMER.next, NEXT_OF_LIST].some((next) => v8.field(word(TIMER.previous), next * WORD_BYTES) === object)
  );
}

/** A page starts with its size or its flags, so memory that was never used is passed over. */
function* heapPages(memory: Memory): Generator<{ readonly start: number; readonly page: Buffer }> {
  let searched = 0;
  for (const mapping of mappingsOf(memory.tid).filter(
    ({ permissions, path }) => permissions === 'rw-p' && path === '',
  ))
    for (
      let start = Math.ceil(mapping.start / PAGE_BYTES) * PAGE_BYTES;
      start < mapping.end;
      start += PAGE_BYTES
    ) {
      if (memory.readStruct(start, 2 * WORD_BYTES).every((byte) => byte === 0)) continue;
      if ((searched += PAGE_BYTES) > MAX_SEARCHED_BYTES) return;
      yield { start, page: memory.read(start, PAGE_BYTES) };
    }
}
