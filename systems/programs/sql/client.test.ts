import { expect, onTestFinished, test, vi } from 'vitest';
import type { Invocation } from '../../contract.ts';
import { createAdapterClient } from '../kit/client.ts';
import { envWithPorts, invokeAndWait } from '../testing/mock.ts';
import { SqlAdapter } from './adapter.ts';
import { FORM_GROUPS } from './catalogue.ts';
import { Database } from './database.ts';
import type { Dialect, Result } from './dialect.ts';
import { mysql } from './mysql/index.ts';
import { postgres } from './postgres/index.ts';
import { selectForms, type Settings } from './settings.ts';

const SETTINGS: Settings = {
  login: postgres.login,
  isolation: 'serializable',
  statements: 'basic',
  subset: 0,
  tables: 2,
  pause: 0,
  reads: undefined,
  cancelAfter: 0,
  session: [],
  changes: {},
};

const failure = (code: string): Error => Object.assign(new Error('no'), { code, severity: 'ERROR' });
const txn = (...steps: readonly unknown[]): Invocation => ({
  f: 'txn',
  object: 'lists',
  value: steps as never,
});
const APPEND = txn(['append', 'k3', 7]);

/** A client whose server answers with `answer`, or else reports one changed row. */
function start(
  settings: Partial<Settings>,
  answer: (text: string) => Result | Error | undefined = () => undefined,
) {
  const sent: string[] = [];
  const dialect: Dialect = {
    ...postgres,
    connect: async () => ({
      async query(text) {
        sent.push(text);
        const result = answer(text) ?? { count: 1 };
        return result instanceof Error ? Promise.reject(result) : result;
      },
      close: () => undefined,
      onClose: () => undefined,
      cancel: '',
      isWaitingSql: '',
      sessionExistsSql: 'is present',
    }),
  };
  const env = envWithPorts(0);
  const database = new Database(dialect, { ...SETTINGS, ...settings });
  const client = createAdapterClient(env, new SqlAdapter(env, database));
  onTestFinished(() => client.close());
  return { sent, client, database, env };
}

test('an SQL write tries its alternative statements in turn, and recovers from a duplicate key with a savepoint', async () => {
  const append = [[{ always: 'lock {key}' }, 'a {table}', { savepoint: 'b {value}' }, 'c', 'd']];
  const { sent, client } = start({ changes: { append, begin: ['start {isolation}'] } }, (text) =>
    text === 'a 1' ? { count: 0 } : text === 'b 7' ? failure('23505') : undefined,
  );
  const completion = await invokeAndWait(client, APPEND);
  expect(completion.type).toBe('ok');
  expect(sent.join('; ')).toBe(
    'start serializable; lock 3; a 1; savepoint s; b 7; rollback to savepoint s; c; commit',
  );
  expect(completion.trace?.statements.map(({ text }) => text)).toEqual(sent);
});

test('the SQL client rolls back a write that changes no row', async () => {
  const { sent, client } = start({}, () => ({ count: 0 }));
  expect(await invokeAndWait(client, APPEND)).toMatchObject({ type: 'fail', error: 'no row changed' });
  expect(sent.at(-1)).toBe('rollback');
});

test('an SQL read returns every row, so that a duplicated row reaches the checker', async () => {
  const { client } = start({}, () => ({ count: 2, rows: [{ val: '1,2' }, { val: '1' }] }));
  const read = txn(['r', 'k1', null]);
  expect((await invokeAndWait(client, read)).value).toEqual([['r', 'k1', [1, 2, 1]]]);
  expect((await invokeAndWait(client, { ...read, object: 'registers' })).value).toEqual([
    ['r', 'k1', '1,2,1'],
  ]);
});

test.each([
  ['commit', 'insert', 'XX000', 'fail'],
  ['commit', 'commit', '40001', 'fail'],
  ['commit', 'commit', 'XX000', 'info'],
  ['two-phase', 'prepare', '40001', 'fail'],
  ['two-phase', 'prepare', '53100', 'info'],
  ['two-phase', 'commit prepared', '40001', 'info'],
  ['autocommit', 'insert', '40001', 'fail'],
  ['autocommit', 'insert', 'XX000', 'info'],
])(
  'an SQL error has the outcome fail only if the write cannot have committed (form %s, error at %s, SQLSTATE %s: %s)',
  async (statements, failing, code, type) => {
    const { client, env } = start({ statements }, (text) =>
      text.startsWith(failing) ? failure(code) : undefined,
    );
    env.random = () => 0.99;
    expect((await invokeAndWait(client, APPEND)).type).toBe(type);
  },
);

test('a new connection rolls back abandoned prepared transactions, and no others', async () => {
  const rows = ['faultline_1', 'faultline_2', 'other'].map((gid) => ({ gid }));
  const { sent, client, database } = start({ statements: 'two-phase' }, (text) =>
    text.includes('pg_prepared_xacts') ? { count: 3, rows } : undefined,
  );
  database.preparedTransactions.end(database.preparedTransactions.begin());
  database.preparedTransactions.begin();
  await invokeAndWait(client, APPEND);
  expect(sent.filter((text) => text.startsWith('rollback'))).toEqual([`rollback prepared 'faultline_1'`]);
});

