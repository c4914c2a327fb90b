/** What a command gives to the campaign of `exec` or `go-test`. */
import type { KnownSignatures } from '../../judge/findings/known.ts';
import type { TestCase } from '../../run/command/engine.ts';
import type { JudgedTest } from '../../run/command/test-subject.ts';
import type { CampaignResults, CountedCase } from '../campaign.ts';
import type { EarlierFinding } from '../report/report.ts';
import type { Tally } from '../report/tally.ts';
import type { Shard } from '../shards/shard.ts';
import type { WaitListener } from '../waiting.ts';
import type { ExaminationListener } from './examine-failures.ts';
import type { SuiteProgress } from './suite-strategy.ts';

export const FIRST_SEED = 1;

export interface TestCampaignSettings {
  readonly seed?: number;
  /** The number of seeds across all shards. Infinite if only `for` limits it. */
  readonly seeds: number;
  readonly for?: number;
  readonly jobs: number;
  /** The results folder. */
  readonly out: string;
  readonly failFast?: boolean;
  readonly updateKnown?: boolean;
  /** The tolerated share of unknown runs. */
  readonly maxUnknown?: number;
  readonly knownSignatures: KnownSignatures;
  readonly shard?: Shard;
  /** URL of the Redis server from which workers take the cases. */
  readonly queue?: string | undefined;
  readonly resume?: boolean;
  readonly from?: string;
  /** Whether the holds of failures are shrunk, and their causes searched for. */
  readonly shrink?: boolean;
  /** Set for the run of a single seed, which has no campaign folder. */
  readonly isSingleSeed?: boolean;
}

export type CountedTest<Details> = CountedCase<TestCase, JudgedTest<Details>> & {
  readonly outcome: JudgedTest<Details>;
};

export interface TestProgress {
  readonly isTimeUp: boolean;
  readonly tally: Tally;
  /** The number of runs that were asked for, or of seeds for a suite. */
  readonly total: number;
  /** The number of runs that a journal provides. */
  readonly replayed: number;
  readonly suite: { readonly progress: SuiteProgress } | undefined;
  /** The failed seed that `--allow-timing` is rerunning, to decide whether a timer causes its failure. */
  readonly examinedSeed?: number | undefined;
  readonly workerStatus: string | undefined;
}

export interface TestListener extends ExaminationListener, WaitListener {
  onNote(line: string): void;
  onProgress(progress: TestProgress): void;
  /** Called when the earlier findings have been rerun. */
  onRerun(findings: readonly EarlierFinding[]): void;
}

export interface TestHooks<Details> {
  readonly signal: AbortSignal;
  readonly listener: TestListener;
  /** Called in order, also for the runs from before `--resume`. */
  onRun(run: CountedTest<Details>, results: CampaignResults): void;
  rerunCommand(testCase: TestCase): string;
  /** Returns sentences about what the runs have not tested. */
  notes(): readonly string[];
  /** Returns what the runs have shown only together, and may be a violation. */
  doubt?(): string | undefined;
}
