/** `faultline explore PLAN`: runs many random variations of a plan. */
import { Command, InvalidArgumentError, Option } from 'commander';
import { availableParallelism } from 'node:os';
import { DATA_LOSS_KINDS } from '../../../../nemesis/entry.ts';
import { MAX_SEEDS_IN_FLIGHT } from '../../../campaign/seeds-in-flight.ts';
import { formatDuration } from '../../../plan/fields/units.ts';
import { forOption, fromOption, resumeOption } from '../../options/campaign-options.ts';
import { addOverridesExceptHost, shareFilesOption } from '../../options/overrides.ts';
import { addShardOption } from '../../options/shard-option.ts';
import { PLAN_HELP } from '../../options/plan-argument.ts';
import { reporterOption } from '../../options/reporter-option.ts';
import { queueOption } from '../../options/queue-option.ts';
import { DEFAULTS, type ExploreCliOptions } from './options.ts';
import { verboseOption } from '../../options/verbose-option.ts';
import { parseCountArgument, parseDurationArgument } from '../../options/parsers.ts';

export function exploreCommand(): Command {
  const command = new Command('explore')
    .description('run random variations of a plan until one fails')
    .argument('[plan]', `${PLAN_HELP}`)
    .option(
      '--seeds <count>',
      `maximum number of seeds; without --for, defaults to ${DEFAULTS.thread.seeds} for a simulation and ${DEFAULTS.processes.seeds} for an external program`,
      parseCountArgument,
    )
    .addOption(forOption())
    .option(
      '--jobs <count>',
      'number of seeds to run at a time; always 1 with system.at or system.machines',
      parseJobCount,
      Math.min(MAX_SEEDS_IN_FLIGHT, availableParallelism()),
    )
    .option('--keep-going', 'collect all failing seeds instead of stopping at the first')
    .option('--no-keep-going', 'stop at the first failing seed, even if the plan sets "explore.keepGoing"')
    .option('--no-steer', 'generate each variation from its seed alone, without learning from earlier seeds')
    .option(
      '--variant <dimension=choice>',
      'use this choice in every seed instead of a random one; the plan field "explore.variants" defines the dimensions and their choices; can be repeated',
      parseVariantOption,
    )
    .option(
      '--known <file>',
      'YAML file of known findings, which do not fail the exploration; each is identified by its signature (check and kind of violation), such as "set: lost element"',
    )
    .option(
      '--update-known',
      'append the signatures of new findings to the --known file, and narrow its wide entries',
    )
    .addOption(
      new Option(
        '--moments',
        'run an external program once to record its file operations, then repeat the run with power losses at each distinct moment, such as just before the rename of a snapshot',
      ).conflicts(['steer', 'shard', 'resume', 'from', 'reach']),
    )
    .addOption(
      new Option(
        '--loses <what>',
        'with --moments, which data a power loss discards (see below); defaults to unsynced',
      ).choices(['nothing', ...DATA_LOSS_KINDS]),
    )
    .option(
      '--coverage',
      'write the coverage of your simulated system, line by line, and list the functions that never ran',
    )
    .option('--no-coverage', 'do not record which code of a program the seeds reach')
    .addOption(new Option('--for-test').hideHelp())
    .option('--no-shrink', 'do not shrink failures to a short case')
    .option(
      '--reach',
      'afterwards, spend a few seconds searching for variations that reach the named code paths (marks) that no seed reached',
    )
    .option(
      '--trend <file>',
      'append a coverage record to this file and print the changes since the previous record',
    )
    .option(
      '--limit <duration>',
      `wall-clock time limit per seed or round; defaults to ${formatDuration(DEFAULTS.thread.limit)} (${formatDuration(DEFAULTS.requests.limit)} with a list of requests), or for a program to the run's duration plus ${formatDuration(DEFAULTS.processes.limit)}`,
      parseDurationArgument,
    )
    .addOption(shareFilesOption())
    .addOption(queueOption())
    .addOption(resumeOption())
    .addOption(fromOption())
    .option(
      '--host <name>',
      'how nodes run; defaults to a deterministic mode (sim or lockstep) if one can run the plan; use netns to run a program in real time',
    )
    .option('--out <dir>', 'directory for failing plans and run folders', 'results')
    .addOption(verboseOption('throughput, coverage tables, the original failing run and the shrinking steps'))
    .addOption(
      reporterOption('also write a report with one test case for each finding: junit=FILE, or github'),
    )
    .option('--json', 'print the report as JSON; other output goes to stderr');
  return addOverridesExceptHost(
    addShardOption(command),
    "first seed, incremented for each variation; defaults to the plan's seed, or a random one",
  )
    .addHelpText(
      'after',
      `
Each seed picks a cluster size, clients, rate, keys, operation mix, system options, network, disks and
faults within the limits of the plan's "explore" section. Some of the later seeds build on earlier
seeds that reached rare code or marks (named code paths; see "faultline list marks").

An external program, such as etcd, is explored in the same way, at 10 to 50 operations per second. For a
program that Faultline already knows how to run, give its name as the plan: "faultline explore etcd" uses
the etcd plan in plans/explore/. Its seeds range from one fault in a run to one every second. Some rerun an
earlier seed and cut the power at a file operation that few seeds reach.

Values of --loses:
  nothing    no data is lost; the process is only killed
  unsynced   everything written to a file since its last sync is lost
  torn       like unsynced, but a random number of the first unsynced pages survive
  pages      a random subset of the unsynced pages is lost
  names      like torn, and a random number of the latest file creations, removals and renames are undone;
             a sync makes them durable up to the last change of the synced file or folder
  any        pages and names together
  folders    like names, but only a sync of the file's folder makes such a change durable

Examples:
  faultline explore etcd --bin DIR --for 10m
  faultline explore my-server.yaml --for 10m --keep-going --known known.yaml --reporter junit=junit.xml
  faultline explore my-server.yaml --for 2h --keep-going --from results    # continue last night's search
  faultline explore my-server.yaml --moments --loses names
  faultline explore plans/explore/raft-kv.yaml --for 10m
  faultline explore plans/raft-kv.yaml --seeds 10000 --seed 1 --keep-going
  faultline explore plans/raft-kv.yaml --set 'system.bugs=[no-dedup]' --set expect=invalid
  faultline explore plans/raft-kv.yaml --seeds 10000 --seed 1 --shard 3/8
  faultline explore plans/raft-kv.yaml --for 8h --queue redis://HOST:6379   # run by "faultline worker"
  faultline explore plans/explore/raft-kv.yaml --seeds 5000 --reach --trend coverage.jsonl
  faultline explore plans/raft-kv.yaml --no-steer --seeds 1 --seed 4711     # rerun one seed

Exit codes:
  0    every finding is known, and enough seeds were conclusive; if the plan expects a finding, it was found
  1    a new finding: a violation, a crash or a stall; if the plan expects a finding, it was not found
  2    inconclusive: over 20% of the seeds were unknown (explore.maxUnknown), or one exceeded --limit
  130  interrupted
  254  invalid arguments or plan
  255  internal error`,
    )
    .action(async (planArgument: string | undefined, options: ExploreCliOptions) => {
      const { exploreFile } = await import('./explore.ts');
      process.exitCode = await exploreFile(planArgument, options);
    });
}

function parseVariantOption(text: string, previous: object = {}): object {
  const [, dimension, choice] = /^([^=]+)=(.+)$/.exec(text) ?? [];
  if (dimension === undefined) throw new InvalidArgumentError('expected dimension=choice');
  return { ...previous, [dimension]: choice };
}

function parseJobCount(text: string): number {
  const jobs = parseCountArgument(text);
  if (jobs > MAX_SEEDS_IN_FLIGHT) throw new InvalidArgumentError(`expected at most ${MAX_SEEDS_IN_FLIGHT}`);
  return jobs;
}
