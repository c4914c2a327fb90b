import { appendFileSync, chmodSync, mkdirSync, utimesSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { watchMetadata } from './metadata-watch.ts';

const folder = temporaryFolder('metadata-watch');
const at = (name: string): string => join(folder, name);

test('a changed mode or time is found, but not an edit or anything among the results', () => {
  for (const name of ['keys', 'results']) mkdirSync(at(name));
  for (const name of ['keys/server.key', 'touched', 'edited', 'kept', 'results/log'])
    writeFileSync(at(name), 'x', { mode: 0o644 });
  const changed = watchMetadata([folder], [at('results')]);

  for (const name of ['keys/server.key', 'results/log']) chmodSync(at(name), 0o400);
  utimesSync(at('touched'), 1, 1);
  appendFileSync(at('edited'), 'more');
  writeFileSync(at('new'), '');

  expect(changed()).toEqual([at('touched'), at('keys/server.key')]);
});
