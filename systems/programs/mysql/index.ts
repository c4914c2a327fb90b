/**
 * MySQL or MariaDB with n1 as the primary (the source) and the other nodes as read-only standbys (replicas). There is no
 * automatic failover: the `promote` action makes a standby a primary.
 */
import type { NodeId } from '../../contract.ts';
import type { ProgramEnv } from '../../program.ts';
import { mysql } from '../sql/mysql/index.ts';
import { OPERATIONS_NEEDING_RETURNING } from '../sql/mysql/store.ts';
import { OPERATIONS } from '../sql/operations.ts';
import type { Settings } from '../sql/settings.ts';
import {
  CLIENT_OPTIONS,
  ineffectiveSqlOptions,
  settingsFrom,
  sqlOptions,
  withSqlClient,
  type Server,
} from '../sql/system.ts';
import { followPrimary, promote, queryRows } from './replication.ts';
import { buildServerCommand, INIT_FILE, setUp, MYSQLD } from './server.ts';

const mysqlServer: Server = {
  name: 'mysql',
  about: 'MySQL or MariaDB, alone or as a primary with asynchronous or semisynchronous standbys',
  roles: ['primary', 'standby'],
  leaderRole: 'primary',
  nodes: { default: 1, min: 1, max: 5 },
  // No standby takes over by itself.
  tolerates: () => 0,
  delivery: ['to'],
  bugs: {},
  attach: { ports: [mysql.login.port], options: [...CLIENT_OPTIONS, 'reads'] },
  options: {
    replication: {
      about: 'sync: semisynchronous; a commit waits, without a timeout, until a standby has received it',
      kind: 'choice',
      default: 'async',
      values: ['async', 'sync'],
    },
    reads: {
      about: 'which node answers reads and read-only transactions; any: the primary or a standby, at random',
      kind: 'choice',
      default: 'primary',
      values: ['primary', 'standby', 'any'],
    },
    flush: {
      about: 'innodb_flush_log_at_trx_commit; 0 and 2 also turn off sync_binlog, so commits are not synced',
      kind: 'count',
      default: 1,
      min: 0,
      max: 2,
    },
    ...sqlOptions(mysql),
  },
  ineffectiveOptions: ({ options, nodes, operations }) => ({
    ...ineffectiveSqlOptions(mysql, { options, operations }),
    replication: nodes === 1 && 'a single node has no standby',
    reads:
      (nodes === 1 && 'a single node has no standby') ||
      (!operations.some((f) => ['get', 'read', 'txn'].includes(f)) && 'this workload has no reads'),
  }),
  program: {
    needs: [MYSQLD],
    ports: [mysql.login.port],
    user: 'mysql',
    within: 300_000,
    setup: setUp,
    files: () => ({ 'init.sql': INIT_FILE }),
    command: buildServerCommand,
    async ready(env, nodes) {
      await Promise.all(nodes.map((node) => fetchRole(env, node)));
      return true;
    },
    async prepare(env, runOn) {
      await Promise.all(env.nodes.slice(1).map((node) => followPrimary(env, node, runOn)));
    },
    async status(env, node) {
      const role = await fetchRole(env, node);
      return { role, leader: role === 'primary' ? node : null };
    },
    actions: {
      promote: {
        about: 'apply what a standby has received, and make it a primary',
        changesMembers: true,
        run: promote,
      },
    },
  },
};

export const system = withSqlClient(mysqlServer, {
  dialect: mysql,
  operations: OPERATIONS.filter((f) => !OPERATIONS_NEEDING_RETURNING.includes(f)),
  settingsOf: (options) => ({
    ...settingsFrom(options),
    login: mysql.login,
    reads: options['reads'] as Settings['reads'],
    cancelAfter: 0,
    session: [],
  }),
});

async function fetchRole(env: ProgramEnv, node: NodeId): Promise<string> {
  const [row] = await queryRows(env, node, `select if(@@global.read_only, 'standby', 'primary') as role`);
  return String(row?.['role']);
}
