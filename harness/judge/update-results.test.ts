import { expect, test } from 'vitest';
import { checkText, ednHistory } from './testing/check-text.ts';

/** Each row is `function,argument,result`. They happen one after another. */
const records = (rows: string): string =>
  [
    'client,op,value,result,start,end',
    ...rows.split(' ').map((row, i) => `0,${row},${10 * i + 10},${10 * i + 15}`),
  ].join('\n');

/** Each step is a function, its argument and the value of its completion. */
const events = (...steps: readonly (readonly [string, unknown, unknown])[]): string =>
  steps
    .flatMap(([f, value, result]) => [
      { process: 0, type: 'invoke', f, value },
      { process: 0, type: 'ok', f, value: result },
    ])
    .map((op) => JSON.stringify(op))
    .join('\n');

test.each([
  ['add,7,true add,7,false remove,7,true remove,7,false add,7,true', 'valid', false],
  ['add,7,true add,7,true add,7,false', 'unknown', true],
  ['add,7,true remove,7,false', 'unknown', true],
  ['add,7,true remove,7,true remove,7,true remove,8,false', 'unknown', true],
  ['add,7,true add,8,true remove,7,true add,7,true', 'valid', false],
  ['add,7,true add,7,true contains,7,true', 'valid', true],
  ['add,7,true add,7,true remove,7,true remove,7,false', 'valid', true],
  ['add,7,1 add,7,0 remove,7,1', 'valid', false],
  ['add,7,1 add,7,1 add,7,0', 'unknown', true],
])('the set history %s is %s; caveat: %s', async (rows, verdict, hasCaveat) => {
  const text = await checkText(records(rows), { model: 'set', showsCaveats: true });
  expect(text).toMatch(new RegExp(`^${verdict}:`));
  expect(text.includes('--reports-change')).toBe(hasCaveat);

  const strict = await checkText(records(rows), { model: 'set', reportsChange: ['add', 'remove'] });
  expect(strict).toMatch(hasCaveat ? /^invalid:/ : /^valid:/);
});

test('the events of a set may have the result false', async () => {
  expect(await checkText(events(['add', 7, true], ['add', 7, false]), { model: 'set' })).toMatch(/^valid/);
  expect(await checkText(events(['add', 7, false]), { model: 'set', reportsChange: ['add'] })).toMatch(
    /^invalid/,
  );
});

test.each([
  [[2, 4], 'valid'],
  [[1, 4], 'invalid'],
  [[null, null], 'invalid'],
])('a versioned register is recognized with and without keys: a read of %j is %s', async (read, verdict) => {
  const steps = [
    ['write', [null, 3], [1, 3]],
    ['cas', [null, [3, 4]], [2, [3, 4]]],
    ['read', [null, null], read],
  ] as const;
  const keyed = steps.map(([f, value, result]) => [f, [7, value], [7, result]] as const);
  for (const history of [steps, keyed])
    expect(await checkText(events(...history))).toMatch(
      new RegExp(`^${verdict}: JSON lines, versioned-register`),
    );
});

test.each([
  ['register', events(['write', 3, 4], ['read', null, 3]), true],
  ['register', events(['write', 3, 3], ['cas', [3, 4], [3, 5]]), true],
  ['register', records('write,3,4 read,,3'), true],
  ['fifo-queue', events(['enqueue', 3, 4]), true],
  ['register', events(['write', { a: 1 }, { a: 1 }], ['write', 3, 'OK'], ['write', 4, true]), false],
  ['register', events(['write', 3, 'STORED'], ['write', 4, 'STORED']), false],
])(
  '%s: a result that differs from its argument is named in a caveat (%#)',
  async (model, history, hasCaveat) => {
    const text = await checkText(history, { model, showsCaveats: true });
    expect(text).toMatch(/^valid/);
    expect(text.includes('the model ignores the results')).toBe(hasCaveat);
  },
);

test('an unknown name for the removal of a queue is still taken for dequeue', async () => {
  const history = events(['enqueue', 1, 1], ['next', null, 1], ['next', null, null]);
  expect(await checkText(history, { model: 'fifo-queue' })).toMatch(/^valid/);
});

test.each([1, 2])('a register holds 1, and every cas of %d fails without an error', async (expected) => {
  const failures = Array.from({ length: 3 }, () => `1 cas [${expected} 3] | fail`);
  const history = ednHistory('0 write 1', ...failures, '0 read nil -> 1');
  expect(await checkText(history, { showsCaveats: true })).toMatch(/^valid.*no cas succeeded/s);
  expect(await checkText(history, { failedCas: 'observed' })).toMatch(expected === 1 ? /^invalid/ : /^valid/);
});
