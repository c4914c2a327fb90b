/** `requests.json` has the names and outcomes of a service's requests, without their contents. Only a run that is not valid keeps it. */
import { readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import type { LoggedRequest, RequestLogContents } from '../../nemesis/moments/requests.ts';
import { ANY_REQUEST } from '../../nemesis/moments/sends.ts';
import { isSafeFile } from './run-files.ts';

const fileIn = (folder: string): string => join(folder, 'requests.json');

export function writeRequests(
  folder: string,
  { requests, samples }: RequestLogContents,
  hideSecrets: (text: string) => string,
): void {
  const names = new Map(
    samples.map(([name, text]) => {
      const shown = hideSecrets(text);
      return [
        name,
        name
          .split(' ')
          .filter((word) => shown.includes(word))
          .join(' ') || ANY_REQUEST,
      ];
    }),
  );
  writeFileSync(
    fileIn(folder),
    JSON.stringify(requests.map((one) => ({ ...one, name: names.get(one.name) }))),
  );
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
