/** Gives a program the SQL client: its operations, its schema and its maintenance actions. */
import type { OptionSpec, OptionValues, RunShape } from '../../contract.ts';
import type { Action, ProgramEnv, ProgramSystem } from '../../program.ts';
import { createAdapterClient } from '../kit/client.ts';
import { STORE_OBJECTS } from '../kit/store.ts';
import { SqlAdapter } from './adapter.ts';
import { statementSql } from './catalogue.ts';
import { Database } from './database.ts';
import type { Dialect } from './dialect.ts';
import { OPERATIONS } from './operations.ts';
import { formNames, parseStatementNames, type Settings } from './settings.ts';

const MAX_TABLES = 16;

export interface SqlClient {
  readonly dialect: Dialect;
  /** Defaults to all operations. */
  readonly operations?: readonly string[];
  settingsOf(options: OptionValues): Settings;
}

export type Server = Omit<ProgramSystem, 'operations' | 'createClient'>;

export interface SqlSystem extends ProgramSystem {
  readonly sql: {
    readonly server: Server;
    readonly client: SqlClient;
    /** Returns the state of the current run. Throws before the nodes have started. */
    database(): Database;
  };
}

export function isSqlSystem(system: object): system is SqlSystem {
  return 'sql' in system;
}

/** `actions` are further actions, each a list of statements. */
export function withSqlClient(
  server: Server,
  client: SqlClient,
  actions: { readonly [name: string]: readonly string[] } = {},
): SqlSystem {
  const { dialect, settingsOf, operations = OPERATIONS } = client;
  let current: Database | undefined;
  const database = (): Database => {
    if (current === undefined) throw new Error('the database has not been set up');
    return current;
  };
  const actionOf = (texts: readonly string[], method: 'runAction' | 'ask' = 'runAction'): Action => ({
    about: texts.join('; '),
    run: (env, node, _runOn, values = {}) =>
      database()[method](
        env,
        node,
        texts.map((text) =>
          text.replaceAll(/\{(\w+)\}/g, (match, name: string) =>
            Object.hasOwn(values, name) ? String(values[name]) : match,
          ),
        ),
      ),
  });
  const maintenance = dialect.catalogue.forms.maintenance;
  return {
    ...server,
    operations,
    objects: STORE_OBJECTS,
    sql: { server, client, database },
    async prepare(config, load) {
      dialect.load();
      await server.prepare?.(config, load);
    },
    program: {
      ...server.program,
      copied: server.program.copied ?? 'before-prepare',
      async prepare(env, runOn, options) {
        await server.program.prepare?.(env, runOn, options);
        current = new Database(dialect, settingsOf(options));
        await current.setUp(env);
      },
      cleanUp: async (env) => (await current?.cleanUp(env)) ?? [],
      actions: {
        ...Object.fromEntries(
          maintenance.map(({ name, send }) => [
            name,
            { ...actionOf(send.map(statementSql)), changesMembers: false },
          ]),
        ),
        maintain: {
          about: 'run the next of the maintenance actions that `statements` and `subset` select',
          changesMembers: false,
          run: (env, node) => database().maintain(env, node),
        },
        ...server.program.actions,
        ...Object.fromEntries(Object.entries(actions).map(([name, texts]) => [name, actionOf(texts, 'ask')])),
      },
    },
    createClient: (env, { options }) =>
      createAdapterClient(
        env,
        new SqlAdapter(env as ProgramEnv, current ?? new Database(dialect, settingsOf(options))),
      ),
  };
}

/** The options in `sqlOptions` that configure the client, not the server. */
export const CLIENT_OPTIONS = ['isolation', 'statements', 'subset', 'tables', 'pause'];

/** The options that all built-in SQL systems have. */
export function sqlOptions({ levels, defaultLevel }: Dialect): { readonly [name: string]: OptionSpec } {
  return {
    isolation: {
      about: 'the isolation level of all transactions and single statements',
      kind: 'choice',
      default: defaultLevel,
      values: levels,
    },
    statements: {
      about: 'the forms of statements that transactions use: basic, all, or names separated by commas',
      kind: 'text',
      default: 'basic',
    },
    subset: {
      about: 'the seed of a random subset of `statements`; 0: use all of them',
      kind: 'count',
      default: 0,
      min: 0,
      max: 1_000_000_000,
      fixed: true,
    },
    tables: {
      about: 'the number of tables over which the keys of transactions are spread',
      kind: 'count',
      default: 1,
      min: 1,
      max: MAX_TABLES,
    },
    pause: {
      about: 'the longest pause before a step of a transaction; most pauses are much shorter',
      kind: 'duration',
      default: 0,
      min: 0,
      max: 10_000,
    },
    settings: {
      about: 'further server settings, as name=value separated by spaces',
      kind: 'text',
      default: '',
    },
  };
}

/** Returns the settings that `sqlOptions` determine. */
export function settingsFrom(
  options: OptionValues,
): Pick<Settings, 'isolation' | 'statements' | 'subset' | 'tables' | 'pause' | 'changes'> {
  return {
    isolation: String(options['isolation']),
    statements: String(options['statements']),
    subset: Number(options['subset']),
    tables: Number(options['tables']),
    pause: Number(options['pause']),
    changes: {},
  };
}

export function serverSettings(options: OptionValues): readonly string[] {
  return String(options['settings']).match(/\S+/g) ?? [];
}

/** Returns, for each option in `sqlOptions`, the reason why the option would have no effect, or false. */
export function ineffectiveSqlOptions(
  { catalogue }: Dialect,
  { options, operations }: Pick<RunShape, 'options' | 'operations'>,
): { readonly [option: string]: string | false } {
  const noTransactions = !operations.includes('txn') && 'this workload has no transactions';
  const unknown = parseStatementNames(String(options['statements'])).find(
    (name) => !formNames(catalogue).includes(name),
  );
  return {
    statements: unknown !== undefined && `there is no form named ${unknown}; see "faultline list statements"`,
    subset: options['statements'] === 'basic' && noTransactions,
    tables: noTransactions,
    pause: noTransactions,
  };
}
