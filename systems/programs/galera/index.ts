/**
 * MariaDB with Galera. Every node accepts reads and writes, and a commit is replicated to all nodes before it is
 * acknowledged. The other nodes have then received the commit, but may not have applied it yet.
 */
import type { NodeId, ProgramStatus } from '../../contract.ts';
import type { ProgramEnv, ProgramNode } from '../../program.ts';
import { queryOnNewConnection } from '../sql/database.ts';
import { mysql, PROBE_LOGIN } from '../sql/mysql/index.ts';
import {
  CLIENT_OPTIONS,
  ineffectiveSqlOptions,
  serverSettings,
  settingsFrom,
  sqlOptions,
  withSqlClient,
  type Server,
} from '../sql/system.ts';

/** The `wsrep_sync_wait` bits for reads, updates and inserts. */
const ALL_STATEMENTS = 7;
/** Probe timeout in ms, generous for slow machines. */
const TIMEOUT_MS = 3000;
const PROVIDER_LIBRARY = '/usr/lib/galera/libgalera_smm.so';

/**
 * Restart script that first recovers the replication position. After an unclean shutdown the position is stored only in
 * the tables, which only the server can read. A node without a position copies all data from another node.
 */
const RECOVERY_SCRIPT = `position=$("$@" --wsrep-recover 2>&1 | sed -n 's/.*WSREP: Recovered position: *//p')
exec "$@" \${position:+"--wsrep-start-position=$position"}`;

/** Maps `wsrep_local_state_comment` to a role. */
const ROLE_BY_STATE: { readonly [state: string]: string } = {
  Synced: 'synced',
  'Donor/Desynced': 'donor',
  Initialized: 'apart',
};

const galeraServer: Server = {
  name: 'galera',
  about:
    'MariaDB with Galera: every node accepts writes, which are replicated synchronously and applied shortly after',
  roles: ['synced', 'donor', 'joining', 'apart'],
  delivery: ['route'],
  leaderRole: 'synced',
  whyUnserving: (role) =>
    role === 'followers' && 'every node of Galera accepts writes, so none is a follower',
  nodes: { default: 3, min: 1, max: 9 },
  storesAddresses: true,
  bugs: {},
  attach: { ports: [mysql.login.port], options: [...CLIENT_OPTIONS, 'syncWait'] },
  options: {
    syncWait: {
      about: 'wsrep_sync_wait: a node applies all earlier commits before it responds',
      kind: 'flag',
      default: false,
    },
    flush: {
      about: 'innodb_flush_log_at_trx_commit; with 0 and 2, commits are acknowledged before they are synced',
      kind: 'count',
      default: 1,
      min: 0,
      max: 2,
    },
    ...sqlOptions(mysql),
  },
  ineffectiveOptions: ({ nodes, options, operations }) => ({
    ...ineffectiveSqlOptions(mysql, { options, operations }),
    syncWait: nodes === 1 && 'a single node has no other node to wait for',
  }),
  program: {
    needs: [
      { name: 'mariadbd', paths: ['/usr/sbin'], package: 'mariadb-server' },
      { name: 'mariadb-install-db', package: 'mariadb-server' },
      { name: 'rsync', package: 'rsync', isTool: true },
    ],
    inTurn: true,
    copied: 'never',
    user: 'mysql',
    async setup({ id, nodes, data }, run) {
      const folder = `${data}/mysql`;
      if (id !== nodes[0]) {
        await run({ argv: ['mkdir', folder] }); // the other nodes copy the first node's data
        return;
      }
      const words = ['--no-defaults', `--datadir=${folder}`, '--auth-root-authentication-method=normal'];
      await run({ argv: ['mariadb-install-db', ...words] });
    },
    command(node) {
      const argv = [node.pathOf('mariadbd'), '--no-defaults', ...buildServerSettings(node)];
      if (node.restarted) return { argv: ['sh', '-c', RECOVERY_SCRIPT, 'faultline', ...argv] };
      return { argv: [...argv, ...(node.id === node.nodes[0] ? ['--wsrep-new-cluster'] : [])] };
    },
    async ready(env, nodes) {
      const all = await Promise.all(nodes.map((node) => fetchWsrepVariables(env, node)));
      return all.every(
        (variables) =>
          variables.get('wsrep_local_state_comment') === 'Synced' &&
          variables.get('wsrep_cluster_size') === String(nodes.length),
      );
    },
    status: fetchStatus,
  },
};

export const system = withSqlClient(galeraServer, {
  dialect: mysql,
  settingsOf: (options) => ({
    ...settingsFrom(options),
    login: mysql.login,
    reads: undefined,
    cancelAfter: 0,
    session: [`set session wsrep_sync_wait = ${options['syncWait'] === true ? ALL_STATEMENTS : 0}`],
    catchUp: `set session wsrep_sync_wait = ${ALL_STATEMENTS}`,
    // MariaDB's "Galera Cluster Known Limitations" excludes XA transactions and explicit table locks.
    without: ['two-phase', 'one-phase', 'read-lock'],
  }),
});

function buildServerSettings({ id, nodes, address, addressOf, data, options }: ProgramNode): string[] {
  const provider = [
    // By default, a silent node is evicted only after 5 s.
    'evs.keepalive_period=PT0.5S',
    'evs.inactive_check_period=PT0.5S',
    'evs.suspect_timeout=PT2S',
    'evs.inactive_timeout=PT4S',
    'gcache.size=32M',
  ];
  return [
    `--datadir=${data}/mysql`,
    `--socket=${data}/socket`,
    `--bind-address=${address}`,
    `--port=${mysql.login.port}`,
    '--skip-grant-tables',
    '--skip-name-resolve',
    '--character-set-server=utf8mb4',
    '--collation-server=utf8mb4_bin',
    '--binlog-format=ROW',
    '--innodb-autoinc-lock-mode=2', // required by Galera
    `--innodb-flush-log-at-trx-commit=${String(options['flush'])}`,
    '--innodb-buffer-pool-size=64M',
    '--innodb-log-file-size=32M',
    '--max-connections=500',
    '--wsrep-on=ON',
    `--wsrep-provider=${PROVIDER_LIBRARY}`,
    `--wsrep-provider-options=${provider.join(';')}`,
    `--wsrep-cluster-address=gcomm://${nodes.map(addressOf).join(',')}`,
    `--wsrep-node-address=${addressOf(id)}`,
    `--wsrep-node-name=${id}`,
    '--wsrep-sst-method=rsync',
    ...serverSettings(options).map((setting) => `--${setting}`),
  ];
}

async function fetchWsrepVariables(env: ProgramEnv, node: NodeId): Promise<ReadonlyMap<unknown, unknown>> {
  const { rows = [] } = await queryOnNewConnection(
    mysql,
    env,
    node,
    PROBE_LOGIN,
    [`show status like 'wsrep%'`],
    TIMEOUT_MS,
  );
  return new Map(rows.map((row) => [row['Variable_name'], row['Value']]));
}

async function fetchStatus(env: ProgramEnv, node: NodeId): Promise<ProgramStatus | undefined> {
  const variables = await fetchWsrepVariables(env, node);
  const applied = Number(variables.get('wsrep_last_committed'));
  const role = ROLE_BY_STATE[String(variables.get('wsrep_local_state_comment'))] ?? 'joining';
  return { role, leader: null, ...(applied > 0 && { applied }) };
}
