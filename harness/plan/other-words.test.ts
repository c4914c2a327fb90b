import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../testing/temporary-folder.ts';
import { loadCatalogue } from './index.ts';
import { readText } from './read-text.ts';
import { resolvePlan } from './resolve.ts';

const catalogue = await loadCatalogue();
const folder = temporaryFolder('other-words');

test.each([
  ['checks: [linearizable, availability]', 'require: { outage'],
  ['expect: { maxDowntime: 10s }', 'require: { outage'],
  ['nemesis-interval: 5', '`every`'],
  ['timeout: 5s', '`workload.opTimeout`'],
  ['nemesis: [{ fault: crash, at: 5s }]', '`schedule`'],
  ['nemesis: [{ fault: packet, target: leader, loss: 5% }]', '`among`'],
  ['nemesis: [{ fault: loss }]', 'did you mean `packet`?'],
  ['schedule: [{ at: 6s, fault: restart, nodes: [n1] }]', '`for`'],
  ['schedule: [{ at: 6s, fault: heal }]', '`for`'],
])('the hint for %s has %s', (line, expected) => {
  const resolved = resolvePlan(`system: raft-kv\nworkload: kv\n${line}`, 'p.yaml', {}, catalogue);
  expect(resolved).toMatchObject({ problems: [{ hint: expect.stringContaining(expected) }] });
});

test.each([
  ['```yaml\na: 1\n```\n', '\na: 1\n\n'],
  ['```\r\na: 1\r\n```', '\na: 1\n'],
  ['a: |\n  ```\n  text\n  ```\n', 'a: |\n  ```\n  text\n  ```\n'],
])('the Markdown fence around %j is ignored, and none inside it', (text, expected) => {
  const file = join(folder, 'pasted.yaml');
  writeFileSync(file, text);
  expect(readText(file)).toEqual({ text: expected });
});
