/** A proof has the operations that matter, however long the history is. */
import { join } from 'node:path';
import { kv, type Model } from 'porcupine-ts';
import { expect, test } from 'vitest';
import { simulate } from '../../../bench/check/simulate.ts';
import { injectStaleRead } from '../../../bench/check/stale-read.ts';
import { writeHistory } from '../../../bench/check/write-history.ts';
import { twinHistory } from '../../../bench/twins/history.ts';
import { TWINS } from '../../../bench/twins/stores.ts';
import { detailsOf } from '../../../checkers/details.ts';
import {
  LinearizabilityChecker,
  type LinearizableOptions,
} from '../../../checkers/linearizable/linearizable.ts';
import { createModelByName } from '../../../checkers/linearizable/models.ts';
import type { CheckResult } from '../../../checkers/types.ts';
import type { Json, Op } from '../../../history/op.ts';
import { temporaryFolder } from '../../../testing/temporary-folder.ts';
import { withLinearizableAnomalies } from '../findings/linearizable-kinds.ts';
import { explainFile } from './index.ts';
import { Explainer } from './linearizable.ts';
import { withReasonsFrom } from './testing/explained.ts';
import { describeScope } from '../../views/proof-scope.ts';

const folder = temporaryFolder('proof-operations');

type Step = readonly [process: number, type: Op['type'], f: string, value?: Json];

const opsOf = (...steps: readonly (readonly Step[])[]): readonly Op[] =>
  steps.flat().map(([process, type, f, value], index) => ({
    ...{ index, time: index * 1e6, process, type, f, key: 'k', value },
    ...(f === 'cas' && type === 'fail' && { error: 'mismatch' }),
  }));
const update = (f: string, value: Json, type: Op['type'] = 'ok'): readonly Step[] => [
  [0, 'invoke', f, value],
  [0, type, f, value],
];
const get = (value: Json): readonly Step[] => [
  [2, 'invoke', 'get'],
  [2, 'ok', 'get', value],
];

function check(ops: readonly Op[], options?: LinearizableOptions): Promise<CheckResult> {
  const checker = new LinearizabilityChecker(kv() as Model, options);
  for (const op of ops) checker.push(op);
  return checker.finish();
}

async function proofOf(ops: readonly Op[]) {
  const result = await check(ops);
  const explainer = Explainer.forChecks([result])!;
  for (const op of ops) explainer.push(op);
  const { pattern, sentences } = explainer.finish();
  const { operations, related } = detailsOf([result], 'linearizable')!.keys[0]!.counterexample!;
  return { pattern, text: sentences.join(' '), values: operations.map(({ value }) => value), related };
}

test('a read of "732" has not seen a failed put of "7", but has seen a failed append of "2"', async () => {
  const failed = [update('put', '7', 'fail'), update('append', '3', 'fail')];
  const stale = opsOf(...failed, update('put', '732'), update('put', '8'), get('732'));
  expect(await proofOf(stale)).toMatchObject({ pattern: 'stale read', related: [] });

  const dirty = opsOf(update('put', '73'), update('append', '2', 'fail'), get('732'));
  expect((await proofOf(dirty)).related).toContain(2);
});

test('a proof that has its reason is explained without the history, also after it was stored', async () => {
  const ops = opsOf(update('put', '1'), update('put', '2', 'fail'), update('put', '3', 'info'), get('2'));
  const options = { workload: { model: kv() as Model }, timeout: 10_000 };
  const checks = await withLinearizableAnomalies([await check(ops)], (onOp) => ops.forEach(onOp), options);
  const { pattern, sentences, context } = Explainer.forChecks(
    JSON.parse(JSON.stringify(checks)) as CheckResult[],
  )!.finish();
  expect([pattern, context?.map(({ invoke }) => invoke)]).toEqual(['dirty read', [2]]);
  expect(sentences.join(' ')).toBe((await proofOf(ops)).text);
});

test.each([
  ['flag', 'pass --init 7.'],
  ['option', 'pass the option `init: 7`.'],
  ['none', 'wrote 7 to it.'],
] as const)('advice on the initial value names what the user can set: %s', async (init, ending) => {
  const ops = opsOf(get(7));
  const explainer = Explainer.forChecks([await check(ops)], { init })!;
  for (const op of ops) explainer.push(op);
  expect(explainer.finish().sentences.at(-1)!.slice(-ending.length)).toBe(ending);
});

const rivals: readonly Step[] = [
  [0, 'invoke', 'put', '1'],
  [1, 'invoke', 'put', '2'],
  [0, 'ok', 'put'],
  [1, 'ok', 'put'],
];
const mismatch = update('cas', ['1', '3'], 'fail');

test.each([
  ['another read', [get('2'), get('1')]],
  ['an earlier failed cas', [mismatch, get('1')]],
  ['a later failed cas', [get('1'), mismatch]],
])('a stale read that %s shows has one name, and its proof has the rival write', async (_, steps) => {
  const { pattern, values } = await proofOf(opsOf(rivals, ...steps));
  expect([pattern, values.includes('2')]).toEqual(['stale read', true]);
});

