/** Opens a run that `debug` or `trace` replays under the tracer. */
import { existsSync, realpathSync } from 'node:fs';
import { dirname } from 'node:path';
import {
  createCommandRecording,
  createPlanRecording,
  type Recording,
} from '../../diagnose/debug/recording.ts';
import { readSummary } from '../../../tracer/index.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { isCommandFolder } from '../../run/command/saved-command.ts';
import { findRunFolder } from '../../store/run-folder.ts';
import { openCommandSeed, openPlanRun } from './recording.ts';

/** Replays go into `resultsFolder`. Throws `SetupError`, or returns undefined after printing the reason. */
export async function openRecording(path: string, resultsFolder: string): Promise<Recording | undefined> {
  const run = findRunFolder(path);
  // The shrunk run of a seed is a folder in that of the seed.
  const seed =
    run === undefined && existsSync(path)
      ? [path, dirname(realpathSync(path))].find(isCommandFolder)
      : undefined;
  if (run === undefined && seed === undefined)
    throw new SetupError(`${path} is not the folder of a run or of a failing seed of exec`);
  const summary = readSummary(run?.path ?? path);
  if (summary === undefined)
    throw new SetupError(
      run === undefined
        ? `${path} has no readable lockstep.json`
        : `${path} was not recorded under the tracer; a program's plan needs --host lockstep, and a simulation can run under "node --inspect-brk"`,
    );
  const place = { folder: realpathSync(run?.path ?? path), summary, resultsFolder };
  if (seed === undefined)
    return openPlanRun(path, {}).then((opened) => opened && createPlanRecording(opened.plan, place));
  return openCommandSeed(seed).then(
    (opened) => opened && createCommandRecording(opened.command, opened.folder, place),
  );
}
