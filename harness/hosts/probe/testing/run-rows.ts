/**
 * Runs the test cases (rows) of all faults one after another, in one run. In real time, each fault lasts until the
 * probe nodes have made the expected observations, so a busy machine only makes the run longer. In virtual time, each
 * fault has a fixed window.
 */
import { expect, vi } from 'vitest';
import type { Op } from '../../../../history/op.ts';
import type { NemesisEntry } from '../../../../nemesis/faults/index.ts';
import type { RunHandle } from '../../../run/plan/live.ts';
import { hosts, type HostName } from '../../registry.ts';
import { ProbeRun, type Observation } from './probe-run.ts';
import {
  receivedMessages,
  checkAfter,
  checkDuring,
  observedDurations,
  type FaultEntry,
  type FaultTestRow,
} from './row.ts';
import { observationsInWindow, type ProbeObservations, type FaultWindow } from './seen.ts';

const MAX_ROUNDS = 10;
/** Rounds in virtual time are scheduled in advance, and the seed fixes their outcome. */
const VIRTUAL_ROUNDS = 3;
const POLL_OPTIONS = { timeout: 60_000, interval: 200 };
/** Virtual time in ms: the duration of each fault, and of the pause after it. */
const FAULT_DURATION_MS = 1500;
const PREPARATION_MS = 100;
const UNBOUNDED_WINDOW = { stoppingAt: Infinity, stoppedAt: Infinity, nextRequestedAt: Infinity };

export interface FaultTableResult {
  /** The error of each row that failed. */
  readonly errors: ReadonlyMap<FaultTestRow, unknown>;
  /** What the probe saw before the first fault, presented as if a fault had been active. */
  readonly control: ProbeObservations;
}

export async function runRows(host: HostName, rows: readonly FaultTestRow[]): Promise<FaultTableResult> {
  const probe = new ProbeRun(host);
  try {
    return await (hosts[host].isVirtual ? runInVirtualTime : runInRealTime)(probe, rows);
  } finally {
    probe.remove();
  }
}

/** Calls `round` until the row's `once` check holds. Returns the error if the row fails. */
async function retryRow(
  row: FaultTestRow,
  rounds: number,
  round: (index: number) => Promise<ProbeObservations>,
): Promise<unknown> {
  try {
    for (let index = 0; ; index++) {
      const seen = await round(index);
      try {
        row.checkAfterSomeRound?.(seen);
        return undefined;
      } catch (error) {
        if (index + 1 === rounds) throw error;
      }
    }
  } catch (error) {
    return error;
  }
}

/** The machine's monotonic time in ms. The probe nodes read the same clock. */
const monotonicMs = (): number => Number(process.hrtime.bigint()) / 1e6;

async function runInRealTime(probe: ProbeRun, rows: readonly FaultTestRow[]): Promise<FaultTableResult> {
  // List the faults in the plan so that the host prepares for them, but schedule them after the test has ended.
  const entries = [...new Set(rows.flatMap(({ prepare, entry }) => (prepare ? [prepare, entry] : [entry])))];
  const nemesis = entries.map((entry) => ({ ...entry, after: '20m', every: '10m', for: '1s' }));
  const plan = await probe.plan({ nemesis, time: '60m' });
  const resolved = (entry: FaultEntry): NemesisEntry => plan.nemesis[entries.indexOf(entry)]!;
  const stop = new AbortController();
  const steps: { readonly op: Op; readonly at: number }[] = [];
  let onHandle: (handle: RunHandle) => void;
  const handed = new Promise<RunHandle>((resolve) => (onHandle = resolve));
  const running = probe.run(plan, {
    signal: stop.signal,
    onEvent: (event) =>
      event.kind === 'fault' && event.op.type !== 'invoke' && steps.push({ op: event.op, at: monotonicMs() }),
    liveControl: { onHandle: (handle) => onHandle(handle) },
  });
  const until = (
    window: FaultWindow,
    check: (probeObservations: ProbeObservations) => void,
  ): Promise<ProbeObservations> =>
    vi.waitFor(() => {
      const seen = observationsInWindow(window, hosts[probe.host], probe.observations(), probe.history());
      check(seen);
      return seen;
    }, POLL_OPTIONS);
  const nextStep = () => vi.waitUntil(() => steps.shift(), { ...POLL_OPTIONS, interval: 10 });

  async function apply(
    handle: RunHandle,
    entry: FaultEntry,
    check?: (probeObservations: ProbeObservations) => void,
  ): Promise<FaultWindow> {
    const requestedAt = monotonicMs();
    await vi.waitUntil(() => handle.startFault(resolved(entry)), POLL_OPTIONS);
    const { op: start, at: startedAt } = await nextStep();
    expect(start).toMatchObject({ type: 'ok' });
    const active: FaultWindow = { ...UNBOUNDED_WINDOW, requestedAt, startedAt, ops: [start.index, Infinity] };
    const failure =
      check &&
      (await until(active, check).then(
        () => undefined,
        (error: unknown) => error,
      ));
    const stoppingAt = monotonicMs();
    handle.healFault();
    const { op: end, at: stoppedAt } = await nextStep();
    if (failure !== undefined) throw failure;
    expect(end, JSON.stringify(end.value)).toMatchObject({ value: { observed: true } });
    return { ...active, stoppingAt, stoppedAt };
  }

  try {
    const handle = await Promise.race([
      handed,
      running.then(() => Promise.reject(new Error('the run ended'))),
    ]);
    const startedAt = monotonicMs();
    const control = await until(
      { ...UNBOUNDED_WINDOW, requestedAt: startedAt, startedAt, ops: [0, Infinity] },
      checkFaultFreePeriod,
    );
    const errors = new Map<FaultTestRow, unknown>();
    for (const row of rows) {
      const error = await retryRow(row, MAX_ROUNDS, async () => {
        if (row.prepare !== undefined) await apply(handle, row.prepare);
        const window = await apply(handle, row.entry, (seen) => checkDuring(row, seen));
        return until(window, (seen) => checkAfter(row, seen));
      });
      if (error !== undefined) errors.set(row, error);
    }
    return { errors, control };
  } finally {
    stop.abort();
    await running;
  }
}

