/**
 * PostgreSQL with n1 as the primary and the other nodes as streaming standbys. There is no automatic failover: the
 * `promote` action makes a standby a primary, regardless of the state of the original primary.
 */
import { setTimeout as sleep } from 'node:timers/promises';
import type { NodeId, ProgramStatus } from '../../contract.ts';
import type { ProgramEnv, ProgramNode } from '../../program.ts';
import { isAtLeast } from '../kit/version.ts';
import { queryOnNewConnection } from '../sql/database.ts';
import type { Row } from '../sql/dialect.ts';
import { postgres } from '../sql/postgres/index.ts';
import type { Settings } from '../sql/settings.ts';
import {
  CLIENT_OPTIONS,
  ineffectiveSqlOptions,
  serverSettings,
  settingsFrom,
  sqlOptions,
  withSqlClient,
  type Server,
} from '../sql/system.ts';
import { BINARY_FOLDERS } from './executables.ts';

/** `pg_promote()` exists only since version 12, and `pg_ctl` waits only since version 10. */
const PROMOTE = { argv: ['pg_ctl', 'promote', '-D', 'pg', '-W'] };
const POSTGRES_PORT = 5432;
const USER = 'faultline';
const LOGIN = { port: POSTGRES_PORT, user: USER, database: 'postgres' };
/** Probe timeout in ms, generous for slow machines. */
const TIMEOUT_MS = 3000;

const NOT_ON_STANDBY = 'a standby rejects `isolation: serializable`';

const postgresServer: Server = {
  name: 'postgres',
  about: 'PostgreSQL, alone or as a primary with asynchronous or synchronous standbys',
  roles: ['primary', 'standby'],
  leaderRole: 'primary',
  nodes: { default: 2, min: 1, max: 5 },
  // No standby takes over by itself.
  tolerates: () => 0,
  delivery: ['to'],
  bugs: {},
  attach: { ports: [POSTGRES_PORT], options: [...CLIENT_OPTIONS, 'reads', 'cancelAfter'] },
  options: {
    replication: {
      about: 'sync: a commit waits until a standby has it on its disk',
      kind: 'choice',
      default: 'async',
      values: ['async', 'sync'],
    },
    commit: {
      about: 'synchronous_commit; remote_apply also waits until the standby has applied the commit',
      kind: 'choice',
      default: 'on',
      values: ['on', 'remote_apply', 'local'],
    },
    reads: {
      about: 'which node answers reads and read-only transactions; any: the primary or a standby, at random',
      kind: 'choice',
      default: 'primary',
      values: ['primary', 'standby', 'any'],
    },
    ...sqlOptions(postgres),
    cancelAfter: {
      about:
        'time after which clients cancel a statement and accept its reported result, as JDBC does; 0: never',
      kind: 'duration',
      default: 0,
      min: 0,
      max: 60_000,
    },
  },
  ineffectiveOptions: ({ options, nodes, operations, opTimeout }) => ({
    ...ineffectiveSqlOptions(postgres, { options, operations }),
    replication: nodes === 1 && 'a single node has no standby',
    commit: options['replication'] !== 'sync' && 'a commit waits for a standby only with `replication: sync`',
    reads:
      (nodes === 1 && 'a single node has no standby') ||
      (!operations.some((f) => ['get', 'read', 'txn'].includes(f)) && 'this workload has no reads') ||
      (options['isolation'] === 'serializable' && NOT_ON_STANDBY),
    cancelAfter:
      Number(options['cancelAfter']) >= opTimeout && 'clients give up earlier, at `workload.opTimeout`',
  }),
  whyUnserving: (role, options) =>
    ['followers', 'standby'].includes(role) && options['isolation'] === 'serializable' && NOT_ON_STANDBY,
  isReusable: true,
  program: {
    needs: ['postgres', 'initdb', 'pg_basebackup', 'pg_ctl'].map((name) => ({
      name,
      ...(name === 'postgres' && { version: ['--version'] }),
      paths: BINARY_FOLDERS,
      package: 'postgresql',
    })),
    ports: [POSTGRES_PORT],
    inTurn: true,
    // Settings are on the command line, and the schema is created in each run.
    copiedOptions: [],
    user: 'postgres',
    stop: 'SIGINT', // on SIGTERM the server waits for its clients
    async setup({ id, nodes, at, data, version }, run) {
      if (id === nodes[0]) {
        const words = ['-U', USER, '-A', 'trust', '-E', 'UTF8', '--locale=C', '-N'];
        // A promotion fills and copies whole segments, and a run writes too little to begin a second one of 16 MB.
        const segments = isAtLeast(version, '11') ? ['--wal-segsize=1'] : [];
        await run({ argv: ['initdb', '-D', `${data}/pg`, ...words, ...segments] });
        return;
      }
      const [host, port] = at(nodes[0]!, POSTGRES_PORT).split(':') as [string, string];
      // Before version 12, a standby takes its name from the recovery.conf that -R writes.
      const from = ['-h', host, '-p', port, '-U', USER, '-d', `application_name=${id}`];
      await run({ argv: ['pg_basebackup', ...from, '-D', `${data}/pg`, '-R', '-X', 'fetch', '-c', 'fast'] });
    },
    files: () => ({ 'hba.conf': 'host all all all trust\nhost replication all all trust\n' }),
    command: (node) => ({
      argv: [
        'postgres',
        '-D',
        `${node.data}/pg`,
        ...buildServerSettings(node).flatMap((setting) => ['-c', setting]),
      ],
    }),
    async ready(env, nodes) {
      await Promise.all(nodes.map((node) => queryRows(env, node, 'select 1')));
      const query = `select 1 from pg_stat_replication where state = 'streaming'`;
      return (await queryRows(env, nodes[0]!, query)).length === nodes.length - 1;
    },
    status: fetchStatus,
    cannotUpgrade: (from, to) =>
      majorVersion(from) === majorVersion(to)
        ? undefined
        : 'another major version needs `pg_upgrade` to read the data',
    actions: {
      promote: {
        about: 'make a standby a primary that takes writes',
        changesMembers: true,
        command: PROMOTE,
        async run(env, node, runOn) {
          await runOn(node, PROMOTE);
          const deadline = env.now() + 30_000;
          while ((await fetchStatus(env, node))?.role !== 'primary') {
            if (env.now() > deadline) throw new Error(`${node} was not promoted in time`);
            await sleep(50);
          }
          return 'promoted';
        },
      },
    },
  },
};

