/** Runs the seeds of `exec` or `go-test`, and shows their progress. */
import type { Engine, SeedRun } from '../../seeds/engine.ts';
import { NO_RUNS, runSeeds, type Counts } from '../../seeds/seed-loop.ts';
import { statusLine } from '../../words/status-line.ts';
import { count, plural } from '../../words/text.ts';
import { besideJson, stderr } from '../output.ts';
import type { SeedOptions } from './seed-options.ts';

export interface Campaign extends Readonly<Counts> {
  readonly interrupted: boolean;
  readonly elapsedMs: number;
}

interface CampaignHooks<Run> {
  /** What the command calls one run. */
  readonly unit: 'seed' | 'run';
  readonly signal: AbortSignal;
  /** `print` writes text above the status line. */
  readonly onRun: (run: Run, counts: Readonly<Counts>, print: (text: string) => void) => void;
}

const LOG_EVERY_MS = 10_000;

export async function runCampaign<Run extends SeedRun>(
  engine: Engine<Run>,
  options: SeedOptions,
  { unit, signal, onRun }: CampaignHooks<Run>,
): Promise<Campaign> {
  const { seed: firstSeed = 1, seeds = 1, jobs, failFast = false } = options;
  const total = engine.tests.length * seeds;
  const started = performance.now();
  const status = statusLine(stderr, { logEveryMs: LOG_EVERY_MS });
  // A single run may print its output as it appears, which a status line would garble.
  const show = (counts: Readonly<Counts>): void =>
    total > 1 ? status.show((elapsedMs) => progressText(counts, total, unit, elapsedMs)) : undefined;
  const print = (text: string): void => {
    status.clear();
    besideJson(options.json).block(text);
  };
  show(NO_RUNS);
  const counts = await runSeeds(engine, {
    firstSeed,
    seeds,
    jobs,
    failFast,
    signal,
    onRun(run, counts) {
      onRun(run, counts, print);
      show(counts);
    },
  }).finally(status.clear);
  return { ...counts, interrupted: signal.aborted, elapsedMs: Math.round(performance.now() - started) };
}

function progressText(counts: Readonly<Counts>, total: number, unit: string, elapsedMs: number): string {
  const { runs, omitted, failed, unknown } = counts;
  return [
    `${count(runs + omitted)} of ${plural(total, unit)}`,
    `${count(failed)} failed`,
    ...(unknown > 0 ? [`${count(unknown)} unknown`] : []),
    ...(runs > 0 ? [`about ${roughDuration((elapsedMs / runs) * (total - runs - omitted))} left`] : []),
  ].join(' · ');
}

export function roughDuration(ms: number): string {
  if (ms < 100_000) return `${(ms / 1000).toFixed(ms < 10_000 ? 1 : 0)} s`;
  return ms < 6_000_000 ? `${Math.round(ms / 60_000)} min` : `${(ms / 3_600_000).toFixed(1)} h`;
}
