/**
 * A fault refers to operations and files by their numbers in one run's log. Before a replay applies it, the operations up to
 * the fault must be the recorded ones. The numbers of files may differ all the same, because the folders above them are
 * numbered too, and those depend on the machine. So files are matched by the order in which the operations first use them.
 */
import { basename } from 'node:path';
import { crc32 } from 'node:zlib';
import type { CrashRecord, Fault, Interruption } from '../../store/crash.ts';
import { Undecided, type StoppedRun } from './logged-run.ts';
import type { StoppedRuns, Trials } from './trials.ts';

export type RunShape = CrashRecord['shapes'][number];

/** Returns the shape of the command's run, and of the check's if the fault interrupts that too. */
export function shapesOf(fault: Fault, stopped: StoppedRuns, namesCalls: boolean): readonly RunShape[] {
  return stopped.map((one) => shapeOf(fault, one, namesCalls));
}

function shapeOf(fault: Fault, { run, stop }: StoppedRun, namesCalls: boolean): RunShape {
  const moment = fault.stop === undefined ? run.firstError + 1 : stop.moment;
  // Without the names, a fault would move to another file that a changed program writes first. Their numbers may be times or ids.
  const calls = run.history.operations
    .slice(0, moment)
    .map(({ kind, call, path }) =>
      kind === 'sync' || kind === 'print' ? call : `${call} ${basename(path).replace(/\d+/g, '#')}`,
    );
  return {
    digest: crc32(calls.join(), run.shapeUntil(moment)),
    files: run.nodesUntil(moment),
    calls: namesCalls ? calls : undefined,
  };
}

/** Returns the recorded fault with the numbers of this run. Throws `Undecided` if the operations before it have changed. */
export async function locateFault(trials: Trials, { fault, shapes }: CrashRecord): Promise<Fault> {
  async function locate(stop: Interruption | undefined, withStop: (stop: Interruption | undefined) => Fault) {
    const bare = withStop(stop && { kind: stop.kind, moment: stop.moment });
    const stopped = await trials.stoppedRuns(bare);
    const recorded = shapes[stopped.length - 1]!;
    const now = shapeOf(bare, stopped.at(-1)!, true);
    if (now.digest !== recorded.digest)
      throw new Undecided(
        `the recorded fault did not take place, because ${describeChange(recorded.calls, now.calls!)}; search again with exec --faults`,
      );
    const lost = stop?.lost?.map(({ node, ...writes }) =>
      node === undefined ? writes : { ...writes, node: now.files[recorded.files.indexOf(node)] ?? node },
    );
    return withStop(stop && { ...stop, ...(lost && { lost }) });
  }

  const { secondStop, ...first } = fault;
  const located = await locate(fault.stop, (stop) => ({ ...first, ...(stop && { stop }) }));
  return secondStop ? locate(secondStop, (stop) => ({ ...located, secondStop: stop })) : located;
}

function describeChange(recorded: readonly string[] = [], now: readonly string[]): string {
  const index = recorded.findIndex((call, at) => call !== now[at]);
  if (index < 0) return 'the file operations before it have changed';
  return `call ${index + 1} was ${recorded[index]} and is now ${now[index] ?? 'missing'}`;
}
