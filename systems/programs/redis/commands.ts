/** Each store operation as one Redis command. Operations with several steps are Lua scripts, which run atomically. */
import type { Json } from '../../contract.ts';
import { DECLINED_ERRORS, type Outcome } from '../kit/outcome.ts';
import { decodeElement, decodeNumber, decodeValue, type StoreOperation } from '../kit/store.ts';
import type { RespValue } from '../wire/resp.ts';

export interface RedisCommand {
  /** In a cluster, the key decides which node is asked. */
  readonly key: string;
  readonly words: readonly (string | number)[];
  /** Decodes a reply that is not an error. */
  outcome(reply: RespValue): Outcome;
}

type DecodeReply = RedisCommand['outcome'];

const okOutcome = (value: Json): Outcome => ({ kind: 'ok', value });
const decodeAsOk: DecodeReply = () => ({ kind: 'ok' });
const decodeAsNumber: DecodeReply = (reply) => okOutcome(decodeNumber(reply));
/** A conditional command returns 0 if it changed nothing. */
const declinedIfZero =
  (error: string, decode: DecodeReply): DecodeReply =>
  (reply) =>
    reply === 0 ? { kind: 'declined', error } : decode(reply);

export const CAS_SCRIPT = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end
redis.call('set', KEYS[1], ARGV[2]) return 1`;
const ACQUIRE_SCRIPT = `if redis.call('exists', KEYS[1]) == 1 then return 0 end
redis.call('set', KEYS[1], ARGV[1]) return redis.call('incr', KEYS[2])`;
export const RELEASE_SCRIPT = `if redis.call('get', KEYS[1]) ~= ARGV[1] then return 0 end return redis.call('del', KEYS[1])`;
const TRANSFER_SCRIPT = `redis.call('hincrby', KEYS[1], ARGV[1], -ARGV[3])
redis.call('hincrby', KEYS[1], ARGV[2], ARGV[3]) return 1`;

export const OPERATIONS =
  'get put cas append delete add read enqueue dequeue acquire renew release revoke generate transfer txn'.split(
    ' ',
  );

interface SetType {
  add(key: string, element: string): RedisCommand['words'];
  read(key: string): RedisCommand['words'];
}

/** The data types that can hold the elements of a set. Each has its own encodings in memory, snapshots and logs. */
export const SET_TYPES: { readonly [name: string]: SetType } = {
  set: { add: (key, element) => ['sadd', key, element], read: (key) => ['smembers', key] },
  hash: { add: (key, element) => ['hset', key, element, ''], read: (key) => ['hkeys', key] },
  'sorted-set': { add: (key, element) => ['zadd', key, 0, element], read: (key) => ['zrange', key, 0, -1] },
  list: { add: (key, element) => ['lpush', key, element], read: (key) => ['lrange', key, 0, -1] },
  stream: {
    add: (key, element) => ['xadd', key, '*', 'e', element],
    read: (key) => ['xrange', key, '-', '+'],
  },
};

export function redisCommandFor(operation: StoreOperation, prefix = '', setType = 'set'): RedisCommand {
  const { key } = operation;
  const command = (words: readonly (string | number)[], outcome: DecodeReply): RedisCommand => ({
    key: String(words[0] === 'eval' ? words[3] : words[1]),
    words,
    outcome,
  });
  switch (operation.name) {
    case 'get':
      return command(['get', key], (reply) =>
        okOutcome(reply === null ? operation.absent : decodeValue(String(reply))),
      );
    case 'put':
      return command(['set', key, operation.text], decodeAsOk);
    case 'cas': {
      const { expected, text } = operation;
      const words =
        expected === undefined ? ['setnx', key, text] : ['eval', CAS_SCRIPT, 1, key, expected, text];
      return command(words, declinedIfZero(DECLINED_ERRORS.cas, decodeAsOk));
    }
    case 'append':
      return command(['append', key, operation.text], decodeAsOk);
    case 'delete':
      return command(['del', key], decodeAsOk);
    case 'set-add':
      return command(SET_TYPES[setType]!.add(key, operation.text), decodeAsOk);
    case 'set-read':
      return command(SET_TYPES[setType]!.read(key), (reply) =>
        okOutcome(decodeListReply(reply).map(decodeElement)),
      );
    case 'enqueue':
      return command(['rpush', key, operation.text], decodeAsOk);
    case 'dequeue':
      return command(['lpop', key], (reply) =>
        okOutcome(reply === null ? null : decodeElement(String(reply))),
      );
    case 'acquire': // the hash tag `{…}` puts both keys on one node of a cluster
      return command(
        ['eval', ACQUIRE_SCRIPT, 2, key, `{${key}}:token`, operation.text],
        declinedIfZero(DECLINED_ERRORS.acquire, decodeAsNumber),
      );
    case 'release':
      return command(
        ['eval', RELEASE_SCRIPT, 1, key, operation.text],
        declinedIfZero(DECLINED_ERRORS.release, decodeAsOk),
      );
    case 'generate':
      return command(['incr', `${prefix}ids`], decodeAsNumber);
    case 'counter-add':
      return command(['incrby', key, operation.amount], decodeAsOk);
    case 'counter-read':
      return command(['get', key], decodeAsNumber);
    case 'transfer':
      return command(
        ['eval', TRANSFER_SCRIPT, 1, `${prefix}bank`, operation.from, operation.to, operation.amount],
        decodeAsOk,
      );
    case 'bank-read':
      return command(['hgetall', `${prefix}bank`], (reply) =>
        okOutcome(decodeBalances(decodeListReply(reply))),
      );
  }
}

/** An entry of a stream is `[id, [field, value]]`, of which only the value is kept. */
function decodeListReply(reply: RespValue): readonly string[] {
  if (!Array.isArray(reply)) throw new Error('the reply is not a list');
  return reply.map((item: RespValue) => String([item as unknown].flat(2).at(-1)));
}

/** Redis returns a hash as a flat list of names and values. */
function decodeBalances(list: readonly string[]): Json {
  const names = list.filter((_, index) => index % 2 === 0);
  return Object.fromEntries(names.map((name, index) => [name, decodeNumber(list[2 * index + 1])]));
}
