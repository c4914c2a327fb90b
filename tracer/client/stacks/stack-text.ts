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

/** Returns the stacks of the threads involved, and the command that opens each core file. */
export function stackLines(dumps: readonly Dump[], folder: string): readonly string[] {
  const displayPath = relative(process.cwd(), folder) || '.';
  const omittedCount = dumps.length - DISPLAY_LIMITS.dumps;
  return [
    ...dumps.slice(0, DISPLAY_LIMITS.dumps).flatMap((dump) => dumpLines(dump, displayPath)),
    ...(omittedCount > 0 ? [`and ${omittedCount} more in ${displayPath}/${STACKS_FILE}`] : []),
    ...new Set(dumps.flatMap(({ problem }) => problem ?? [])),
  ].map(printableLine);
}

function dumpLines(dump: Dump, folder: string): readonly string[] {
  const { node, executable, pid, event, time, core } = dump;
  const processText =
    node === undefined
      ? `${basename(executable)} (process ${pid})`
      : `${node} (${basename(executable)}, process ${pid})`;
  const stacks = new Map<string, DumpedThread[]>();
  for (const thread of dump.threads.filter(({ isInvolved }) => isInvolved)) {
    const key = JSON.stringify([thread.call, thread.frames]);
    stacks.set(key, [...(stacks.get(key) ?? []), thread]);
  }
  const omittedCount = stacks.size - DISPLAY_LIMITS.stacks;
  return [
    `${processText} ${event} at ${formatRunTime(time)}:`,
    ...[...stacks.values()].slice(0, DISPLAY_LIMITS.stacks).flatMap(threadLines),
    ...(omittedCount > 0 ? [`  and ${plural(omittedCount, 'more stack')} in ${STACKS_FILE}`] : []),
    ...(core === undefined
      ? []
      : [`  core file: ${['gdb', ...gdbArguments(dump, folder)].map(shellWord).join(' ')}`]),
  ];
}

/** `threads` have the same stack. */
function threadLines(threads: readonly DumpedThread[]): readonly string[] {
  const { call, frames = [] } = threads[0]!;
  const threadText = `${threads.length === 1 ? 'thread' : 'threads'} ${elideMiddle(threads.map(({ thread }) => thread).join(', '), 60)}`;
  const programFrames = frames.slice(0, frames.findLastIndex((frame) => !isStartup(frame)) + 1 || undefined);
  const omittedCount = programFrames.length - DISPLAY_LIMITS.frames;
  return [
    `  ${threadText}${call === undefined ? '' : `, waiting in ${call}`}`,
    ...programFrames.slice(0, DISPLAY_LIMITS.frames).map((frame) => `    ${frameText(frame)}`),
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
