/** The options that `exec` and `go-test` share, and the command that repeats one of their seeds. */
import { Option, type Command } from 'commander';
import type { Shard } from '../../campaign/shards/shard.ts';
import { formatDuration } from '../../plan/fields/units.ts';
import type { RunSettings } from '../../run/command/engine.ts';
import { shellWord } from '../../../platform/text/shell-words.ts';
import { cpusOption } from './cpus-option.ts';
import { holdsFromOption, holdsInOption } from './holds-options.ts';
import { maxUnknownOption } from './max-unknown-option.ts';
import { parseCountArgument, parseDurationArgument, parseSeedArgument } from './parsers.ts';
import { reporterOption, type Reporter } from './reporter-option.ts';
import { forOption, fromOption, resumeOption, type LastingOptions } from './campaign-options.ts';
import type { KnownOptions } from './known-option.ts';
import { testQueueOption } from './queue-option.ts';
import { addShardOption } from './shard-option.ts';

export interface SeedOptions extends RunSettings, KnownOptions, LastingOptions {
  readonly seed?: number;
  readonly seeds?: number;
  readonly failFast?: boolean;
  readonly shrink?: boolean;
  readonly allowTiming?: boolean;
  readonly jobs: number;
  readonly out: string;
  readonly for?: number;
  readonly shard?: Shard;
  readonly queue?: string;
  /** A share between 0 and 1. */
  readonly maxUnknown?: number;
  readonly reporter: readonly Reporter[];
  readonly json?: boolean;
}

export type SeedDefaults = RunSettings & Pick<SeedOptions, 'jobs'>;

/** The descriptions that differ between the commands. */
type SeedOptionHelp = Readonly<Record<'seed' | 'seeds' | 'jobs' | 'timeout' | 'limit' | 'holds', string>>;

interface SettingOption<Value> {
  option(help: SeedOptionHelp): Option;
  /** Returns the value as it is typed on the command line. */
  format(value: Value): string;
}

/** One option for each setting. A repeated seed needs the same settings, so the printed command includes them. */
const SETTING_OPTIONS: {
  readonly [Name in keyof RunSettings]-?: SettingOption<NonNullable<RunSettings[Name]>>;
} = {
  timeout: {
    option: (help) => new Option('--timeout <duration>', help.timeout).argParser(parseDurationArgument),
    format: formatDuration,
  },
  limit: {
    option: (help) => new Option('--limit <duration>', help.limit).argParser(parseDurationArgument),
    format: formatDuration,
  },
  cpus: { option: cpusOption, format: String },
  holds: { option: (help) => new Option('--holds', help.holds), format: String },
  holdsIn: { option: holdsInOption, format: (patterns) => patterns.join(',') },
  holdsFrom: { option: holdsFromOption, format: String },
  slowThreads: {
    option: () =>
      new Option(
        '--slow-threads',
        'also make threads 10 to 100 ms late, to find tests that fail on a slow machine',
      ),
    format: String,
  },
};
const SETTING_NAMES = Object.keys(SETTING_OPTIONS) as (keyof RunSettings)[];
const DEFAULT_OUT = 'results';

export function addSeedOptions(command: Command, defaults: SeedDefaults, help: SeedOptionHelp): Command {
  command
    .option('--seed <number>', help.seed, parseSeedArgument)
    .option('--seeds <count>', help.seeds, parseCountArgument)
    .addOption(forOption())
    .option('--fail-fast', 'stop at the first failure')
    .option('--jobs <count>', help.jobs, parseCountArgument, defaults.jobs);
  for (const name of SETTING_NAMES) {
    const option = SETTING_OPTIONS[name].option(help);
    const text = settingText(name, defaults);
    command.addOption(text === undefined ? option : option.default(defaults[name], text));
  }
  return addShardOption(
    command
      .option('--no-holds', 'switch threads only at system calls')
      .option('--no-shrink', 'do not search for the cause of a failure'),
  )
    .addOption(testQueueOption())
    .addOption(resumeOption())
    .addOption(fromOption())
    .option(
      '--known <file>',
      'YAML file with the signatures of known findings, which do not fail the command',
    )
    .option(
      '--update-known',
      'append the signatures of new findings to the --known file, and narrow its wide entries',
    )
    .option('--allow-timing', 'count a failure as known if a timeout or a sleep is proven to be its cause')
    .addOption(maxUnknownOption())
    .addOption(reporterOption('also report each finding as a test case: junit=FILE or github'))
    .option('--out <dir>', 'directory for the output of failing seeds', DEFAULT_OUT)
    .option('--json', 'print the summary as JSON; other output goes to stderr');
}

/** Returns only the options that affect a run. */
export function runSettingsOf(options: RunSettings): RunSettings {
  const names = SETTING_NAMES.filter((name) => options[name] !== undefined);
  return {
    ...Object.fromEntries(names.map((name) => [name, options[name]])),
    timeout: options.timeout,
    limit: options.limit,
  };
}

/** Returns the command that runs `seed` again. It includes only the options that differ from their defaults. */
export function formatRerunCommand(
  head: readonly string[],
  seed: number,
  options: RunSettings & Pick<SeedOptions, 'out'>,
  defaults: SeedDefaults,
  tail: readonly string[] = [],
): string {
  const settings = SETTING_NAMES.flatMap((name) => {
    const text = settingText(name, options);
    const flag = `--${name.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`)}`;
    if (text === undefined || text === settingText(name, defaults)) return [];
    return typeof options[name] === 'boolean'
      ? [options[name] ? flag : flag.replace('--', '--no-')]
      : [flag, text];
  });
  const outArgs = options.out === DEFAULT_OUT ? [] : ['--out', options.out];
  const words = [...head, '--seed', String(seed), ...settings, ...outArgs, ...tail];
  return `faultline ${words.map(shellWord).join(' ')}`;
}

function settingText(name: keyof RunSettings, settings: RunSettings): string | undefined {
  const value: unknown = settings[name];
  return value === undefined ? undefined : (SETTING_OPTIONS[name] as SettingOption<unknown>).format(value);
}
