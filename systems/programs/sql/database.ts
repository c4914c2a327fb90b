/** The state that the clients, actions and scripts of one run share: the selected statements and the schema. */
import type { Json, NodeId } from '../../contract.ts';
import { ActionSkipped, type ProgramEnv } from '../../program.ts';
import { errorText } from '../kit/outcome.ts';
import {
  forEachTable,
  FORM_GROUPS,
  statementSql,
  type Catalogue,
  type Form,
  type Forms,
  type PlaceholderValues,
} from './catalogue.ts';
import { withQueryTimeout, type Connection, type Dialect, type Result } from './dialect.ts';
import { PreparedTransactions } from './prepared.ts';
import { CONNECT_TIMEOUT_MS, findServer } from './servers.ts';
import { DatabaseSetup } from './set-up.ts';
import { selectForms, type Settings } from './settings.ts';

/** Time allowed for creating the schema and for one action, ms. */
const SLOW_TIMEOUT_MS = 60_000;
/** How often an action is tried if it loses a race for a lock. */
const MAX_ATTEMPTS = 3;

export class Database {
  readonly dialect: Dialect;
  readonly settings: Settings;
  readonly preparedTransactions: PreparedTransactions;
  /** The basic forms, or the plan's replacements for them. */
  readonly fallback: Forms;
  catalogue: Catalogue;
  /** The statements that created the schema. */
  schema: readonly string[] = [];
  readonly #keyNumbers = new Map<string, number>();
  #actions = 0;

  constructor(dialect: Dialect, settings: Settings) {
    this.dialect = dialect;
    this.settings = settings;
    this.catalogue = selectForms(dialect.catalogue, settings);
    this.fallback = selectForms(dialect.catalogue, { ...settings, statements: 'basic', subset: 0 }).forms;
    this.preparedTransactions = new PreparedTransactions(dialect, () => this.catalogue);
  }

  connect(env: ProgramEnv, node: NodeId): Promise<Connection> {
    const { login, isolation } = this.settings;
    return this.dialect.connect(
      env.reach(node, login.port),
      loginFor(env, node, login),
      CONNECT_TIMEOUT_MS,
      isolation,
    );
  }

  /** Returns the primary, or the first node if all nodes are equal. */
  async findWritableNode(env: ProgramEnv): Promise<NodeId> {
    if (this.settings.reads === undefined || env.nodes.length === 1) return env.nodes[0]!;
    const connect = (node: NodeId) => this.connect(env, node);
    const { node, connection } = await findServer(this.dialect, connect, 'primary', env.nodes.toReversed());
    connection.close();
    return node;
  }

  /** Sends statements on a new connection, and returns the last result. */
  queryOnce(
    env: ProgramEnv,
    node: NodeId,
    texts: readonly string[],
    timeout = SLOW_TIMEOUT_MS,
  ): Promise<Result> {
    return queryOnNewConnection(this.dialect, env, node, this.settings.login, texts, timeout);
  }

  /** Creates the schema and leaves out the forms that the server does not support. */
  async setUp(env: ProgramEnv): Promise<void> {
    if (env.prefix === undefined && this.dialect.name === 'mysql') await this.#createDatabase(env);
    const node = await this.findWritableNode(env);
    if (env.prefix !== undefined) {
      await this.queryOnce(env, node, [`create schema ${env.prefix}`]);
      this.preparedTransactions.prefix = env.prefix;
    }
    const setUp = new DatabaseSetup(
      this.dialect,
      this.settings,
      this.catalogue,
      this.preparedTransactions.prefix,
      async (work) => {
        const connection = await this.connect(env, node);
        return withQueryTimeout(connection, SLOW_TIMEOUT_MS, work(connection)).finally(() =>
          connection.close(),
        );
      },
    );
    const { forms, schema, unsupportedForms } = await setUp.run();
    this.catalogue = { ...this.catalogue, forms };
    this.schema = schema;
    // The output of the sandbox process goes to clients.log.
    for (const line of unsupportedForms) process.stderr.write(`left out the form ${line}\n`);
  }

