/** What Faultline has inferred does not stop a run, and what the user wrote down must have been able to fail. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { faultlineIn } from '../testing/in-process.ts';

const folder = temporaryFolder('inferred');
mkdirSync(join(folder, 'node_modules'));
symlinkSync(fileURLToPath(new URL('../../..', import.meta.url)), join(folder, 'node_modules/faultline'));
let systems = 0;

async function run(definition: string, fields: string): Promise<string> {
  const file = `./system${++systems}.mjs`;
  writeFileSync(
    join(folder, file),
    `import { defineSystem, Refused } from 'faultline';\nexport default defineSystem(${definition});`,
  );
  writeFileSync(join(folder, 'plan.yaml'), `{ system: ${file}, host: sim, seed: 1, time: 1s, ${fields} }`);
  const { exitCode, stdout, stderr } = await faultlineIn(folder, 'run', 'plan.yaml');
  return `${exitCode} ${stdout}${stderr}`;
}

const IDS = 'workload: { name: unique-ids, rate: 20/s }';
const generator = (
  invariant = '',
  nodes = 3,
): string => `{ nodes: ${nodes}, invariants: [${invariant}], node: () => ({
  status: () => ({ role: 'peer', facts: { count: 1 } }), operations: { generate: () => crypto.randomUUID() } }) }`;
const invariantOn = (fact: string, more = ''): string =>
  `() => ({ name: 'sane', about: 'counts', ${more} observe: ({ status }) => (status?.facts.${fact} < 0 ? { what: 'x' } : undefined) })`;

test.for<[string, string, string, RegExp]>([
  [
    'a partition of nodes that never talk',
    generator(),
    'nemesis: [{ fault: partition, after: 100ms, for: 300ms }]',
    /^0 /,
  ],
  [
    'an invariant that compared nothing',
    generator(invariantOn('count', 'compared: 0,')),
    '',
    /^2 .*sane compared nothing/s,
  ],
  [
    'the same, waived',
    generator(invariantOn('count', 'compared: 0,')),
    'require: { comparisons: false }',
    /^0 /,
  ],
  ['an invariant of a single node', generator(invariantOn('count'), 1), '', /^0 /],
])('%s', { tags: ['deep'] }, async ([, system, fields, expected]) => {
  expect(await run(system, `${IDS}, ${fields}`)).toMatch(expected);
});

test.for([
  ['n1', "new Error('not the leader')", 2],
  ['n2', "new Error('no')", 2],
  ['n3', "new Error('no')", 2],
  ['n2', "new Refused('no')", 0],
] as const)('only %s serves, and the others throw %s', { tags: ['deep'] }, async ([leader, error, code]) => {
  const system = `({ id }) => {
    const data = new Map();
    const own = () => { if (id !== '${leader}') throw ${error}; return data; };
    return { operations: { get: ({ key }) => own().get(key), put: ({ key, value }) => void own().set(key, value) } };
  }`;
  expect(await run(system, 'workload: { name: kv, rate: 50/s }')).toMatch(new RegExp(`^${code} `));
});
