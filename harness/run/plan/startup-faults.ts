/** Injects the faults of a plan's `startup` while its host starts. */
import type { Entry, Recorder } from '../../../history/recorder.ts';
import { createBranching } from '../../../nemesis/branching.ts';
import { runNemesis } from '../../../nemesis/index.ts';
import type { HostOptions } from '../../hosts/host.ts';
import type { Timeline } from '../../hosts/timeline.ts';
import type { Plan } from '../../plan/index.ts';
import { STARTUP_MS } from '../../plan/schema/startup-field.ts';
import { ClientHolds } from './load/client-holds.ts';
import type { RunEvent } from './events.ts';
import { deriveStreamSeed } from './seeds.ts';

interface RecordingContext {
  readonly timeline: Timeline;
  readonly history: Recorder;
  readonly onEvent: (event: RunEvent) => void;
}

/** Returns the host option `runStartupPhase`. The faults of a phase are healed before the phase counts as complete. */
export function startupFaults(
  plan: Plan,
  { timeline, history, onEvent }: RecordingContext,
): HostOptions['runStartupPhase'] {
  // The lanes are numbered after those of the workload's faults.
  let lanes = plan.nemesis.length + (plan.schedule?.length ?? 0);
  return async (phase, host, work) => {
    const entries = plan.startup?.[phase] ?? [];
    if (entries.length === 0) return work();
    const start = timeline.now();
    const firstLane = lanes;
    const endController = new AbortController();
    lanes += entries.length;
    const faults = runNemesis({
      entries,
      firstLane,
      seed: deriveStreamSeed(plan, 'faults', phase),
      host,
      branching: createBranching(plan.branches, () => timeline.now()),
      clients: new ClientHolds(0, () => undefined),
      time: STARTUP_MS,
      clock: {
        now: () => timeline.now() - start,
        sleepUntil: (ms, signal) => timeline.sleepUntil(start + ms, signal),
      },
      record(entry: Entry) {
        // Checkers take `heal` for the end of all faults of the run.
        if (entry.f !== 'heal') onEvent({ kind: 'fault', op: history.record(entry) });
      },
      signal: endController.signal,
    });
    await Promise.all([faults, work().finally(() => endController.abort('over'))]);
  };
}
