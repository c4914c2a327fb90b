/** Applies `isolate.ts` to a stored seed, for `why` and `shrink`. */
import { dirname, resolve } from 'node:path';
import type { Finding } from '../../judge/findings/finding.ts';
import { commandFolder } from '../../run/command/command-engine.ts';
import { openCommand } from '../../run/command/subject.ts';
import { readCause } from '../../store/cause.ts';
import { hasChangedSources, type SeedRecording } from '../recording/seed-recording.ts';
import { failedTestOf, isolateFailure, type IsolationOptions } from './isolate.ts';

/** A shorter run is examined as it is, because listing its tests and finding another seed would save little. */
const MIN_STEPS = 1000;

/**
 * Resolves with the folder of a new seed beside the stored one. New seeds run in the project as it is now, so there are
 * none if it has changed or moved.
 */
export async function isolateStoredSeed(
  recording: SeedRecording,
  finding: Finding,
  options: IsolationOptions,
): Promise<string | undefined> {
  const { seed, folder, summary } = recording;
  const { argv, builtBy = argv, settings, cwd } = seed.command;
  const { only, skip: _, ...common } = settings;
  const out = resolve(folder, '../../..');
  const isPlainSeed =
    settings.shareFiles !== true && (settings.holdsFrom ?? settings.branches ?? settings.quiet) === undefined;
  const isInPlace = cwd === process.cwd() && commandFolder(builtBy, out) === dirname(folder);
  if (summary === undefined || summary.steps < MIN_STEPS || !isPlainSeed || !isInPlace) return undefined;
  const failed = failedTestOf(finding);
  if (failed === undefined || only?.endsWith(failed) === true || readCause(folder) !== undefined)
    return undefined;
  if (hasChangedSources(seed) === true || recording.changedInputs().length > 0) return undefined;
  const subject = await openCommand(
    { command: 'exec', argv: builtBy, settings: common },
    { out, jobs: 1, signal: options.signal, onNote() {} },
  );
  try {
    const failure = { finding, seed: seed.seed, only, cpuMs: summary.cpuMs, held: seed.held };
    const alone = await isolateFailure(subject, (await subject.listTests?.()) ?? [], failure, options);
    return alone && dirname(alone.output!);
  } finally {
    await subject.close();
  }
}
