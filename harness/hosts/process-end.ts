/** Describes the end of a node's process, in fields for the checks and in a sentence for people. */
import { endsWithException } from '../../checkers/run/crashes/crash-formats.ts';
import type { Ending } from '../../checkers/run/crashes/ending.ts';
import { describeFailure, failureCause } from '../../platform/text/failure-cause.ts';

export interface ProcessEnd {
  readonly reason: string;
  readonly ending: Ending;
}

/** Takes the arguments of a child process's `exit` event. */
export function exited(code: number | null, signal: string | null): ProcessEnd {
  return signal === null
    ? { reason: `it exited with code ${code}`, ending: { code: code! } }
    : { reason: `it was killed by ${signal}`, ending: { signal } };
}

export function notStarted(why: string): ProcessEnd {
  return { reason: `it could not be started: ${why}`, ending: { problem: 'not-started' } };
}

/** For a program that has exited with code 0 while other processes of its node still ran. */
export function inBackground({ reason, ending }: ProcessEnd): ProcessEnd {
  return {
    reason: `${reason} and left processes in the background; start the program in the foreground`,
    ending: { ...ending, problem: 'background' },
  };
}

/** Adds the likely cause from the last lines of the program's output. */
export function withOutput({ reason, ending }: ProcessEnd, output: readonly string[]): ProcessEnd {
  const cause = failureCause(output);
  return {
    reason: describeFailure(reason, output),
    ending: {
      ...ending,
      ...(cause !== undefined && { cause }),
      ...(endsWithException(output) && { isUncaught: true }),
    },
  };
}
