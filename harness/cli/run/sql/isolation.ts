/** Implements `faultline isolation`. */
import chalk from 'chalk';
import { ANOMALY_PROBES, type ProbeResult, type LevelRow } from '../../../run/sql/isolation.ts';
import { scriptLines } from '../../../run/sql/script.ts';
import { printableLine } from '../../../../platform/text/printable.ts';
import { EXIT, type ExitCode } from '../../exit-codes.ts';
import { stdout } from '../../output.ts';
import { runTaskOnDatabase, planOfDatabase, type SqlCliOptions } from './database.ts';

const CELL_SYMBOLS: { readonly [cell in ProbeResult]: string } = {
  prevented: '✓',
  allowed: '✗',
  'read-only': 'R/O',
};

export async function isolation(database: string, options: SqlCliOptions): Promise<ExitCode> {
  const plan = await planOfDatabase(database, options);
  if (plan === undefined) return EXIT.usage;
  const { result: levels, release } = await runTaskOnDatabase(plan, { kind: 'isolation' });
  if (levels === undefined) return EXIT.interrupted;
  if (options.json) stdout.json({ release, levels });
  else
    stdout.lines([
      ...(options.verbose ? levels.flatMap(formatAnomalyScripts) : []),
      ...tableLines(release, levels),
    ]);
  return EXIT.met;
}

function tableLines(release: string, levels: readonly LevelRow[]): readonly string[] {
  const descriptions = new Map(ANOMALY_PROBES.map((probe) => [probe.anomaly, probe.description]));
  const header = [printableLine(release), ...descriptions.keys()];
  const rows = levels.map(({ level, anomalies }) => [
    level,
    ...[...descriptions.keys()].map((name) => CELL_SYMBOLS[anomalies[name]!]),
  ]);
  const widths = header.map((_, column) => Math.max(...[header, ...rows].map((row) => row[column]!.length)));
  const line = (row: readonly string[]): string =>
    row
      .map((cell, column) => cell.padEnd(widths[column]!))
      .join('  ')
      .trimEnd();
  return [
    chalk.bold(line(header)),
    ...rows.map(line),
    '',
    chalk.dim('✓ prevented   ✗ occurred   R/O prevented only in transactions that do not write'),
    ...[...descriptions].map(([name, text]) => chalk.dim(`${name.padEnd(9)} ${text}`)),
  ];
}

function formatAnomalyScripts({ level, scripts }: LevelRow): readonly string[] {
  return scripts
    .filter(({ occurred }) => occurred)
    .flatMap(({ anomaly, steps }) => [
      chalk.bold(`-- ${anomaly} at ${level}`),
      ...scriptLines(steps).map((one) => printableLine(one)),
      '',
    ]);
}
