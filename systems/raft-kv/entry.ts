/**
 * Commands stored in log entries. They are arrays rather than objects because each is sent to every follower and
 * written to every disk as JSON, and field names would double the size.
 */
import type { Json } from '../contract.ts';
import { isCount, isList, isText } from '../../history/json.ts';
import type { EntryTraits } from '../kit/log.ts';
import type { SessionId } from '../kit/sessions.ts';
import { areNodes, MEMBERS_COMMAND } from './membership.ts';
import type { Entry } from './replicated.ts';

export type Command =
  | readonly ['register']
  | readonly [f: 'put' | 'append', session: SessionId, seq: number, key: string, value: string]
  | readonly [f: 'cas', session: SessionId, seq: number, key: string, expected: string, value: string]
  | readonly [f: 'delete', session: SessionId, seq: number, key: string];

/** Length limits for a key and for a value in one command. Appends can grow a value beyond the limit. */
export const MAX_KEY_LENGTH = 1024;
const MAX_VALUE_LENGTH = 262_144;
/** Index of the first value in a command. */
const FIRST_VALUE_INDEX = 4;

/** Returns the characters in an entry's key and values, which count towards the message size limit. */
function entrySize(entry: Entry): number {
  const any = entry[1];
  if (any?.[0] === MEMBERS_COMMAND) return 0;
  const command = any as Command | null; // validated by `isEntry`
  if (command === null || command[0] === 'register') return 0;
  let size = command[3].length;
  if (command[0] !== 'delete') size += command[4].length;
  if (command[0] === 'cas') size += command[5].length;
  return size;
}

function isEntry(json: Json): json is Entry {
  if (!isList(json) || json.length !== 2 || !isCount(json[0])) return false;
  const command = json[1]!;
  return command === null || isCommand(command) || isChange(command);
}

function isChange(command: Json | undefined): boolean {
  return isList(command) && command[0] === MEMBERS_COMMAND && areNodes(command.slice(1));
}

export function isCommand(json: Json | undefined): json is Command {
  if (!isList(json)) return false;
  const f = json[0];
  if (f === 'register') return json.length === 1;
  if (!isCount(json[1]) || !isCount(json[2]) || !isText(json[3], MAX_KEY_LENGTH)) return false;
  for (let at = FIRST_VALUE_INDEX; at < json.length; at++)
    if (!isText(json[at], MAX_VALUE_LENGTH)) return false;
  switch (f) {
    case 'put':
    case 'append':
      return json.length === FIRST_VALUE_INDEX + 1;
    case 'cas':
      return json.length === FIRST_VALUE_INDEX + 2;
    case 'delete':
      return json.length === FIRST_VALUE_INDEX;
    default:
      return false;
  }
}

/** Entry validation and sizing, for `Log`. */
export const raftEntries: EntryTraits<Entry> = { isEntry, size: entrySize };
