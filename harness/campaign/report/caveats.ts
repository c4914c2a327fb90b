/** The caveats of a campaign: those of its seeds, added up, and those of the campaign as a whole. */
import {
  describeCaveat,
  isGap,
  isOmission,
  NO_FAULTS,
  NO_LASTING_FAULT,
  type Caveat,
} from '../../../checkers/caveats.ts';
import { neverCompletedCaveat } from '../../../checkers/run/fault-effects.ts';
import { formatWithCommas, plural } from '../../../history/wording.ts';
import type { FailureGroup } from './failures.ts';
import type { Exposure } from './history/course.ts';
import type { Tally } from './tally.ts';

/** `seeds` is the number of seeds that had the caveat, of which it quotes the first. It is absent for a caveat of the campaign. */
export type CountedCaveat = Caveat & { readonly seeds?: number | undefined };

/** The fields of a campaign's report from which its caveats follow. */
export interface CaveatFields {
  readonly tally: Tally;
  readonly failures: readonly FailureGroup[];
  readonly unknowns: readonly FailureGroup[];
  readonly known?: readonly FailureGroup[] | undefined;
  readonly tests?: unknown;
  readonly exposure?: Pick<Exposure, 'steps' | 'lastingRounds' | 'procedures'> | undefined;
  readonly drawsLastingFaults?: boolean | undefined;
  readonly uncheckedInvariants?:
    | readonly { readonly name: string; readonly fields: readonly string[] }[]
    | undefined;
  readonly bestAddition?: string | undefined;
  readonly caveats?: readonly CountedCaveat[] | undefined;
  readonly leftOut?: readonly CountedCaveat[] | undefined;
}

export function addCaveatsOfSeed(
  sums: readonly CountedCaveat[],
  caveats: readonly Caveat[],
): readonly CountedCaveat[] {
  return sumCaveats([...sums, ...sumCaveats(caveats).map((caveat) => ({ ...caveat, seeds: 1 }))]);
}

/** Sets `caveats` and `leftOut`. `counted` may come from the seeds, or from the reports of shards. */
export function withCampaignCaveats<Report extends CaveatFields>(
  report: Report,
  counted: readonly CountedCaveat[],
): Report & { readonly caveats: readonly CountedCaveat[] } {
  const ofSeeds = sumCaveats(
    counted.filter(
      ({ seeds, cause, part }) =>
        seeds !== undefined &&
        cause !== 'no-faults' &&
        !part?.startsWith('completion of ') &&
        !(part === 'outage' && report.drawsLastingFaults),
    ),
  ).filter((caveat) => !isGap(caveat) || caveat.seeds >= report.tally.valid + (report.tally.known ?? 0));
  const leftOut = ofSeeds.filter(isOmission);
  return {
    ...report,
    caveats: [...ofSeeds, ...caveatsOfWhole(report)],
    leftOut: leftOut.length > 0 ? leftOut : undefined,
  };
}

export function describeCountedCaveat(caveat: CountedCaveat): string {
  const { seeds } = caveat;
  if (seeds === undefined || isGap(caveat)) return describeCaveat(caveat);
  return isOmission(caveat)
    ? `in ${plural(seeds, 'seed')} that passed, ${describeCaveat(caveat)}`
    : `${describeCaveat(caveat)} (${plural(seeds, 'seed')})`;
}

function sumCaveats(caveats: readonly CountedCaveat[]): readonly (Caveat & { readonly seeds: number })[] {
  const sums = new Map<string, Caveat & { readonly seeds: number }>();
  for (const caveat of caveats) {
    const { check, part, stance, cause, reason, nodes, seeds = 1 } = caveat;
    // The other reasons name nodes, times and counts, which differ in each seed.
    const isQuoted = cause === 'type-error' || cause === 'missing-output' || !isOmission(caveat);
    const key = JSON.stringify([check, part, stance, cause, isQuoted || reason, nodes === undefined]);
    const sum = sums.get(key);
    sums.set(key, {
      ...(sum ?? caveat),
      ...(nodes && { nodes: [...new Set([...(sum?.nodes ?? []), ...nodes])].sort() }),
      seeds: (sum?.seeds ?? 0) + seeds,
    });
  }
  return [...sums.values()];
}

export function caveatsOfWhole(report: CaveatFields): readonly Caveat[] {
  const { tally, unknowns, failures, uncheckedInvariants = [], bestAddition } = report;
  const caveats: Caveat[] = [];

  if (tally.faultless === tally.seeds - tally.crashed - tally.hung)
    caveats.push({ ...NO_FAULTS, cause: 'not-exercised' });

  for (const { name, completed, refusal } of report.exposure?.procedures ?? [])
    if (completed === 0 && refusal !== null && failures.length === 0)
      caveats.push({ check: 'non-vacuity', ...neverCompletedCaveat(name, refusal) });

  const spared = report.exposure?.steps?.filter(({ faults }) => faults.length === 0) ?? [];
  if (spared.length > 0 && failures.length === 0) {
    const reason = `no seed interrupted these steps: ${spared.map(({ procedure, name }) => `${name} of ${procedure}`).join(', ')}`;
    caveats.push({ check: 'faults', part: 'steps', stance: 'scope', cause: 'not-exercised', reason });
  }

  // A known outage shows that the limit can fail, however short its fault was.
  const hasFailed = failures.length > 0 || report.known?.some(({ checker }) => checker === 'availability');
  if (report.drawsLastingFaults === true && report.exposure?.lastingRounds === 0 && !hasFailed)
    caveats.push({
      check: 'availability',
      ...NO_LASTING_FAULT,
      stance: 'unchecked',
      remedy: 'raise `--seeds`',
    });

  if (uncheckedInvariants.length > 0)
    caveats.push({
      check: 'invariants',
      stance: 'scope',
      cause: 'advice',
      reason: describeLackedFields(uncheckedInvariants),
    });

  const [commonest] = unknowns;
  if (commonest !== undefined) {
    const count = `${formatWithCommas(tally.unknown)} of ${plural(tally.seeds, report.tests ? 'run' : 'seed')}`;
    const reason = `${count} ${tally.unknown === 1 ? 'was' : 'were'} unknown${unknowns.length > 1 ? ', most often' : ''}: ${commonest.summary}`;
    caveats.push({ check: commonest.checker, stance: 'scope', cause: 'unknown', reason });
  }

  if (bestAddition !== undefined && failures.length === 0)
    caveats.push({
      check: 'plan',
      stance: 'scope',
      cause: 'advice',
      reason: `to check more: ${bestAddition}`,
    });
  return caveats;
}

function describeLackedFields(invariants: NonNullable<CaveatFields['uncheckedInvariants']>): string {
  const fields = new Set(invariants.map(({ fields }) => `\`${fields.at(-1)}\``));
  return `${plural(invariants.length, 'invariant')} of consensus went unchecked, because \`status\` lacks ${[...fields].join(', ')}`;
}