test('an SQL statement variant that the server rejects is no longer used, unless the plan names it', async () => {
  const noMerge = (text: string) => (text.startsWith('merge') ? failure('42601') : undefined);
  const { database, env } = start({ statements: 'all' }, noMerge);
  const log = vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  onTestFinished(() => log.mockRestore());
  await database.setUp(env);
  expect(log).toHaveBeenCalledWith(expect.stringMatching(/^left out the form merge: .*42601/));
  const names = database.catalogue.forms.append.map(({ name }) => name);
  expect(names).toHaveLength(postgres.catalogue.forms.append.length - 3);
  expect(names).not.toContain('merge');
  for (const settings of [{ statements: 'merge' }, { changes: { more: { append: ['merge {key}'] } } }])
    await expect(start(settings, noMerge).database.setUp(env)).rejects.toThrow(/rejected `merge .*42601/);
});

test.each([postgres, mysql])(
  'random subsets of the SQL statement variants of $name vary in size, and together include every variant',
  { tags: ['deep'] },
  ({ catalogue }) => {
    const subsets = Array.from({ length: 200 }, (_, at) =>
      selectForms(catalogue, { ...SETTINGS, statements: 'all', subset: at + 1 }),
    );
    for (const group of FORM_GROUPS) {
      expect(new Set(subsets.flatMap(({ forms }) => forms[group]))).toEqual(new Set(catalogue.forms[group]));
      const sizes = subsets.map(({ forms }) => forms[group].length);
      expect([Math.min(...sizes), Math.max(...sizes)]).toEqual([1, catalogue.forms[group].length]);
    }
    const weak = selectForms(catalogue, { ...SETTINGS, statements: 'all', isolation: 'read committed' });
    expect(weak.forms.append.filter(({ from }) => from === 'repeatable read')).toEqual([]);
  },
);

test('a final read goes to the primary, because a standby may lag', async () => {
  const dialect: Dialect = {
    ...postgres,
    connect: async ({ port }) => ({
      query: async () => ({ rows: [], count: 0 }),
      close: () => undefined,
      onClose: () => undefined,
      cancel: String(port),
      isWaitingSql: '',
      sessionExistsSql: 'is present',
    }),
    isStandby: async ({ cancel: port }) => port === '2',
  };
  const env = envWithPorts(1, 2);
  const database = new Database(dialect, { ...SETTINGS, reads: 'standby' });
  const client = createAdapterClient(env, new SqlAdapter(env, database));
  onTestFinished(() => client.close());
  const read = txn(['r', 'k3', null]);

  expect(await invokeAndWait(client, read)).toMatchObject({ type: 'ok', node: 'n2' });
  expect(await invokeAndWait(client, { ...read, final: true })).toMatchObject({ type: 'ok', node: 'n1' });
});

test('the SQL client waits for its node to catch up with replication only before a final read', async () => {
  const { sent, client } = start({ catchUp: 'catch up' });
  const read = txn(['r', 'k3', null]);
  await invokeAndWait(client, read);
  expect(sent).not.toContain('catch up');
  const before = sent.length;
  await invokeAndWait(client, { ...read, final: true });
  expect(sent[before]).toBe('catch up');
});

/** A server whose PREPARE completes only after the client has lost its connection and `sessionExistsSql` has been asked. */
function slowPrepare(canRollBack: boolean) {
  const prepared = new Set(['of_another_user']);
  let isPreparing = true;
  const started = start({ statements: 'two-phase' }, (text) => {
    if (text.startsWith('prepare transaction')) return new Error('connection closed');
    if (text.startsWith('rollback prepared')) {
      if (!canRollBack) return new Error('connection closed');
      prepared.delete(text.split("'")[1]!);
    }
    if (text === 'is present') {
      if (!isPreparing) prepared.add('faultline_1');
      const count = Number(isPreparing);
      isPreparing = false;
      return { count };
    }
    return text.includes('pg_prepared_xacts')
      ? { rows: [...prepared].map((gid) => ({ gid })), count: 0 }
      : undefined;
  });
  return { ...started, prepared };
}

test('the cleanup after a run waits for a late PREPARE, and rolls back only its own transactions', async () => {
  const { client, database, env, prepared, sent } = slowPrepare(true);
  expect((await invokeAndWait(client, APPEND)).type).toBe('info');
  expect(await database.cleanUp(env)).toEqual([]);
  expect(sent).toContain("rollback prepared 'faultline_1'");
  expect([...prepared]).toEqual(['of_another_user']);
});

test('the cleanup after a run explains how to roll back prepared transactions that may remain', async () => {
  const { client, database, env } = slowPrepare(false);
  await invokeAndWait(client, APPEND);
  expect(await database.cleanUp(env)).toEqual([
    expect.stringMatching(/may remain on n1.*faultline_.*rollback prepared/),
  ]);
});

test("a plan's SQL action gives its rows as text", async () => {
  const rows = [
    { a: 42, b: 'x' },
    { a: null, b: true },
  ];
  const { database, env } = start({}, () => ({ rows, count: 2 }));
  expect(await database.ask(env, 'n1', ['select a, b from t'])).toBe('42|x\n|true');
});
