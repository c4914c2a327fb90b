/** `faultline replay [RUN]`: repeats a recorded run. */
import { Command, InvalidArgumentError, Option } from 'commander';
import type { ReplayCliOptions } from './replay.ts';
import { binOption } from '../../options/overrides.ts';
import { RUN_VERBOSE_HELP, verboseOption } from '../../options/verbose-option.ts';

const MAX_REPETITIONS = 10_000;

export function replayCommand(): Command {
  return new Command('replay')
    .description('repeat a recorded run with the same plan, seed and faults')
    .argument('[run]', 'folder of a run, or of a failing seed of exec or go-test', 'results/latest')
    .option(
      '--host <name>',
      'replay on another host, for example to reproduce a simulated failure on real processes',
    )
    .option(
      '-n, --times <count>',
      'replay this many times and report how often the violation occurred',
      parseCount,
    )
    .addOption(
      new Option(
        '--nearby <count>',
        'after a fix: try this many seeds that keep the start of the run and vary the rest',
      )
        .argParser(parseCount)
        .conflicts('times'),
    )
    .option(
      '--lockstep',
      'for Maelstrom nodes: run in lockstep, which is reproducible, even if the recording was made in real time',
    )
    .addOption(binOption())
    .option(
      '--yes',
      'do not ask before connecting to the servers or machines that the plan names, and running its commands',
    )
    .option('--out <dir>', 'directory for run folders', 'results')
    .addOption(verboseOption(RUN_VERBOSE_HELP))
    .option('--json', 'print the result as JSON; progress goes to stderr')
    .addHelpText(
      'after',
      `
A simulated run repeats exactly, and the new history is compared with the recorded one byte for byte.
On real processes the operations and faults are the same but OS scheduling differs, so a violation may take
several attempts to reproduce. Durations in the plan are not scaled: a fault that lasts 5s of virtual time
in a simulation lasts 5s of real time on real processes.

A lockstep run of programs or Maelstrom nodes also repeats exactly, and its schedule and all bytes written
are compared too. A replay that diverges reports the first step that differs.

If an executable, a library or a script has changed since the recording, replay names it and says whether
the finding is gone. Tests of Go and Rust are built again if a source file has changed. One passing
schedule proves little, so check a fix with --nearby.

Exit codes (the first row that applies):
  --nearby              0 no seed showed the finding, 1 one did, 2 some were unknown or had another finding
  --host                0 the violation occurred at least once, 1 it never occurred
  simulation            0 identical, 255 different, 2 different after a change of the system or of Faultline
  --times               the same as for --host
  exec --faults         0 the fault does no harm, 1 it does, 2 it did not take place
  lockstep, a seed      0 identical, 2 diverged or the recording has no hash
  otherwise             the same as for "run"
  any replay            254 run not found, or the host does not support the plan

Examples:
  faultline replay
  faultline replay results/raft-kv/2026-01-31T120000Z-42
  faultline replay results/exec/store_test-5c1f09ab/seed-17 --nearby 100
  faultline replay results/raft-kv-shrunk/2026-01-31T120000Z-42 --host process -n 10`,
    )
    .action(async (path: string, options: ReplayCliOptions) => {
      const { replay } = await import('./replay.ts');
      process.exitCode = await replay(path, options);
    });
}

function parseCount(text: string): number {
  const times = Number(text);
  if (!Number.isInteger(times) || times < 1 || times > MAX_REPETITIONS) {
    throw new InvalidArgumentError(`expected an integer from 1 to ${MAX_REPETITIONS}`);
  }
  return times;
}
