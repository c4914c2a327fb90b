/** What a user hands over and Faultline cannot use gets a caveat, and its corrected form gets none. */
import { mkdirSync, symlinkSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { expect, test, vi } from 'vitest';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { assertGuarantee, assertLinearizable, ILLEGAL } from '../../assert/index.ts';
import { faultlineIn } from '../testing/in-process.ts';

const folder = temporaryFolder('unused');
mkdirSync(join(folder, 'node_modules'));
symlinkSync(fileURLToPath(new URL('../../..', import.meta.url)), join(folder, 'node_modules/faultline'));

const CORRECT = `import { defineSystem } from 'faultline';
export const invariants = [() => ({ name: 'sane', about: 'puts rise', observe: ({ status }) => (status?.facts?.puts < 0 ? { what: 'x' } : undefined) })];
export default defineSystem({ invariants, node({ id, call }) {
  const data = {};
  let puts = 0;
  return {
    calls: { get: (key) => data[key], put(key, value) { puts++; data[key] = value; } },
    status: () => ({ role: id === 'n1' ? 'leader' : 'follower', term: 1, commit: 1, facts: { puts } }),
    operations: { get: ({ key }) => call('n1', 'get', key), put: ({ key, value }) => call('n1', 'put', key, value) },
  };
} });`;
const MISTAKES = [
  ['commit:', 'commitIndex:', 'no rule of consensus was checked', 0],
  ['{ invariants,', '{', 'the export `invariants` was not used', 2],
  ['facts: { puts }', 'facts: { puts, keys: new Set([1]) }', 'a Set as an array', 0],
  ['facts:', 'fact:', 'no status had `facts`', 2],
  ['facts?.puts', 'facts?.put', 'reads `facts.put`, which was absent', 2],
  ['facts?.puts', 'puts', 'your own fields only in `facts`', 2],
  ['puts++;', "if (++puts === 5) throw new Error('gap');", 'no fault explains the errors of 1 operation', 2],
] as const;
let systems = 0;

test.each([['', '', '', 0] as const, ...MISTAKES])(
  'a system with %j changed to %j',
  { tags: ['deep'] },
  async (from, to, caveat, code) => {
    const file = `./system${++systems}.mjs`;
    writeFileSync(join(folder, file), CORRECT.replace(from, to));
    writeFileSync(
      join(folder, 'plan.yaml'),
      `{ system: ${file}, host: sim, seed: 1, time: 1s, workload: { name: kv, rate: 50/s } }`,
    );
    const { exitCode, stdout } = await faultlineIn(folder, 'run', 'plan.yaml');

    expect([
      exitCode,
      MISTAKES.map(([, , text]) => text)
        .filter((text) => stdout.includes(text))
        .join(),
    ]).toEqual([code, caveat]);
  },
);

const SETS = `import { defineSystem } from 'faultline';
export default defineSystem(({ id, peers, send }) => {
  const all = new Set();
  setInterval(() => peers.forEach((peer) => send(peer, [...all])), 50);
  return {
    onMessage: (elements) => elements.forEach((one) => all.add(one)),
    operations: { add: ({ value }) => all.add(value), read: () => all },
  };
});`;
const workloadWith = (inGenerator: string, inWorkload: string) => `export const workload = {
  functions: { get: 1, put: 1 },
  model: 'kv',
  generator: ({ drawFunction }) => ({
    next: () => (drawFunction() === 'get' ? { f: 'get', key: 'k' } : { f: 'put', key: 'k', value: 'v' }),
    final: () => [{ f: 'get', key: 'k' }],
    ${inGenerator}
  }),
  ${inWorkload}
};`;
const CHECK = "check: () => ({ verdict: 'valid', summary: 'fine' }),";
const FILES = {
  'kv.mjs': CORRECT,
  'sets.mjs': SETS,
  'inside.mjs': workloadWith(CHECK, ''),
  'beside.mjs': workloadWith('', CHECK),
};
for (const [name, text] of Object.entries(FILES)) writeFileSync(join(folder, name), text);

test.each([
  ['./kv.mjs', './beside.mjs', 'linearizable', undefined],
  ['./kv.mjs', './beside.mjs', 'workload', undefined],
  ['./kv.mjs', './inside.mjs', 'linearizable', '`check` was not used to judge the run'],
  ['./sets.mjs', 'set', 'set-full', undefined],
  ['./sets.mjs', 'set', 'set-full, replicas', undefined],
])(
  '%s with the workload %s and the checks %s',
  { tags: ['deep'] },
  async (system, workload, checks, caveat) => {
    writeFileSync(
      join(folder, 'plan.yaml'),
      `{ system: ${system}, host: sim, seed: 1, time: 2s, workload: { name: ${workload}, rate: 100/s }, checks: [${checks}] }`,
    );
    const { exitCode, stdout } = await faultlineIn(folder, 'run', 'plan.yaml');

    expect([exitCode, /(no check|`check`) [^;]+/.exec(stdout)?.[0]], stdout).toEqual([
      caveat === undefined ? 0 : 2,
      caveat,
    ]);
    // A workload's model judges the run, even if `checks` omits it.
    if (workload === './beside.mjs') expect(stdout).toContain('✓ linearizable');
  },
);

test('a read without `return` is pointed out beside the lost elements', { tags: ['deep'] }, async () => {
  writeFileSync(join(folder, 'silent.mjs'), SETS.replace('() => all }', '() => { all; } }'));
  writeFileSync(
    join(folder, 'plan.yaml'),
    '{ system: ./silent.mjs, host: sim, seed: 1, time: 2s, workload: { name: set, rate: 100/s } }',
  );

  expect((await faultlineIn(folder, 'run', 'plan.yaml')).stdout).toMatch(
    /All\s+\d+\s+reads\s+of\s+this\s+set\s+were\s+empty/,
  );
});

const operation = (process: number, f: string, value: number, type: 'ok' | 'fail' | 'info' = 'ok') =>
  [
    { process, type: 'invoke', f, value: f === 'write' ? value : null },
    { process, type, f, value },
  ] as const;

async function warningsOf(assertion: () => Promise<void>): Promise<string> {
  const warnings: unknown[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((text) => void warnings.push(text));
  await assertion()
    .catch((error: unknown) => void warnings.push(`fails: ${String(error)}`))
    .finally(() => spy.mockRestore());
  return warnings.join();
}

test.each([
  [0, 'fail', /^$/],
  [0, 'info', /^(?!fails).*ended a session/],
  [1, 'fail', /^fails[^]*no process has two\s+successful/],
] as const)('a session that process %i continues, and that ends with %s', async (reader, type, expected) => {
  const history = [
    ...operation(0, 'write', 1),
    ...operation(reader, 'read', 1),
    ...operation(0, 'read', 1, type),
  ];

  expect(await warningsOf(() => assertGuarantee(history, 'causal'))).toMatch(expected);
});

test.each([
  ['get', /^$/],
  ['read', /^fails[^]*made-up results of read/],
])('a model that judges only get, for a history with %s', async (f, expected) => {
  const history = [...operation(0, 'get', 0), ...operation(0, f, 0)];
  const step = (state: unknown, input: { f: string }, output?: { value?: unknown }) =>
    input.f === 'get' && output && output.value !== state ? ILLEGAL : state;

  expect(
    await warningsOf(() => assertLinearizable(history, { name: 'constant', init: () => 0, step })),
  ).toMatch(expected);
});
