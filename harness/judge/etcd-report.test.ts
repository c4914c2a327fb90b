/** Checks etcd robustness reports, from their JSON to the verdict. */
import fc from 'fast-check';
import { checkOperations, type Operation } from 'porcupine-ts';
import { expect, test } from 'vitest';
import { modelNamed } from '../../checkers/linearizable/models.ts';
import { exchangeOf, type RequestWithResponse } from '../../history/formats/etcd/records.ts';
import { withRevisions } from '../../history/formats/etcd/revisions.ts';
import type { Json } from '../../history/op.ts';
import { checkText } from './testing/check-text.ts';

type Pair = readonly [input: Json, output: Json];

const put = (Key: string, Value: string, LeaseID = 0) => ({
  Type: 'put-operation',
  Put: { Key, Value: { Value }, LeaseID },
});
const del = (Key: string) => ({ Type: 'delete-operation', Delete: { Key } });
const get = (Start: string) => ({ Type: 'range-operation', Range: { Start, End: '' } });
const txn = (Conditions: Json[], then: Json[], otherwise: Json[] = []) => ({
  Type: 'txn',
  Txn: { Conditions, OperationsOnSuccess: then, OperationsOnFailure: otherwise },
});
const at = (Key: string, ExpectedRevision: number) => [{ Key, ExpectedRevision }];
const list = (more = {}) => ({ Type: 'range', Range: { Start: 'a', End: 'z', ...more } });
const other = (Type: string, fields: Json) => ({
  Type,
  Range: null,
  [Type[0]!.toUpperCase() + Type.slice(1)]: fields,
});

const kv = (Key: string, Value: string, ModRevision: number, more = {}) => ({
  Key,
  Value: { Value },
  ModRevision,
  ...more,
});
const done = (Revision: number, result: Json = {}, Failure = false) => ({
  Revision,
  Txn: { Failure, Results: [result] },
});
const listed = (Revision: number, KVs: Json[], Count = KVs.length) => ({ Revision, Range: { KVs, Count } });
const TIMEOUT = { Error: 'etcdserver: request timed out' };

const created: Pair = [txn(at('a', 0), [put('a', '1')]), done(2)];
const second: Pair = [txn([], [put('b', '2')]), done(3)];
const update = txn(at('a', 2), [put('a', '2')], [get('a')]);
const leased: Pair[] = [
  [other('leaseGrant', { LeaseID: 7 }), { Revision: 1 }],
  [txn([], [put('a', '1', 7)]), done(2)],
  [other('leaseRevoke', { LeaseID: 7 }), { Revision: 3 }],
];
const compacted: Pair = [other('compact', { Revision: 3 }), { Revision: -1 }];
const LONG = 'a value of more than twenty bytes';

const check = (pairs: readonly Pair[], options = {}): Promise<string> =>
  checkText(
    pairs
      .map(([Input, Output], index) =>
        JSON.stringify({ ClientId: index, Input, Call: 10 * index + 1, Output, Return: 10 * index + 5 }),
      )
      .join('\n'),
    options,
  );

test.each<[string, Pair[]]>([
  ['an update at the current revision', [created, [update, done(3)], [list(), listed(3, [kv('a', '2', 3)])]]],
  [
    'a false condition that reads the key',
    [created, [update, done(3)], [update, done(3, { KVs: [kv('a', '2', 3)], Count: 1 }, true)]],
  ],
  [
    'a condition on the version',
    [created, [txn([{ Key: 'a', ExpectedVersion: 1 }], [del('a')]), done(3, { Deleted: 1 })]],
  ],
  [
    'a timeout that took effect',
    [created, [update, TIMEOUT], [list(), listed(3, [kv('a', '2', 3, { Version: 2 })])]],
  ],
  ['a timeout that had no effect', [created, [update, TIMEOUT], [list(), listed(2, [kv('a', '1', 2)])]]],
  [
    'an error whose text sounds definite',
    [created, [update, { Error: 'not found' }], [list(), listed(3, [kv('a', '2', 3)])]],
  ],
  ['a range with a limit', [created, second, [list({ Limit: 1 }), listed(3, [kv('a', '1', 2)], 2)]]],
  ['a range of keys only', [created, [list({ KeysOnly: true }), listed(2, [kv('a', '', 2)])]]],
  ['a read at an older revision', [created, second, [list({ Revision: 2 }), listed(3, [kv('a', '1', 2)])]]],
  ['a revoked lease that removes its key', [...leased, [list(), listed(3, [])]]],
  [
    'a repeated compaction that is refused',
    [
      created,
      second,
      compacted,
      [compacted[0], { ClientError: 'mvcc: required revision has been compacted' }],
    ],
  ],
  [
    'a long value that is read as its hash',
    [
      [txn(at('a', 0), [put('a', LONG)]), done(2)],
      [list(), listed(2, [{ Key: 'a', Value: { Hash: 684236440 }, ModRevision: 2 }])],
    ],
  ],
])('an etcd report with %s is valid', async (_, pairs) => {
  expect(await check(pairs)).toMatch(/^valid: JSON lines, etcd/);
});

