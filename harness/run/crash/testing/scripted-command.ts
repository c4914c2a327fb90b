/** A command and a check whose runs are computed from scripts of file operations (see `logOf`) instead of traced. */
import type { DiskError, Operation } from '../../../../platform/disk/log/operations.ts';
import { logOf, stateText } from '../../../../platform/disk/log/testing/script.ts';
import type { FileLogRecord, TracerSummary } from '../../../../tracer/index.ts';
import { LoggedRun } from '../logged-run.ts';
import type { CrashRunner } from '../runner.ts';
import { Trials } from '../trials.ts';

export type Frames = FileLogRecord['stacks'][number][1];

export interface ScriptedCommand {
  readonly files: string;
  readonly script: string;
  /**
   * What the command does when a write or a sync fails. By default it stops with exit code 1, as after any other error. With
   * `warns`, it goes on but writes to standard error. With `repeats`, it also tries the rest of a short write. With `syncs again`,
   * it goes on only after a sync.
   */
  readonly afterError?: 'goes on' | 'warns' | 'repeats' | 'syncs again';
  /** The check passes if this matches the files, followed by ` quiet` if the command has printed nothing. */
  readonly accepted?: RegExp;
  /** Returns the script of the check in a state. */
  readonly recovery?: (files: string) => string;
  /** Returns the stack of each call. `findsOrigins` is set in a run that also records the lines of interpreted code. */
  readonly frames?: (findsOrigins: boolean) => Frames;
  readonly record?: Partial<FileLogRecord>;
}

export function loggedRun(
  files: string,
  script: string,
  change: (operations: readonly Operation[]) => readonly Operation[] = (operations) => operations,
  { code = 0, ...record }: Partial<FileLogRecord> & { readonly code?: number } = {},
): LoggedRun {
  const { log, data } = logOf(files, script);
  const operations = change(
    log.operations.map((one, attempt) => (one.kind === 'print' ? one : { ...one, attempt })),
  );
  const summary = { end: { kind: 'exited', code }, virtualMs: 100, cpuMs: 1 } as TracerSummary;
  return new LoggedRun(
    summary,
    { ...log, operations, errorOutput: 0, digests: [], stacks: [], ...record },
    data,
  );
}

/** Returns what an error makes of a call. */
function failedCalls(
  operation: Operation,
  { trouble, freePages }: DiskError,
  repeats: boolean,
): readonly Operation[] {
  const { call, path, node, step, time } = operation;
  const error = trouble === 'fail' ? 'EIO' : 'ENOSPC';
  const refusal: Operation = { kind: 'refusal', call, path, node, step, time, error };
  if (operation.kind === 'sync') return [{ ...operation, error }];
  if (operation.kind !== 'write' || freePages !== 1) return [refusal];
  return [{ ...operation, length: 4096, error: 'short' }, ...(repeats ? [refusal] : [])];
}

export function scriptedTrials(command: ScriptedCommand): Trials {
  const { files, script, afterError, accepted, recovery, frames, record } = command;
  const stacksOf = (locates: readonly number[] = [], findsOrigins = false): FileLogRecord['stacks'] =>
    frames === undefined ? [] : locates.map((index) => [index, frames(findsOrigins)]);
  const normal = loggedRun(files, script, undefined, record);
  const runner: Pick<CrashRunner, 'nameOf' | 'runCommand' | 'runCheck'> = {
    nameOf: (path) => path.slice(1) || '.',
    async runCommand(_, holds, { error, locates }) {
      const stacks = stacksOf(locates, holds?.findsOrigins);
      const hit = error && normal.history.operations[error.attempt];
      if (error === undefined || hit === undefined) return loggedRun(files, script, undefined, { stacks });
      const goesOn =
        afterError !== undefined &&
        (hit.kind === 'sync' || (hit.kind === 'write' && afterError !== 'syncs again'));
      const change = (all: readonly Operation[]): readonly Operation[] => [
        ...all.slice(0, error.attempt),
        ...failedCalls(all[error.attempt]!, error, afterError === 'repeats'),
        ...(goesOn ? all.slice(error.attempt + 1) : []),
      ];
      return loggedRun(files, script, change, {
        stacks,
        code: goesOn ? 0 : 1,
        errorOutput: Number(afterError === 'warns'),
      });
    },
    async runCheck(stopped, request) {
      const [first] = stopped;
      const { run, stop } = stopped.at(-1)!;
      const state = stateText(run.history, stop);
      const isQuiet = first.run.history.printedAt(first.stop.moment).length === 0;
      if (!accepted!.test(isQuiet ? `${state} quiet` : state))
        return {
          failure: { kind: 'the check fails', summary: 'the check fails' },
          output: [state],
          cpuMs: 1,
        };
      const stacks = stacksOf(request?.locates);
      return {
        failure: undefined,
        output: [],
        cpuMs: 1,
        run: loggedRun(state, recovery?.(state) ?? '', undefined, { stacks }),
      };
    },
  };
  const settings = { check: accepted && 'check', timeout: 1000 };
  return new Trials({ ...runner, command: { settings } } as CrashRunner, 1, undefined, normal);
}
