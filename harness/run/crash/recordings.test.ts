import { expect, test } from 'vitest';
import { RecordingIndex } from './recordings.ts';
import type { Breach } from './rules.ts';
import type { StateFinding } from './trials.ts';

const findingOf = (file: number, rule?: Breach['rule']): StateFinding => ({
  checker: 'crash',
  kind: `${rule} ${file}`,
  summary: '',
  ...(rule && { breach: { rule } as Breach }),
});

test.each<[name: string, causes: string[], rule: Breach['rule'] | undefined, shared: string | undefined]>([
  ['two files with one cause', ['x', 'x'], 'lost file', undefined],
  ['three files with one cause', ['x', 'x', 'x'], 'lost file', 'seed-2'],
  ['three files with two causes', ['x', 'y', 'x'], 'lost file', undefined],
  ['three failures of a check', ['x', 'x', 'x'], undefined, undefined],
])('the recording of a further finding after %s', (_, causes, rule, shared) => {
  const index = new RecordingIndex();
  for (const [file, cause] of causes.entries()) index.add(findingOf(file, rule), cause, `seed-${file}`);
  expect(index.folderOf(findingOf(0, rule))).toBe('seed-0');
  expect(index.folderOf(findingOf(9, rule))).toBe(shared);
  expect(index.folderOf(findingOf(9, 'lost input'))).toBeUndefined();
});

test('only the first 30 findings are reduced', () => {
  const index = new RecordingIndex();
  let count = 0;
  while (index.reducesNext) index.add(findingOf(count++), undefined, '');
  expect(count).toBe(30);
});
