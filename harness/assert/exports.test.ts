import { readFileSync } from 'node:fs';
import { expect, test } from 'vitest';

const read = (file: string): string => readFileSync(new URL(file, import.meta.url), 'utf8');

/** Reads the names from the source, because types do not exist at run time. */
function exportsOf(source: string): readonly string[] {
  const declared = [...source.matchAll(/^export (?:async |declare )?(\w+ \w+)/gm)].map(([, name]) => name!);
  const listed = [...source.matchAll(/^export (type )?\{(.*?)\}/gms)].flatMap(([, type = '', list]) =>
    list!.match(/\w[\w ]*\w/g)!.map((name) => type + name.replace(/\w+ as /, '')),
  );
  return [...declared, ...listed].map((name) => name.replace(/^function /, '')).sort();
}

test.each([
  ['faultline', 'index.ts'],
  ['faultline/vitest', 'vitest.ts'],
])('the exports of %s change only on purpose', (_, file) => {
  expect(read(file)).not.toMatch(/^export (type \*|\*|default)/m);
  expect(exportsOf(read(file))).toMatchSnapshot();
});

test('the matchers of faultline/vitest change only on purpose', () => {
  expect(read('vitest.ts').match(/(?<=^ {2}(async )?)to\w+(?=\(history)/gm)).toMatchSnapshot();
});
