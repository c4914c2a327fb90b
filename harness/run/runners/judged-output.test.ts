import { expect, test } from 'vitest';
import { condense, judgedLines } from './judged-output.ts';
import { folderWith } from './testing/project.ts';

const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));

test.for([0, 1, 19, 20])('an output of %i lines has no middle', (count) => {
  expect(condense(Buffer.from(`${numbers(count).join('\n')}\n`), 10)).toBeUndefined();
});

test.for(['\n', ''])('a short middle is kept whole, with the ending %j', (ending) => {
  expect(condense(Buffer.from(numbers(21).join('\n') + ending), 10)).toEqual(numbers(21));
});

test('the start, the end, and a failure at any position are kept', { tags: ['deep'] }, () => {
  for (let at = 0; at <= 30_000; at += 2999) {
    const lines = numbers(30_000).toSpliced(at, 0, 'panic: déjà vu', 'main.f()');
    const kept = condense(Buffer.from(lines.join('\r\n')), 10)!;
    expect(kept.slice(0, 10)).toEqual(lines.slice(0, 10));
    expect(kept.slice(-10)).toEqual(lines.slice(-10));
    expect(kept.join('\n')).toContain('panic: déjà vu\nmain.f()');
    expect(kept.length).toBeLessThan(120);
  }
});

test('each long output is judged by its own lines', { tags: ['deep'] }, () => {
  for (const failure of ['panic: one', 'panic: two']) {
    const half = '.\n'.repeat(51_000);
    const folder = folderWith({ log: `${half}${failure}\n${half}` });
    const lines = [...judgedLines(folder, `${folder}/log`)];
    expect(lines.filter((line) => line.startsWith('panic'))).toEqual([failure]);
    expect(lines.length).toBeLessThan(101_000);
  }
});
