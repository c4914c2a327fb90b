/**
 * Decides whether a rerun that passed is evidence of a fix. It is not if the holds or faults of the recording did not take
 * place: after any edit to a program, a hold may no longer find its instruction, and the race is then not even tried.
 */
import { existsSync, readFileSync } from 'node:fs';
import { parseSchedule } from '../../../nemesis/index.ts';
import { readHolds } from '../../../tracer/index.ts';
import { shrunkHoldsOf } from '../../run/stored-seed.ts';
import { RunFolder } from '../../store/run-folder.ts';
import type { SeedRecording } from '../recording/seed-recording.ts';

export interface MissedEvents {
  readonly kind: 'hold' | 'fault';
  readonly count: number;
  readonly of: number;
}

/** A `nearby` run draws its own events, so it can miss only listed holds. */
export function missedEvents(
  recording: string,
  rerun: string,
  purpose: 'same run' | 'nearby',
): MissedEvents | undefined {
  const needsHolds =
    purpose === 'nearby' ? readHolds(recording)?.policy === 'listed' : shrunkHoldsOf(recording)?.length !== 0;
  const holds = needsHolds ? compare('hold', holdsOf(recording), holdsOf(rerun)) : undefined;
  return holds ?? (purpose === 'nearby' ? undefined : compare('fault', faultsOf(recording), faultsOf(rerun)));
}

/** Returns whether the holds of a seed are seen not to matter. Call while the recorded build still runs. */
export async function failsWithoutHolds(recording: SeedRecording, signal: AbortSignal): Promise<boolean> {
  const [finding] = recording.findings;
  if (finding === undefined || recording.seed.held.length === 0) return false;
  const run = await recording.experiment(recording.holds.withList(recording.recordedCase, []), { signal });
  return run.outcomeOf(finding) === 'failed';
}

function compare(
  kind: MissedEvents['kind'],
  recorded: readonly string[],
  now: readonly string[],
): MissedEvents | undefined {
  const lacking = new Map<string, number>();
  for (const key of recorded) lacking.set(key, (lacking.get(key) ?? 0) + 1);
  for (const key of now) lacking.set(key, (lacking.get(key) ?? 0) - 1);
  const count = [...lacking.values()].reduce((sum, number) => sum + Math.max(0, number), 0);
  return count === 0 ? undefined : { kind, count, of: recorded.length };
}

function holdsOf(folder: string): readonly string[] {
  return (readHolds(folder)?.held ?? []).map(({ hold }) => [hold.node, hold.at, hold.pass].join());
}

function faultsOf(folder: string): readonly string[] {
  const file = new RunFolder(folder).schedule;
  const read = existsSync(file) ? parseSchedule(readFileSync(file, 'utf8')) : undefined;
  return read === undefined || 'problem' in read ? [] : read.schedule.map(({ effect }) => effect.fault);
}
