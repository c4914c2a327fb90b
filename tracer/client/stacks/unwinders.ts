/** The programs that read the stacks from a core file. */
import { basename, join } from 'node:path';
import type { Dump } from './dump.ts';

const MAX_FRAMES = 64;

export interface RawFrame {
  /** The address of the next instruction. Absent for an inlined call and for the entry of a signal handler. */
  readonly pc?: number | undefined;
  readonly function?: string | undefined;
  readonly file?: string | undefined;
  readonly line?: number | undefined;
}

export interface Unwinder {
  readonly program: string;
  argumentsFor(dump: Dump, folder: string): readonly string[];
  /** Returns the frames by thread id. */
  parse(output: string): ReadonlyMap<number, readonly RawFrame[]>;
}

/** Returns the arguments with which gdb opens the core file of a dump in `folder`. */
export function gdbArguments(dump: Dump, folder: string): readonly string[] {
  const { copies, libraryPath, symbols } = dump;
  const settings =
    copies === undefined
      ? libraryPath && [`set solib-search-path ${libraryPath.join(':')}`]
      : [`set sysroot ${join(folder, copies)}`, `set solib-search-path ${join(folder, copies)}`];
  const executable = dumpedExecutablePath(dump, folder);
  const core = coreFileOf(dump, folder);
  return [
    ...(settings ?? []).flatMap((setting) => ['-iex', setting]),
    ...(symbols === undefined
      ? [executable, core]
      : ['-s', join(folder, symbols), '-e', executable, '-c', core]),
  ];
}

const coreFileOf = ({ stackImage, core }: Dump, folder: string): string => join(folder, stackImage ?? core!);

export function dumpedExecutablePath({ copies, executable }: Dump, folder: string): string {
  return copies === undefined ? executable : join(folder, copies, basename(executable));
}

const GDB_SETTINGS = [
  'auto-load off',
  'width 0',
  'print frame-arguments presence',
  'filename-display absolute',
];
const GDB_FRAME = /^#\d+ +(?:0x([\da-f]+) in )?(.+?)(?: \((?:\.\.\.)?\))?(?: at (\S.*):(\d+)| from \/.*)?$/gm;
const ELFUTILS_FRAME = /^#\d+ +0x([\da-f]+) ?(.*)(?:\n {4}(.+?):(\d+)(?::\d+)?$)?/gm;

export const UNWINDERS: readonly Unwinder[] = [
  {
    program: 'gdb',
    argumentsFor: (dump, folder) => [
      ...['-nx', '-batch', ...GDB_SETTINGS.flatMap((setting) => ['-iex', `set ${setting}`])],
      ...['-ex', `thread apply all -c backtrace ${MAX_FRAMES}`, ...gdbArguments(dump, folder)],
    ],
    parse: (output) => framesByThread(output, /^Thread \d+ \(.*?LWP (\d+).*:$/m, GDB_FRAME),
  },
  {
    program: 'eu-stack',
    argumentsFor: (dump, folder) => [
      ...['--source', '--inlines', '-n', String(MAX_FRAMES)],
      ...['--executable', dumpedExecutablePath(dump, folder), '--core', coreFileOf(dump, folder)],
    ],
    parse: (output) => framesByThread(output, /^TID (\d+):$/m, ELFUTILS_FRAME),
  },
];

/** `heading` captures a thread's id, and `frame` the address, function, file and line. */
function framesByThread(output: string, heading: RegExp, frame: RegExp): Map<number, readonly RawFrame[]> {
  const parts = output.split(heading);
  const threads = new Map<number, readonly RawFrame[]>();
  for (let index = 1; index < parts.length; index += 2) {
    const frames = [...parts[index + 1]!.matchAll(frame)].map(([, pc, name, file, line]) => ({
      pc: pc === undefined ? undefined : parseInt(pc, 16),
      function: name === '??' || name === '' ? undefined : name!.replace(/@@?GLIBC_.*/, ''),
      file,
      line: line === undefined ? undefined : Number(line),
    }));
    threads.set(Number(parts[index]), frames);
  }
  return threads;
}
