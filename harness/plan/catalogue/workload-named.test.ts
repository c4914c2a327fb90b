/** Tests a user's workload module, on a system that no built-in workload supports. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, test } from 'vitest';
import { simulate } from '../../run/plan/run-in-memory.ts';
import { formatProblems, loadCatalogue, stringifyPlan, type Plan } from '../index.ts';
import { resolvePlan, type ResolveResult } from '../resolve.ts';

const fixturesFolder = dirname(
  fileURLToPath(new URL('../../../dist/workloads/testing/own-stack.js', import.meta.url)),
);
let folder: string;
beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'faultline-workload-'));
});
afterAll(() => rmSync(folder, { recursive: true }));

async function resolveWorkload(workload: string, bugs = ''): Promise<ResolveResult> {
  const text = `
system: { name: ./one-stack, bugs: [${bugs}] }
host: sim
workload: { name: ${workload}, clients: 4, rate: 100/s }
nemesis: [{ fault: partition, shape: clients, every: 2s, for: 600ms }]
time: 4s
seed: 1
`;
  const file = join(fixturesFolder, 'p.yaml');
  return resolvePlan(text, file, {}, await loadCatalogue([{ text, file }]));
}

async function planOf(workload: string, bugs = ''): Promise<Plan> {
  const found = await resolveWorkload(workload, bugs);
  if ('plan' in found) return found.plan;
  throw new Error(formatProblems(found.problems));
}

test(
  'a workload module generates the operations, and its model checks them',
  { tags: ['deep'] },
  async () => {
    const right = await simulate(await planOf('./own-stack'));
    expect(right.verdict, JSON.stringify(right.checks)).toBe('valid');
    expect(right.ops).toBeGreaterThan(200);
    const buggyRun = await simulate(await planOf('./own-stack', 'oldest-first'));
    const found = buggyRun.checks.find(({ checker }) => checker === 'linearizable');
    expect(found).toMatchObject({
      verdict: 'invalid',
      summary: expect.stringMatching(/no valid order allows pop → \d+ /) as string,
    });
  },
);

test("a workload's model gets the results that the client returned", { tags: ['deep'] }, async () => {
  const file = join(folder, 'as-recorded.mjs');
  // A `get` that finds the stack empty returns nothing, which must not turn into its argument.
  writeFileSync(
    file,
    `export const workload = {
      functions: { add: 1, get: 2 },
      words: { add: 'put', get: 'take' },
      generator: ({ drawFunction }, random) => ({
        next: () => ({ f: drawFunction(), value: random.int(2) }),
        final: () => [{ f: 'get', value: 1 }],
      }),
      model: {
        name: 'stack',
        init: () => [],
        step(stack, { f, value }, output) {
          const [result, next] = f === 'add' ? [undefined, [...stack, value]] : [stack.at(-1), stack.slice(0, -1)];
          return output === undefined || output.value === result ? next : Symbol.for('porcupine-ts.illegal');
        },
      },
    };`,
  );
  const resultWith = async (bugs: string) =>
    (await simulate(await planOf(file, bugs))).checks.find(({ checker }) => checker === 'linearizable');
  const right = await resultWith('');
  expect([right?.verdict, right?.warnings]).toEqual(['valid', undefined]);
  expect((await resultWith('oldest-first'))?.verdict).toBe('invalid');
});

test('a workload module is saved with a path relative to the plan', async () => {
  const plan = await planOf('./own-stack');
  const written = stringifyPlan(plan, join(fixturesFolder, 'below'));
  expect(written).toContain('name: ../own-stack\n');
});

describe('a module that exports no valid workload', () => {
  test.each([
    ['missing', undefined, 'there is no workload module at'],
    ['no export', 'export const other = 1;', 'does not export `workload`; it exports other'],
    [
      'no generator',
      'export const workload = { functions: { a: 1 }, model: "set" };',
      'workload.generator: expected a function',
    ],
    [
      'no such model',
      'export const workload = { functions: { a: 1 }, model: "sett", generator() {} };',
      'workload.model: expected the name of a model',
    ],
    [
      'neither a model nor a check',
      'export const workload = { functions: { a: 1 }, generator() {} };',
      'workload.model: expected a model, a `check` function',
    ],
    [
      'throws',
      'export const workload = { functions: { a: 1 }, model: "set", generator() { throw new Error("oh no"); } };',
      'threw Error: oh no',
    ],
  ])('an invalid workload module is reported with its location: %s', async (name, code, message) => {
    const file = join(folder, `${name.replaceAll(' ', '-')}.mjs`);
    if (code !== undefined) writeFileSync(file, code);
    const found = await resolveWorkload(file);
    expect('problems' in found && formatProblems(found.problems)).toContain(message);
    expect('problems' in found && found.problems[0]).toMatchObject({ path: 'workload.name', line: 4 });
  });
});
