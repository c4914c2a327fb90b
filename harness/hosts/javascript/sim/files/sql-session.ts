/** One connection to SQLite from simulated code, whichever library has opened it. All its SQL passes through `rewrite`. */
import type { FileCalls } from './calls.ts';
import { simulateSqlFunctions, type SqlFunctions } from './sql-functions.ts';

export interface SqlConnection extends SqlFunctions {
  /** The name of the library, for refusals. */
  readonly library: string;
  exec(sql: string): unknown;
}

/** Quoted text and comments, in which a keyword means nothing. */
const NOT_KEYWORDS = /'[^']*'|"[^"]*"|`[^`]*`|\[[^\]]*\]|--[^\n]*|\/\*[^]*?(?:\*\/|$)/g;
const MAY_NEED_REWRITING = /attach|vacuum|pragma/i;
/** The patterns below match a statement whose comments are spaces, and whose quoted texts are runs of `"`. */
const EXPLAIN = /^\s*(?:explain\s+(?:query\s+plan\s+)?)?/i;
const ATTACH = /^attach\b\s*(?:database\b\s*)?(?:("+|[?:@$]\w*)\s*as\b)?/di;
const OTHER_FILE = /^(?:vacuum\b[^]*\binto\b|pragma\s+\w+_store_directory)/i;
const TRUSTED_SCHEMA = /^pragma\s+(?:\w+\s*\.\s*)?trusted_schema\b\s*(?:[=(]\s*("+|\w+))?/di;
const TRUE = /^\W?(on|yes|true|0*[1-9]\d*)\W?$/i;
const NO_FILE = ['', ':memory:'];
/** The function that checks the name of an attached database when a parameter supplies it. */
const CHECK_NAME = 'faultline_in_memory';

export class SqlSession {
  readonly files: FileCalls;
  readonly #connection: SqlConnection;
  /** Each defines one of the user's functions again. */
  readonly #definitions: ((isDirectOnly: boolean) => void)[] = [];
  #trustsSchema = true;

  constructor(files: FileCalls, connection: SqlConnection) {
    this.files = files;
    this.#connection = connection;
    try {
      connection.exec('pragma synchronous = off');
    } catch {
      // That only saves real time. If the file is damaged or locked, the node's own first statement says so.
    }
    simulateSqlFunctions(connection, () => files.user.date());
    connection.define(CHECK_NAME, {}, (name: string) =>
      NO_FILE.includes(name) ? name : this.refuse('ATTACH'),
    );
  }

  refuse(what: string): never {
    return this.files.user.refuse(`${what} of ${this.#connection.library}`);
  }

  /** Returns the SQL to run in place of the user's. Refuses a statement that names a further file, which SQLite would open for real. */
  rewrite(sql: string): string {
    if (typeof sql !== 'string' || !MAY_NEED_REWRITING.test(sql)) return sql;

    const masked = sql.replace(NOT_KEYWORDS, (text) => (/^[-/]/.test(text) ? ' ' : '"').repeat(text.length));
    let end = -1;
    const statements = masked.split(';').map((statement) => {
      const start = end + 1;
      const body = start + EXPLAIN.exec(statement)![0].length;
      end = start + statement.length;
      return sql.slice(start, body) + this.#rewriteOne(sql.slice(body, end), masked.slice(body, end));
    });
    return statements.join(';');
  }

  /** Defines a function or an aggregate of the user's. */
  defineOwn(define: (isDirectOnly: boolean) => void): void {
    define(!this.#trustsSchema);
    this.#definitions.push(define);
  }

  #rewriteOne(statement: string, masked: string): string {
    if (OTHER_FILE.test(masked))
      this.refuse(/^vacuum/i.test(masked) ? 'VACUUM INTO' : OTHER_FILE.exec(masked)![0].toUpperCase());

    const attach = ATTACH.exec(masked);
    if (attach !== null) {
      const [start, end] = attach.indices![1] ?? this.refuse('ATTACH');
      const name = statement.slice(start, end);
      if (masked[start] !== '"')
        return `${statement.slice(0, start)} ${CHECK_NAME}(${name}) ${statement.slice(end)}`;
      return NO_FILE.includes(name.slice(1, -1)) ? statement : this.refuse('ATTACH');
    }

    const pragma = TRUSTED_SCHEMA.exec(masked);
    if (pragma === null) return statement;
    const value = pragma.indices![1];
    if (value === undefined) return `select ${Number(this.#trustsSchema)} as trusted_schema`;
    this.#setTrust(TRUE.test(statement.slice(...value)));
    return 'pragma trusted_schema = on';
  }

  /**
   * A schema that is not trusted may call SQLite's own functions, but not those that replace them here. So the real setting stays on,
   * and the user's functions are kept from the schema one by one.
   */
  #setTrust(isTrusted: boolean): void {
    if (isTrusted === this.#trustsSchema) return;
    this.#trustsSchema = isTrusted;
    for (const define of this.#definitions) define(!isTrusted);
  }
}
