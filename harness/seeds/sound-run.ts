/** Runs a seed with holds, and makes sure that a failure comes from the program and not from the way of holding it. */
import type { HoldOptions } from '../hosts/lockstep/holds/hold.ts';
import type { TracerSummary } from '../hosts/lockstep/protocol.ts';
import { hasPassed, hasSpun, type LoopRuns, type RunSeed } from './loop-runs.ts';

/** Why the result of a seed is that of a run without holds. */
export type HoldDropReason = 'notices breakpoints' | 'spins';

export const DROP_REASONS: Readonly<Record<HoldDropReason, string>> = {
  'notices breakpoints': 'the program notices breakpoints, as when it reads its own code or handles SIGTRAP',
  spins: 'a thread waited for a held thread in a loop that the scheduler cannot interrupt',
};

/** `run` runs the seed once. The result is that of one of its calls. */
export async function runWithHoldFallback<Run extends TracerSummary>(
  holds: HoldOptions | undefined,
  loopRuns: LoopRuns,
  run: RunSeed<Run>,
): Promise<{ readonly run: Run; readonly dropped?: HoldDropReason }> {
  const held = await (holds === undefined ? run(undefined) : loopRuns.run(holds, run));
  const { count = 0, loops } = held.holds ?? {};
  if (hasPassed(held) || (held.holds?.hasBreakpoints !== true && count === 0)) return { run: held };
  if (held.end.kind === 'unsupported') {
    if (count === 0 || !hasSpun(held) || held.holds?.hasPreemptedLoops === true) return { run: held };
    const plain = await run(undefined);
    return plain.end.kind === 'unsupported' ? { run: held } : { run: plain, dropped: 'spins' };
  }
  // Breakpoints alone do not change a run, unless the program can tell that they are there.
  const dry = count === 0 ? held : await run({ ...holds, loops, isDry: true, locates: false });
  if (hasPassed(dry)) return { run: held };
  const dependsOnLoops = held.holds?.hasSlowedLoops === true || held.holds?.hasPreemptedLoops === true;
  const plain = await run(dependsOnLoops ? { list: [], loops } : undefined);
  const endsAlike = JSON.stringify(plain.end) === JSON.stringify(dry.end);
  return endsAlike ? { run: held } : { run: plain, dropped: 'notices breakpoints' };
}
