/** PostgreSQL's protocol through the client library `pg`, which users install in their project. */
import type { EventEmitter } from 'node:events';
import { Socket } from 'node:net';
import type { Address } from '../../../program.ts';
import { requireFromProject } from '../../wire/project-module.ts';
import type { Connection, Dialect, Login, NoEffectOutcome, Row } from '../dialect.ts';
import { statementCatalogue } from './catalogue.ts';

interface PgResult {
  readonly command: string;
  readonly fields: readonly unknown[];
  readonly rows: readonly Row[];
  readonly rowCount: number | null;
}

interface PgError {
  readonly code?: string;
  /** In the server's language, until `connect` has corrected it. */
  severity?: string;
}

interface PgClient {
  connect(): Promise<void>;
  /** Resolves with a list if the text has several statements. */
  query(text: string, values?: readonly unknown[]): Promise<PgResult | PgResult[]>;
  on(event: 'error' | 'end' | 'notice', listener: (notice: PgError) => void): void;
  readonly processID: number;
  readonly connection: EventEmitter & { readonly stream: { destroy(): void } };
}

interface PgLibrary {
  readonly Client: new (options: { readonly [option: string]: unknown }) => PgClient;
}

const loadPg = (): PgLibrary =>
  requireFromProject('pg', 'PostgreSQL', (require) => require('pg')) as PgLibrary;

/**
 * SQLSTATEs that are raised before the commit record is written. In `CommitTransaction` (xact.c), deferred constraints
 * and `PreCommit_CheckForSerializationFailure` precede `HOLD_INTERRUPTS` and `RecordTransactionCommit`. Other errors can
 * come from the cleanup that follows, when it is "too late to abort the transaction".
 */
const NO_EFFECT_ERRORS: { readonly [state: string]: NoEffectOutcome['kind'] } = {
  '40001': 'declined', // serialization_failure
  '40P01': 'declined', // deadlock_detected
  '23505': 'declined', // unique_violation
  '55P03': 'declined', // lock_not_available
  '25006': 'refused', // read_only_sql_transaction: the node is a standby
};

/** The warning of a commit that stopped waiting for its standby (`SyncRepWaitForLSN` in syncrep.c). */
const NOT_REPLICATED = '01000';

/** After FATAL or PANIC the session is over, and the server may still recover a commit, whatever the SQLSTATE is. */
function serverErrorCode(error: unknown): string | undefined {
  const { code, severity } = error as PgError;
  return severity === 'ERROR' ? code : undefined;
}

export const postgres: Dialect = {
  name: 'postgres',
  login: { port: 5432, user: 'postgres', database: 'postgres' },
  levels: ['read committed', 'repeatable read', 'serializable'],
  defaultLevel: 'read committed',
  catalogue: statementCatalogue,
  load: () => void loadPg(),
  connect,
  async isStandby(connection) {
    try {
      const { rows } = await connection.query('select pg_is_in_recovery() as standby');
      return rows?.[0]?.['standby'] === true;
    } catch (error) {
      // A standby rejects every query in a serializable session.
      if (serverErrorCode(error) === '0A000') return true;
      throw error;
    }
  },
  codeOf: serverErrorCode,
  noEffect(error) {
    const code = serverErrorCode(error) ?? '';
    return Object.hasOwn(NO_EFFECT_ERRORS, code) ? { kind: NO_EFFECT_ERRORS[code]!, error: code } : undefined;
  },
  isDuplicate: (error) => serverErrorCode(error) === '23505',
  conflicts: ['40001', '40P01', '55P03'],
};

async function connect(
  address: Address,
  { user, password, database, schema }: Login,
  timeout: number,
  isolation = 'read committed',
): Promise<Connection> {
  // The client library takes every setting that is left out from a PG* variable or from ~/.pgpass.
  const client = new (loadPg().Client)({
    stream: () => createBoundSocket(address),
    // The client library uses the host only as the name that the server's certificate must have.
    host: address.tls?.servername ?? address.tls?.ip ?? address.host,
    port: address.port,
    user,
    password: () => password ?? '',
    database,
    ssl: address.tls === undefined ? false : { host: address.host, ...address.tls },
    sslnegotiation: 'postgres',
    replication: 'false',
    options: `-c default_transaction_isolation=${isolation.replace(' ', '\\ ')}${schema === undefined ? '' : ` -c search_path=${schema}`}`,
    connectionTimeoutMillis: Math.max(1, timeout),
  });
  let isUnreplicated = false;
  client.on('error', () => undefined); // the current or the next query rejects
  client.on('notice', ({ code }) => (isUnreplicated ||= code === NOT_REPLICATED));
  await client.connect();
  const untranslated = normalizeErrorSeverity(client.connection);
  return {
    async query(text, values) {
      isUnreplicated = false;
      const results = await client.query(text, values).catch(untranslated);
      const { command, fields, rows, rowCount } = [results].flat().at(-1)!;
      // The server acknowledges the commit of a failed transaction, with the tag ROLLBACK.
      if (command === 'ROLLBACK' && /^\s*(commit|end|prepare)\b/i.test(text)) {
        const message = 'the transaction had failed and was rolled back';
        throw Object.assign(new Error(message), { code: '25P02', severity: 'ERROR' });
      }
      return { ...(fields.length > 0 && { rows }), count: rowCount ?? 0, isUnreplicated };
    },
    close: () => client.connection.stream.destroy(),
    onClose: (listener) => client.on('end', listener),
    isWaitingSql: `select 1 from pg_locks where not granted and pid = ${client.processID}`,
    sessionExistsSql: `select 1 from pg_stat_activity where pid = ${client.processID}`,
    cancel: `select pg_cancel_backend(${client.processID})`,
  };
}

/**
 * Returns a handler that rethrows a query's error with the severity `ERROR` if the session survived it. The server
 * translates severities (`lc_messages`), and the client library drops the untranslated field.
 */
function normalizeErrorSeverity(connection: EventEmitter): (error: PgError) => Promise<never> {
  let survives = Promise.resolve(false);
  let decide: ((survives: boolean) => void) | undefined;
  connection.on('errorMessage', () => {
    decide?.(false);
    survives = new Promise((resolve) => (decide = resolve));
  });
  connection.on('readyForQuery', () => decide?.(true));
  connection.on('end', () => decide?.(false));
  return async (error) => {
    const isTranslated = ![undefined, 'ERROR', 'FATAL', 'PANIC'].includes(error.severity);
    if (isTranslated && (await survives)) error.severity = 'ERROR';
    throw error;
  };
}

/** The client library has no option for the local address, so the socket is bound to the whole address. */
function createBoundSocket(address: Address): Socket {
  const socket = new Socket();
  const connectTo = socket.connect.bind(socket);
  return Object.assign(socket, { connect: () => connectTo(address) });
}
