/**
 * The first run of `faultline explore --moments`. It records the program's file operations, to find the points
 * (moments) at which the later runs inject a power loss.
 */
import { rmSync } from 'node:fs';
import { momentText, isFileMoment } from '../../../nemesis/moments/moment.ts';
import type { ExploreOptions } from '../explore.ts';
import { withFaultAt, candidateMoments, momentStrategy } from '../search/moments.ts';
import { folderOf } from '../../run/subject.ts';
import type { PlanSubject, SeedOutcome } from '../outcome.ts';
import { UnexplorableError } from '../space/space.ts';
import { freshCandidate } from '../strategy.ts';
import type { Plan } from '../../plan/index.ts';
import { whyNotCopied } from '../../run/plan/sandbox/from-copy.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { plural } from '../../../platform/text/text.ts';
import type { Exploration, ExplorationSettings } from './exploration.ts';
import { canHoldThreads } from '../../plan/schema/holds-field.ts';

export type MomentSurveyResult = Required<Pick<ExploreOptions, 'strategy' | 'runner' | 'seeds'>>;

/**
 * Runs the plan once and lists the moments that it reached. Throws `UnexplorableError` if the plan cannot have faults at
 * moments.
 */
export async function discoverFaultMoments(
  { plan: written, space, seeds }: Exploration,
  runner: PlanSubject,
  { loses = 'unsynced' }: ExplorationSettings,
  { signal, write }: { readonly signal: AbortSignal; readonly write: (line: string) => void },
): Promise<MomentSurveyResult> {
  if (!space.isProgram)
    throw new UnexplorableError('--moments needs a program; this system has marks instead');
  const fresh = freshCandidate(space, written.seed);
  const isVaried = Object.keys(written.explore ?? {}).some((field) => field !== 'coverage');
  // Generated startup faults would only disturb the copy from which every run starts.
  const traced = {
    ...(isVaried ? fresh.plan : written),
    startup: written.startup,
    traceFiles: true,
    ...(canHoldThreads(written.host) && { traceSends: true }),
  };
  if (traced.schedule !== undefined)
    throw new UnexplorableError('--moments needs `nemesis` instead of `schedule`');
  const problem = space.whyInvalid?.(withFaultAt(traced, { when: 'before', operation: 'sync' }, loses));
  if (problem !== undefined) throw new UnexplorableError(`--moments: ${problem}`);

  const { plan, outcome } = await runBaselinePlan(traced, (next) => runner.run(next, signal), write);
  const observed = outcome.kind === 'judged' && outcome.verdict !== 'invalid' ? outcome.observed : undefined;
  const moments = observed === undefined ? [] : candidateMoments(observed);
  if (observed !== undefined) write(`the first run showed ${plural(moments.length, 'kind')} of moment:`);
  for (const [index, moment] of moments.entries())
    write(`  seed ${(plan.seed + index + 1) >>> 0}: ${printableLine(momentText(moment))}`);
  if (observed !== undefined && !moments.some(isFileMoment))
    write('no node changed a file in its data folder, {data}');
  return {
    strategy: momentStrategy({ ...fresh, plan }, moments, loses),
    // This first run counts towards `--seeds`.
    runner: { run: async (next, runSignal) => (next === plan ? outcome : runner.run(next, runSignal)) },
    seeds: Math.min(seeds, 1 + moments.length),
  };
}

/** Runs the plan from a copy of its prepared cluster if that works, and returns the plan that later runs repeat. */
async function runBaselinePlan(
  plan: Plan,
  run: (plan: Plan) => Promise<SeedOutcome>,
  write: (line: string) => void,
): Promise<{ readonly plan: Plan; readonly outcome: SeedOutcome }> {
  if (plan.fromCopy !== undefined) return { plan, outcome: await run(plan) };
  let problem = await whyNotCopied(plan);
  if (problem === undefined) {
    const copied = { ...plan, fromCopy: true };
    const outcome = await run(copied);
    if (outcome.kind === 'aborted' || (outcome.kind === 'judged' && outcome.verdict === 'valid'))
      return { plan: copied, outcome };
    // What `prepare` created may exist only in memory, so a failure here proves nothing.
    problem = 'a run from a copy of its data folders was not valid';
    const folder = folderOf(outcome);
    if (folder !== undefined) rmSync(folder, { recursive: true, force: true });
  }
  write(`each run sets up its own cluster: ${problem}`);
  return { plan, outcome: await run(plan) };
}
