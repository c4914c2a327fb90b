/** Implements `faultline trace`. */
import chalk from 'chalk';
import { setImmediate } from 'node:timers/promises';
import { CLIENTS } from '../../../../nemesis/host.ts';
import type { Recording } from '../../../diagnose/debug/recording.ts';
import { createScratch } from '../../../diagnose/debug/scratch.ts';
import {
  DEFAULT_KINDS,
  mergeByTime,
  type Kind,
  type TraceEvent,
} from '../../../diagnose/debug/timeline/event.ts';
import {
  dumpEvents,
  historyEvents,
  holdEvents,
  logEvents,
} from '../../../diagnose/debug/timeline/recorded.ts';
import { replayedEvents } from '../../../diagnose/debug/timeline/replayed.ts';
import { compareRuns, type TimelineOptions } from '../../../../tracer/index.ts';
import { SetupError } from '../../../../platform/node/setup-error.ts';
import { logEpochOf } from '../../../store/log-epoch.ts';
import { listNodes } from '../../../store/node-logs.ts';
import { readVerdict } from '../../../store/read-verdict.ts';
import { findRunFolder, type RunFolder } from '../../../store/run-folder.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { listenForInterruption } from '../../interruption.ts';
import { stderr, stdout } from '../../output.ts';
import { comparisonLines } from '../../../views/terminal/comparison-lines.ts';
import { openRecording } from '../../shared/traced-recording.ts';

export interface TraceOptions {
  readonly node?: readonly string[];
  /** In ms. */
  readonly time?: { readonly from: number; readonly until?: number };
  readonly kind?: readonly Kind[];
  readonly syscalls?: boolean;
  readonly json?: boolean;
}

const LINES_PER_WRITE = 500;
const COLOUR_BY_KIND: Partial<Record<Kind, (text: string) => string>> = {
  fault: chalk.yellow,
  hold: chalk.magenta,
  event: chalk.red,
  syscall: chalk.dim,
};

export async function trace(path: string, options: TraceOptions): Promise<ExitCode> {
  const kinds = [
    ...(options.kind ?? DEFAULT_KINDS),
    ...(options.syscalls === true ? (['syscall'] as const) : []),
  ];
  const run = findRunFolder(path);
  const nodes = run === undefined ? [] : listNodes(run.nodes);
  const unknown = options.node?.find((node) => !nodes.includes(node) && node !== CLIENTS);
  if (run !== undefined && unknown !== undefined && nodes.length > 0)
    throw new SetupError(`the run has no node ${unknown}; its nodes are ${nodes.join(', ')}`);
  const width = Math.max(0, ...nodes.map(({ length }) => length));
  const print = (sources: readonly Iterable<TraceEvent>[], signal?: AbortSignal): Promise<void> =>
    printEvents(mergeByTime(sources), { ...options, kind: kinds }, width, signal);
  if (run !== undefined && !kinds.includes('syscall'))
    return print(recordedEventStreams(run, nodes)).then(() => EXIT.met);

  const scratch = createScratch();
  const { signal, dispose } = listenForInterruption((line) => stderr.line(line));
  let recording: Recording | undefined;
  try {
    recording = await openRecording(path, scratch.runs);
    if (recording === undefined) return EXIT.usage;
    if (run === undefined && options.node !== undefined) throw new SetupError('a seed of exec has no nodes');
    const timeline = { hasCalls: kinds.includes('syscall'), nodes: options.node, ...options.time };
    const recorded = recording.folder;
    const isExact = await withExactReplay(recording, timeline, signal, (folder) => {
      // The holds of a replay have their functions and lines.
      const sources =
        run === undefined ? [holdEvents(folder), dumpEvents(recorded)] : recordedEventStreams(run, nodes);
      return print([replayedEvents(folder), ...sources], signal);
    });
    return signal.aborted ? EXIT.interrupted : isExact ? EXIT.met : EXIT.unknown;
  } catch (error) {
    if (signal.aborted) return EXIT.interrupted;
    throw error;
  } finally {
    await recording?.close();
    dispose();
    scratch.remove();
  }
}

/** Calls `use` with the folder of a replay. Returns false, and says why, if the replay differs from the recording. */
async function withExactReplay(
  recording: Recording,
  timeline: TimelineOptions,
  signal: AbortSignal,
  use: (folder: string) => Promise<void>,
): Promise<boolean> {
  if (stderr.isTerminal) stderr.status('replaying the run');
  const comparison = await recording.replay({ timeline }, signal, async (folder) => {
    if (stderr.isTerminal) stderr.status('');
    signal.throwIfAborted();
    const compared = compareRuns(recording.folder, folder);
    if (compared?.isExact === true) await use(folder);
    return compared;
  });
  if (comparison?.isExact === true) return true;
  if (recording.useOwnVariables()) return withExactReplay(recording, timeline, signal, use);
  if (comparison !== undefined) stderr.lines(comparisonLines(comparison, 'the recording'));
  stderr.line('The events of another run would mislead, so none are listed.');
  return false;
}

function recordedEventStreams(run: RunFolder, nodes: readonly string[]): readonly Iterable<TraceEvent>[] {
  const read = readVerdict(run.verdict);
  if (!('verdict' in read))
    throw new SetupError(read.isMissing ? `${run.path} ${read.problem}` : read.problem);
  const epoch = logEpochOf(run.path, read.verdict) ?? 0;
  return [
    holdEvents(run.path),
    dumpEvents(run.path),
    historyEvents(run),
    ...nodes.map((node) => logEvents(run, node, epoch)),
  ];
}

async function printEvents(
  events: Iterable<TraceEvent>,
  { node, time, kind, json }: TraceOptions,
  width: number,
  signal: AbortSignal | undefined,
): Promise<void> {
  const { from = 0, until = Infinity } = time ?? {};
  const batch: TraceEvent[] = [];
  const flush = (): void =>
    json === true
      ? stdout.jsonLines(batch.splice(0))
      : stdout.printProgramOutput(
          batch
            .splice(0)
            .map((event) => formatEvent(event, width))
            .join('\n'),
        );
  let shownCount = 0;
  for (const event of events) {
    // A fault or an event without nodes concerns them all.
    const isOfNode =
      node === undefined ||
      event.nodes.some((eventNode) => node.includes(eventNode)) ||
      (event.nodes.length === 0 && event.kind !== 'op');
    if (!isOfNode || !kind!.includes(event.kind) || event.time < from * 1e6 || event.time > until * 1e6)
      continue;
    shownCount++;
    if (batch.push(event) < LINES_PER_WRITE) continue;
    flush();
    await setImmediate();
    if (stdout.isPipeClosed || signal?.aborted === true) return;
  }
  if (batch.length > 0) flush();
  if (shownCount === 0) stderr.line('no event matches');
}

function formatEvent({ time, kind, nodes, text, step }: TraceEvent, width: number): string {
  const columns = [
    `${(time / 1e9).toFixed(6)} s`.padStart(12),
    ...(width === 0 ? [] : [(nodes.length === 1 ? nodes[0]! : '').padEnd(width)]),
    kind.padEnd(7),
  ];
  const line = printableLine(
    `${columns.join('  ')}  ${step === undefined ? '' : `step ${step}, `}${text.replaceAll('\t', '  ')}`,
  );
  return COLOUR_BY_KIND[kind]?.(line) ?? line;
}
