/** Other Redis commands with the same effect as a given command. */
import { ErrorReply, type RespValue } from '../wire/resp.ts';
import { firstReply, firstItem, singleCommand, type Batch, type CommandWords } from './batch.ts';
import { CAS_SCRIPT, RELEASE_SCRIPT } from './commands.ts';

const DAY_SECONDS = 86_400;
/** Long enough to end a compact encoding. */
const LONG_VALUE = 'x'.repeat(200);
/** Repeats an argument of a variadic command, to send many arguments with the effect of one. */
const repeatArgument = (word: string | number): CommandWords => Array.from({ length: 200 }, () => word);
const zeroIfNull = (reply: RespValue): RespValue => (reply === null ? 0 : 1);

type SynonymTable = {
  readonly [command: string]: (key: string | number, rest: CommandWords) => readonly Batch[];
};

/** Commands that every supported release has. */
const SYNONYMS: SynonymTable = {
  get: (key) => [
    singleCommand(['mget', key], firstItem),
    singleCommand(['getex', key]),
    singleCommand(['getex', key, 'persist']),
    singleCommand(['getex', key, 'ex', 30 * DAY_SECONDS]),
  ],
  set: (key, rest) => [
    singleCommand(['mset', key, ...rest]),
    singleCommand(['getset', key, ...rest]),
    singleCommand(['set', key, ...rest, 'get']),
    singleCommand(['set', key, ...rest, 'keepttl']),
    singleCommand(['setex', key, 30 * DAY_SECONDS, ...rest]),
    singleCommand(['set', key, ...rest, 'px', 30 * DAY_SECONDS * 1000]),
  ],
  setnx: (key, rest) => [
    singleCommand(['msetnx', key, ...rest]),
    singleCommand(['set', key, ...rest, 'nx'], zeroIfNull),
  ],
  del: (key) => [
    singleCommand(['unlink', key]),
    singleCommand(['getdel', key]),
    singleCommand(['expireat', key, 1]),
  ],
  sadd: (key, [element]) => [singleCommand(['sadd', key, ...repeatArgument(element!)])],
  hset: (key, [field]) => [
    singleCommand(['hsetnx', key, field!, '']),
    singleCommand(['hmset', key, ...repeatArgument(field!)]),
    singleCommand(['hset', key, field!, LONG_VALUE]),
    singleCommand(['hincrby', key, field!, 1]),
    singleCommand(['hincrbyfloat', key, field!, 0.5]),
  ],
  zadd: (key, [, element]) => [
    singleCommand(['zadd', key, 'nx', 1, element!]),
    singleCommand(['zadd', key, 'gt', 'incr', '-inf', element!]),
    singleCommand(['zincrby', key, 0.5, element!]),
    singleCommand(['geoadd', key, 0, 0, element!]),
  ],
  lpush: (key, rest) => [singleCommand(['rpush', key, ...rest])],
  xadd: (key, rest) => [
    singleCommand(['xadd', key, 'maxlen', '~', 1e9, ...rest]),
    singleCommand(['xadd', key, 'minid', 0, '*', 'padding', LONG_VALUE, ...rest.slice(1)]),
  ],
  zrange: (key) => [
    singleCommand(['zrangebyscore', key, '-inf', '+inf']),
    singleCommand(['zrevrange', key, 0, -1]),
    singleCommand(['zunion', 1, key]),
  ],
  xrange: (key) => [singleCommand(['xrevrange', key, '+', '-'])],
  smembers: (key) => [
    singleCommand(['sunion', key]),
    singleCommand(['sinter', key]),
    singleCommand(['sdiff', key]),
    singleCommand(['sort', key, 'alpha']),
  ],
  lpop: (key) => [
    singleCommand(['lpop', key, 1], firstItem),
    singleCommand(['lmove', key, `{${key}}:taken`, 'left', 'right']),
    singleCommand(['blpop', key, 0.05], (reply) =>
      Array.isArray(reply) ? firstReply(reply.slice(1)) : null,
    ),
  ],
  incr: (key) => [singleCommand(['incrby', key, 1]), singleCommand(['decrby', key, -1])],
  incrby: (key, [amount]) => [
    singleCommand(['decrby', key, -Number(amount)]),
    singleCommand(['incrbyfloat', key, amount!]),
  ],
};

