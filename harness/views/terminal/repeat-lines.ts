/** The result of `faultline repeat`, as text. */
import chalk from 'chalk';
import { formatWithCommas, plural } from '../../../platform/text/text.ts';
import type { Repetitions } from '../../diagnose/replay/determinism.ts';
import type { Divergence } from '../../run/plan/divergence.ts';
import { comparisonLines } from './comparison-lines.ts';

export function repeatLines(
  { identical, bytes, schedule, divergence }: Repetitions,
  times: number,
): readonly string[] {
  if (identical)
    return [
      `${chalk.green('✓')} ${plural(times, 'run')}, ${formatWithCommas(bytes)} bytes of history: identical, byte for byte`,
    ];
  return [
    ...(schedule ? comparisonLines(schedule, 'the first run') : []),
    ...(divergence ? divergenceLines(divergence) : []),
  ];
}

function divergenceLines({ line, first, second, before }: Divergence): readonly string[] {
  return [
    `${chalk.red('✗')} the runs differ from line ${formatWithCommas(line)} of their traces on:`,
    ...before.map((commonLine) => chalk.dim(`    ${commonLine}`)),
    `  ${chalk.red('1')} ${first ?? '(had ended)'}`,
    `  ${chalk.red('2')} ${second ?? '(had ended)'}`,
  ];
}
