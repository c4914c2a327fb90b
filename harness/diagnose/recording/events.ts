/** Chooses and shortens the events of a run's timeline that `why` shows for a span of time. */
import { describeLostWrites, hasLostData, parseLosses } from '../../../checkers/run/data-losses.ts';
import { excerpt } from '../../../history/notation.ts';
import type { Op } from '../../../history/op.ts';
import type { HeldThread } from '../../../tracer/index.ts';
import type { WhyEvent, WhySpan } from '../../store/why.ts';
import {
  historyEvents,
  holdEvents,
  startedFaults,
  type HistoryEvent,
  type StartedFault,
} from '../trace/recorded.ts';

/** Of a crowded span, the last events of each kind are kept. */
const MAX_EVENTS = { fault: 10, node: 10, log: 12, hold: 5, operation: 8 } as const;
const MAX_PRECEDING_EVENTS = { fault: 2, node: 2, log: 3, hold: 1, operation: 3 } as const;

/** Times are in ms. */
export function eventsBetween(
  from: number,
  to: number,
  held: readonly HeldThread[] | undefined,
  history: readonly Op[] = [],
): readonly WhyEvent[] {
  const isInSpan = ({ time }: { readonly time: number }): boolean => time / 1e6 >= from && time / 1e6 <= to;
  const events = holdEvents(held)
    .filter(isInSpan)
    .map(({ time, text }): WhyEvent => ({ at: time / 1e6, kind: 'hold', text }));
  for (const event of historyEvents(() => history)) {
    const brief = isInSpan(event) ? briefly(event) : undefined;
    const { node } = event.op;
    if (brief !== undefined)
      events.push({ at: event.time / 1e6, ...brief, ...(node !== undefined && { node }) });
  }
  const losses = startedFaults(history)
    .filter(({ fault }) => isInSpan({ time: fault.from }))
    .flatMap(dataLossEvents);
  return [...events, ...losses].sort((a, b) => a.at - b.at);
}

function dataLossEvents({ fault }: StartedFault): WhyEvent[] {
  return parseLosses(fault.evidence)
    .filter(hasLostData)
    .map((loss) => ({
      at: fault.from / 1e6,
      kind: 'fault',
      node: loss.node,
      text: `lost what was not synced: ${describeLostWrites(loss)}`,
    }));
}

function briefly({ kind, text, op }: HistoryEvent): Pick<WhyEvent, 'kind' | 'text'> | undefined {
  const { index, process, type, f, key, value = null, error } = op;
  if (kind === 'op') {
    const words = [`op ${index}:`, type, f, key, value === null ? undefined : excerpt(value), error];
    return { kind: 'operation', text: words.filter((word) => word !== undefined).join(' ') };
  }
  if (f === 'node.exited' || f === 'node.halted')
    return { kind: 'node', text: `${f.slice('node.'.length)}: ${error ?? ''}` };
  // The process `nemesis` only records the final heal.
  return kind === 'fault' && process !== 'nemesis' ? { kind, text } : undefined;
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
