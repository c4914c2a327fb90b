/** Reports what the tracer did to a run, or could not do, that the checks cannot see. */
import { caveatsOf, describeCaveat, withCaveats, type OwnCaveat } from '../../../checkers/caveats.ts';
import { plural } from '../../../platform/text/text.ts';
import { readSummary, EPOCH } from '../../../tracer/index.ts';
import type { RunVerdict } from '../../store/verdict.ts';
import type { Plan } from '../../plan/index.ts';
import { certificateHint } from '../../hosts/programs/nodes/hints.ts';

type Checks = RunVerdict['checks'];

/** Adds the caveats for the run in `folder` to its first check. */
export function withTracerCaveats(checks: Checks, { holds }: Plan, folder: string): Checks {
  const summary = readSummary(folder);
  const reasons = [...(summary?.missingDetails ?? [])];
  // The holds that `shrink` lists rarely apply to changed code.
  const listed = typeof holds === 'object' ? (holds.list?.length ?? 0) : 0;
  const missed = listed - (summary?.holds?.count ?? 0);
  if (missed > 0 && checks.every(({ verdict }) => verdict !== 'invalid'))
    reasons.push(
      `${missed} of ${plural(listed, 'listed hold')} did not take place, so this run is no evidence of a fix; to draw new holds, explore the plan with \`holds: true\``,
    );
  const errors = checks
    .flatMap((check) => [check.summary, ...caveatsOf([check]).map(describeCaveat)])
    .join('\n');
  if (summary !== undefined) reasons.push(...certificateHint(errors, (summary.startTime ?? EPOCH) * 1000));
  const [first, ...others] = checks;
  const caveats = reasons.map((reason): OwnCaveat => ({ check: 'lockstep', cause: 'host-limit', reason }));
  return first === undefined ? checks : [withCaveats(first, caveats), ...others];
}
