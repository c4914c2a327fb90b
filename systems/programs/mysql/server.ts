/** Initializes and starts `mysqld`. Options with the prefix `--loose-` exist only in some releases. */
import type { Command, Executable, ProgramNode } from '../../program.ts';
import { isAtLeast } from '../kit/version.ts';
import { mysql } from '../sql/mysql/index.ts';
import { serverSettings } from '../sql/system.ts';

export const MYSQLD: Executable = {
  name: 'mysqld',
  aliases: ['mariadbd'],
  version: ['--version'],
  paths: ['/usr/sbin'],
  package: 'mariadb-server',
};

/** An option file that makes a node read-only. Promotion empties it, so that the role survives a restart. */
export const ROLE_FILE = 'role.cnf';
/** Holds the `host:port` at which a standby reaches the primary. */
export const SOURCE_FILE = 'source';

/** A new installation accepts root only from localhost. */
export const INIT_FILE = `set sql_log_bin = 0;
create user if not exists root@'%';
grant all on *.* to root@'%' with grant option;
create database if not exists ${mysql.login.database};
`;

/** Detects MariaDB by its major version, 10 to 19. MySQL does not use those version numbers. */
export function isMariaDb(version: string | undefined): boolean {
  return /^1\d\./.test(version ?? '');
}

export async function setUp(node: ProgramNode, run: (command: Command) => Promise<string>): Promise<void> {
  const { id, nodes, at, data, version, pathOf } = node;
  const role = id === nodes[0] ? '' : 'read_only';
  const script = `printf '[mysqld]\\n%s\\n' "$1" >${ROLE_FILE}; echo "$2" >${SOURCE_FILE}`;
  await run({ argv: ['sh', '-c', script, 'sh', role, at(nodes[0]!, mysql.login.port)] });
  // A starting server deletes the temporary tables of every other server with the same tmpdir.
  const common = ['--no-defaults', `--datadir=${data}/db`, `--tmpdir=${data}`, ...sizeArguments(version)];
  const noKeys = ['auto-generate-certs', 'sha256-password-auto-generate-rsa-keys'].map(
    (name) => `--loose-${name}=0`,
  );
  await run({
    argv: isMariaDb(version)
      ? ['mariadb-install-db', ...common, '--auth-root-authentication-method=normal', '--skip-test-db']
      : [pathOf('mysqld'), ...common, '--initialize-insecure', '--innodb-doublewrite=0', ...noKeys],
  });
}

export function buildServerCommand(node: ProgramNode): Command {
  const { id, nodes, address, data, options, version } = node;
  return {
    argv: [
      'mysqld',
      `--defaults-file=${data}/${ROLE_FILE}`,
      `--datadir=${data}/db`,
      `--tmpdir=${data}`,
      `--socket=${data}/socket`,
      `--init-file=${data}/init.sql`,
      `--bind-address=${address}`,
      `--port=${mysql.login.port}`,
      '--skip-name-resolve',
      '--loose-mysqlx=0',
      '--loose-auto-generate-certs=0',
      '--loose-sha256-password-auto-generate-rsa-keys=0',
      '--performance-schema=0',
      '--max-connections=500',
      '--max-connect-errors=4294967295',
      '--character-set-server=utf8mb4',
      '--collation-server=utf8mb4_bin',
      ...sizeArguments(version),
      `--innodb-flush-log-at-trx-commit=${String(options['flush'])}`,
      `--sync-binlog=${options['flush'] === 1 ? 1 : 0}`,
      '--log-bin=binlog',
      '--loose-binlog-format=ROW',
      `--server-id=${nodes.indexOf(id) + 1}`,
      ...(nodes.length > 1 ? replicationArguments(node) : []),
      ...serverSettings(options).map((setting) => `--${setting}`),
    ],
  };
}

function sizeArguments(version: string | undefined): readonly string[] {
  const hasCapacity = !isMariaDb(version) && isAtLeast(version, '8.0.30');
  return [
    '--innodb-buffer-pool-size=32M',
    hasCapacity ? '--innodb-redo-log-capacity=16M' : '--innodb-log-file-size=8M',
  ];
}

function replicationArguments({ id, nodes, options, version }: ProgramNode): readonly string[] {
  const isMaria = isMariaDb(version);
  const [source, replica] =
    !isMaria && isAtLeast(version, '8.0.26') ? ['source', 'replica'] : ['master', 'slave'];
  const common = [
    ...(isMaria ? [] : ['--gtid-mode=ON', '--enforce-gtid-consistency=ON']),
    '--relay-log=relay',
    '--relay-log-recovery',
    // By default, a partition is detected only after a minute.
    `--${replica}-net-timeout=2`,
  ];
  if (options['replication'] !== 'sync') return common;
  const side = id === nodes[0] ? source : replica;
  const waiting = [
    // Use the maximum timeout, because the primary silently falls back to asynchronous replication after a timeout.
    `--rpl-semi-sync-${source}-timeout=4294967295`,
    `--rpl-semi-sync-${source}-wait-point=AFTER_SYNC`,
  ];
  return [
    ...common,
    ...(isMaria ? [] : [`--plugin-load-add=semisync_${side}.so`]),
    `--rpl-semi-sync-${side}-enabled=1`,
    ...(id === nodes[0] ? waiting : []),
  ];
}
