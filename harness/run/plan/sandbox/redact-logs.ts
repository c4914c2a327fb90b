/** Removes the plan's secrets from the logs of nodes and jobs, which programs write directly. */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

/** Call after the sandbox has ended. `secrets` are replaced as bytes, because output need not be text. */
export function redactLogs(runFolder: string, secrets: readonly string[]): void {
  if (secrets.length === 0) return;
  const entriesOf = (folder: string) =>
    existsSync(folder) ? readdirSync(folder, { withFileTypes: true }) : [];
  const nodes = join(runFolder, 'nodes');
  const folders = entriesOf(nodes).flatMap((entry) => (entry.isDirectory() ? join(nodes, entry.name) : []));
  const patterns = secrets.map((secret) => Buffer.from(secret).toString('latin1'));
  for (const folder of [join(runFolder, 'jobs'), ...folders]) {
    for (const { name } of entriesOf(folder).filter(
      (entry) => entry.isFile() && entry.name.endsWith('.log'),
    )) {
      const text = readFileSync(join(folder, name), 'latin1');
      const hidden = patterns.reduce((rest, pattern) => rest.replaceAll(pattern, '***'), text);
      if (hidden !== text) writeFileSync(join(folder, name), hidden, 'latin1');
    }
  }
}
