/** `faultline trace [RUN]`: prints one timeline of all nodes. */
import { Command, InvalidArgumentError } from 'commander';
import { KINDS, type Kind } from '../../../diagnose/trace/event.ts';
import { parseDuration } from '../../../plan/fields/units.ts';
import type { TraceOptions } from './trace.ts';

export function traceCommand(): Command {
  return new Command('trace')
    .description("print a run's operations, faults, logs, messages, states and system calls as one timeline")
    .argument('[run]', 'folder of a run, or of a failing seed of exec or go-test', 'results/latest')
    .option('--node <names>', 'only these nodes, separated by commas', (text, earlier: string[] = []) => [
      ...earlier,
      ...splitList(text),
    ])
    .option('--time <span>', 'only this time: 1.5s..1.6s, 1.5s.. or ..1.6s', parseTimeRange)
    .option(
      '--kind <kinds>',
      `only these kinds, separated by commas: ${KINDS.join(', ')}`,
      (text, earlier: Kind[] = []) => [...earlier, ...splitList(text).map(parseEventKind)],
    )
    .option('--syscalls', 'add the system calls, with their threads, arguments and results')
    .option('--json', 'print one JSON object per event')
    .addHelpText(
      'after',
      `
Without --kind, all kinds are listed but message, status, mark and syscall. A message is listed when it is sent.
System calls, the messages of programs and the times of a command's output
come from a replay, so they need a run on host lockstep or a seed. A call is listed when it returns,
or with the result ? when its thread ends.
"faultline debug" can stop at the time, step or op of any line.

Examples:
  faultline trace results/latest | less
  faultline trace results/latest --kind fault,log --node n1,n2
  faultline trace results/latest --kind message,status --time ..300ms
  faultline trace results/latest --syscalls --node n2 --time 1.5s..1.52s
  faultline trace results/latest --kind syscall --json | jq 'select(.call == "fsync")'

Exit codes: 0 success; 2 the replay diverged from the recording; 130 interrupted; 254 invalid arguments or
run not found.`,
    )
    .action(async (path: string, options: TraceOptions) => {
      const { trace } = await import('./trace.ts');
      process.exitCode = await trace(path, options);
    });
}

const splitList = (text: string): string[] => text.split(',').map((word) => word.trim());

function parseEventKind(word: string): Kind {
  const kind = KINDS.find((candidate) => word === candidate || word === `${candidate}s`);
  if (kind === undefined) throw new InvalidArgumentError(`expected ${KINDS.join(', ')}`);
  return kind;
}

/** A bare number is in seconds, as in `inspect`. */
function parseTimeRange(text: string): NonNullable<TraceOptions['time']> {
  const ends = text
    .split('..')
    .map((end, index) =>
      end === ''
        ? { value: index === 0 ? 0 : Infinity }
        : parseDuration(/^[\d.]+$/.test(end) ? `${end}s` : end),
    );
  const [from = NaN, until = NaN, ...rest] = ends.map((end) => ('problem' in end ? NaN : end.value));
  if (!(from <= until) || rest.length > 0)
    throw new InvalidArgumentError('expected a span such as 1.5s..1.6s, 1.5s.. or ..1.6s');
  return { from, ...(until < Infinity && { until }) };
}
