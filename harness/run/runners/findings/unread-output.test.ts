import { expect, test } from 'vitest';
import type { Line } from '../runner.ts';
import { UnreadOutput } from './unread-output.ts';

test('output that ends with a rule is quoted by its last words', () => {
  const output = new UnreadOutput();
  for (const text of ["| KeyError: 'stock'", '+--------']) output.push({ text } as Line);
  expect(output.causes({ text: '+--------', template: '+--------' })).toEqual([
    { text: "| KeyError: 'stock'", template: expect.stringMatching(/^unnamed failures/) as string },
  ]);
});
