/** Runs a seed with holds, and makes sure that a failure comes from the program and not from the way of holding it. */
import type { HoldOptions } from '../hosts/lockstep/holds/hold.ts';
import type { TracerSummary } from '../hosts/lockstep/protocol.ts';

/** Why the result of a seed is that of a run without holds. */
export type HoldDropReason = 'notices breakpoints' | 'spins';

export const DROP_REASONS: Readonly<Record<HoldDropReason, string>> = {
  'notices breakpoints': 'the program notices breakpoints, as when it reads its own code or handles SIGTRAP',
  spins: 'a thread waited for a held thread in a loop that the scheduler cannot interrupt',
};

const hasPassed = ({ end }: TracerSummary): boolean => end.kind === 'exited' && end.code === 0;

/** `run` runs the seed once. The result is that of one of its calls. */
export async function runWithHoldFallback<Run extends TracerSummary>(
  holds: HoldOptions | undefined,
  run: (holds: HoldOptions | undefined) => Promise<Run>,
): Promise<{ readonly run: Run; readonly dropped?: HoldDropReason }> {
  let held = await run(holds && { ...holds, slowsLoops: true });
  // A slow loop may have caused a timeout, so only a seed that passes may save the time.
  if (!hasPassed(held) && held.holds?.hasSlowedLoops === true) held = await run(holds);
  const count = held.holds?.count ?? 0;
  if (hasPassed(held) || (held.holds?.hasBreakpoints !== true && count === 0)) return { run: held };
  if (held.end.kind === 'unsupported') {
    if (count === 0 || !held.end.reason.includes(' spins: ')) return { run: held };
    const plain = await run(undefined);
    return plain.end.kind === 'unsupported' ? { run: held } : { run: plain, dropped: 'spins' };
  }
  // Breakpoints alone do not change a run, unless the program can tell that they are there.
  const dry = count === 0 ? held : await run({ ...holds, isDry: true, locates: false });
  if (hasPassed(dry)) return { run: held };
  const plain = await run(undefined);
  const endsAlike = JSON.stringify(plain.end) === JSON.stringify(dry.end);
  return endsAlike ? { run: held } : { run: plain, dropped: 'notices breakpoints' };
}
