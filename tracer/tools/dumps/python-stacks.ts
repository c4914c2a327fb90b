/**
 * Reads the functions on the stacks of CPython 3.8 to 3.15. It needs no symbols: a waiting thread has the address of its
 * `PyThreadState` on its native stack, and a layout is the right one if it leads from there to an object of type `code`.
 */
import { basename } from 'node:path';
import type { Thread } from '../../world/thread.ts';
import { follow, isPointer, stackPointers, WORD_BYTES, type Memory } from './interpreter-memory.ts';
import { objectsOfType } from './python-heap.ts';
import { lineAt } from './python-lines.ts';
import { knownRelease, PYTHON } from './releases.ts';
import { noteMissingDetail } from '../../client/details.ts';

interface Layout {
  /** The offsets of the pointers that lead from a thread's state to its innermost frame. */
  readonly frame: readonly number[];
  /** Offsets in a frame. */
  readonly code: number;
  readonly caller: number;
  /** The offset of the characters in an ASCII string. */
  readonly text: number;
  /** The offset of the first line in a code object. Absent before 3.11, whose tables of lines have other formats. */
  readonly firstLine?: number;
  /** The offsets in a coroutine of its state and of its code. Absent before 3.11, where it points to its frame until it ends. */
  readonly coroutine?: { readonly state: number; readonly code: number };
}

const LAYOUTS: readonly Layout[] = [
  { frame: [72], code: 0, caller: 8, text: 40, firstLine: 68, coroutine: { state: 67, code: 72 } }, // 3.13 to 3.15
  { frame: [56, 0], code: 0, caller: 8, text: 40, firstLine: 68, coroutine: { state: 67, code: 72 } }, // 3.12
  { frame: [56, 8], code: 32, caller: 48, text: 48, firstLine: 72, coroutine: { state: 75, code: 16 } }, // 3.11
  { frame: [24], code: 32, caller: 24, text: 48 }, // up to 3.10
];
const STATE = { previous: 0, next: 8, interpreter: 16 } as const;
const OBJECT = { type: 8, length: 16, typeName: 24, stringState: 32, basicSize: 32, bytes: 32 } as const;
const COROUTINE = { frame: 16 } as const;
/** The state of a coroutine that is suspended at an `await`. */
const awaitingState = (release: number): number => (release < 15 ? -1 : 2);
const FRAME_INSTRUCTION = 56;
const CODE_LINE_TABLE = 136;
/** Since 3.11, a thread's state has the kernel's id of the thread at one of these offsets. */
const STATE_THREAD_IDS = [144, 152, 160, 168, 176, 184];
const MAX_LINE_TABLE_BYTES = 1 << 20;
const SEARCHED_STACK_BYTES = 8192;
/** The file and the name are the first two strings in a code object, somewhere in this range. */
const CODE_STRINGS = { from: 96, to: 136 } as const;
const ASCII_FLAG = 0x40;
const MAX_DEPTH = 200;
const MAX_TEXT_LENGTH = 1000;
const LIBRARY_FILE = /^<(?!string|stdin)|\/lib(?:64)?\/python[\d.]+t?\/|-packages\/|\/bin\/py\.?test/;

/**
 * Returns the program's own functions for each thread, innermost first, and for each coroutine that is suspended at an
 * `await`. Throws for an unknown release.
 */
export function pythonStacks(threads: readonly Thread[]): readonly (readonly string[])[] {
  const awaiting = awaitingState(knownRelease(PYTHON, threads[0]!.tid));
  for (const thread of threads) {
    const found = findStates(thread);
    if (found === undefined) continue;
    const { memory } = thread;
    const stacks = found.states.map((state) => framesOf(memory, state, found.layout));
    return [...stacks, ...awaitingCoroutines(memory, found.layout, awaiting).map((frame) => [frame])].map(
      (frames) => frames.map((frame) => `${basename(frame.file, '.py')}:${frame.function}`),
    );
  }
  noteMissingDetail(
    'the stacks of a Python process',
    'they were not found, as happens in a free-threaded build',
  );
  return [];
}

interface PythonFrame {
  readonly file: string;
  readonly function: string;
  readonly line: number | undefined;
}

/** Returns the program's own frames in one thread, innermost first. Returns none if its state cannot be told from the others. */
export function pythonFramesOf(thread: Thread): readonly PythonFrame[] {
  knownRelease(PYTHON, thread.tid);
  const found = findStates(thread);
  const isOwn = (state: number): boolean =>
    found!.states.length === 1 ||
    STATE_THREAD_IDS.some((offset) => follow(thread.memory, state, [offset]) === thread.id);
  const state = found?.states.find(isOwn);
  return state === undefined ? [] : framesOf(thread.memory, state, found!.layout);
}

