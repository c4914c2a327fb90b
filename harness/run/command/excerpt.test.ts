import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, onTestFinished, test } from 'vitest';
import { excerptOf } from './excerpt.ts';

const FRAMES = Array.from({ length: 50 }, (_, depth) => `  ${depth}: core::ops::call_once`);

test.each([
  [
    'a Rust assertion',
    'sums failed: assertion failed: ok',
    'src/lib.rs:7',
    ["thread 'sums' panicked at src/lib.rs:7:5:", 'assertion failed: ok'],
  ],
  [
    'a Go timeout',
    'exit code 2: panic: test timed out after 10m0s',
    undefined,
    ['panic: test timed out after 10m0s', '\trunning tests:', '\t\tTestStop'],
  ],
  [
    'a message that another line also prints',
    'TestB failed: got 1',
    'shop/a_test.go:2',
    ['    a_test.go:2: got 1'],
  ],
])('the excerpt shows %s although a backtrace follows', (_, summary, place, lines) => {
  const folder = mkdtempSync(join(tmpdir(), 'faultline-excerpt-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const file = join(folder, 'output.log');
  writeFileSync(file, ['    a_test.go:21: got 1', ...FRAMES, ...lines, ...FRAMES].join('\n'));
  expect(excerptOf(file, { summary, place }, 8).slice(3, 3 + lines.length)).toEqual(lines);
  expect(excerptOf(file, { summary: 'killed by SIGSEGV' }, 8)).toEqual(FRAMES.slice(-8));
});