  /** Creates MySQL's database if it is missing, as `test` is in the official images. */
  async #createDatabase(env: ProgramEnv): Promise<void> {
    const { login } = this.settings;
    const server = new Database(this.dialect, { ...this.settings, login: { ...login, database: '' } });
    const node = await server.findWritableNode(env);
    try {
      await this.queryOnce(env, node, []);
    } catch (error) {
      if (this.dialect.codeOf(error) !== 'ER_BAD_DB_ERROR') throw error;
      await server.queryOnce(env, node, [`create database \`${login.database.replaceAll('`', '``')}\``]);
    }
  }

  /** Rolls back the run's prepared transactions. Returns a message for each node on which some may remain. */
  async cleanUp(env: ProgramEnv): Promise<readonly string[]> {
    const messages = await Promise.all(
      env.nodes.map((node) => this.preparedTransactions.rollBackAll(node, () => this.connect(env, node))),
    );
    return messages.filter((message) => message !== undefined);
  }

  /** Returns the statements for a new connection, with one of the selected settings. */
  sessionStatements(random: () => number): readonly string[] {
    const { session, forms } = this.catalogue;
    const setting = forms.setting[Math.floor(random() * forms.setting.length)]?.send.map(statementSql) ?? [];
    const forForms = FORM_GROUPS.flatMap((group) => forms[group].flatMap((form) => form.session ?? []));
    const { tables, isolation } = this.settings;
    return forEachTable([...session, ...setting, ...new Set(forForms)], tables, { isolation });
  }

  /**
   * Returns the values of the placeholders `{key}` and `{table}`. The key `k12` becomes 12, and keys with other names
   * get negative numbers.
   */
  placeholdersForKey(key: Json): PlaceholderValues {
    const name = typeof key === 'string' ? key : JSON.stringify(key);
    let number = /^k[1-9]\d{0,7}$/.test(name) ? Number(name.slice(1)) : this.#keyNumbers.get(name);
    if (number === undefined) this.#keyNumbers.set(name, (number = -1 - this.#keyNumbers.size));
    return { key: number, table: Math.abs(number) % this.settings.tables };
  }

  /** Runs an action on every table, and returns what was sent. */
  async runAction(env: ProgramEnv, node: NodeId, texts: readonly string[]): Promise<readonly string[]> {
    return (await this.#send(env, node, texts)).sent;
  }

  /** Like `runAction`, but returns the rows of the last statement as lines, with `|` between the columns. */
  async ask(env: ProgramEnv, node: NodeId, texts: readonly string[]): Promise<string> {
    const { rows = [] } = await this.#send(env, node, texts);
    const textOf = (value: unknown): string =>
      typeof value === 'object' && value !== null && !Buffer.isBuffer(value)
        ? JSON.stringify(value).replace(/^"|"$/g, '')
        : String(value ?? '');
    return rows.map((row) => Object.values(row).map(textOf).join('|')).join('\n');
  }

  async #send(
    env: ProgramEnv,
    node: NodeId,
    texts: readonly string[],
  ): Promise<Result & { readonly sent: readonly string[] }> {
    for (let tries = 1; ; tries++) {
      const values = { isolation: this.settings.isolation, txn: `_${++this.#actions}` };
      const sent = forEachTable(texts, this.settings.tables, values);
      try {
        return {
          ...(await this.queryOnce(env, node, [...this.catalogue.maintenanceSession, ...sent])),
          sent,
        };
      } catch (error) {
        const code = this.dialect.codeOf(error);
        if (code !== undefined && !this.dialect.conflicts.includes(code)) throw error;
        // Another fault has made the node unavailable, or transactions keep winning the locks.
        if (code === undefined || tries === MAX_ATTEMPTS) throw new ActionSkipped(errorText(error));
      }
    }
  }

  /** Runs the next of the selected maintenance forms that the server accepts. */
  async maintain(env: ProgramEnv, node: NodeId): Promise<readonly string[]> {
    for (const _ of this.catalogue.forms.maintenance) {
      const [next, ...others] = this.catalogue.forms.maintenance as [Form, ...Form[]];
      this.catalogue = {
        ...this.catalogue,
        forms: { ...this.catalogue.forms, maintenance: [...others, next] },
      };
      try {
        return await this.runAction(env, node, next.send.map(statementSql));
      } catch (error) {
        if (this.dialect.codeOf(error) === undefined) throw error;
      }
    }
    // The basic form works on every table and release.
    return this.runAction(env, node, this.dialect.catalogue.forms.maintenance[0]!.send.map(statementSql));
  }
}

/** On a running system, the plan's credentials apply, and the run has a schema of its own. */
function loginFor(env: ProgramEnv, node: NodeId, login: Settings['login']): Settings['login'] {
  const { user = login.user, password = login.password } = env.reach(node, login.port).login ?? {};
  return { ...login, user, password, schema: env.prefix };
}

/** Sends statements on a new connection, and returns the last result. */
export async function queryOnNewConnection(
  dialect: Dialect,
  env: ProgramEnv,
  node: NodeId,
  login: Settings['login'],
  texts: readonly string[],
  timeout: number,
): Promise<Result> {
  const connection = await dialect.connect(env.reach(node, login.port), loginFor(env, node, login), timeout);
  const sendAll = async (): Promise<Result> => {
    let result: Result = { count: 0 };
    for (const text of texts) result = await connection.query(text);
    return result;
  };
  return withQueryTimeout(connection, timeout, sendAll()).finally(() => connection.close());
}
