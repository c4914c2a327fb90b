/** Runs a seed with holds, and makes sure that a failure comes from the program and not from the way of holding it. */
import type { HoldOptions } from '../../../tracer/index.ts';
import {
  endedInSpinLoop,
  type JudgedRun,
  type SpinLoopAwareRunner,
  type SeedRunFunction,
} from './loop-runs.ts';

/** Why the result of a seed is that of a run without holds. */
export type HoldDropReason = 'notices breakpoints' | 'spins';

export const DROP_REASONS: Readonly<Record<HoldDropReason, string>> = {
  'notices breakpoints': 'the program notices breakpoints, as when it reads its own code or handles SIGTRAP',
  spins: 'a thread waited for a held thread in a loop that the scheduler cannot interrupt',
};

/** `run` runs the seed once. The result is that of one of its calls. */
export async function runWithHoldFallback<Run extends JudgedRun>(
  holds: HoldOptions | undefined,
  loopRuns: SpinLoopAwareRunner,
  run: SeedRunFunction<Run>,
): Promise<{ readonly run: Run; readonly holdDropReason?: HoldDropReason }> {
  const runWithHolds = await (holds === undefined ? run(undefined) : loopRuns.run(holds, run));
  const { count = 0, loops } = runWithHolds.holds ?? {};
  if (runWithHolds.hasPassed || (runWithHolds.holds?.hasBreakpoints !== true && count === 0))
    return { run: runWithHolds };
  if (runWithHolds.end.kind === 'unsupported') {
    if (count === 0 || !endedInSpinLoop(runWithHolds) || runWithHolds.holds?.hasPreemptedLoops === true)
      return { run: runWithHolds };
    const runWithoutHolds = await run(undefined);
    return runWithoutHolds.end.kind === 'unsupported'
      ? { run: runWithHolds }
      : { run: runWithoutHolds, holdDropReason: 'spins' };
  }
  // Breakpoints alone do not change a run, unless the program can tell that they are there.
  const dry = count === 0 ? runWithHolds : await run({ ...holds, loops, isDry: true, locates: false });
  if (dry.hasPassed) return { run: runWithHolds };
  const dependsOnLoops =
    runWithHolds.holds?.hasSlowedLoops === true || runWithHolds.holds?.hasPreemptedLoops === true;
  const plain = await run(dependsOnLoops ? { list: [], loops } : undefined);
  const endsAlike = !plain.hasPassed && JSON.stringify(plain.end) === JSON.stringify(dry.end);
  return endsAlike ? { run: runWithHolds } : { run: plain, holdDropReason: 'notices breakpoints' };
}
