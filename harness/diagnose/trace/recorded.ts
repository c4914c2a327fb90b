/** The events that a run's folder holds, so that they need no replay. `trace` lists them, and `why` quotes a few. */
import { basename, join } from 'node:path';
import { FaultLog, wasActive, type Fault } from '../../../checkers/run/faults.ts';
import { isList, getOwnProperty } from '../../../history/json.ts';
import { formatValue } from '../../../history/notation.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { formatRunTime } from '../../../platform/text/text.ts';
import { describeFault } from '../../plan/faults/describe.ts';
import { holdText, readDumps, type HeldThread } from '../../../tracer/index.ts';
import { readLogLines } from '../../judge/logs.ts';
import { timestampedLogPath } from '../../store/node-logs.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import { parseLogEntry } from '../../../platform/os/node-log.ts';
import type { DetailSpans } from './detail-spans.ts';
import type { TraceEvent } from './event.ts';
import { isSafeFile } from '../../store/run-files.ts';
import { describeAttempts } from '../../judge/story/wording.ts';
import { ownTextOf } from '../../plan/experiment-kind.ts';

/** A fault that takes effect this long after its request, as when it first looks for the leader, shows both times. */
const MIN_SHOWN_LAG_NS = 20e6;

export type HistoryEvent = TraceEvent & { readonly op: Op };

/** A fault that took effect, and the op that reports its start. */
export interface StartedFault {
  readonly fault: Fault;
  readonly op: Op;
}

export function startedFaults(history: Iterable<Op>): readonly StartedFault[] {
  const log = new FaultLog();
  const started: StartedFault[] = [];
  for (const op of history) {
    const fault = log.push(op);
    if (fault !== undefined && op.type === 'ok' && op.f.endsWith('.start') && wasActive(fault))
      started.push({ fault, op });
  }
  return started;
}

/**
 * `readOps` is called more than once, because a history says some things only when an operation completes. `orders` has
 * the `order` of each op. With `spans`, only the client operations that are open during one of them are listed.
 */
export function* historyEvents(
  readOps: () => Iterable<Op>,
  orders: readonly number[] = [],
  spans?: DetailSpans,
): Generator<HistoryEvent> {
  const answeredBy = new Map<number, string>();
  const { started, ops } =
    spans === undefined
      ? { started: startedFaults(notingNodes(readOps(), answeredBy)), ops: readOps() }
      : selectOps(readOps(), spans);
  const faultStarts = new Map(started.map(({ fault, op }) => [fault.index, op]));
  const shownIndices = new Set(started.map(({ op }) => op.index));
  const targets = new Map<Op['process'], readonly string[]>();
  const invocations = new Map<Op['process'], Op>();
  for (const recorded of ops) {
    if (shownIndices.has(recorded.index)) continue;
    // A fault is reported after its first effects, so it is listed at its invocation.
    const op = faultStarts.get(recorded.index) ?? recorded;
    const { time, node = answeredBy.get(op.index) } = recorded;
    const nodes = node === undefined ? [] : [node];
    const order = orders[recorded.index];
    if (op.type === 'invoke') invocations.set(op.process, op);
    const ownText = ownTextOf(op, invocations.get(op.process));
    if (isClientOp(op)) yield { time, kind: 'op', nodes, text: operationText(op, ownText), op, order };
    else if (isFault(op)) {
      // Only the start of a fault names its targets.
      const listed = getOwnProperty(op.value, 'targets');
      if (op.f.endsWith('.start')) targets.set(op.process, isList(listed) ? listed.map(String) : []);
      const text = describeFault(op);
      const lag =
        op.time - time < MIN_SHOWN_LAG_NS ? '' : ` (requested; in effect by ${formatRunTime(op.time / 1e6)})`;
      if (text !== undefined)
        yield { time, kind: 'fault', nodes: targets.get(op.process) ?? [], text: text + lag, op, order };
    } else
      yield {
        time,
        kind: op.f === 'node.status' ? 'status' : 'event',
        nodes,
        text: ownText ?? joinParts(op.f, valueText(op), op.error),
        op,
        order,
      };
  }
}

/** Reads the history only once, because the selected ops are few enough to keep. */
function selectOps(
  history: Iterable<Op>,
  spans: DetailSpans,
): { readonly started: readonly StartedFault[]; readonly ops: readonly Op[] } {
  const ops: Op[] = [];
  const open = new Map<Op['process'], Op>();
  for (const op of history) {
    if (!isClientOp(op)) ops.push(op);
    else if (op.type === 'invoke') open.set(op.process, op);
    else {
      const invocation = open.get(op.process);
      open.delete(op.process);
      if (invocation !== undefined && spans.overlaps(invocation.time, op.time)) ops.push(invocation, op);
    }
  }

  for (const invocation of open.values()) ops.push(invocation);
  ops.sort((a, b) => a.index - b.index);
  return { started: startedFaults(ops), ops };
}

/** Notes which node answered each operation, by the index of its invocation. */
function* notingNodes(ops: Iterable<Op>, answeredBy: Map<number, string>): Generator<Op> {
  const open = new Map<Op['process'], number>();
  for (const op of ops) {
    const invocation = open.get(op.process);
    if (op.type === 'invoke') open.set(op.process, op.index);
    else if (open.delete(op.process) && op.node !== undefined && isClientOp(op))
      answeredBy.set(invocation!, op.node);
    yield op;
  }
}

const isFault = ({ process }: Op): boolean => String(process).startsWith('nemesis');

function operationText(op: Op, ownText: string | undefined): string {
  const { index, process, type, f, key, error, attempts } = op;
  if (ownText !== undefined) return `op ${index}: ${ownText}`;
  return joinParts(
    `op ${index}, process ${process}:`,
    type,
    f,
    key,
    valueText(op),
    error && `(${error})`,
    attempts && `· ${describeAttempts(attempts)}`,
  );
}

const valueText = ({ value }: Op): string | undefined =>
  value === undefined ? undefined : formatValue(value);
const joinParts = (...parts: readonly (string | undefined)[]): string => parts.filter(Boolean).join(' ');

/** `epoch` is the logs' time at the start of the run, in ms. */
export function* logEvents(run: RunFolder, node: string, epoch: number): Generator<TraceEvent> {
  const file = timestampedLogPath(join(run.nodes, node));
  for (const line of isSafeFile(run.path, file) ? readLogLines(run.path, file) : []) {
    const entry = parseLogEntry(line);
    if (entry === undefined) continue;
    const { time, event, data } = entry;
    const text = data === undefined ? event : `${event} ${JSON.stringify(data)}`;
    // A time since 1970 has too few digits left for more than µs.
    yield { time: Math.max(0, Math.round((time - epoch) * 1e3) * 1e3), kind: 'log', nodes: [node], text };
  }
}

export function holdEvents(held: readonly HeldThread[] = []): TraceEvent[] {
  return held
    .map((heldThread): TraceEvent => {
      const { time, hold, pid, thread, lasted, location } = heldThread;
      return {
        time: Math.round(time * 1e6),
        kind: 'hold',
        nodes: hold.node === undefined ? [] : [hold.node],
        text: holdText(heldThread),
        pid,
        thread,
        duration: Math.round(lasted * 1e6),
        location,
      };
    })
    .sort((one, other) => one.time - other.time);
}

export function dumpEvents(folder: string): TraceEvent[] {
  return readDumps(folder).map(({ time, step, node, executable, pid, event }) => ({
    time: Math.round(time * 1e6),
    kind: 'event',
    nodes: node === undefined ? [] : [node],
    text: `${basename(executable)} (process ${pid}) ${event}`,
    step,
    pid,
  }));
}
