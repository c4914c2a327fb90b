/** Implements `faultline trace`. */
import { setImmediate } from 'node:timers/promises';
import { locateRecording } from '../../../diagnose/recording/locate.ts';
import type { AnyRecording } from '../../../diagnose/recording/open.ts';
import { untilExact } from '../../../diagnose/recording/recording.ts';
import { DEFAULT_KINDS, type Kind, type TraceEvent } from '../../../diagnose/trace/event.ts';
import {
  nodesOf,
  replayTimeline,
  storedTimeline,
  type EventFilter,
} from '../../../diagnose/trace/timeline.ts';
import { recordedBuildLines } from '../../../views/terminal/change-lines.ts';
import { divergenceLines } from '../../../views/terminal/comparison-lines.ts';
import { formatEvent } from '../../../views/terminal/trace-lines.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stderr, stdout } from '../../output.ts';
import { withRecording } from '../with-recording.ts';
import { interruptibly } from '../../interruption.ts';
import { hasTracedWrites, readRunEvents } from '../../../diagnose/trace/run-events.ts';
import { isStatus } from '../../../diagnose/trace/states.ts';
import { FinalWait, foldIdlePolling, type WaitPeriod } from '../../../diagnose/trace/final-wait.ts';
import { readHistory } from '../../../../history/reader.ts';

export interface TraceOptions extends Omit<EventFilter, 'kinds'> {
  readonly kind?: readonly Kind[];
  readonly syscalls?: boolean;
  readonly json?: boolean;
}

const LINES_PER_WRITE = 500;

export async function trace(path: string, options: TraceOptions): Promise<ExitCode> {
  const { kind = DEFAULT_KINDS, syscalls, json = false } = options;
  const filter: EventFilter = { ...options, kinds: syscalls === true ? [...kind, 'syscall'] : kind };
  const stored = locateRecording(path, options);
  const width = Math.max(
    0,
    ...(stored.kind === 'plan' ? nodesOf(stored.run, filter) : []).map(({ length }) => length),
  );
  const mayFold = stored.kind === 'plan' && !json && options.time === undefined;
  const wait = mayFold ? finalWaitOf(stored.run.history) : undefined;
  const print = (events: Iterable<TraceEvent>, signal?: AbortSignal): Promise<void> =>
    printEvents(wait ? foldIdlePolling(events, wait) : events, json, width, signal);

  const wants = (wanted: Kind): boolean => filter.kinds.includes(wanted);
  if (stored.kind === 'plan' && !wants('syscall') && !(wants('message') && hasTracedWrites(stored.run))) {
    if (filter.kinds.every((one) => DEFAULT_KINDS.includes(one)))
      return print(storedTimeline(stored.run, filter)).then(() => EXIT.met);
    return interruptibly(async (signal) => {
      const { events, gaps } = await readRunEvents(stored.run, { ...filter, mayExecute: true, signal });
      await print(events, signal);
      stderr.lines(gaps);
      return EXIT.met;
    });
  }
  return withRecording(path, { needsTracer: true }, (recording) =>
    interruptibly(async (signal) => {
      const showStatus = (text: string): void => (stderr.isTerminal ? stderr.status(text) : undefined);
      stderr.lines(recordedBuildLines(recording));
      showStatus('replaying the run');
      if (await missesFault(recording, signal).finally(() => showStatus(''))) {
        stderr.line(
          'The recorded fault does not cause its finding here, so no events are listed; "faultline replay" says why.',
        );
        return EXIT.unknown;
      }
      const comparison = await replayTimeline(recording, filter, signal, (events) => {
        showStatus('');
        return print(events, signal);
      }).finally(() => showStatus(''));
      if (comparison?.isExact === true) return EXIT.met;
      stderr.lines([
        ...(comparison ? divergenceLines(comparison, recording) : []),
        'The events of another run would mislead, so none are listed.',
      ]);
      return EXIT.unknown;
    }),
  );
}

function finalWaitOf(history: string): WaitPeriod | undefined {
  const wait = new FinalWait();
  for (const op of readHistory(history)) wait.push(op);
  return wait.period;
}

/** The hash of a run does not cover the results of its calls, so the same steps can make other file operations. */
async function missesFault(recording: AnyRecording, signal: AbortSignal): Promise<boolean> {
  const [finding] = recording.findings;
  if (recording.kind !== 'seed' || recording.seed.crash === undefined || finding === undefined) return false;
  const recurs = async (): Promise<boolean> =>
    (await recording.experiment(recording.recordedCase, { signal })).outcomeOf(finding) === 'failed';
  return !(await untilExact(recording, recurs, Boolean));
}

async function printEvents(
  events: Iterable<TraceEvent>,
  json: boolean,
  width: number,
  signal?: AbortSignal,
): Promise<void> {
  const batch: TraceEvent[] = [];
  const flush = (): void =>
    json
      ? stdout.jsonLines(batch.splice(0))
      : stdout.printProgramOutput(
          batch
            .splice(0)
            .map((event) => formatEvent(event, width))
            .join('\n'),
        );
  let isEmpty = true;
  for (const event of events) {
    if (!json && isStatus(event) && event.changed.length === 0) continue;
    isEmpty = false;
    if (batch.push(event) < LINES_PER_WRITE) continue;
    flush();
    await setImmediate();
    if (stdout.isPipeClosed || signal?.aborted === true) return;
  }
  if (batch.length > 0) flush();
  if (isEmpty) stderr.line('no event matches');
}
