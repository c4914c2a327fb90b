/** Tests that a system declares exactly the marks that its code can report. */
import { readFileSync, readdirSync } from 'node:fs';
import { describe, expect, test } from 'vitest';
import { systems } from './index.ts';
import { isProgram } from './program.ts';

/** Maps each system to the systems whose code its nodes reuse. */
const BASE_SYSTEMS: { readonly [system: string]: readonly string[] } = { 'txn-kv': ['raft-kv'] };

const loaded = await Promise.all(
  Object.entries(systems).map(async ([name, load]) => ({ ...(await load()), name })),
);

describe.each(loaded.filter(({ system }) => system.marks !== undefined))('$name', ({ name, system }) => {
  test('every coverage mark that a built-in system declares appears in its code, and the reverse', () => {
    const marks = system.marks!;
    if (isProgram(system))
      return expect(Object.keys(system.program.shows ?? {}).sort()).toEqual(Object.keys(marks).sort());
    const folders = [name, ...(BASE_SYSTEMS[name] ?? [])];
    const files = folders.flatMap((folder) =>
      readdirSync(new URL(`./${folder}/`, import.meta.url), { recursive: true, encoding: 'utf8' }).map(
        (file) => `./${folder}/${file}`,
      ),
    );
    const reached = new Set<string>();
    for (const file of files) {
      if (!file.endsWith('.ts') || file.endsWith('.test.ts') || file.includes('testing/')) continue;
      for (const [, call] of readFileSync(new URL(file, import.meta.url), 'utf8').matchAll(
        /\.#?reach(?:ed|Mark)\((.*)/g,
      )) {
        // Skip strings in comparisons, such as 'pre' in `reached(kind === 'pre' ? 'pre-vote' : 'candidate')`.
        for (const [, compared, text] of call!.matchAll(/(=== )?'([^']+)'/g)) {
          if (compared === undefined) reached.add(text!);
        }
      }
    }
    expect([...reached].sort()).toEqual(Object.keys(marks).sort());
  });
});
