/** The operation `txn` as MULTI and EXEC, or as one script. */
import type { Invocation, Json } from '../../contract.ts';
import { decodeElement } from '../kit/store.ts';
import type { RespValue } from '../wire/resp.ts';
import type { Batch, CommandWords } from './batch.ts';
import type { RedisCommand } from './commands.ts';
import { wrapInTransaction } from './forms.ts';

/** Puts all keys into one slot, because a transaction cannot span the nodes of a cluster. */
const HASH_TAG = '{txn}';
const TRANSACTION_SCRIPT = `local replies = {}
for i, key in ipairs(KEYS) do
  local step = cjson.decode(ARGV[i])
  replies[i] = redis.call(step[1], key, unpack(step, 2))
end
return replies`;

type MicroOp = readonly [name: string, key: Json, value?: Json];

export function buildTransaction(
  { value, object }: Invocation,
  isScript: boolean,
  prefix = '',
): Omit<RedisCommand, 'words'> & { readonly batch: Batch } {
  const steps = value as unknown as readonly MicroOp[];
  const commands = steps.map(([name, key, element]): CommandWords => {
    const stored = `${HASH_TAG}${prefix}${String(key)}`;
    if (name === 'append') return ['rpush', stored, JSON.stringify(element)];
    if (name === 'w') return ['set', stored, JSON.stringify(element)];
    if (name === 'r') return object === 'lists' ? ['lrange', stored, '0', '-1'] : ['get', stored];
    throw new Error(`Redis has no transaction step ${name}`);
  });
  const keys = commands.map((words) => words[1]!);
  const script = [
    'eval',
    TRANSACTION_SCRIPT,
    keys.length,
    ...keys,
    ...commands.map((words) => JSON.stringify(words.toSpliced(1, 1))),
  ];
  return {
    key: HASH_TAG,
    batch: isScript
      ? { commands: [script], extractReply: ([reply]) => reply ?? null }
      : wrapInTransaction(commands),
    outcome(reply) {
      if (!Array.isArray(reply) || reply.length !== steps.length)
        throw new Error('the reply does not match the transaction');
      const results = steps.map((step, index) =>
        step[0] === 'r' ? ['r', step[1], decodeReplyValue(reply[index] as RespValue)] : step,
      );
      return { kind: 'ok', value: results as Json };
    },
  };
}

function decodeReplyValue(reply: RespValue): Json {
  if (!Array.isArray(reply)) return reply === null ? null : decodeElement(String(reply));
  return reply.length === 0 ? null : reply.map((element) => decodeElement(String(element)));
}
