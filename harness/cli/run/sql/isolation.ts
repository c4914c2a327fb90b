/** Implements `faultline isolation`. */
import { secretsOf } from '../../../secrets/secrets.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stdout } from '../../output.ts';
import { runTaskOnDatabase, planOfDatabase, type SqlCliOptions } from './database.ts';
import { formatAnomalyScripts, isolationLines } from '../../../views/terminal/isolation-lines.ts';

export async function isolation(database: string, options: SqlCliOptions): Promise<ExitCode> {
  const plan = await planOfDatabase(database, options);
  if (plan === undefined) return EXIT.usage;
  const { result, release } = await runTaskOnDatabase(plan, { kind: 'isolation' });
  if (result === undefined) return EXIT.interrupted;
  const levels = secretsOf(plan).hideIn(result);
  if (options.json) stdout.json({ release, levels });
  else
    stdout.lines([
      ...(options.verbose ? levels.flatMap(formatAnomalyScripts) : []),
      ...isolationLines(release, levels),
    ]);
  return EXIT.met;
}
