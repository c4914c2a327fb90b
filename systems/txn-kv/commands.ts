/**
 * Commands stored in the log. A transaction is logged with its results and its commit conditions, so every node makes
 * the same commit decision and returns the same response to a retry.
 */
import type { Json } from '../contract.ts';
import { isCount, isList, isText } from '../../history/json.ts';
import type { EntryTraits } from '../kit/log.ts';
import type { SessionId } from '../kit/sessions.ts';
import type { Entry } from '../raft-kv/replicated.ts';
import { areSteps, type Step } from './steps.ts';

/** A commit condition: the key was last written at this log position, or never written if the position is 0. */
export type CommitCondition = readonly [key: string, position: number];

export type Command =
  | readonly ['register']
  | readonly [
      f: 'txn',
      session: SessionId,
      seq: number,
      /** 1 if this is the last attempt, and 0 if the leader will retry the transaction after a conflict. */
      isLast: 0 | 1,
      guards: readonly CommitCondition[],
      steps: readonly Step[],
    ];

function isCommand(json: Json | undefined): json is Command {
  if (!isList(json)) return false;
  const [f, session, seq, isLast, guards, steps] = json;
  if (f === 'register') return json.length === 1;
  return (
    f === 'txn' &&
    json.length === 6 &&
    isCount(session) &&
    isCount(seq) &&
    (isLast === 0 || isLast === 1) &&
    isList(guards) &&
    guards.every((guard) => isList(guard) && isText(guard[0], Infinity) && isCount(guard[1])) &&
    areSteps(steps)
  );
}

/** Estimated size of a step in characters. */
const ESTIMATED_STEP_CHARS = 16;

export const txnEntries: EntryTraits<Entry> = {
  isEntry: (json): json is Entry =>
    isList(json) && json.length === 2 && isCount(json[0]) && (json[1] === null || isCommand(json[1])),
  size: ([, any]) => {
    const command = any as Command | null; // validated by `is`
    return command?.[0] === 'txn' ? ESTIMATED_STEP_CHARS * command[5].length : 0;
  },
};
