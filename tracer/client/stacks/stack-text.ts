/** Formats the dumps of a run. */
import { basename, relative } from 'node:path';
import { printableLine } from '../../../platform/text/printable.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { elideMiddle, formatRunTime, plural } from '../../../platform/text/text.ts';
import { STACKS_FILE, type Dump, type DumpedThread, type Frame } from './dump.ts';
import { gdbArguments } from './unwinders.ts';

const DISPLAY_LIMITS = { dumps: 3, stacks: 6, frames: 16 } as const;
/** The frames with which the C library and Go start a program or a thread. */
const STARTUP_FRAME =
  /^(_start|_*libc_start_\w+|start_thread|_*(GI___)?clone3?|runtime\.(goexit|mstart\d?|rt0_go))$/;

/** Go parks its threads in these packages. What its goroutines wait for is not on the stack of any thread. */
const GO_RUNTIME_FRAME = /^(runtime[./]|os\/signal\.)/;

/** Returns the stacks of the threads involved, and the command that opens or makes a core file. */
export function stackLines(dumps: readonly Dump[], folder: string): readonly string[] {
  const displayPath = relative(process.cwd(), folder) || '.';
  const omittedCount = dumps.length - DISPLAY_LIMITS.dumps;
  return [
    ...dumps.slice(0, DISPLAY_LIMITS.dumps).flatMap((dump) => dumpLines(dump, displayPath)),
    ...(omittedCount > 0 ? [`and ${omittedCount} more in ${displayPath}/${STACKS_FILE}`] : []),
    ...(dumps.length > 0 && dumps.every(({ core }) => core === undefined)
      ? [
          `core file:     faultline debug ${shellWord(displayPath)} --core ${shellWord(`${basename(dumps[0]!.executable)}.core`)}`,
        ]
      : []),
    ...new Set(dumps.flatMap(({ problem }) => problem ?? [])),
  ].map(printableLine);
}

/** Returns the lines for a core file that was made on request. Its paths are relative to the working directory. */
export function coreLines(dump: Dump): readonly string[] {
  return [headingOf(dump), gdbLine(dump, '')];
}

function headingOf({ node, executable, pid, event, time }: Dump): string {
  const processText =
    node === undefined
      ? `${basename(executable)} (process ${pid})`
      : `${node} (${basename(executable)}, process ${pid})`;
  return `${processText} ${event} at ${formatRunTime(time)}:`;
}

function gdbLine(dump: Dump, folder: string): string {
  return `  core file: ${['gdb', ...gdbArguments(dump, folder)].map(shellWord).join(' ')}`;
}

function dumpLines(dump: Dump, folder: string): readonly string[] {
  const stacks = new Map<string, DumpedThread[]>();
  const { idle = [], shown = [] } = Object.groupBy(
    dump.threads.filter(({ isInvolved }) => isInvolved),
    (thread) => (dump.cause === 'stall' && isIdleInGo(thread) ? 'idle' : 'shown'),
  );
  for (const thread of shown) {
    const key = JSON.stringify([thread.call, thread.frames, thread.callers, thread.monitor]);
    stacks.getOrInsert(key, []).push(thread);
  }
  const omittedCount = stacks.size - DISPLAY_LIMITS.stacks;
  return [
    headingOf(dump),
    ...[...stacks.values()].slice(0, DISPLAY_LIMITS.stacks).flatMap(threadLines),
    ...(omittedCount > 0 ? [`  and ${plural(omittedCount, 'more stack')} in ${STACKS_FILE}`] : []),
    ...(idle.length > 0 ? [`  ${plural(idle.length, 'thread')} idle in Go's runtime`] : []),
    ...(dump.core === undefined ? [] : [gdbLine(dump, folder)]),
  ];
}

function isIdleInGo({ call, frames = [] }: DumpedThread): boolean {
  const own = frames.filter((frame) => !isStartup(frame));
  return (
    call !== undefined && own.length > 0 && own.every((frame) => GO_RUNTIME_FRAME.test(frame.function ?? ''))
  );
}

/** `threads` have the same stack. */
function threadLines(threads: readonly DumpedThread[]): readonly string[] {
  const { frames: allFrames = [], callers = [] } = threads[0]!;
  // Rust marks where the frames of its panic handler end. They would fill the screen.
  const frames = allFrames.slice(
    allFrames.findIndex((frame) => frame.function?.includes('__rust_end_short_backtrace')) + 1,
  );
  const threadText = `${threads.length === 1 ? 'thread' : 'threads'} ${elideMiddle(threads.map(({ thread }) => thread).join(', '), 60)}`;
  const programFrames = frames.slice(0, frames.findLastIndex((frame) => !isStartup(frame)) + 1 || undefined);
  return [`  ${threadText}${waitText(threads[0]!)}`, ...frameLines(programFrames), ...frameLines(callers)];
}

function waitText({ call, monitor }: DumpedThread): string {
  if (monitor === undefined) return call === undefined ? '' : `, waiting in ${call}`;
  return `, waiting for a monitor${monitor.className === undefined ? '' : ` (${monitor.className})`} that thread ${monitor.owner} has`;
}

function frameLines(frames: readonly Frame[]): readonly string[] {
  const omittedCount = frames.length - DISPLAY_LIMITS.frames;
  return [
    ...frames.slice(0, DISPLAY_LIMITS.frames).map((frame) => `    ${frameText(frame)}`),
    ...(omittedCount > 0 ? [`    and ${plural(omittedCount, 'more frame')}`] : []),
  ];
}

function isStartup({ function: name, address = '' }: Frame): boolean {
  return name === undefined ? address.startsWith('libc.so') : STARTUP_FRAME.test(name);
}

function frameText({ function: name, file, line, address }: Frame): string {
  const place = file === undefined ? address : `${basename(file)}:${line}`;
  if (name === undefined) return place ?? '?';
  return place === undefined ? elideMiddle(name, 120) : `${elideMiddle(name, 120)} (${place})`;
}
