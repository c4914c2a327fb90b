/** What a recorded run did in a span of time. */
import { excerpt } from '../../history/notation.ts';
import { isClientOp, type Op } from '../../history/op.ts';
import { describeFault } from '../faults/describe.ts';
import { holdText } from '../hosts/lockstep/holds/hold-text.ts';
import type { HeldThread } from '../hosts/lockstep/holds/hold.ts';
import type { WhyEvent, WhySpan } from '../store/why.ts';
import { startedFaults } from './fault-factors.ts';

/** Of a crowded span, the last events of each kind are kept. */
const MAX_EVENTS = { fault: 10, node: 10, log: 20, hold: 5, operation: 8 } as const;
const MAX_PRECEDING_EVENTS = { fault: 2, node: 2, log: 3, hold: 1, operation: 3 } as const;

export function historyEvents(history: readonly Op[], from: number, to: number): readonly WhyEvent[] {
  // A fault acts between its invocation and the op that reports it.
  const starts = new Map(startedFaults(history).map(({ op, at }) => [op, at]));
  return history.flatMap((op): WhyEvent[] => {
    const at = starts.get(op) ?? op.time / 1e6;
    const event = at >= from && at <= to ? eventOf(op) : undefined;
    return event === undefined ? [] : [{ at, ...event, ...(op.node !== undefined && { node: op.node }) }];
  });
}

function eventOf(op: Op): Pick<WhyEvent, 'kind' | 'text'> | undefined {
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

export function holdEvents(held: readonly HeldThread[], from: number, to: number): readonly WhyEvent[] {
  return held
    .filter(({ time }) => time >= from && time <= to)
    .map((one) => ({ at: one.time, kind: 'hold', text: holdText(one) }));
}

/** `events` are in order of time, and may begin before `from`. */
export function spanOf(events: readonly WhyEvent[], from: number): WhySpan {
  const within = events.filter(({ at }) => at >= from);
  const kept = lastOf(within, MAX_EVENTS);
  const preceding = lastOf(
    events.filter(({ at }) => at < from),
    MAX_PRECEDING_EVENTS,
  );
  return { events: kept, omitted: within.length - kept.length, preceding };
}

function lastOf(events: readonly WhyEvent[], limits: Readonly<Record<WhyEvent['kind'], number>>): WhyEvent[] {
  const left = { ...limits };
  return events
    .toReversed()
    .filter(({ kind }) => left[kind]-- > 0)
    .reverse();
}
