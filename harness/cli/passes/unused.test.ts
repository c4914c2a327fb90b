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
  ['commit:', 'commitIndex:', 'no rule of consensus was checked'],
  ['{ invariants,', '{', 'the export `invariants` was not used'],
  ['facts:', 'fact:', 'no status had `facts`'],
  ['puts++;', "if (++puts === 5) throw new Error('gap');", '1 write threw without any fault'],
] as const;
let systems = 0;

test.each([['', '', ''] as const, ...MISTAKES])(
  'a system with %j changed to %j',
  { tags: ['deep'] },
  async (from, to, caveat) => {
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
    ]).toEqual([0, caveat]);
  },
);

const operation = (process: number, f: string, value: number, type: 'ok' | 'fail' | 'info' = 'ok') =>
  [
    { process, type: 'invoke', f, value: f === 'write' ? value : null },
    { process, type, f, value },
  ] as const;

async function warningsOf(assertion: () => Promise<void>): Promise<string> {
  const warnings: unknown[] = [];
  const spy = vi.spyOn(process, 'emitWarning').mockImplementation((text) => void warnings.push(text));
  await assertion().finally(() => spy.mockRestore());
  return warnings.join();
}

test.each([
  [0, 'fail', /^$/],
  [0, 'info', /ended a session/],
  [1, 'fail', /no process has two successful operations/],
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
  ['read', /made-up results of read/],
])('a model that judges only get, for a history with %s', async (f, expected) => {
  const history = [...operation(0, 'get', 0), ...operation(0, f, 0)];
  const step = (state: unknown, input: { f: string }, output?: { value?: unknown }) =>
    input.f === 'get' && output && output.value !== state ? ILLEGAL : state;

  expect(
    await warningsOf(() => assertLinearizable(history, { name: 'constant', init: () => 0, step })),
  ).toMatch(expected);
});
