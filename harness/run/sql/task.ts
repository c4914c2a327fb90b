/**
 * Tasks that run on an SQL server instead of an experiment. Tasks are sent to the sandbox, which sends results back.
 */
import type { ProgramEnv } from '../../../systems/program.ts';
import { isSqlSystem } from '../../../systems/programs/sql/system.ts';
import { SetupError } from '../../../platform/node/setup-error.ts';
import { isolationTable, stepExpectingActualResult, type LevelRow } from './isolation.ts';
import { playScript } from './player.ts';
import { findReproducer, type AnomalyEvidence, type Reproduction } from './reproducer.ts';
import type { ScriptStep } from './script.ts';

export type SqlTask =
  | { readonly kind: 'isolation' }
  | { readonly kind: 'script'; readonly steps: readonly ScriptStep[] }
  | { readonly kind: 'reproduce'; readonly evidence: AnomalyEvidence };

export interface SqlResults {
  readonly isolation: readonly LevelRow[];
  /** Each step with its actual result. */
  readonly script: readonly ScriptStep[];
  readonly reproduce: Reproduction;
}

export async function performTask(
  task: SqlTask,
  system: object,
  env: ProgramEnv,
  signal: AbortSignal,
): Promise<SqlResults[SqlTask['kind']]> {
  if (!isSqlSystem(system)) throw new SetupError('this system has no SQL client');
  const database = system.sql.database();
  const node = await database.findWritableNode(env);
  const server = { dialect: database.dialect, connect: () => database.connect(env, node) };
  switch (task.kind) {
    case 'isolation':
      return isolationTable(server, signal);
    case 'script':
      return (await playScript(server, task.steps)).map(stepExpectingActualResult);
    case 'reproduce':
      return findReproducer(server, database.schema, task.evidence, signal);
  }
}