test('a cas that fails without a rival is at fault itself', async () => {
  const ops = opsOf(update('put', '2'), update('put', '1'), get('1'), mismatch);
  expect((await proofOf(ops)).pattern).toBe('wrong mismatch');
});

test('the check returns the reason, so an explanation needs no history', async () => {
  const result = await check(opsOf(update('put', '1'), update('put', '2'), get('1')));
  const { pattern, sentences } = Explainer.forChecks([result])!.finish();
  expect([pattern, sentences[1]]).toEqual(['stale read', expect.stringContaining('put of "2" (op 2)')]);
});

test('the verdict is published before there is a counterexample', async () => {
  const published: CheckResult[] = [];
  await check(opsOf(update('put', '1'), get(null)), { onDecided: (result) => published.push(result) });
  expect(published).toMatchObject([{ verdict: 'invalid', summary: 'not linearizable on key "k"' }]);
});

test.each([
  [{ get: 1, put: 1 }, 200],
  [{ get: 2, put: 1, cas: 1 }, 11_000],
  [{ get: 2, put: 1, append: 1 }, 11_000],
])(
  'with %j and a stale read at op %i, a long history is explained as if all were examined',
  async (weights, at) => {
    const traffic = { seed: 1, operations: 6000, clients: 5, keys: 1, unknownOutcomeFraction: 0.01, weights };
    const ops = [...injectStaleRead(simulate({ ...traffic, values: 'unique' }), at)];
    const result = await check(ops);
    const { counterexample } = detailsOf([result], 'linearizable')!.keys[0]!;
    expect(counterexample).toMatchObject({ minimal: true, confirmed: true });

    const whole = Explainer.forChecks([withReasonsFrom(ops, result, Infinity)])!;
    for (const op of ops) whole.push(op);
    const expected = whole.finish();
    // The file does not exist yet, so this explanation comes from the checker's memory.
    const file = join(folder, `${at}-${Object.keys(weights).join('-')}.jsonl`);
    expect(await explainFile(file, [result])).toEqual(expected);
    writeHistory(file, ops);
    expect(await explainFile(file, [structuredClone(result)])).toEqual(expected);
  },
);

test.each([...TWINS].filter(([name]) => /^model (?:versioned|multi|log|set|unique)/.test(name)))(
  'a violation of the %s is explained from memory as it is from the whole history',
  async (_, { model, create }) => {
    const ops = [...twinHistory(create, 'late', { operations: 5500, timeouts: 1000, seed: 1 })];
    const checker = new LinearizabilityChecker(createModelByName(model!, {})!);
    for (const op of ops) checker.push(op);
    const result = await checker.finish();

    const held = Explainer.forChecks([result])!;
    const whole = Explainer.forChecks([withReasonsFrom(ops, result, Infinity)])!;
    expect(held.pushHeldEvents()).toBe(true);
    for (const op of ops) whole.push(op);
    expect(held.finish()).toEqual(whole.finish());
  },
);

test.each([
  ['relevant operations', 'register', 'early'],
  ['bound', 'versioned-register', 'early'],
  ['projection', 'multi-register', 'early'],
  ['suspected part', 'set, removals', 'early'],
  ['minimal', 'kv, 100 keys', 'early'],
  ['tail', 'reentrant-mutex', 'late'],
] as const)(
  'the reducer “%s” proves a violation of %s',
  { tags: ['deep'] },
  async (reducer, name, violation) => {
    const { model, create } = new Map(TWINS).get(`model ${name}`)!;
    const checker = new LinearizabilityChecker(createModelByName(model!, {})!);
    for (const op of twinHistory(create, violation, { operations: 3000, timeouts: 0, seed: 1 }))
      checker.push(op);
    const { counterexample } = detailsOf([await checker.finish()], 'linearizable')!.keys[0]!;
    expect(counterexample).toMatchObject({ reducer, confirmed: true });
    expect(describeScope({ ...counterexample!, confirmed: false })[0]).toContain('not confirmed');
  },
);

test('a read of an appended value is stale if a cas has replaced its start, and only then', async () => {
  const start = [update('put', 'p'), update('cas', ['p', 'c']), update('append', '.a')];
  const replaced = await proofOf(opsOf(...start, update('cas', ['c.a', 'd']), get('c.a')));
  expect(replaced).toMatchObject({
    pattern: 'stale read',
    text: expect.stringContaining('appending to "c"'),
  });

  const reordered = await proofOf(opsOf(...start, update('append', '.b'), get('c.b.a')));
  expect(reordered.text).not.toContain('appending to');
});

test('if two reads prove that an append vanished, the explanation names that append', async () => {
  // So many appends are too many to show as context.
  const letters = [...'abcdefghijkl'];
  const whole = letters.join('');
  const appends = letters.map((letter) => update('append', letter));
  const { values, text } = await proofOf(opsOf(...appends, get(whole), get(whole.replace('b', ''))));
  expect(values).toEqual([null, null]);
  expect(text).toContain('append of "b"');
});
