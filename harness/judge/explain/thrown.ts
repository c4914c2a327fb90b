/** Finds where a user's functions threw the errors that their clients got. The nodes of `defineSystem` log each such stack once. */
import { basename } from 'node:path';
import { isObject, tryParseJson } from '../../../history/json.ts';
import { isRunHistory } from '../../../history/long.ts';
import { isClientOp, type Op } from '../../../history/op.ts';
import { readHistory } from '../../../history/reader.ts';
import { describeBusyPlace, parseUserFrames } from '../../../platform/node/busy-stack.ts';
import { readRunLogs } from '../logs.ts';
import type { Fact } from '../story/facts.ts';

export interface ThrownError {
  readonly message: string;
  /** Such as `get() at store.ts:8`. */
  readonly place: string;
  /** Whether it only reports that a call of another node failed. */
  readonly isOfCall: boolean;
  /** Whether the error's class is `Error` itself. Code that relays another node's error often uses that class, so the cause may lie elsewhere. */
  readonly isPlain: boolean;
}

export function readThrownErrors(history: string): readonly ThrownError[] {
  const errors: ThrownError[] = [];
  for (const { lines } of isRunHistory(basename(history)) ? readRunLogs(history) : [])
    for (const line of lines) {
      const entry = line.includes('"event":"threw"') ? tryParseJson(line) : undefined;
      const stack = isObject(entry) && isObject(entry['data']) ? String(entry['data']['error']) : '';
      const place = describeBusyPlace(parseUserFrames(stack));
      const [, name, message = ''] = /^(\w*)(?: \[\w+\])?: (.*)/.exec(stack) ?? [];
      if (place !== undefined && message !== '')
        errors.push({ message, place, isOfCall: name === 'CallError', isPlain: name === 'Error' });
    }
  return errors;
}

/** Returns where a client's error began, which may be on a node that was called. */
export function originOf(error: string | undefined, thrown: readonly ThrownError[]): ThrownError | undefined {
  const matching = thrown.filter(({ message }) => error?.includes(message));
  const own = matching.filter(({ isOfCall }) => !isOfCall);
  return own.find(({ isPlain }) => !isPlain) ?? own[0] ?? matching[0];
}

/** Returns each function that never succeeded, and that mostly ended with an error of the user's own code. */
export function alwaysThrowingFunctions(history: string): readonly Fact[] {
  const functions = ThrowingFunctions.forRun(history);
  if (functions === undefined) return [];
  for (const op of readHistory(history)) functions.push(op);
  return functions.facts();
}

interface Outcomes {
  count: number;
  hasSucceeded: boolean;
  thrownCount: number;
  firstThrown?: string | undefined;
}

/** Takes all ops of the history in order. */
export class ThrowingFunctions {
  readonly #thrown: readonly ThrownError[];
  readonly #outcomes = new Map<string, Outcomes>();

  private constructor(thrown: readonly ThrownError[]) {
    this.#thrown = thrown;
  }

  /** Returns undefined if no node has logged an error of the user's own code. */
  static forRun(history: string): ThrowingFunctions | undefined {
    const thrown = readThrownErrors(history).filter(({ isOfCall }) => !isOfCall);
    return thrown.length === 0 ? undefined : new ThrowingFunctions(thrown);
  }

  push(op: Op): void {
    if (!isClientOp(op) || op.type === 'invoke') return;
    const outcomes = this.#outcomes.getOrInsert(op.f, { count: 0, hasSucceeded: false, thrownCount: 0 });
    outcomes.count++;
    outcomes.hasSucceeded ||= op.type === 'ok';
    if (outcomes.hasSucceeded || originOf(op.error, this.#thrown) === undefined) return;
    outcomes.thrownCount++;
    outcomes.firstThrown ??= op.error;
  }

  facts(): readonly Fact[] {
    return [...this.#outcomes].flatMap(
      ([f, { count, hasSucceeded, thrownCount: thrown, firstThrown: error = '' }]) =>
        hasSucceeded || 2 * thrown <= count
          ? []
          : {
              kind: 'always throws',
              f,
              attempts: count,
              thrown,
              error,
              place: originOf(error, this.#thrown)!.place,
            },
    );
  }
}
