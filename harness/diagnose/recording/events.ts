/** What a recorded run did in a span of time. */
import { describeLostWrites, hasLostData, parseLosses } from '../../../checkers/run/data-losses.ts';
import { getOwnProperty } from '../../../history/json.ts';
import { excerpt } from '../../../history/notation.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { describeFault } from '../../plan/faults/describe.ts';
import type { WhyEvent, WhySpan } from '../../store/why.ts';

/** Of a crowded span, the last events of each kind are kept. */
const MAX_EVENTS = { fault: 10, node: 10, log: 12, hold: 5, operation: 8 } as const;
const MAX_PRECEDING_EVENTS = { fault: 2, node: 2, log: 3, hold: 1, operation: 3 } as const;

/** A fault of a history that took effect. */
export interface StartedFault {
  readonly lane: string;
  /** The time of its invocation, in ms. */
  readonly at: number;
  /** The op that reports its start. */
  readonly op: Op;
  /** The index of its invocation. */
  readonly invocation: number;
}

export function startedFaults(history: readonly Op[]): readonly StartedFault[] {
  const invoked = new Map<Op['process'], Op>();
  return history.flatMap((op) => {
    const { process, type, f, value } = op;
    if (!String(process).startsWith('nemesis-') || !f.endsWith('.start')) return [];
    if (type === 'invoke') invoked.set(process, op);
    const hasStarted = type === 'ok' && typeof value === 'object' && value !== null && 'targets' in value;
    const { time, index } = invoked.get(process) ?? op;
    return hasStarted ? [{ lane: String(process), at: time / 1e6, op, invocation: index }] : [];
  });
}

export function historyEvents(history: readonly Op[], from: number, to: number): readonly WhyEvent[] {
  // A fault is reported after its first effects, so it is listed at its invocation.
  const started = startedFaults(history);
  const starts = new Map(started.map(({ invocation, op }) => [invocation, op]));
  const reports = new Set(started.map(({ op }) => op));
  return history.flatMap((recorded): WhyEvent[] => {
    const [at, start] = [recorded.time / 1e6, starts.get(recorded.index)];
    if (at < from || at > to || (start === undefined && reports.has(recorded))) return [];
    const op = start ?? recorded;
    const event = describeOpAsEvent(op);
    return [
      ...(event === undefined ? [] : [{ at, ...event, ...(op.node !== undefined && { node: op.node }) }]),
      ...(start === undefined ? [] : dataLossEvents(history, start, at)),
    ];
  });
}

/** Returns what a power loss undid. The history has that only at the end of the fault. */
function dataLossEvents(history: readonly Op[], start: Op, at: number): WhyEvent[] {
  const end = history.find(
    ({ index, process, type }) => index > start.index && process === start.process && type !== 'invoke',
  );
  return parseLosses(getOwnProperty(end?.value, 'evidence') ?? null)
    .filter(hasLostData)
    .map((loss) => ({
      at,
      kind: 'fault',
      node: loss.node,
      text: `lost what was not synced: ${describeLostWrites(loss)}`,
    }));
}

function describeOpAsEvent(op: Op): Pick<WhyEvent, 'kind' | 'text'> | undefined {
  const { index, process, type, f, key, value, error } = op;
  if (isClientOp(op)) {
    const words = [
      `op ${index}:`,
      type,
      f,
      key,
      value === undefined || value === null ? undefined : excerpt(value),
      error,
    ];
    return { kind: 'operation', text: words.filter((word) => word !== undefined).join(' ') };
  }
  if (process === 'host' && ['node.exited', 'node.halted'].includes(f))
    return { kind: 'node', text: `${f.slice('node.'.length)}: ${error ?? ''}` };
  const text = String(process).startsWith('nemesis-') ? describeFault(op) : undefined;
  return text === undefined ? undefined : { kind: 'fault', text };
}

/** `events` are in order of time, and may begin before `from`. */
export function buildEventSpan(events: readonly WhyEvent[], from: number): WhySpan {
  const eventsInSpan = events.filter(({ at }) => at >= from);
  const keptEvents = lastEventsByKind(eventsInSpan, MAX_EVENTS);
  const preceding = lastEventsByKind(
    events.filter(({ at }) => at < from),
    MAX_PRECEDING_EVENTS,
  );
  return { events: keptEvents, omitted: eventsInSpan.length - keptEvents.length, preceding };
}

function lastEventsByKind(
  events: readonly WhyEvent[],
  limits: Readonly<Record<WhyEvent['kind'], number>>,
): WhyEvent[] {
  const left = { ...limits };
  return events
    .toReversed()
    .filter(({ kind }) => left[kind]-- > 0)
    .reverse();
}
