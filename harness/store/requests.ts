/** `requests.json` has the names and outcomes of a service's requests, without their contents. Only a run that is not valid keeps it. */
import { readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import type { LoggedRequest, RequestLogContents } from '../../nemesis/moments/requests.ts';
import { isSafeFile } from './run-files.ts';
import { storeFile } from './writer/files.ts';

const fileIn = (folder: string): string => join(folder, 'requests.json');

export function writeRequests(folder: string, { requests }: RequestLogContents): void {
  storeFile(fileIn(folder), JSON.stringify(requests));
}

/** Returns no requests if the file is missing or damaged. */
export function readRequests(folder: string): readonly LoggedRequest[] {
  try {
    if (!isSafeFile(folder, fileIn(folder))) return [];
    return (JSON.parse(readFileSync(fileIn(folder), 'utf8')) as LoggedRequest[]).filter(
      ({ name }) => typeof name === 'string',
    );
  } catch {
    return [];
  }
}

export function removeRequests(folder: string): void {
  rmSync(fileIn(folder), { force: true });
}