test.each<[string, Pair[], string]>([
  ['two updates from one revision', [created, [update, done(3)], [update, done(4)]], 'condition true'],
  [
    'a false condition that was true',
    [created, [update, done(2, { KVs: [kv('a', '1', 2)], Count: 1 }, true)]],
    'condition false',
  ],
  [
    'a revision that decreases',
    [created, second, [list(), listed(2, [kv('a', '1', 2)])]],
    'revision decreased',
  ],
  ['a revision that is skipped', [created, [update, done(4)]], 'revision 4'],
  ['two writes of one revision', [created, [second[0], done(2)]], 'duplicate revision'],
  [
    'a range that lacks a key',
    [created, second, [list(), listed(3, [kv('b', '2', 3)])]],
    'The result lacks a',
  ],
  [
    'a range with a replaced value',
    [created, [update, done(3)], [list(), listed(3, [kv('a', '1', 2)])]],
    'stale read',
  ],
  ['a wrong count', [created, second, [list({ Limit: 1 }), listed(3, [kv('a', '1', 2)], 1)]], 'limit 1'],
  ['a wrong version', [created, [list(), listed(2, [kv('a', '1', 2, { Version: 2 })])]], 'a=1@2'],
  [
    'a newer key in a read at an older revision',
    [created, second, [list({ Revision: 2 }), listed(3, [kv('a', '1', 2), kv('b', '2', 3)])]],
    'at revision 2',
  ],
  [
    'a read at a compacted revision',
    [created, second, compacted, [list({ Revision: 2 }), listed(3, [kv('a', '1', 2)])]],
    'at revision 2',
  ],
  ['a key that outlives its lease', [...leased, [list(), listed(3, [kv('a', '1', 2)])]], 'a=1@2'],
  [
    'a timeout that took effect despite its condition',
    [created, [txn(at('a', 1), [put('a', '2')]), TIMEOUT], [list(), listed(3, [kv('a', '2', 3)])]],
    'a=2@3',
  ],
])('an etcd report with %s is invalid', async (_, pairs, text) => {
  const output = await check(pairs);
  expect(output).toMatch(/^invalid/);
  expect(output).toContain(text);
});

test('a report of unconditional requests on single keys is checked with the model kv', async () => {
  expect(await check([second, [txn([], [get('b')]), done(3, { KVs: [kv('b', '2', 3)] })]])).toMatch(
    /^valid: JSON lines, kv/,
  );
});

test('a report of a store that was not empty, or with another model, is refused', async () => {
  expect(await check([[list(), listed(9, [kv('a', '1', 2)])]])).toMatch(/^refused.*empty etcd/s);
  expect(await check([created], { model: 'kv' })).toMatch(/^refused.*omit --model/s);
});

test('restricting etcd writes to their possible revisions never changes a verdict', () => {
  const key = fc.constantFrom('a', 'b');
  const request = fc.record({
    key,
    kind: fc.constantFrom('put', 'put', 'delete', 'list'),
    value: fc.constantFrom('1', '2', '3', '4'),
    isConditional: fc.boolean(),
    outcome: fc.constantFrom('answered', 'answered', 'applied', 'applied', 'lost', 'forgotten'),
  });
  const verdicts = new Set<string>();
  fc.assert(
    fc.property(fc.array(request, { minLength: 4, maxLength: 10 }), (requests) => {
      const store = new Map<string, ReturnType<typeof kv>>();
      let revision = 1;
      const exchanges = requests.map(({ key, kind, value, isConditional, outcome }) => {
        if (kind === 'list')
          return exchangeOf(
            list(),
            listed(
              revision,
              [...store.keys()].sort().map((name) => store.get(name)!),
            ),
          )!;
        const input = txn(isConditional ? at(key, store.get(key)?.ModRevision ?? 0) : [], [
          kind === 'put' ? put(key, value) : del(key),
        ]);
        const changes = kind === 'put' || store.has(key);
        const output = done(revision + Number(changes), { Deleted: Number(kind === 'delete' && changes) });
        if (changes && (outcome === 'answered' || outcome === 'applied')) {
          revision++;
          if (kind === 'put') store.set(key, kv(key, value, revision));
          else store.delete(key);
        }
        return exchangeOf(input, outcome === 'answered' || outcome === 'forgotten' ? output : TIMEOUT)!;
      });
      const verdict = verdictOf(exchanges);
      verdicts.add(verdict);
      expect(verdictOf(withRevisions(exchanges, []))).toBe(verdict);
      if (requests.every(({ outcome }) => outcome !== 'forgotten')) expect(verdict).toBe('valid');
    }),
    { numRuns: 500 },
  );
  expect(verdicts).toEqual(new Set(['valid', 'invalid']));
});

/** Each request overlaps with the next one. */
function verdictOf(exchanges: readonly RequestWithResponse[]): string {
  const operations = exchanges.map(({ request, response }, id): Operation => ({
    id,
    process: id,
    input: request,
    output: response && { value: response },
    call: id,
    return: response === undefined ? Infinity : id + 1,
  }));
  return checkOperations(modelNamed('etcd')!, operations).verdict;
}
