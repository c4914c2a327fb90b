/** Runs the seeds of `exec` or `go-test`, and shows their progress. */
import type { Verdict } from '../../../checkers/types.ts';
import { MAX_UNKNOWN_FRACTION, verdictOfSeeds, whyInconclusive } from '../../judge/findings/gate.ts';
import type { KnownSignatures } from '../../judge/findings/known.ts';
import type { Engine, SeedRun } from '../../run/command/engine.ts';
import { FindingGroups, type FindingGroup } from '../../run/command/finding-groups.ts';
import {
  countsExcludingSkipped,
  NO_RUNS,
  runSeeds,
  type RunCounts,
  type RunCategory,
} from '../../run/command/seed-loop.ts';
import { statusLine } from '../../../platform/text/status-line.ts';
import { formatWithCommas, plural } from '../../../platform/text/text.ts';
import { humanOutput, stderr, type Output } from '../output.ts';
import type { SeedOptions } from '../options/seed-options.ts';

export interface Campaign<Run extends SeedRun> extends Readonly<RunCounts> {
  readonly verdict: Verdict;
  /** Why the runs tested too little. */
  readonly inconclusiveReason: string | undefined;
  readonly groups: readonly FindingGroup<Run>[];
  /** The unknown run with the lowest seed, and its cause. */
  readonly firstUnknown: string | undefined;
  readonly maxUnknown: number;
  /** The number of runs that were asked for. */
  readonly total: number;
  /** What the command calls one run. */
  readonly unit: 'seed' | 'run';
  readonly wasInterrupted: boolean;
  readonly startedAt: Date;
  readonly elapsedMs: number;
}

interface RunEvent<Run extends SeedRun> {
  readonly result: RunCategory;
  /** The run's findings that are not known and appear for the first time. */
  readonly newFindings: readonly Run['findings'][number][];
  readonly counts: Readonly<RunCounts>;
  /** Erases the status line, and returns the stream for text. */
  print(): Output;
}

interface CampaignHooks<Run extends SeedRun> extends Pick<Campaign<Run>, 'unit'> {
  readonly knownSignatures: KnownSignatures;
  readonly signal: AbortSignal;
  readonly onRun: (run: Run, event: RunEvent<Run>) => void;
}

const LOG_EVERY_MS = 10_000;

export async function runCampaign<Run extends SeedRun>(
  engine: Engine<Run>,
  options: SeedOptions,
  { unit, knownSignatures, signal, onRun }: CampaignHooks<Run>,
): Promise<Campaign<Run>> {
  const {
    seed: firstSeed = 1,
    seeds = 1,
    jobs,
    failFast = false,
    maxUnknown = MAX_UNKNOWN_FRACTION,
  } = options;
  const total = engine.tests.length * seeds;
  const [startedAt, start] = [new Date(), performance.now()];
  const groups = new FindingGroups<Run>(knownSignatures);
  let unknown: Run | undefined;
  const status = statusLine(stderr, { logEveryMs: LOG_EVERY_MS });
  // A single run may print its output as it appears, which a status line would garble.
  const show = (counts: Readonly<RunCounts>): void =>
    total > 1 ? status.show((elapsedMs) => progressText(counts, total, unit, elapsedMs)) : undefined;
  const print = (): Output => {
    status.clear();
    return humanOutput(options.json);
  };
  show(NO_RUNS);
  const counts = await runSeeds(engine, {
    firstSeed,
    seeds,
    jobs,
    failFast,
    knownSignatures,
    maxUnknown,
    signal,
    onRun(run, result, counts) {
      if (result === 'unknown' && run.seed < (unknown?.seed ?? Infinity)) unknown = run;
      onRun(run, { result, newFindings: groups.add(run), counts, print });
      show(counts);
    },
  }).finally(status.clear);
  const tested = countsExcludingSkipped(counts);
  const reason =
    tested.seeds === 0 && !signal.aborted
      ? 'no test ran, so nothing was tested'
      : whyInconclusive(tested, maxUnknown);
  return {
    ...counts,
    verdict: verdictOfSeeds(tested, maxUnknown),
    inconclusiveReason: reason?.replace(/\bseed/, unit),
    groups: groups.sortedGroups,
    firstUnknown:
      unknown && `seed ${unknown.seed}${unit === 'run' ? ` of ${unknown.test}` : ''}: ${unknown.reason}`,
    maxUnknown,
    total,
    unit,
    wasInterrupted: signal.aborted,
    startedAt,
    elapsedMs: Math.round(performance.now() - start),
  };
}

function progressText(counts: Readonly<RunCounts>, total: number, unit: string, elapsedMs: number): string {
  const { runs, omitted, failed, unknown } = counts;
  return [
    `${formatWithCommas(runs + omitted)} of ${plural(total, unit)}`,
    `${formatWithCommas(failed)} failed`,
    ...(unknown > 0 ? [`${formatWithCommas(unknown)} unknown`] : []),
    ...(runs > 0 ? [`about ${roughDuration((elapsedMs / runs) * (total - runs - omitted))} left`] : []),
  ].join(' · ');
}

export function roughDuration(ms: number): string {
  if (ms < 100_000) return `${(ms / 1000).toFixed(ms < 10_000 ? 1 : 0)} s`;
  return ms < 6_000_000 ? `${Math.round(ms / 60_000)} min` : `${(ms / 3_600_000).toFixed(1)} h`;
}
