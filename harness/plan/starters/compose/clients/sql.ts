/** Chooses the clients for PostgreSQL, MySQL and the databases that speak their protocols. */
import type { Service } from '../../../system/compose/project.ts';
import { commandWordsOf } from '../../../system/compose/settings.ts';
import { commandsOf, imageNamesOf } from '../commands.ts';
import { countReplicas } from '../system-under-test.ts';
import {
  findFirstDefinedSetting,
  clusterFormationEdit,
  isEnabled,
  anyServiceMentions,
  portsFor,
  primaryOf,
  settingReference,
  type ClientChooser,
  type ClientChoice,
  type Login,
  type OptionalRemark,
} from './choice.ts';
import { moduleClient } from './module.ts';

/** The most nodes among which the built-in clients of PostgreSQL and MySQL search for the primary. */
const MAX_SERVERS = 5;
const FAILOVER_NOTE =
  'with asynchronous replication, a failover can lose acknowledged writes; the run reports that as a violation';

const formatUnknownPasswordHint = (user: string): string =>
  `check \`login\`: the password of ${user} is not visible in the compose file; export it as DB_PASSWORD, or remove \`password\` if the service needs none`;

export const postgresClient: ClientChooser = (members) => {
  const servers = members.filter(
    (one) => !commandsOf(one).some((command) => /^pg_autoctl create monitor/.test(command)),
  );
  const manager = ['Patroni', 'Spilo', 'repmgr', 'pg_autoctl'].find((name) =>
    members.some((one) =>
      [...imageNamesOf(one), ...commandsOf(one), ...Object.keys(one.model.environment)]
        .join()
        .toLowerCase()
        .includes(name.toLowerCase()),
    ),
  );
  const { primary, guess } = primaryOf(servers.length > 0 ? servers : members, isStandby);
  const to = manager === undefined || servers.length === 0 ? [primary] : servers;
  const ports = portsFor(
    to,
    5432,
    'port',
    'p',
    'PGPORT',
    'POSTGRESQL_PORT_NUMBER',
    'PATRONI_POSTGRESQL_LISTEN',
    'postgresql.listen',
  );
  const superuser = 'postgresql.authentication.superuser';
  const adminPassword = settingReference(
    primary,
    'PATRONI_SUPERUSER_PASSWORD',
    'PGPASSWORD_SUPERUSER',
    `${superuser}.password`,
    'POSTGRESQL_POSTGRES_PASSWORD',
  );
  const admin = findFirstDefinedSetting(
    primary,
    'PATRONI_SUPERUSER_USERNAME',
    'PGUSER_SUPERUSER',
    `${superuser}.username`,
  );
  const owner =
    adminPassword === undefined
      ? findFirstDefinedSetting(primary, 'POSTGRES_USER', 'POSTGRESQL_USERNAME')
      : undefined;
  const user = admin ?? owner ?? 'postgres';
  const password = adminPassword ?? settingReference(primary, 'POSTGRES_PASSWORD', 'POSTGRESQL_PASSWORD');
  const isOpen =
    findFirstDefinedSetting(primary, 'POSTGRES_HOST_AUTH_METHOD') === 'trust' ||
    isEnabled(primary, 'ALLOW_EMPTY_PASSWORD');
  const isUnknown = password === undefined && !isOpen;
  return {
    ...createPrimaryDiscoveryClient('postgres', to),
    ...(manager && { title: `PostgreSQL with ${manager}`, notes: [FAILOVER_NOTE] }),
    usesSingleReplica: manager === undefined,
    // In Bitnami's image, a user other than `postgres` may create tables only in its own database.
    client: {
      ...createPrimaryDiscoveryClient('postgres', to).client,
      port: ports.port,
      database: owner && findFirstDefinedSetting(primary, 'POSTGRESQL_DATABASE', 'POSTGRES_DB'),
    },
    login: { user, password: isUnknown ? '${DB_PASSWORD}' : password },
    library: 'pg',
    guesses: [manager === undefined && guess, ports.guess, isUnknown && formatUnknownPasswordHint(user)],
  };
};

function isStandby(service: Service): boolean {
  const mode =
    findFirstDefinedSetting(service, 'POSTGRESQL_REPLICATION_MODE', 'POSTGRES_REPLICATION_MODE') ?? '';
  const copies = commandsOf(service).some((command) => command.startsWith('pg_basebackup'));
  return (
    copies || /slave|replica/.test(mode) || findFirstDefinedSetting(service, 'REPLICATE_FROM') !== undefined
  );
}

export const mysqlClient: ClientChooser = (members, all) => {
  const isGalera = members.some(
    (one) =>
      isEnabled(one, 'wsrep-on') ||
      findFirstDefinedSetting(one, 'wsrep-cluster-address') !== undefined ||
      imageNamesOf(one).some((image) => /galera|xtradb/.test(image)),
  );
  const isGroup =
    !isGalera && members.length > 1 && anyServiceMentions(all, /group[-_]replication|createCluster/i);
  // Until the group is started, every member takes writes of its own.
  const isStarted = anyServiceMentions(all, /start\s+group_replication|createCluster/i);
  const { primary, guess } = primaryOf(members, isMysqlReplica);
  const to = isGalera || (isGroup && isStarted) ? members : [primary];
  const ports = portsFor(to, 3306, 'port', 'MYSQL_TCP_PORT', 'MYSQL_PORT_NUMBER', 'MARIADB_PORT_NUMBER');
  const { login, guess: loginGuess } = mysqlLogin(primary);
  const base = isGalera
    ? { name: 'galera', title: 'Galera Cluster', to, options: { syncWait: true } }
    : createPrimaryDiscoveryClient('mysql', to);
  return {
    ...base,
    ...(isGroup && { title: 'MySQL Group Replication' }),
    usesSingleReplica: to !== members,
    client: {
      ...('client' in base && base.client),
      port: ports.port,
      database: findFirstDefinedSetting(primary, 'MYSQL_DATABASE', 'MARIADB_DATABASE'),
    },
    login,
    library: 'mysql2',
    guesses: [to !== members && guess, ports.guess, loginGuess],
    edits: [isGroup && clusterFormationEdit(isStarted, 'starts the group', 'START GROUP_REPLICATION')],
  };
};

