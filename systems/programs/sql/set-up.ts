/**
 * Creates the schema, and tries each form once to learn which ones the server supports. The same catalogue therefore
 * serves old and new releases, and other servers that speak the protocol, without rules about versions.
 */
import { errorText } from '../kit/outcome.ts';
import {
  fillPlaceholders,
  forEachTable,
  FORM_GROUPS,
  statementSql,
  type Catalogue,
  type Form,
  type Forms,
  type FormGroup,
} from './catalogue.ts';
import type { Connection, Dialect } from './dialect.ts';
import { parseStatementNames, PLAN_FORM_NAME, type Settings } from './settings.ts';

/** Forms are tried with a key that no workload uses, in a transaction that is rolled back. */
const TRIAL_VALUES = { key: 999_999_999, value: 1, low: 1, high: 2, table: 0 };

export interface PreparedForms {
  /** The forms that the server supports. */
  readonly forms: Forms;
  /** The statements that created the schema. */
  readonly schema: readonly string[];
  /** For each form that was left out, its name and the server's error. */
  readonly unsupportedForms: readonly string[];
}

class FormRejectedError extends Error {}

export class DatabaseSetup {
  readonly #dialect: Dialect;
  readonly #settings: Settings;
  readonly #catalogue: Catalogue;
  /** The prefix of the names of prepared transactions. */
  readonly #prefix: string;
  readonly #withConnection: <T>(work: (connection: Connection) => Promise<T>) => Promise<T>;
  readonly #schema = new Set<string>();
  readonly #unsupportedForms = new Set<string>();
  #trialCount = 0;

  constructor(
    dialect: Dialect,
    settings: Settings,
    catalogue: Catalogue,
    prefix: string,
    withConnection: <T>(work: (connection: Connection) => Promise<T>) => Promise<T>,
  ) {
    this.#dialect = dialect;
    this.#settings = settings;
    this.#catalogue = catalogue;
    this.#prefix = prefix;
    this.#withConnection = withConnection;
  }

  /** Rejects if the server does not accept a statement that the plan wrote or named. */
  async run(): Promise<PreparedForms> {
    const { tables, changes, isolation } = this.#settings;
    const { schema, session, forms } = this.#catalogue;
    await this.#withConnection(async (connection) => {
      await this.#createTables(connection, schema);
      for (let table = 0; table < tables && forms.table.length > 0; table++)
        await this.#createTable(connection, table);
      await this.#createTables(connection, changes.more?.schema ?? []);
      for (const text of forEachTable(session, tables, { isolation })) await this.#send(connection, text);
    });
    const supported: Partial<Record<FormGroup, readonly Form[]>> = {};
    for (const group of FORM_GROUPS) {
      const isTried = group !== 'table' && group !== 'maintenance';
      supported[group] = isTried ? await this.#findSupportedForms(group) : forms[group];
    }
    return {
      forms: supported as Forms,
      schema: [...this.#schema],
      unsupportedForms: [...this.#unsupportedForms],
    };
  }

  async #createTables(connection: Connection, texts: readonly string[]): Promise<void> {
    for (const text of forEachTable(texts, this.#settings.tables)) {
      if (!this.#schema.has(text)) await this.#send(connection, text);
      this.#schema.add(text);
    }
  }

  async #createTable(connection: Connection, table: number): Promise<void> {
    const forms = this.#catalogue.forms.table;
    const textsOf = ({ send }: Form): string[] =>
      send.map((one) => fillPlaceholders(statementSql(one), { table }));
    const form = forms[table % forms.length]!;
    try {
      await this.#createTables(connection, textsOf(form));
    } catch (error) {
      this.#omitForm(form, error);
      for (const text of textsOf(form)) this.#schema.delete(text);
      await this.#send(connection, `drop table if exists lists${table} cascade`);
      await this.#createTables(connection, textsOf(this.#dialect.catalogue.forms.table[0]!));
    }
  }

  /** Uses a new connection after each rejection, because the state of a session is then unknown. */
  async #findSupportedForms(group: FormGroup): Promise<readonly Form[]> {
    const left = [...this.#catalogue.forms[group]];
    const supportedForms: Form[] = [];
    while (left.length > 0) {
      await this.#withConnection(async (connection) => {
        for (; left.length > 0; supportedForms.push(left.shift()!))
          await this.#tryForm(connection, group, left[0]!);
      }).catch((error: unknown) => this.#omitForm(left.shift()!, error));
    }
    return supportedForms;
  }

  async #tryForm(connection: Connection, group: FormGroup, form: Form): Promise<void> {
    const values = {
      ...TRIAL_VALUES,
      isolation: this.#settings.isolation,
      txn: `${this.#prefix}trial_${++this.#trialCount}`,
    };
    await this.#createTables(connection, form.schema ?? []);
    const formStatements = form.send.map(statementSql);
    const texts =
      group === 'setting'
        ? formStatements
        : group === 'begin'
          ? [...formStatements, 'rollback']
          : group === 'commit'
            ? [
                ...(form.begin ??
                  (form.name === PLAN_FORM_NAME
                    ? this.#catalogue.forms.begin[0]!.send.map(statementSql)
                    : ['begin'])),
                ...formStatements,
              ]
            : ['begin', ...formStatements, 'rollback'];
    // The plan's own `begin` and `commit` may only work as a pair, so they are tried together.
    if (group === 'begin' && form.name === PLAN_FORM_NAME) return;
    for (const text of [...(form.session ?? []), ...texts]) {
      // The statements of a write are alternatives, so sending all of them may insert the row twice.
      await this.#send(connection, fillPlaceholders(text, values), (error) =>
        this.#dialect.isDuplicate(error),
      );
    }
  }

  async #send(connection: Connection, text: string, isExpected = (_: unknown) => false): Promise<void> {
    try {
      await connection.query(text);
    } catch (error) {
      if (this.#dialect.codeOf(error) === undefined) throw error;
      // PostgreSQL rejects all statements after a duplicate key, until the rollback.
      if (isExpected(error) || (this.#dialect.codeOf(error) === '25P02' && !/^(commit|prepare)/.test(text)))
        return;
      throw new FormRejectedError(`the server rejected \`${text}\`: ${errorText(error)}`);
    }
  }

  #omitForm({ name }: Form, error: unknown): void {
    const isAsked = name === PLAN_FORM_NAME || parseStatementNames(this.#settings.statements).includes(name);
    if (isAsked || !(error instanceof FormRejectedError)) throw error;
    this.#unsupportedForms.add(`${name}: ${error.message}`);
  }
}
