/** `faultline debug [RUN]`: replays a run to a moment, and stops one node in a debugger or runs a command. */
import { Command, InvalidArgumentError, Option } from 'commander';
import { parseDuration } from '../../../plan/fields/units.ts';
import { parseCountArgument, parseSeedArgument } from '../../options/parsers.ts';
import type { DebugOptions } from './debug.ts';

export function debugCommand(): Command {
  return new Command('debug')
    .description('replay a run or a failing seed to a moment, and stop there in a debugger or run a command')
    .usage('[run] [options] [-- gdb-arguments...]')
    .argument('[run]', 'run folder, or folder of a failing seed (default: "results/latest")')
    .argument('[gdb-arguments...]', 'passed to gdb, which has already connected when it runs their commands')
    .option('--node <name>', 'the node to debug; defaults to that of the failure')
    .addOption(
      new Option('--at <time>', 'stop at a virtual time such as 1.5s, or at "start" or "end"')
        .argParser(parseTimeOption)
        .conflicts(['step', 'op']),
    )
    .addOption(
      new Option('--step <number>', 'stop at a step, as "trace" and "replay" number them')
        .argParser((text) => parseCountArgument(text.replaceAll(',', '')))
        .conflicts('op'),
    )
    .option('--op <index>', 'stop at the start of the operation with this index', (text) =>
      parseSeedArgument(text.replace(/^#/, '')),
    )
    .option('--program <name>', 'the executable to debug if the node runs several; defaults to the busiest')
    .option(
      '--listen [socket]',
      "do not start gdb; wait for an editor's debugger on a Unix socket, or on this port for a simulation",
    )
    .addOption(
      new Option(
        '--core <file>',
        'do not start gdb; write a core file of each process that crashed or hung',
      ).conflicts(['at', 'step', 'op', 'listen']),
    )
    .addOption(
      new Option(
        '--run <command>',
        'do not start gdb; run a line of the shell at that moment, beside the clients or on the --node',
      ).conflicts(['step', 'program', 'listen', 'core']),
    )
    .addHelpText(
      'after',
      `
By default, a run stops where its node crashed or at the start of the failing operation, and a seed of exec
stops before its first instruction, or with --faults at the call of its fault.
The whole cluster waits while gdb has stopped, and no virtual time passes.
Breakpoints, watchpoints, "continue", "step" and "reverse-continue" work; changing a variable does not.
"monitor when" prints the time. After gdb has quit, the run is compared with the recording. With a
time, a step or an op to stop at, it ends where gdb has left it.
For a test of go-test that ran as WebAssembly, the stacks of its goroutines are printed instead.

With --run, the cluster runs on while the command does, and no fault starts or ends. The command's output
and exit code become those of Faultline. It is killed after two virtual minutes, with exit code 124.

A simulation of your own system runs under Node.js's inspector instead, on
127.0.0.1:9229. When Chrome or VS Code attaches, it stops in the function that
got the failing operation, or that ran when an invariant broke.

Examples:
  faultline debug results/latest
  faultline debug results/latest --node n2 --at 1.5s
  faultline debug results/latest --at 12s --run 'etcdctl endpoint status'
  faultline debug results/latest --op 2660 -- -ex 'break setCommand' -ex continue
  faultline debug results/exec/server-4db15ecc/seed-17 --at end
  faultline debug results/latest --core /tmp/server.core
  faultline debug results/latest --listen .debug.sock       # in gdb: target remote .debug.sock

Exit codes: 0 the run ended with the recorded hash; 2 it diverged; 130 interrupted; 254 invalid arguments,
gdb is missing or did not connect, or the run cannot be replayed exactly.`,
    )
    .action(async (run: string | undefined, rest: string[], options: DebugOptions) => {
      const { debug } = await import('./debug.ts');
      // The run is optional, so the first argument after `--` may already be gdb's.
      const isForGdb = run?.startsWith('-') === true;
      process.exitCode = await debug(
        (isForGdb ? undefined : run) ?? 'results/latest',
        isForGdb ? [run, ...rest] : rest,
        options,
      );
    });
}

/** Returns ms. A bare number is in seconds, as in `inspect`. */
function parseTimeOption(text: string): number | 'start' | 'end' {
  if (text === 'start' || text === 'end') return text;
  const parsed = parseDuration(/^[\d.]+$/.test(text) ? `${text}s` : text);
  if ('problem' in parsed)
    throw new InvalidArgumentError('expected a time such as 1.5s or 300ms, "start" or "end"');
  return parsed.value;
}