function mysqlLogin(service: Service): { readonly login: Login; readonly guess?: OptionalRemark } {
  const root = settingReference(service, 'MYSQL_ROOT_PASSWORD', 'MARIADB_ROOT_PASSWORD');
  const isOpen = [
    'MYSQL_ALLOW_EMPTY_PASSWORD',
    'MARIADB_ALLOW_EMPTY_ROOT_PASSWORD',
    'ALLOW_EMPTY_PASSWORD',
  ].some((name) => findFirstDefinedSetting(service, name));
  // Oracle's own image lets root log in only from localhost by default.
  const host =
    findFirstDefinedSetting(service, 'MYSQL_ROOT_HOST', 'MARIADB_ROOT_HOST') ??
    (imageNamesOf(service).includes('mysql-server') ? 'localhost' : '%');
  const hasRoot = root !== undefined || isOpen;
  if (hasRoot && host === '%') return { login: { user: 'root', password: root } };
  const user = findFirstDefinedSetting(service, 'MYSQL_USER', 'MARIADB_USER');
  if (user !== undefined)
    return { login: { user, password: settingReference(service, 'MYSQL_PASSWORD', 'MARIADB_PASSWORD') } };
  return hasRoot
    ? {
        login: { user: 'root', password: root },
        guess: `check \`login\`: root may log in only from ${host}, unless the service sets MYSQL_ROOT_HOST to %`,
      }
    : { login: { user: 'root', password: '${DB_PASSWORD}' }, guess: formatUnknownPasswordHint('root') };
}

function isMysqlReplica(service: Service): boolean {
  const mode = findFirstDefinedSetting(service, 'MYSQL_REPLICATION_MODE', 'MARIADB_REPLICATION_MODE') ?? '';
  return (
    isEnabled(service, 'read-only', 'super-read-only') ||
    /slave|replica/.test(mode) ||
    findFirstDefinedSetting(service, 'MARIADB_MASTER_HOST', 'MYSQL_MASTER_HOST') !== undefined ||
    anyServiceMentions([service], /change\s+(master|replication\s+source)\s+to/i)
  );
}

/** Returns a client that searches `to` for the primary. */
function createPrimaryDiscoveryClient(dialect: 'postgres' | 'mysql', to: readonly Service[]): ClientChoice {
  const size = countReplicas({ services: to });
  return size > MAX_SERVERS
    ? { to, client: { sql: dialect, readsOn: 'primary' } }
    : { to, name: dialect, hasLeader: size > 1 };
}

export const cockroachClient: ClientChooser = (members, all) => {
  const first = members[0]!;
  const { port, guess } = portsFor(members, 26_257, 'sql-addr', 'listen-addr', 'port');
  const isSecure =
    !commandWordsOf(first).some((word) => /^--insecure(=true)?$/.test(word)) &&
    !isEnabled(first, 'COCKROACH_INSECURE');
  const needsInit = members.every((one) => findFirstDefinedSetting(one, 'join') !== undefined);
  const isFormed =
    !needsInit ||
    all.some((one) => commandWordsOf(one).includes('init')) ||
    anyServiceMentions(all, /cockroach\S*\s+init/);
  return {
    to: members,
    client: { sql: 'postgres', port: port ?? 26_257, database: 'defaultdb', isolation: 'serializable' },
    login: { user: 'root' },
    library: 'pg',
    guesses: [guess],
    edits: [
      isSecure &&
        "edit `system`: the service requires TLS, so add `tls` with the authority's `ca` and root's `cert` and `key`",
      clusterFormationEdit(isFormed, 'initializes the cluster', 'cockroach init'),
    ],
  };
};

export const yugabyteClient: ClientChooser = (members) => {
  const servers = members.filter(
    (one) => !commandsOf(one).some((command) => command.startsWith('yb-master')),
  );
  const to = servers.length > 0 ? servers : members;
  const { port, guess } = portsFor(to, 5433, 'pgsql_proxy_bind_address', 'ysql_port');
  return {
    to,
    client: { sql: 'postgres', port: port ?? 5433, database: 'yugabyte', isolation: 'serializable' },
    login: {
      user: findFirstDefinedSetting(to[0]!, 'YSQL_USER') ?? 'yugabyte',
      password: settingReference(to[0]!, 'YSQL_PASSWORD'),
    },
    library: 'pg',
    guesses: [guess],
  };
};

export const tidbClient: ClientChooser = (members) => {
  const to = members.filter(
    (one) =>
      imageNamesOf(one).includes('tidb') ||
      commandsOf(one).some((command) => command.startsWith('tidb-server')),
  );
  // Without TiDB's SQL layer, clients speak TiKV's own protocol.
  if (to.length === 0) return { ...moduleClient(members, undefined), title: 'TiKV' };
  const { port, guess } = portsFor(to, 4000, 'P', 'port');
  return { to, client: { sql: 'mysql', port: port ?? 4000 }, library: 'mysql2', guesses: [guess] };
};
