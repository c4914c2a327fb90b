/** After the seeds of `exec` or `go-test`: runs their failures again, and shrinks their holds. */
import { resolve } from 'node:path';
import { mapConcurrently } from '../../diagnose/recording/concurrently.ts';
import { examineFailure, type ExaminedFailure } from '../../diagnose/replay/confirm.ts';
import { updateLatestLink } from '../../store/run-folder.ts';
import type { CampaignReport } from '../report/report.ts';
import { testFindings } from './test-findings.ts';

export interface ExaminationListener {
  /** `name` is that of the failed seed, `holds` the number of its holds that are left, and `runs` that of its reruns. */
  onExamining(name: string, holds: number, runs: number): void;
  /** Called before each run of a failed test alone. */
  onIsolating?(test: string, runs: number): void;
  /** Erases the progress that is shown. */
  clear(): void;
}

export interface ExaminationOptions {
  /** The results folder. */
  readonly out: string;
  readonly shrink?: boolean;
  /** The time limit of the search, in ms. */
  readonly for?: number;
  readonly jobs: number;
  readonly signal: AbortSignal;
  readonly listener: ExaminationListener;
}

export interface ExaminedTests {
  readonly report: CampaignReport;
  /** The runs that ran again, by their folders. */
  readonly examined: ReadonlyMap<string, ExaminedFailure>;
}

export interface FailedSeed {
  readonly folder: string;
  /** Such as `seed 7`. */
  readonly name: string;
  readonly shrinks: boolean;
  /** Those of the findings to explain. Defaults to the first. */
  readonly signatures?: readonly string[];
  /** The length of the run. Short runs are examined first. */
  readonly steps?: number;
  /** Set if another run shows each of its failure messages. It is examined last, because it probably adds no cause. */
  readonly isRepeated?: boolean;
}

/** No run starts after this many ms, or after that share of the search's time if it is more. */
const MIN_BUDGET_MS = 240_000;
/** With `--for`, the least is this, or what the search has left. */
const MIN_TIMED_BUDGET_MS = 30_000;
const SHARE_OF_SEARCH = 1 / 4;
/** An unfinished proof is worth nothing, so one failure may use this share of the remaining time. */
const SHARE_OF_FAILURE = 3 / 4;

/** Examines the first seed of each new finding. */
export async function examineFirstSeeds(
  report: CampaignReport,
  options: ExaminationOptions,
): Promise<ExaminedTests> {
  const failedSeeds = testFindings(report).flatMap(({ isKnown, test, failures: [first] }) =>
    isKnown
      ? []
      : { folder: first!.folder!, name: `${test}, seed ${first!.seed}`, shrinks: options.shrink === true },
  );
  return {
    report,
    examined: await examineFailures(failedSeeds, examinationDeadline(report, options), options),
  };
}

/** Returns the value of `performance.now()` after which no run starts. */
export function examinationDeadline(
  { elapsed }: CampaignReport,
  { for: duration = Infinity }: ExaminationOptions,
): number {
  const least = Math.min(MIN_BUDGET_MS, Math.max(MIN_TIMED_BUDGET_MS, duration - elapsed));
  return performance.now() + Math.max(least, elapsed * SHARE_OF_SEARCH);
}

/** Returns the results by folder. The first failure becomes the latest run in `out`. */
export async function examineFailures(
  failures: readonly FailedSeed[],
  deadline: number,
  { out, jobs, signal, listener }: ExaminationOptions,
): Promise<ReadonlyMap<string, ExaminedFailure>> {
  if (failures[0] !== undefined) updateLatestLink(resolve(out), resolve(failures[0].folder));
  const distinct = failures
    .filter(({ folder }, index) => failures.findIndex((other) => other.folder === folder) === index)
    .sort(
      (a, b) =>
        Number(a.isRepeated ?? false) - Number(b.isRepeated ?? false) || (a.steps ?? 0) - (b.steps ?? 0),
    );
  const examine = async ({ folder, name, shrinks, signatures }: FailedSeed, index: number) => {
    const budget = (deadline - performance.now()) * (index + jobs < distinct.length ? SHARE_OF_FAILURE : 1);
    const onProgress = (holds: number, runs: number): void => listener.onExamining(name, holds, runs);
    const options = {
      shrinks,
      signatures,
      budget,
      signal,
      onProgress,
      jobs: Math.ceil(jobs / distinct.length),
    };
    return [folder, await examineFailure(folder, options)] as const;
  };
  return new Map(await mapConcurrently(distinct, jobs, examine).finally(listener.clear));
}
