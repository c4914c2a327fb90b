import { runInThisContext } from 'node:vm';
import { expect, test } from 'vitest';
import { chunkAsScript } from './chunk-script.ts';

const CHUNK = `import { base as start } from "./numbers.js";
import "./effects.js";
const label = "→ " + (start + 1);
const url = import.meta.url;
const load = () => import("./lazy.js");
export { label as text, url, load };`;

test('a chunk that is converted to a script keeps its imports, exports and non-ASCII text', async () => {
  const required: string[] = [];
  const exports = runInThisContext(chunkAsScript(CHUNK))({
    url: 'file:///chunk.js',
    require: (specifier: string) => (required.push(specifier), { base: 41 }),
    import: (specifier: string) => Promise.resolve(`loaded ${specifier}`),
  });
  expect(required).toEqual(['./numbers.js', './effects.js']);
  expect(exports).toMatchObject({ text: '→ 42', url: 'file:///chunk.js' });
  expect(await exports.load()).toBe('loaded ./lazy.js');
});

test('a chunk that is converted to a script keeps its line numbers', () => {
  expect(chunkAsScript(CHUNK).split('\n')[3]).toContain('const url');
});

test.each([
  ['import os, { EOL as end } from "node:os";\nexport { os, end };', { os: { EOL: '\n' }, end: '\n' }],
  ['export { EOL as end } from "./text.js";', { end: '\n' }],
])('the chunk %j has the same exports as a script', (chunk, exports) => {
  expect(runInThisContext(chunkAsScript(chunk))({ require: () => ({ EOL: '\n' }) })).toEqual(exports);
});
