/** The faults of a run as numbered time windows, grouped by nemesis entry. */
import { isObject } from '../../../../history/json.ts';
import { FaultLog, displayedStartTime, wasActive, type Fault } from '../../../../checkers/run/faults.ts';
import type { Op } from '../../../../history/op.ts';

export interface FaultWindow {
  /** The 1-based number in start order, as used by the filter `fault=#3`. */
  readonly number: number;
  readonly lane: string;
  readonly name: string;
  /** A short description of the targets. May be empty. */
  readonly about: string;
  /** When the start was invoked, in ns. The fault may take effect at any time between `requested` and `from`. */
  readonly requested: number;
  /** Times in ns. `until` is Infinity if the fault never ended. */
  readonly from: number;
  readonly until: number;
  /** Whether the fault was observed to take effect, or undefined if that was not recorded. */
  readonly observed: boolean | undefined;
  /** Whether the fault started. If not, `problem` says why it failed or was skipped. */
  readonly wasOn: boolean;
  readonly problem: string | undefined;
}

/** Collects faults from the non-client ops of a history, which must be pushed in order. */
export class FaultCollector {
  readonly #log = new FaultLog();

  push(op: Op): void {
    this.#log.push(op);
  }

  /** Returns the faults collected so far. */
  windows(): readonly FaultWindow[] {
    return buildFaultWindows(this.#log.faults);
  }
}

function buildFaultWindows(faults: readonly Fault[]): readonly FaultWindow[] {
  return faults.map((fault, at) => ({
    number: at + 1,
    lane: fault.lane,
    name: fault.name,
    about: `${fault.description ?? describeTargets(fault)}${fault.procedure ? ` (step of ${fault.procedure.description})` : ''}`,
    requested: fault.from,
    from: fault.name === 'do' ? fault.from : displayedStartTime(fault),
    until:
      fault.endTime ??
      (wasActive(fault) || fault.outcome === 'starting' ? Infinity : displayedStartTime(fault)),
    observed: fault.tookEffect,
    wasOn: wasActive(fault),
    problem: fault.problem,
  }));
}

/** Returns the faults that were active at `time`, in ns. */
export function windowsAt(windows: readonly FaultWindow[], time: number): readonly FaultWindow[] {
  return windows.filter(({ wasOn, from, until }) => wasOn && from <= time && time <= until);
}

/** Returns a test of whether any of the faults was active at a time, for many times. */
export function createActivityTest(windows: readonly FaultWindow[]): (time: number) => boolean {
  const sorted = windows.filter(({ wasOn }) => wasOn).sort((a, b) => a.from - b.from);
  let latest = -Infinity;
  const latestEnds = sorted.map(({ until }) => (latest = Math.max(latest, until)));
  // Ops arrive in the order of time, so the next position is near the previous one.
  let started = 0;
  return (time) => {
    while (started > 0 && sorted[started - 1]!.from > time) started--;
    while (started < sorted.length && sorted[started]!.from <= time) started++;
    return started > 0 && time <= latestEnds[started - 1]!;
  };
}

/** Returns the faults whose start was in progress at `time`, in ns. */
export function faultsStartingAt(windows: readonly FaultWindow[], time: number): readonly FaultWindow[] {
  return windows.filter(({ wasOn, requested, from }) => wasOn && requested <= time && time < from);
}

/** Groups the windows by nemesis entry, keeping their order. */
export function groupWindowsByLane(
  windows: readonly FaultWindow[],
): ReadonlyMap<string, readonly FaultWindow[]> {
  const lanes = new Map<string, FaultWindow[]>();
  for (const window of windows) {
    const lane = lanes.get(window.lane);
    if (lane === undefined) lanes.set(window.lane, [window]);
    else lane.push(window);
  }
  return new Map([...lanes].sort(([a], [b]) => a.localeCompare(b, 'en', { numeric: true })));
}

function describeTargets({ targets, parameters }: Fault): string {
  if (Array.isArray(targets) && targets.length > 0) return targets.map(String).join(' ');
  return isObject(parameters)
    ? Object.entries(parameters)
        .map(([name, value]) => `${name} ${typeof value === 'string' ? value : JSON.stringify(value)}`)
        .join(', ')
    : '';
}
