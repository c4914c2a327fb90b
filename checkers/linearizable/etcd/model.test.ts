import { ILLEGAL } from 'porcupine-ts';
import { expect, test } from 'vitest';
import type { EtcdRequest, EtcdResponse, EtcdStep } from '../../../history/etcd.ts';
import { etcdModel } from './model.ts';
import { readRange } from './snapshot.ts';

const model = etcdModel();
type State = ReturnType<typeof model.init>;

const txn = (...steps: EtcdStep[]): EtcdRequest => ({
  f: 'etcd.txn',
  value: { if: [], then: steps, else: [] },
});
const put = (key: string, value = '1'): EtcdRequest => txn({ put: key, value });
const compact = (revision: number): EtcdRequest => ({ f: 'etcd.compact', value: { revision } });
const GRANT: EtcdRequest = { f: 'etcd.grant', value: { lease: '7' } };
const stateAfter = (...requests: EtcdRequest[]): State =>
  requests.reduce((state, request) => model.step(state, request, undefined) as State, model.init());

test.each<[string, boolean, EtcdRequest[], EtcdRequest[]]>([
  ['the same writes', true, [put('a'), put('b')], [put('a'), put('b')]],
  ['a deletion of a missing key', true, [txn({ delete: 'a' })], []],
  ['an unanswered read', true, [{ f: 'etcd.range', value: { key: 'a' } }], []],
  ['another order', false, [put('a'), put('b')], [put('b'), put('a')]],
  ['a key that was deleted again', false, [], [put('a'), txn({ delete: 'a' })]],
  ['older values with the same hash', false, [put('a', 'Aa'), put('a')], [put('a', 'BB'), put('a')]],
  ['a lease on a key', false, [GRANT, put('a')], [GRANT, txn({ put: 'a', value: '1', lease: '7' })]],
  ['an unused lease', false, [GRANT], []],
  ['a compaction', false, [compact(1)], []],
])('whether two stores are equal after %s: %s', (_, isEqual, one, other) => {
  expect(model.equal!(stateAfter(...one), stateAfter(...other))).toBe(isEqual);
});

test.each([
  [{ key: 'b' }, 'b', 1],
  [{ key: 'b', end: 'd' }, 'bc', 2],
  [{ key: 'b', end: '\0' }, 'bcd', 3],
  [{ key: 'b', end: '\0', limit: 1 }, 'b', 3],
])('the range %j returns %s of %i keys', (range, keys, total) => {
  const { entries, count } = readRange(
    stateAfter(...[...'cadb'].map((key) => put(key))).snapshot.entries,
    range,
  );
  expect([entries.map(({ key }) => key).join(''), count]).toEqual([keys, total]);
});

test.each([
  [1, 'already compacted'],
  [2, 'revision 3, [a=1@2]'],
  [3, 'revision 3, [a=2@3]'],
  [4, 'future revision'],
])(
  'after a compaction of revision 2, the only answer to a read at revision %i is: %s',
  (revision, answer) => {
    const state = stateAfter(put('a', '1'), put('a', '2'), compact(2));
    const request: EtcdRequest = { f: 'etcd.range', value: { key: 'a', revision } };
    const entries = ['a', 'b'].flatMap((key) =>
      ['1', '2'].flatMap((value) => [2, 3].map((changed) => ({ key, value, revision: changed }))),
    );
    const responses: EtcdResponse[] = [
      { revision: 3, results: [], refused: 'compacted' },
      { revision: 3, results: [], refused: 'future' },
      ...entries.map((entry) => ({ revision: 3, results: [{ entries: [entry], count: 1 }] })),
    ];
    const legal = responses.filter((value) => model.step(state, request, { value }) !== ILLEGAL);
    expect(legal.map((value) => model.describeOperation!(request, { value }))).toEqual([
      `get a at revision ${revision} → ${answer}`,
    ]);
  },
);

test.each([
  [[5], 'delete a → unknown (revision 5, if any)'],
  [[5, 6], 'delete a → unknown'],
])('an unanswered deletion that may have the revisions %j is described', (revisions, text) => {
  expect(
    model.describeOperation!(
      { f: 'etcd.txn', value: { if: [], then: [{ delete: 'a' }], else: [], revisions } },
      undefined,
    ),
  ).toBe(text);
});

