/** Replays a seed that failed in `exec`, and compares its schedule and all bytes written. */
import { existsSync, readFileSync, realpathSync, renameSync, rmSync } from 'node:fs';
import { basename, join, relative } from 'node:path';
import { OUTPUT_FILE, compareRuns } from '../../../../tracer/index.ts';
import { usesPlaceholderValues } from '../../../run/plan/sandbox/surroundings.ts';
import { commandFolder } from '../../../run/command/command-engine.ts';
import { determineCommandOutcome } from '../../../run/command/command-findings.ts';
import { saveCommand, type SavedCommand } from '../../../run/command/saved-command.ts';
import { createTracedRuns, type TracedRun } from '../../../run/command/traced-runs.ts';
import { inputsChangedBetween, inputsChangedOnDisk } from '../../../store/inputs.ts';
import { commandOutcome } from '../../../diagnose/why/command-subject.ts';
import { shellWord } from '../../../../platform/text/shell-words.ts';
import { elideMiddle } from '../../../../platform/text/text.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { humanOutput, stdout } from '../../output.ts';
import { comparisonLines } from '../../../views/terminal/comparison-lines.ts';
import type { OpenedCommand } from '../../shared/recording.ts';
import {
  comparisonResultLines,
  buildReplayComparison,
  changedInputLines,
} from '../../../views/terminal/change-lines.ts';
import type { ExactReplayOptions } from './replay-exact.ts';

export interface SeedRerun {
  readonly recording: string;
  readonly command: SavedCommand;
  readonly usesOwnVariables: boolean;
  /** Ends the name of the new folder. */
  readonly suffix: string;
}

/** Runs a recorded seed, and keeps its folder among the results of the command. */
export async function rerunSeed(
  { recording, command, usesOwnVariables, suffix }: SeedRerun,
  { out, signal }: Pick<ExactReplayOptions, 'out' | 'signal'>,
): Promise<TracedRun> {
  const { argv, cwd, seed, settings } = command;
  const parent = commandFolder(argv, out);
  const runs = createTracedRuns(settings, { parent, cwd, recording, usesOwnVariables, dumps: true });
  const name = `seed-${seed}-${suffix}`;
  const folder = join(realpathSync(parent), basename(recording) === name ? `${name}-again` : name);
  return runs
    .run(argv, seed, signal, (run) => {
      saveCommand(run.folder, command, cwd);
      runs.surroundings.save(run.folder, folder);
      rmSync(folder, { recursive: true, force: true });
      renameSync(run.folder, folder);
      return { ...run, folder, outputFile: join(folder, OUTPUT_FILE) };
    })
    .finally(runs.close);
}

export async function replaySeed(
  openedCommand: OpenedCommand,
  options: ExactReplayOptions,
): Promise<ExitCode> {
  const { folder: recording, command, findings } = openedCommand;
  const { write, json } = options;
  write(`replaying seed ${command.seed} of: ${command.argv.map(shellWord).join(' ')}`);
  const knownChanges = inputsChangedOnDisk(recording);
  changedInputLines(knownChanges).forEach((line) => write(line));
  const rerun = (usesOwnVariables: boolean): Promise<TracedRun> =>
    rerunSeed({ recording, command, usesOwnVariables, suffix: 'replay' }, options);
  let run = await rerun(knownChanges.length > 0);
  if (
    knownChanges.length === 0 &&
    compareRuns(recording, run.folder)?.isExact !== true &&
    usesPlaceholderValues(recording)
  )
    run = await rerun(true);
  const schedule = compareRuns(recording, run.folder)!;
  const identical = schedule.isExact;
  const changed = inputsChangedBetween(recording, run.folder);
  const aftermath = buildReplayComparison(changed, findings, (finding) => commandOutcome(run, finding));
  const { status, reason } = determineCommandOutcome(
    run,
    command.settings.timeout,
    aftermath.finding?.outcome === 'failed',
  );
  const output = existsSync(run.outputFile) ? readFileSync(run.outputFile, 'utf8') : '';
  if (output !== '') humanOutput(json).printProgramOutput(output);
  if (json) stdout.json({ folder: run.folder, identical, schedule, status, reason, ...aftermath });
  const lines = [
    `seed ${command.seed} ${status === 'unknown' ? 'is unknown' : status}: ${elideMiddle(reason)} · ${relative(process.cwd(), run.folder)}`,
    ...(identical || changed.length === 0 ? comparisonLines(schedule, 'the recording') : []),
    ...(identical
      ? ['identical, byte for byte']
      : comparisonResultLines(aftermath, knownChanges, options.replayArguments)),
  ];
  lines.forEach((line) => write(line));
  return identical ? EXIT.met : EXIT.unknown;
}
