/** `debug` for a test that ran as WebAssembly. gdb cannot read that, so the runtime itself prints its goroutines. */
import { SetupError } from '../../../platform/node/setup-error.ts';
import { formatRunTime, formatWithCommas } from '../../../platform/text/text.ts';
import type { RerunComparison } from '../recording/recording.ts';
import type { TimedReplay, WasmRecording } from '../recording/wasm-seed.ts';
import type { StopPointOptions } from './stop-point.ts';

export interface GoroutineDump {
  readonly comparison: RerunComparison;
  /** Such as `before step 12, at 0.004 s`. */
  readonly moment: string;
  readonly stacks: string;
}

export async function dumpGoroutines(
  recording: WasmRecording,
  options: StopPointOptions,
  signal: AbortSignal,
): Promise<GoroutineDump> {
  const replay = await recording.timedReplay(signal);
  const step = chosenStep(recording, replay, options);
  const moment = `before step ${formatWithCommas(step)}, at ${formatRunTime(replay.stepTimes[step - 1]! / 1e6)}`;
  return { comparison: replay.comparison, moment, stacks: await recording.goroutinesAt(step, signal) };
}

/** Defaults to the step that printed the failure. */
function chosenStep(
  { seed }: WasmRecording,
  { stepTimes, lines }: TimedReplay,
  { at, step }: StopPointOptions,
): number {
  const last = stepTimes.length;
  if (last === 0)
    throw new SetupError('the test ended before any goroutine blocked, so it has no moment to stop at');
  if (step !== undefined && step > last)
    throw new SetupError(`the run has only ${formatWithCommas(last)} steps`);
  if (typeof at === 'number' && at > seed.virtualMs)
    throw new SetupError(`the run ends at ${formatRunTime(seed.virtualMs)}; --at end stops there`);
  if (typeof at === 'number') return stepTimes.findIndex((time) => time >= at * 1e6) + 1 || last;
  if (at !== undefined) return at === 'start' ? 1 : last;
  const [finding] = seed.findings;
  return (
    step ?? Math.max(1, (finding && lines.find(({ text }) => text.includes(finding.summary))?.step) ?? last)
  );
}
