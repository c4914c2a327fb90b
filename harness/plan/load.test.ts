import { chmodSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, test } from 'vitest';
import type { PlanProblem } from './problem.ts';
import { loadPlan } from './load.ts';
import { componentCatalogue } from './testing/catalogue.ts';

let folder: string;
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-plan-'));
});
afterEach(() => rmSync(folder, { recursive: true }));

const VALID_PLAN = 'system: { name: raft-kv }\nworkload: { name: kv }\n';

function problemOf(content: string | Uint8Array): PlanProblem {
  const file = join(folder, 'p.yaml');
  writeFileSync(file, content);
  return problemAt(file);
}

function problemAt(file: string): PlanProblem {
  const loaded = loadPlan(file, {}, componentCatalogue);
  if ('plan' in loaded || loaded.problems.length !== 1)
    throw new Error(`not one problem: ${JSON.stringify(loaded)}`);
  return loaded.problems[0]!;
}

test('a plan with a byte order mark and Windows line endings is loaded', () => {
  const file = join(folder, 'mine.yaml');
  writeFileSync(file, `\ufeff${VALID_PLAN.replaceAll('\n', '\r\n')}`);
  expect(loadPlan(file, { seed: '7' }, componentCatalogue)).toMatchObject({
    plan: { name: 'mine', seed: 7 },
  });
});

test('a similar name is suggested for a missing plan file', () => {
  writeFileSync(join(folder, 'raft-kv.yaml'), VALID_PLAN);
  expect(problemAt(join(folder, 'raftkv.yaml'))).toEqual({
    file: join(folder, 'raftkv.yaml'),
    line: undefined,
    column: undefined,
    path: '',
    message: 'file not found',
    hint: `did you mean \`${join(folder, 'raft-kv.yaml')}\`?`,
  });
  expect(problemAt(join(folder, 'nowhere', 'p.yaml')).message).toBe('file not found');
});

test('a folder, a device or an invalid path given as a plan is reported as such instead of being read', () => {
  mkdirSync(join(folder, 'plans'));
  expect(problemAt(join(folder, 'plans')).message).toBe('this is a directory');
  expect(problemAt('/dev/zero').message).toBe('this is a device');
  expect(problemAt('a\0b').message).toMatch(/^cannot read the file: /);
  expect(problemAt('').message).toBe('file not found');
});

test.skipIf(process.getuid?.() === 0)('a plan file without read permission is reported', () => {
  const file = join(folder, 'p.yaml');
  writeFileSync(file, VALID_PLAN);
  chmodSync(file, 0);
  expect(problemAt(file).message).toBe('permission denied');
});

test('bytes in a plan file that are not UTF-8 are reported with their position', () => {
  const latin1 = Buffer.from(`${VALID_PLAN}name: caf\u00e9\n`, 'latin1');
  expect(problemOf(latin1)).toMatchObject({ line: 3, column: 10, message: 'the file is not valid UTF-8' });
});

test.each([
  ['UTF-16LE', Buffer.from(`\ufeff${VALID_PLAN}`, 'utf16le')],
  ['UTF-16 without', Buffer.from(VALID_PLAN, 'utf16le')],
  ['UTF-16BE', Buffer.from(`\ufeff${VALID_PLAN}`, 'utf16le').swap16()],
])('a plan encoded in %s is loaded', (_, bytes) => {
  const file = join(folder, 'mine.yaml');
  writeFileSync(file, bytes);
  expect(loadPlan(file, {}, componentCatalogue)).toMatchObject({ plan: { name: 'mine' } });
});

test('a file that contains only the path of another plan is followed like a link', () => {
  mkdirSync(join(folder, 'bugs'));
  writeFileSync(join(folder, 'real.yaml'), `name: real\n${VALID_PLAN}`);
  writeFileSync(join(folder, 'bugs', 'one.yaml'), '../real.yaml');
  expect(loadPlan(join(folder, 'bugs', 'one.yaml'), {}, componentCatalogue)).toMatchObject({
    plan: { name: 'real' },
  });
  writeFileSync(join(folder, 'round.yaml'), 'round.yaml\n');
  expect(problemAt(join(folder, 'round.yaml')).message).toMatch(/^expected a mapping/);
});

test.each([
  [
    'a non-breaking space before a name',
    VALID_PLAN.replace('workload', '\u00a0workload'),
    2,
    1,
    /non-breaking space/,
  ],
  [
    'a non-breaking space after a colon',
    VALID_PLAN.replace('workload: ', 'workload:\u00a0'),
    2,
    10,
    /non-breaking space/,
  ],
  [
    'a quote from a word processor',
    `${VALID_PLAN}name: \u201cmine\u201d\n`,
    3,
    7,
    /typographic quote \(U\+201C\)/,
  ],
  ['a merge key', `${VALID_PLAN}<<: { seed: 3 }\n`, 3, 1, /^merge keys \(`<<`\) are not supported/],
])(
  "a plan's syntax error gives the position and the cause if the file contains %s",
  (_, text, line, column, message) => {
    const problem = problemOf(text);
    expect(problem).toMatchObject({ line, column });
    expect(problem.message).toMatch(message);
  },
);

test("typographic characters are allowed inside a plan's strings and comments", () => {
  expect(problemOf(`${VALID_PLAN}name: "a\u00a0b" # \u201cquoted\u201d\n`).message).toMatch(
    /^expected a name made of/,
  );
});

test('an oversized plan file is rejected without being read', () => {
  expect(problemOf('#'.repeat(5_000_000)).message).toBe(
    'a plan has at most 1048576 characters; this file has 5000000 bytes',
  );
});
