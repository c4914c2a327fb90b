/**
 * Checks transaction histories with known isolation levels through the CLI. FOLDER holds the histories and
 * `levels.tsv`. Exits with 1 if a level is wrong, or undecided for a list history. Undecided levels of register
 * histories are only counted.
 *
 *     node .ci/levels.mjs FOLDER
 */
import { execFile } from 'node:child_process';
import { readFileSync } from 'node:fs';
import { availableParallelism } from 'node:os';
import { join } from 'node:path';
import { implies, LEVELS } from '../dist/checkers/transactions/levels.js';

/** Maps the abbreviated column names of `levels.tsv` to isolation levels. */
const COLUMNS = {
  'parallel-si': 'parallel-snapshot-isolation',
  si: 'snapshot-isolation',
  'session-si': 'session-snapshot-isolation',
  'strong-si': 'strong-snapshot-isolation',
};

const folder = process.argv[2];
const [head, ...rows] = readFileSync(join(folder, 'levels.tsv'), 'utf8')
  .trim()
  .split('\n')
  .map((line) => line.split('\t'));
const counts = { right: 0, open: 0, wrong: 0 };
const left = rows.values();
await Promise.all(
  Array.from({ length: availableParallelism() }, async () => {
    for (const row of left) await check(row);
  }),
);
console.log(
  `${rows.length} histories: ${counts.right} levels right, ${counts.open} left open, ${counts.wrong} wrong`,
);
process.exitCode = rows.length > 0 && counts.wrong === 0 ? 0 : 1;

async function check(row) {
  const expected = Object.fromEntries(head.map((name, at) => [COLUMNS[name] ?? name, row[at]]));
  const found = await levelsOf(join(folder, expected.file));
  for (const level of LEVELS) {
    if (expected[level] === '?' || found[level] === expected[level]) counts.right++;
    else if (found[level] === '?' && expected.datatype !== 'list-append') counts.open++;
    else {
      counts.wrong++;
      console.log(`${expected.file}: ${level} is ${found[level]}, expected ${expected[level]}`);
    }
  }
}

async function levelsOf(file) {
  const main = new URL('../dist/harness/cli/main.js', import.meta.url).pathname;
  const text = await outputOf([main, 'check', file, '--json', '--level', 'strict-serializable']);
  const { holds, broken } = JSON.parse(text).checks.find(({ checker }) => checker === 'transactions').details;
  return Object.fromEntries(
    LEVELS.map((level) => [
      level,
      holds.some((held) => implies(held, level))
        ? '+'
        : broken.some((one) => implies(level, one.level))
          ? '-'
          : '?',
    ]),
  );
}

/** Runs Node with these arguments and returns its stdout, regardless of the exit code. */
function outputOf(args) {
  return new Promise((resolve) => {
    execFile(process.execPath, args, { maxBuffer: 2 ** 28 }, (_, stdout) => resolve(stdout));
  });
}
