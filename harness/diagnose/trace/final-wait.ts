/** A run of a service ends with minutes of waiting for late work. Views keep that wait from burying the seconds with the faults. */
import type { Op } from '../../../history/op.ts';
import { plural } from '../../../history/wording.ts';
import type { TraceEvent } from './event.ts';

const MIN_WAIT_NS = 10e9;
/** An event is polling once it has been listed this often during the wait. */
const MAX_LISTED = 2;
/** For this long after an event that is new, even familiar ones may belong to real work. */
const ACTIVITY_NS = 20e6;
/** What differs between two polls: the numbers of an op, and timestamps. Other numbers may tell one job from another. */
const VARYING_TEXT = /^op \d+, process \d+|\d\d:\d\d:\d\d([.,]\d+)?|\b\d{10,}(\.\d+)?/g;

/** In ns. */
export interface WaitPeriod {
  readonly from: number;
  readonly until: number;
}

/** Takes all ops of a history in order. */
export class FinalWait {
  #from = Infinity;
  #until = 0;
  /** False for a run whose end is long only because its system is stuck. */
  #awaitsLateWork = false;

  push({ process, f, time }: Op): void {
    this.#until = time;
    if (process !== 'runner') return;
    if (f === 'final-reads') this.#from = Math.min(this.#from, time);
    this.#awaitsLateWork ||= ['waited', 'last-reads', 'settled-state'].includes(f);
  }

  get hasBegun(): boolean {
    return this.#from < Infinity;
  }

  /** Undefined unless the run had a long wait. */
  get period(): WaitPeriod | undefined {
    const isLong = this.#awaitsLateWork && this.#until - this.#from >= MIN_WAIT_NS;
    return isLong ? { from: this.#from, until: this.#until } : undefined;
  }
}

/** Replaces each stretch of repeated operations, messages and log lines within the wait by one event. */
export function* foldIdlePolling(
  events: Iterable<TraceEvent>,
  { from, until }: WaitPeriod,
): Generator<TraceEvent> {
  const counts = new Map<string, number>();
  let activeUntil = 0;
  const isPolling = ({ time, kind, nodes, text }: TraceEvent): boolean => {
    if (time < from || time >= until || !['op', 'message', 'log'].includes(kind)) return false;
    const shape = `${kind} ${nodes.join()} ${text.replace(VARYING_TEXT, '')}`;
    const count = (counts.get(shape) ?? 0) + 1;
    counts.set(shape, count);
    if (count === 1) activeUntil = time + ACTIVITY_NS;
    return count > MAX_LISTED && time > activeUntil;
  };

  const repeats: TraceEvent[] = [];
  for (const event of events) {
    if (isPolling(event)) repeats.push(event);
    else yield* [...fold(repeats.splice(0), event.time), event];
  }
  yield* fold(repeats, Infinity);
}

/** Keeps the events just before `next`, such as the request to which it is the answer. */
function fold(repeats: readonly TraceEvent[], next: number): readonly TraceEvent[] {
  const idle = repeats.filter(({ time }) => time < next - ACTIVITY_NS);
  if (idle.length <= MAX_LISTED) return repeats;

  const { time } = idle[0]!;
  const span = `${Math.floor(time / 1e6) / 1e3}s..${Math.ceil(idle.at(-1)!.time / 1e6) / 1e3}s`;
  const text = `… ${plural(idle.length, 'event')} of the final wait repeat earlier ones; --time ${span} lists them`;
  return [{ time, kind: 'event', nodes: [], text }, ...repeats.slice(idle.length)];
}
