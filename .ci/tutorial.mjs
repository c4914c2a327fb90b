#!/usr/bin/env node
/**
 * Runs the `sh` blocks of a document in order, in a temporary folder. A block stops at its first failing command. It must
 * exit with the code in its fence (`sh exit=1`; defaults to 0) and print the lines of the following `text` block. Numbers may
 * differ, and an ellipsis stands for any text. A block `text example` is not compared. A block whose fence names a file, such as
 * `yaml FILE`, `ts FILE`, `c FILE`, `bash FILE` or `python FILE`, is written to that file.
 *
 *   node .ci/tutorial.mjs docs/guides/tutorial.md
 */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { faultlineOnPath } from './support/faultline-on-path.mjs';

const document = process.argv[2] ?? 'docs/guides/tutorial.md';
const scratch = mkdtempSync(join(tmpdir(), 'faultline-tutorial-'));
process.on('exit', () => rmSync(scratch, { recursive: true, force: true }));

const env = faultlineOnPath(scratch);

/** Normalizes a line for comparison: numbers, column widths and times vary between runs, but words do not. */
const shape = (line) =>
  line
    .replaceAll(/\d[\d,.TZ-]*/g, '#')
    .replaceAll(/\b(ns|ms|µs)\b/g, 's')
    .replaceAll(/\s+/g, ' ')
    // Printed only on a busy machine.
    .replace(', #/s instead of the planned #/s', '')
    .trim();

/** Returns a pattern for the shapes that match a line of the document. */
function patternOf(line) {
  const parts = line.split('…').map((part) => shape(part).replaceAll(/[$()*+.?[\\\]^{|}]/g, '\\$&'));
  return new RegExp(`^${parts.join('.*')}$`, 'm');
}

let folder = scratch;
let output = '';
let blocks = 0;
let checked = 0;
const problems = [];

for (const [, fence, body] of readFileSync(document, 'utf8').matchAll(/^```(\S[^\n]*)\n(.*?)^```$/gms)) {
  const [language, ...rest] = fence.split(' ');
  if (/^(yaml|js|ts|c|python|bash)$/.test(language) && rest[0] !== undefined)
    writeFileSync(join(folder, rest[0]), body);
  if (fence === 'text') {
    const printed = output.split('\n').map(shape).join('\n');
    const lines = body.split('\n').filter((line) => /[^\s…]/.test(line));
    const missing = lines.filter((line) => !patternOf(line).test(printed));
    checked += lines.length;
    problems.push(...missing.map((line) => `not printed: ${line}`));
    if (missing.length > 0) console.log(output);
  }
  if (language !== 'sh') continue;
  blocks++;
  const expected = Number(/exit=(\d+)/.exec(fence)?.[1] ?? 0);
  console.log(`$ ${body.trim()}`);
  // The next block starts in this block's final working directory.
  const script = `trap 'pwd >"${scratch}/pwd"' EXIT\n${body.replaceAll(/^npx faultline/gm, 'faultline')}`;
  const ran = spawnSync('bash', ['--norc', '-ec', script], {
    cwd: folder,
    env,
    encoding: 'utf8',
  });
  output = `${ran.stdout}\n${ran.stderr}`;
  folder = readFileSync(join(scratch, 'pwd'), 'utf8').trim();
  if (ran.status === expected) continue;
  problems.push(`exit ${ran.status} and not ${expected}: ${body.trim()}`);
  console.log(output);
}
for (const problem of problems) console.log(`${document}: ${problem}`);
console.log(`${document}: ${blocks} blocks run, ${checked} lines of output compared`);
process.exitCode = problems.length === 0 && blocks > 0 ? 0 : 1;
