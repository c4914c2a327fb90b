import { kv, type Model } from 'porcupine-ts';
import { expect, test } from 'vitest';
import type { Op } from '../../history/op.ts';
import { checkersByName, type CheckerName, type CheckerOptions } from '../catalogue.ts';
import { detailsOf } from '../details.ts';
import { runCheckerOnHistory } from '../testing/judge.ts';
import { parseOps } from '../testing/ops.ts';
import type { CheckResult } from '../types.ts';
import { storeHistory } from './testing/histories.ts';

/** Each operation, such as `0 put x 1` or `1 get x null @n2`, takes 10 ms, and one begins every 100 ms. */
function inTurn(script: string): readonly Op[] {
  const lines = script
    .split('; ')
    .flatMap((text, at) => [
      `${100 * at} ${text.replace(' ', ' invoke ')}`,
      `${100 * at + 10} ${text.replace(' ', ' ok ')}`,
    ]);
  return parseOps(lines.join('\n'));
}

async function check(
  name: CheckerName,
  history: string | readonly Op[],
  options: Partial<CheckerOptions> = {},
): Promise<CheckResult> {
  const checker = checkersByName[name].make({ model: kv() as Model, timeout: 60_000, ...options });
  return runCheckerOnHistory(checker, typeof history === 'string' ? inTurn(history) : history);
}

test.each([
  ['own write not seen', '0 put x 1 @n1; 0 put x 2 @n1; 0 get x 1 @n2'],
  ['read went back', '0 add s 1; 1 read s [1] @n1; 1 read s [] @n2'],
  ['read went back', '0 put x 1; 1 get x 1; 0 delete x; 1 get x null; 1 get x 1'],
  ['writes seen out of order', '0 put x 1; 0 put y 2; 1 get y 2; 1 get x null'],
  ['effect without its cause', '0 add s 1; 1 read s [1]; 1 add s 2; 2 read s [2]'],
  ['conflicting orders', '0 put x 1; 1 put x 2; 0 get x 2; 1 get x 1'],
  ['phantom value', '0 get x 1; 1 put x 1'],
])('%s: %s', async (kind, script) => {
  const result = await check('causal', script);
  expect(result.anomalies?.map((anomaly) => anomaly.kind)).toEqual([kind]);
  expect([result.summary, ...detailsOf([result], 'causal')!.proofs[0]!.sentences]).toMatchSnapshot();
});

test('a cause is found behind many unrelated writes', async () => {
  const unrelated = Array.from({ length: 40 }, (_, at) => `${at + 2} put x ${at + 2}`).join('; ');
  const script = `0 put x 1; 0 put y 1; ${unrelated}; 1 get y 1; 1 get x`;
  expect((await check('causal', `${script} null`)).verdict).toBe('invalid');
  expect((await check('causal', `${script} 1`)).verdict).toBe('valid');
});

test.each([
  ['0 put x 1', 'no read succeeded'],
  ['0 add x 1; 0 read x 1', 'expected the elements of a set'],
  ['0 add x 1; 0 delete x', 'either registers or sets that only grow'],
  ['0 put x 1; 0 put y 1; 0 put y 1; 1 get y 1; 1 get x null', 'several writes can explain 1 read'],
])('%s is unknown: %s', async (script, reason) => {
  const { verdict, summary, malformedResult } = await check('causal', script);
  expect([verdict, summary, malformedResult]).toEqual([
    'unknown',
    expect.stringContaining(reason),
    undefined,
  ]);
});

test('a pass has a caveat if no read had to see anything', async () => {
  expect((await check('read-your-writes', '0 put x 1; 1 get x 1')).caveats).toHaveLength(1);
  expect((await check('read-your-writes', '0 put x 1; 0 get x 1')).caveats).toBeUndefined();
});

test.each([
  ['regular-register', '0 put x 1; 0 put x 2; 0 put x 3; 1 get x 1'],
  ['regular-set', '0 add s 1; 0 add s 2; 0 add s 3; 1 read s [1]'],
] as const)('%s counts staleness from the first write that the read missed', async (name, script) => {
  const untimed = inTurn(script).map((op) => ({ ...op, time: op.index }));

  expect((await check('causal', script)).summary).toContain('by at least 190 ms');
  expect((await check(name, script, { staleness: 190 })).verdict).toBe('valid');
  expect((await check(name, script, { staleness: 189 })).summary).toContain(
    '(op 2); it was at least 190 ms stale',
  );
  expect((await check(name, script, { staleness: 400 })).caveats?.[0]?.reason).toContain('lasts only 310 ms');
  expect((await check(name, untimed, { staleness: 190 })).verdict).toBe('unknown');
});

test.each([
  ['0 put x 1; 1 get x null', /^the 2 successful operations are causal; .* 90 ms$/],
  ['0 put x 1; 0 get x null', /monotonic-reads holds; read-your-writes and causal are broken/],
  ['0 append x "a"; 1 get x null', /^$/],
])('a violation of linearizability says what still holds: %s', async (script, line) => {
  expect(detailsOf([await check('linearizable', script)], 'linearizable')!.stillHolds ?? '').toMatch(line);
});

test(
  'of a long history, that line claims only the start, and only if that has the violation',
  { tags: ['deep'] },
  async () => {
    const ops = [
      ...storeHistory(1, {
        operations: 15_000,
        clients: 10,
        keys: 3,
        areSets: false,
        repeats: false,
        lag: 0,
        errors: 0.01,
      }),
    ];
    const reads = ops.filter(({ type, f }) => type === 'ok' && f === 'get');
    const lineWith = async (phantom: Op | undefined) => {
      const result = await check(
        'linearizable',
        ops.map((op) => (op === phantom ? { ...op, value: -1 } : op)),
      );
      return detailsOf([result], 'linearizable')!.stillHolds;
    };
    expect(await lineWith(reads[100])).toMatch(/^in the first \S+ successful operations, /);
    expect(await lineWith(reads.at(-1))).toBeUndefined();
  },
);

test.each([
  ['null', 'are causal, but session-causal is broken', 1],
  ['1', 'are causal and session-causal', 0],
])('the level causal, if a client writes 1 and reads %s: %s', async (value, words, count) => {
  const {
    verdict,
    summary,
    caveats = [],
  } = await check('transactions', `0 txn [["w","x",1]]; 0 txn [["r","x",${value}]]`, { level: 'causal' });
  expect([verdict, summary, caveats.length]).toEqual(['valid', expect.stringContaining(words), count]);
});
