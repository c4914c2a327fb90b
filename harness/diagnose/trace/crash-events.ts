/** Adds the fault of a seed of `exec --faults` to its timeline. */
import type { CrashRecord } from '../../store/crash.ts';
import type { TraceEvent } from './event.ts';

/** The recorded run goes on after a crash, because all states come from one run. The timeline ends there. */
export function withCrashEvents(
  sources: readonly Iterable<TraceEvent>[],
  { fault, explanation }: CrashRecord,
): readonly Iterable<TraceEvent>[] {
  if (explanation === undefined) return sources;
  const eventAt = (ms: number, kind: TraceEvent['kind'], text: string): TraceEvent => ({
    time: Math.round(ms * 1e6),
    kind,
    nodes: [],
    text,
  });
  const calls = fault.secondStop === undefined ? explanation.calls : [];
  const faults = explanation.moments.map(({ time, text }) => eventAt(time, 'fault', text));
  const end = fault.stop === undefined ? Infinity : (faults.at(-1)?.time ?? Infinity);
  function* untilEnd(events: Iterable<TraceEvent>): Generator<TraceEvent> {
    for (const event of events) if (event.time <= end) yield event;
  }
  return [
    ...sources.map(untilEnd),
    calls.map(({ time, number, text }) => eventAt(time, 'event', `call ${number}: ${text}`)),
    faults,
  ];
}