const EMPTY_RESULT = { entries: [], count: 0 };
const REVOKE: EtcdRequest = { f: 'etcd.revoke', value: { lease: '7' } };
const LEASED_PUT = txn({ put: 'a', value: '1', lease: '7' });

test.each([
  [{ key: 'a', version: 1 }, 'a has version 1', true],
  [{ key: 'a', version: 2 }, 'a has version 2', false],
  [{ key: 'a', revision: 2 }, 'a@2', true],
  [{ key: 'a', revision: 0 }, 'no a', false],
  [{ key: 'b', revision: 0 }, 'no b', true],
])('after one put, the condition %j reads "%s" and is %s', (condition, text, isMet) => {
  const request: EtcdRequest = {
    f: 'etcd.txn',
    value: { if: [condition], then: [{ delete: 'a' }], else: [{ get: { key: 'c' } }] },
  };
  const met: EtcdResponse = { revision: 3, results: [{ entries: [], count: 1 }] };
  const unmet: EtcdResponse = { revision: 2, failed: true, results: [EMPTY_RESULT] };
  const isLegal = (value: EtcdResponse): boolean =>
    model.step(stateAfter(put('a')), request, { value }) !== ILLEGAL;
  expect([met, unmet].map(isLegal)).toEqual([isMet, !isMet]);
  const output = { value: isMet ? met : unmet };
  expect(model.pure!(request, output)).toBe(!isMet);
  expect(model.describeOperation!(request, output)).toBe(
    `if ${text} then delete a else get c → ${isMet ? 'revision 3, condition true, deleted 1' : 'revision 2, condition false, []'}`,
  );
});

const putAt = (revisions: number[]): EtcdRequest => ({
  f: 'etcd.txn',
  value: { if: [], then: [{ put: 'a', value: '1' }], else: [], revisions },
});

test.each<[string, EtcdRequest[], string]>([
  ['a deletion removes only its key', [put('a'), put('b'), txn({ delete: 'a' })], 'revision 4: {b=1@3}'],
  [
    'a revocation removes only the keys of its lease',
    [GRANT, LEASED_PUT, put('b'), REVOKE],
    'revision 4: {b=1@3}',
  ],
  ['a revoked lease takes no key', [GRANT, REVOKE, LEASED_PUT], 'revision 1: {}'],
  ['an unanswered put applies at a possible revision', [putAt([2])], 'revision 2: {a=1@2}'],
  ['an unanswered put applies at no other revision', [putAt([3])], 'revision 1: {}'],
])('%s', (_, requests, state) => {
  expect(model.describeState!(stateAfter(...requests))).toBe(state);
});

test('an unanswered request is read-only if it is a range or has no possible revision', () => {
  const requests: EtcdRequest[] = [{ f: 'etcd.range', value: { key: 'a' } }, putAt([]), putAt([2]), GRANT];
  expect(requests.map((request) => model.pure!(request, undefined))).toEqual([true, true, false, false]);
});

test.each<[string, boolean, EtcdRequest, Partial<EtcdResponse>]>([
  ['compact 1 → already compacted', true, compact(1), { refused: 'compacted' }],
  ['compact 1 → ok', false, compact(1), {}],
  ['compact 2 → ok', true, compact(2), {}],
  ['put b=1 → revision 3', true, put('b'), { revision: 3, results: [EMPTY_RESULT] }],
  [
    'get a at revision 9 → future revision',
    false,
    { f: 'etcd.range', value: { key: 'a', revision: 9 } },
    { revision: 1, refused: 'future' },
  ],
])('whether "%s" is legal after a put and a compaction: %s', (text, isLegal, request, response) => {
  const output = { value: { revision: 2, results: [], ...response } };
  expect(model.describeOperation!(request, output)).toBe(text);
  expect(model.step(stateAfter(put('a'), compact(1)), request, output) !== ILLEGAL).toBe(isLegal);
});