/** LMPOP returns the key and a list of elements. */
const poppedElement = (reply: RespValue): RespValue =>
  Array.isArray(reply) ? firstItem(firstReply(reply.slice(1))) : null;
/** The reply is that of the first command. The others change only expiry times, so they may fail. */
const batchWithFirstReply = (...commands: readonly CommandWords[]): Batch => ({
  commands,
  extractReply: firstReply,
});

/** Commands and options that only some releases of Redis or Valkey have. */
const VERSION_SPECIFIC_SYNONYMS: SynonymTable = {
  set: (key, rest) => [singleCommand(['msetex', 1, key, ...rest, 'ex', 30 * DAY_SECONDS])],
  setnx: (key, rest) => [singleCommand(['msetex', 1, key, ...rest, 'nx'])],
  del: (key) => [singleCommand(['delex', key])],
  eval(script, [, key, ...values]) {
    if (script === CAS_SCRIPT)
      return [singleCommand(['set', key!, values[1]!, 'ifeq', values[0]!], zeroIfNull)];
    if (script !== RELEASE_SCRIPT) return [];
    return [singleCommand(['delex', key!, 'ifeq', values[0]!]), singleCommand(['delifeq', key!, values[0]!])];
  },
  hset(key, [field]) {
    const fields = ['fields', 1, field!];
    const write = ['hset', key, field!, ''];
    const expire = ['hexpire', key, 30 * DAY_SECONDS, ...fields];
    return [
      batchWithFirstReply(write, expire),
      batchWithFirstReply(write, expire, ['hpersist', key, ...fields]),
      batchWithFirstReply(write, expire, ['hgetex', key, 'persist', ...fields]),
      singleCommand(['hsetex', key, 'ex', 30 * DAY_SECONDS, ...fields, '']),
      singleCommand(['hsetex', key, 'fnx', 'keepttl', ...fields, LONG_VALUE]),
    ];
  },
  xadd: (key, rest) => [
    singleCommand(['xadd', key, 'acked', 'maxlen', '~', 1e9, ...rest]),
    singleCommand(['xadd', key, 'idmpauto', 'producer', ...rest]),
  ],
  smembers: (key) => [singleCommand(['sort_ro', key, 'alpha'])],
  lpop: (key) => [
    singleCommand(['lmpop', 1, key, 'left'], poppedElement),
    singleCommand(['blmpop', 0.05, 1, key, 'left'], poppedElement),
  ],
  incrby: (key, [amount]) => [
    singleCommand(['increx', key, 'byint', amount!, 'ex', 30 * DAY_SECONDS], firstItem),
  ],
};

/** The errors with which a server rejects a command or an option that it lacks, before the command has any effect. */
const UNSUPPORTED_ERROR = /^ERR (unknown command|syntax error|wrong number of arguments|Invalid stream ID)/;

/** Returns the synonyms of a command. If the server lacks a synonym, that batch continues with the command itself. */
export function synonymsOf(words: CommandWords): readonly Batch[] {
  const [command, key, ...rest] = words;
  const from = (table: SynonymTable): readonly Batch[] =>
    Object.hasOwn(table, command!) ? table[command!]!(key!, rest) : [];
  const nextBatch = ([reply]: readonly RespValue[]): Batch | undefined =>
    reply instanceof ErrorReply && UNSUPPORTED_ERROR.test(reply.message) ? singleCommand(words) : undefined;
  return [...from(SYNONYMS), ...from(VERSION_SPECIFIC_SYNONYMS).map((batch) => ({ ...batch, nextBatch }))];
}
