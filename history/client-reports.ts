/**
 * A history in parts: etcd's robustness tests write what each client did to a file of its own,
 * `client-1/operations.json` and so on. One alone proves nothing, as its reads see what others wrote.
 */
import { createReadStream, readdirSync, statSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';

const FILE = 'operations.json';
const CLIENT = /^client-\d+$/;

/** The clients' files in a report's folder. */
export function clientReports(folder: string): readonly string[] {
  return readdirSync(folder, { withFileTypes: true })
    .filter((entry) => CLIENT.test(entry.name) && entry.isDirectory())
    .map(({ name }) => join(folder, name, FILE))
    .filter((path) => statSync(path, { throwIfNoEntry: false })?.isFile());
}

/** The report that `file` is only a part of, if it is. */
export function reportAround(file: string): string | undefined {
  const folder = dirname(file);
  if (basename(file) !== FILE || !CLIENT.test(basename(folder))) return undefined;
  const report = dirname(folder);
  return clientReports(report).length > 1 ? report : undefined;
}

/** All of them, one after the other: their order is that of the calls' times. */
export async function* allReports(folder: string): AsyncGenerator<Buffer> {
  for (const file of clientReports(folder)) {
    for await (const chunk of createReadStream(file)) yield chunk as Buffer; // no encoding is set, so no text
    yield Buffer.from('\n');
  }
}
