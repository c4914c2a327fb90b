/** Exploration report: the output of `--json`, and the source of the human-readable output. */
import type { CodeReport } from '../../store/coverage/code-report.ts';
import { MAX_UNKNOWN_FRACTION } from '../../judge/findings/gate.ts';
import type { Plan } from '../../plan/index.ts';
import type { MarkCoverage } from './coverage.ts';
import type { ExplorationResult } from '../explore.ts';
import type { FailureGroup } from './failures.ts';
import type { CoveredItem } from './variation-coverage.ts';
import type { MarkSearchResult } from '../search/reach.ts';
import type { MutatorResult } from '../search/search.ts';
import type { Tally } from './tally.ts';
import type { TraitReport } from './traits/trait-report.ts';

/** A failing seed with a run folder. A simulated seed is run again to get one. */
export interface RecordedFailure {
  readonly seed: number;
  /** The finding for which the seed was recorded. Absent in reports of earlier releases. */
  readonly signature?: string | undefined;
  readonly folder: string;
  readonly verdict: Plan['expect'] | 'unknown';
  /** Whether the rerun also failed. Should always be true, since simulation is deterministic. */
  readonly confirmed: boolean;
}

export interface CampaignReport {
  readonly plan: string;
  readonly file: string;
  readonly expect: Plan['expect'];
  /** The signatures that the plan's `expect` lists, if any. */
  readonly expectedFindings?: readonly string[] | undefined;
  /** The tolerated share of unknown seeds. Absent in reports of earlier releases. */
  readonly maxUnknown?: number | undefined;
  readonly host: string;
  /** The first of the consecutive seeds. */
  readonly first: number;
  readonly steered: boolean;
  readonly interrupted: boolean;
  readonly jobs: number;
  readonly tally: Tally;
  /** The duration of the exploration, in ms of wall time. */
  readonly elapsed: number;
  readonly seedsPerSecond: number;
  /** Ratio of virtual time, summed over all threads, to wall time. */
  readonly virtualPerWall: number;
  /** Highest sampled memory use of the process, in bytes. */
  readonly peakMemory: number;
  /** Mark coverage, rarest first. */
  readonly marks: readonly MarkCoverage[];
  /** Which code of a program the seeds reached. Absent if none was recorded. */
  readonly code?: CodeReport | undefined;
  /** Coverage of faults, fault pairs and plan values, rarest first. */
  readonly met: readonly CoveredItem[];
  /** The seeds of each mutator of the search. Absent without steering, and in reports of earlier releases. */
  readonly mutators?: readonly MutatorResult[] | undefined;
  /** Options that reach the marks that no seed reached. Present only if that search ran. */
  readonly reach?: readonly MarkSearchResult[] | undefined;
  /** Seeds with an `unknown` verdict, grouped by reason. */
  readonly unknowns: readonly FailureGroup[];
  /** New findings, and seeds without a verdict. */
  readonly failures: readonly FailureGroup[];
  /** Findings that `--known` lists or a variant expects. Absent if there are none. */
  readonly known?: readonly FailureGroup[] | undefined;
  readonly recorded: readonly RecordedFailure[];
  /** The traits of passing and failing seeds. Absent in reports of earlier releases. */
  readonly traits?: TraitReport | undefined;
  /** The shards that `merge` did not find, such as `3/8`. Absent if there are none. */
  readonly missingShards?: readonly string[] | undefined;
}

export interface CampaignMetadata extends Pick<
  CampaignReport,
  | 'file'
  | 'host'
  | 'first'
  | 'steered'
  | 'interrupted'
  | 'jobs'
  | 'elapsed'
  | 'peakMemory'
  | 'recorded'
  | 'reach'
  | 'code'
> {
  readonly plan: Pick<Plan, 'name' | 'expect' | 'expectedFindings' | 'explore'>;
}

export function buildExplorationReport(
  {
    tally,
    coverage,
    variationCoverage,
    mutators,
    failures,
    unknownSeeds,
    knownFailures,
    traits,
  }: ExplorationResult,
  { plan, elapsed, ...rest }: CampaignMetadata,
): CampaignReport {
  return {
    plan: plan.name,
    expect: plan.expect,
    ...(plan.expectedFindings && { expectedFindings: plan.expectedFindings }),
    maxUnknown: plan.explore?.maxUnknown ?? MAX_UNKNOWN_FRACTION,
    ...rest,
    // Round to microseconds: the last digits of the sum depend on the order in which threads finish.
    tally: { ...tally, virtual: Math.round(tally.virtual * 1000) / 1000 },
    elapsed,
    ...computeThroughput(tally, elapsed),
    marks: coverage.marks,
    met: variationCoverage.items,
    ...(mutators.length > 0 && { mutators }),
    unknowns: unknownSeeds.groups,
    failures: failures.groups,
    ...(knownFailures.count > 0 && { known: knownFailures.groups }),
    traits: traits.report,
  };
}

export function computeThroughput(
  { seeds, virtual }: Tally,
  elapsed: number,
): Pick<CampaignReport, 'seedsPerSecond' | 'virtualPerWall'> {
  const wall = Math.max(1, elapsed);
  return { seedsPerSecond: (seeds * 1000) / wall, virtualPerWall: virtual / wall };
}