function findStates(
  thread: Thread,
): { readonly states: readonly number[]; readonly layout: Layout } | undefined {
  const { memory } = thread;
  for (const state of stackPointers(thread, SEARCHED_STACK_BYTES)) {
    const layout = LAYOUTS.find(
      (one) => typeOf(memory, codeOf(memory, follow(memory, state, one.frame), one)) === 'code',
    );
    const states = layout && linkedStates(memory, state);
    if (layout && states) return { states, layout };
  }
  return undefined;
}

/** Returns the states of all threads, or undefined if `state` is not in such a list. */
function linkedStates(memory: Memory, state: number): readonly number[] | undefined {
  const interpreter = follow(memory, state, [STATE.interpreter]);
  const states = new Set([state]);
  for (const one of states) {
    if (!isPointer(interpreter) || follow(memory, one, [STATE.interpreter]) !== interpreter) return undefined;
    for (const link of [STATE.previous, STATE.next]) states.add(follow(memory, one, [link]) || state);
  }
  return [...states];
}

/** Since 3.14, the low bits of the pointer are flags. */
function codeOf(memory: Memory, frame: number, layout: Pick<Layout, 'code'>): number {
  const pointer = follow(memory, frame, [layout.code]);
  return pointer - (pointer % WORD_BYTES);
}

function typeOf(memory: Memory, object: number): string | undefined {
  const name = follow(memory, object, [OBJECT.type, OBJECT.typeName]);
  return name > 0 && name < 2 ** 48
    ? memory
        .read(name, 2 * WORD_BYTES)
        .toString('latin1')
        .split('\0', 1)[0]
    : undefined;
}

function framesOf(memory: Memory, state: number, layout: Layout): readonly PythonFrame[] {
  const frames: PythonFrame[] = [];
  let frame = follow(memory, state, layout.frame);
  for (let depth = 0; frame !== 0 && depth < MAX_DEPTH; depth++) {
    const code = codeOf(memory, frame, layout);
    const [file, name] = typeOf(memory, code) === 'code' ? stringsOf(memory, code, layout) : [];
    if (file !== undefined && name !== undefined && !LIBRARY_FILE.test(file))
      frames.push({ file, function: name, line: lineOf(memory, frame, code, layout) });
    frame = follow(memory, frame, [layout.caller]);
  }
  return frames;
}

function awaitingCoroutines(
  memory: Memory,
  layout: Layout,
  awaiting: number,
): readonly Omit<PythonFrame, 'line'>[] {
  const { coroutine } = layout;
  const codeOfAwaiting = (object: number): number => {
    if (coroutine === undefined) return codeOf(memory, follow(memory, object, [COROUTINE.frame]), layout);
    const isAwaiting = memory.readStruct(object + coroutine.state, 1).readInt8() === awaiting;
    return isAwaiting ? codeOf(memory, object, { code: coroutine.code }) : 0;
  };
  const codes = new Set(
    objectsOfType(memory, (object) => typeOf(memory, object) === 'coroutine').map(codeOfAwaiting),
  );
  return [...codes].flatMap((code) => {
    const [file, name] = typeOf(memory, code) === 'code' ? stringsOf(memory, code, layout) : [];
    return file === undefined || name === undefined || LIBRARY_FILE.test(file)
      ? []
      : { file, function: name };
  });
}

function lineOf(memory: Memory, frame: number, code: number, { firstLine }: Layout): number | undefined {
  const table = follow(memory, code, [CODE_LINE_TABLE]);
  if (firstLine === undefined || typeOf(memory, table) !== 'bytes') return undefined;
  // The instructions follow the fixed part of the code object.
  const offset =
    follow(memory, frame, [FRAME_INSTRUCTION]) - code - follow(memory, code, [OBJECT.type, OBJECT.basicSize]);
  const length = Math.min(follow(memory, table, [OBJECT.length]), MAX_LINE_TABLE_BYTES);
  const first = memory.readStruct(code + firstLine, 4).readInt32LE();
  return lineAt(memory.read(table + OBJECT.bytes, length), first, offset);
}

function stringsOf(memory: Memory, code: number, layout: Layout): readonly string[] {
  const strings: string[] = [];
  for (let offset: number = CODE_STRINGS.from; offset < CODE_STRINGS.to; offset += WORD_BYTES) {
    const object = follow(memory, code, [offset]);
    if (typeOf(memory, object) === 'str') strings.push(textOf(memory, object, layout));
  }
  return strings;
}

function textOf(memory: Memory, object: number, { text }: Layout): string {
  const length = Math.min(follow(memory, object, [OBJECT.length]), MAX_TEXT_LENGTH);
  const state = memory.readStruct(object + OBJECT.stringState, 1).readUInt8();
  const width = (state >> 2) & 7;
  // Any other string has a longer header: by two words, and by three before 3.12.
  const start = (state & ASCII_FLAG) !== 0 ? text : text + (text === 40 ? 2 : 3) * WORD_BYTES;
  return memory
    .read(object + start, length * width)
    .toString(width === 1 ? 'latin1' : 'utf16le')
    .replaceAll('\0', '');
}
