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

export async function findOffendingRows(
  name: string,
  fields: NodeFields,
  steps: NodeSteps,
  env: ProgramEnv,
  runOn: RunOn,
): Promise<readonly string[]> {
  const { sql, database, match, on, ...step } = fields.invariants![name] as RuleFields;
  const run: RunOn = (node, command) => runOn(node, { ...command, timeout: COMMAND_TIMEOUT_MS });
  if (sql !== undefined) {
    const server = on ?? sqlKindsOf(fields)[0]!;
    const { query } = dependencyOf(fields.kinds![server])!;
    return query!(env.describe!(server), (command) => run(server, command), sql, database).catch(
      withoutCommandLine,
    );
  }

  const nodes = on === undefined ? env.nodes.slice(0, 1) : (env.kinds?.[on] ?? [on]);
  return rowsOfAll(nodes, async (node) => {
    const answer = (await steps.act([step], env, node, run)).trim();
    if (match === undefined) return parseRows(answer, step.http !== undefined);
    return compileProbePattern(match).test(answer) ? [] : (answer || '(no output)').split('\n');
  });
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
