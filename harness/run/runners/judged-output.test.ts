import { expect, test } from 'vitest';
import { condense } from './judged-output.ts';

const numbers = (count: number): string[] => Array.from({ length: count }, (_, index) => String(index));

test.for([0, 1, 19, 20])('an output of %i lines has no middle', (count) => {
  expect(condense(Buffer.from(`${numbers(count).join('\n')}\n`), 10)).toBeUndefined();
});

test.for(['\n', ''])('a short middle is kept whole, with the ending %j', (ending) => {
  expect(condense(Buffer.from(numbers(21).join('\n') + ending), 10)).toEqual(numbers(21));
});

test('the start, the end, and a failure at any position are kept', () => {
  for (let at = 0; at <= 30_000; at += 2999) {
    const lines = numbers(30_000).toSpliced(at, 0, 'panic: déjà vu', 'main.f()');
    const kept = condense(Buffer.from(lines.join('\r\n')), 10)!;
    expect(kept.slice(0, 10)).toEqual(lines.slice(0, 10));
    expect(kept.slice(-10)).toEqual(lines.slice(-10));
    expect(kept.join('\n')).toContain('panic: déjà vu\nmain.f()');
    expect(kept.length).toBeLessThan(120);
  }
});
