/**
 * Replays a deterministic run and compares the histories. Under the tracer, the schedules and all bytes written are
 * compared too. A simulation that differs is a bug in Faultline, unless another version made the recording.
 */
import { existsSync, readFileSync, realpathSync } from 'node:fs';
import { relative } from 'node:path';
import { compareRuns, readSummary } from '../../hosts/lockstep/index.ts';
import { SUMMARY_FILE } from '../../hosts/lockstep/protocol.ts';
import type { Plan } from '../../plan/index.ts';
import { firstDivergence } from '../../runner/divergence.ts';
import { version } from '../../runner/environment.ts';
import { runPlan } from '../../runner/run.ts';
import { RunFolder } from '../../store/run-folder.ts';
import { runVerdictSchema } from '../../store/verdict.ts';
import { EXIT, type ExitCode } from '../exit-codes.ts';
import { rememberingFolder } from '../failure.ts';
import { comparisonLines } from '../shared/comparison-lines.ts';
import { plainPrinter } from '../shared/plain.ts';
import { shellWord } from '../../words/shell-words.ts';
import { elided } from '../../words/text.ts';
import { stdout } from '../output.ts';
import type { VerboseOptions } from '../options/verbose-option.ts';

export interface ExactOptions extends VerboseOptions {
  readonly out: string;
  readonly json: boolean;
  readonly signal: AbortSignal;
  readonly write: (line: string) => void;
}

interface Difference {
  /** The number of the first line that differs, starting at 1. */
  readonly line: number;
  /** The recorded line, or null if the recorded history ended earlier. */
  readonly recorded: string | null;
  readonly now: string | null;
}

export async function replayExactly(run: RunFolder, plan: Plan, options: ExactOptions): Promise<ExitCode> {
  const { out, signal, json, write } = options;
  // Resolve the path now: `run` may be the link `latest`, which will point to the new run.
  const recorded = new RunFolder(realpathSync(run.path));
  const { folder, verdict } = await runPlan(plan, {
    out,
    signal,
    recording: recorded.path,
    onEvent: rememberingFolder(plainPrinter(write, options)),
    reproduce: (folder) => [`faultline replay ${shellWord(relative(process.cwd(), folder) || '.')}`],
  });
  if (signal.aborted) return EXIT.interrupted;
  const difference = await firstDifference(recorded.history, new RunFolder(folder).history);
  const schedule = compareRuns(recorded.path, folder);
  // A full disk can leave the recording without the tracer's summary.
  const isPartial = schedule === undefined && readSummary(folder) !== undefined;
  const identical = difference === null && !isPartial && schedule?.isExact !== false;
  const [made, now] = [madeBy(recorded), version()];
  if (json) {
    stdout.json({ folder, identical, difference, ...(schedule && { schedule }), madeBy: made, verdict });
  }
  if (schedule !== undefined) for (const line of comparisonLines(schedule, 'the recording')) write(line);
  if (identical) {
    write('identical, byte for byte');
    return EXIT.met;
  }
  for (const line of differenceLines(difference)) write(line);
  if (isPartial)
    write(
      `Only the histories were compared, not the schedule or the bytes written: the recording's ${SUMMARY_FILE} is missing or damaged.`,
    );
  if (made !== undefined && made !== now) {
    write(
      `The run was recorded by Faultline ${made} and this is ${now}. Only the same version repeats a run exactly.`,
    );
    return EXIT.unknown;
  }
  // If the replay of an external program differs, do not call it a bug in Faultline, which cannot control all of a
  // program's inputs.
  if (readSummary(folder) !== undefined) return EXIT.unknown;
  write(
    'The same version should repeat a run exactly. This is a bug in Faultline; please report it with both run folders.',
  );
  return EXIT.harness;
}

function differenceLines(difference: Difference | null): readonly string[] {
  if (difference === null) return ['the histories are the same'];
  const side = (line: string | null): string => (line === null ? 'the history has ended' : elided(line));
  return [
    `not the same: line ${difference.line} is the first that differs`,
    `  recorded:  ${side(difference.recorded)}`,
    `  now:       ${side(difference.now)}`,
  ];
}

async function firstDifference(recorded: string, now: string): Promise<Difference | null> {
  const found = await firstDivergence(recorded, now);
  return found ? { line: found.line, recorded: found.first ?? null, now: found.second ?? null } : null;
}

/** Returns the Faultline version that recorded the run, if known. */
function madeBy(run: RunFolder): string | undefined {
  if (!existsSync(run.verdict)) return undefined;
  try {
    const read = runVerdictSchema.safeParse(JSON.parse(readFileSync(run.verdict, 'utf8')));
    return read.success ? read.data.environment['faultline'] : undefined;
  } catch {
    return undefined;
  }
}
