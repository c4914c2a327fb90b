/** Warns when a plan that lists its holds, as `shrink` writes it, passes without them. They rarely apply to changed code. */
import { plural } from '../../../platform/text/text.ts';
import { readSummary } from '../../../tracer/index.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { Plan } from '../../plan/index.ts';

/** If the run in `folder` has no violation and missed some listed holds, adds a warning to its first check. */
export function withMissedHolds(
  checks: RunVerdict['checks'],
  { holds }: Plan,
  folder: string,
): RunVerdict['checks'] {
  const listed = typeof holds === 'object' ? (holds.list?.length ?? 0) : 0;
  const [first, ...others] = checks;
  if (listed === 0 || first === undefined || checks.some(({ verdict }) => verdict === 'invalid'))
    return checks;
  const missed = listed - (readSummary(folder)?.holds?.count ?? 0);
  if (missed <= 0) return checks;
  const warning = `${missed} of ${plural(listed, 'listed hold')} did not take place, so this run is no evidence of a fix; to draw new holds, explore the plan with \`holds: true\``;
  return [{ ...first, warnings: [...(first.warnings ?? []), warning] }, ...others];
}
