/** What `faultline explore` has loaded and checked before its first seed runs, and what it reports while they run. */
import type { Losses } from '../../../nemesis/host.ts';
import type { ShrinkReport } from '../../diagnose/shrink/report.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import type { Catalogue, Plan } from '../../plan/index.ts';
import type { RunOutcome } from '../../run/plan/run.ts';
import type { Trial } from '../../run/plan/trial/index.ts';
import type { ExplorationResult, ExploreOptions } from '../explore.ts';
import type { CampaignStart } from '../folder/start.ts';
import type { Failure, FailureGroup } from '../report/failures.ts';
import type { Shard } from '../shards/shard.ts';
import type { SearchSpace } from '../space/space.ts';
import type { WaitListener } from '../waiting.ts';

export interface Exploration {
  readonly file: string;
  readonly plan: Plan;
  readonly catalogue: Catalogue;
  /** The plan's real-time host, if a deterministic host was chosen in its place. */
  readonly fallback?: Plan['host'];
  readonly space: SearchSpace;
  readonly trial: Trial;
  /** Maximum number of seeds across all shards. */
  readonly seeds: number;
  /** Timeout per seed, in ms of wall time. */
  readonly limit: number;
  readonly knownSignatures: KnownSignatures;
  readonly start: CampaignStart;
}

export interface ExplorationSettings {
  readonly for?: number;
  readonly jobs: number;
  readonly keepGoing?: boolean;
  readonly steer: boolean;
  readonly verbose?: boolean | undefined;
  /** Whether to inject a power loss at each kind of file operation of a first run, instead of generating variations. */
  readonly moments?: boolean;
  readonly loses?: Losses | 'nothing';
  readonly out: string;
  readonly shard?: Shard;
  /** URL of the Redis server from which workers take seeds. */
  readonly queue?: string;
  /** Whether to search for variations that reach the marks no seed reached. */
  readonly reach?: boolean;
  /** Fixes choices of `explore.variants`: maps the name of a dimension to the only choice to use. */
  readonly variant?: { readonly [dimension: string]: string };
}

export interface ExplorationListener extends Required<Pick<ExploreOptions, 'onRerun'>>, WaitListener {
  onNote(line: string): void;
  /** `results` is undefined until the first seed has finished. */
  onProgress(results: ExplorationResult | undefined, workerStatus: string | undefined): void;
  /** Called for the first seed of a finding, because the report may be hours away. */
  onFinding(group: FailureGroup, failure: Failure, isKnown: boolean): void;
  /** Called when the run of a finding has its folder. */
  onRecorded(run: RunOutcome): void;
  /** Called for each recorded run that was not shrunk. */
  onUnshrunk(folder: string, signature: string | undefined): void;
  /** Called for each finding whose first run was shrunk or shown for another finding. */
  onFurtherFinding(folder: string, signature: string): void;
  onShrunk(shrunk: RunOutcome & { readonly report: ShrinkReport }, smallest: Plan, failing: Plan): void;
}
