/** The part of `faultline shrink` that reduces an SQL run to a script. */
import { join } from 'node:path';
import { formatPathArgument } from '../../../platform/text/paths.ts';
import { isSqlSystem } from '../../../systems/programs/sql/system.ts';
import { loadPlanSystem } from '../../plan/system/system-of.ts';
import { runSqlTask } from '../../run/plan/sql-task.ts';
import { collectEvidence } from '../../run/sql/evidence.ts';
import { isolationSpec, scriptLines } from '../../run/sql/script.ts';
import { readVerdict } from '../../store/read-verdict.ts';
import type { RunFolder } from '../../store/run-folder.ts';
import { printableLine } from '../../../platform/text/printable.ts';
import { plural } from '../../../platform/text/text.ts';
import type { Plan } from '../../plan/index.ts';
import { storeFile } from '../../store/writer/files.ts';

export interface Reproducer {
  readonly file: string;
  readonly script: readonly string[];
  /** Terminal output: the script and instructions for running it. */
  readonly lines: readonly string[];
}

interface ShrinkSettings {
  /** The finding to preserve. Only the violation of an isolation level has a script. */
  readonly signature: string | undefined;
  /** Returns the run's plan on a real-time host, or undefined if it must not run. */
  readonly loadPlan: () => Promise<Plan | undefined>;
  readonly budget: number;
  readonly signal: AbortSignal;
  readonly write: (line: string) => void;
}

/**
 * Writes `reproducer.sql` into the run folder. Returns undefined if the verdict has no anomaly among SQL transactions,
 * or if no script reproduces the anomaly.
 */
export async function shrinkToScript(
  folder: RunFolder,
  { signature, loadPlan, budget, signal, write }: ShrinkSettings,
): Promise<Reproducer | undefined> {
  if (signature?.startsWith('transactions: ') === false) return undefined;
  const read = readVerdict(folder.verdict);
  const evidence =
    'verdict' in read ? await collectEvidence(folder.history, read.verdict, budget) : undefined;
  const plan = evidence && (await loadPlan());
  if (evidence === undefined || plan === undefined) return undefined;
  const { anomaly, level, transactions } = evidence;
  const statements = plural(transactions.flatMap((one) => one.statements).length, 'statement');
  write(`looking for a script among ${statements} of ${plural(transactions.length, 'transaction')} …`);
  const { result, release } = await runSqlTask(plan, { kind: 'reproduce', evidence }, signal);
  if (result?.script === undefined) {
    if (result !== undefined && !signal.aborted)
      write(
        `no fixed order of these statements shows the ${anomaly} on ${release} (${plural(result.tries, 'order')} tried); it may need a race inside a statement, a fault, a second node or other transactions`,
      );
    return undefined;
  }
  const comments = [
    `${release}: ${anomaly}, which ${level} forbids. T1, T2, … are sessions.`,
    ...result.sentences,
  ];
  const script = [...comments.map((line) => `-- ${line}`), ...scriptLines(result.script)];
  const file = join(folder.path, 'reproducer.sql');
  storeFile(file, `${script.join('\n')}\n`);
  const system = await loadPlanSystem(plan.system);
  const hasSpec = isSqlSystem(system) && system.sql.client.dialect.name === 'postgres';
  if (hasSpec) storeFile(join(folder.path, 'reproducer.spec'), isolationSpec(result.script));
  const lines = [
    ...script.map((line) => printableLine(line)),
    '',
    `${plural(result.script.length, 'statement')} in ${formatPathArgument(file)}${hasSpec ? ', and in reproducer.spec for isolationtester' : ''}`,
    `to reproduce: faultline script ${formatPathArgument(folder.path)} ${formatPathArgument(file)}`,
  ];
  return { file, script, lines };
}
