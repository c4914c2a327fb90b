/** The command line of `npm run track-record`. */
import { Command, InvalidArgumentError, Option } from 'commander';
import { PLAIN_PLANS } from './plain-rows.ts';
import { ROWS } from './rows.ts';

export interface Options {
  readonly only?: readonly string[];
  readonly plain?: boolean;
  readonly releases: string;
  readonly libraries?: string;
  readonly out: string;
  readonly campaigns: number;
  readonly seed?: number;
  readonly budget?: number;
  readonly baseline?: string;
  readonly ablation?: boolean;
  readonly steering?: boolean;
  readonly control: boolean;
  readonly write?: boolean;
}

function parsePositive(text: string): number {
  if (Number(text) > 0) return Number(text);
  throw new InvalidArgumentError('expected a positive number');
}

export function parseOptions(): Options {
  const names = [...ROWS, ...PLAIN_PLANS.flatMap(({ rows }) => rows)].map(({ name }) => name);
  return new Command('track-record')
    .addOption(new Option('--only <row...>', 'rows to measure').choices(names))
    .option('--plain', 'measure only the rows of plain plans')
    .option('--releases <dir>', 'where releases are installed', 'results/releases')
    .option(
      '--libraries <dir>',
      'directory with the plans of the Raft libraries, such as raftos-0d6f9e0.yaml',
    )
    .option('--out <dir>', 'directory for run folders', 'results/track-record')
    .option('--campaigns <count>', 'number of campaigns of a plain plan', parsePositive, 3)
    .option(
      '--seed <seed>',
      'first seed of a plain plan; each campaign adds 1000 (default: random)',
      parsePositive,
    )
    .option(
      '--budget <minutes>',
      "CPU time for a campaign of a plain plan (default: the row's own)",
      parsePositive,
    )
    .option('--baseline <dir>', 'also measure plain plans with this built checkout of another commit')
    .option('--ablation', 'also measure plain plans without dense faults and without holds')
    .option('--steering', 'also measure plain plans without steering, and without each mutator')
    .option('--no-control', 'skip the control')
    .option('--write', 'update bench/track-record/README.md')
    .exitOverride(({ exitCode }) => process.exit(exitCode === 0 ? 0 : 254))
    .parse()
    .opts<Options>();
}
