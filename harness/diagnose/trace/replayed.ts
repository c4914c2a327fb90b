/** The events that the tracer lists during a replay: system calls, and the lines of a command's output. */
import { closeSync, openSync, readSync } from 'node:fs';
import { join } from 'node:path';
import { stripVTControlCharacters } from 'node:util';
import { OUTPUT_FILE, TIMELINE_FILE, type EntryOrigin, type TimelineEntry } from '../../../tracer/index.ts';
import { readLogLines } from '../../judge/logs.ts';
import { formatMilliseconds } from '../../../platform/text/text.ts';
import type { TraceEvent } from './event.ts';

/** A shorter wait is mostly the steps of other threads, in ns. */
const LONG_WAIT_NS = 1e6;
const ADDRESS_RETURNING_SYSCALLS = ['mmap', 'mremap', 'brk', 'shmat'];

/** `folder` is that of the replay. */
export function* replayedEvents(folder: string): Generator<TraceEvent> {
  let output: OutputLines | undefined;
  for (const line of readLogLines(folder, join(folder, TIMELINE_FILE))) {
    if (line === '') continue;
    const entry = JSON.parse(line) as TimelineEntry;
    if (entry.kind === 'output')
      yield* (output ??= new OutputLines(join(folder, OUTPUT_FILE))).readUpTo(entry);
    else yield createTraceEvent(entry, 'syscall', callText(entry));
  }
  if (output !== undefined) yield* output.close();
}

function createTraceEvent(entry: TimelineEntry, kind: TraceEvent['kind'], text: string): TraceEvent {
  const { time, node, kind: _, ...rest } = entry;
  return {
    time,
    kind,
    nodes: node === undefined ? [] : [node],
    text: `${formatOrigin(entry)}: ${text}`,
    ...rest,
  };
}

const formatOrigin = ({ program, pid, thread }: EntryOrigin): string => `${program}[${pid}] thread ${thread}`;

function callText(entry: Exclude<TimelineEntry, { readonly kind: 'output' }>): string {
  if (entry.kind === 'signal') return `receives ${entry.signal}`;
  if (entry.kind === 'omission') return 'makes more calls that cannot block, which are not listed';
  const { call, args, result, error, time, began } = entry;
  const value =
    result === null
      ? '?'
      : error !== undefined
        ? `-1 ${error}`
        : ADDRESS_RETURNING_SYSCALLS.includes(call)
          ? `0x${result.toString(16)}`
          : result;
  return `${call}(${args.join(', ')}) = ${value}${time - began < LONG_WAIT_NS ? '' : `, after ${formatMilliseconds((time - began) / 1e6)}`}`;
}

type OutputEntry = TimelineEntry & { readonly kind: 'output' };

/** A line belongs to the thread that completes it. */
class OutputLines {
  readonly #fd: number;
  readonly #decoder = new TextDecoder();
  #lastEntry: OutputEntry | undefined;
  #partialLine = '';

  constructor(file: string) {
    this.#fd = openSync(file, 'r');
  }

  readUpTo(growth: OutputEntry): TraceEvent[] {
    const offset = this.#lastEntry?.size ?? 0;
    const bytes = Buffer.alloc(Math.max(0, growth.size - offset));
    readSync(this.#fd, bytes, 0, bytes.length, offset);
    const lines = (this.#partialLine + this.#decoder.decode(bytes, { stream: true })).split('\n');
    this.#lastEntry = growth;
    this.#partialLine = lines.pop()!;
    return lines.map((line) => this.#createLogEvent(line));
  }

  close(): TraceEvent[] {
    closeSync(this.#fd);
    return this.#partialLine === '' ? [] : [this.#createLogEvent(this.#partialLine)];
  }

  #createLogEvent(raw: string): TraceEvent {
    const line = stripVTControlCharacters(raw).trimEnd();
    const { size: _, ...event } = createTraceEvent(this.#lastEntry!, 'log', line);
    return { ...event, line };
  }
}
