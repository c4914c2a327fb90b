/** What reaches a standby whose server, like MySQL for root, would accept a write. */
import { expect, onTestFinished, test } from 'vitest';
import type { Invocation } from '../../contract.ts';
import { createAdapterClient } from '../kit/client.ts';
import { envWithPorts, invokeAndWait } from '../testing/mock.ts';
import { SqlAdapter } from './adapter.ts';
import { Database } from './database.ts';
import type { Dialect } from './dialect.ts';
import { mysql } from './mysql/index.ts';
import type { Settings } from './settings.ts';
import { settingsFrom } from './system.ts';

const STANDBY_PORT = 2;

async function send(invocation: Invocation, reads: Settings['reads']) {
  const onStandby: string[] = [];
  const dialect: Dialect = {
    ...mysql,
    connect: async ({ port }) => ({
      async query(text) {
        if (port === STANDBY_PORT) onStandby.push(text);
        return {
          count: 1,
          rows: text.includes('read_only') ? [{ standby: Number(port === STANDBY_PORT) }] : [],
        };
      },
      close: () => undefined,
      onClose: () => undefined,
      cancel: '',
      isWaitingSql: '',
      sessionExistsSql: '',
    }),
  };
  const options = { isolation: 'serializable', statements: 'basic', subset: 0, tables: 1, pause: 0 };
  const settings = { ...settingsFrom(options), login: mysql.login, reads, cancelAfter: 0, session: [] };
  const env = envWithPorts(1, STANDBY_PORT);
  const client = createAdapterClient(env, new SqlAdapter(env, new Database(dialect, settings)));
  onTestFinished(() => client.close());
  return { node: (await invokeAndWait(client, { key: 'k1', object: 'kv', ...invocation })).node, onStandby };
}

test.each<[string, Settings['reads'], string]>([
  ['put', 'primary', 'n1'],
  ['put', 'standby', 'n1'],
  ['get', 'primary', 'n1'],
  ['get', 'any', 'n2'],
])(
  'a %s that only the harness wants on the standby, with `reads: %s`, goes to %s',
  async (f, reads, node) => {
    expect((await send({ f, value: 1, node: 'n2', isNodeOptional: true }, reads)).node).toBe(node);
  },
);

test('a write that the plan sends to the standby has a session that refuses it', async () => {
  const { node, onStandby } = await send({ f: 'put', value: 1, node: 'n2' }, 'primary');

  expect(node).toBe('n2');
  expect(onStandby.slice(-2)).toEqual([
    'set session transaction read only',
    expect.stringMatching(/^insert/),
  ]);
});