export const system = withSqlClient(postgresServer, {
  dialect: postgres,
  settingsOf: (options) => ({
    ...settingsFrom(options),
    login: LOGIN,
    reads: options['reads'] as Settings['reads'],
    cancelAfter: Number(options['cancelAfter']),
    session: [],
  }),
});

async function queryRows(env: ProgramEnv, node: NodeId, text: string): Promise<readonly Row[]> {
  return (await queryOnNewConnection(postgres, env, node, LOGIN, [text], TIMEOUT_MS)).rows ?? [];
}

/** Returns the server settings. They go on the command line so that standbys do not copy the primary's settings. */
function buildServerSettings({ id, nodes, at, address, data, options, version }: ProgramNode): string[] {
  const [first = id, ...standbys] = nodes;
  const [host, port] = at(first, POSTGRES_PORT).split(':');
  const isSync = options['replication'] === 'sync' && standbys.length > 0;
  return [
    `listen_addresses=${address}`,
    `port=${POSTGRES_PORT}`,
    `unix_socket_directories=${data}`,
    `hba_file=${data}/hba.conf`,
    `synchronous_commit=${String(options['commit'])}`,
    // With the SQLSTATE in each line, `logPattern` can match classes of errors.
    'log_line_prefix=%m [%p] %e ',
    // By default, a partition is detected only after a minute.
    'wal_receiver_timeout=2s',
    'wal_sender_timeout=2s',
    'wal_retrieve_retry_interval=200ms',
    // Allow many connections: a client that times out leaves a backend process waiting for the standby.
    'max_connections=500',
    'shared_buffers=32MB',
    // Each start opens and closes so many descriptors, to see whether it may.
    'max_files_per_process=128',
    'max_prepared_transactions=100',
    // By default, a deadlock is detected only after a second, when the client has timed out.
    'deadlock_timeout=20ms',
    // Disabling a plan type raises costs so much that every query would be compiled.
    ...(isAtLeast(version, '11') ? ['jit=off'] : []),
    isAtLeast(version, '13') ? 'wal_keep_size=256MB' : 'wal_keep_segments=16',
    ...(isAtLeast(version, '10') ? [] : ['wal_level=hot_standby', 'max_wal_senders=10', 'hot_standby=on']),
    ...(id === first
      ? [`synchronous_standby_names=${isSync ? standbys.join(', ') : ''}`]
      : isAtLeast(version, '12')
        ? [`primary_conninfo=host=${host} port=${port} user=${USER} application_name=${id}`]
        : []),
    ...serverSettings(options),
  ];
}

function majorVersion(version: string): string | undefined {
  return /^9\.\d+|^\d+/.exec(version)?.[0];
}

async function fetchStatus(env: ProgramEnv, node: NodeId): Promise<ProgramStatus | undefined> {
  const rows = await queryRows(env, node, 'select pg_is_in_recovery() as standby');
  const isStandby = rows[0]?.['standby'] === true;
  return { role: isStandby ? 'standby' : 'primary', leader: isStandby ? null : node };
}
