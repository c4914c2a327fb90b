/** Finds the runs under a directory and reads a summary of each verdict. */
import { isRunHistory } from '../../../../history/long.ts';
import {
  existsSync,
  lstatSync,
  readdirSync,
  readFileSync,
  realpathSync,
  statSync,
  type Dirent,
} from 'node:fs';
import { basename, dirname, join, relative, resolve } from 'node:path';
import { z } from 'zod';
import { campaignFolderAt } from '../../../campaign/folder/find-campaigns.ts';
import { listLinkedRunFolders } from '../../html/campaign/campaign-page.ts';
import { isFinished, readCampaign } from '../../html/campaign/stored-campaign.ts';
import { unsafeFileReason } from '../../../store/run-files.ts';
import { RunFolder } from '../../../store/run-folder.ts';
import { runVerdictSchema } from '../../../store/verdict.ts';
import { readStoredSeed, verdictOfStatus } from '../../../run/stored-seed.ts';
import { COMMAND_FILE, isSeedFolder, isShrunkFolder } from '../../../store/seed-folders.ts';

/** The maximum search depth. Runs are normally at `<out>/<plan>/<run>`, and seeds of a nested Go package deeper. */
const MAX_DEPTH = 8;

export const MISSING_HISTORY = 'history.jsonl is missing';

export interface RunLocation {
  /** The absolute path. */
  readonly path: string;
  /** The path relative to the directory that was searched. */
  readonly name: string;
  readonly isLatest: boolean;
  /** The start time, parsed from the folder's name, or else the folder's modification time. */
  readonly startedAt: Date;
}

export interface RunSummary {
  readonly plan: string;
  readonly seed: number;
  readonly host: string;
  readonly started: string;
  readonly verdict: 'valid' | 'invalid' | 'unknown';
  readonly expect: 'valid' | 'invalid';
  readonly met: boolean;
  readonly interrupted: boolean;
  readonly ops: number;
  /** The name of the failure pattern, such as "stale read", if one was recognized. */
  readonly pattern: string | null;
}

/** A run's verdict, or the reason why it has none: the run is unfinished or the file is damaged. */
export type RunState = { readonly headline: RunSummary } | { readonly problem: string };

/** Validates only the fields that the list shows, because check details can be large. */
const runSummarySchema = z.object({
  ...runVerdictSchema.pick({
    plan: true,
    seed: true,
    host: true,
    started: true,
    verdict: true,
    expect: true,
    met: true,
    interrupted: true,
    ops: true,
    explanation: true,
  }).shape,
});

/** Returns the runs, newest first. Unreadable directories are skipped. */
export function findRunsBelow(root: string): readonly RunLocation[] {
  return locationsOf(root, findRunFolders(root, 0));
}

/** Also accepts the folder of a campaign, whose runs lie beside it. */
export function findRuns(root: string): readonly RunLocation[] {
  const campaign = campaignFolderAt(root);
  return campaign !== undefined && isFinished(campaign)
    ? locationsOf(root, listLinkedRunFolders(readCampaign(campaign)))
    : findRunsBelow(root);
}

function locationsOf(root: string, folders: readonly string[]): readonly RunLocation[] {
  const latest = resolveLatestLink(root);
  return folders
    .map((path) => ({ path, stamp: timestampOf(path) }))
    .sort((a, b) => b.stamp.getTime() - a.stamp.getTime() || b.path.localeCompare(a.path))
    .map(({ path, stamp }) => ({
      path,
      name: relative(root, path),
      isLatest:
        resolve(path) === latest ||
        (latest !== undefined && isShrunkFolder(latest) && resolve(path) === dirname(latest)),
      startedAt: stamp,
    }));
}

export function readRunState({ path }: RunLocation): RunState {
  if (isSeedFolder(path)) return readSeedState(path);
  const { verdict, history } = new RunFolder(path);
  if (!existsSync(history)) return { problem: MISSING_HISTORY };
  const unsafe = unsafeFileReason(path, verdict);
  if (unsafe !== undefined) return { problem: `verdict.json ${unsafe}` };
  let text: string;
  try {
    text = readFileSync(verdict, 'utf8');
  } catch {
    return { problem: 'not finished' };
  }
  try {
    const { explanation, ...head } = runSummarySchema.parse(JSON.parse(text));
    return { headline: { ...head, pattern: explanation?.pattern ?? null } };
  } catch {
    return { problem: 'verdict.json is damaged or from another version' };
  }
}

/** A seed is listed with its command as the plan. */
function readSeedState(path: string): RunState {
  try {
    const { title, seed, madeBy, recordedAt, status, findings } = readStoredSeed(path);
    const verdict = verdictOfStatus(status);
    const result = { verdict, expect: 'valid', met: verdict === 'valid', interrupted: false } as const;
    return {
      headline: {
        ...result,
        plan: title,
        seed,
        host: madeBy,
        started: recordedAt.toISOString(),
        ops: 0,
        pattern: findings[0]?.summary ?? null,
      },
    };
  } catch {
    return { problem: 'the seed is damaged' };
  }
}

/** Does not follow symbolic links, so the run that `latest` points to is listed only once. */
function findRunFolders(folder: string, depth: number): readonly string[] {
  let entries: readonly Dirent[];
  try {
    entries = readdirSync(folder, { withFileTypes: true });
  } catch {
    return [];
  }
  const marksRun = ({ name }: Dirent): boolean =>
    isRunHistory(name) || name === COMMAND_FILE || name === 'verdict.json';
  if (depth > 0 && entries.some((entry) => marksRun(entry) && entry.isFile())) return [folder];
  if (depth === MAX_DEPTH) return [];
  return entries
    .filter(
      (entry) => entry.isDirectory() && entry.name !== 'node_modules' && !entry.name.startsWith('.running-'),
    )
    .flatMap((entry) => findRunFolders(join(folder, entry.name), depth + 1));
}

/** Returns the timestamp in the folder's name, or else its modification time. */
function timestampOf(path: string): Date {
  const [, day, hour, minute, second] = /^(\d{4}-\d\d-\d\d)T(\d\d)(\d\d)(\d\d)Z/.exec(basename(path)) ?? [];
  const dateFromName = new Date(`${day}T${hour}:${minute}:${second}Z`);
  return Number.isNaN(dateFromName.getTime()) ? statSync(path).mtime : dateFromName;
}

function resolveLatestLink(root: string): string | undefined {
  const link = join(root, 'latest');
  try {
    return lstatSync(link).isSymbolicLink() ? realpathSync(link) : undefined;
  } catch {
    return undefined;
  }
}