/**
 * Checks the control period, which has no fault: the system must be healthy for as long as the shortest fault lasts.
 */
function checkFaultFreePeriod(probeObservations: ProbeObservations): void {
  checkDuring(
    { checkDuring: () => expect(probeObservations.completions.some(({ type }) => type === 'ok')).toBe(true) },
    probeObservations,
  );
  expect(receivedMessages(probeObservations, 'during', 'n1', 'n2')).not.toEqual([]);
  // On a busy machine, everything may be slow for a while.
  const syncs = probeObservations.during('n1', 'sync');
  for (const timed of [
    receivedMessages(probeObservations, 'during', 'n1', 'n2'),
    ...(syncs.length > 0 ? [syncs] : []),
  ])
    expect(Math.min(...observedDurations(timed))).toBeLessThan(70);
}

async function runInVirtualTime(probe: ProbeRun, rows: readonly FaultTestRow[]): Promise<FaultTableResult> {
  const nemesis: object[] = [];
  let time = FAULT_DURATION_MS;
  /** Returns the lane of the entry. */
  const schedule = (entry: FaultEntry, duration: number): number => {
    nemesis.push({ ...entry, after: `${time}ms`, for: `${duration}ms`, every: '60m' });
    time += 2 * duration;
    return nemesis.length - 1;
  };
  const rounds = rows.map(({ prepare, entry, checkAfterSomeRound }) =>
    Array.from({ length: checkAfterSomeRound ? VIRTUAL_ROUNDS : 1 }, () => {
      if (prepare !== undefined) schedule(prepare, PREPARATION_MS);
      return schedule(entry, FAULT_DURATION_MS);
    }),
  );
  const plan = await probe.plan({ nemesis, time: `${time}ms` });
  await probe.run(plan, { signal: new AbortController().signal, onEvent: () => {} });
  const history = probe.history();
  const observations = probe.observations();
  const origin = historyClockOrigin(history, observations);
  const earliest = (op: Op | undefined): number => (op ? origin.min + op.time / 1e6 : Infinity);
  const latest = (op: Op): number => origin.max + op.time / 1e6;
  const stepsOf = (lane: number): Op[] => history.filter((op) => op.process === `nemesis-${lane}`);
  const observationsOf = (window: FaultWindow): ProbeObservations =>
    observationsInWindow(window, hosts[probe.host], observations, history);

  const errors = new Map<FaultTestRow, unknown>();
  for (const [index, row] of rows.entries()) {
    const error = await retryRow(row, VIRTUAL_ROUNDS, async (round) => {
      const lane = rounds[index]![round]!;
      const [request, start, stop, end] = stepsOf(lane) as [Op, Op, Op, Op];
      expect(end).toMatchObject({ value: { observed: true } });
      const seen = observationsOf({
        requestedAt: earliest(request),
        startedAt: latest(start),
        stoppingAt: earliest(stop),
        stoppedAt: latest(end),
        nextRequestedAt: earliest(stepsOf(lane + 1)[0]),
        ops: [start.index, stop.index],
      });
      checkDuring(row, seen);
      checkAfter(row, seen);
      return seen;
    });
    if (error !== undefined) errors.set(row, error);
  }
  const first = stepsOf(0)[0]!;
  const start = latest(history[0]!);
  const end = earliest(first);
  const control = observationsOf({
    requestedAt: start,
    startedAt: start,
    stoppingAt: end,
    stoppedAt: end,
    nextRequestedAt: end,
    ops: [0, first.index],
  });
  checkFaultFreePeriod(control);
  return { errors, control };
}

/**
 * Returns bounds for the time on the probe's clock at which the history's clock was zero. The bounds follow from the
 * probe receiving each put between the put's invocation and its completion.
 */
function historyClockOrigin(
  history: readonly Op[],
  observations: readonly Observation[],
): { min: number; max: number } {
  const firstFault = history.findIndex(({ process }) => String(process).startsWith('nemesis'));
  const puts = new Map(
    observations.filter(({ kind }) => kind === 'put').map(({ text, ended }) => [text, ended]),
  );
  const offsets = (type: string): number[] =>
    history.slice(0, firstFault).flatMap((op) => {
      const seen = op.f === 'put' && op.type === type ? puts.get(`${op.key}=${String(op.value)}`) : undefined;
      return seen === undefined ? [] : [seen - op.time / 1e6];
    });
  return { min: Math.max(...offsets('ok')), max: Math.min(...offsets('invoke')) };
}
