/**
 * The first run of `faultline explore --moments`. It records the program's file operations, to find the points
 * (moments) at which the later runs inject a power loss.
 */
import { momentText } from '../../../nemesis/moments/moment.ts';
import type { ExploreOptions, SeedRunner } from '../../explore/explore.ts';
import { interrupted, momentsIn, momentStrategy } from '../../explore/moments.ts';
import { UnexplorableError } from '../../explore/space.ts';
import { freshCandidate } from '../../explore/strategy.ts';
import { printableLine } from '../../words/printable.ts';
import { plural } from '../../words/text.ts';
import type { Campaign } from './campaign.ts';
import type { ExploreCliOptions } from './options.ts';

export type Surveyed = Required<Pick<ExploreOptions, 'strategy' | 'runner' | 'seeds'>>;

/**
 * Runs the plan once and lists the moments that it reached. Throws `UnexplorableError` if the plan cannot have faults at
 * moments.
 */
export async function survey(
  { plan: written, space }: Campaign,
  runner: SeedRunner,
  { loses = 'unsynced', seeds = Infinity }: ExploreCliOptions,
  { signal, write }: { readonly signal: AbortSignal; readonly write: (line: string) => void },
): Promise<Surveyed> {
  if (!space.isProgram)
    throw new UnexplorableError('--moments needs a program; this system has marks instead');
  const fresh = freshCandidate(space, written.seed);
  const plan = { ...(written.explore === undefined ? written : fresh.plan), traceFiles: true };
  if (plan.schedule !== undefined)
    throw new UnexplorableError('--moments needs `nemesis` instead of `schedule`');
  const problem = space.whyInvalid?.(interrupted(plan, { when: 'before', operation: 'sync' }, loses));
  if (problem !== undefined) throw new UnexplorableError(`--moments: ${problem}`);

  const outcome = await runner.run(plan, signal);
  const observed = outcome.kind === 'judged' && outcome.verdict !== 'invalid' ? outcome.observed : undefined;
  const moments = observed === undefined ? [] : momentsIn(observed);
  if (observed !== undefined) write(`the first run showed ${plural(moments.length, 'kind')} of moment:`);
  for (const [index, moment] of moments.entries())
    write(`  seed ${(plan.seed + index + 1) >>> 0}: ${printableLine(momentText(moment))}`);
  if (moments.length === 1) write('no node changed a file in its data folder, {data}');
  return {
    strategy: momentStrategy({ ...fresh, plan }, moments, loses),
    // This first run counts towards `--seeds`.
    runner: { run: async (next, own) => (next === plan ? outcome : runner.run(next, own)) },
    seeds: Math.min(seeds, 1 + moments.length),
  };
}
