/** The protocol of MySQL and MariaDB through the client library `mysql2`, which users install in their project. */
import { connect as connectTo, type Socket } from 'node:net';
import type { Address } from '../../../program.ts';
import { requireFromProject } from '../../wire/project-module.ts';
import type { Connection, Dialect, Login, NoEffectOutcome, Row } from '../dialect.ts';
import { statementCatalogue } from './catalogue.ts';

interface MysqlConnection {
  query(
    text: string,
    values?: readonly unknown[],
  ): Promise<readonly [readonly Row[] | { readonly affectedRows: number }, unknown]>;
  destroy(): void;
  on(event: 'error', listener: () => void): void;
  readonly threadId: number;
}

interface Mysql {
  createConnection(options: { readonly [option: string]: unknown }): Promise<MysqlConnection>;
}

const loadMysql2 = (): Mysql =>
  requireFromProject('mysql2', 'MySQL and MariaDB', (require) => require('mysql2/promise')) as Mysql;

/**
 * Errors that the server raises before it commits or replicates a write ("InnoDB Error Handling" in MySQL's manual).
 * ER_LOCK_DEADLOCK counts only before the commit: `certify_commit` in Galera's wsrep-lib also reports it if the
 * connection to the group fails.
 */
const NO_EFFECT_ERRORS: { readonly [code: string]: NoEffectOutcome['kind'] } = {
  ER_LOCK_WAIT_TIMEOUT: 'declined',
  ER_DUP_ENTRY: 'declined',
  ER_OPTION_PREVENTS_STATEMENT: 'refused', // the node is read-only
  ER_CANT_EXECUTE_IN_READ_ONLY_TRANSACTION: 'refused', // the session is on a standby
  ER_UNKNOWN_COM_ERROR: 'refused', // a Galera node has no quorum, or is catching up
};

function serverErrorCode(error: unknown): string | undefined {
  const { code, errno, sqlState } = error as { code?: string; errno?: number; sqlState?: string };
  return sqlState === undefined ? undefined : (code ?? String(errno));
}

export const mysql: Dialect = {
  name: 'mysql',
  login: { port: 3306, user: 'root', database: 'test' },
  levels: ['read uncommitted', 'read committed', 'repeatable read', 'serializable'],
  defaultLevel: 'repeatable read',
  catalogue: statementCatalogue,
  load: () => void loadMysql2(),
  connect,
  // Galera repeats a single statement after a deadlock error that may follow its commit, and reports only the last error.
  async forbidRetries(connection) {
    await connection.query('set session wsrep_retry_autocommit = 0').catch((error: unknown) => {
      if (serverErrorCode(error) === undefined) throw error; // other servers answer that they lack the variable
    });
  },
  // `read_only` does not bind a user with READ ONLY ADMIN or SUPER, such as root.
  forbidWrites: async (connection) => void (await connection.query('set session transaction read only')),
  async isStandby(connection) {
    const { rows } = await connection.query('select @@global.read_only as standby');
    return !['0', 'OFF'].includes(String(rows?.[0]?.['standby']));
  },
  codeOf: serverErrorCode,
  noEffect(error, wasCommitSent) {
    const code = serverErrorCode(error) ?? '';
    if (code === 'ER_LOCK_DEADLOCK' && !wasCommitSent) return { kind: 'declined', error: code };
    return Object.hasOwn(NO_EFFECT_ERRORS, code) ? { kind: NO_EFFECT_ERRORS[code]!, error: code } : undefined;
  },
  isDuplicate: (error) => serverErrorCode(error) === 'ER_DUP_ENTRY',
  conflicts: ['ER_LOCK_DEADLOCK', 'ER_LOCK_WAIT_TIMEOUT', 'ER_CHECKREAD'],
};

/** Selects no database, because a server that Faultline has not set up may lack the default one. */
export const PROBE_LOGIN: Login = { ...mysql.login, database: '' };

async function connect(
  address: Address,
  { user, password, database, schema }: Login,
  timeout: number,
): Promise<Connection> {
  const { tls } = address;
  let socket: Socket | undefined;
  const connection = await loadMysql2().createConnection({
    // The client library does not pass an IP address to TLS. Node.js then checks the certificate against the socket's `_host`.
    stream: () =>
      (socket = Object.assign(
        connectTo({ ...address, noDelay: true }),
        tls && { _host: tls.ip ?? address.host },
      )),
    user,
    password,
    ...(schema === undefined && { database }),
    ...(tls && {
      host: tls.servername ?? tls.ip ?? address.host,
      ssl: { ...tls, rejectUnauthorized: true, verifyIdentity: true },
    }),
    connectTimeout: Math.max(1, timeout),
  });
  connection.on('error', () => undefined); // the current or the next statement rejects
  if (schema !== undefined) {
    await connection.query(`use ${schema}`).catch((error: unknown) => {
      if (serverErrorCode(error) === 'ER_BAD_DB_ERROR') return;
      socket?.destroy();
      throw error;
    });
  }
  return {
    async query(text, values) {
      // The client library's placeholders are positional.
      const orderedValues =
        values && [...text.matchAll(/\$(\d)/g)].map(([, number]) => values[Number(number) - 1]);
      const [answer] = await connection.query(
        orderedValues ? text.replaceAll(/\$\d/g, '?') : text,
        orderedValues,
      );
      return 'affectedRows' in answer
        ? { count: answer.affectedRows }
        : { rows: answer, count: answer.length };
    },
    // The client library's own `destroy` would leave a pending query unsettled.
    close: () => void socket?.destroy(new Error('connection closed')),
    onClose: (listener) => connection.on('error', listener),
    isWaitingSql: `select 1 from information_schema.innodb_trx where trx_state = 'LOCK WAIT' and trx_mysql_thread_id = ${connection.threadId}`,
    sessionExistsSql: `select 1 from information_schema.processlist where id = ${connection.threadId}`,
    cancel: `kill query ${connection.threadId}`,
  };
}
