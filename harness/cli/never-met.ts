/** What a campaign never met, with the options that would make it happen. */
import chalk from 'chalk';
import type { ExplorationReport } from '../explore/report.ts';
import { printableLine } from '../words/printable.ts';

/** All are in `report.json`. */
const MAX_TOLD = 8;

export function neverMetLines({ met, reach, marks, host }: ExplorationReport): readonly string[] {
  const never = met.filter(({ seeds }) => seeds === 0);
  const width = Math.max(0, ...never.slice(0, MAX_TOLD).map(({ name }) => printableLine(name).length));
  const more = never.length - MAX_TOLD;
  const rows = never
    .slice(0, MAX_TOLD)
    .map(
      ({ name, reach: by }) => `  ${chalk.yellow(printableLine(name).padEnd(width))}  ${printableLine(by)}`,
    );
  const isMarkMissing = host === 'sim' && marks.some(({ seeds }) => seeds === 0);
  return [
    ...(never.length > 0 ? ['', chalk.dim('  never met, and what makes it happen'), ...rows] : []),
    ...(more > 0 ? [chalk.dim(`  … and ${more} more, in report.json`)] : []),
    ...(reach !== undefined
      ? ['', ...reachLines(reach)]
      : isMarkMissing
        ? ['', chalk.dim('  --reach looks for what reaches the marks that no seed reached')]
        : []),
  ];
}

function reachLines(reach: NonNullable<ExplorationReport['reach']>): readonly string[] {
  const width = Math.max(0, ...reach.map(({ mark }) => printableLine(mark).length));
  return reach.map(({ mark, by, seeds, tried }) => {
    const name = printableLine(mark).padEnd(width);
    return by === undefined
      ? `  ${chalk.yellow(name)}  ${chalk.dim('by no single option or fault that was tried')}`
      : `  ${name}  ${printableLine(by)}  ${chalk.dim(`(${seeds} of ${tried} seeds)`)}`;
  });
}
