/** The report of a campaign: `report.json`. Each command's JSON, text, JUnit report, page and exit code derive from it. */
import type { Caveat, Excuse } from '../../../checkers/caveats.ts';
import type { CodeReport } from '../../store/coverage/code-report.ts';
import { FORMAT_VERSION } from '../../store/format.ts';
import { faultlineBuild } from '../../run/plan/environment.ts';
import type { Plan } from '../../plan/index.ts';
import { withCampaignCaveats, type CountedCaveat } from './caveats.ts';
import type { CampaignCost } from './cost.ts';
import type { MarkCoverage } from './coverage.ts';
import type { CampaignResults } from '../campaign.ts';
import type { FailureGroup } from './failures.ts';
import type { CoveredItem } from './variation-coverage.ts';
import type { MarkSearchResult } from '../search/reach.ts';
import type { MutatorResult } from './mutator-results.ts';
import type { Exposure } from './history/course.ts';
import type { PaceReport } from '../search/pace.ts';
import type { CoveredSituation } from './situation-coverage.ts';
import { withRelations } from './related-findings.ts';
import type { SearchedTest } from './searched-tests.ts';
import type { Tally } from './tally.ts';
import type { TraitReport } from './traits/trait-report.ts';
import type { SearchedStates } from './searched-states.ts';

/** A failing seed with a run folder. A simulated seed is run again to get one. */
export interface RecordedFailure {
  readonly seed: number;
  /** The finding for which the seed was recorded. */
  readonly signature?: string | undefined;
  readonly folder: string;
  readonly verdict: Plan['expect'] | 'unknown';
  /** Whether the rerun also failed. Should always be true, since simulation is deterministic. */
  readonly confirmed: boolean;
  /** For programs on a deterministic host: whether a second run had the finding. Absent if there was none. */
  readonly reproduced?: boolean | undefined;
  /** Set if the search started the seed from a copy of the prepared cluster, and it did not fail from nothing. */
  readonly needsCopy?: boolean | undefined;
}

/** A finding of the campaign from which this one started. */
export interface EarlierFinding {
  readonly signature: string;
  /** `remains`: some seed showed it. `unknown`: none did, but none of its own seeds ran to a verdict. */
  readonly status: 'remains' | 'not seen' | 'unknown';
  /** The number of its own seeds that ran to a verdict. */
  readonly reruns: number;
}

export interface EarlierReport {
  readonly findings: readonly EarlierFinding[];
  /** How many parents ran again, and how many of them still reached something rare. */
  readonly parents: { readonly rerun: number; readonly kept: number };
}

/** What only a campaign of `exec` or `go-test` has. */
export interface TestsReport {
  readonly command: 'exec' | 'go-test';
  /** The folder of the command or package, relative to the results folder. */
  readonly folder: string;
  /** The number of runs that were asked for. Absent if only time limited it, and after `merge`. */
  readonly total?: number | undefined;
  /** Present if a suite was searched test by test. `total` is then absent. */
  readonly searched?: readonly SearchedTest[] | undefined;
  /** Why some tests have no result in any run. */
  readonly gap?: string | undefined;
  /** Present for `exec --faults`. */
  readonly states?: SearchedStates | undefined;
  /** Warnings for the summary, such as which tests were skipped. */
  readonly notes: readonly string[];
  /** The same about holds. */
  readonly holdNotes: readonly string[];
  /** Set if an option had no effect in any seed. */
  readonly optionError?: string | undefined;
  /** Describes a run that `--for` has ended, and without which there is no verdict. */
  readonly overdue?: string | undefined;
  /** What the runs have shown only together, and may be a violation. */
  readonly doubt?: string | undefined;
  /** Why the final run of `exec` did not write the command's files. */
  readonly finalRunProblem?: string | undefined;
}

