/** Recognizes the folders of campaigns, which may have been moved or downloaded. */
import { existsSync, readFileSync, statSync } from 'node:fs';
import { basename, dirname, join, resolve } from 'node:path';
import { listFolders } from '../../store/folder-files.ts';
import { unsafeFileReason } from '../../store/run-files.ts';

export const REPORT_NAME = 'report.json';
const CAMPAIGN_FOLDER_PATTERN = /^explored-(\d{4}-\d\d-\d\d)T(\d\d)(\d\d)(\d\d)Z/;
/** The campaigns of a Go package are as deep as the package, and a CI server unpacks each artifact into a folder. */
const MAX_DEPTH = 10;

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
export function findCampaigns(root: string, maxDepth = MAX_DEPTH): readonly string[] {
  const findBelow = (folder: string, depth: number): readonly string[] =>
    listFolders(folder).flatMap((name) => {
      const path = join(folder, name);
      if (CAMPAIGN_FOLDER_PATTERN.test(name)) return [path];
      const isRun = existsSync(join(path, 'plan.yaml')) && existsSync(join(path, 'nodes'));
      return depth === maxDepth || isRun || /^(node_modules|seed-\d.*)$/.test(name)
        ? []
        : findBelow(path, depth + 1);
    });
  return findBelow(resolve(root), 1).toSorted((a, b) =>
    basename(b).localeCompare(basename(a), 'en', { numeric: true }),
  );
}

/** Returns the time in the folder's name, if it still has that name. */
export function parseStartTime(folder: string): Date | undefined {
  const [, day, hour, minute, second] = CAMPAIGN_FOLDER_PATTERN.exec(basename(folder)) ?? [];
  const start = new Date(`${day}T${hour}:${minute}:${second}Z`);
  return Number.isNaN(start.getTime()) ? undefined : start;
}
