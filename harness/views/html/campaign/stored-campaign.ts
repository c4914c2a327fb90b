/** Reads the folder of a campaign, which may have been moved or downloaded since `explore` or `merge` wrote it. */
import { existsSync, readFileSync, realpathSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { campaignReportSchema } from '../../../campaign/report/report-schema.ts';
import type { CampaignReport } from '../../../campaign/report/report.ts';
import { NoRunError } from '../../report/run-report.ts';
import { listFolders } from '../../../store/folder-files.ts';
import { isInside, unsafeFileReason } from '../../../store/run-files.ts';

const REPORT_NAME = 'report.json';
const CAMPAIGN_FOLDER_PATTERN = /^explored-(\d{4}-\d\d-\d\d)T(\d\d)(\d\d)(\d\d)Z/;
/** Campaigns are normally at `<out>/<plan>/<campaign>`, but a CI server unpacks each artifact into a folder of its own. */
const MAX_DEPTH = 4;

export interface StoredCampaign {
  /** The absolute path of the folder. */
  readonly path: string;
  readonly report: CampaignReport;
}

/** Returns the campaign folder that `path` names, directly or by its report or page. */
export function campaignFolderAt(path: string): string | undefined {
  const folder = resolve([REPORT_NAME, 'report.html'].includes(basename(path)) ? dirname(path) : path);
  if (!statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return undefined;
  if (CAMPAIGN_FOLDER_PATTERN.test(basename(folder))) return folder;
  // Other tools also write a `report.json` next to their histories.
  const file = join(folder, REPORT_NAME);
  const isReadable = existsSync(file) && unsafeFileReason(folder, file) === undefined;
  return isReadable && readFileSync(file, 'utf8').includes('"seedsPerSecond"') ? folder : undefined;
}

/** Returns the campaign folders below `root`, newest first. */
export function findCampaigns(root: string): readonly string[] {
  const findBelow = (folder: string, depth: number): readonly string[] =>
    listFolders(folder).flatMap((name) => {
      const path = join(folder, name);
      if (CAMPAIGN_FOLDER_PATTERN.test(name)) return [path];
      const isRun = existsSync(join(path, 'plan.yaml')) && existsSync(join(path, 'nodes'));
      return depth === MAX_DEPTH || isRun || name === 'node_modules' ? [] : findBelow(path, depth + 1);
    });
  return findBelow(resolve(root), 1).toSorted((a, b) => basename(b).localeCompare(basename(a)));
}

/** Returns the time in the folder's name, if it still has that name. */
export function parseStartTime(folder: string): Date | undefined {
  const [, day, hour, minute, second] = CAMPAIGN_FOLDER_PATTERN.exec(basename(folder)) ?? [];
  const start = new Date(`${day}T${hour}:${minute}:${second}Z`);
  return Number.isNaN(start.getTime()) ? undefined : start;
}

export function isFinished(folder: string): boolean {
  return existsSync(join(folder, REPORT_NAME));
}

/** Throws `NoRunError` if the campaign has no readable report. */
export function readCampaign(path: string): StoredCampaign {
  const file = join(path, REPORT_NAME);
  if (!isFinished(path))
    throw new NoRunError(`${path} has no ${REPORT_NAME}: the campaign is still running, or was killed`);
  const unsafe = unsafeFileReason(path, file);
  if (unsafe !== undefined) throw new NoRunError(`${file} ${unsafe}`);
  let json: unknown;
  try {
    json = JSON.parse(readFileSync(file, 'utf8').replace(/^\ufeff/, ''));
  } catch {
    throw new NoRunError(`${file} is not JSON`);
  }
  const read = campaignReportSchema.safeParse(json);
  if (read.success) return { path, report: read.data };
  const { path: field, message } = read.error.issues[0]!;
  throw new NoRunError(
    `${file} is not a campaign report that this version can read: ${field.join('.')} ${message}`,
  );
}

/**
 * Returns where a run folder or saved plan of the report is now. The stored path is relative to the directory in which
 * the campaign ran, so only its end is used, and only within the campaign's results folder.
 */
export function currentPathOf({ path }: StoredCampaign, stored: string | undefined): string | undefined {
  if (stored === undefined) return undefined;
  const [name = '', parent = ''] = stored.split(/[\\/]/).reverse();
  const siblings = dirname(path);
  const candidates = /\.yaml$/.test(name)
    ? [join(siblings, parent, name), join(path, name)]
    : [join(siblings, name)];
  return candidates.find(
    (candidate) =>
      candidate !== siblings &&
      existsSync(candidate) &&
      isInside(realpathSync(siblings), realpathSync(candidate)),
  );
}