export interface CampaignReport {
  readonly format: typeof FORMAT_VERSION;
  /** The build of Faultline that ran the seeds, or null if it was not recorded. */
  readonly faultline: string | null;
  /** The name of the plan, or of the folder of a command or package. */
  readonly plan: string;
  /** The plan's file, the command or the package. */
  readonly file: string;
  readonly expect: Plan['expect'];
  /** The signatures that the plan's `expect` lists, if any. */
  readonly expectedFindings?: readonly string[] | undefined;
  /** The tolerated share of unknown seeds. */
  readonly maxUnknown?: number | undefined;
  /** The consensus invariants that were off because the plan's `status` lacks these fields. Absent if there are none. */
  readonly uncheckedInvariants?:
    | readonly { readonly name: string; readonly fields: readonly string[] }[]
    | undefined;
  /** What a pass of this campaign does not cover. */
  readonly caveats: readonly CountedCaveat[];
  /** The caveats that name a check which was left out. Absent if there are none. */
  readonly leftOut?: readonly (Caveat & Excuse & { readonly seeds: number })[] | undefined;
  /** The name of a plan's system, or of its module. */
  readonly system?: string | undefined;
  readonly host: string;
  /** The first of the consecutive seeds. */
  readonly first: number;
  readonly steered: boolean;
  readonly interrupted: boolean;
  readonly jobs: number;
  readonly tally: Tally;
  /** The duration of the campaign, in ms of wall time. */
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
  /** For a program: how many seeds had a new leader, a snapshot and so on. */
  readonly situations?: readonly CoveredSituation[] | undefined;
  /** What the faults of all seeds did. */
  readonly exposure?: Exposure | undefined;
  /** Where the time of a plan's seeds went. After `--resume`, of those that have run since. */
  readonly cost?: CampaignCost | undefined;
  /** The change to the plan that would check most. */
  readonly bestAddition?: string | undefined;
  /** Set if the plan has no `require.outage`, although a search could then draw lasting faults. */
  readonly mayLimitOutages?: boolean | undefined;
  /** Set if the plan has `require.outage`, and the search may draw lasting faults. */
  readonly drawsLastingFaults?: boolean | undefined;
  /** For nodes that know each other by name: a value of `explore.faults` that adds the faults of names. */
  readonly suggestedFaults?: readonly string[] | undefined;
  /** Set if the plan has `require.outage`, but too few nodes for lasting faults. */
  readonly lacksSpareNode?: boolean | undefined;
  /** What the search measured of a program, and how it fitted the seeds. After `merge`, that of one shard. */
  readonly pace?: PaceReport | undefined;
  /** The seeds of each mutator of the search. Absent without steering. */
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
  /** The traits of passing and failing seeds. */
  readonly traits?: TraitReport | undefined;
  readonly tests?: TestsReport | undefined;
  /** Present with `--from`. */
  readonly earlier?: EarlierReport | undefined;
  /** Says how the programs of the shards differ, if they do. */
  readonly mixedShards?: string | undefined;
  /** The shards that `merge` did not find, such as `3/8`. Absent if there are none. */
  readonly missingShards?: readonly string[] | undefined;
}

type CountedFields = 'tally' | 'unknowns' | 'failures' | 'known' | 'seedsPerSecond' | 'virtualPerWall';

export function buildReport(
  { tally, failures, unknownSeeds, knownFailures, caveats = [] }: CampaignResults,
  fields: Omit<CampaignReport, CountedFields | 'format' | 'faultline' | 'caveats' | 'peakMemory'>,
): CampaignReport {
  const report = {
    format: FORMAT_VERSION,
    faultline: faultlineBuild(),
    ...fields,
    // Round to microseconds, which hides the error of the sum.
    tally: { ...tally, virtual: Math.round(tally.virtual * 1000) / 1000 },
    ...computeThroughput(tally, fields.elapsed),
    // maxRSS is in KiB and includes all threads.
    peakMemory: process.resourceUsage().maxRSS * 1024,

    unknowns: unknownSeeds.groups,
    failures: fields.tests ? failures.groups : withRelations(failures.groups, tally.seeds),
    ...(knownFailures.count > 0 && { known: knownFailures.groups }),
  } as const;
  return withCampaignCaveats(report, caveats);
}

/** Returns what the report calls one case. A seed of `go-test` or of a suite has many runs. */
export function unitOf({ tests }: Pick<CampaignReport, 'tests'>): 'seed' | 'run' | 'state' {
  if (tests?.states !== undefined) return 'state';
  return tests?.command === 'go-test' || tests?.searched !== undefined ? 'run' : 'seed';
}

export function computeThroughput(
  { seeds, virtual }: Tally,
  elapsed: number,
): Pick<CampaignReport, 'seedsPerSecond' | 'virtualPerWall'> {
  const wall = Math.max(1, elapsed);
  return { seedsPerSecond: (seeds * 1000) / wall, virtualPerWall: virtual / wall };
}
