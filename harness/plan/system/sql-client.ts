/** Applies a plan's SQL fields to a system: adds the SQL client, or changes the client of a built-in SQL system. */
import type { Program, ProgramSystem } from '../../../systems/program.ts';
import { queryOnNewConnection } from '../../../systems/programs/sql/database.ts';
import { CONNECT_TIMEOUT_MS } from '../../../systems/programs/sql/servers.ts';
import type { Dialect } from '../../../systems/programs/sql/dialect.ts';
import { mysql } from '../../../systems/programs/sql/mysql/index.ts';
import { postgres } from '../../../systems/programs/sql/postgres/index.ts';
import { STEP_NAMES } from '../../../systems/programs/sql/catalogue.ts';
import type { PlanStatements, Settings } from '../../../systems/programs/sql/settings.ts';
import { isSqlSystem, withSqlClient, type SqlClient } from '../../../systems/programs/sql/system.ts';
import { isDestinationOnly } from './clients/destinations.ts';
import type { ClientFields, ProgramFields } from './fields/fields.ts';
import { getOwnProperty } from '../../../history/json.ts';

export const dialects: { readonly [name in Dialect['name']]: Dialect } = { postgres, mysql };

/** Returns the SQL dialect that a plan's `client` selects, if any. `client` may be parsed or raw. */
export function dialectOf(client: unknown): Dialect | undefined {
  return Object.values(dialects).find(({ name }) => name === getOwnProperty(client, 'sql'));
}

/** Returns whether `client` selects or configures the SQL client. */
function isSqlClient(client: ClientFields | undefined): boolean {
  return (
    client !== undefined && [client.http, client.module, client.program].every((kind) => kind === undefined)
  );
}

/** Returns the names of the actions that the SQL client adds to a system. */
export function sqlActionsOf(client: unknown): readonly string[] {
  const maintenance = dialectOf(client)?.catalogue.forms.maintenance;
  return maintenance === undefined ? [] : [...maintenance.map(({ name }) => name), 'maintain'];
}

export function applyPlanSqlSettings(
  system: ProgramSystem,
  { client, actions = {} }: ProgramFields,
): ProgramSystem {
  const builtIn = isSqlSystem(system) ? system.sql : undefined;
  const base = builtIn?.client ?? (client?.sql && defaultClient(dialects[client.sql]));
  if (!base || (client !== undefined && !isSqlClient(client))) return system;
  const sqlActions = Object.entries(actions).flatMap(([name, action]) =>
    'sql' in action && action.sql ? [[name, [action.sql].flat()]] : [],
  );
  return withSqlClient(
    builtIn?.server ?? system,
    {
      ...base,
      ...(client?.operations && { operations: client.operations }),
      settingsOf: (options) => applyClientFields(base.settingsOf(options), client ?? {}),
    },
    Object.fromEntries(sqlActions),
  );
}

/** Returns a readiness check for the servers of a plan's SQL client: each must answer a query. */
export function sqlReadiness(client: ClientFields | undefined): Program['ready'] {
  const dialect = dialectOf(client);
  if (client === undefined || dialect === undefined) return undefined;
  const { login } = applyClientFields(defaultClient(dialect).settingsOf({}), client);
  // The client creates a missing MySQL database later.
  const probe = dialect === mysql ? { ...login, database: '' } : login;
  return async (env, nodes) => {
    await Promise.all(
      nodes.map((node) => queryOnNewConnection(dialect, env, node, probe, ['select 1'], CONNECT_TIMEOUT_MS)),
    );
    return true;
  };
}

function defaultClient(dialect: Dialect): SqlClient {
  const settings: Settings = {
    login: dialect.login,
    isolation: dialect.defaultLevel,
    statements: 'basic',
    subset: 0,
    tables: 1,
    pause: 0,
    reads: undefined,
    cancelAfter: 0,
    session: [],
    changes: {},
  };
  return { dialect, settingsOf: () => settings };
}

function applyClientFields(settings: Settings, client: ClientFields): Settings {
  const { login } = settings;
  return {
    ...settings,
    login: {
      port: typeof client.port === 'number' ? client.port : login.port,
      user: client.user ?? login.user,
      password: client.password,
      database: client.database ?? login.database,
    },
    isolation: client.isolation ?? settings.isolation,
    statements: client.statements ?? settings.statements,
    subset: client.subset ?? settings.subset,
    tables: client.tables ?? settings.tables,
    pause: client.pause?.max ?? settings.pause,
    reads: client.readsOn ?? settings.reads,
    changes: { ...statementsOf(client), more: statementsOf(client.more ?? {}), store: client.store },
  };
}

/** Turns each single statement into a list. */
function statementsOf(fields: { readonly [part: string]: unknown }): PlanStatements {
  const parts = ['schema', 'session', 'begin', 'commit', ...STEP_NAMES].filter(
    (part) => fields[part] !== undefined && !isDestinationOnly(fields[part]),
  );
  return Object.fromEntries(parts.map((part) => [part, [fields[part]].flat()]));
}
