import { expect, test } from 'vitest';
import { systems } from '../../../systems/index.ts';
import { isProgram } from '../../../systems/program.ts';
import { portResolver } from './client-ports.ts';

const REDIS_CLIENT = { attach: { ports: [6379], options: [] } };
const NODES_BY_KIND = { main: ['main'], copy: ['copy-1', 'copy-2'] };

test('a single configured client port replaces the default one on every node, and leaves other ports unchanged', () => {
  const portOf = portResolver(REDIS_CLIENT, { port: 7000 }, NODES_BY_KIND);
  expect([portOf('main', 6379), portOf('copy-2', 6379), portOf('main', 26379)]).toEqual([7000, 7000, 26379]);
});

test('a client port configured for a node overrides that of its node kind, and unlisted nodes keep the default port', () => {
  const portOf = portResolver(REDIS_CLIENT, { port: { copy: 7001, 'copy-2': 7002 } }, NODES_BY_KIND);
  expect(['main', 'copy-1', 'copy-2'].map((node) => portOf(node, 6379))).toEqual([6379, 7001, 7002]);
});

test('the client port configured for Redis Sentinels is independent of that of the Redis servers', () => {
  const portOf = portResolver(REDIS_CLIENT, { sentinels: { port: 5000 } }, NODES_BY_KIND);
  expect([portOf('main', 6379), portOf('main', 26379)]).toEqual([6379, 5000]);
});

test("with an SQL client and no built-in system, the configured port replaces the SQL dialect's default port", () => {
  expect(portResolver({}, { sql: 'postgres', port: { main: 26257 } }, NODES_BY_KIND)('main', 5432)).toBe(
    26257,
  );
});

test.each(Object.keys(systems))(
  'every built-in system that runs an external program declares a client port: %s',
  async (name) => {
    const { system } = await systems[name]!();
    expect(isProgram(system) && system.attach?.ports?.[0] === undefined).toBe(false);
  },
);
