/** Evaluates a rule on the settled state once. */
import { isList, isObject, tryParseJson } from '../../../../history/json.ts';
import { jsonText } from '../../../../history/numbers.ts';
import type { ProgramEnv, RunOn } from '../../../../systems/program.ts';
import { CommandError } from '../../../../platform/text/failure-cause.ts';
import type { NodeFields } from '../extended-node.ts';
import type { RuleFields } from '../fields/invariant-fields.ts';
import { compileProbePattern } from '../probes.ts';
import { dependencyOf, sqlKindsOf } from '../service.ts';
import type { NodeSteps } from './node-steps.ts';

const COMMAND_TIMEOUT_MS = 20_000;
const TABLES_QUERY = `select concat(table_schema, '.', table_name) as name from information_schema.tables
  where table_schema not in ('pg_catalog', 'information_schema', 'mysql', 'performance_schema', 'sys')`;

export async function findOffendingRows(
  name: string,
  fields: NodeFields,
  steps: NodeSteps,
  env: ProgramEnv,
  runOn: RunOn,
): Promise<readonly string[]> {
  const { sql, database, match, on, ...step } = fields.invariants![name] as RuleFields;
  const run: RunOn = (node, command) => runOn(node, { ...command, timeout: COMMAND_TIMEOUT_MS });
  if (sql !== undefined) return queryOfRule({ sql, database, on }, fields, env, runOn);

  const nodes = on === undefined ? env.nodes.slice(0, 1) : (env.kinds?.[on] ?? [on]);
  return rowsOfAll(nodes, async (node) => {
    const answer = (await steps.act([step], env, node, run)).trim();
    if (match === undefined) return parseRows(answer, step.http !== undefined);
    return compileProbePattern(match).test(answer) ? [] : (answer || '(no output)').split('\n');
  });
}

/** Returns whether a rule is a query of tables that are all empty. `rowsOf` sends a query to the rule's database. */
export async function readsOnlyEmptyTables(
  sql: string,
  rowsOf: (sql: string) => Promise<readonly string[]>,
): Promise<boolean> {
  const listed = await rowsOf(TABLES_QUERY);
  const words = new Set(sql.toLowerCase().match(/\w+/g));
  const tables = listed.flatMap((row) => {
    const [, schema, name] = /(\w+)\.(\w+)\W*$/.exec(row) ?? [];
    if (name === undefined || !words.has(name.toLowerCase())) return [];
    return sql.includes(`"${name}"`) ? `${schema}."${name}"` : `${schema}.${name}`;
  });

  for (const table of tables)
    if ((await rowsOf(`select 1 as one from ${table} limit 1`)).length > 0) return false;
  return tables.length > 0;
}

/** Resolves with false for a rule that is no query, because nothing shows what it reads. */
export async function hasNoData(
  name: string,
  fields: NodeFields,
  env: ProgramEnv,
  runOn: RunOn,
): Promise<boolean> {
  const rule = fields.invariants![name] as RuleFields;
  return (
    rule.sql !== undefined &&
    readsOnlyEmptyTables(rule.sql, (sql) => queryOfRule({ ...rule, sql }, fields, env, runOn))
  );
}

function queryOfRule(
  { sql, database, on }: RuleFields,
  fields: NodeFields,
  env: ProgramEnv,
  runOn: RunOn,
): Promise<readonly string[]> {
  const server = on ?? sqlKindsOf(fields)[0]!;
  const { query } = dependencyOf(fields.kinds![server])!;
  return query!(
    env.describe!(server),
    (command) => runOn(server, { ...command, timeout: COMMAND_TIMEOUT_MS }),
    sql!,
    database,
  ).catch(withoutCommandLine);
}

/**
 * Copies of a service may each have their own state, or may report the same database, so a row that an earlier node has
 * returned is left out. A node that does not answer makes the result unknown, unless another has returned rows.
 */
export async function rowsOfAll(
  nodes: readonly string[],
  rowsOf: (node: string) => Promise<readonly string[]>,
): Promise<readonly string[]> {
  let rows: readonly string[] = [];
  const errors: unknown[] = [];
  for (const node of nodes) {
    const earlier = new Set(rows);
    try {
      rows = rows.concat((await rowsOf(node)).filter((row) => !earlier.has(row)));
    } catch (error) {
      errors.push(error);
    }
  }

  if (rows.length === 0 && errors.length > 0) throw errors[0];
  return rows;
}

/** Throws for a response such as `{ "ok": true }` or a web page, which may mean either that the rule holds or that it does not. */
export function parseRows(answer: string, isHttp: boolean): readonly string[] {
  const json = tryParseJson(answer);
  if (isList(json)) return json.map((row) => jsonText(row));
  // Go encodes an empty slice as null.
  if (isHttp && json === null) return [];
  if (isHttp && (isObject(json) || typeof json === 'boolean' || answer.startsWith('<')))
    throw new Error(`expected a list of rows, or \`match\` in the rule; the response is ${answer}`);
  return answer.split(/\r?\n/).filter((line) => line.trim() !== '');
}

/** The user wrote only the query. */
function withoutCommandLine(error: unknown): never {
  const line = error instanceof CommandError ? /\bERROR\b.*/.exec(error.fullMessage)?.[0] : undefined;
  throw line === undefined ? error : new Error(line, { cause: error });
}
